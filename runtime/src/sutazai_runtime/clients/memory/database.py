"""Transactions on the primary of the memory database. They are safe with PgBouncer's transaction pooling, and retried during a failover."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable
from typing import Any, LiteralString, TypeVar

import psycopg
from psycopg import errors, sql

from sutazai_runtime.clients.history.database import CONNECT_SECONDS, SILENCE, is_hopeless, log_in
from sutazai_runtime.core.errors import Refused, Unavailable
from sutazai_runtime.core.settings import CannotStart, MemorySettings, host_and_port

Connection = psycopg.Connection[Any]
T = TypeVar("T")

PAUSE_SECONDS = 0.25
STATEMENT_SECONDS = 60
BEGIN_READ: LiteralString = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"
BEGIN_WRITE: LiteralString = "BEGIN ISOLATION LEVEL READ COMMITTED"
# PgBouncer keeps a client's connection when its server becomes a standby, so every transaction checks the server.
STATE: LiteralString = "SELECT pg_is_in_recovery(), current_setting('synchronous_standby_names') <> ''"
# A commit waits for the standby only if it wrote WAL. A repeated deletion writes none, although the first one may not be replicated yet.
COMMIT_WITH_STANDBY: LiteralString = (
    "SELECT pg_logical_emit_message(true, 'sutazai_memory', ''); "
    "SET LOCAL synchronous_commit = on; SET LOCAL statement_timeout = 0; COMMIT"
)


class Database:
    """Thread-safe. It connects on first use, so it can be created before a fork."""

    def __init__(self, settings: MemorySettings) -> None:
        if not settings.nodes:
            raise CannotStart(
                "SUTAZAI_MEMORY_NODES is empty. Set it to host:port of each PgBouncer or PostgreSQL server"
            )
        self._settings = settings
        self._nodes = [host_and_port(node, "SUTAZAI_MEMORY_NODES") for node in settings.nodes]
        self._idle: list[Connection] = []

    def read(self, work: Callable[[Connection], T], confirm: bool = False) -> T:
        """Runs `work` on one snapshot. With `confirm`, it also waits for the synchronous standby, if there is one.

        After a freeze, a replaced primary still responds for some seconds, but no standby confirms its commits.
        """
        return self._retried(work, writes=False, confirm=confirm)

    def write(self, work: Callable[[Connection], T]) -> T:
        """Returns after the synchronous standby has the commit. `work` may run again after it was committed."""
        return self._retried(work, writes=True, confirm=True)

    def close(self) -> None:
        with contextlib.suppress(IndexError):
            while True:
                self._idle.pop().close()

    def connect(self) -> Connection:
        """A new connection to the primary, in autocommit mode. The last known primary is tried first."""
        nodes, problems = self._nodes, []
        for number, (host, port) in enumerate(nodes):
            try:
                connection = self._connect(host, port)
            except (psycopg.Error, CannotStart) as error:
                problems.append(f"{host}:{port}: {str(error).strip()}")
            else:
                self._nodes = nodes[number:] + nodes[:number]
                return connection
        raise psycopg.OperationalError("; ".join(problems))

    def _connect(self, host: str, port: int) -> Connection:
        settings = self._settings
        parameters: dict[str, Any] = {
            "host": host,
            "port": port,
            "dbname": settings.database,
            "user": settings.username,
            "sslmode": "verify-full" if settings.tls else "disable",
            "sslrootcert": settings.ca_file and str(settings.ca_file),
            "connect_timeout": CONNECT_SECONDS,
            "application_name": "sutazai-memory",
            **SILENCE,
        }
        connection = log_in(parameters, settings.password_file, "SUTAZAI_MEMORY_PASSWORD_FILE")
        try:
            # Not target_session_attrs, which trusts the parameters that PgBouncer has cached from an earlier connection.
            _check_server(connection.execute(STATE), needs_standby=False)
        except BaseException:
            connection.close()
            raise
        return connection

    def _retried(self, work: Callable[[Connection], T], writes: bool, confirm: bool) -> T:
        until = time.monotonic() + self._settings.patience_seconds
        while True:
            reused = None
            with contextlib.suppress(IndexError):
                reused = self._idle.pop()
            try:
                return self._transaction(reused or self.connect(), work, writes, confirm)
            except psycopg.Error as error:
                if not is_temporary(error):
                    # The error's details would contain the passage.
                    problem = error.diag.message_primary or type(error).__name__
                    raise Refused(f"the memory database rejected the request: {problem}") from None
                self.close()
                if reused and not isinstance(error, errors.QueryCanceled):
                    continue
                if time.monotonic() + PAUSE_SECONDS > until:
                    raise Unavailable(f"the memory database is unavailable: {str(error).strip()}") from None
            time.sleep(PAUSE_SECONDS)

    def _transaction(self, connection: Connection, work: Callable[[Connection], T], writes: bool, confirm: bool) -> T:
        needs_standby = writes and self._settings.require_standby
        begin = sql.SQL("{}; SET LOCAL statement_timeout = {}; {}").format(
            sql.SQL(BEGIN_WRITE if writes else BEGIN_READ), STATEMENT_SECONDS * 1000, sql.SQL(STATE)
        )
        try:
            has_standby = _check_server(connection.execute(begin), needs_standby)
            result = work(connection)
            connection.execute(COMMIT_WITH_STANDBY if writes or (confirm and has_standby) else "COMMIT")
            if needs_standby:
                # Patroni releases waiting commits when it gives up the last standby.
                _check_server(connection.execute(STATE), needs_standby)
        except BaseException:
            connection.close()
            raise
        self._idle.append(connection)
        return result


def is_temporary(error: psycopg.Error) -> bool:
    kinds = (psycopg.OperationalError, psycopg.InterfaceError, errors.ReadOnlySqlTransaction)
    return isinstance(error, kinds) and not is_hopeless(error)


def _check_server(cursor: psycopg.Cursor[Any], needs_standby: bool) -> bool:
    """Returns whether the primary has a synchronous standby. Raises an error if the server is not suitable."""
    while cursor.nextset():
        pass
    ((is_standby, has_standby),) = cursor.fetchall()
    if is_standby:
        raise psycopg.OperationalError("the server is not the primary")
    if needs_standby and not has_standby:
        raise psycopg.OperationalError("the primary has no synchronous standby")
    return bool(has_standby)
