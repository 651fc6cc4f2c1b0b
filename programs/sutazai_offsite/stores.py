"""Uploads and downloads the backups of one store. Each host has its own repository for each of its stores."""

from __future__ import annotations

import calendar
import fcntl
import hashlib
import json
import os
import re
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from .restic import QUERY_SECONDS, Problem, Repository, Settings, Snapshot, is_past, owns, write

STAMP = "%Y%m%dT%H%M%SZ"
EXPIRE_EVERY_SECONDS = 86400
#: The alert OffsiteUploadsStopped allows this time plus 3 upload intervals.
CHECK_EVERY_SECONDS = 900
PGBACKREST_FOLDERS = ("archive", "backup")
#: The share of the disk that must stay free, because the live stores may use the same disk.
RESERVE = 0.1


def stamp(seconds: float) -> str:
    return time.strftime(STAMP, time.gmtime(seconds))


def seconds_of(text: str) -> int:
    return calendar.timegm(time.strptime(text, STAMP))


def spare_bytes(path: Path) -> float:
    disk = shutil.disk_usage(path)
    return disk.free - min(RESERVE * disk.total, 5 * 2**30)


def hand_over(path: Path, uid: int, gid: int) -> None:
    """A snapshot has the numeric owners of the host that saved it."""
    for each in (path, *path.rglob("*")):
        os.lchown(each, uid, gid)


