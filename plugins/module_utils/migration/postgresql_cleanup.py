# Apache License 2.0 (see LICENSE)
"""The steps that end a migration: the rollback of phase 1, and the retirement of the old server. Both compare before they delete."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.patroni import Slots
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_backlog import remove_stand_ins
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_checks import (
    FORCED,
    RETIRED,
    refuse_forced,
    refuse_uncarried,
    verify,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_compare import compare
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_copy import (
    with_rows,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import (
    FENCE,
    SIDE,
    end_sessions,
    entrances,
    is_closed,
    opening,
    recording,
    triggers,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_gate import remove_gate
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_progress import wait_for_tables
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_publication import (
    carried,
    subscribed,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    HIDE,
    MEMBERSHIP,
    Side,
    Way,
    carefully,
    clock,
    drop_role,
    drop_slot,
    drop_subscription,
    dropping,
    own_schema,
    read_note,
    sessions,
    slot,
    subscription,
    write_note,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    SCHEMA,
    Table,
    identifier,
    read_tables,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_target import (
    keep_target,
    remove_target,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_target_plan import exists
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal, quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import DatabaseError, Session, code_of

#: The error codes for a table, an index and a schema that do not exist.
GONE = ("42P01", "42704", "3F000")
SKIP = "-e migration_postgresql_skip_comparison=true"
#: A default that calls a function is not evaluated, because the call could have side effects.
CONSTANT_DEFAULT = """
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum
WHERE adrelid = %s::regclass AND attname = %s AND adbin::text !~ ':funcformat 0'"""
OWN_TRIGGERS = f"""
SELECT tgrelid::regclass::text, array_agg(tgname::text) FROM pg_trigger JOIN pg_proc ON pg_proc.oid = tgfoid
WHERE pronamespace = to_regnamespace('{SCHEMA}') AND tgparentid = 0 GROUP BY tgrelid ORDER BY 1"""


def tidy(side: Side) -> None:
    """Records the state of a migration that an earlier release began, and drops the fence's triggers from an open server."""
    # A step that needs this server reports the failed connection itself.
    with suppress(DatabaseError), sessions(side) as (session,):
        if not session.rows("SELECT 1 FROM pg_namespace WHERE nspname = %s", (SCHEMA,)) or read_note(session, RETIRED):
            return
        own_schema(session)
        closed = is_closed(session)
        if closed is not None and not read_note(session, SIDE):
            session.run("; ".join([*recording(closed), HIDE]))
        if not closed:
            remove_gate(session, FENCE)


def copied_tables(old: Session, new: Session, way: Way) -> list[Table]:
    """The new server's tables that are copies. A table that the old server has dropped is no longer a copy."""
    tables, published = read_tables(new), carried(old, way)
    return [tables[name] for name in subscribed(new, way) if name in published and name in tables]


def own_values(old: Session, new: Session, tables: Sequence[Table]) -> list[str]:
    """The columns that only the new server has, and that contain more than NULL and a constant default."""
    others, found = read_tables(old), []
    for table in tables:
        for name, column in table.columns.items():
            if name in others[table.label].columns or column.generated:
                continue
            ((default,),) = new.rows(CONSTANT_DEFAULT, (table.sql, name)) or [("NULL",)]
            differs = f"{quote(name)}::text IS NOT NULL AND {quote(name)}::text IS DISTINCT FROM ({default})::{column.type}::text"
            if new.rows(f"SELECT 1 FROM {table.rows} WHERE {differs} LIMIT 1"):
                found.append(f"{table.label}.{identifier(name)}")
    return found


def referring_tables(new: Session, tables: Sequence[Table]) -> list[Table]:
    """The other tables that TRUNCATE must include because of their foreign keys. Raises unless they are empty."""
    others, found = read_tables(new), list[Table]()
    names = {table.label for table in tables}
    while more := [table for table in others.values() if table.label not in names and names & set(table.refers)]:
        found += more
        names |= {table.label for table in more}
    if taken := with_rows(new, found):
        raise Stopped(
            f"These tables of the new server are not copies, have rows, and have foreign keys to the copied tables: {', '.join(taken)}. "
            "The new tables were not emptied. Save and delete those rows, or drop the foreign keys there. Then run this again."
        )
    return found


