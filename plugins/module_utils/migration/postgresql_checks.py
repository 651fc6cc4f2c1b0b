# Apache License 2.0 (see LICENSE)
"""The checks that run before the active server changes or data is deleted: the inventory, the fence and the row comparison."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry, refuse_blockers, result
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_compare import compare
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import secure
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_forecast import forecasts
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory import DATA_KINDS, take
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_publication import published_tables
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Side,
    Way,
    read_note,
    replicating,
    sessions,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    LARGE_OBJECTS,
    SCHEMA,
    label,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_target_plan import (
    exists,
    first_inventory,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import DatabaseError, Session

#: The note on the old server that records a forced rollback.
FORCED = "forced"
#: The note on the old server that records that the checks of `retire` have passed.
RETIRED = "retired"
#: Everything that stores data. The query is cheap enough for the write pause.
SHAPE = f"""
SELECT nspname::text, relname::text, concat_ws(' ', pg_class.oid, relpersistence,
  ARRAY(SELECT inhparent FROM pg_inherits WHERE inhrelid = pg_class.oid ORDER BY 1),
  ARRAY(SELECT (attnum, attname, atttypid, atttypmod)::text FROM pg_attribute
        WHERE attrelid = pg_class.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum))
FROM pg_class JOIN pg_namespace AS space ON space.oid = relnamespace
WHERE relkind IN ('r', 'p', 'f', 'S', 'm') AND nspname !~ '^pg_' AND nspname NOT IN ('information_schema', '{SCHEMA}')"""


def is_forced(old: Side) -> bool:
    with sessions(old) as (session,):
        return bool(read_note(session, FORCED))


def refuse_forced(old: Session) -> None:
    if read_note(old, FORCED):
        raise Stopped(
            "A forced rollback has separated the old and the new database. Run sutazai.platform.migrate.rollback -e migration_back_to=0, "
            "save the rows that only the new server has, empty its tables, and start again with phase 1."
        )


def refuse_uncarried(way: Way, given: Mapping[str, Any], data_only: bool = False) -> list[str]:
    """Raises if an object is neither carried by this direction nor explicitly left. With `data_only`, objects that store no data only give warnings."""
    blocking = [entry for entry in take(*way.old_and_new, given, way) if entry.status == "blocking"]
    refuse_blockers(entry for entry in blocking if entry.kind in DATA_KINDS or not data_only)
    return [f"Warning about the {entry.kind} {entry.name}: {entry.reason}" for entry in blocking]


def verify(
    now: Way, then: Way, given: Mapping[str, Any], repair: bool, data_only: bool = False, rows: bool = True
) -> dict[str, Any]:
    """Takes the inventory and, with `rows`, compares every row. `repair` first restores the subscriber's fence, and any damage forces the comparison."""
    warnings = refuse_uncarried(now, given, data_only)
    if repair:
        with sessions(now.publisher, now.subscriber) as (source, target):
            rows |= secure(target, now.subscriber, published_tables(source, now))
    compared = compare((then, now) if now.is_reverse else (now, then)) if rows else {"says": []}
    return {**compared, "says": [*compared["says"], *warnings]}


def confirm(forward: Way, back: Way, given: Mapping[str, Any]) -> dict[str, Any]:
    """The step `compare`, in the direction that replicates now."""
    with sessions(forward.publisher) as (old,):
        refuse_forced(old)
    way = replicating(forward, back)
    if way is None:
        raise Stopped(
            "Neither server replicates from the other, so there is nothing to compare. Run the previous phase again."
        )
    return verify(way, forward if way is back else back, given, repair=False)


def report(forward: Way, back: Way, given: Mapping[str, Any]) -> dict[str, Any]:
    """After the retirement the two servers may differ, so nothing blocks any more."""
    old, new = forward.old_and_new
    name = old.login["database"]
    try:
        with sessions(old) as (session,):
            retired = read_note(session, RETIRED)
    except DatabaseError:
        if not given["skip_comparison"]:
            raise
        return result([Entry("database", name, "left", "The old server is unreachable, and was not examined.")])
    way = replicating(forward, back) if exists(new) else None
    entries = take(old, new, given, way) if way else first_inventory(old, new, given)[0]
    if retired:
        entries = [
            Entry("database", name, "moved", f"Retired at {retired}."),
            *(entry for entry in entries if entry.status == "left"),
        ]
    elif not way:
        entries += forecasts(old, new, given)
    return result(entries)


def shape(session: Session) -> dict[str, str]:
    """A fingerprint of each table, partition, sequence and materialized view."""
    found = {label(schema, name): fingerprint for schema, name, fingerprint in session.rows(SHAPE)}
    if session.rows("SELECT 1 FROM pg_largeobject_metadata LIMIT 1"):
        found[LARGE_OBJECTS] = ""
    return found


def shape_changes(session: Session, before: Mapping[str, str]) -> str:
    """The names of the objects that were created, altered or dropped since `before`; empty if there are none."""
    now = shape(session)
    return ", ".join(sorted(name for name in now.keys() | before.keys() if now.get(name) != before.get(name)))
