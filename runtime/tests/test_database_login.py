"""Logins at a real PostgreSQL while a password is rotated."""

from __future__ import annotations

from pathlib import Path

import psycopg
import pytest

from sutazai_runtime.clients.history.database import log_in
from tests.integration import postgresql_server


def test_a_client_with_both_passwords_logs_in_before_and_after_the_change(tmp_path: Path) -> None:
    file = tmp_path / "password"
    file.touch(0o600)
    file.write_text("old\nnew\n")
    server = postgresql_server.Server(postgresql_server.installed()[0])
    login = {"host": "127.0.0.1", "port": server.port, "user": "postgres"}
    try:
        (server.data / "pg_hba.conf").write_text("local all all trust\nhost all all 127.0.0.1/32 scram-sha-256\n")
        server.crash()
        with postgresql_server.connect(server.login()) as admin:
            for password in ("old", "new"):
                admin.execute(f"ALTER ROLE postgres PASSWORD '{password}'")
                log_in(login, file, "FILE").close()
            admin.execute("ALTER ROLE postgres PASSWORD 'other'")
            with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
                log_in(login, file, "FILE")
    finally:
        server.stop()
