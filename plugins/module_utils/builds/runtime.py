"""The runtime archive: the runtime's wheel and its pinned dependencies for one Debian release. Built on the controller with pip."""

from __future__ import annotations

import hashlib
import importlib.util
import io
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
import tomllib
from collections.abc import Mapping, Sequence
from pathlib import Path

from .store import BuildFailed, sha256_of

#: Debian release -> its Python version.
PYTHONS = {"12": "3.11", "13": "3.13"}
#: Wheel platforms that the C library of the oldest release supports.
PLATFORMS = ("manylinux_2_28_x86_64", "manylinux_2_17_x86_64", "manylinux2014_x86_64")
ARCHITECTURE = "amd64"
REQUIREMENTS = "requirements.txt"
NO_PIP = (
    "Install pip on the controller (Debian: python3-pip), or set runtime_artifact_sha256 to use an archive of your own."
)


def source_directory() -> Path:
    return Path(__file__).resolve().parents[3] / "runtime"


def version() -> str:
    project = tomllib.loads((source_directory() / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    return str(project["version"])


def requirements(debian: str) -> Path:
    if debian not in PYTHONS:
        raise BuildFailed(f"The runtime cannot be built for Debian {debian}. Use Debian {' or '.join(PYTHONS)}.")
    return source_directory() / f"requirements-debian-{debian}.lock"


def sources() -> dict[str, bytes]:
    """The inputs of the runtime's own wheel, by relative path. Hidden files are not part of the installed collection."""
    root = source_directory()
    files = [root / "pyproject.toml", root / "README.md", root / "requirements-build.lock"]
    files += [
        path
        for path in (root / "src").rglob("*")
        if path.is_file() and not any(part.startswith((".", "__pycache__")) for part in path.relative_to(root).parts)
    ]
    return {str(path.relative_to(root)): path.read_bytes() for path in sorted(files)}


def recipe(files: Mapping[str, bytes], pinned: bytes) -> str:
    digest = hashlib.sha256(pinned)
    for name in sorted(files):
        digest.update(name.encode() + b"\0" + files[name] + b"\0")
    return digest.hexdigest()[:16]


def key(debian: str) -> str:
    """A hash of all inputs of the archive."""
    return recipe(sources(), requirements(debian).read_bytes() + " ".join(PLATFORMS).encode())


def file_name(debian: str) -> str:
    return f"sutazai-runtime-{version()}-{key(debian)[:12]}-debian{debian}-{ARCHITECTURE}.tar"


def find_pip() -> list[str]:
    """The command that runs pip, or [] if there is none. Ansible's own Python has no pip if uv installed it."""
    if importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip"]
    program = shutil.which("pip3") or shutil.which("pip")
    return [program] if program else []


def download_arguments(debian: str, directory: Path) -> list[str]:
    """Wheels only: a source distribution would run its own code here, and be compiled for another Python."""
    lock, python = requirements(debian), PYTHONS[debian]
    arguments = ["download", "--no-deps", "--require-hashes", "--only-binary", ":all:"]
    arguments += ["--python-version", python, "--implementation", "cp"]
    arguments += ["--abi", f"cp{python.replace('.', '')}", "--abi", "abi3", "--abi", "none"]
    for platform in (*PLATFORMS, "any"):
        arguments += ["--platform", platform]
    return [*arguments, "--dest", str(directory), "--requirement", str(lock)]


def pack(wheels: Sequence[Path], text: str, archive: Path) -> None:
    """The same wheels give the same archive, byte for byte."""
    contents = {f"wheels/{path.name}": path.read_bytes() for path in wheels}
    contents[REQUIREMENTS] = text.encode()
    partial = archive.with_suffix(".partial")
    with tarfile.open(partial, "w", format=tarfile.PAX_FORMAT) as out:
        for name in sorted(contents):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(contents[name]), 0o644
            out.addfile(entry, io.BytesIO(contents[name]))
    partial.rename(archive)


def _run(command: Sequence[str], directory: Path, environment: Mapping[str, str], failure: str) -> None:
    done = subprocess.run(
        command,
        cwd=directory,
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
        check=False,
        stdin=subprocess.DEVNULL,
    )
    if done.returncode:
        raise BuildFailed("\n".join([failure, *done.stderr.splitlines()[-10:]]))


def _pip() -> list[str]:
    pip = find_pip()
    if not pip:
        raise BuildFailed(f"The runtime cannot be built because the controller has no pip. {NO_PIP}")
    return [*pip, "--quiet", "--disable-pip-version-check", "--no-input"]


def check_index(environment: Mapping[str, str]) -> None:
    """Download the small build backend and discard it. Only pip knows which index its configuration selects."""
    failure = (
        "pip on the controller cannot download from the Python package index. Check pip's configuration "
        "(PIP_INDEX_URL) and platform_download_proxy, or use platform_artifact_bundle. pip's output:"
    )
    arguments = ["download", "--no-deps", "--require-hashes", "--only-binary", ":all:"]
    arguments += ["--requirement", str(source_directory() / "requirements-build.lock")]
    with tempfile.TemporaryDirectory(prefix="sutazai-runtime-") as scratch:
        _run([*_pip(), *arguments], Path(scratch), environment, failure)


def build(debian: str, archive: Path, environment: Mapping[str, str]) -> None:
    """Write the archive. `environment` is added to pip's, for a proxy."""
    pip = _pip()
    unreachable = (
        f"pip on the controller could not download the runtime's dependencies for Debian {debian}. Check pip's "
        "configuration (PIP_INDEX_URL) and platform_download_proxy, or use platform_artifact_bundle. pip's output:"
    )
    with tempfile.TemporaryDirectory(prefix="sutazai-runtime-") as scratch:
        project, backend, wheels = (Path(scratch) / name for name in ("project", "backend", "wheels"))
        # A copy, so that the wheel holds exactly the hashed files, whatever a .gitignore above the collection excludes.
        for name, content in sources().items():
            (project / name).parent.mkdir(parents=True, exist_ok=True)
            (project / name).write_bytes(content)
        (project / ".gitignore").touch()
        _run([*pip, *download_arguments(debian, wheels)], project, environment, unreachable)
        # pip's own build isolation would install the build backend without checking hashes.
        install = ["install", "--no-deps", "--require-hashes", "--only-binary", ":all:", "--no-user", "--no-compile"]
        install += ["--target", str(backend), "--requirement", "requirements-build.lock"]
        _run([*pip, *install], project, {**environment, "PIP_REQUIRE_VIRTUALENV": "0"}, unreachable)
        _run(
            [sys.executable, "-S", "-m", "hatchling", "build", "--target", "wheel", "--directory", str(wheels)],
            project,
            {"PYTHONPATH": str(backend), "SOURCE_DATE_EPOCH": "1577836800"},
            f"The runtime's wheel could not be built from {source_directory()}:",
        )
        own = next(wheels.glob("sutazai_runtime-*.whl"))
        text = f"sutazai-runtime=={version()} \\\n    --hash=sha256:{sha256_of(own)}\n"
        pack(sorted(wheels.glob("*.whl")), text + requirements(debian).read_text(encoding="utf-8"), archive)
