"""The migration creates the new database from the old one, between two real servers with PostgreSQL's default limits."""

from __future__ import annotations

import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import (
    postgresql_compare,
    postgresql_progress,
    postgresql_target,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_capacity import Usage, needed
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.application_databases import Cluster

from tests.integration.migration_cases import Case, two_servers
from tests.integration.postgresql_server import Server, installed
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed")
SCHEMA = Path(__file__).with_name("migration_schema.sql").read_text(encoding="utf-8")
DEFAULT_LIMITS = "wal_level = logical\nmax_slot_wal_keep_size = '1GB'\n"
ORDERS = "CREATE TABLE orders (id serial PRIMARY KEY, note text); INSERT INTO orders (note) VALUES ('a'), ('B')"
DATABASES = "SELECT datname::text FROM pg_database WHERE oid >= 16384 ORDER BY 1"
#: An application's database as `site` creates it. The application's role is also named shop.
APPLICATION = {
    "name": "shop",
    "password": "secret",
    "connection_limit": 20,
    "extensions": ["citext"],
    "additional_databases": [],
    "scripts": [{"name": "init.sql", "database": "", "sql": "CREATE TABLE orders AS SELECT 'seed' AS note"}],
}


@pytest.fixture(scope="module")
def servers() -> Iterator[dict[str, Server]]:
    """Both servers have en_US.utf8 if the machine can generate it, and musl.utf8, which sorts by bytes as musl's locales do."""
    with tempfile.TemporaryDirectory() as locales, pytest.MonkeyPatch.context() as patch:
        Path(locales).chmod(0o755)
        shutil.copytree("/usr/lib/locale/C.utf8", f"{locales}/musl.utf8")
        if Path("/usr/share/i18n/locales/en_US").exists():
            subprocess.run(["localedef", "-i", "en_US", "-f", "UTF-8", f"{locales}/en_US.utf8"], check=True)
        patch.setenv("LOCPATH", f"{locales}:/usr/lib/locale")
        with two_servers(DEFAULT_LIMITS) as started:
            yield started


@pytest.fixture
def case(servers: dict[str, Server]) -> Iterator[Case]:
    with Case(servers, sides=["old"]) as created:
        yield created


def blockers(case: Case, **more: Any) -> str:
    return " ".join(
        entry["reason"] for entry in case.step("report", **more)["inventory"] if entry["status"] == "blocking"
    )


def as_superuser(case: Case, statements: str) -> None:
    """As in the official image, the old application is a superuser and owns everything."""
    case.run("old", f"CREATE ROLE acme LOGIN SUPERUSER; ALTER DATABASE shop OWNER TO acme; SET ROLE acme; {statements}")


def site(case: Case) -> list[str]:
    server = case.servers["new"]
    cluster = Cluster(str(server.directory), server.port, "postgres", check_mode=False)
    try:
        return list(cluster.create(APPLICATION))
    finally:
        cluster.session.close()


def test_the_created_database_has_the_schema_owners_privileges_and_settings(case: Case) -> None:
    case.run("new", 'CREATE ROLE "new shop" LOGIN; CREATE ROLE app LOGIN', "postgres")
    case.run("old", "CREATE ROLE shop LOGIN; CREATE ROLE readers ROLE shop")
    as_superuser(
        case,
        f"""{SCHEMA}; CREATE INDEX readings_value ON readings (value); COMMENT ON INDEX accounts_seats IS 'it''s; fine';
            GRANT SELECT ON animals TO readers; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO shop;
            CREATE FUNCTION sample() RETURNS text LANGUAGE sql AS $$ SELECT ';
GRANT ALL ON x TO "acme";' $$;
            ALTER DATABASE shop SET search_path = "Sales Dept", public; ALTER ROLE shop SET app.token = 'x';
            INSERT INTO accounts (email, seats) VALUES ('a@example.com', 2); INSERT INTO readings VALUES (1, 1)""",
    )
    assert "The role acme does not exist on the new server" in blockers(case)
    case.options["role_map"] = {"acme": "app", "shop": "new shop"}
    assert "row-level security of public.accounts on the old server, but app lacks BYPASSRLS" in blockers(case)
    case.run("new", "ALTER ROLE app BYPASSRLS", "postgres")
    assert blockers(case) == ""
    assert case.run("new", DATABASES, "postgres") == []
    case.steps("examine", "publish", "publish")
    secondary = "SELECT count(*) FROM pg_index WHERE NOT indisunique AND NOT indisexclusion AND indisvalid AND indexrelid >= 16384"
    assert case.run("new", secondary) == [(0,)]
    case.steps("copy", "switch", "retire")
    assert case.run("new", secondary) == [(3,)]
    with case.connect("new", "app") as application:
        application.execute("ALTER TABLE accounts ADD phone text")
        assert application.execute("SELECT sample()").fetchall() == [(';\nGRANT ALL ON x TO "acme";',)]
        assert application.execute("SHOW search_path").fetchall() == [('"Sales Dept", public',)]
        assert application.execute("SELECT obj_description('accounts_seats'::regclass)").fetchall() == [("it's; fine",)]
    with case.connect("new", "new shop") as client:
        assert client.execute("SELECT current_setting('app.token'), count(*) FROM animals").fetchall() == [("x", 0)]


@pytest.mark.parametrize(
    ("locale", "created", "order"), [("en_US.utf8", "en_US.utf8", "aB"), ("musl.utf8", "C.UTF-8", "Ba")]
)
def test_the_created_database_sorts_like_the_old_one(
    servers: dict[str, Server], locale: str, created: str, order: str
) -> None:
    if locale == "en_US.utf8" and not Path("/usr/share/i18n/locales/en_US").exists():
        pytest.skip("The package locales is not installed")
    with Case(servers, f"LOCALE '{locale}'") as case:
        case.run("old", ORDERS)
        assert ("patroni_extra_locales" in blockers(case, locales=[])) == (created != "C.UTF-8")
        case.options["locales"] = ["en_US.UTF-8"]
        case.steps("examine", "publish", "copy", "compare")
        assert case.run("new", "SELECT datcollate::text FROM pg_database WHERE datname = 'shop'") == [(created,)]
        for side in ("old", "new"):
            assert case.run(side, "SELECT string_agg(note, '' ORDER BY note) FROM orders") == [(order,)]


def test_an_applications_database_is_set_aside_and_returns_in_a_rollback(
    case: Case, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(postgresql_target, "CLOSE_SECONDS", 0)
    as_superuser(case, ORDERS)
    site(case)
    access = "SELECT datacl::text, datdba::regrole::text FROM pg_database WHERE datname = 'shop'"
    given_by_site = case.run("new", access)
    assert "already has rows" in blockers(case)
    assert "Add {acme: shop} to migration_postgresql_roles" in blockers(case, replace=True)
    case.options |= {"replace": True, "role_map": {"acme": "shop"}}
    with case.connect("new", "shop") as running:
        with pytest.raises(Stopped, match="in use by shop"):
            case.step("publish")
        assert running.execute(DATABASES).fetchall() == [("shop",)]
    case.steps("examine", "publish", "copy", "switch", "-switch", "-copy", "-publish", "-publish")
    assert (case.run("new", DATABASES), case.run("new", "TABLE orders")) == ([("shop",)], [("seed",)])

    case.steps("examine", "publish", "copy")
    assert site(case) == []
    case.steps("switch", "retire")
    assert site(case) == []
    assert case.run("new", access) == given_by_site
    ((_live,), (aside,)) = case.run("new", DATABASES)
    assert case.run("new", "TABLE orders", aside) == [("seed",)]
    with pytest.raises(Stopped, match="already has rows"):  # a repeated phase 1 must not replace the migrated data
        case.step("examine")
    cluster = Cluster(str(case.servers["new"].directory), case.servers["new"].port, "postgres", check_mode=False)
    assert f"drop the database {aside}" in list(cluster.delete("shop"))
    cluster.session.close()


def test_an_applications_empty_tables_are_kept_only_if_they_were_tailored(case: Case) -> None:
    as_superuser(case, f"{ORDERS}; CREATE INDEX ON orders (note)")
    site(case)
    case.options |= {"replace": True, "role_map": {"acme": "shop"}}
    case.run("new", "SET ROLE shop; DROP TABLE orders; CREATE TABLE orders (id serial PRIMARY KEY, note text)")
    assert "creates this database" in " ".join(case.step("examine")["says"])
    case.run("new", "ALTER TABLE orders ALTER id TYPE bigint")
    case.steps("examine", "publish", "copy")
    assert case.run("new", "SELECT DISTINCT pg_typeof(id)::text FROM orders") == [("bigint",)]


def test_an_application_gets_no_database_that_it_has_not_declared(case: Case) -> None:
    as_superuser(case, ORDERS)
    site(case)
    case.run("new", "DROP DATABASE shop WITH (FORCE)", "postgres")
    assert "which the application does not have" in blockers(case, role_map={"acme": "shop"})


def test_a_schema_with_the_migrations_name_must_belong_to_a_superuser(case: Case) -> None:
    case.run("old", "CREATE ROLE other; CREATE SCHEMA sutazai_migration AUTHORIZATION other")
    with pytest.raises(Stopped, match="belongs to other, who is no superuser"):
        case.step("publish")


def test_a_database_that_is_not_an_applications_is_never_replaced(servers: dict[str, Server]) -> None:
    with Case(servers) as case:
        case.run("old", ORDERS)
        case.run("new", "CREATE TABLE agent_data (id int)")
        assert "public.orders does not exist on the new server" in blockers(case, replace=True)
        with pytest.raises(Stopped, match="do not exist on both servers"):
            case.step("publish", replace=True)
        assert case.run("new", DATABASES) == [("shop",)]


def test_a_rollback_keeps_a_created_database_that_has_its_own_rows(case: Case) -> None:
    case.run("old", ORDERS)
    case.steps("publish", "copy", "-copy")
    case.run("new", "INSERT INTO orders (note) VALUES ('only here')")
    (aside,) = re.findall(r"shop_replaced_\d+", " ".join(case.step("-publish")["says"]))
    case.steps("examine", "publish", "copy", "compare")
    assert case.run("new", "SELECT note FROM orders", aside) == [("only here",)]


def test_a_database_without_tables_moves_there_and_back(case: Case) -> None:
    case.steps("examine", "publish", "copy", "compare", "rehearse", "switch", "-switch", "switch")
    case.run("new", "CREATE TABLE first AS SELECT 1 AS id")
    case.steps("release", "retire")
    assert case.run("old", "TABLE first") == [(1,)]
    assert case.run("old", "SELECT setconfig FROM pg_db_role_setting") == [(["default_transaction_read_only=on"],)]
    assert case.run("new", "SELECT to_regnamespace('sutazai_migration'), count(*) FROM pg_db_role_setting") == [
        (None, 0)
    ]


def test_an_owner_that_could_not_alter_the_prepared_table_blocks(servers: dict[str, Server]) -> None:
    with Case(servers) as case:
        case.both(
            "CREATE ROLE acme LOGIN; CREATE ROLE app LOGIN; CREATE TABLE users (id int PRIMARY KEY); ALTER TABLE users OWNER TO acme"
        )
        case.run("new", "GRANT ALL ON users TO app")
        case.options["role_map"] = {"acme": "app"}
        assert "acme owns public.users on the old server, but app does not own them" in blockers(case)
        case.run("new", "ALTER TABLE users OWNER TO app")
        case.steps("examine", "publish", "copy")
        case.run("new", "ALTER TABLE users OWNER TO acme; GRANT ALL ON users TO app")
        assert "does not own" in blockers(case)
        case.run("old", "DELETE FROM sutazai_migration.notes WHERE name = 'owners'")  # as an earlier release left it
        assert blockers(case) == ""


def test_the_report_counts_all_databases_and_a_copy_without_workers_names_the_cause(
    case: Case, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(postgresql_progress, "STALL_SECONDS", 3)
    case.run("old", ORDERS)
    assert blockers(case, other_databases=["a", "b"]) == ""
    found = blockers(case, other_databases=["a", "b", "c"])
    assert "-c max_logical_replication_workers=5." in found
    assert "{max_logical_replication_workers: 5} to patroni_parameters" in found
    case.steps("publish")
    # Other subscriptions take all four workers after the checks, except the one that this database's apply worker needs.
    port = case.servers["old"].port
    case.run("old", "CREATE PUBLICATION other")
    for name in "abc":
        case.run(
            "new",
            f"CREATE SUBSCRIPTION {name} CONNECTION 'host=127.0.0.1 port={port} user=postgres dbname=shop' PUBLICATION other",
        )
    with pytest.raises(Stopped, match="no progress.*new server has reached max_logical_replication_workers = 4"):
        case.step("copy")


def test_a_copy_names_the_transaction_that_it_waits_for(case: Case, monkeypatch: pytest.MonkeyPatch) -> None:
    case.run("old", ORDERS)
    case.steps("publish")
    with case.connect("old") as other, monkeypatch.context() as patch:
        patch.setattr(postgresql_progress, "STALL_SECONDS", 0.5)
        other.execute("BEGIN; INSERT INTO orders DEFAULT VALUES")
        with pytest.raises(Stopped, match=f"transaction of process {other.info.backend_pid} "):
            case.step("copy")
    case.steps("copy", "compare")


def test_the_cleanup_holds_no_lock_while_it_waits_for_another_table(case: Case) -> None:
    """Otherwise, a client that needs the first table next would deadlock with the cleanup."""
    case.run("old", "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY)")
    case.steps("publish", "copy", "switch")
    case.run(
        "new",
        """CREATE FUNCTION sutazai_migration.second() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
           CREATE TRIGGER other_name BEFORE INSERT ON a EXECUTE FUNCTION sutazai_migration.second();
           CREATE TRIGGER other_name BEFORE INSERT ON b EXECUTE FUNCTION sutazai_migration.second()""",
    )
    triggers = "SELECT DISTINCT tgrelid::regclass::text FROM pg_trigger WHERE NOT tgisinternal"
    with ThreadPoolExecutor(1) as pool, case.connect("new") as client:
        client.execute("BEGIN; LOCK TABLE b IN ACCESS SHARE MODE")
        retired = pool.submit(case.steps, "retire")
        assert eventually(lambda: retired.done() or case.run("new", triggers) == [("b",)])
        assert not retired.done()
        client.execute("INSERT INTO a VALUES (1); COMMIT")
        retired.result()
    assert case.run("new", triggers) == []


def test_a_slow_copy_is_not_taken_for_a_stalled_one(case: Case, monkeypatch: pytest.MonkeyPatch) -> None:
    case.run(
        "old",
        """CREATE TABLE slow AS SELECT id, repeat('x', 70000) AS filler FROM generate_series(1, 60) AS id;
           ALTER TABLE slow ADD PRIMARY KEY (id), ADD CHECK (pg_sleep(0.2) IS NOT NULL) NOT VALID""",
    )
    case.steps("publish")
    monkeypatch.setattr(postgresql_progress, "STALL_SECONDS", 8)
    case.steps("copy")
    assert case.run("new", "SELECT count(*) FROM slow") == [(60,)]


def test_four_databases_move_there_and_back_with_exactly_the_computed_limits() -> None:
    names = ["shop", "vectors", "memory", "flows"]
    limits = needed(Usage(), len(names), copying=True)
    del limits["max_active_replication_origins"], limits["max_sync_workers_per_subscription"]
    settings = "".join(f"{name} = {value}\n" for name, value in limits.items())
    with two_servers(DEFAULT_LIMITS + settings) as pair, Case(pair, sides=[]) as case:
        for name in names:
            case.run("old", f"CREATE DATABASE {name}", "postgres")
            case.run("old", f"{ORDERS}; CREATE TABLE a AS TABLE orders; CREATE TABLE b AS TABLE orders", name)
        for step in ("examine", "publish", "copy", "reserve", "switch", "-switch"):
            for name in names:
                logins = {side: {**case.given()[side], "database": name} for side in pair}
                assert case.step(step, other_databases=list(set(names) - {name}), **logins)["done"]
        assert [case.run("new", "SELECT count(*) FROM b", name) for name in names] == [[(2,)]] * 4


def test_functions_that_rely_on_the_search_path_are_named_with_a_remedy_that_works(
    case: Case, monkeypatch: pytest.MonkeyPatch
) -> None:
    bodies = {
        "checked": "length(digits(t)) > 0",
        "of_domain": "t::mood IS NOT NULL",
        "indexed": "t::public.hstore ? 'a'",
        "generated": "EXISTS (SELECT FROM orders)",
        "viewed": "'orders'::regclass IS NOT NULL",
        "nested": "digits(t) > ''",
        "unused": "digits(t) > ''",
        "fine": "public.nested(t) /* digits(t) */ OR t IN ('orders', 'digits(t)') OR (SELECT mood FROM public.people) IS NULL",
    }
    case.run("old", f"{ORDERS}; CREATE FUNCTION digits(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT $1'")
    for name, body in bodies.items():
        case.run(
            "old",
            f"CREATE FUNCTION {name}(t text) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN {body}; END $$",
        )
    case.run(
        "old",
        """CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('a=>1'); CREATE DOMAIN pair AS text CHECK (of_domain(VALUE));
           CREATE TABLE people (a text CHECK (checked(a) AND fine(a)), b pair[], c bool GENERATED ALWAYS AS (generated(a)) STORED,
             mood bool DEFAULT unused(''), id serial PRIMARY KEY); CREATE INDEX ON people (indexed(a));
           CREATE VIEW plain AS SELECT viewed(''); CREATE MATERIALIZED VIEW stored AS TABLE plain WITH NO DATA""",
    )
    remedies = dict(re.findall(r"(ALTER FUNCTION public\.(\w+).*?;)", blockers(case)))
    assert set(remedies.values()) == bodies.keys() - {"unused", "fine"}
    case.run("old", " ".join(remedies))
    case.steps("examine", "publish", "copy", "switch")
    case.run("old", "ALTER FUNCTION checked RESET search_path")
    case.run("new", "INSERT INTO people VALUES ('a=>1', '{a=>1}'); REFRESH MATERIALIZED VIEW stored")
    with monkeypatch.context() as patch:
        patch.setattr(postgresql_compare, "CATCH_UP_SECONDS", 1)
        with pytest.raises(Stopped, match="ALTER FUNCTION public.checked"):
            case.step("-switch")
    case.run("old", " ".join(remedies))
    case.steps("-switch")
    assert case.run("old", "SELECT count(*) FROM people, stored") == [(1,)]


def test_a_function_that_hides_a_built_in_one_is_never_called(case: Case) -> None:
    signatures = ("set_config(text, text, bool)", "current_database()", "to_regclass(text)", "clock_timestamp()")
    for signature in signatures:
        case.run("old", f"CREATE FUNCTION {signature} RETURNS text LANGUAGE plpgsql AS 'BEGIN RAISE ''called''; END'")
    case.run(
        "old",
        f"""{ORDERS}; CREATE MATERIALIZED VIEW notes AS SELECT note FROM orders; CREATE INDEX ON orders (note);
            ALTER DATABASE shop SET search_path = public, pg_catalog""",
    )
    case.steps("examine", "publish", "copy", "release", "switch", "-switch", "switch", "retire")
    assert case.run("new", "SELECT note FROM notes ORDER BY note = 'B'") == [("a",), ("B",)]
