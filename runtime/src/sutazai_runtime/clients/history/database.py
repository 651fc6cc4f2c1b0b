"""A connection to whichever PostgreSQL leads, through the PgBouncer beside it."""

from __future__ import annotations

import logging
from collections.abc import Sequence
from pathlib import Path
from typing import Any, LiteralString

import psycopg
from psycopg import errors
from psycopg.conninfo import make_conninfo

from sutazai_runtime.core.settings import CannotStart, HistorySettings, host_and_port, read_secrets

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
        self._timeout = f"SET LOCAL statement_timeout = {int(statement_seconds * 1000)}"
        self._connection: psycopg.Connection[Any] | None = None
        self._has_overflow = False
        if not self._nodes:
            raise CannotStart(
                "SUTAZAI_HISTORY_NODES is empty. Set it to host:port of each PgBouncer or PostgreSQL server"
            )

    def run(self, query: LiteralString, *parameters: Any) -> list[Any]:
        """In a transaction of its own, maybe twice. Errors that come from the query itself are psycopg's."""
        if self._connection:
            try:
                return self._run(query, parameters)
            except Slow:
                raise
            except Away as error:
                # It has ended since it was used last, as after a failover.
                log.info("reconnecting to PostgreSQL: %s", error)
        return self._run(query, parameters)

    def tables(self) -> list[LiteralString]:
        """The history's tables. A database that the role patroni does not manage may lack the second."""
        if not self._has_overflow:
            ((self._has_overflow,),) = self.run("SELECT to_regclass(%s) IS NOT NULL", OVERFLOW)
        return ["agent_data", OVERFLOW] if self._has_overflow else ["agent_data"]

    def _run(self, query: LiteralString, parameters: Sequence[Any]) -> list[Any]:
        connection = self._connected()
        try:
            with connection.transaction():
                connection.execute(self._timeout)
                cursor = connection.execute(query, parameters)
                return cursor.fetchall() if cursor.description else []
        except errors.QueryCanceled as error:
            raise Slow(str(error).strip()) from error
        except (errors.ReadOnlySqlTransaction, psycopg.OperationalError, psycopg.InterfaceError) as error:
            if is_hopeless(error):
                raise
            # It has stopped, or leads no longer.
            self.close()
            raise Away(str(error).strip()) from error

    def close(self) -> None:
        self._has_overflow = False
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
