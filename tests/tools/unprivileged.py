"""`python -m tests.tools.unprivileged COMMAND ...`: runs a command as an ordinary user on a minimal Debian would.

The command runs in a copy of the checkout, which may be in root's home. Its PATH has only Python, make, git and Debian's essential programs.
"""

from __future__ import annotations

import contextlib
import os
import pwd
import re
import shutil
import signal
import stat
import subprocess
import sys
import sysconfig
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from tests.quality.released import COMMIT, git, lacks_history
from tests.tools.dependencies import packages_with
from tests.tools.run import CHECKOUT, LOGS

USER = "sutazai-test"
HOME = Path("/var/cache") / USER  # keeps the downloads of pip and uv
#: The variables that the user inherits: options of the run, and the settings of registries, proxies and certificates.
INHERITED = re.compile(r"CI|ARGS|KEEP_GOING|LC_ALL|(PIP|UV)_(?!CACHE_DIR).*|SSL_CERT_.*|.*_CA_BUNDLE|(?i:.*_proxy)")


def account() -> pwd.struct_passwd:
    if USER not in {entry.pw_name for entry in pwd.getpwall()}:
        options = ["--system", "--create-home", "--home-dir", str(HOME), "--shell", "/usr/sbin/nologin"]
        subprocess.run(["useradd", *options, USER], check=True)
    return pwd.getpwnam(USER)


def copy_checkout(target: Path) -> None:
    """Copies the files with their uncommitted changes, and the released commit, with which a test compares them."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    for name in subprocess.check_output(command, cwd=CHECKOUT, text=True).split("\0"):
        if name and os.path.lexists(CHECKOUT / name):
            (target / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(CHECKOUT / name, target / name, follow_symlinks=False)
    subprocess.run(["git", "init", "--quiet"], cwd=target, check=True)
    subprocess.run(["git", "add", "--force", "."], cwd=target, check=True)
    if not lacks_history():
        pack = git("pack-objects", "--quiet", "--stdout", given=git("rev-list", "--objects", "--no-walk", COMMIT))
        subprocess.run(["git", "index-pack", "--stdin"], cwd=target, input=pack, check=True, stdout=subprocess.DEVNULL)


def link_programs(target: Path) -> None:
    packages = [*packages_with("Essential", "yes"), "make", "git"]
    listed = subprocess.check_output(["dpkg-query", "--listfiles", *packages], text=True)
    programs = {Path(path).name: path for path in re.findall(r"^(?:/usr)?/bin/.+", listed, re.MULTILINE)}
    target.mkdir()
    python = Path(sys.base_prefix, "bin", f"python{sysconfig.get_python_version()}").resolve()
    # awk is essential too, but it is an alternative that no package owns.
    for name, path in {**programs, "awk": "/usr/bin/awk", python.name: str(python)}.items():
        (target / name).symlink_to(path)


def readable(value: str, directory: Path) -> str:
    """Replaces the path of a file or folder that other users cannot read with the path of a copy in the directory."""
    if not (value.startswith("/") and os.path.exists(value)):
        return value
    path = Path(value).resolve()
    if path.stat().st_mode & stat.S_IROTH and all(parent.stat().st_mode & stat.S_IXOTH for parent in path.parents):
        return value
    copy = Path(tempfile.mkdtemp(dir=directory)) / path.name
    return str(shutil.copytree(path, copy) if path.is_dir() else shutil.copy(path, copy))


def registry_settings(environment: Mapping[str, str], directory: Path) -> dict[str, str]:
    """The inherited variables. The caller's own configuration files of pip and uv are copied into the directory."""
    home = Path(environment.get("HOME") or Path.home())
    own = Path(environment.get("XDG_CONFIG_HOME") or home / ".config")
    for source in (home / ".pip/pip.conf", own / "pip/pip.conf", own / "uv/uv.toml"):
        if source.is_file():
            target = directory / source.stem / source.name
            target.parent.mkdir(exist_ok=True)
            text = source.read_text(encoding="utf-8")
            text = re.sub(
                r"(?m)^((?:client-)?cert *= *)(/\S+)", lambda line: line[1] + readable(line[2], directory), text
            )
            target.write_text(text, encoding="utf-8")
    inherited = {name: readable(value, directory) for name, value in environment.items() if INHERITED.fullmatch(name)}
    return {**inherited, "XDG_CONFIG_HOME": str(directory)}


def main(command: Sequence[str]) -> int:
    """Returns the command's exit code. The command has its own session, so signals reach it only through this process."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    user = account()
    # Not in TMPDIR, which may be private to root.
    with tempfile.TemporaryDirectory(prefix=f"{USER}-", dir=HOME.parent) as temporary:
        checkout, programs = Path(temporary, "checkout"), Path(temporary, "bin")
        copy_checkout(checkout)
        link_programs(programs)
        environment = registry_settings(os.environ, Path(temporary))
        environment |= {"HOME": user.pw_dir, "USER": USER, "LOGNAME": USER, "PATH": str(programs)}
        subprocess.run(["chown", "--recursive", "--no-dereference", f"{USER}:", temporary], check=True)
        process = subprocess.Popen(
            command,
            cwd=checkout,
            env=environment,
            user=USER,
            group=user.pw_gid,
            extra_groups=[],
            start_new_session=True,
        )
        try:
            process.wait()
        except KeyboardInterrupt:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGINT)
            process.wait()
        LOGS.mkdir(parents=True, exist_ok=True)
        for log in (checkout / LOGS.relative_to(CHECKOUT)).glob("*"):
            shutil.copy(log, LOGS)
        return process.returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if sys.argv[1:] else __doc__)
