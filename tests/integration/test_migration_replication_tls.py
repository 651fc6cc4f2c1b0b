"""The migration's subscriptions reject a PostgreSQL server that cannot prove its identity."""

import shutil
from contextlib import ExitStack

import psycopg
import pytest

from tests.integration.migration_ledger import SETTINGS
from tests.integration.postgresql_server import Server, installed
from tests.integration.redis_servers import certificates
from tests.integration.test_migration_postgresql_changes import ORDERS, SIDES, created
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed")


def restart_with_tls(server, method="scram-sha-256"):
    """Each call creates another CA. The method applies to the role of reverse replication."""
    certificates(server.data)
    for name in ("crt", "key"):
        shutil.chown((server.data / f"host.{name}").replace(server.data / f"server.{name}"), server.account.pw_uid)
    with (server.data / "postgresql.conf").open("a") as file:
        file.write("ssl = on\npassword_encryption = md5\n")
    (server.data / "pg_hba.conf").write_text(f"host all postgres all trust\nhostssl all all all {method}\n")
    server.crash()


def test_both_directions_reject_an_impostor(monkeypatch):
    monkeypatch.setenv("HOME", "/nonexistent")  # the servers would fail to read client certificates in root's home
    with ExitStack() as stack:
        servers = {}
        for side in SIDES:
            servers[side] = Server(installed()[-1], more=SETTINGS)
            stack.callback(servers[side].stop)
            restart_with_tls(servers[side])
        db = stack.enter_context(created(servers, "first"))
        db.both(ORDERS)
        for side, server in servers.items():
            ca_file = shutil.copy(server.data / "ca.crt", server.directory)
            db.options[side] = db.given("copy")[side] | {"ca_file": ca_file}

        db.run("publish copy")
        ((forward,),) = db.sql("new", "SELECT subconninfo FROM pg_subscription")
        db.run("switch")
        ((reverse,),) = db.sql("old", "SELECT subconninfo FROM pg_subscription")
        db.sql("new", "INSERT INTO orders (note) VALUES ('after')")
        eventually(lambda: db.sql("old", "SELECT note FROM orders") == [("after",)])

        restart_with_tls(servers["old"])
        with pytest.raises(psycopg.OperationalError, match="certificate verify failed"):
            psycopg.connect(forward)
        # An impostor lacks the password, so it can only skip the login or request the password.
        for method in ("trust", "password"):
            restart_with_tls(servers["new"], method)
            with pytest.raises(psycopg.OperationalError, match="channel binding required"):
                psycopg.connect(reverse)