def empty(new: Session, tables: Sequence[Table]) -> None:
    """A table that is not a copy is only truncated if it is still empty under the lock."""
    others, statements = referring_tables(new, tables), []
    for table in others:
        message = literal(f"a client has written to {table.label}")
        check = (
            f"BEGIN IF EXISTS (SELECT FROM {table.rows}) THEN RAISE EXCEPTION USING MESSAGE = {message}; END IF; END"
        )
        statements += [f"LOCK TABLE {table.rows}", f"DO {literal(check)}"]
    statements.append(f"TRUNCATE {', '.join(table.rows for table in (*tables, *others))}")
    carefully(new, "empty the copied tables", ["SET LOCAL session_replication_role = replica", *statements])


def check_uncopy(forward: Way, back: Way, given: Mapping[str, Any]) -> dict[str, Any]:
    """Raises if emptying the new tables could delete data that the old server lacks. Changes nothing."""
    if not exists(forward.subscriber):
        return {}
    with sessions(forward.publisher, forward.subscriber) as (old, new):
        if is_closed(old) or read_note(old, FORCED):
            return {}
        tables, fences = copied_tables(old, new, forward), triggers(new)
        referring_tables(new, tables)
        if given["skip_comparison"] or not with_rows(new, tables):
            return {}
        was_active = is_closed(old) is not None
        only_copies = not was_active and all(fences.get(name) in ("A", "O") for name in entrances(new, tables))
        # An unfinished or broken copy cannot be compared, and a rollback is the way to start it again.
        if only_copies and (not slot(old, forward).get("active") or wait_for_tables(new, forward, 0)):
            return {}
        advice = f"The new tables were not emptied. Save the data that only the new server has. To delete it, run this again with {SKIP}."
        try:
            compare((forward, back))
        except Stopped as error:
            raise Stopped(f"{error} {advice}") from error
        if was_active and (columns := own_values(old, new, tables)):
            raise Stopped(f"Only the new server has the values of {', '.join(columns)}. {advice}")
    return {}


def uncopy(forward: Way, back: Way, given: Mapping[str, Any]) -> dict[str, Any]:
    """Ends the copy, and empties the tables that it has filled. After a forced rollback, the tables keep their rows."""
    with sessions(forward.publisher, forward.subscriber) as (old, new):
        if is_closed(old):
            raise Stopped("The old server does not accept writes. Roll back the cutover first.")
        remove_stand_ins(new)
        there, forced = subscription(new, forward), read_note(old, FORCED)
        if there and not forced:
            tables = copied_tables(old, new, forward)
            if not there["enabled"] and there["slot"] and with_rows(new, tables):
                new.run(
                    f"ALTER SUBSCRIPTION {forward.name} ENABLE"
                )  # an interrupted run disabled it, and the comparison needs it
            check_uncopy(forward, back, given)
            new.run(f"ALTER SUBSCRIPTION {forward.name} DISABLE")
            # In this order, since the subscription is the proof that these rows are copies.
            if tables:
                empty(new, tables)
        drop_subscription(new, forward)
        drop_slot(old, forward)
        if is_closed(new):
            carefully(new, "allow writes on the new server", opening(new))
        if is_closed(new) is not None:
            # Sessions from before stay read-only, and a pooler would go on using them.
            end_sessions(new, clock(new), time.monotonic() + given["pause_seconds"])
    kept = "The new tables keep their rows, because the rollback was forced. Save the rows that you need."
    return {"changed": bool(there), "done": True, "says": [kept] if forced else []}


def unpublish(way: Way) -> dict[str, Any]:
    """Leaves nothing of the migration on either server. The old server comes last, because it has the names and the notes."""
    changed, says = False, list[str]()
    sides = [way.subscriber, way.publisher] if exists(way.subscriber) else [way.publisher]
    for side in sides:
        with sessions(side) as (session,):
            if side is way.subscriber and subscription(session, way):
                raise Stopped("The new server still has its subscription. Roll back the step copy first.")
            if is_closed(session):
                raise Stopped(f"{side} does not accept writes. Roll back the later steps first.")
    for side in sides:
        if side is way.publisher:
            says = remove_target(way.publisher, way.subscriber)
        with sessions(side) as (session,):
            session.run(f"DROP PUBLICATION IF EXISTS {way.name}")
            changed = clean(session, way) or changed
    return {"changed": changed or bool(says), "done": True, "says": says}


def restore_identities(session: Session) -> None:
    for number, statement in session.rows(f"SELECT number, statement FROM {SCHEMA}.undo ORDER BY number DESC"):
        try:
            outside = statement.startswith("DROP INDEX CONCURRENTLY")
            carefully(session, "restore the replica identity of a table", [statement], outside=outside)
        except DatabaseError as error:
            if code_of(error.__cause__ or error) not in GONE:
                raise
        session.run(f"DELETE FROM {SCHEMA}.undo WHERE number = {number}")


