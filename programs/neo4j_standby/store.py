"""The directories below Neo4j's home.

data/             the databases that Neo4j runs on. Only the primary has them
standby/base/     the base copy: data/ as it was at a stop, plus every later transaction log. On the primary, the logs are hard links
                  to Neo4j's own, so log pruning cannot remove a log that the standby needs
standby/ready/    on the standby, a second copy of the store files, which becomes data/ at a promotion
set-aside/        the databases of a former primary
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import shutil
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .decisions import Member

LOG = re.compile(r"(transactions/[^/]+)/neostore\.transaction\.db\.(\d+)")
#: In a base copy, the file with its id.
ABOUT = "base.json"
#: A log's header or last entry can end in fewer zeros than this. It must be less than the standby's OVERLAP.
KEPT_ZEROS = 256


def flush(path: Path) -> None:
    handle = os.open(path, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def flush_tree(root: Path) -> None:
    for path in (*root.rglob("*"), root):
        flush(path)


def read_json(path: Path) -> dict[str, Any]:
    try:
        return dict(json.loads(path.read_text(encoding="utf-8")))
    except FileNotFoundError:
        return {}


def write_json(path: Path, content: dict[str, Any], durable: bool = True) -> None:
    partial = path.with_suffix(".partial")
    partial.write_text(json.dumps(content), encoding="utf-8")
    if durable:
        flush(partial)
    partial.rename(path)
    if durable:
        flush(path.parent)


def remove(path: Path) -> None:
    """Renames the directory first, so that a crash cannot leave a part of it under its name."""
    removed = path.with_name(f"{path.name}.removed")
    shutil.rmtree(removed, ignore_errors=True)
    if path.exists():
        path.rename(removed)
        shutil.rmtree(removed)


def log_position(name: str) -> tuple[str, int]:
    directory, version = LOG.findall(name)[0]
    return directory, int(version)


def logs(root: Path) -> list[str]:
    """The transaction logs of all databases, oldest first."""
    names = (str(path.relative_to(root)) for path in root.glob("transactions/*/*"))
    return sorted(filter(LOG.fullmatch, names), key=log_position)


def newest_logs(root: Path) -> list[str]:
    """The log of each database that Neo4j writes to."""
    return list({log_position(name)[0]: name for name in logs(root)}.values())


def trim_preallocation(log: Path) -> None:
    """Removes the zeros at the end of a log. Neo4j would overwrite them, but the standby fetches only appended bytes.

    A dump of a server with Neo4j's default settings has such a log. Neo4j must be stopped.
    """
    with log.open("r+b") as file:
        size = used = file.seek(0, os.SEEK_END)
        while used:
            start = file.seek(max(0, used - (1 << 20)))
            used = start + len(file.read(used - start).rstrip(b"\0"))
            if used > start:
                break
        if used + KEPT_ZEROS < size:
            file.truncate(used + KEPT_ZEROS)


def store_files(root: Path) -> list[str]:
    """All other files. The checkpoint logs are among them, so recovery starts at the base copy's checkpoint."""
    names = (str(path.relative_to(root)) for path in root.rglob("*") if path.is_file())
    return sorted(name for name in names if name != ABOUT and not LOG.fullmatch(name))


def copy_files(source: Path, target: Path, names: list[str]) -> None:
    for name in names:
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source / name, target / name)


def link_logs(source: Path, target: Path) -> None:
    for name in logs(source):
        if not (target / name).exists():
            (target / name).parent.mkdir(parents=True, exist_ok=True)
            os.link(source / name, target / name)
            flush((target / name).parent)


