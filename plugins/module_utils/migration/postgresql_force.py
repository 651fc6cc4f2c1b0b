# Apache License 2.0 (see LICENSE)
"""The forced rollback while the new server is down, and the ordinary rollback that follows when the new server is back."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.patroni import Slots
from ansible_collections.sutazai.platform.plugins.module_utils.migration.pgbouncer import Poolers
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_backlog import remove_stand_ins
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_checks import FORCED, RETIRED
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_cleanup import own_values
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_copy import with_rows
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_derived import (
    advance_past_rows,
    populated_views,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import (
    end_sessions,
    is_closed,
    opening,
    secure,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_publication import shared_columns
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    RELEASING,
    Way,
    carefully,
    clock,
    drop_role,
    drop_slot,
    drop_subscription,
    read_note,
    sessions,
    subscription,
    version,
    write_note,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    SAVED,
    Table,
    chosen,
    read_tables,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

#: The note on the old server that records when a forced rollback allowed writes.
OPENED = "opened"
CONNECTED = "SELECT 1 FROM pg_stat_subscription WHERE subname = %s AND last_msg_receipt_time IS NOT NULL AND latest_end_lsn IS NOT NULL"
POSITION = "SELECT remote_lsn::text FROM pg_replication_origin_status WHERE external_id = %s"
#: A replicated transaction keeps the publisher's commit time. The query searches the latest transactions for this subscription's origin.
LAST_COMMIT = """
SELECT max(committed.timestamp)::text FROM pg_replication_origin AS origin,
  LATERAL (SELECT txid_snapshot_xmax(txid_current_snapshot()) & 4294967295) AS latest (id),
  generate_series(greatest(latest.id - 100000, 3), latest.id) AS number, pg_xact_commit_timestamp_origin(number::text::xid) AS committed
WHERE roname = %s AND committed.roident = origin.roident"""
EXAMPLES = 5


def last_change(old: Session, back: Way) -> dict[str, str]:
    """The new server's WAL position and the time of the last replicated change. A value that the old server does not know is empty."""
    origin = (f"pg_{subscription(old, back).get('number')}",)
    position = old.rows(POSITION, origin)
    tracked = version(old) >= 140000 and old.rows("SHOW track_commit_timestamp")[0][0] == "on"
    committed = old.rows(LAST_COMMIT, origin)[0][0] if tracked else None
    return {"last_lsn": position[0][0] if position else "", "last_commit": committed or ""}


def possible_loss(last: Mapping[str, str]) -> str:
    at = (
        f"was committed at {last['last_commit']}"
        if last["last_commit"]
        else "has an unknown time (see track_commit_timestamp)"
    )
    return (
        f"The last change that the old server received {at}. Its WAL position on the new server is "
        f"{last['last_lsn'] or 'unknown'}. All later changes, and tables and columns that were not replicated, are missing on the old server."
    )


def force(back: Way, given: Mapping[str, Any], check: bool) -> dict[str, Any]:
    """Allows writes on the old server without any connection to the new server."""
    with sessions(back.subscriber) as (old,):
        noted, closed = read_note(old, FORCED), is_closed(old)
        if not noted and not closed:
            return {
                "done": True,
                "says": ["The old PostgreSQL server accepts writes already, and no change is missing there."],
            }
        if not noted and (read_note(old, RETIRED) or not subscription(old, back)):
            raise Stopped("Cannot roll back: the old server was retired and no longer receives changes.")
        if old.rows(CONNECTED, (back.name,)):
            raise Stopped(
                "The old server is still replicating from the new server, so both servers would accept writes. Run sutazai.platform.migrate.rollback "
                "instead. If the new server has just failed, wait for wal_receiver_timeout (60 s by default) and run this again."
            )
        if not noted and read_note(old, RELEASING) and not given["skip_comparison"]:
            raise Stopped(
                f"A release was interrupted, so the changed tables on the old server may be incomplete. The schema {SAVED} has their "
                "former rows. If the new server can return, run sutazai.platform.migrate.release then. To roll back regardless, "
                "add -e migration_postgresql_skip_comparison=true."
            )
        last = json.loads(noted) if noted else last_change(old, back)
        says = [possible_loss(last)]
        if check:
            return {"says": says, "evidence": last}
        write_note(old, FORCED, json.dumps(last))
        # A new server that comes back must not overwrite the rows that clients write here from now on.
        drop_subscription(old, back)
        remove_stand_ins(old)
        if closed:
            says += open_old(old, given)
        opened = read_note(old, OPENED) or clock(old)
        write_note(old, OPENED, opened)
        end_sessions(old, opened, time.monotonic())
    poolers = Poolers(given["poolers"])
    poolers.reload()
    poolers.resume()
    says.append(
        "The old server accepts writes. The new server accepts writes too when it comes back: keep clients away from it, and run "
        "sutazai.platform.migrate.rollback as soon as it is up."
    )
    return {"changed": bool(closed), "done": True, "says": says, "evidence": last}


