"""Assembles backups from restic's snapshots, and decides which of them expire.

Each host saves its parts of an application in one snapshot. restic also keeps a snapshot that lacks unreadable files, so the host
confirms a good one with a second snapshot, the receipt. The receipt of the Swarm's leader also lists the expected parts.
"""

from __future__ import annotations

import itertools
import json
import time
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field

from ..restic import Settings, Snapshot
from ..stores import seconds_of

DAY = 86400
#: The clocks of the controller and the hosts may differ by this much.
CLOCK_SECONDS = 900
#: Reasons for a backup. The last one has the data that a restore has replaced.
SCHEDULED, MANUAL, REPLACED = "scheduled", "manual", "before-restore"


@dataclass
class Backup:
    application: str
    time: str
    reason: str
    snapshots: list[Snapshot] = field(default_factory=list)
    parts: dict[str, Snapshot] = field(default_factory=dict)
    missing: list[str] = field(default_factory=list)

    @property
    def is_complete(self) -> bool:
        return bool(self.parts) and not self.missing

    @property
    def is_future(self) -> bool:
        return seconds_of(self.time) > time.time() + CLOCK_SECONDS

    @property
    def generation(self) -> str:
        """Returns a value that changes whenever the application abandons data."""
        return max(each.tags.get("generation", "") for each in self.snapshots)

    def assemble(self) -> None:
        receipts = [each.tags for each in self.snapshots if "saved" in each.tags]
        data = {each.tags["attempt"]: each for each in self.snapshots if "saved" not in each.tags}
        for entry in next((each["expected"] for each in receipts if "expected" in each), "").split():
            # Only one node has a local volume's current data. Others may have an old copy.
            part, _, node = entry.partition("@")
            valid = [each for each in receipts if node in ("", each["node"])]
            if saved := [each for each in valid if part in each["saved"].split() and each["attempt"] in data]:
                self.parts[part] = data[saved[-1]["attempt"]]
            elif not any(part in each["uncreated"].split() for each in valid):
                self.missing.append(part)


def backups(listing: str) -> list[Backup]:
    """The backups in the output of `restic snapshots --json`, oldest first."""
    found: dict[tuple[str, str, str], Backup] = {}
    for entry in json.loads(listing) or []:
        tags = dict(tag.split("=", 1) for tag in entry.get("tags") or [] if "=" in tag)
        if "attempt" in tags:
            key = tags["application"], tags["time"], tags["reason"]
            snapshot = Snapshot(entry["id"], seconds_of(tags["time"]), {**tags, "host": entry["hostname"]})
            found.setdefault(key, Backup(*key)).snapshots.append(snapshot)
    for backup in found.values():
        backup.assemble()
    return sorted(found.values(), key=lambda backup: backup.time)


def is_named(part: str, names: Collection[str]) -> bool:
    return part in names or part.partition("/")[0] in names


def newest(found: Iterable[Backup], application: str, until: str = "", without: Collection[str] = ()) -> Backup | None:
    """Returns the backup to restore. An incomplete or future backup, or replaced data, needs its exact time."""

    def lacks(backup: Backup) -> bool:
        return not all(is_named(part, without) for part in backup.missing)

    fitting = [
        each
        for each in found
        if each.application == application and each.parts and each.time <= (until or each.time)
        if each.time == until or not (each.reason == REPLACED or each.is_future or lacks(each))
    ]
    return max(fitting, key=lambda each: (each.time, not lacks(each)), default=None)


def abandoned(found: Iterable[Backup], application: str) -> dict[str, list[str]]:
    """Returns the parts that no later backup continues, by the time of their last backup."""
    own = [each for each in found if each.application == application and each.parts and each.reason != REPLACED]
    own = [each for each in own if not each.is_future]
    last: dict[str, list[str]] = {}
    # After a loss, a part with the same name can have other data.
    for _generation, backups in itertools.groupby(own, lambda each: each.generation):
        for part, moment in {part: each.time for each in backups for part in each.parts}.items():
            last.setdefault(moment, []).append(part)
    return {moment: parts for moment, parts in last.items() if moment != own[-1].time}


def unscheduled(found: Iterable[Backup], settings: Settings) -> list[Backup]:
    """Returns the backups in backup.expire that no policy reaches: future ones, and those of an application without data."""
    listed = [each for each in found if each.time in settings.get("expire", {}).get(each.application, ())]
    return [each for each in listed if each.is_future or each.application not in settings["applications"]]


def expired(
    found: Sequence[Backup], application: str, keep_days: int, now: float, released: Collection[str] = ()
) -> list[Backup]:
    """Returns the backups to delete. The last backup of abandoned data stays, unless its time is in `released`.

    The policy counts days that have a complete backup, so an outage makes no good backup expire.
    """
    own = [each for each in found if each.application == application and seconds_of(each.time) <= now]
    days = sorted({each.time[:8] for each in own if each.is_complete and each.reason != REPLACED})
    first = days[-keep_days - 1] if len(days) > keep_days else ""
    # A failing backup is repeated every hour. Its uploads may run for a day, and then one attempt of each day stays.
    failed = [
        each for each in own if each.reason == SCHEDULED and not each.is_complete and seconds_of(each.time) < now - DAY
    ]
    kept = list({each.time[:8]: each for each in failed if each.parts}.values())[-keep_days:]
    last = abandoned(own, application).keys() - set(released)
    return [
        each for each in own if each.time not in last and (each.time < first or (each in failed and each not in kept))
    ]


def identifiers(found: Iterable[Backup]) -> list[str]:
    return [snapshot.id for backup in found for snapshot in backup.snapshots]
