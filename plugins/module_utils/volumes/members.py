"""Decides which host holds which copy of the GlusterFS volume. GlusterFS identifies a copy by its position."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

Found = Mapping[str, Mapping[str, Any]]
MANUAL = "See docs/run/volumes.md#replace-a-host-or-disk."


def _positions(recorded: Sequence[str], members: Sequence[str]) -> list[str]:
    """A new member takes the position of one that has left."""
    new = (name for name in members if name not in recorded)
    return [name if name in members else next(new) for name in recorded]


def _problem(members: Sequence[str], found: Found, run: Collection[str], new_disks: Collection[str]) -> str:
    down = [name for name in members if "members" not in found.get(name, {})]
    records = {name: found[name]["members"] for name in members if name not in down and found[name]["members"]}
    empty = [name for name in members if name not in down and name not in records]
    known = [name for name in members if all(name in each for each in records.values())]
    if outdated := [name for name in records if name not in known]:
        return (
            f"The copies of the volumes disagree about the membership of {', '.join(outdated)}. If a host was replaced "
            "earlier, its copy is outdated. Move its glusterfs_data_directory away."
        )
    if down and (empty or not records or len(known) < len(members)):
        return f"Creating or replacing a copy of the volumes needs {', '.join(down)}, which is unreachable."
    if empty and set(members) - set(run):
        return f"{', '.join(empty)} has no copy of the volumes yet. Run the playbook without --limit."
    in_use = any(each.get("mounted_before") for each in found.values())
    doubtful = [name for name in empty if found[name]["served_before"] or (in_use and len(empty) > 1)]
    if set(doubtful) - set(new_disks):
        result = f"copy the files from {', '.join(records)}" if records else "start with EMPTY volumes"
        return (
            f"glusterfs_data_directory on {', '.join(doubtful)} has no copy of the volumes. Mount the missing disks, and "
            f"replace only one host in each run. If those copies are lost, add -e glusterfs_new_disks={','.join(doubtful)} "
            f"to {result}."
        )
    return ""


def layout(members: Sequence[str], found: Found, run: Collection[str], new_disks: Collection[str]) -> dict[str, Any]:
    """`found` has glusterfs_brick's result for each reachable host, and `run` the hosts that this run changes."""
    if lacking := [name for name in run if found.get(name, {}).get("has_fuse") is False]:
        remedy = "Run `modprobe fuse` there, or give the container that device."
        return {"problem": f"Replicated volumes need /dev/fuse on {', '.join(lacking)}. {remedy}"}
    if problem := _problem(members, found, run, new_disks):
        return {"problem": f"{problem} {MANUAL}"}
    sources = [name for name in members if found.get(name, {}).get("members")]
    return {
        "problem": "",
        "order": _positions(found[sources[0]]["members"], members) if sources else list(members),
        "sources": sources,
        "empty": [name for name in members if found.get(name, {}).get("members") == []],
    }
