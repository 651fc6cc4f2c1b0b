# Apache License 2.0 (see LICENSE)
"""Which backups together make a Redis Cluster's data, and how keys are told apart. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from ansible_collections.sutazai.platform.plugins.module_utils.common.backup_files import (
    TIME,
    Problem,
    listing,
    matching,
    recency,
)
from ansible_collections.sutazai.platform.plugins.module_utils.redis.layout import SLOTS
from ansible_collections.sutazai.platform.plugins.module_utils.redis.state import slots_text


def parse_slots(text: str) -> set[int]:
    """0-5460 10000, as nodes.conf and CLUSTER NODES write it."""
    slots: set[int] = set()
    for word in text.split():
        first, _dash, last = word.partition("-")
        slots.update(range(int(first), int(last or first) + 1))
    return slots


def text_of_slots(slots: Iterable[int]) -> str:
    ranges: list[list[int]] = []
    for slot in sorted(slots):
        if ranges and slot == ranges[-1][1] + 1:
            ranges[-1][1] = slot
        else:
            ranges.append([slot, slot])
    return slots_text(tuple((first, last) for first, last in ranges))


def plan(backups: Sequence[dict], wanted: str, members: Sequence[str], staging: str = "") -> list[dict]:
    """Returns which backups are loaded, on which member and for which slots. Of each slot the newest backup counts.

    With `staging` the backups are on the controller, and have to be brought to that directory of the member first.
    """
    if wanted and not staging:
        backups = up_to(backups, wanted)
    usable = [backup for backup in backups if backup["about"].get("slots")]
    missing, chosen = set(range(SLOTS)), []
    for backup in sorted(
        usable, key=lambda one: (recency(one["time"]), one["about"].get("role") == "master"), reverse=True
    ):
        slots = parse_slots(backup["about"]["slots"]) & missing
        if not slots:
            continue
        missing -= slots
        here = not staging and backup["host"] in members
        chosen.append(
            {
                **{key: backup[key] for key in ("host", "name", "time", "size_bytes")},
                **{key: int(backup["about"].get(key, 0)) for key in ("key_count", "memory_bytes")},
                "slots": text_of_slots(slots),
                "total_slots": len(parse_slots(backup["about"]["slots"])),
                "on": backup["host"] if here else members[len(chosen) % len(members)],
                "source": backup["path"],
                "path": f"{staging}/{backup['host']}-{backup['name']}" if staging else backup["path"],
            }
        )
    if missing:
        raise Problem(
            f"No backup covers {len(missing)} of {SLOTS} slots ({text_of_slots(missing)}), so their keys would be "
            "lost. "
            + (f"Backups checked: {listing(usable)}." if usable else "None of the queried nodes has a usable backup.")
            + " Make sure that the host with the missing backups is reachable, or set restore_from to another "
            "timestamp or to a directory with the backups of all shards."
        )
    if not any(one["key_count"] for one in chosen):
        raise Problem(
            "The selected backups contain no keys. They were probably taken after the data was lost. Set "
            f"restore_from to a timestamp before the loss. Available backups: {listing(backups)}."
        )
    return chosen


def up_to(backups: Sequence[dict], wanted: str) -> list[dict]:
    """Those until a time. One shard's file alone can't be meant: the others would be of another time."""
    if not re.fullmatch(TIME, wanted):
        raise Problem(
            f"restore_from ({wanted}) must be a timestamp such as 20261124T220000Z, or a directory on the controller. "
            "A single file is not enough, because each shard has its own backup. With a timestamp, each shard is "
            "restored from its newest backup up to that time."
        )
    return matching(backups, wanted)


def key_counts(keyspace: str) -> dict[int, int]:
    """The number of keys in each database, from INFO keyspace."""
    return {int(database): int(count) for database, count in re.findall(r"^db(\d+):keys=(\d+)", keyspace, re.MULTILINE)}


def refusal(keys: dict[str, int]) -> str:
    """Why nothing is restored over what is there; "" when nothing is there."""
    there = {name: count for name, count in keys.items() if count}
    if not there:
        return ""
    return (
        f"Nothing was restored: there are {sum(there.values())} keys in the cluster "
        f"({', '.join(f'{name}: {count}' for name, count in sorted(there.items()))}). A restore deletes all existing "
        "keys. Stop the clients and set restore_replace_data=true to confirm. You also need this setting to repeat "
        "an interrupted restore."
    )
