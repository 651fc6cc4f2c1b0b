# Apache License 2.0 (see LICENSE)
"""Carries a schema change from the active server to the subscriber. Changed tables are rebuilt there, and PostgreSQL copies their rows again."""

from __future__ import annotations

import json
import math
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import refuse_blockers
from ansible_collections.sutazai.platform.plugins.module_utils.migration.patroni import Slots
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_backlog import (
    Shapes,
    add_stand_ins,
    drain,
    has_gap,
    pending_shapes,
    remove_stand_ins,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_baseline import (
    Baseline,
    digest,
    key,
    write_baseline,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_changes import Changes
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_checks import refuse_forced, verify
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_copy import (
    add_anchor,
    set_identities,
    subscription_options,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_deferred import (
    SECONDARY_INDEXES,
    defer,
    pending,
    run_deferred,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_dump import restore, with_dependents
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import (
    closing,
    is_closed,
    secure,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory import server_entries
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_definitions import (
    definitions_in_transaction,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_progress import wait_for_tables
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_publication import align, carried
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    RELEASING,
    Way,
    carefully,
    create_slot,
    drop_slot,
    dropping,
    read_note,
    replicating,
    sessions,
    wait_for_workers,
    write_note,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    SAVED,
    Table,
    label,
    read_tables,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal, qualified, quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

UNFINISHED = """
SELECT nspname::text, relname::text FROM pg_subscription_rel JOIN pg_subscription ON pg_subscription.oid = srsubid
JOIN pg_class ON pg_class.oid = srrelid JOIN pg_namespace AS space ON space.oid = relnamespace WHERE subname = %s AND srsubstate <> 'r'"""


def release(forward: Way, back: Way, given: Mapping[str, Any], slots: Slots, check: bool) -> dict[str, Any]:
    """Safe to repeat, because the baseline is recorded last. An interrupted release starts its copies again."""
    with sessions(forward.publisher, forward.subscriber) as (old, new):
        refuse_forced(old)
        interrupted = [way for way, session in ((back, old), (forward, new)) if read_note(session, RELEASING)]
        way = interrupted[0] if interrupted else replicating(forward, back)
        if way is None:
            if is_closed(new) or (is_closed(old) and is_closed(new) is not None):
                raise Stopped(
                    "A step of the migration is incomplete. Run the interrupted playbook again, then run this again."
                )
            return {"done": True, "says": ["PostgreSQL is not being replicated, so there is nothing to add."]}
        source, target = (new, old) if way.is_reverse else (old, new)
        copying = not interrupted and (wait_for_tables(target, way, 0) or pending(target))
        if is_closed(source) or not is_closed(target) or copying:
            raise Stopped(
                "The first copy or a cutover is incomplete. Run the interrupted playbook again, then run this again."
            )
        note, gap = read_note(target, RELEASING), has_gap(source, way)
        # After a restore of an older backup, only the subscriber has the newer rows.
        if gap and not (given["copy_again"] or note.startswith("[")):
            raise Stopped(
                f"Nothing was changed, because the slot or the publication on {way.publisher} was lost. {way.remedy}"
            )
        if not check:
            remove_stand_ins(target)
            add_anchor(source, target)
        changes = Changes(way, old, new, given, note, gap)
        if changes.copied:
            refuse_blockers(server_entries(old, new, given, started=False))
        copied = ", ".join(sorted(changes.copied)) or "none"
        if check:
            return {"says": [f"Tables that would be copied to {way.subscriber} again: {copied}."]}
        says = []
        if interrupted or changes.items or changes.drops or changes.copied or changes.subscribed != set(changes.names):
            replace_schema(changes, given)
            says.append(f"The schema change is carried to {way.subscriber}. Tables that were copied again: {copied}.")
        says += set_identities(old, new, changes.names)
        published = subscribe(changes, slots)
        with target.transaction():
            target.run(dropping(SAVED))
            write_note(target, RELEASING, "")
        write_baseline(source, Baseline(changes.now, sorted(changes.customized)))
    compared = verify(way, forward if way.is_reverse else back, given, repair=False, data_only=True)
    return {**compared, "changed": bool(says or published), "says": [*says, *compared["says"]]}


def replace_schema(changes: Changes, given: Mapping[str, Any]) -> None:
    """Gives the subscriber the new schema, and applies the pending changes of the unchanged tables."""
    way, source, target = changes.way, changes.source.session, changes.target.session
    was_releasing = read_note(target, RELEASING)
    write_note(target, RELEASING, json.dumps(changes.names) if changes.restarts else "yes")
    # PostgreSQL does not drop a table whose copy has failed while it is subscribed.
    if unfinished := {label(*row) for row in target.rows(UNFINISHED, (way.name,))}:
        unsubscribe(changes, unfinished)
    target.run(f"ALTER SUBSCRIPTION {way.name} DISABLE")
    try:
        wait_for_workers(target, way)
        shapes = {} if changes.restarts else pending_shapes(source, way)
        with target.transaction():
            rebuild(changes, shapes)
    except Exception:
        target.run(f"ALTER SUBSCRIPTION {way.name} ENABLE")
        write_note(target, RELEASING, was_releasing)
        raise
    if changes.restarts:
        # The publication must be older than the slot. It gets its tables when they are copied.
        source.run(
            f"DROP PUBLICATION IF EXISTS {way.name}; CREATE PUBLICATION {way.name} WITH (publish_via_partition_root = true)"
        )
        drop_slot(source, way)
        create_slot(source, way)
    unsubscribe(changes, carried(source, way).keys() - (set(changes.names) - changes.copied))
    drain(source, way, given["wait_seconds"])
    remove_stand_ins(target)
    for name in changes.refilled:
        # Unlike TRUNCATE, DELETE ignores foreign keys in the replica role.
        target.run(f"DELETE FROM {changes.target.tables[name].rows}")


def unsubscribe(changes: Changes, names: set[str]) -> None:
    """Leaves the subscription enabled."""
    way, source, target = changes.way, changes.source.session, changes.target.session
    for name in names & carried(source, way).keys():
        if table := changes.source.tables.get(name):
            carefully(source, f"unpublish {name}", [f"ALTER PUBLICATION {way.name} DROP TABLE ONLY {table.sql}"], table)
    target.run(f"ALTER SUBSCRIPTION {way.name} ENABLE")
    target.run(f"ALTER SUBSCRIPTION {way.name} REFRESH PUBLICATION WITH (copy_data = false)")


def rebuild(changes: Changes, shapes: Shapes) -> None:
    """Runs in one transaction on the subscriber."""
    way, target, tables = changes.way, changes.target.session, changes.target.tables
    target.run("SET LOCAL lock_timeout = '60s'")
    if way.is_reverse:
        save_rows(target, [tables[name] for name in changes.dropped | changes.refilled])
    for statement in (
        *(f"DROP TABLE IF EXISTS {tables[name].sql} CASCADE" for name in sorted(changes.dropped)),
        *changes.drops,
    ):
        target.run(statement)
    foreign_keys = {item.address for item in changes.items if item.kind == "FK CONSTRAINT"}
    later = with_dependents(changes.items, foreign_keys | set(changes.source.session.rows(SECONDARY_INDEXES)))
    deferred = {item.number for item in later}
    restore(target, way.subscriber, [item for item in changes.items if item.number not in deferred])
    defer(target, [item.sql for item in later])
    refuse_cascade(changes)
    moved = [changes.source.tables[name] for name in changes.names]
    target.run("; ".join(closing(target, way.subscriber, moved)))
    kept = [each[name] for name in set(changes.names) - changes.copied for each in (tables, changes.source.tables)]
    add_stand_ins(target, shapes, {part.label for table in kept for part in (table, *table.partitions)})


def save_rows(old: Session, tables: Sequence[Table]) -> None:
    """If the new cluster is lost during the copy, these are the only rows left. JSON does not depend on the types that are dropped."""
    old.run(f"CREATE SCHEMA IF NOT EXISTS {SAVED}")
    for table in tables:
        name = qualified(SAVED, f"{table.name.encode()[:40].decode(errors='ignore')}_{digest(table.label)}")
        old.run(f"CREATE TABLE IF NOT EXISTS {name} AS SELECT to_json(saved.*) AS data FROM {table.rows} AS saved")
        old.run(f"COMMENT ON TABLE {name} IS {literal(table.label)}")


def refuse_cascade(changes: Changes) -> None:
    """Raises if DROP … CASCADE has removed a column or an object that the publisher never had."""
    target = changes.target.session
    tables = read_tables(target)
    lost = [
        key("table", name)
        for name, table in changes.target.tables.items()
        if name not in changes.dropped and (name not in tables or table.columns.keys() - tables[name].columns.keys())
    ]
    known = {
        *changes.now,
        *changes.baseline.fingerprints,
        *(key(each.kind, each.name) for each in definitions_in_transaction(target)),
    }
    gone = changes.dropped - set(changes.names)
    lost += [name for name, each in changes.theirs.items() if name not in known and each.root not in gone]
    if lost:
        raise Stopped(
            f"The schema change would also remove objects that only {changes.way.subscriber} has: {', '.join(lost)}. "
            "Nothing was changed. Drop them there, and run this again."
        )


def subscribe(changes: Changes, slots: Slots) -> bool:
    """Publishes all tables, and waits for the copies and their indexes. Returns whether the publication has changed."""
    way, source, target = changes.way, changes.source.session, changes.target.session
    tables = [changes.source.tables[name] for name in changes.names]
    secure(target, way.subscriber, tables)
    changed = align(source, way, tables, read_tables(target))
    target.run(f"ALTER SUBSCRIPTION {way.name} SET ({subscription_options(target, tables)})")
    with readable(way, source, [table for table in tables if table.label in changes.copied], slots):
        target.run(f"ALTER SUBSCRIPTION {way.name} REFRESH PUBLICATION WITH (copy_data = true)")
        wait_for_tables(target, way, math.inf)
    run_deferred(target, way.subscriber, math.inf)
    return changed


@contextmanager
def readable(way: Way, source: Session, tables: Sequence[Table], slots: Slots) -> Iterator[None]:
    """Lets the old server copy these tables from the new server. Otherwise, its role there may only read changes."""
    if not way.is_reverse or not tables:
        yield
        return
    schemas = ", ".join(sorted({quote(table.schema) for table in tables}))
    rights = (f"USAGE ON SCHEMA {schemas}", f"SELECT ON {', '.join(table.sql for table in tables)}")
    source.run("; ".join([*(f"GRANT {right} TO {way.role}" for right in rights), f"ALTER ROLE {way.role} BYPASSRLS"]))
    try:
        with slots.ignoring_copies():
            yield
    finally:
        source.run(
            "; ".join([*(f"REVOKE {right} FROM {way.role}" for right in rights), f"ALTER ROLE {way.role} NOBYPASSRLS"])
        )
