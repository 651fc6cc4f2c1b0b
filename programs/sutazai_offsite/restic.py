"""One restic repository in the bucket."""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

Settings = Mapping[str, Any]
#: For commands that transfer no backup. Since 0.17, restic retries an unreachable server for 15 minutes.
QUERY_SECONDS = 120
NO_REPOSITORY = re.compile(r"specified (key|bucket) does not exist|repository does not exist")
BAD_CERTIFICATE = "x509: "  # restic retries this error too
CLOCK_TOLERANCE_SECONDS = 600
INCOMPLETE = 3  # restic's exit status if it saved a snapshot without some of the files


class Problem(Exception):
    """An operation failed. The text gives the reason."""


@dataclass(frozen=True)
class Snapshot:
    id: str
    time: float
    tags: Mapping[str, str]

    @property
    def backup(self) -> str:
        return self.tags["backup"]

    @property
    def data_time(self) -> int:
        """The time up to which the backup has the store's data."""
        return int(self.tags["data_time"])

    @property
    def recency(self) -> tuple[bool, int, float]:
        """A key that sorts the newest data last."""
        return is_past(self.data_time), self.data_time, self.time


def is_past(seconds: float) -> bool:
    """Returns false for a date in the future. Only a wrong clock gives a backup such a date, so it counts as old."""
    return seconds <= time.time() + CLOCK_TOLERANCE_SECONDS


def last_lines(text: str, count: int = 6) -> str:
    return " | ".join([line.strip() for line in text.splitlines() if line.strip()][-count:])[-1500:] or "no output"


