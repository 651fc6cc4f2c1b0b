# Apache License 2.0 (see LICENSE)
"""The write fence of the server that is not active.

A trigger on each table and partition rejects every write. Unlike privileges and settings, a trigger applies to all users and to transactions
that are already open. Replicated changes pass it. The database is also read-only by default, so that clients look for the other server.

Clients can enable and disable triggers, so a note records whether a server is closed. The note and the fence change in one transaction.
"""

from __future__ import annotations

import time
from collections.abc import Sequence

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    APPLICATION,
    HIDE,
    Side,
    carefully,
    noting,
    own_schema,
    read_note,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import SCHEMA, Table
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal, qualified, quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session, code_of, driver

FENCE = f"{SCHEMA}_closed"
READ_ONLY = "default_transaction_read_only"
UNFENCED = "MG001"
#: The note that records whether this server is `open` or `closed`.
SIDE = "side"
#: A client in the replica role passes only if it connected after the closing or has overridden the read-only default, as a repair does.
REFUSAL = f"""
IF current_setting('session_replication_role') <> 'replica' OR (
  SELECT source = 'default' AND NOT EXISTS (SELECT FROM pg_stat_subscription WHERE pid = pg_backend_pid())
  FROM pg_settings WHERE name = '{READ_ONLY}'
) THEN
  RAISE EXCEPTION 'cannot write to % here: another server takes its writes', TG_TABLE_NAME
    USING ERRCODE = 'read_only_sql_transaction', HINT = 'Connect again, to the server that takes writes.';
END IF;"""
#: A statement trigger only fires for the table that the statement names, which can be a partition or an inheritance parent.
ENTRANCES = """
WITH RECURSIVE wanted (oid) AS (SELECT unnest(%s::text[])::regclass::oid),
  parents (oid) AS (SELECT oid FROM wanted UNION SELECT inhparent FROM pg_inherits JOIN parents ON inhrelid = parents.oid)
SELECT nspname::text, relname::text FROM pg_class JOIN pg_namespace AS space ON space.oid = relnamespace
WHERE pg_class.oid IN (SELECT oid FROM parents UNION SELECT relid::oid FROM wanted, pg_partition_tree(wanted.oid)) ORDER BY 1, 2"""
TRIGGERS = f"""
SELECT nspname::text, relname::text, tgenabled::text FROM pg_trigger JOIN pg_class ON pg_class.oid = tgrelid
JOIN pg_namespace AS space ON space.oid = relnamespace WHERE tgname = '{FENCE}' ORDER BY 1, 2"""
#: Earlier releases wrote no note. They changed the subscription and the read-only default together with the fence.
CLOSED_WITHOUT_NOTE = f"""
SELECT CASE WHEN enabled THEN true WHEN NOT EXISTS ({TRIGGERS}) THEN NULL
  ELSE EXISTS (SELECT FROM pg_db_role_setting WHERE setdatabase = own.oid AND setrole = 0 AND '{READ_ONLY}=on' = ANY(setconfig)) END
FROM pg_database AS own, LATERAL (SELECT bool_or(subenabled) FROM pg_subscription WHERE subdbid = own.oid AND subname ~ '^{SCHEMA}') AS found (enabled)
WHERE datname = current_database()"""
#: A rule can replace one kind of statement, so two kinds are tried. Each attempt runs with a client's triggers, and is rolled back.
PROOF = """
DECLARE target text; attempt text; rejected boolean; unfenced text[];
BEGIN
  FOREACH target IN ARRAY ARRAY[{names}]::text[] LOOP
    rejected := false;
    FOREACH attempt IN ARRAY ARRAY['DELETE FROM ONLY %s WHERE false', 'INSERT INTO %s SELECT WHERE false'] LOOP
      BEGIN
        SET LOCAL session_replication_role TO DEFAULT;
        EXECUTE format(attempt, target);
        RAISE EXCEPTION 'accepted';
      EXCEPTION WHEN OTHERS THEN
        rejected := SQLSTATE = '25006' AND SQLERRM LIKE '%another server takes its writes';
        IF SQLSTATE IN ('55P03', '40P01') THEN RAISE; END IF;
      END;
      EXIT WHEN rejected;
    END LOOP;
    IF NOT rejected THEN unfenced := unfenced || target; END IF;
  END LOOP;
  IF unfenced IS NOT NULL THEN RAISE EXCEPTION '%', array_to_string(unfenced, ', ') USING ERRCODE = '{code}'; END IF;
END"""
#: If the migration itself uses the Unix socket, its user's other socket sessions belong to Patroni and to the platform's own jobs.
CLIENTS = """
SELECT pid, state = 'idle' FROM pg_stat_activity
WHERE datname = current_database() AND backend_type = 'client backend' AND backend_start < %s::timestamptz AND application_name <> %s
  AND NOT (usename = current_user AND client_addr IS NULL AND inet_client_addr() IS NULL)"""


