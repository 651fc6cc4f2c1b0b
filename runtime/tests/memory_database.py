"""The memory database as the role patroni creates it, on a PostgreSQL of the tests."""

from __future__ import annotations

import contextlib
import shutil
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from sutazai_runtime.clients.memory.database import Database
from sutazai_runtime.core.settings import MemorySettings
from sutazai_runtime.memory import schema
from tests.integration import postgresql_server
from tests.integration.ports import free_ports

NAME = "sutazai_memory"
PGBOUNCER = shutil.which("pgbouncer") or shutil.which("/usr/sbin/pgbouncer")


class MemoryServer:
    def __init__(self, server: postgresql_server.Server) -> None:
        self.server = server
        with postgresql_server.connect(server.login()) as connection:
            connection.execute(f"CREATE USER {NAME}")
            connection.execute(f"CREATE DATABASE {NAME} OWNER {NAME}")

    def settings(self, **more: Any) -> MemorySettings:
        """The first node is down."""
        nodes = [f"127.0.0.1:{port}" for port in (*free_ports(1), self.server.port)]
        return MemorySettings(**{"store": "postgresql", "nodes": nodes, "tls": False, "patience_seconds": 60, **more})

    def sql(self, statement: str) -> list[tuple[Any, ...]]:
        """As the superuser."""
        with postgresql_server.connect({**self.server.login(), "login_db": NAME}) as connection:
            cursor = connection.execute(statement)
            return [] if cursor.description is None else cursor.fetchall()

    def reset(self, pgvector: bool) -> None:
        self.sql("DROP TABLE IF EXISTS passages, memories, moved; DROP EXTENSION IF EXISTS vector")
        if pgvector:
            self.sql("CREATE EXTENSION vector")
        with contextlib.closing(Database(self.settings())) as database:
            database.write(schema.create)

    @contextlib.contextmanager
    def pooled(self) -> Iterator[MemorySettings]:
        """Settings that connect through PgBouncer."""
        (port,), server = free_ports(1), self.server
        configuration = server.directory / "pgbouncer.ini"
        configuration.write_text(
            f"[databases]\n{NAME} = host=127.0.0.1 port={server.port} user={NAME}\n[pgbouncer]\nlisten_addr = 127.0.0.1\n"
            f"listen_port = {port}\nunix_socket_dir =\nauth_type = any\npool_mode = transaction\nserver_round_robin = 1\n"
        )
        command = [str(PGBOUNCER), "--quiet", str(configuration)]
        process = subprocess.Popen(command, user=server.account.pw_uid, cwd=server.directory)
        try:
            yield self.settings(nodes=[f"127.0.0.1:{port}"])
        finally:
            process.kill()
            process.wait()


@pytest.fixture(scope="session")
def memory_server() -> Iterator[MemoryServer]:
    programs = postgresql_server.with_pgvector() or next(iter(postgresql_server.installed()), None)
    if not programs:
        pytest.skip("no PostgreSQL to start: install Debian's postgresql")
    server = postgresql_server.Server(programs)
    try:
        yield MemoryServer(server)
    finally:
        server.stop()


def need_pgvector() -> None:
    if not postgresql_server.with_pgvector():
        pytest.skip("no pgvector: install Debian's, or set PGVECTOR_POSTGRESQL_BIN")


@pytest.fixture(params=["pgvector", "bytea"])
def empty_memory(request: pytest.FixtureRequest, memory_server: MemoryServer) -> MemoryServer:
    if request.param == "pgvector":
        need_pgvector()
    memory_server.reset(pgvector=request.param == "pgvector")
    return memory_server
