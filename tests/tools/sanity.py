"""`ansible-test sanity` on a copy of the checkout, as a collection has to lie for it.

ansible-test makes a virtual environment per check and fetches pip for it from a server of its own. That server is no package
registry and not reachable everywhere, so it is given Python's bundled pip instead; the rest comes from PyPI. It also drops the
environment, so what this machine has told pip there (PIP_*) is written into a configuration file.
"""

from __future__ import annotations

import fcntl
import os
import re
import shutil
import subprocess
import sys
import tempfile
from importlib.metadata import distribution, version
from pathlib import Path

import yaml

from lab.settings import load
from tests.tools.run import CHECKOUT
from tests.tools.stages import tracked

HOME = load(CHECKOUT).cache / "sanity"  # keeps the virtual environments, for every checkout
# Checks that don't run, each with its reason. Everything else that ansible-test knows is run.
SKIPPED = {
    "empty-init": "the __init__.py files of this project have docstrings",
    "yamllint": "`make lint` runs yamllint with this project's rules",
    "pslint": "there is no PowerShell in this collection",
    "shellcheck": "`make lint` runs shellcheck",
}
CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt"  # networks that inspect TLS have theirs there
GET_PIP = """\
import subprocess, sys
subprocess.check_call([sys.executable, "-m", "ensurepip"])
arguments = [argument for argument in sys.argv[1:] if not argument.startswith("--no-")]
sys.exit(subprocess.call([sys.executable, "-m", "pip", "install", *arguments]))
"""
# What a user of the collection gets; tests and the lab are linted elsewhere.
INCLUDED = (
    "plugins/",
    "programs/",
    "roles/",
    "playbooks/",
    "meta/",
    "changelogs/",
    "tests/sanity/",
    "galaxy.yml",
    "README.md",
    "LICENSE",
    "CHANGELOG.md",
)


def copy(collection: Path) -> None:
    for name in tracked(*INCLUDED):
        target = collection / name
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(CHECKOUT / name, target)


def ignore(collection: Path) -> None:
    """Writes the ignore file: pylint's exemptions, and the GPL header, which this Apache-2.0 collection does not have."""
    plugins = [path for kind in ("modules", "callback", "lookup") for path in collection.glob(f"plugins/{kind}/*.py")]
    lines = [f"{path.relative_to(collection)} validate-modules:missing-gplv3-license\n" for path in sorted(plugins)]
    exemptions = yaml.safe_load((CHECKOUT / "tests/pylint_exemptions.yml").read_text(encoding="utf-8"))
    lines += [f"{path} pylint:{rule}\n" for rule, paths in exemptions.items() for path in paths]
    directory = collection / "tests" / "sanity"
    directory.mkdir(parents=True, exist_ok=True)
    (directory / f"ignore-{'.'.join(version('ansible-core').split('.')[:2])}.txt").write_text(
        "".join(lines), encoding="utf-8"
    )


def provide_pip(home: Path) -> None:
    cache = home / ".ansible" / "test" / "cache"
    cache.mkdir(parents=True, exist_ok=True)
    options = {"cert": CERTIFICATES} if Path(CERTIFICATES).exists() else {}
    options |= {
        name.removeprefix("PIP_").lower().replace("_", "-"): value
        for name, value in os.environ.items()
        if name.startswith("PIP_") and value
    }
    configuration = home / ".config" / "pip" / "pip.conf"
    configuration.parent.mkdir(parents=True, exist_ok=True)
    configuration.write_text(
        "[global]\n" + "".join(f"{name} = {value}\n" for name, value in options.items()), encoding="utf-8"
    )
    (cache / "get_pip_25_2.py").write_text(GET_PIP, encoding="utf-8")


def copy_ansible_test(directory: Path) -> None:
    """Copies ansible-test, and makes its check pylint take dill from PyPI instead of an unreleased commit on GitHub."""
    installed = Path(str(distribution("ansible-core").locate_file("")))
    shutil.copytree(installed / "ansible_test", directory / "ansible_test")
    (directory / "ansible").symlink_to(installed / "ansible")
    pins = directory / "ansible_test/_data/requirements/sanity.pylint.txt"
    pins.write_text(re.sub(r"(?m)^dill @ .*", "dill==0.4.1", pins.read_text(encoding="utf-8")), encoding="utf-8")


def main() -> int:
    provide_pip(HOME)
    python = f"{sys.version_info.major}.{sys.version_info.minor}"
    argv = ["ansible-test", "sanity", "--color", "no", "--truncate", "0", "--python", python, "--requirements"]
    for name, reason in () if "--test" in sys.argv else SKIPPED.items():
        print(f"SKIPPED {name}: {reason}", flush=True)
        argv += ["--skip-test", name]
    environment = {**os.environ, "HOME": str(HOME)}
    for variable in ("ANSIBLE_CONFIG", "ANSIBLE_INJECT_FACT_VARS"):
        environment.pop(variable, None)
    # Outside of the checkout: inside, ansible-test finds the checkout's git and takes the copy for ignored files.
    with (HOME / "lock").open("w") as lock, tempfile.TemporaryDirectory(prefix="sanity-") as directory:
        fcntl.flock(lock, fcntl.LOCK_EX)  # two runs at once would make the same virtual environments
        collection = Path(directory) / "ansible_collections" / "sutazai" / "platform"
        copy(collection)
        ignore(collection)
        environment["PYTHONPATH"] = f"{directory}/tools"
        copy_ansible_test(Path(environment["PYTHONPATH"]))
        return subprocess.run(argv + sys.argv[1:], cwd=collection, env=environment, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