def triggers(session: Session) -> dict[str, str]:
    """Returns the tables that have the trigger, each with the trigger's `tgenabled`."""
    return {qualified(schema, name): enabled for schema, name, enabled in session.rows(TRIGGERS)}


def entrances(session: Session, tables: Sequence[Table]) -> list[str]:
    """Every table through which a client can change the rows of these tables."""
    return [qualified(*row) for row in session.rows(ENTRANCES, ([table.sql for table in tables],))]


def is_closed(session: Session) -> bool | None:
    """Returns whether the migration has closed this server; None if it never did. Only `prove` shows that the fence is complete."""
    note = read_note(session, SIDE)
    return note == "closed" if note else session.rows(CLOSED_WITHOUT_NOTE)[0][0]


def recording(closed: bool) -> list[str]:
    """Returns the statements that record the state. The trigger's function gets it as code, because an older snapshot would miss the note."""
    function = (
        f"CREATE OR REPLACE FUNCTION {SCHEMA}.refuse() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp "
        f"AS $$ BEGIN {REFUSAL if closed else ''} RETURN NULL; END $$"
    )
    return [noting(SIDE, "closed" if closed else "open"), function]


def read_only(session: Session, yes: bool) -> list[str]:
    """Statements that set what `target_session_attrs=read-write` sees. Earlier releases exempted all superusers, which is undone here."""
    database = quote(session.rows("SELECT current_database()::text")[0][0])
    users = session.rows("SELECT rolname::text FROM pg_roles WHERE rolsuper ORDER BY 1")
    return [
        f"ALTER DATABASE {database} " + (f"SET {READ_ONLY} = on" if yes else f"RESET {READ_ONLY}"),
        *(f"ALTER ROLE {quote(user)} IN DATABASE {database} RESET {READ_ONLY}" for (user,) in users),
    ]


def closing(session: Session, side: Side, tables: Sequence[Table]) -> list[str]:
    """Statements that complete the fence. They do not block readers."""
    prepared, statements = triggers(session), recording(True)
    for name in entrances(session, tables):
        if name not in prepared:
            statements.append(
                f"CREATE TRIGGER {FENCE} BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON {name} FOR EACH STATEMENT EXECUTE FUNCTION {SCHEMA}.refuse()"
            )
        if prepared.get(name) != "A":
            statements.append(f"ALTER TABLE ONLY {name} ENABLE ALWAYS TRIGGER {FENCE}")
    statements += [HIDE, *read_only(session, True)]
    if side.name == "new" and side.login.get("socket_directory"):
        # No client can log in as the platform's superuser, and site.yml needs that user to maintain the schema.
        statements.append(f"ALTER ROLE CURRENT_USER IN DATABASE {quote(side.login['database'])} SET {READ_ONLY} = off")
    return statements


def opening(session: Session) -> list[str]:
    """Statements that allow writes again."""
    disabled = [f"ALTER TABLE ONLY {name} DISABLE TRIGGER {FENCE}" for name in triggers(session)]
    return [*disabled, *recording(False), *read_only(session, False)]


def prove(session: Session, side: Side, tables: Sequence[Table]) -> None:
    """Raises unless the trigger rejects a write to every table and partition. The writes match no row."""
    names = ", ".join(map(literal, entrances(session, tables)))
    try:
        session.run(f"DO {literal(PROOF.format(names=names, code=UNFENCED))}")
    except driver.Error as error:
        if code_of(error) != UNFENCED:
            raise
        raise Stopped(
            f"The write fence on {side} did not reject a test write to {error.diag.message_primary}. Check the "
            f"trigger {FENCE} and the rules of these tables, and that session_replication_role is origin."
        ) from error


def secure(session: Session, side: Side, tables: Sequence[Table]) -> bool:
    """Closes a server that is not active, or completes its fence, and proves the fence. Returns whether a trigger was missing or altered."""
    own_schema(session)
    before = triggers(session)
    carefully(session, f"block writes on {side}", closing(session, side, tables))
    prove(session, side, tables)
    return before != triggers(session)


def clients(session: Session, before: str) -> list[tuple[int, bool]]:
    """The client sessions that started before a time: the process, and whether it is idle."""
    return [(number, bool(idle)) for number, idle in session.rows(CLIENTS, (before, APPLICATION))]


def end_sessions(session: Session, before: str, until: float) -> None:
    """Terminates client sessions that started before a time. An open transaction may finish until `until` on the monotonic clock."""
    while found := clients(session, before):
        late = time.monotonic() >= until
        if time.monotonic() >= until + 30:
            raise Stopped(
                f"{len(found)} client sessions could not be terminated (for example, process {found[0][0]}). Run this again."
            )
        for number, idle in found:
            if idle or late:
                session.rows("SELECT pg_terminate_backend(%s)", (number,))
        time.sleep(0.02)
