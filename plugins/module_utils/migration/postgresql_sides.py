# Apache License 2.0 (see LICENSE)
"""The two servers of a migration, the sessions on them, and the replication between them."""

from __future__ import annotations

import hashlib
import re
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_search_path import (
    search_path_problems,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import SAVED, SCHEMA, Table
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.plan import Step
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import (
    DatabaseError,
    Limits,
    Session,
    code_of,
    driver,
)

IN_USE, UNDEFINED, EXISTS = "55006", "42704", "42710"
BACK = "_back"
#: The note on the subscriber that is set while a release rebuilds and copies tables. If it replaces the slot, the note lists them in JSON.
RELEASING = "releasing"
APPLICATION = "sutazai.platform.migration_postgresql"
#: Both servers write the same values as the same text. A superuser's statements that have a password in them go into no log.
ALIKE = (
    "TimeZone = 'UTC'",
    "DateStyle = 'ISO'",
    "IntervalStyle = 'postgres'",
    "bytea_output = 'hex'",
    "extra_float_digits = 1",
)
SILENT = (
    "track_activities = 'off'",
    "log_statement = 'none'",
    "log_min_error_statement = 'panic'",
    "log_min_duration_statement = -1",
    "log_min_duration_sample = -1",
    "pg_stat_statements.track_utility = 'off'",
)
#: The application's event triggers must not fire for the migration's DDL, because they may write to the migrated tables.
NO_TRIGGERS = "session_replication_role = replica"
#: Startup options override the settings of the database and the role, and RESET returns to them.
STARTUP = (
    "default_transaction_read_only=off",
    "statement_timeout=0",
    "lock_timeout=0",
    "idle_in_transaction_session_timeout=0",
    "standard_conforming_strings=on",
)
#: A database's owner could otherwise overload a built-in function, and the migration would call it as the superuser.
SAFE_PATH = "SET search_path = pg_catalog"
#: Only newer servers have these settings.
NO_TIMEOUTS = (
    "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')"
)
#: The migration runs statements that it stores in these schemas.
FOREIGN_SCHEMAS = f"""
SELECT nspname::text, rolname::text FROM pg_catalog.pg_namespace JOIN pg_catalog.pg_roles ON pg_roles.oid = nspowner
WHERE nspname IN ('{SCHEMA}', '{SAVED}') AND NOT rolsuper"""
#: Earlier releases used the same names for every database. A migration that began with those names keeps them.
SHARED_NAMES = f"""
SELECT 1 FROM (SELECT pubname FROM pg_publication
             UNION SELECT slot_name FROM pg_replication_slots WHERE database = current_database()) AS found (name)
WHERE name IN ('{SCHEMA}', '{SCHEMA}{BACK}')"""
#: The end of the server's log, if that is a file. A container's log is a pipe, which has no size and is not read.
LOG_TAIL = """
SELECT pg_read_binary_file(path, greatest(size - 262144, 0), 262144)
FROM COALESCE(pg_current_logfile('stderr'), '/proc/self/fd/2') AS path, pg_stat_file(path, true) WHERE size > 0"""
#: Adds a schema and its objects to an extension, or drops them from it. pg_dump omits the members of an extension.
MEMBERSHIP = """
DO $$ DECLARE object text; BEGIN
  FOR object IN SELECT type || ' ' || identity FROM (
      SELECT 'pg_namespace'::regclass::oid, to_regnamespace('{schema}')::oid UNION SELECT classid, objid FROM pg_depend
      WHERE refclassid = 'pg_namespace'::regclass AND refobjid = to_regnamespace('{schema}') AND deptype = 'n'
    ) AS own (catalog, id), pg_identify_object(catalog, id, 0)
    WHERE id IS NOT NULL AND ('{action}' = 'DROP') = EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = (catalog, id, 'e'))
  LOOP EXECUTE 'ALTER EXTENSION plpgsql {action} ' || object; END LOOP;
END $$"""
#: pg_dump omits internal triggers, and DISABLE TRIGGER USER skips them. No statement creates one.
HIDE_TRIGGERS = f"""
UPDATE pg_trigger SET tgisinternal = true
WHERE NOT tgisinternal AND tgfoid IN (to_regproc('{SCHEMA}.refuse'), to_regproc('{SCHEMA}.gate'))"""
#: Every dump has the publications, and a user can only restore its own.
GIVE_PUBLICATIONS = f"""
DO $$ DECLARE change text; BEGIN
  FOR change IN SELECT format('ALTER PUBLICATION %I OWNER TO %s', pubname, owner::regrole) FROM pg_publication AS own, LATERAL (
      SELECT CASE count(DISTINCT relowner) WHEN 1 THEN min(relowner) ELSE (SELECT datdba FROM pg_database WHERE datname = current_database()) END
      FROM pg_publication_rel JOIN pg_class ON pg_class.oid = prrelid WHERE prpubid = own.oid AND relnamespace <> '{SCHEMA}'::regnamespace
    ) AS tables (owner) WHERE pubname ~ '^{SCHEMA}' AND pubowner <> owner
  LOOP EXECUTE change; END LOOP;
END $$"""
#: Keeps the migration out of dumps, so that the owner can take and restore them without any right on the migration's schemas.
HIDE = ";".join(
    [*(MEMBERSHIP.format(schema=name, action="ADD") for name in (SCHEMA, SAVED)), HIDE_TRIGGERS, GIVE_PUBLICATIONS]
)


def conninfo(**parameters: Any) -> str:
    """As libpq reads it."""

    def escaped(value: Any) -> str:
        return str(value).replace("\\", "\\\\").replace("'", "\\'")

    return " ".join(f"{name}='{escaped(value)}'" for name, value in parameters.items() if value not in (None, ""))


@dataclass(frozen=True)
class Side:
    """One of the two servers, `old` or `new`, with what its login is in the module's options."""

    name: str
    login: dict[str, Any]

    def __str__(self) -> str:
        return f"the {self.name} server"

    def in_database(self, name: str) -> Side:
        return Side(self.name, {**self.login, "database": name})

    @property
    def maintenance(self) -> Side:
        """The same server, in a database that exists before the migrated one does."""
        return self.in_database("postgres")

    @property
    def address(self) -> dict[str, Any]:
        """The connection parameters of libpq."""
        login, near = self.login, self.login.get("socket_directory")
        return {
            "host": near or login["host"],
            "port": login["port"],
            "user": login["user"],
            "password": "" if near else login["password"],
            "dbname": login["database"],
            "sslmode": "verify-full" if login["ca_file"] and not near else "",
            "sslrootcert": login["ca_file"],
            # This also rejects a member that was the leader a moment ago.
            "target_session_attrs": "read-write" if near or "," in login["host"] else "",
            "connect_timeout": 10,
        }

    def connect(self) -> Session:
        session = Session(
            **self.address,
            application_name=APPLICATION,
            client_encoding="UTF8",
            options=" ".join(f"-c {setting}" for setting in STARTUP),
        )
        session.run(f"{SAFE_PATH}; {NO_TIMEOUTS}")
        (superuser,) = session.rows("SELECT rolsuper FROM pg_roles WHERE rolname = current_user")[0]
        session.run("; ".join(f"SET {setting}" for setting in (*ALIKE, *((*SILENT, NO_TRIGGERS) if superuser else ()))))
        for schema, owner in session.rows(FOREIGN_SCHEMAS):
            session.close()
            raise Stopped(
                f"The schema {schema} of {self.login['database']} on {self} belongs to {owner}, who is no superuser. "
                "A restored backup can cause that. The migration needs this name, so rename the schema."
            )
        return session

    def reached_by_other(self, user: str, password: str) -> str:
        """The connection string of the other server's subscription.

        The new hosts have the old server's CA. The old server lacks the platform's CA, so the new server proves its identity
        with SCRAM's channel binding instead. That is safe because the password of reverse replication is random.
        """
        login = self.login
        tls = (
            {"sslmode": "verify-full", "sslrootcert": login["ca_file"]}
            if self.name == "old"
            else {"sslmode": "require", "channel_binding": "require"}
        )
        # The old server is read-only for this user while a rollback creates the subscription.
        leader = "primary" if self.name == "old" else "read-write"
        return conninfo(
            host=login["host"],
            port=login["port"],
            user=user,
            password=password,
            dbname=login["database"],
            **(tls if login["ca_file"] else {}),
            target_session_attrs=leader if "," in login["host"] else "",
            connect_timeout=10,
        )


@dataclass(frozen=True)
class Way:
    """One direction. Its publication, its slot and its subscription have the same name."""

    name: str
    publisher: Side
    subscriber: Side

    @property
    def is_reverse(self) -> bool:
        return self.publisher.name == "new"

    @property
    def role(self) -> str:
        """The role on the new server that reverse replication logs in as."""
        return self.name.removesuffix(BACK)

    @property
    def remedy(self) -> str:
        """Returns what to do when the subscriber can no longer catch up."""
        other = "First save any rows that only it has" + ("" if self.is_reverse else ". In phase 1, roll back instead")
        release = "sutazai.platform.migrate.release with -e migration_postgresql_copy_again=true"
        return f"Run {release}, which replaces all rows on {self.subscriber}. {other}."

    @property
    def old_and_new(self) -> tuple[Side, Side]:
        return (self.subscriber, self.publisher) if self.is_reverse else (self.publisher, self.subscriber)


def ways(old: Side, new: Side) -> tuple[Way, Way]:
    """The forward and the reverse direction. Slots and roles belong to a whole server, so their names include the database."""
    name = SCHEMA if has_shared_names(old, new) else own_name(old.login["database"])
    return Way(name, old, new), Way(name + BACK, new, old)


def own_name(database: str) -> str:
    readable = re.sub("[^a-z0-9]", "_", database.lower())[:24]
    return f"{SCHEMA}_{readable}_{hashlib.sha256(database.encode()).hexdigest()[:8]}"


def has_shared_names(old: Side, new: Side) -> bool:
    """The old server keeps its publication during the whole migration. The new server is only queried when the old server is down."""
    try:
        with sessions(old) as (session,):
            return bool(session.rows(SHARED_NAMES))
    except DatabaseError:
        if not new.login:
            raise
    with sessions(new) as (session,):
        return bool(session.rows(SHARED_NAMES))


def replicating(forward: Way, back: Way) -> Way | None:
    """The direction whose subscription is enabled."""
    for way in (back, forward):
        with sessions(way.subscriber) as (session,):
            if subscription(session, way).get("enabled"):
                return way
    return None


@contextmanager
def sessions(*sides: Side) -> Iterator[list[Session]]:
    opened: list[Session] = []
    try:
        for side in sides:
            opened.append(side.connect())
        yield opened
    finally:
        for session in opened:
            session.close()


@contextmanager
def alone(side: Side, seconds: float) -> Iterator[None]:
    """A step goes on at its host when the playbook is killed, so the next run waits for its end."""
    until = time.monotonic() + seconds
    with sessions(side) as (session,):
        # Asked again and again: an index that is being made would wait for a statement that waits.
        while not session.rows("SELECT pg_try_advisory_lock(hashtext(%s))", (APPLICATION,))[0][0]:
            if time.monotonic() >= until:
                raise Stopped(
                    f"A step of an earlier run is still running on {side} after {seconds} s. Run this again later."
                )
            time.sleep(0.2)
        yield


def carefully(
    session: Session, says: str, statements: Iterable[str], table: Table | None = None, outside: bool = False
) -> None:
    """Statements that need a lock on tables in use: tried again and again, so that nobody waits long behind them."""
    lock = f"a lock on {table.label if table else 'the tables'}"
    step = Step(says, tuple(statements), lock=lock, transaction=not outside)
    schema, name = (table.schema, table.name) if table else ("pg_catalog", "pg_class")
    session.repeat(step, Limits(max_lock_ms=2000, lock_wait_seconds=120), schema, name)


def subscription(session: Session, way: Way) -> dict[str, Any]:
    """What there is of a way on its subscriber; empty if nothing."""
    rows = session.rows(
        "SELECT oid::int8, subenabled, subslotname::text FROM pg_subscription WHERE subname = %s "
        "AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())",
        (way.name,),
    )
    return dict(zip(("number", "enabled", "slot"), rows[0])) if rows else {}


def slot(session: Session, way: Way) -> dict[str, Any]:
    """What there is of a way on its publisher; empty if nothing."""
    rows = session.rows(
        "SELECT active, wal_status, pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn)::int8 FROM pg_replication_slots WHERE slot_name = %s",
        (way.name,),
    )
    return dict(zip(("active", "status", "behind_bytes"), rows[0])) if rows else {}


def own_schema(session: Session, *tables: str) -> None:
    """Creates the migration's schema and any further tables in it. Only superusers can use that schema."""
    tables += (
        f"{SCHEMA}.undo (number serial PRIMARY KEY, statement text NOT NULL)",
        f"{SCHEMA}.notes (name text PRIMARY KEY, value text NOT NULL)",
    )
    created = "; ".join(f"CREATE TABLE IF NOT EXISTS {table}" for table in tables)
    session.run(f"CREATE SCHEMA IF NOT EXISTS {SCHEMA}; {created}; {HIDE}")


def dropping(schema: str) -> str:
    """Returns the statements that drop a schema of the migration."""
    return f"{MEMBERSHIP.format(schema=schema, action='DROP')}; DROP SCHEMA IF EXISTS {schema} CASCADE"


def read_note(session: Session, name: str) -> str:
    """A value that an earlier step stored on this server; empty if there is none."""
    if not session.rows(f"SELECT to_regclass('{SCHEMA}.notes') IS NOT NULL")[0][0]:
        return ""
    return "".join(value for (value,) in session.rows(f"SELECT value FROM {SCHEMA}.notes WHERE name = %s", (name,)))


def noting(name: str, value: str) -> str:
    return f"INSERT INTO {SCHEMA}.notes VALUES ({literal(name)}, {literal(value)}) ON CONFLICT (name) DO UPDATE SET value = excluded.value"


def write_note(session: Session, name: str, value: str) -> None:
    own_schema(session)
    session.run(noting(name, value))


def clock(session: Session) -> str:
    now: str = session.rows("SELECT clock_timestamp()::text")[0][0]
    return now


def version(session: Session) -> int:
    number: int = session.rows("SELECT current_setting('server_version_num')::int")[0][0]
    return number


def mark(session: Session) -> str:
    """A position in the log behind everything that was committed before. It is on the disk, so it is sent at once."""
    position: str = session.rows(f"SELECT pg_logical_emit_message(true, {literal(SCHEMA)}, '')::text")[0][0]
    return position


def arrived(session: Session, way: Way, position: str, seconds: float, pause: float = 0.05) -> bool:
    """Whether the subscriber has everything up to a position in time. Asked on the publisher. No answer means that nobody follows."""
    until = time.monotonic() + seconds
    while True:
        rows = session.rows(
            "SELECT replay_lsn >= %s::pg_lsn FROM pg_stat_replication WHERE application_name = %s", (position, way.name)
        )
        if rows and rows[0][0]:
            return True
        if time.monotonic() >= until:
            return False
        time.sleep(pause)


def worker_problems(way: Way) -> list[str]:
    """Returns the last logged error of the subscription's workers, and the subscriber's functions that fail in a worker."""
    found = []
    try:
        with sessions(way.subscriber) as (session,):
            log = ""
            with suppress(driver.Error):
                log = "".join(bytes(tail).decode(errors="replace") for (tail,) in session.rows(LOG_TAIL))
            workers = set(re.findall(rf'\[(\d+)\W.* worker for subscription "{way.name}"', log))
            errors = [line for line, pid in re.findall(r"(?m)^(.*?\[(\d+)\W.*ERROR: .*)$", log) if pid in workers]
            found += [f"The last error of replication there was: {line}." for line in errors[-1:]]
            tables = [oid for (oid,) in session.rows("SELECT srrelid::int8 FROM pg_subscription_rel")]
            found += search_path_problems(session, tables).values()
    except DatabaseError as error:
        found.append(str(error))
    return found or [f"Check the PostgreSQL log of {way.subscriber}."]


def lag_problem(session: Session, way: Way, examine: bool = True) -> str:
    """Returns why the subscriber has not caught up. `examine` also queries the subscriber, which is too slow for the write pause."""
    there = slot(session, way)
    if not there:
        return (
            f"The replication slot {way.name} no longer exists on {way.publisher}, so changes are missing. {way.remedy}"
        )
    if there["status"] == "lost":
        return f"{way.publisher} has removed WAL that was not replicated yet (max_slot_wal_keep_size). {way.remedy}"
    state = f"{there['behind_bytes']} bytes of WAL behind" if there["active"] else "not replicating from"
    restored = f"If a restore has replaced the publication on {way.publisher}, run sutazai.platform.migrate.release."
    causes = [*worker_problems(way), restored] if examine else []
    return " ".join([f"{way.subscriber} is {state} {way.publisher}.", *causes])


def create_slot(session: Session, way: Way) -> None:
    """Creates the slot on the publisher, unless it exists."""
    if not slot(session, way):
        session.run("SET statement_timeout = '60s'")
        try:
            session.rows(f"SELECT pg_create_logical_replication_slot({literal(way.name)}, 'pgoutput')")
        except driver.Error as error:
            if code_of(error) != EXISTS:  # Patroni was faster
                raise Stopped(
                    f"{way.publisher} did not create the replication slot within 60 s. Creating a "
                    f"slot waits for all running transactions: {error}"
                ) from error
        finally:
            session.run("RESET statement_timeout")


def drop_slot(session: Session, way: Way) -> None:
    """Patroni may do it at the same time, and who has just read from it may still hold it for a moment."""
    until = time.monotonic() + 60
    while slot(session, way):
        try:
            session.rows("SELECT pg_drop_replication_slot(%s)", (way.name,))
        except driver.Error as error:
            if code_of(error) not in (IN_USE, UNDEFINED) or time.monotonic() >= until:
                raise
            time.sleep(0.1)


def wait_for_workers(session: Session, way: Way) -> None:
    """Waits until a disabled subscription has no worker. One that has just started may not have taken its slot yet."""
    until = time.monotonic() + 60
    while session.rows("SELECT 1 FROM pg_stat_subscription WHERE subname = %s AND pid IS NOT NULL", (way.name,)):
        if time.monotonic() >= until:
            raise Stopped(f"{way.subscriber} has not stopped replicating from {way.publisher}. Run this again.")
        time.sleep(0.01)


def drop_subscription(session: Session, way: Way) -> None:
    """Without the publisher, which may be gone."""
    if subscription(session, way):
        session.run(f"ALTER SUBSCRIPTION {way.name} DISABLE")
        session.run(f"ALTER SUBSCRIPTION {way.name} SET (slot_name = NONE)")
        session.run(f"DROP SUBSCRIPTION {way.name}")


def drop_role(session: Session, way: Way) -> None:
    """Drops the role of reverse replication. A dump would have its privileges and settings, which fail in a restore."""
    if session.rows("SELECT 1 FROM pg_roles WHERE rolname = %s", (way.role,)):
        session.run(f"DROP OWNED BY {way.role}; DROP ROLE {way.role}")


def require(session: Session, way: Way, seconds: float) -> None:
    if not arrived(session, way, mark(session), seconds):
        raise Stopped(lag_problem(session, way))