def open_old(old: Session, given: Mapping[str, Any]) -> list[str]:
    says = []
    if unknown := advance_past_rows(old, given["sequence_reserve"]):
        says.append(
            f"No integer column shows how far the new server advanced these sequences: {', '.join(unknown)}. "
            "They can return a value twice. Set them with setval."
        )
    if views := populated_views(old):
        says.append(f"These materialized views are as old as the cutover. Refresh them: {', '.join(sorted(views))}.")
    carefully(old, "allow writes on the old server", opening(old))
    return says


def reconcile(forward: Way, back: Way, given: Mapping[str, Any], slots: Slots) -> dict[str, Any]:
    """Fences the new server after a forced rollback, and reports the data that only the new server has. Deletes no row."""
    with sessions(forward.publisher, forward.subscriber) as (old, new):
        if is_closed(old):
            raise Stopped("The forced rollback is incomplete. Run it again.")
        there, here = read_tables(old), read_tables(new)
        shared = [
            here[name] for name in chosen(there, given["tables"], given["leave"]) if name in here and name in there
        ]
        unshared = [here[name] for name in chosen(here, [], given["leave"]) if name not in there]
        drop_subscription(new, forward)
        secure(new, forward.subscriber, shared)
        end_sessions(new, clock(new), time.monotonic() + given["pause_seconds"])
        slots.let_go(back.name)
        drop_slot(new, back)
        drop_role(new, back)
        drop_slot(old, forward)
        new.run(f"DROP PUBLICATION IF EXISTS {back.name}")
        found = {table.label: rows_only_on_new(old, new, there[table.label], table) for table in shared}
        others = [*with_rows(new, unshared), *own_values(old, new, shared)]
    counts = {name: count for name, (count, _examples) in found.items() if count}
    says = ["The new server rejects writes now. Its rows are kept."]
    says += [
        f"{name}: {count} rows of the new server are missing or different on the old server"
        + (f", such as {', '.join(examples)}." if examples else ".")
        for name, (count, examples) in found.items()
        if count
    ]
    if others:
        says.append(f"Only the new server has the data in {', '.join(others)}.")
    says.append(
        "The counts include rows that clients have changed or deleted on the old server since the forced rollback. Copy the rows that you need by hand."
        if counts
        else "The old server has every row of the migrated tables."
    )
    says.append("Rows whose deletion was not replicated still exist on the old server, and are not counted.")
    return {
        "changed": True,
        "done": True,
        "says": says,
        "evidence": {"writes": "old", "only_on_new": counts, "not_replicated": others},
    }


def rows_only_on_new(old: Session, new: Session, there: Table, here: Table) -> tuple[int, list[str]]:
    """The number of the new table's rows without an identical old row, and the primary keys of some."""
    columns = shared_columns(here, there)
    count, examples = 0, list[str]()
    with old.transaction(), new.transaction():
        theirs = digests(old, there, columns)
        other = next(theirs, None)
        for digest, key in digests(new, here, columns):
            while other and other[0] < digest:
                other = next(theirs, None)
            if other and other[0] == digest:
                other = next(theirs, None)
                continue
            count += 1
            if here.primary and len(examples) < EXAMPLES:
                examples.append(key)
    return count, sorted(examples)


def digests(session: Session, table: Table, columns: list[str]) -> Iterator[tuple[str, str]]:
    """The hash and the primary key of each row, sorted by the hash. Needs an open transaction."""
    row, key = (f"ROW({', '.join(map(quote, names))})::text" for names in (columns, table.primary))
    session.run(
        f"DECLARE digests NO SCROLL CURSOR FOR SELECT encode(sha256(convert_to({row}, 'UTF8')), 'hex') COLLATE \"C\", {key} "
        f"FROM {table.rows} ORDER BY 1"
    )
    while rows := session.rows("FETCH 10000 FROM digests"):
        yield from rows