class Store:
    def __init__(self, home: str, name: str) -> None:
        self.name = name
        self.data, self.set_aside, self.directory = (Path(home, each) for each in ("data", "set-aside", "standby"))
        self.base, self.ready, self.incoming = (self.directory / each for each in ("base", "ready", "incoming"))
        #: Exists while a restore is incomplete.
        self.before_restore = Path(home, "data.before")
        self.state_file, self.check_file = self.directory / "state.json", self.directory / "check.json"

    def create(self) -> None:
        self.directory.mkdir(exist_ok=True)
        if not self.state_file.exists():
            write_json(self.state_file, {"identity": uuid.uuid4().hex, "epoch": 0})

    def member(self) -> Member:
        state, check = read_json(self.state_file), read_json(self.check_file)
        has_data = (self.data / "databases").exists()
        copy = read_json(self.base / ABOUT).get("copy", "") if self.ready.exists() and not has_data else ""
        damaged = bool(copy) and check.get("copy") == copy and not check["passed"]
        return Member(self.name, state["identity"], state["epoch"], has_data, copy, damaged)

    def note_epoch(self, epoch: int) -> None:
        if (state := read_json(self.state_file))["epoch"] < epoch:
            write_json(self.state_file, state | {"epoch": epoch})

    def base_id(self) -> str:
        return str(read_json(self.base / ABOUT).get("id", ""))

    def create_base(self) -> None:
        """Neo4j must be stopped."""
        remove(self.incoming)
        try:
            for name in newest_logs(self.data):
                trim_preallocation(self.data / name)
            copy_files(self.data, self.incoming, store_files(self.data))
            link_logs(self.data, self.incoming)
            write_json(self.incoming / ABOUT, {"id": uuid.uuid4().hex, "log_bytes": self.log_bytes(self.incoming)})
            flush_tree(self.incoming)
            self.install_base()
        finally:
            remove(self.incoming)

    def install_base(self) -> None:
        remove(self.ready)
        remove(self.base)
        self.incoming.rename(self.base)
        flush(self.directory)

    def prepare_promotion(self) -> None:
        """Copies the store files now, so that the duration of a failover does not depend on their size."""
        remove(self.incoming)
        copy_files(self.base, self.incoming, store_files(self.base))
        flush_tree(self.incoming)
        self.incoming.rename(self.ready)
        flush(self.directory)

    def promote(self) -> None:
        for leftover in (self.data, self.before_restore):
            if leftover.exists():
                self.move_aside(leftover, diverged=True)
        link_logs(self.base, self.ready)
        self.ready.rename(self.data)
        flush(self.data.parent)

    def extend_base(self) -> bool:
        """Links new logs into the base copy. False if the base copy no longer leads to the databases, as after a restore."""
        if not self.base_id():
            return False
        for name in newest_logs(self.base):
            if not (self.data / name).exists() or not (self.data / name).samefile(self.base / name):
                return False
        with contextlib.suppress(FileNotFoundError):  # Neo4j has just pruned a log. The next call continues
            link_logs(self.data, self.base)
        return True

    def demote(self, diverged: bool) -> Path:
        remove(self.base)
        return self.move_aside(self.data, diverged)

    def move_aside(self, directory: Path, diverged: bool) -> Path:
        """The databases of an earlier switchover are replaced, because they have no transaction of their own."""
        self.set_aside.mkdir(exist_ok=True)
        stamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        target = self.set_aside / (f"diverged-{stamp}-{directory.name}" if diverged else "switchover")
        if not diverged:
            remove(target)
        directory.rename(target)
        flush(directory.parent)
        return target

    @staticmethod
    def log_bytes(root: Path) -> int:
        return sum((root / name).stat().st_size for name in logs(root))

    def replay_bytes(self) -> int:
        try:
            return max(0, self.log_bytes(self.base) - int(read_json(self.base / ABOUT).get("log_bytes", 0)))
        except FileNotFoundError:  # the base copy is being replaced
            return 0

    @contextlib.contextmanager
    def requesting(self, name: str) -> Iterator[int]:
        """A request to the supervisor is a file lock, so it ends with the last process that has the yielded descriptor."""
        handle = os.open(self.directory / f"{name}.lock", os.O_RDONLY | os.O_CREAT, 0o644)
        try:
            fcntl.flock(handle, fcntl.LOCK_EX)
            yield handle
        finally:
            os.close(handle)

    def requested(self, name: str) -> bool:
        handle = os.open(self.directory / f"{name}.lock", os.O_RDONLY | os.O_CREAT, 0o644)
        try:
            fcntl.flock(handle, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
        finally:
            os.close(handle)
        return False