class Repository:
    def __init__(self, settings: Settings, path: str, cache: Path | None = None) -> None:
        self.url = f"{settings['bucket'].rstrip('/')}/{path}"
        self.settings, self.cache = settings, cache

    def environment(self) -> dict[str, str]:
        # Without both keys, restic would search for other credentials, such as those of a cloud's metadata service.
        if not (self.settings["access_key_id"] and self.settings["secret_key"]):
            raise Problem("The bucket's access key is missing. Set offsite_access_key_id and offsite_secret_key.")
        return {
            "RESTIC_REPOSITORY": f"s3:{self.url}",
            "RESTIC_PASSWORD": self.settings["password"],
            "AWS_ACCESS_KEY_ID": self.settings["access_key_id"],
            "AWS_SECRET_ACCESS_KEY": self.settings["secret_key"],
            "AWS_DEFAULT_REGION": self.settings["region"],
        }

    def call(
        self, *arguments: str, cwd: Path | None = None, seconds: float | None = None
    ) -> subprocess.CompletedProcess[str]:
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("RESTIC_", "AWS_"))}
        environment = inherited | self.environment()
        with tempfile.NamedTemporaryFile("w", suffix=".crt") as ca_file:
            ca_file.write(self.settings["ca_certificate"])
            ca_file.flush()
            options = [f"--cache-dir={self.cache}" if self.cache else "--no-cache"]
            options += [f"--cacert={ca_file.name}"] if self.settings["ca_certificate"] else []
            try:
                process = subprocess.Popen(
                    ["restic", *options, *arguments],
                    env=environment,
                    cwd=cwd,
                    stdin=subprocess.DEVNULL,
                    stdout=subprocess.PIPE,
                    stderr=subprocess.PIPE,
                    text=True,
                    errors="replace",
                )
            except FileNotFoundError as error:
                raise Problem(f"{error.filename} is missing. Is the package restic installed?") from None
            with process:
                try:
                    return self.wait(process, arguments[0], seconds)
                finally:
                    process.kill()

    def wait(
        self, process: subprocess.Popen[str], command: str, seconds: float | None
    ) -> subprocess.CompletedProcess[str]:
        began = time.monotonic()
        while True:
            try:
                output, errors = process.communicate(timeout=1)
                return subprocess.CompletedProcess(process.args, process.returncode, output, errors)
            except subprocess.TimeoutExpired as running:
                reason = last_lines((running.stderr or b"").decode(errors="replace"), 1)
            if seconds and BAD_CERTIFICATE in reason:
                raise Problem(f"restic {command} failed for {self.url}: {reason}. Check offsite_ca_file.")
            if seconds and time.monotonic() - began > seconds:
                raise Problem(f"restic {command} timed out after {seconds} s for {self.url}: {reason}")

    def failure(self, command: str, done: subprocess.CompletedProcess[str]) -> Problem:
        return Problem(f"restic {command} failed for {self.url}: {last_lines(done.stderr or done.stdout)}")

    def run(self, *arguments: str, seconds: float | None = None) -> str:
        done = self.call(*arguments, seconds=seconds)
        if done.returncode:
            raise self.failure(arguments[0], done)
        return done.stdout

    def identity(self) -> str:
        """The repository's ID, or "" if the server reports that there is no repository."""
        done = self.call("cat", "config", "--no-lock", seconds=QUERY_SECONDS)
        if done.returncode == 0:
            return str(json.loads(done.stdout)["id"])
        if NO_REPOSITORY.search(done.stderr):
            return ""
        raise self.failure("cat config", done)

    def claim(self, marker: Path, take_over: bool) -> str:
        """Returns owned, created, taken_over or held. Only the holder of `marker` may write to a repository with backups."""
        identity, outcome = self.identity(), "taken_over"
        if not identity:
            self.run("init", seconds=QUERY_SECONDS)
            identity, outcome = self.identity(), "created"
        elif owns(marker, identity):
            return "owned"
        elif not take_over and self.run("list", "snapshots", "--no-lock", "--quiet", seconds=QUERY_SECONDS).strip():
            return "held"
        write(marker, identity)
        return outcome

    def snapshots(self) -> list[Snapshot]:
        """Returns the snapshots, oldest first. The controller numbers its snapshots, because several clocks date them."""
        found = []
        for entry in json.loads(self.run("snapshots", "--json", "--no-lock", seconds=QUERY_SECONDS)) or []:
            tags = dict(tag.split("=", 1) for tag in entry.get("tags") or [] if "=" in tag)
            if "backup" in tags:
                found.append(Snapshot(entry["id"], datetime.fromisoformat(entry["time"]).timestamp(), tags))
        return sorted(found, key=lambda each: (int(each.tags.get("number", 0)), is_past(each.time), each.time))

    def save(self, directory: Path, names: Sequence[str], tags: Mapping[str, object], *options: str) -> None:
        tagged = [f"--tag={name}={value}" for name, value in tags.items()]
        arguments = ("backup", "--json", "--quiet", "--host=sutazai", *tagged, *options, *names)
        done = self.call(*arguments, cwd=directory)
        if done.returncode and "already locked" in done.stderr:  # restic also obeys the lock of a prune that was killed
            self.run("unlock")
            done = self.call(*arguments, cwd=directory)
        if done.returncode == INCOMPLETE:
            self.run("forget", *re.findall(r'"snapshot_id":"(\w+)"', done.stdout))
        if done.returncode:
            raise self.failure("backup", done)

    def size(self, snapshot: Snapshot) -> int:
        return int(json.loads(self.run("stats", "--json", "--no-lock", snapshot.id).splitlines()[-1])["total_size"])

    def restore(self, snapshot: Snapshot, target: Path) -> None:
        self.run("restore", "--no-lock", "--quiet", "--verify", f"--target={target}", snapshot.id)

    def expire(self, *options: str) -> None:
        """Deletes old snapshots. The policy counts hours and days that have one, so nothing expires without uploads."""
        keep = [f"--keep-hourly={self.settings['keep_hourly']}", f"--keep-daily={self.settings['keep_daily']}"]
        self.run("unlock")  # only the locks of processes that have died
        self.run("forget", "--quiet", "--prune", "--group-by=host", "--keep-last=3", *keep, *options)


def owns(marker: Path, identity: str) -> bool:
    return bool(identity) and marker.is_file() and marker.read_text(encoding="utf-8").strip() == identity


def write(path: Path, text: str, mode: int = 0o600) -> None:
    """Replaces a file atomically."""
    with tempfile.NamedTemporaryFile("w", dir=path.parent, prefix=".", delete=False, encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fchmod(file.fileno(), mode)
        os.fsync(file.fileno())
    os.replace(file.name, path)