class Store:
    """A store whose backups are files with a description, as the role backups writes them."""

    #: Whether the platform has nothing to save in this store.
    is_unused = False

    def __init__(self, settings: Settings, name: str) -> None:
        self.settings, self.name, self.options = settings, name, settings["stores"][name]
        self.directory = Path(self.options["directory"])
        self.state = Path(settings["state_directory"])
        self.marker = self.state / f"{name}.owner"

    def repository(self, host: str = "", cached: bool = False) -> Repository:
        path = f"{self.name}/{host or self.settings['host']}"
        return Repository(self.settings, path, self.state / "cache" if cached else None)

    @contextmanager
    def lock(self, purpose: str, wait: bool = True) -> Iterator[bool]:
        with (self.state / f"{self.name}.{purpose}.lock").open("w") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
                locked = True
            except BlockingIOError:
                locked = False
            yield locked

    def recorded(self, kind: str) -> dict[str, Any]:
        path = self.state / f"{self.name}.{kind}.json"
        return dict(json.loads(path.read_text(encoding="utf-8"))) if path.exists() else {}

    def record(self, kind: str, content: dict[str, Any]) -> None:
        write(self.state / f"{self.name}.{kind}.json", json.dumps(content))

    def claim(self) -> str:
        if not self.recorded("configured"):
            self.record("configured", {"time": time.time()})
        take_over = self.name in self.settings["take_over"]
        return self.repository().claim(self.marker, take_over)

    def newest(self) -> tuple[list[str], dict[str, object]] | None:
        """Returns the files of the newest local backup, and the tags of its snapshot."""
        pattern = re.compile(rf"{self.name}-(\d{{8}}T\d{{6}}Z)\.{self.options['suffix']}")
        dated = [
            (seconds_of(match[1]), match[0]) for match in map(pattern.fullmatch, os.listdir(self.directory)) if match
        ]
        for seconds, name in sorted(dated, key=lambda each: (is_past(each[0]), each), reverse=True):
            if (self.directory / f"{name}.about").exists():
                return [name, f"{name}.about"], {"backup": name, "content": name, "data_time": seconds}
        return None

    def summary(self, newest: tuple[list[str], dict[str, object]] | None) -> str:
        """Changes with the newest backup and with the repository."""
        identity = self.marker.read_text(encoding="utf-8") if self.marker.is_file() else ""
        return hashlib.sha256(json.dumps([newest, identity, self.repository().url]).encode()).hexdigest()

    def is_current(self) -> bool:
        """Whether the bucket recently had the newest backup. Each run of restic derives a key, which is slow by design."""
        with self.lock("upload"):
            last = self.recorded("upload")
            is_recent = 0 <= time.time() - last.get("time", 0) < CHECK_EVERY_SECONDS
            return bool(is_recent and last.get("summary") == self.summary(self.newest()))

    def require_ownership(self, repository: Repository) -> None:
        if not owns(self.marker, repository.identity()):
            raise Problem(
                f"Nothing was uploaded, because {repository.url} is missing or has the backups of an earlier host. "
                "Run the playbook offsite."
            )

    def upload(self) -> dict[str, Any]:
        repository = self.repository(cached=True)
        with self.lock("upload"):
            self.require_ownership(repository)
            snapshots, newest = repository.snapshots(), self.newest()
            result = {"changed": False, "backup": "", "data_time": 0}
            if snapshots:
                result |= {"backup": snapshots[-1].backup, "data_time": snapshots[-1].data_time}
            if newest and not (snapshots and snapshots[-1].tags["content"] == newest[1]["content"]):
                repository.save(self.directory, *newest, "--exclude=*.pgbackrest.tmp")
                result = {"changed": True, "backup": newest[1]["backup"], "data_time": newest[1]["data_time"]}
            uploaded = {**result, "time": time.time()}
            self.record("upload", uploaded)
            if len(snapshots) > 1 and time.time() - self.recorded("expiry").get("time", 0) > EXPIRE_EVERY_SECONDS:
                with self.lock("read", wait=False) as locked:  # not while a drill reads the repository
                    if locked:
                        repository.expire()
                        self.record("expiry", {"time": time.time()})
            # Last, so that the next run repeats an expiry that failed.
            self.record("upload", {**uploaded, "summary": self.summary(newest)})
        return result

    def usable(self, repository: Repository, snapshot: Snapshot) -> bool:
        return True

    def select(self, repository: Repository, until: str = "") -> Snapshot | None:
        if not repository.identity():
            return None
        for snapshot in sorted(repository.snapshots(), key=lambda each: each.recency, reverse=True):
            if (not until or snapshot.data_time <= seconds_of(until)) and self.usable(repository, snapshot):
                return snapshot
        return None

    def download_for_drill(self, repository: Repository, snapshot: Snapshot, target: Path) -> None:
        repository.restore(snapshot, target)

    def sources(self) -> list[str]:
        return [self.settings["host"]]

    def find(self, until: str, skipped: list[str]) -> tuple[Repository, Snapshot] | None:
        for host in self.sources():
            if f"{self.name}/{host}" not in skipped and (snapshot := self.select(self.repository(host), until)):
                return self.repository(host), snapshot
        return None

    def fetch(self, until: str, skipped: list[str]) -> dict[str, Any]:
        """Puts the newest backup of the bucket where the store's own restore finds it."""
        with self.lock("upload"):
            if not (found := self.find(until, skipped)):
                return {}
            repository, snapshot = found
            if (needed := repository.size(snapshot)) > spare_bytes(self.directory):
                raise Problem(
                    f"{self.directory} has too little space for the download. Free {(needed >> 20) + 1} MiB above a reserve of 10 % or 5 GiB."
                )
            with tempfile.TemporaryDirectory(dir=self.directory, prefix=".fetch-") as scratch:
                repository.restore(snapshot, Path(scratch))
                owner = self.directory.stat()
                hand_over(Path(scratch), owner.st_uid, owner.st_gid)
                about = self.install(Path(scratch), snapshot)
        return {"backup": snapshot.backup, "time": stamp(snapshot.data_time), "about": about}

    def install(self, scratch: Path, snapshot: Snapshot) -> dict[str, Any]:
        about = json.loads((scratch / f"{snapshot.backup}.about").read_text(encoding="utf-8"))
        for name in (f"{snapshot.backup}.about", snapshot.backup):
            os.replace(scratch / name, self.directory / name)
        return dict(about)


