# Apache License 2.0 (see LICENSE)
"""Decides which backup a restore starts from, how far the WAL archive leads, and which data would be lost."""

from __future__ import annotations

import contextlib
import re
from dataclasses import dataclass
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import pgbackrest, wal
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.archive_reader import ArchiveReader
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.pgbackrest import (
    SEGMENT_BYTES,
    Refused,
    segment_name,
    segment_of,
    shown,
)


@dataclass
class Route:
    """A backup, and the WAL segments that follow it without a gap."""

    backup: dict[str, Any]
    timeline: int
    on_newest_timeline: bool
    forks: list[wal.Fork]
    segments: list[str]
    gap: str

    @property
    def recovery_timeline(self) -> str:
        """PostgreSQL needs a history file for a number, and the backup's timeline may be older than the archive."""
        return "current" if self.timeline == segment_of(self.backup["wal_start"])[0] else str(self.timeline)


def find_route(
    archive: ArchiveReader, backups: list[dict[str, Any]], target: float | None, label: str, wanted_timeline: str
) -> Route:
    if not re.fullmatch(r"latest|current|[1-9][0-9]*", wanted_timeline):
        raise Refused(f"restore_target_timeline is '{wanted_timeline}'. Set it to latest, current or a number.")
    backup = pgbackrest.choose(backups, target, label)
    own = segment_of(backup["wal_start"])[0]
    newest = max([own, *(int(name[:8], 16) for name in archive.files)])
    timeline = {"latest": newest, "current": own}.get(wanted_timeline) or int(wanted_timeline)
    forks = archive.forks(timeline)
    try:
        backup = pgbackrest.choose([each for each in backups if leads_to(each, timeline, forks)], target, label)
    except Refused:
        raise Refused(
            f"The archive has no history that leads from the backup {backup['label']} (timeline {own}) to timeline "
            f"{timeline}. Choose another backup with restore_set, or add -e restore_target_timeline={own}."
        ) from None

    def name_of(number: int) -> str:
        return segment_name(next((f.timeline for f in forks if number < f.position // SEGMENT_BYTES), timeline), number)

    first, consistent = segment_of(backup["wal_start"])[1], segment_of(backup["wal_stop"])[1]
    archived = [segment_of(name) for name in archive.files if not name.endswith(".history")]
    ends = [(fork.position - 1) // SEGMENT_BYTES for fork in forks]
    last = max([consistent, *ends, *(number for line, number in archived if line == timeline)])
    missing = next((number for number in range(first, last + 1) if name_of(number) not in archive.files), last + 1)
    if missing <= consistent:
        raise Refused(
            f"The backup {backup['label']} needs the WAL segment {name_of(missing)}, which is not in the archive. "
            "Choose another backup with restore_set."
        )
    segments = [name_of(number) for number in range(first, missing)]
    return Route(backup, timeline, timeline == newest, forks, segments, name_of(missing) if missing <= last else "")


def leads_to(backup: dict[str, Any], timeline: int, forks: list[wal.Fork]) -> bool:
    own = segment_of(backup["wal_start"])[0]
    return own == timeline or any(
        fork.timeline == own and wal.position(backup["lsn_stop"]) <= fork.position for fork in forks
    )


def find_end(archive: ArchiveReader, route: Route, target: float | None, read_all: bool) -> wal.Commit | None:
    """A commit after the target, or else the route's last commit. With `read_all`, every needed segment is read."""
    if not read_all:
        with contextlib.suppress(Refused):  # a damaged segment may be after the target
            return next(filter(None, map(archive.last_commit, reversed(route.segments))), None)
    commit = None
    for segment in route.segments:
        commit = archive.last_commit(segment) or commit
        if commit and target is not None and commit.time > target:
            break
    return commit


def data_loss(
    route: Route,
    end: wal.Commit | None,
    target: float | None,
    members: dict[str, dict[str, Any]],
    unreadable: list[str],
) -> str:
    """Why the restore is short, or an empty string. A member without this cluster's data has an empty position."""
    reached = end.time if end else route.backup["stop"]
    last = segment_of(route.segments[-1])[1]
    discarded = [fork.before for fork in route.forks if fork.position <= (last + 1) * SEGMENT_BYTES]
    if target is not None and max([end.time if end else 0, *discarded]) > target:
        return ""
    limit = f"The restore would end at {shown(reached)}"
    if route.gap:
        return f"{limit}, because the WAL archive has a gap: the segment {route.gap} is missing."
    known = {name: each for name, each in members.items() if each and route.on_newest_timeline}
    ahead = [
        name
        for name, each in known.items()
        if each["commit_time"] > reached or (not each["commit_time"] and segment_of(each["segment"])[1] > last + 1)
    ]
    if ahead:
        return f"{limit}, but the data on {', '.join(ahead)} is newer. The WAL archive ends with {route.segments[-1]}."
    last_primary = any(
        each["shut_down"] and segment_of(each["segment"])[0] == route.timeline for each in known.values()
    )
    if last_primary or (known and len(known) == len(members)):
        return ""  # no member has a later commit, so the database was idle
    if target is not None:
        return f"{limit}, the last archived commit, which is before restore_target_time ({shown(target)})."
    if unreadable:
        return f"{limit}, but the unreadable repository on {', '.join(unreadable)} may have later WAL."
    return ""
