# Apache License 2.0 (see LICENSE)
"""Backups as files of one directory, named by component and time. Runs in modules, and on the hosts beside the program that a timer
starts: the standard library only."""

from __future__ import annotations

import calendar
import functools
import itertools
import json
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Sequence

TIME = r"\d{8}T\d{6}Z"
CLOCK_TOLERANCE_SECONDS = 600
ABOUT = ".about"  # what the backup holds, in JSON, beside it


class Problem(Exception):
    """There is no backup; the text says why."""


class NoSpace(Problem):
    """The backup would use the disk's reserve."""


class Space:
    """The disk space that backups in a directory may use. Live stores may share the disk."""

    def __init__(self, directory: str, reserve_bytes: int = 0, max_disk_percent: float = 0) -> None:
        total = shutil.disk_usage(directory).total
        self.directory = directory
        self.reserve = reserve_bytes if reserve_bytes > 0 else min(total // 5, 10 * 2**30)
        self.budget = max(int(total * max_disk_percent / 100), 0)

    @classmethod
    def configured(cls, directory: str) -> Space:
        """Reads the settings from the unit's environment."""
        reserve = int(os.environ.get("SUTAZAI_BACKUP_RESERVE_BYTES", "0"))
        return cls(directory, reserve, float(os.environ.get("SUTAZAI_BACKUP_MAX_DISK_PERCENT", "0")))

    def capacity(self) -> int:
        """The free bytes above the reserve, which can be negative."""
        return shutil.disk_usage(self.directory).free - self.reserve

    def shortage(self) -> str:
        return (
            f"the disk of {self.directory} has {shutil.disk_usage(self.directory).free >> 20} MiB free, "
            f"and backups must leave {self.reserve >> 20} MiB for the stores."
        )


def file_name(component: str, moment: float, suffix: str = "backup") -> str:
    return f"{component}-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime(moment))}.{suffix}"


def time_of(name: str, component: str) -> str:
    """The time in a backup's name; "" when it is something else."""
    match = re.fullmatch(rf"{re.escape(component)}-({TIME})\.[a-z0-9]+", name)
    return match[1] if match else ""


def seconds_of(stamp: str) -> float:
    """A backup's time as seconds since 1970."""
    return calendar.timegm(time.strptime(stamp, "%Y%m%dT%H%M%SZ"))


def recency(stamp: str) -> tuple[bool, str]:
    """Returns a key that sorts the newest backup last. A date in the future comes from a wrong clock, and counts as old."""
    return stamp <= time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(time.time() + CLOCK_TOLERANCE_SECONDS)), stamp


def found(directory: str, component: str, suffix: str = "") -> list[dict]:
    """Returns the backups in the directory, newest first.

    Without `suffix`, the files that have a description show which suffix backups have.
    Others, such as an operator's checksums or encrypted copies, are ignored.
    """
    present = set(os.listdir(directory)) if os.path.isdir(directory) else set()
    names = [name for name in present if time_of(name, component)]
    if (
        suffixes := (f".{suffix}",)
        if suffix
        else tuple(os.path.splitext(name)[1] for name in names if name + ABOUT in present)
    ):
        names = [name for name in names if name.endswith(suffixes)]
    backups = []
    for name in sorted(names, key=lambda name: (recency(time_of(name, component)), name), reverse=True):
        path = os.path.join(directory, name)
        backups.append(
            {
                "name": name,
                "path": path,
                "time": time_of(name, component),
                "size_bytes": os.path.getsize(path),
                "about": about(path),
            }
        )
    return backups


def about(path: str) -> dict:
    """What stands beside a backup; {} when nothing usable does."""
    try:
        with open(path + ABOUT, encoding="utf-8") as handle:
            content = json.load(handle)
    except (OSError, ValueError):
        return {}
    return content if isinstance(content, dict) else {}


def age_problem(component: str, any_backup: bool, age_seconds: int, limit_seconds: int) -> str:
    """What is wrong with the newest backup's age; "" when nothing is."""
    if not limit_seconds or 0 <= age_seconds <= limit_seconds:
        return ""
    hint = f"See `systemctl list-timers '{component}-*'` and `journalctl -u '{component}-*'`."
    if not any_backup:
        return f"There is no backup of {component} yet. {hint}"
    return (
        f"The newest backup of {component} is {hours(age_seconds)} old, but the limit is {hours(limit_seconds)}. {hint}"
    )


def hours(seconds: int) -> str:
    return f"{seconds / 3600:.1f} h"


# ------------------------------------------------------------------------------------------------------------- on the host


def run(command: Sequence[str], environment: dict[str, str] | None = None) -> str:
    """What the command prints. A Problem when it fails, with what it says."""
    done = subprocess.run(
        list(command),
        capture_output=True,
        text=True,
        check=False,
        errors="replace",
        env={**os.environ, **(environment or {})},
    )
    if done.returncode == -signal.SIGXFSZ or (done.returncode and "file too large" in done.stderr.lower()):
        raise NoSpace(f"{os.path.basename(command[0])} exceeded the file size limit")
    if done.returncode != 0:
        said = " ".join((done.stderr.strip() or done.stdout.strip()).split())
        raise Problem(f"{os.path.basename(command[0])} exited with status {done.returncode}: {said or 'no output'}")
    return done.stdout


