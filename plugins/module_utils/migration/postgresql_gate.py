# Apache License 2.0 (see LICENSE)
"""Stops the writes of the active server for a cutover, in whatever order its clients lock tables.

Locking many tables deadlocks with clients that use another order. So a temporary trigger makes each writing transaction share one advisory
lock, the gate. When the cutover requests the gate, open writers finish and new writers wait. A waiting writer already holds a lock on its
table, so it gets the fence's error before the cutover locks the tables.

The gate only prevents deadlocks. The table locks and the fence protect the data, also from sessions in which the trigger does not fire.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import entrances
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    HIDE,
    HIDE_TRIGGERS,
    Side,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import SCHEMA, Table
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import qualified
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import (
    DEADLOCK,
    LOCK_NOT_AVAILABLE,
    Session,
    code_of,
    driver,
)

TRIGGER = f"{SCHEMA}_gate"
#: The keys of two advisory locks. The first number is arbitrary, so that an application is unlikely to use it.
GATE, CLOSING = "1937077345, 1", "1937077345, 2"
#: How often a table's lock is requested. The first request waits for 0.1 s, and each further one twice as long.
ATTEMPTS, REMOVAL_ATTEMPTS = 8, 3
#: The removal stops after this many locked tables. Each attempt delays the table's clients, and pg_dump locks all tables.
BUSY_TABLES = 3
#: A waiting writer can hold a lock that an open writer needs, for example after SELECT FOR UPDATE. PostgreSQL's deadlock check then moves
#: it ahead of the cutover. The check runs once in each wait, hence the loop. Only a superuser may set deadlock_timeout.
FUNCTION = f"""
CREATE OR REPLACE FUNCTION {SCHEMA}.gate() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET lock_timeout = 50 AS $$
BEGIN
  WHILE NOT pg_try_advisory_xact_lock_shared({GATE}) LOOP
    BEGIN
      SET LOCAL deadlock_timeout = 10;
      SET LOCAL log_lock_waits = off;
      PERFORM pg_advisory_xact_lock_shared({GATE});
    EXCEPTION WHEN lock_not_available THEN NULL;
    END;
  END LOOP;
  IF NOT pg_try_advisory_xact_lock_shared({CLOSING}) THEN
    RAISE EXCEPTION 'cannot write to % here: another server takes its writes', TG_TABLE_NAME
      USING ERRCODE = 'read_only_sql_transaction', HINT = 'Connect again, to the server that takes writes.';
  END IF;
  RETURN NULL;
END $$"""
TABLES = """
SELECT nspname::text, relname::text FROM pg_trigger JOIN pg_class ON pg_class.oid = tgrelid
JOIN pg_namespace AS space ON space.oid = relnamespace WHERE tgname = %s ORDER BY 1, 2"""
#: Terminates the clients that wait for a process while that process waits for them, directly or through others.
END_DEADLOCKS = """
WITH RECURSIVE blockers (pid) AS (
  SELECT unnest(pg_blocking_pids({pid})) UNION SELECT unnest(pg_blocking_pids(pid)) FROM blockers)
SELECT pg_terminate_backend(pid) FROM blockers JOIN pg_stat_activity USING (pid)
WHERE backend_type = 'client backend' AND pid <> {pid} AND {pid} = ANY(pg_blocking_pids(pid))"""


def gated_tables(session: Session, trigger: str = TRIGGER) -> list[str]:
    return [qualified(*row) for row in session.rows(TABLES, (trigger,))]


def change_one_table(session: Session, statement: str, attempts: int, longest_wait: float) -> bool:
    """Runs a statement that locks one table, which cannot deadlock. Returns false if the table stayed locked."""
    for attempt in range(attempts):
        wait = min(0.1 * 2**attempt, longest_wait)
        time.sleep(min(wait, 1) if attempt else 0)
        try:
            with session.transaction():
                session.run(
                    f"SET LOCAL lock_timeout = {milliseconds(wait)}; SET LOCAL deadlock_timeout = 50; {statement}"
                )
        except driver.Error as error:
            if code_of(error) not in (LOCK_NOT_AVAILABLE, DEADLOCK):
                raise
        else:
            return True
    return False


def milliseconds(seconds: float) -> int:
    """The value for a timeout setting, where 0 would mean no timeout."""
    return max(int(seconds * 1000), 1)


def install_gate(session: Session, side: Side, tables: Sequence[Table], longest_wait: float) -> None:
    """Adds the trigger to each table. Afterwards, every transaction that has written to these tables shares the gate."""
    session.run(f"{FUNCTION}; {HIDE}")
    installed = set(gated_tables(session))
    for name in entrances(session, tables):
        create = (
            f"CREATE TRIGGER {TRIGGER} BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON {name} "
            f"FOR EACH STATEMENT EXECUTE FUNCTION {SCHEMA}.gate(); {HIDE_TRIGGERS}"
        )
        if name not in installed and not change_one_table(session, create, ATTEMPTS, longest_wait):
            raise Stopped(
                f"A transaction on {side} kept {name} locked during {ATTEMPTS} attempts. Nothing was changed. "
                "End long-running transactions, then run this again."
            )


def remove_gate(session: Session, trigger: str = TRIGGER) -> None:
    """Drops a trigger that lets every write pass. A table that a long transaction uses keeps the trigger until a later step."""
    kept = 0
    for name in gated_tables(session, trigger):
        # DROP TRIGGER alone would upgrade a weaker lock, which can deadlock.
        drop = f"LOCK TABLE ONLY {name}; DROP TRIGGER IF EXISTS {trigger} ON {name}"
        kept += not change_one_table(session, drop, REMOVAL_ATTEMPTS, 1)
        if kept == BUSY_TABLES:
            return


def hold_writers(hold: Session, until: float) -> None:
    """Waits for the open writers, at most until a time of the monotonic clock. New writers wait until `lock_tables` or the session's end."""
    hold.run(f"SET LOCAL lock_timeout = {milliseconds(until - time.monotonic())}; SELECT pg_advisory_lock({GATE})")


def lock_tables(hold: Session, observer: Session, tables: Sequence[Table], until: float) -> None:
    """Rejects the waiting writers and all later ones, and locks the tables until the transaction of `hold` ends.

    LOCK TABLE and sessions in the replica role pass the gate. If such a client deadlocks with the cutover, `observer` disconnects the client.
    """
    ((pid,),) = hold.rows("SELECT pg_backend_pid()")
    hold.run(f"SELECT pg_advisory_xact_lock({CLOSING}); SELECT pg_advisory_unlock({GATE})")
    finished = threading.Event()

    def end_deadlocks() -> None:
        while not finished.wait(0.005):
            observer.rows(END_DEADLOCKS.format(pid=pid))

    # lock_timeout applies to each table, and statement_timeout to all of them.
    hold.run(f"SET LOCAL statement_timeout = {milliseconds(until - time.monotonic())}")
    with ThreadPoolExecutor(1) as pool:
        observing = pool.submit(end_deadlocks)
        try:
            hold.run(f"LOCK TABLE {', '.join(table.sql for table in tables)} IN SHARE ROW EXCLUSIVE MODE")
        finally:
            finished.set()
    observing.result()
    hold.run("SET LOCAL statement_timeout = 0")
