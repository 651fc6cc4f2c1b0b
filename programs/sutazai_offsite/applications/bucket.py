"""Copies the applications' backups between this host's repository and the bucket."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ..restic import QUERY_SECONDS, Problem, Repository, Settings, Snapshot
from ..stores import Store, seconds_of
from . import catalog
from .commands import call, remove, require_space
from .repositories import Local, Restic


def as_source(environment: dict[str, str]) -> dict[str, str]:
    return {name.replace("RESTIC_", "RESTIC_FROM_"): value for name, value in environment.items()}


def absent_from(target: list[catalog.Backup], backups: list[catalog.Backup]) -> list[str]:
    """A copy has another ID, but the same tags."""
    present = {frozenset(each.tags.items()) for backup in target for each in backup.snapshots}
    return [each.id for backup in backups for each in backup.snapshots if frozenset(each.tags.items()) not in present]


class Bucket(Restic):
    def __init__(self, repository: Repository) -> None:
        self.repository = repository

    @contextlib.contextmanager
    def trust(self) -> Iterator[list[str]]:
        with tempfile.NamedTemporaryFile("w") as file:
            is_private = file.write(self.repository.settings["ca_certificate"])
            file.flush()
            os.fchmod(file.fileno(), 0o644)  # for the repository's user
            yield [f"--cacert={file.name}"] if is_private else []

    def start(self, *arguments: object, **options: Any) -> subprocess.CompletedProcess[str]:
        environment = options.pop("environment", {}) | self.repository.environment()
        cache = f"--cache-dir={self.repository.cache}" if self.repository.cache else "--no-cache"
        with self.trust() as trust:
            return call("restic", cache, *trust, *arguments, environment=environment, **options)

    def backups(self) -> list[catalog.Backup]:
        return catalog.backups(self.repository.run("snapshots", "--json", "--no-lock", seconds=QUERY_SECONDS))


class Applications(Store):
    def __init__(self, settings: Settings, name: str) -> None:
        super().__init__(settings, name)
        path = self.directory / "settings.json"
        self.own = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {"applications": {}}
        self.is_unused = not self.own["applications"]

    def newest(self) -> tuple[list[str], dict[str, object]]:
        return sorted(os.listdir(Path(self.own["repository"], "snapshots"))), {}

    def latest(self, found: list[catalog.Backup]) -> list[catalog.Backup]:
        return [backup for name in self.own["applications"] if (backup := catalog.newest(found, name))]

    def upload(self) -> dict[str, Any]:
        bucket, local = Bucket(self.repository(cached=True)), Local(self.own)
        with self.lock("upload"):
            self.require_ownership(bucket.repository)
            summary, here, there = self.summary(self.newest()), local.backups(), bucket.backups()
            if new := absent_from(there, [each for each in here if each.parts]):
                bucket.run("copy", "--quiet", "--no-lock", *new, environment=as_source(local.environment))
                there = bucket.backups()
                if absent_from(there, [each for each in here if each.parts]):
                    raise Problem(f"{bucket.repository.url} lacks some snapshots. Run the upload again.")
            # The alert BackupTooOld watches each application. This time shows whether the bucket has the newest backups.
            latest = max(self.latest(there), key=lambda each: each.time, default=None)
            result = {"changed": bool(new), "backup": "", "data_time": 0}
            if latest:
                result |= {"backup": latest.snapshots[0].backup, "data_time": seconds_of(latest.time)}
            self.record("upload", {**result, "time": time.time()})
            self.expire(bucket, here, there)
            self.record("upload", {**result, "time": time.time(), "summary": summary})
        return result

    def expire(self, bucket: Bucket, here: list[catalog.Backup], there: list[catalog.Backup]) -> None:
        days, now = self.settings["keep_daily"], time.time()
        # The backups of a deleted application expire by their age.
        known = {*self.own["applications"], *(each.application for each in here)}
        known |= set(self.own["disabled"]) - set(self.own["deleted"])
        old, released = catalog.unscheduled(there, self.own), self.own.get("expire", {})
        for name, policy in self.own["applications"].items():
            old += catalog.expired(there, name, max(days, policy["keep_days"]), now, released.get(name, ()))
        old += [
            each for each in there if each.application not in known and seconds_of(each.time) < now - days * catalog.DAY
        ]
        kept = {(each.application, each.time) for each in here}  # the next upload would copy them again
        if old := [each for each in old if (each.application, each.time) not in kept]:
            with self.lock("read", wait=False) as locked:  # not while a drill reads the repository
                if locked:
                    bucket.run("forget", "--quiet", "--prune", *catalog.identifiers(old))

    def select(self, repository: Repository, until: str = "") -> Snapshot | None:
        """The drill reports the application whose newest backup is the oldest."""
        if not repository.identity():
            return None
        latest = self.latest(Bucket(repository).backups())
        if lacking := set(self.own["applications"]) - {each.application for each in latest}:
            raise Problem(
                f"The bucket has no complete backup of {', '.join(sorted(lacking))}. Run the playbook backup."
            )
        first = min(latest, key=lambda each: each.time).snapshots[0]
        return Snapshot(first.id, first.time, {**first.tags, "data_time": str(int(first.time))})

    def download_for_drill(self, repository: Repository, snapshot: Snapshot, target: Path) -> None:
        bucket, scratch = Bucket(repository), target.with_name("download")
        for backup in self.latest(bucket.backups()):
            for part, saved in backup.parts.items():
                (place := target / backup.application / part).mkdir(parents=True)
                files = bucket.download(saved.id, part, scratch)
                if not part.startswith("volumes/"):  # the drill's user gets no file that an application has created
                    files.rename(place)
                remove(scratch)

    def fetch(self, until: str, skipped: list[str]) -> dict[str, Any]:
        """Adds each application's newest backup in the bucket to this host's repository, and deletes nothing."""
        if "repository" not in self.own:
            raise Problem("The applications' stores are not installed. Run the playbook site first.")
        hosts = [host for host in self.options["hosts"] if f"{self.name}/{host}" not in skipped]
        buckets = [Bucket(each) for host in hosts if (each := self.repository(host)).identity()]
        found = {bucket: bucket.backups() for bucket in buckets}
        times, lacking = {}, []
        for name in [self.settings["application"]] if self.settings["application"] else self.own["applications"]:
            if not (backup := catalog.newest([each for listed in found.values() for each in listed], name, until)):
                lacking.append(name)
                continue
            bucket = next(each for each in buckets if backup in found[each])
            with bucket.trust() as trust:
                Local(self.own).run(
                    *("copy", "--quiet", *trust, *catalog.identifiers([backup])),
                    environment=as_source(bucket.repository.environment()),
                    watch=lambda: require_space(Path(self.own["repository"])),
                )
            times[name] = backup.time
        return {"times": times, "lacking": lacking}
