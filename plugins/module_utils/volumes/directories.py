"""Creates, fills and deletes the directories of replicated volumes. A directory gets its name only when it is complete."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from ..application_content import trees
from ..common import durable

Volume = Mapping[str, Any]


def missing(volumes: Sequence[Volume]) -> list[str]:
    """The planned directories that do not exist, parents first."""
    found = []
    for volume in volumes:
        for path in (volume["path"], *(f"{volume['path']}/{each['path']}" for each in volume["directories"])):
            if os.path.relpath(os.path.realpath(path), os.path.realpath(volume["path"])) != os.path.relpath(
                path, volume["path"]
            ) or (Path(path).exists() and not Path(path).is_dir()):
                raise OSError(f"{path} is mounted as a folder, but is a file or has a symbolic link. Remove that.")
            if not Path(path).exists():
                found.append(path)
    return found


@contextmanager
def _incoming(volume: Volume) -> Iterator[str]:
    """A temporary directory that no container can reach."""
    parent = Path(volume["path"]).parent
    parent.mkdir(mode=0o700, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=parent, prefix=".incoming-") as directory:
        yield directory


def _open_to_all(directory: str, owner: Sequence[int]) -> None:
    """Other containers' user IDs are unknown. Only root can enter the application's directory on a host."""
    for parent, _directories, files in os.walk(directory):
        os.chown(parent, *owner)
        os.chmod(parent, 0o777)  # noqa: S103 - see above
        for path in (Path(parent, name) for name in files):
            os.lchown(path, *owner)
            if not path.is_symlink():
                path.chmod(path.stat().st_mode | 0o666)


def _insert(source: str, root: str, relative: str, owner: Sequence[int] | None) -> None:
    """Follows no link below `root`, where containers can write. A folder without an owner gets its parent's."""
    *parents, name = relative.split("/")
    opened = [os.open(root, os.O_DIRECTORY)]
    try:
        above = os.fstat(opened[-1])
        for part in parents:
            is_new = False
            with suppress(FileExistsError):
                os.mkdir(part, dir_fd=opened[-1])
                is_new = True
            opened.append(os.open(part, os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=opened[-1]))
            if is_new:
                os.fchown(opened[-1], above.st_uid, above.st_gid)
                os.fchmod(opened[-1], above.st_mode & 0o7777)
            above = os.fstat(opened[-1])
        _open_to_all(source, owner or (above.st_uid, above.st_gid))
        durable.sync_tree(source)
        os.rename(source, name, dst_dir_fd=opened[-1])
        os.fsync(opened[-1])
    finally:
        for descriptor in opened:
            os.close(descriptor)


def create(volume: Volume, seeds: str | None) -> None:
    """`seeds` is an archive with the first content of some sub-folders, each below its position in `directories`."""
    with _incoming(volume) as incoming:
        Path(volume["path"]).mkdir(exist_ok=True)
        if seeds:
            trees.unpack(seeds, incoming)
        for number, each in enumerate(volume["directories"]):
            if not Path(volume["path"], each["path"]).exists():
                os.makedirs(source := f"{incoming}/{number}", exist_ok=True)
                _insert(source, volume["path"], each["path"], each.get("owner"))


def copy(source: str, volume: Volume) -> None:
    """Keeps a directory that an earlier attempt has left, under another name."""
    target = Path(volume["path"])
    with _incoming(volume) as incoming:
        done = subprocess.run(["cp", "--archive", source, f"{incoming}/new"], capture_output=True, check=False)
        if done.returncode:
            raise OSError(f"Cannot copy {source} to {target}: {done.stderr.decode(errors='replace')[-500:]}")
        # FUSE does not pass syncfs on, and opening a pipe or a socket would block or fail.
        sync = ["find", f"{incoming}/new", "-type", "f,d", "-exec", "sync", "{}", "+"]
        subprocess.run(sync, check=True, capture_output=True)
        if target.exists():
            target.rename(target.with_name(f".before-move-{target.name}-{time.time_ns()}"))
        os.rename(f"{incoming}/new", target)
        durable.sync(target.parent)


def delete(paths: Sequence[Path], check_mode: bool) -> list[str]:
    found = [str(path) for path in paths if path.exists()]
    for path in () if check_mode else found:
        shutil.rmtree(path)
    return found