class PostgreSQL(Store):
    """A snapshot is a copy of the whole pgBackRest repository, with all backups and the WAL archive."""

    @property
    def catalog(self) -> str:
        return f"backup/{self.options['stanza']}/backup.info"

    @property
    def staged(self) -> Path:
        return self.directory / "downloaded"

    def fetch(self, until: str, skipped: list[str]) -> dict[str, Any]:
        shutil.rmtree(self.staged, ignore_errors=True)  # of a restore that was rejected
        return super().fetch(until, skipped)

    def newest(self) -> tuple[list[str], dict[str, object]] | None:
        stanza = self.options["stanza"]
        if not any((self.directory / "backup" / stanza).glob("*/backup.manifest")):
            return None
        catalog = hashlib.sha256((self.directory / self.catalog).read_bytes()).hexdigest()
        segments = sorted(
            (
                (path.name, path)
                for path in (self.directory / "archive" / stanza).glob("*/*/*-*")
                if path.suffix != ".tmp" and ".partial" not in path.name
            ),
            # A major upgrade starts a new archive, such as 17-2, at timeline 1.
            key=lambda each: (int(each[1].parents[1].name.rpartition("-")[2]), each),
        )
        if not segments:
            return None
        content = hashlib.sha256(" ".join([catalog, *(name for name, _path in segments)]).encode()).hexdigest()
        data_time = int(segments[-1][1].stat().st_mtime)
        tags = {"backup": f"postgresql-{stamp(data_time)}", "content": content, "data_time": data_time}
        return list(PGBACKREST_FOLDERS), {**tags, "catalog": catalog}

    def usable(self, repository: Repository, snapshot: Snapshot) -> bool:
        """If a backup ended or expired during the upload, the snapshot's catalog may list files that it lacks.

        restic reads the catalog last, so the snapshot is consistent if the catalog was the same before the upload.
        """
        with tempfile.TemporaryDirectory(dir=self.state) as scratch:
            only = [f"--target={scratch}", f"--include=/{self.catalog}"]
            repository.run("restore", "--no-lock", "--quiet", *only, snapshot.id, seconds=QUERY_SECONDS)
            return hashlib.sha256(Path(scratch, self.catalog).read_bytes()).hexdigest() == snapshot.tags["catalog"]

    def sources(self) -> list[str]:
        """All repositories must belong to one cluster, so a host without a copy of its own takes another host's."""
        return list(dict.fromkeys([self.settings["host"], *self.options["hosts"]]))

    def install(self, scratch: Path, snapshot: Snapshot) -> dict[str, Any]:
        """With the setting `stage`, the live repository stays until the download is validated and activated."""
        self.staged.mkdir(mode=0o700)
        owner = self.directory.stat()
        os.chown(self.staged, owner.st_uid, owner.st_gid)
        for name in PGBACKREST_FOLDERS:
            os.replace(scratch / name, self.staged / name)
        return {"staged": str(self.staged)} if self.settings["stage"] else self.activate()

    def activate(self) -> dict[str, Any]:
        if not all((self.staged / name).is_dir() for name in PGBACKREST_FOLDERS):
            raise Problem(f"{self.staged} has no complete download. Run the playbook restore_from_bucket again.")
        replaced = tempfile.mkdtemp(dir=self.directory, prefix=f"replaced-{stamp(time.time())}-")
        for name in PGBACKREST_FOLDERS:
            if (self.directory / name).exists():
                shutil.move(self.directory / name, replaced)
            os.replace(self.staged / name, self.directory / name)
        self.staged.rmdir()
        return {"replaced": replaced}


class Neo4j(Store):
    def find(self, until: str, skipped: list[str]) -> tuple[Repository, Snapshot] | None:
        """Returns the newest backup of all hosts, because either host may be the primary, which restores from its own disk."""
        repositories = [self.repository(host) for host in self.options["hosts"] if f"{self.name}/{host}" not in skipped]
        found = [(each, snapshot) for each in repositories if (snapshot := self.select(each, until))]
        return max(found, key=lambda pair: pair[1].recency, default=None)
