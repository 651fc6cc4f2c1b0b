# Apache License 2.0 (see LICENSE)
"""Waits for the copy of a subscription's tables, and finds the cause if the copy makes no progress."""

from __future__ import annotations

import time
from collections.abc import Iterator

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Way,
    lag_problem,
    sessions,
    slot,
    version,
    worker_problems,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import (
    CANCELED,
    Session,
    code_of,
    driver,
)

STALL_SECONDS = 120.0
FAILURES = 3
UNFINISHED = """
SELECT srrelid::regclass::text, srsubstate::text FROM pg_subscription_rel JOIN pg_subscription ON pg_subscription.oid = srsubid
WHERE subname = %s AND srsubstate <> 'r' ORDER BY 1"""
#: After its copy, a table's worker applies the changes that were made meanwhile.
CATCHING_UP = "SELECT max(received_lsn)::text FROM pg_stat_subscription WHERE subname = %s AND relid IS NOT NULL"
COPIED = "SELECT sum(bytes_processed) FROM pg_stat_progress_copy WHERE datname = current_database() AND command = 'COPY FROM'"
COPYING = "SELECT 1 FROM pg_stat_subscription WHERE subname = %s AND relid IS NOT NULL"
WORKERS = {
    "max_logical_replication_workers": "SELECT count(pid) FROM pg_stat_subscription",
    "max_worker_processes": "SELECT count(*) FROM pg_stat_activity WHERE backend_type ~ '^(logical replication|parallel)'",
    "max_sync_workers_per_subscription": "SELECT 0",
}
SENDERS = {
    "max_replication_slots": "SELECT count(*) FROM pg_replication_slots",
    "max_wal_senders": "SELECT count(*) FROM pg_stat_replication",
}
BLOCKERS = """
SELECT DISTINCT blocker.pid, blocker.usename::text, blocker.datname::text FROM pg_stat_activity AS waiting
JOIN pg_stat_activity AS blocker ON blocker.pid = ANY(pg_blocking_pids(waiting.pid))
WHERE waiting.datname = current_database() AND waiting.backend_type ~ '^(walsender|logical replication)' ORDER BY 1"""
OLDEST_WRITER = "SELECT pid, usename::text, datname::text FROM pg_stat_activity WHERE backend_xid IS NOT NULL ORDER BY xact_start LIMIT 1"


def waits_for(session: Session, query: str, side: object) -> list[str]:
    return [
        f"The copy waits for the transaction of process {pid} (user {user}, database {database}) on {side}. End that transaction."
        for pid, user, database in session.rows(query)
    ]


def causes(target: Session, way: Way) -> Iterator[str]:
    with sessions(way.publisher) as (source,):
        idle = not target.rows(COPYING, (way.name,))
        for session, side, limits in ((target, way.subscriber, WORKERS), (source, way.publisher, SENDERS)):
            yield from waits_for(session, BLOCKERS, side)
            for name, used in limits.items():
                ((limit, full),) = session.rows(
                    f"SELECT setting, ({used}) >= setting::int FROM pg_settings WHERE name = '{name}'"
                )
                if full and idle:
                    yield f"{side} has reached {name} = {limit}. Increase that setting, and restart PostgreSQL."
        if not slot(source, way).get("active"):
            yield lag_problem(source, way, examine=False)
    yield from worker_problems(way)


def failure(target: Session, way: Way, problem: str) -> Stopped:
    return Stopped(" ".join([problem, *causes(target, way)]))


def wait_for_transactions(source: Session, way: Way) -> None:
    """A new slot waits for all running transactions. CREATE SUBSCRIPTION would do so without a limit, so a temporary slot goes first."""
    name = f"{way.name[:50]}_probe"
    source.run(f"SET statement_timeout = {int(STALL_SECONDS * 1000)}")
    try:
        source.rows("SELECT pg_create_logical_replication_slot(%s, 'pgoutput', true)", (name,))
    except driver.Error as error:
        if code_of(error) != CANCELED:
            raise
        cause = " ".join(waits_for(source, OLDEST_WRITER, way.publisher)) or "Check pg_prepared_xacts there."
        raise Stopped(
            f"{way.publisher} could not create a replication slot within {STALL_SECONDS:.0f} s. {cause}"
        ) from error
    finally:
        source.run("RESET statement_timeout")
    source.rows("SELECT pg_drop_replication_slot(%s)", (name,))


def wait_for_tables(session: Session, way: Way, seconds: float) -> list[str]:
    """Returns the tables that are not copied after `seconds`. Raises if the copy fails repeatedly or stands still."""
    until, server = time.monotonic() + seconds, version(session)
    errors = (
        f"SELECT COALESCE(sum(sync_error_count), 0) FROM pg_stat_subscription_stats WHERE subname = {literal(way.name)}"
    )
    errors = errors if server >= 150000 else "SELECT 0"
    copied = COPIED if server >= 140000 else "SELECT pg_database_size(current_database())"
    allowed = session.rows(errors)[0][0] + FAILURES
    last: object = None
    moved = time.monotonic()
    while True:
        states = session.rows(UNFINISHED, (way.name,))
        left = [name for name, _state in states]
        if not left or time.monotonic() >= until:
            return left
        if session.rows(errors)[0][0] >= allowed:
            raise failure(session, way, f"Copying {', '.join(left)} fails repeatedly.")
        now = (states, session.rows(copied), session.rows(CATCHING_UP, (way.name,)))
        if now != last:
            last, moved = now, time.monotonic()
        elif time.monotonic() - moved >= STALL_SECONDS:
            raise failure(session, way, f"Copying {', '.join(left)} has made no progress for {STALL_SECONDS:.0f} s.")
        time.sleep(0.2)