def take(
    directory: str,
    component: str,
    keep: int,
    make: Callable[[str], dict],
    now: float | None = None,
    suffix: str = "backup",
) -> dict:
    """Call `make` to write, check and describe a backup. Then give the file its name, and delete the oldest with that suffix."""
    partial = os.path.join(directory, ".partial")
    final = os.path.join(directory, file_name(component, time.time() if now is None else now, suffix))
    remove(partial)
    try:
        content = make(partial)
        os.chmod(partial, 0o600)
        flush(partial)
        with open(final + ABOUT, "w", encoding="utf-8") as handle:
            json.dump(content, handle, indent=2)
        flush(final + ABOUT)
        os.rename(partial, final)
        flush(directory)
    finally:
        remove(partial)
    return expire(directory, component, suffix, keep)[0]


def expire(directory: str, component: str, suffix: str, keep: int, budget_bytes: int = 0) -> list[dict]:
    """Deletes the backups beyond `keep` or the budget, but never the newest. Returns the others, newest first."""
    backups = found(directory, component, suffix)
    if budget_bytes:
        totals = itertools.accumulate(backup["size_bytes"] for backup in backups)
        keep = min(keep, sum(total <= budget_bytes for total in totals))
    keep = max(keep, 1)
    for backup in backups[keep:]:
        remove(backup["path"])
    kept = {backup["name"] for backup in backups[:keep]}
    for name in os.listdir(directory):
        if name.endswith(ABOUT) and name.removesuffix(ABOUT) not in kept:
            remove(os.path.join(directory, name))
    return backups[:keep]


def make_within(size_bytes: int, make: Callable[[str], dict], path: str) -> dict:
    """Calls `make` with a file size limit, which the kernel also enforces on its child processes."""
    if size_bytes <= 0:
        raise NoSpace
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    limit = size_bytes if soft == resource.RLIM_INFINITY else min(size_bytes, soft)
    resource.setrlimit(resource.RLIMIT_FSIZE, (limit, hard))
    try:
        return make(path)
    except (Problem, OSError) as error:
        if os.path.exists(path) and os.path.getsize(path) >= limit:
            raise NoSpace from error
        raise
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))


def flush(path: str) -> None:
    """Until it is on the disk."""
    handle = os.open(path, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def remove(path: str) -> None:
    if os.path.lexists(path):
        os.unlink(path)


def main(component: str, make: Callable[[str], dict], suffix: str = "backup", copies: int = 1) -> str:
    """Takes a backup for `PROGRAM DIRECTORY KEEP`, and returns a line for the journal.

    `copies` is how many copies of the backup `make` has on disk at the same time.
    """
    directory, keep = sys.argv[1], int(sys.argv[2])
    os.umask(0o077)
    try:
        space = Space.configured(directory)
        remove(os.path.join(directory, ".partial"))
        # A lowered retention must free its space even if no further backup fits.
        if space.capacity() <= copies * sum(each["size_bytes"] for each in found(directory, component, suffix)[:1]):
            expire(directory, component, suffix, keep, space.budget)
        limited = functools.partial(make_within, space.capacity() // copies, make)
        backup = take(directory, component, keep, limited, suffix=suffix)
        expire(directory, component, suffix, keep, space.budget)
    except NoSpace as problem:
        raise SystemExit(
            f"No backup of {component} was taken, because it does not fit above the reserve: {space.shortage()} "
            "Free disk space, keep fewer backups, or lower backups_reserve_bytes."
        ) from problem
    except (Problem, OSError) as problem:
        raise SystemExit(f"No backup of {component} was taken: {problem}") from problem
    return f"{backup['path']}: {backup['size_bytes']} bytes, {json.dumps(backup['about'])}"


# ------------------------------------------------------------------------------------------------------------------ choice


def choose(backups: Sequence[dict], wanted: str) -> dict:
    """Returns the newest of the hosts' backups that matches `wanted`.

    That is empty, a host, `host/file name`, a file name, or the latest allowed time.
    """
    if not backups:
        raise Problem("There is no backup on any host that was searched.")
    fit = matching(backups, wanted)
    if not fit:
        raise Problem(
            f"No backup matches restore_from ({wanted}). Set it to one of: a host name; a file name; <host>/<file "
            "name>; a path on the controller; a timestamp such as 20261124T220000Z. A timestamp selects the newest "
            f"backup up to that time. Available backups: {listing(backups)}."
        )
    return max(fit, key=lambda backup: (recency(backup["time"]), backup["host"]))


def matching(backups: Sequence[dict], wanted: str) -> list[dict]:
    if not wanted:
        return list(backups)
    if re.fullmatch(TIME, wanted):
        return [backup for backup in backups if backup["time"] <= wanted]
    return [
        backup for backup in backups if wanted in (backup["host"], backup["name"], f"{backup['host']}/{backup['name']}")
    ]


def listing(backups: Sequence[dict], limit: int = 12) -> str:
    names = [f"{backup['host']}/{backup['name']}" for backup in sorted(backups, key=lambda one: one["time"])[::-1]]
    return ", ".join(names[:limit]) + (f" and {len(names) - limit} older ones" if len(names) > limit else "")
