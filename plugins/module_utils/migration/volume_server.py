"""Usage: volume_server.py DIRECTORY [VERB ...]

Serves the old host's volumes to the platform's nodes, as the forced command of an SSH server. It also records which side of each volume
is writable, so that a forced rollback needs no other host. This file is copied to the old host, and uses only the standard library.
"""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

#: For each file: its path; its inode and change time, which no program can set; what a copy must preserve; and its disk space.
FORMAT = r"%P\0%i %C@\0%y %m %U %G %T@ {}\0%k\0"
PRESERVE = ("--archive", "--hard-links", "--acls", "--xattrs", "--sparse", "--numeric-ids", "--modify-window=-1")
#: The key of a scratch volume, which is always writable and has no state.
REHEARSAL = "rehearsal"
MODULE = """\
[{key}]
path = {path}
read only = {read_only}
uid = 0
gid = 0
use chroot = yes
numeric ids = yes
munge symlinks = no
reverse lookup = no
"""


def scan(path: str, flush: bool) -> bytes:
    """After a flush, the next write through a memory map changes the file's change time again."""
    tests = ["-type", "d", "-printf", FORMAT.format(""), "-o", "-printf", FORMAT.format("%s")]
    for attempts_left in range(4, -1, -1):  # find fails if a directory vanishes while it is read
        found = subprocess.run(["find", f"{path}/", "-ignore_readdir_race", *tests], capture_output=True, check=False)
        if not found.returncode:
            break
        if not attempts_left:
            raise OSError(f"Cannot list {path}: {found.stderr.decode(errors='replace')[-500:]}")
    if flush:
        subprocess.run(["sync", "--file-system", path], check=True)
    return found.stdout


def delete(root: str, paths: list[bytes]) -> None:
    """Deletes files and directories below `root`, and follows no link. Some versions of rsync reject --delete-missing-args."""
    for name in filter(None, paths):
        path = Path(root).resolve() / os.fsdecode(name)
        if os.path.lexists(path) and os.path.realpath(path.parent) == str(path.parent):
            (shutil.rmtree if path.is_dir() and not path.is_symlink() else os.unlink)(path)


def disk(path: Path) -> tuple[str, int, int, int]:
    """Returns the path, and the device, the free bytes and the size of the disk that has or would have it."""
    place = next(each for each in (path, *path.parents) if each.exists())
    usage = shutil.disk_usage(place)
    return str(path), place.stat().st_dev, usage.free, usage.total


def keep(source: str, directory: Path) -> str:
    """Copies `source` into `directory`, and returns the copy's path. Hard links would share the application's later writes."""
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    partial, kept = directory / "partial", directory / datetime.now(UTC).strftime("%Y%m%dT%H%M%S.%fZ")
    shutil.rmtree(partial, ignore_errors=True)
    if subprocess.call(["cp", "--archive", "--reflink=auto", f"{source}/.", partial]):
        shutil.rmtree(partial, ignore_errors=True)
        raise OSError(f"Cannot copy {source} to {directory}. Check that the disk is writable and has free space.")
    subprocess.run(["sync", "--file-system", partial], check=True)
    partial.rename(kept)
    subprocess.run(["sync", directory], check=True)
    return str(kept)


class Server:
    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.paths: dict[str, str] = json.loads((directory / "volumes.json").read_text(encoding="utf-8"))
        self.served = {**self.paths, REHEARSAL: str(directory / REHEARSAL)}
        self.kept = Path(f"{directory}-kept")  # a rollback to phase 0 deletes `directory`

    def states(self) -> dict[str, dict[str, Any]]:
        files = sorted(self.directory.glob("*.state"))
        found = {file.stem: json.loads(file.read_text(encoding="utf-8")) for file in files}
        # An operator can delete the copy that a forced rollback would restore.
        return {
            key: state if os.path.isdir(state.get("restore", "")) else {**state, "restore": ""}
            for key, state in found.items()
        }

    def save(self, key: str, state: dict[str, Any]) -> None:
        with tempfile.NamedTemporaryFile("w", dir=self.directory, delete=False) as file:
            json.dump(state, file)
            file.flush()
            os.fsync(file.fileno())
        Path(file.name).replace(self.directory / f"{key}.state")
        subprocess.run(["sync", self.directory], check=True)

    def force(self) -> None:
        """Undoes an unfinished rollback, and opens the old side. The new token protects the platform's copy from later steps."""
        states = self.states()
        for key in {*self.paths, *states}:
            if key not in states or states[key]["side"] == "new":
                if key in self.paths and (kept := states.get(key, {}).get("restore")):
                    options = "--checksum", "--delete", "--fsync", "--backup", f"--backup-dir={kept}-unfinished"
                    subprocess.run(["rsync", *PRESERVE, *options, f"{kept}/", f"{self.paths[key]}/"], check=True)
                self.save(key, {"side": "old", "token": secrets.token_hex(8)})

    def writable(self) -> set[str]:
        """Returns the keys of the volumes whose old copy is not in use."""
        return {REHEARSAL, *(key for key, state in self.states().items() if state["side"] == "new")}

    def rsync(self) -> int:
        unused = self.writable()
        with tempfile.NamedTemporaryFile("w", dir=self.directory) as file:
            for key, path in self.served.items():
                file.write(MODULE.format(key=key, path=path, read_only="no" if key in unused else "yes"))
            file.flush()
            return subprocess.call(["rsync", "--server", "--daemon", f"--config={file.name}", "."])

    def run(self, verb: str, key: str = "", *options: str) -> int:
        if verb == "rsync":
            return self.rsync()
        if verb == "states":
            print(json.dumps(self.states()))
        elif verb == "force":
            self.force()
        elif verb == "reset":
            for directory in (self.directory, self.kept):
                delete(str(directory), [REHEARSAL.encode()])
            with contextlib.suppress(OSError):
                self.kept.rmdir()
            (self.directory / REHEARSAL).mkdir()
        elif verb == "scan" and key in self.served:
            sys.stdout.buffer.write(scan(self.served[key], "flush" in options))
        elif verb == "disks" and key in self.paths:
            print(json.dumps([disk(Path(self.paths[key])), disk(self.kept)]))
        elif verb == "keep" and key in self.served:
            print(keep(self.served[key], self.kept / key), end="")
        elif verb == "delete" and key in self.writable():
            os.chroot(self.served[key])
            delete("/", sys.stdin.buffer.read().split(b"\0"))
        elif verb == "save" and key in self.paths:
            self.save(key, json.load(sys.stdin))
        else:
            raise OSError(f"The request {verb} {key} is unknown.")
        return 0


if __name__ == "__main__":
    try:
        sys.exit(Server(Path(sys.argv[1])).run(*(sys.argv[2:] or os.environ["SSH_ORIGINAL_COMMAND"].split())))
    except (OSError, subprocess.CalledProcessError) as problem:
        sys.exit(str(problem))
