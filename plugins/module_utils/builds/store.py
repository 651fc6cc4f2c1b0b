"""The build directory on the controller: finished builds, each with a checksum file that marks it as complete."""

from __future__ import annotations

import fcntl
import hashlib
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from ..common import durable

#: Builds of one kind that stay in the directory, so that a return to an earlier release needs no new build.
KEEP = 3


class BuildFailed(Exception):
    """The message says what failed and what to do."""


def sha256_of(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def checksum_file(path: Path) -> Path:
    return path.with_name(f"{path.name}.sha256")


def recorded(path: Path) -> str:
    """The SHA-256 of a finished build, or "" if there is none."""
    try:
        words = checksum_file(path).read_text(encoding="utf-8").split()
    except FileNotFoundError:
        return ""
    return words[0] if words and path.is_file() else ""


def make_private_directory(directory: Path) -> None:
    """Missing parents get mode 0700 too: one of them is usually the state directory, which holds the CA's key."""
    for path in (*reversed(directory.parents), directory):
        if not path.is_dir():
            path.mkdir(mode=0o700, exist_ok=True)


@contextmanager
def locked(path: Path) -> Iterator[None]:
    """Ansible runs a task for several hosts at once. One of them does the work while the others wait here."""
    make_private_directory(path.parent)
    with path.open("a", encoding="utf-8") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def ensure(path: Path, kind: str, build: Callable[[Path], None]) -> str:
    """Build `path` unless it exists, and return its SHA-256. `kind` is a glob that matches the other builds of its kind."""
    if found := recorded(path):
        return found
    with locked(path.with_name(f".{kind.partition('*')[0]}lock")):
        if found := recorded(path):
            return found
        with tempfile.TemporaryDirectory(prefix=".build-", dir=path.parent) as scratch:
            partial = Path(scratch) / path.name
            build(partial)
            digest = sha256_of(partial)
            checksum_file(partial).write_text(f"{digest}  {path.name}\n", encoding="utf-8")
            checksum_file(path).unlink(missing_ok=True)
            durable.replace(partial, path)
            durable.replace(checksum_file(partial), checksum_file(path))
        older = sorted(set(path.parent.glob(kind)) - {path}, key=lambda other: other.stat().st_mtime, reverse=True)
        for other in older[KEEP - 1 :]:
            checksum_file(other).unlink(missing_ok=True)
            other.unlink()
    return digest
