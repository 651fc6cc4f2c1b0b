# Apache License 2.0 (see LICENSE)
"""File operations that survive a power cut.

A power cut during a replacement leaves the old content or the new content. Afterwards, it leaves the new content.
"""

from __future__ import annotations

import errno
import os
import tempfile
from pathlib import Path


def sync(path: str | Path) -> None:
    """Flush a file, or the entries of a directory, to the disk."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno not in (errno.EINVAL, errno.EROFS):  # the file system does not support fsync
            raise
    finally:
        os.close(descriptor)


def sync_tree(path: str | Path) -> None:
    """Flush a file, or a directory with all its contents. Symbolic links are not followed."""
    if os.path.islink(path):
        return
    if os.path.isdir(path):
        for child in Path(path).iterdir():
            sync_tree(child)
    sync(path)


def replace(source: str | Path, target: str | Path) -> None:
    """Rename a file, link or directory after its content has reached the disk."""
    sync_tree(source)
    os.replace(source, target)
    sync(Path(target).parent)


def write(path: str | Path, content: str | bytes, mode: int = 0o644, owner: tuple[int, int] = (-1, -1)) -> None:
    """Create or replace a file, which has its mode and owner (user ID, group ID) before it gets its name."""
    descriptor, partial = tempfile.mkstemp(dir=Path(path).parent, prefix=".partial-")
    try:
        with os.fdopen(descriptor, "wb") as file:
            file.write(content.encode() if isinstance(content, str) else content)
            file.flush()
            os.fchown(descriptor, *owner)
            os.fchmod(descriptor, mode)
        replace(partial, path)
    finally:
        Path(partial).unlink(missing_ok=True)


def sync_enabled_units() -> None:
    """Flush the links that `systemctl enable` and `systemctl disable` change."""
    for directory in Path("/etc/systemd/system").glob("*.wants"):
        sync(directory)
