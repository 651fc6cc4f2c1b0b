"""A connection to whichever PostgreSQL leads, through the PgBouncer beside it."""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, LiteralString, TypeVar

import psycopg
from psycopg import errors
from psycopg.conninfo import make_conninfo

from sutazai_runtime.core.settings import CannotStart, HistorySettings, host_and_port, read_secrets

T = TypeVar("T")
CONNECT_SECONDS = 3
# A host without power says nothing: its connection is given up after 8 s.
SILENCE = {"keepalives_idle": 4, "keepalives_interval": 2, "keepalives_count": 2, "tcp_user_timeout": 8000}

# The rows of tenants that have no partition in agent_data.
OVERFLOW: LiteralString = "agent_data_overflow"

log = logging.getLogger(__name__)


def log_in(parameters: dict[str, Any], password_file: Path | None, setting: str) -> psycopg.Connection[Any]:
    """Tries each line of the file, which has the old and the new password during a rotation."""
    passwords = read_secrets(password_file, setting) if password_file else []
    while True:
        login = make_conninfo(**parameters, password=passwords.pop(0) if passwords else None)
        try:
            # No prepared statements: older PgBouncers lack them, and a generic plan cannot use a partial index.
            return psycopg.connect(login, autocommit=True, prepare_threshold=None)
        except psycopg.OperationalError as error:  # libpq reports no SQLSTATE for a failed login
            if not passwords or isinstance(error, errors.ConnectionTimeout):
                raise


# Of PostgreSQL's errors: wrong data, broken constraints, limits of the program, and its own faults.
HOPELESS = ("22", "23", "54", "XX")
DISCONNECTED = (
    errors.ReadOnlySqlTransaction,
    errors.IdleInTransactionSessionTimeout,
    psycopg.OperationalError,
    psycopg.InterfaceError,
)


def is_hopeless(error: psycopg.Error) -> bool:
    """Whether it is about what was sent, so that the same will fail again."""
    return isinstance(error, (psycopg.DataError, psycopg.IntegrityError)) or (error.sqlstate or "")[:2] in HOPELESS


class Away(Exception):
    """No PostgreSQL that leads answers now. What was asked for may have been done."""


class Slow(Away):
    """It takes too long."""


class Database:
    """For one thread. Whoever led last is asked first."""

    def __init__(self, settings: HistorySettings, statement_seconds: float) -> None:
        self._settings = settings
        self._nodes = [host_and_port(node, "SUTAZAI_HISTORY_NODES") for node in settings.nodes]
        # The second timeout releases the locks of a frozen client.
        names = ("statement_timeout", "idle_in_transaction_session_timeout")
        self._timeout = ";".join(f"SET LOCAL {name} = {int(statement_seconds * 1000)}" for name in names)
        self._connection: psycopg.Connection[Any] | None = None
        self._in_transaction, self._found_tables = False, set[str]()
        if not self._nodes:
            raise CannotStart(
                "SUTAZAI_HISTORY_NODES is empty. Set it to host:port of each PgBouncer or PostgreSQL server"
            )

    def run(self, query: LiteralString, *parameters: Any) -> list[Any]:
        """Returns the query's rows. Outside `transaction`, the query is a transaction of its own."""
        return self.transaction(lambda: self._execute(query, parameters))

    def transaction(self, work: Callable[[], T]) -> T:
        """Commits the queries of `work` together, and repeats it once on a new connection. Raises Away, or psycopg's error for a query."""
        if self._in_transaction:
            return work()
        if self._connection:
            try:
                return self._attempt(work)
            except Slow:
                raise
            except Away as error:
                # It has ended since it was used last, as after a failover.
                log.info("reconnecting to PostgreSQL: %s", error)
        return self._attempt(work)

    def has(self, table: str) -> bool:
        """A database that the role patroni does not manage may have only agent_data."""
        if table not in self._found_tables and self.run("SELECT to_regclass(%s)", table) != [(None,)]:
            self._found_tables.add(table)
        return table in self._found_tables

    def tables(self) -> list[LiteralString]:
        """The tables that have a row for each task."""
        return ["agent_data", OVERFLOW] if self.has(OVERFLOW) else ["agent_data"]

    def _execute(self, query: LiteralString, parameters: Sequence[Any]) -> list[Any]:
        assert self._connection
        cursor = self._connection.execute(query, parameters)
        return cursor.fetchall() if cursor.description else []

    def _attempt(self, work: Callable[[], T]) -> T:
        connection = self._connected()
        self._in_transaction = True
        try:
            with connection.transaction():
                connection.execute(self._timeout)
                return work()
        except errors.QueryCanceled as error:
            raise Slow(str(error).strip()) from error
        except DISCONNECTED as error:
            if is_hopeless(error):
                raise
            # It has stopped, or leads no longer.
            self.close()
            raise Away(str(error).strip()) from error
        finally:
            self._in_transaction = False

    def close(self) -> None:
        self._found_tables.clear()
        if self._connection:
            self._connection.close()
            self._connection = None

    def _connected(self) -> psycopg.Connection[Any]:
        if self._connection and not self._connection.closed:
            return self._connection
        said = []
        for number, (host, port) in enumerate(self._nodes):
            try:
                connection = self._connect(host, port)
                if not self._follows(connection):
                    self._nodes = self._nodes[number:] + self._nodes[:number]
                    self._connection = connection
                    return connection
                connection.close()
                said.append(f"{host}:{port} is not the primary")
            except (psycopg.Error, OSError, CannotStart) as error:
                said.append(f"{host}:{port}: {str(error).strip()}")
        raise Away("; ".join(said))

    def _connect(self, host: str, port: int) -> psycopg.Connection[Any]:
        settings = self._settings
        parameters: dict[str, Any] = {
            "host": host,
            "port": port,
            "dbname": settings.database,
            "user": settings.username,
            "sslmode": "verify-full" if settings.tls else "disable",
            "sslrootcert": str(settings.ca_file),
            "connect_timeout": CONNECT_SECONDS,
            "application_name": "sutazai-history",
            **SILENCE,
        }
        return log_in(parameters, settings.password_file, "SUTAZAI_HISTORY_PASSWORD_FILE")

    @staticmethod
    def _follows(connection: psycopg.Connection[Any]) -> bool:
        row = connection.execute("SELECT pg_is_in_recovery()").fetchone()
        return bool(row and row[0])
