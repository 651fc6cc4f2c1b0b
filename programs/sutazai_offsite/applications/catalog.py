"""Assembles backups from restic's snapshots, and decides which of them expire.

Each host saves its parts of an application in one snapshot. restic also keeps a snapshot that lacks unreadable files, so the host
confirms a good one with a second snapshot, the receipt. The receipt of the Swarm's leader also lists the expected parts.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field

from ..restic import Snapshot
from ..stores import seconds_of

DAY = 86400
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
    """Only its exact time selects an incomplete backup or replaced data, so a repeated restore selects the same backup."""

    def lacks(backup: Backup) -> bool:
        return not all(is_named(part, without) for part in backup.missing)

    fitting = [
        each
        for each in found
        if each.application == application and each.parts and each.time <= (until or each.time)
        if each.time == until or not (each.reason == REPLACED or lacks(each))
    ]
    return max(fitting, key=lambda each: (each.time, not lacks(each)), default=None)


def expired(found: Sequence[Backup], application: str, keep_days: int, now: float) -> list[Backup]:
    """The policy counts days that have a complete backup, so an outage makes no good backup expire."""
    own = [each for each in found if each.application == application and seconds_of(each.time) <= now]
    days = sorted({each.time[:8] for each in own if each.is_complete and each.reason != REPLACED})
    first = days[-keep_days - 1] if len(days) > keep_days else ""
    # A failing backup is repeated every hour. Its uploads may run for a day, and then one attempt of each day stays.
    failed = [
        each for each in own if each.reason == SCHEDULED and not each.is_complete and seconds_of(each.time) < now - DAY
    ]
    kept = list({each.time[:8]: each for each in failed if each.parts}.values())[-keep_days:]
    return [each for each in own if each.time < first or (each in failed and each not in kept)]


def identifiers(found: Iterable[Backup]) -> list[str]:
    return [snapshot.id for backup in found for snapshot in backup.snapshots]
