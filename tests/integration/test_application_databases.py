"""The module application_databases and the applications' PgBouncer, with a real PostgreSQL server."""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import psycopg
import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.application_settings import databases

from tests.integration.modules import run_module
from tests.integration.ports import free_ports
from tests.integration.postgresql_server import CHECKOUT, Server, connect, installed
from tests.unit.roles.rendering import Role
from tests.unit.roles.test_application_postgresql import application, role_files
from tests.unit.roles.test_database_roles import patroni, template

PASSWORD = "0123abcd"
pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL is not installed")


def write_hba(server: Server, rules: list[str]) -> None:
    (server.data / "pg_hba.conf").write_text("\n".join([*rules, "local all all trust\n"]))
    with connect(server.login()) as connection:
        connection.execute("SELECT pg_reload_conf()")


def application_rules() -> list[str]:
    return list(
        Role("patroni", {"platform_subnet": "127.0.0.0/8", "applications": [{}]}).value("__patroni_hba_applications")
    )


@pytest.fixture(scope="module")
def server() -> Iterator[Server]:
    started = Server(installed()[-1])
    try:
        key, certificate = started.data / "server.key", started.data / "server.crt"
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
        subprocess.run([*request.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
        os.chown(key, started.account.pw_uid, started.account.pw_gid)
        with connect(started.login()) as connection:
            connection.execute("ALTER SYSTEM SET ssl = on")
        write_hba(started, application_rules())
        yield started
    finally:
        started.stop()


def apply(server: Server, name: str, check: bool = False, reserved: int = 0, **options: Any) -> dict[str, Any]:
    database = {"name": name, "password": PASSWORD, "connection_limit": 5, **options}
    login = {"login_unix_socket": str(server.directory), "login_port": server.port}
    return run_module(
        "application_databases", {"databases": [database], "reserved_connections": reserved, **login}, check
    )


def query(server: Server, user: str, database: str, statement: str) -> list[Any]:
    with connect(server.login() | {"login_user": user, "login_db": database, "login_password": PASSWORD}) as connection:
        return connection.execute(statement).fetchall()


def test_scripts_run_once_and_a_failed_script_runs_again(server: Server) -> None:
    first = {"name": "1.sql", "sql": "CREATE TABLE steps AS SELECT current_user::text AS step -- 100%"}
    second = {"name": "2.sql", "sql": "INSERT INTO steps VALUES (similarity('a', 'a'));"}
    broken = second | {"sql": second["sql"] + "RESET ROLE; CREATE ROLE other;"}
    assert "run 1.sql in app_a" in apply(server, "app_a", check=True, scripts=[first])["changes"]
    assert query(server, "postgres", "postgres", "SELECT to_regrole('app_a')") == [(None,)]
    failed = apply(server, "app_a", extensions=["pg_trgm"], scripts=[first, broken])
    assert "2.sql failed in app_a: permission denied" in failed["msg"]
    assert apply(server, "app_a", scripts=[first, second])["changes"] == [
        "run 2.sql in app_a",
        "mark app_a as initialized",
    ]
    assert not apply(server, "app_a", extensions=["pg_trgm"], scripts=[first | {"name": "renamed.sql"}])["changed"]
    assert query(server, "app_a", "app_a", "SELECT step FROM steps") == [("app_a",), ("1",)]


def test_a_dump_and_statements_that_reject_transactions_run(server: Server, tmp_path: Path) -> None:
    with connect(server.login()) as connection:
        connection.execute("CREATE ROLE acme")
        connection.execute("CREATE EXTENSION citext; CREATE TABLE items AS SELECT 'A;b'::citext AS name")
        connection.execute("ALTER TABLE items OWNER TO acme")
        login = [f"--host={server.directory}", f"--port={server.port}", "--username=postgres"]
        subprocess.run([server.programs / "pg_dump", *login, "--inserts", f"--file={tmp_path}/1.sql"], check=True)
        connection.execute("DROP TABLE items; DROP ROLE acme")
    (tmp_path / "2.sql").write_text(
        "\\c acme\nCREATE INDEX CONCURRENTLY ON items (name); ALTER USER acme SET work_mem = '7MB'; VACUUM ANALYZE;"
    )
    (database,) = databases([application("dump", init_files=sorted(tmp_path.glob("*.sql")))], 5)
    assert "msg" not in apply(server, reserved=95, **database)
    found = query(server, "app_dump", "app_dump", "SELECT name = 'a;B', current_setting('work_mem') FROM items")
    assert found == [(True, "7MB")]


def test_a_database_is_private_and_not_exported_until_it_is_deleted(server: Server) -> None:
    assert apply(server, "app_b")["changed"]
    with connect(server.login()) as connection:
        connection.execute("CREATE ROLE reader LOGIN")
        export = (CHECKOUT / "roles/patroni/files/export.sql").read_text()
        assert connection.execute(export, {"own_accounts": "postgres"}).fetchall() == [([{"name": "reader"}], [])]
    with pytest.raises(psycopg.OperationalError, match=r"pg_hba\.conf rejects"):
        query(server, "app_b", "postgres", "SELECT 1")
    with pytest.raises(psycopg.OperationalError, match="permission denied for database"):
        query(server, "reader", "app_b", "SELECT 1")
    assert "does not belong to an application" in apply(server, "reader", state="absent")["msg"]
    assert apply(server, "app_b", state="absent")["changes"] == ["drop the database app_b", "drop the role app_b"]


def test_patronis_rules_need_tls_and_a_password_and_confine_each_account(server: Server) -> None:
    assert apply(server, "app_confined")["changed"]
    with connect(server.login()) as connection:
        for user in ("plain", "chief", "copier", "rewinder"):
            connection.execute(f"CREATE USER {user} PASSWORD '{PASSWORD}'")

    def log_in(user: str, **options: str) -> None:
        login = {"dbname": "postgres", "password": PASSWORD, "sslmode": "require", **options}
        psycopg.connect(host="127.0.0.1", port=server.port, user=user, **login).close()

    accounts = {"patroni_superuser": "chief", "patroni_replication_user": "copier", "patroni_rewind_user": "rewinder"}
    rules = patroni(platform_subnet="127.0.0.0/8", applications=[{}], **accounts)["postgresql"]["pg_hba"]
    write_hba(server, ["local all postgres trust", *rules])
    try:
        log_in("plain")
        log_in("app_confined", dbname="app_confined")
        for user in ("app_confined", *accounts.values()):
            with pytest.raises(psycopg.OperationalError, match=r"pg_hba\.conf rejects"):
                log_in(user)
        with pytest.raises(psycopg.OperationalError, match="no encryption"):
            log_in("plain", sslmode="disable")
        with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
            log_in("plain", password="wrong")
    finally:
        write_hba(server, application_rules())
        apply(server, "app_confined", state="absent")
        with connect(server.login()) as connection:
            connection.execute("DROP ROLE plain, chief, copier, rewinder")


def test_only_pgbouncer_reads_password_hashes_and_only_those_of_ordinary_users(server: Server) -> None:
    users = {"ordinary": "", "super": "SUPERUSER", "copying": "REPLICATION", "locked": "NOLOGIN"}
    users["expired"] = "VALID UNTIL '2000-01-01'"
    lookup = "SELECT username FROM unnest(%s::text[]) AS name, pgbouncer.get_auth(name) WHERE password IS NOT NULL"
    with connect(server.login()) as connection, connection.transaction(force_rollback=True):
        for user, attribute in (users | {"pgbouncer_auth": ""}).items():
            connection.execute(f"CREATE USER {user} {attribute} PASSWORD '{PASSWORD}'")
        connection.execute(template("pgbouncer", "auth.sql.j2"))
        connection.execute("SET ROLE pgbouncer_auth")
        assert connection.execute(lookup, [list(users)]).fetchall() == [("ordinary",)]
        connection.execute("SET ROLE ordinary")
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute(lookup, [list(users)])


def test_missing_prerequisites_fail_before_any_change(server: Server) -> None:
    write_hba(server, [])
    try:
        result = apply(server, "app_c", reserved=96, extensions=["missing"])
    finally:
        write_hba(server, application_rules())
    assert "extension missing of app_c is not available" in result["msg"]
    assert "pg_hba.conf has no rules" in result["msg"]
    assert "patroni_max_connections at 101 or more" in result["msg"]
    assert not result["changed"]


@contextmanager
def pgbouncer(server: Server, store: dict[str, Any]) -> Iterator[int]:
    (port,) = free_ports(1)
    directory = server.directory / "172.28.0.1"
    directory.mkdir(exist_ok=True)
    files = role_files(
        store,
        __application_postgresql_directory=str(server.directory),
        application_postgresql_leader_name="localhost",
        application_postgresql_server_port=server.port,
        application_postgresql_tls_ca_file=str(server.data / "server.crt"),
    )
    for name, more in (("userlist.txt", ""), ("pgbouncer.ini", f"listen_addr = 127.0.0.1\nlisten_port = {port}\n")):
        (directory / name).write_text(f"{files[str(directory / name)]['content']}\n{more}")
    with subprocess.Popen(["pgbouncer", directory / "pgbouncer.ini"], user=server.account.pw_uid) as process:
        try:
            while process.poll() is None:
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", port)) == 0:
                        break
                time.sleep(0.02)
            yield port
        finally:
            process.kill()


@pytest.mark.skipif(not shutil.which("pgbouncer"), reason="PgBouncer is not installed")
@pytest.mark.parametrize("trust", [False, True])
def test_a_client_uses_the_compose_credentials_and_listen(server: Server, trust: bool) -> None:
    assert "msg" not in apply(server, "app_shop")
    password = "" if trust else "o'd\"d \\ pass"
    store = application(client_password=password, client_database="acme-db.1", trust=trust)["stores"]["postgresql"]
    with pgbouncer(server, store) as port:
        address = f"host=127.0.0.1 port={port} user=acme dbname=acme-db.1"
        with (
            psycopg.connect(address, password=password, sslmode="disable", autocommit=True) as listener,
            psycopg.connect(address, password=password, autocommit=True) as writer,
        ):
            listener.execute("LISTEN events")
            writer.execute("NOTIFY events, 'hello'")
            assert [event.payload for event in listener.notifies(timeout=30, stop_after=1)] == ["hello"]
            encrypted = "SELECT current_user::text, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
            assert writer.execute(encrypted).fetchall() == [("app_shop", True)]
        if not trust:
            with pytest.raises(psycopg.OperationalError, match="authentication failed"):
                psycopg.connect(address, password="wrong")


SEVERAL_DATABASES = r"""
CREATE DATABASE flows;
SELECT 'CREATE DATABASE "Big-1"' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'Big-1')\gexec
GRANT ALL PRIVILEGES ON DATABASE flows, "Big-1" TO acme;
COMMENT ON DATABASE flows IS 'Flows';
\c flows;
CREATE EXTENSION citext;
CREATE TABLE steps AS SELECT 1 AS step;
\connect "Big-1"
CREATE TABLE steps AS SELECT 2 AS step;
\c flows
INSERT INTO steps VALUES (3 / {divisor});
"""


@pytest.mark.skipif(not shutil.which("pgbouncer"), reason="PgBouncer is not installed")
def test_several_databases_are_initialized_served_confined_and_deleted(server: Server, tmp_path: Path) -> None:
    def plan(divisor: int) -> dict[str, Any]:
        (tmp_path / "init.sql").write_text(SEVERAL_DATABASES.format(divisor=divisor))
        return application("many", {"extensions": ["hstore"]}, init_files=[tmp_path / "init.sql"])

    (broken,), (fixed,) = databases([plan(0)], 3), databases([plan(1)], 3)
    preview = apply(server, check=True, **fixed)["changes"]
    failed = apply(server, **broken)
    assert "init.sql (part 2) failed in app4_many_flows: division by zero" in failed["msg"]
    assert failed["changes"] + apply(server, **fixed)["changes"] == preview
    assert not apply(server, **fixed)["changed"]

    assert "msg" not in apply(server, "app_shop")
    for user, database in (("app_shop", "app4_many_flows"), ("app_many", "app_shop"), ("app_many", "postgres")):
        with pytest.raises(psycopg.OperationalError, match=r"pg_hba\.conf rejects"):
            query(server, user, database, "SELECT 1")
    taken = apply(server, "app_shop", additional_databases=[{"name": "app4_many_flows"}, {"name": "template1"}])
    assert taken["msg"].count("does not belong to app_shop") == 2

    with pgbouncer(server, plan(1)["stores"]["postgresql"]) as port, ExitStack() as stack:
        main, flows, big = (
            stack.enter_context(psycopg.connect(f"postgresql://acme:secret@127.0.0.1:{port}/{name}"))
            for name in ("acme", "flows", "Big-1")
        )
        assert [each.execute("TABLE steps").fetchall() for each in (flows, big)] == [[(1,), (3,)], [(2,)]]
        types = "SELECT to_regtype('hstore')::text, to_regtype('citext')::text"
        assert [each.execute(types).fetchone() for each in (main, flows)] == [("hstore", None), ("hstore", "citext")]
        with pytest.raises(psycopg.OperationalError, match="too many connections for role"):
            query(server, "app_many", "app4_many_flows", "SELECT 1")

    assert not apply(server, "app_many", connection_limit=3)["changed"]  # unlisted databases stay
    with connect(server.login()) as connection:
        connection.execute("CREATE DATABASE restore_0123456789abcdef_old OWNER app_many")
    assert len(apply(server, "app_many", state="absent")["changes"]) == 7
    names = query(server, "postgres", "postgres", "SELECT datname FROM pg_database UNION SELECT rolname FROM pg_roles")
    assert [name for (name,) in names if "many" in name] == []


def test_the_previous_hba_rules_suffice_for_one_database_only(server: Server) -> None:
    write_hba(server, [rule.replace("samerole", "sameuser") for rule in application_rules()])
    try:
        assert "msg" not in apply(server, "app_shop")
        result = apply(server, "app_shop", additional_databases=[{"name": "app4_shop_flows"}])
    finally:
        write_hba(server, application_rules())
    assert "Run sutazai.platform.site" in result["msg"]
    assert not result["changed"]


@pytest.mark.skipif(not shutil.which("pgbouncer"), reason="PgBouncer is not installed")
def test_a_startup_parameter_is_ignored_only_with_consent(server: Server) -> None:
    assert "msg" not in apply(server, "app_shop")
    store = application(trust=True, ignore_startup_parameters=["options"])["stores"]["postgresql"]
    login = {"host": "127.0.0.1", "user": "acme", "dbname": "acme", "options": "-c jit=off"}
    with pgbouncer(server, store) as port, psycopg.connect(**login, port=port) as connection:
        assert connection.execute("SELECT 1").fetchall() == [(1,)]
    with (
        pgbouncer(server, store | {"ignore_startup_parameters": []}) as port,
        pytest.raises(psycopg.OperationalError, match="unsupported startup parameter"),
    ):
        psycopg.connect(**login, port=port)


@pytest.mark.skipif(not shutil.which("pgbouncer"), reason="PgBouncer is not installed")
def test_clients_leave_a_demoted_leader_and_return_after_a_promotion(server: Server) -> None:
    assert "msg" not in apply(server, "app_shop")
    with pgbouncer(server, application(trust=True)["stores"]["postgresql"]) as port:
        address = f"host=127.0.0.1 port={port} user=acme dbname=acme"
        with psycopg.connect(address, autocommit=True) as listener:
            listener.execute("LISTEN events")
            (server.data / "standby.signal").touch()
            server.crash()
            with pytest.raises(psycopg.OperationalError):
                listener.execute("SELECT 1")
        with psycopg.connect(address, autocommit=True) as client, ThreadPoolExecutor() as pool:
            waiting = pool.submit(client.execute, "SELECT pg_is_in_recovery()")
            try:
                while not waiting.done() and "pg_terminate_backend" not in (server.directory / "log").read_text():
                    time.sleep(0.02)
            finally:
                query(server, "postgres", "postgres", "SELECT pg_promote()")
            assert waiting.result().fetchall() == [(False,)]