def clean(session: Session, way: Way) -> bool:
    """Restores the replica identities, and drops the migration's role and schema. Returns whether there was anything."""
    drop_role(session, way)
    if not session.rows("SELECT 1 FROM pg_namespace WHERE nspname = %s", (SCHEMA,)):
        return False
    restore_identities(session)
    # One transaction would lock all tables, in another order than the clients do.
    for table, names in session.rows(OWN_TRIGGERS):
        statements = [f"DROP TRIGGER IF EXISTS {quote(name)} ON {table}" for name in names]
        carefully(session, f"drop the migration's triggers on {table}", statements)
    carefully(session, "drop the migration schema", [dropping(SCHEMA)])
    return True


def keep_only_fence(old: Session, forward: Way) -> None:
    """Removes the rest of the migration from the retired server. The notes become a view, because pg_upgrade fails on hidden tables."""
    if tables := [name for (name,) in old.rows(f"SELECT tablename FROM pg_tables WHERE schemaname = '{SCHEMA}'")]:
        old.run(f"DROP PUBLICATION IF EXISTS {forward.name}")
        restore_identities(old)
        notes = f"('{SIDE}', 'closed'), ('{RETIRED}', {literal(read_note(old, RETIRED))})"
        statements = [
            MEMBERSHIP.format(schema=SCHEMA, action="DROP"),
            *(f"DROP TABLE {SCHEMA}.{name}" for name in tables),
            f"DROP FUNCTION IF EXISTS {SCHEMA}.gate() CASCADE",
            f"CREATE VIEW {SCHEMA}.notes (name, value) AS VALUES {notes}",
        ]
        carefully(old, "drop the migration's tables", [*statements, HIDE])


def check_retire(forward: Way, back: Way, given: Mapping[str, Any], repair: bool) -> dict[str, Any]:
    """Raises unless the new server has everything. Passes if an earlier run has passed. Without `repair`, it changes nothing."""
    with sessions(back.publisher) as (new,):
        if is_closed(new):
            raise Stopped(
                "The new server does not accept writes yet, so the old server is still needed. Run phase 3 first."
            )
        if subscription(new, forward):
            raise Stopped("The cutover is incomplete. Run phase 3 again.")
        stopped = not slot(new, back)
        finished = stopped and not carried(new, back)
    skipped = {"says": ["The rows were not compared."]}
    try:
        old = back.subscriber.connect()
    except DatabaseError as error:
        if finished or given["skip_comparison"]:
            return skipped
        raise Stopped(
            f"{error} Start the old server, so that both servers can be compared. To retire it unchecked, use {SKIP}."
        ) from error
    with closing(old):
        refuse_forced(old)
        if not is_closed(old):
            raise Stopped("The old server still accepts writes. Run phase 3 first.")
        if read_note(old, RETIRED):
            return {}
        if stopped and not subscription(old, back):
            if finished or given["skip_comparison"]:
                return skipped
            raise Stopped(
                f"Reverse replication was removed, so the servers cannot be compared. To retire the old server unchecked, use {SKIP}."
            )
    # Such a function only endangers the replication that ends here.
    given = {**given, "leave": [*given["leave"], "search_path *"]}
    if given["skip_comparison"]:
        refuse_uncarried(back, given)
        return skipped
    return verify(back, forward, given, repair)


def retire(forward: Way, back: Way, given: Mapping[str, Any], slots: Slots) -> dict[str, Any]:
    """Stops reverse replication. The old server keeps rejecting writes."""
    checked = check_retire(forward, back, given, repair=True)
    says, reached = list(checked.get("says", [])), True
    with sessions(back.publisher) as (new,):
        try:
            with sessions(back.subscriber) as (old,):
                if not read_note(old, RETIRED):
                    write_note(old, RETIRED, clock(old))
                drop_subscription(old, back)
        except DatabaseError:
            reached = False
            says.append("The old server is unreachable and was not changed.")
            # Its connection may still be open.
            new.rows(
                "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = %s AND active",
                (back.name,),
            )
        slots.let_go(back.name)
        drop_slot(new, back)
        new.run(f"DROP PUBLICATION IF EXISTS {back.name}")
        clean(new, back)
        keep_target(new)
    # This comes last, because `ways` finds the names of an earlier release by the old server's publication.
    if reached:
        with sessions(back.subscriber) as (old,):
            keep_only_fence(old, forward)
    return {
        "changed": True,
        "done": True,
        "says": [*says, "Reverse replication is stopped. A rollback is no longer possible."],
        "evidence": checked.get("evidence", {}),
    }
