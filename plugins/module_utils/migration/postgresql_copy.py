# Apache License 2.0 (see LICENSE)
"""Publishes the tables of a database, copies them and keeps the copy current."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_checks import RETIRED, refuse_forced
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_deferred import (
    pending,
    run_deferred,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import is_closed, secure
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory import OWNERS_CHECKED
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_progress import (
    wait_for_tables,
    wait_for_transactions,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_publication import (
    align,
    carried,
    published_tables,
    record_layout,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Way,
    carefully,
    lag_problem,
    own_schema,
    read_note,
    sessions,
    slot,
    subscription,
    version,
    write_note,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    ANCHOR,
    SCHEMA,
    Table,
    chosen,
    mending,
    read_tables,
    wanted_identity,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_target import create_target
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session


def publish(way: Way, given: dict[str, Any]) -> dict[str, Any]:
    """Creates the new database if needed, and publishes the tables. The replica identities come first, or UPDATE would fail."""
    with sessions(way.publisher) as (old,):
        refuse_forced(old)
        if read_note(old, RETIRED):
            raise Stopped(
                "The old server was retired. To migrate it again, first open it as docs/migrate/stores.md describes."
            )
    says = create_target(way.publisher, way.subscriber, given)
    with sessions(way.publisher, way.subscriber) as (old, new):
        add_anchor(old, new)
        there, here = read_tables(old), read_tables(new)
        names = chosen(there, given["tables"], given["leave"])
        missing = [name for name in names if name not in there or name not in here]
        if missing:
            raise Stopped(f"These tables do not exist on both servers: {', '.join(missing)}. Create them first.")
        subscribed = subscription(new, way)
        if subscribed and set(carried(old, way)) != set(names):
            raise Stopped(
                f"The publication on {way.publisher} does not match the tables to migrate. Run sutazai.platform.migrate.release."
            )
        says += set_identities(old, new, names)
        tables = [there[name] for name in names]
        changed = align(old, way, tables, here)
        if not subscribed:
            record_layout(old, tables, here)
            write_note(old, OWNERS_CHECKED, "yes")
    return {"changed": bool(says or changed), "done": True, "says": says, "evidence": {"tables": names}}


def add_anchor(source: Session, target: Session) -> None:
    if read_tables(source).keys() <= {ANCHOR}:
        for session in (target, source):
            own_schema(session, f"{ANCHOR} (id int PRIMARY KEY)")


def set_identities(old: Session, new: Session, names: Sequence[str]) -> list[str]:
    """Returns a message for each replica identity that was changed."""
    says = []
    there, here = read_tables(old), read_tables(new)
    for session, side, tables in ((old, "old", there), (new, "new", here)):
        own_schema(session)
        for name in names:
            wanted = wanted_identity(there[name], here[name])
            if mend(session, tables[name], wanted):
                says.append(
                    f"The replica identity of {name} on the {side} server is now {', '.join(wanted or ['all columns'])}."
                )
    return says


def mend(session: Session, table: Table, wanted: tuple[str, ...] | None) -> bool:
    needed = mending(table, wanted)
    if needed is None:
        return False
    for statement in reversed(needed.undo):
        known = session.rows(f"SELECT 1 FROM {SCHEMA}.undo WHERE statement = %s", (statement,))
        if not known:
            session.run(f"INSERT INTO {SCHEMA}.undo (statement) VALUES ({literal(statement)})")
    if needed.index:
        # One that was left half made by a killed run can't be used.
        session.run(needed.undo[-1])
        session.run(needed.index)
    carefully(session, f"change the replica identity of {table.label}", [needed.table], table)
    return True


def subscription_options(session: Session, tables: Sequence[Table]) -> str:
    """Without synchronous commits, a failover of the subscriber would silently lose the rows that its standby lacks.

    From PostgreSQL 16, changes are applied as the table's owner, which forced row-level security forbids. With run_as_owner, table owners
    can run code as the subscription's owner, so the option is only set where it is needed.
    """
    forced = session.rows(
        """SELECT 1 FROM unnest(%s::text[]::regclass[]) AS root, pg_class WHERE relforcerowsecurity
           AND (oid = root OR oid IN (SELECT relid FROM pg_partition_tree(root)))""",
        ([table.sql for table in tables],),
    )
    return "synchronous_commit = 'on'" + (", run_as_owner = true" if forced and version(session) >= 160000 else "")


def with_rows(session: Session, tables: Sequence[Table]) -> list[str]:
    return [table.label for table in tables if session.rows(f"SELECT 1 FROM {table.rows} LIMIT 1")]


def counterparts(session: Session, way: Way, tables: Sequence[Table]) -> list[Table]:
    """The subscriber's tables of the same names."""
    found: Mapping[str, Table] = read_tables(session)
    missing = [table.label for table in tables if table.label not in found]
    if missing:
        raise Stopped(f"These tables do not exist on {way.subscriber}: {', '.join(missing)}. Create them there.")
    return [found[table.label] for table in tables]


def copy(way: Way, given: dict[str, Any]) -> dict[str, Any]:
    """Fences the new database, subscribes it, and waits up to `wait_seconds` for the tables and then for their secondary indexes."""
    with sessions(way.publisher, way.subscriber) as (old, new):
        refuse_forced(old)
        if is_closed(old):
            raise Stopped("The cutover has begun, so the tables cannot be copied again. Roll back the cutover first.")
        tables = counterparts(new, way, published_tables(old, way))
        names = [table.label for table in tables]
        options = subscription_options(new, tables)
        there = subscription(new, way)
        if not there:
            taken = with_rows(new, tables)
            if taken:
                raise Stopped(
                    f"These tables already have rows on the new server: {', '.join(taken)}. Empty them first."
                )
            secure(new, way.subscriber, tables)
            wait_for_transactions(old, way)
            login = way.publisher.login
            reach = way.publisher.reached_by_other(login["user"], login["password"])
            new.run(
                f"CREATE SUBSCRIPTION {way.name} CONNECTION {literal(reach)} PUBLICATION {way.name} "
                f"WITH ({options}, slot_name = '{way.name}')"
            )
        else:
            secure(new, way.subscriber, tables)
            new.run(f"ALTER SUBSCRIPTION {way.name} SET ({options})")
            new.run(f"ALTER SUBSCRIPTION {way.name} ENABLE")
        left = wait_for_tables(new, way, given["wait_seconds"])
        if slot(old, way).get("status") == "lost":
            raise Stopped(lag_problem(old, way))
        indexes = len(pending(new))
        unbuilt = indexes if left or not indexes else run_deferred(new, way.subscriber, given["wait_seconds"])
    shown = [name for name in names if name != ANCHOR]
    says = [
        f"{max(len(shown) - len(left), 0)} of {len(shown)} tables are copied."
        + (f" In progress: {', '.join(left)}." if left else "")
    ]
    if indexes and not left:
        says.append(f"{unbuilt} index statements are left." if unbuilt else "The secondary indexes are built.")
    return {
        "changed": not there or unbuilt < indexes,
        "done": not left and not unbuilt,
        "says": says,
        "evidence": {"tables": shown},
    }
