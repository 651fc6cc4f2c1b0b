"""The PostgreSQL migration's fence, releases, rollbacks and retirement on two real servers. Each test has its own databases."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import psycopg
import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.migration import (
    postgresql_compare,
    postgresql_fence,
    postgresql_sides,
    postgresql_switch,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.modules import migration_postgresql

from tests.integration.migration_cases import SIDES, two_servers
from tests.integration.migration_ledger import SETTINGS, WRITABLE
from tests.integration.modules import ROOT, run_ansible
from tests.integration.postgresql_server import Server, installed
from tests.integration.waiting import eventually
from tests.paced import Paced

pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed")
ORDERS = "CREATE TABLE orders (id serial PRIMARY KEY, note text)"
PARTITIONED = """
CREATE TABLE "Read.ings" (at int PRIMARY KEY) PARTITION BY RANGE (at);
CREATE TABLE "Part 1" PARTITION OF "Read.ings" FOR VALUES FROM (0) TO (100)"""
FENCED = "another server takes its writes"
#: Turns a server's objects into those of an earlier release, after a backfill has enabled their triggers.
RELEASED = """
DELETE FROM sutazai_migration.notes WHERE name = 'side'; DROP TRIGGER IF EXISTS sutazai_migration_closed ON orders;
CREATE OR REPLACE FUNCTION sutazai_migration.refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''closed''; END';
CREATE TRIGGER sutazai_migration_closed BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON orders EXECUTE FUNCTION sutazai_migration.refuse()"""


class Database:
    """A database of the same name on both servers."""

    def __init__(self, servers: dict[str, Server], name: str) -> None:
        self.servers, self.name = servers, name
        self.options: dict[str, Any] = {"pause_seconds": 20, "other_databases": ["first", "second"]}

    def connect(
        self, side: str, user: str = "postgres", options: str = WRITABLE, name: str = ""
    ) -> psycopg.Connection[Any]:
        port = self.servers[side].port
        return psycopg.connect(
            host="127.0.0.1", port=port, user=user, dbname=name or self.name, options=options, autocommit=True
        )

    def client(self, user: str = "postgres") -> psycopg.Connection[Any]:
        ports = ",".join(str(self.servers[side].port) for side in SIDES)
        address = (
            f"host=127.0.0.1,127.0.0.1 port={ports} user={user} dbname={self.name} target_session_attrs=read-write"
        )
        return psycopg.connect(address, autocommit=True)

    def sql(self, side: str, statement: str) -> list[tuple[Any, ...]]:
        with self.connect(side) as session:
            cursor = session.execute(statement)
            return cursor.fetchall() if cursor.description else []

    def both(self, statement: str) -> None:
        for side in SIDES:
            self.sql(side, statement)

    def same(self, table: str) -> int:
        """The number of rows, which must be equal on both servers."""
        old, new = (sorted(self.sql(side, f"SELECT whole::text FROM {table} AS whole")) for side in SIDES)
        assert old == new
        return len(old)

    def given(self, step: str, **more: Any) -> dict[str, Any]:
        login = {"host": "127.0.0.1", "user": "postgres", "password": "", "ca_file": None, "database": self.name}
        sides = {side: {**login, "port": server.port} for side, server in self.servers.items()}
        state = "absent" if step.startswith("-") else "present"
        return {"step": step.lstrip("-"), "state": state, **sides, **self.options, **more}

    def run(self, steps: str, **more: Any) -> dict[str, Any]:
        """Runs steps, or rolls back those with a minus sign. Returns the last result."""
        results = [migration_postgresql.take(self.given(step, **more)) for step in steps.split()]
        assert all(result["done"] for result in results)
        return results[-1]

    def refuses(self, step: str, reason: str) -> None:
        """The check and the step itself give the same refusal."""
        for call in (migration_postgresql.look_ahead, migration_postgresql.take):
            with pytest.raises(Stopped, match=reason):
                call(self.given(step))

    def drop(self) -> None:
        for side in SIDES:
            own = "SELECT subname::text FROM pg_subscription JOIN pg_database AS own ON own.oid = subdbid WHERE datname = current_database()"
            for (name,) in self.sql(side, own):
                self.sql(
                    side,
                    f"ALTER SUBSCRIPTION {name} DISABLE; ALTER SUBSCRIPTION {name} SET (slot_name = NONE); DROP SUBSCRIPTION {name}",
                )
        for side in SIDES:
            with self.connect(side, name="postgres") as session:
                eventually(lambda session=session: session.execute(f"DROP DATABASE {self.name} WITH (FORCE)"))


@pytest.fixture(scope="module")
def servers() -> Iterator[dict[str, Server]]:
    with two_servers(f"{SETTINGS}track_commit_timestamp = on\n") as found:
        Database(found, "postgres").both("CREATE ROLE shop LOGIN")
        yield found


@contextmanager
def created(servers: dict[str, Server], name: str) -> Iterator[Database]:
    Database(servers, "postgres").both(f"CREATE DATABASE {name}")
    database = Database(servers, name)
    try:
        yield database
    finally:
        database.drop()


@pytest.fixture
def db(servers: dict[str, Server]) -> Iterator[Database]:
    with created(servers, "first") as database:
        database.both(ORDERS)
        database.sql("old", "INSERT INTO orders (note) VALUES ('before')")
        yield database


@contextmanager
def before(method: str, action: Callable[[], object]) -> Iterator[None]:
    """Runs an action at a given point of a switch."""
    original = getattr(postgresql_switch.Switch, method)

    def patched(*arguments: Any) -> Any:
        action()
        return original(*arguments)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(postgresql_switch.Switch, method, patched)
        yield


def kill() -> None:
    raise KeyboardInterrupt


def test_every_table_and_partition_is_fenced_whatever_its_name(db: Database) -> None:
    db.both(f"""CREATE TABLE "Order's %s" (id int PRIMARY KEY); {PARTITIONED}""")
    writes = [f"INSERT INTO {name} VALUES (1)" for name in ('"Order\'s %s"', '"Read.ings"', '"Part 1"')]
    db.run("publish copy")
    db.sql("new", 'DROP TRIGGER sutazai_migration_closed ON "Part 1"; ALTER TABLE orders DISABLE TRIGGER ALL')
    db.run("switch")
    for write in writes:
        with pytest.raises(psycopg.Error, match=FENCED):
            db.sql("old", write)
    db.run("-switch")
    for write in writes:
        with pytest.raises(psycopg.Error, match=FENCED):
            db.sql("new", write)


def test_a_fence_that_accepts_a_write_stops_the_switch(db: Database, monkeypatch: pytest.MonkeyPatch) -> None:
    db.run("publish copy")
    with (
        before("turn", lambda: monkeypatch.setattr(postgresql_fence, "REFUSAL", "")),
        pytest.raises(Stopped, match='old server did not reject a test write to "public"."orders"'),
    ):
        db.run("switch")
    assert db.sql("old", "INSERT INTO orders (note) VALUES ('still here') RETURNING id") == [(2,)]


@pytest.mark.parametrize(("triggers", "released"), [("USER", False), ("ALL", False), ("USER", True)])
def test_a_backfill_neither_closes_the_active_side_nor_loses_rows(db: Database, triggers: str, released: bool) -> None:
    db.both("ALTER TABLE orders OWNER TO shop")
    db.run("publish copy switch")
    if released:
        db.both(RELEASED)
        db.run("switch")
    for side, step in (("new", "-switch"), ("old", "switch")):
        with db.connect(side, "shop", options="") as owner:
            for change in ("DISABLE", "ENABLE"):
                owner.execute(f"ALTER TABLE orders {change} TRIGGER {triggers}")
                owner.execute("INSERT INTO orders (note) SELECT generate_series(1, 5000)")
        db.run(step)
    assert db.same("orders") == 20001


def test_writes_that_bypass_triggers_are_rejected_or_noticed(db: Database) -> None:
    db.run("publish copy")
    with db.connect("old", options="-c session_replication_role=replica") as backfill:

        def write() -> None:
            with pytest.raises(psycopg.Error, match=FENCED):
                backfill.execute("INSERT INTO orders DEFAULT VALUES")

        with before("send_clients_away", write):
            db.run("switch")
    verified = db.run("-verify")["evidence"]["verified"]
    db.sql("old", "ALTER TABLE orders DISABLE TRIGGER ALL; DELETE FROM orders; ALTER TABLE orders ENABLE TRIGGER ALL")
    with pytest.raises(Stopped, match="1 rows differ"):
        db.run("-switch", verified=verified)


@pytest.mark.parametrize(("following", "active"), [("switch", "new"), ("-switch", "old")])
def test_of_two_closed_sides_only_one_with_all_rows_opens(db: Database, following: str, active: str) -> None:
    db.run("publish copy")
    with pytest.MonkeyPatch.context() as patch, before("note_opening", kill):
        patch.setattr(postgresql_switch, "opening", lambda _session: ["ROLLBACK"])  # the second commit is lost
        with pytest.raises(KeyboardInterrupt):
            db.run("switch")
    db.sql("new", "ALTER TABLE orders ADD CONSTRAINT stall CHECK (id = 1); SELECT setval('orders_id_seq', 1)")
    db.sql("old", "SET session_replication_role = replica; INSERT INTO orders DEFAULT VALUES")
    with pytest.raises(Stopped, match='Both servers reject writes.*violates check constraint "stall"'):
        db.run("switch", wait_seconds=2)
    db.sql("new", "ALTER TABLE orders DROP CONSTRAINT stall")
    db.run(following)
    db.sql(active, "INSERT INTO orders DEFAULT VALUES")
    db.run("compare")
    assert db.same("orders") == 3


def test_the_owner_dumps_and_restores_both_servers_in_every_phase(db: Database) -> None:
    def program(name: str, side: str, database: str, *arguments: str, data: bytes = b"") -> bytes:
        login = f"--dbname=host=127.0.0.1 port={db.servers[side].port} user=shop dbname={database}"
        return subprocess.check_output([db.servers[side].programs / name, login, *arguments], input=data)

    def restore_both() -> None:
        for side in SIDES:
            for kind, name, option in (("plain", "psql", "--set=ON_ERROR_STOP=1"), ("custom", "pg_restore", "-e")):
                db.sql(side, "CREATE DATABASE restored OWNER shop")
                program(name, side, "restored", option, data=program("pg_dump", side, db.name, f"--format={kind}"))
                program("psql", side, "restored", "--command=DELETE FROM orders")
                db.sql(side, "DROP DATABASE restored WITH (FORCE)")

    db.both("ALTER TABLE orders OWNER TO shop")
    db.run("publish copy")
    with before("turn", restore_both):
        db.run("switch")
    restore_both()
    with db.connect("old", "shop") as owner, pytest.raises(psycopg.errors.InsufficientPrivilege):
        owner.execute("DELETE FROM sutazai_migration.notes")
    db.run("retire")
    restore_both()


def test_a_table_that_appears_after_the_checks_is_noticed(db: Database) -> None:
    db.run("publish copy")
    with (
        before("turn", lambda: db.sql("old", "CREATE TABLE early AS SELECT 1 AS id")),
        pytest.raises(Stopped, match="changed public.early on the old server after the checks. Nothing was changed"),
    ):
        db.run("switch")
    db.sql("old", "DROP TABLE early")
    with (
        before("send_clients_away", lambda: db.sql("old", "CREATE TABLE late AS SELECT 1 AS id")),
        pytest.raises(Stopped, match="changed public.late on the old server during the cutover"),
    ):
        db.run("switch")
    db.refuses("retire", "public.late")


def test_a_release_that_was_applied_to_both_servers_is_carried_in_both_directions_under_writes(db: Database) -> None:
    db.both(PARTITIONED)
    db.run("publish copy")
    for number, (source, target, step) in enumerate((("old", "new", "switch"), ("new", "old", "-switch")), 2):
        for side in (target, source):
            db.sql(
                side,
                f"""CREATE TABLE "Bills {number}" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "100%" text[], total int);
                    CREATE TABLE log{number} (line text);
                    ALTER TABLE orders ADD token{number} float8 DEFAULT random();
                    CREATE TABLE part{number} (at int PRIMARY KEY)""",
            )
        bills = f'"Bills {number}"'
        db.sql(
            source,
            f"""INSERT INTO {bills} ("100%", total) SELECT ARRAY['it''s \\ ä', NULL], 0 FROM generate_series(1, 500);
                INSERT INTO log{number} VALUES ('twice'), ('twice'), (NULL); INSERT INTO part{number} VALUES ({number}00)""",
        )
        db.both(f'ALTER TABLE "Read.ings" ATTACH PARTITION part{number} FOR VALUES FROM ({number}00) TO ({number}99)')
        db.refuses(step, "Bills.*is not replicated.*sutazai.platform.migrate.release")
        with writing(db, source, f"UPDATE {bills} SET total = total + 1 WHERE id = (SELECT 1 + floor(random() * 500))"):
            assert db.run("release")["changed"]
        with pytest.raises(psycopg.Error, match=FENCED):
            db.sql(target, f"DELETE FROM log{number}")
        db.sql(source, f"DELETE FROM log{number} WHERE line IS NULL")
        assert not db.run("release")["changed"]
        db.run(step)
        assert [db.same(name) for name in (bills, f"log{number}", "orders", f"part{number}")] == [500, 2, 1, 1]


@contextmanager
def writing(db: Database, side: str, statement: str) -> Iterator[None]:
    counts = []
    with db.connect(side) as session, Paced(lambda _number: counts.append(session.execute(statement).rowcount), 0.01):
        yield
    assert sum(counts)


def test_a_release_overwrites_no_row_of_the_subscriber(db: Database) -> None:
    db.run("publish copy")
    db.both("CREATE TABLE seeds (id float8 PRIMARY KEY); INSERT INTO seeds VALUES (random())")
    db.refuses("release", "already have rows on the new server: public.seeds")


def test_a_release_creates_a_partition_that_the_subscriber_lacks(db: Database) -> None:
    db.both(PARTITIONED)
    db.run("publish copy")
    attach = 'ALTER TABLE "Read.ings" ATTACH PARTITION late FOR VALUES FROM (100) TO (200)'
    db.sql("old", f"CREATE TABLE late (at int PRIMARY KEY); INSERT INTO late VALUES (100); {attach}")
    db.run("release")
    assert db.same("late") == 1


def test_a_rollback_deletes_no_value_that_only_the_new_server_has(db: Database) -> None:
    db.sql("new", "ALTER TABLE orders ADD region text DEFAULT 'here'")
    db.run("publish copy switch")
    db.both("ALTER TABLE orders ADD address text")
    db.sql("new", "INSERT INTO orders (address, region) VALUES ('1 Main Street', 'there')")
    db.refuses("-switch", "column address of public.orders is not replicated")
    db.run("release")
    db.sql("new", "CREATE VIEW recent AS SELECT id FROM orders")
    assert "Warning about the view public.recent" in " ".join(db.run("-switch")["says"])
    assert db.sql("old", "SELECT address FROM orders ORDER BY id") == [(None,), ("1 Main Street",)]
    db.refuses("-copy", "Only the new server has the values of public.orders.region")
    db.sql(
        "new",
        "SET session_replication_role = replica; UPDATE orders SET region = DEFAULT; INSERT INTO orders VALUES (77)",
    )
    db.refuses("-copy", "1 rows differ.*were not emptied")
    db.refuses("switch", "1 rows differ")
    assert db.sql("new", "SELECT count(*) FROM orders") == [(3,)]
    db.run("-copy -publish", skip_comparison=True)
    assert db.sql("new", "SELECT count(*) FROM orders") == [(0,)]


def test_a_rollback_keeps_partly_filled_composite_values_and_tables_that_are_left(db: Database) -> None:
    db.both(
        """CREATE TABLE sessions (id int PRIMARY KEY, basket int REFERENCES orders); CREATE TABLE clicks (session int REFERENCES sessions);
           CREATE TYPE address AS (street text, flat text)"""
    )
    db.sql("new", "ALTER TABLE orders ADD home address")
    db.options["leave"] = ["sessions", "clicks"]
    db.run("publish copy switch")
    db.sql("new", "UPDATE orders SET home = ROW('Main Street', NULL); INSERT INTO sessions VALUES (1, 1)")
    db.run("-switch")
    db.refuses("-copy", "foreign keys to the copied tables: public.sessions\\.")
    assert db.sql("new", "DELETE FROM sessions RETURNING id") == [(1,)]
    db.refuses("-copy", "Only the new server has the values of public.orders.home")
    db.sql("new", "SET session_replication_role = replica; UPDATE orders SET home = NULL")
    db.run("-copy -publish")
    assert [db.sql(side, "SELECT count(*) FROM orders") for side in SIDES] == [[(1,)], [(0,)]]


def test_a_missing_row_is_found_although_it_keeps_changing(db: Database, monkeypatch: pytest.MonkeyPatch) -> None:
    def change_and_wait(*arguments: Any) -> None:
        db.sql("old", "UPDATE orders SET note = note || '.'")
        postgresql_sides.require(*arguments)

    db.run("publish copy")
    db.sql("new", "SET session_replication_role = replica; DELETE FROM orders")
    monkeypatch.setattr(postgresql_compare, "require", change_and_wait)
    with pytest.raises(Stopped, match=r"public.orders: 1 rows differ, such as \(1\)"):
        db.run("switch")


def test_event_triggers_do_not_fire_and_a_stale_view_does_not_prevent_a_rollback(db: Database) -> None:
    db.both(
        """CREATE MATERIALIZED VIEW notes AS SELECT note FROM orders; CREATE UNIQUE INDEX once ON notes (note);
           CREATE TABLE audit (tag text); CREATE FUNCTION audit() RETURNS event_trigger LANGUAGE plpgsql
             AS 'BEGIN INSERT INTO public.audit VALUES (tg_tag); END';
           CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit()"""
    )
    db.run("publish copy")
    db.sql("old", "INSERT INTO orders (note) VALUES ('before')")
    with pytest.raises(Stopped, match='"notes" could not be refreshed on the new server.*Nothing was changed'):
        db.run("switch")
    db.sql("old", "DELETE FROM orders WHERE id = 2")
    db.run("switch")
    db.sql("new", "INSERT INTO orders (note) VALUES ('before')")
    assert '"notes" could not be refreshed on the old server' in " ".join(db.run("-switch")["says"])
    assert (db.same("orders"), db.same("audit")) == (2, 0)
    db.both("DROP EVENT TRIGGER audit")


def test_retire_refuses_after_reverse_replication_was_removed(db: Database) -> None:
    db.run("publish copy switch")
    db.sql("old", f"DROP SUBSCRIPTION {postgresql_sides.own_name(db.name)}_back")
    db.refuses("retire", "cannot be compared.*skip_comparison")
    assert "The rows were not compared." in db.run("retire", skip_comparison=True)["says"]


def test_sequences_views_and_superuser_clients_follow_the_switch(db: Database) -> None:
    db.both(
        """CREATE SEQUENCE "Invoice"; CREATE SEQUENCE desk MAXVALUE 999;
           CREATE TABLE documents (id int PRIMARY KEY); ALTER TABLE documents OWNER TO shop;
           ALTER TABLE documents ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
           CREATE MATERIALIZED VIEW b AS SELECT count(*), current_setting('TimeZone') AS zone FROM orders WITH NO DATA;
           CREATE VIEW plain AS SELECT * FROM b; CREATE MATERIALIZED VIEW a AS SELECT * FROM plain WITH NO DATA;
           ALTER DATABASE first SET TimeZone = 'Asia/Tokyo'; ALTER DATABASE first SET statement_timeout = '1h';
           ALTER DATABASE first SET idle_in_transaction_session_timeout = '1h'"""
    )
    db.sql(
        "old",
        """ALTER SEQUENCE "Invoice" RESTART WITH 20270001; SELECT nextval('desk'), setval('orders_id_seq', 201, false);
           INSERT INTO documents VALUES (1); REFRESH MATERIALIZED VIEW b; REFRESH MATERIALIZED VIEW a""",
    )
    with postgresql_sides.sessions(postgresql_sides.Side("old", db.given("copy")["old"])) as (own,):
        own.run("RESET ALL")
        assert own.rows("SHOW statement_timeout") == own.rows("SHOW idle_in_transaction_session_timeout") == [("0",)]
    db.run("publish copy")
    with db.client() as superuser:
        db.run("switch")
        with pytest.raises(psycopg.OperationalError):
            superuser.execute("SELECT 1")
    with db.client() as superuser:
        assert superuser.info.port == db.servers["new"].port
        assert superuser.execute("INSERT INTO orders DEFAULT VALUES RETURNING id").fetchall() == [(201,)]
        superuser.execute("INSERT INTO documents VALUES (2)")
    assert db.sql("new", """SELECT nextval('"Invoice"'), nextval('desk'), * FROM a""") == [
        (20270001, 101, 1, "Asia/Tokyo")
    ]
    db.run("-switch")
    assert db.sql("old", "SELECT nextval('desk'), * FROM a") == [(191, 2, "Asia/Tokyo")]
    assert db.same("documents") == 2


def test_a_switch_that_is_killed_after_both_commits_is_continued_or_rolled_back(db: Database) -> None:
    db.run("publish copy")
    for following in ("-switch", "switch"):
        with db.connect("new", "shop", options="") as pooled:
            with before("note_opening", kill), pytest.raises(KeyboardInterrupt):
                db.run("switch")
            db.sql("new", "INSERT INTO orders (note) VALUES ('after')")
            db.refuses("retire", "cutover is incomplete")
            assert migration_postgresql.look_ahead(db.given(following))["says"]
            db.run(following)
            with pytest.raises(psycopg.OperationalError):  # it would stay read-only
                pooled.execute("SELECT 1")
    assert db.same("orders") == 3


def test_phase_3_continues_after_a_rollback_that_is_killed_after_both_commits(db: Database) -> None:
    db.run("publish copy switch")
    with before("note_opening", kill), pytest.raises(KeyboardInterrupt):
        db.run("-switch")
    db.sql("old", "INSERT INTO orders (note) VALUES ('after')")
    db.run("reserve switch")
    with db.client() as client:
        assert client.info.port == db.servers["new"].port
        client.execute("INSERT INTO orders (note) VALUES ('switched')")
    db.run("compare")
    assert db.sql("old", "SELECT count(*) FROM orders WHERE note IN ('after', 'switched')") == [(2,)]


def test_a_forced_rollback_opens_the_old_server_and_keeps_the_rows_of_both(db: Database) -> None:
    new = db.servers["new"]
    db.run("publish copy switch")
    db.refuses("force", "still replicating")
    db.sql("new", "INSERT INTO orders (note) SELECT 'replicated' FROM generate_series(1, 1500)")
    db.run("compare")
    ((name,),) = db.sql("old", "SELECT subname::text FROM pg_subscription")
    db.sql("old", f"ALTER SUBSCRIPTION {name} DISABLE")
    assert eventually(lambda: db.sql("old", "SELECT count(pid) FROM pg_stat_subscription") == [(0,)])
    ((stranded,),) = db.sql("new", "INSERT INTO orders (note) VALUES ('stranded') RETURNING id")
    new._as_account("pg_ctl", "--pgdata", new.data, "--mode", "fast", "--wait", "stop")
    try:
        db.sql("old", f"ALTER SUBSCRIPTION {name} ENABLE")
        (said,) = migration_postgresql.look_ahead(db.given("force", new=None))["says"]
        assert "Its WAL position on the new server is 0/" in said
        assert ("was committed at 20" in said) == (db.sql("old", "SHOW server_version_num") >= [("140000",)])
        with pytest.raises(psycopg.Error, match=FENCED):
            db.sql("old", "DELETE FROM orders")
        assert db.run("force", new=None)["changed"]
        assert not db.run("force", new=None)["changed"]
        with db.client() as client:
            ((number,),) = client.execute("INSERT INTO orders (note) VALUES ('forced') RETURNING id").fetchall()
        assert number > stranded
    finally:
        new._as_account("pg_ctl", "--pgdata", new.data, "--log", new.directory / "log", "--wait", "start")
    for step in ("switch", "retire", "release"):
        db.refuses(step, "forced rollback")
    result = db.run("-switch")
    assert result["evidence"]["only_on_new"] == {"public.orders": 1}
    assert f"such as ({stranded})" in " ".join(result["says"])
    with pytest.raises(psycopg.Error, match=FENCED):
        db.sql("new", "DELETE FROM orders")
    db.run("-rehearse -copy -publish", skip_comparison=True)
    for side, note in (("old", "forced"), ("new", "stranded")):
        assert db.sql(side, "SELECT note FROM orders WHERE note NOT IN ('before', 'replicated')") == [(note,)]
        assert db.sql(side, "SELECT count(*) FROM pg_replication_slots") == [(0,)]


def test_retire_compares_first_and_can_be_repeated_after_a_table_was_dropped(db: Database) -> None:
    db.both("CREATE TABLE import (line text); CREATE TABLE log (line text)")
    db.refuses("retire", "old server still accepts writes")
    db.run("publish copy switch")
    db.both("DROP TABLE import")
    db.sql("old", "SET session_replication_role = replica; INSERT INTO orders VALUES (77)")
    db.refuses("retire", "1 rows differ")
    with pytest.raises(Stopped, match="Start the old server"):
        db.run("retire", old={**db.given("retire")["old"], "database": "first", "user": "nobody"})
    db.sql("old", "SET session_replication_role = replica; DELETE FROM orders WHERE id = 77")
    db.run("retire retire")
    assert {entry["status"] for entry in db.run("report")["inventory"]} <= {"moved", "left"}
    assert db.sql("new", "SELECT to_regnamespace('sutazai_migration'), count(*) FROM pg_replication_slots") == [
        (None, 0)
    ]
    db.refuses("force", "was retired")
    with pytest.raises(Stopped, match="was retired"):
        db.run("publish")
    # pg_upgrade fails on a table of the migration.
    left = "SELECT 1 FROM pg_publication UNION SELECT 1 FROM pg_tables WHERE schemaname ~ '^sutazai'"
    assert not db.sql("old", f"{left} UNION SELECT 1 FROM pg_class WHERE relreplident = 'f'")
    with pytest.raises(psycopg.errors.ReadOnlySqlTransaction, match=FENCED):
        db.sql("old", "DELETE FROM orders")
    manual = (ROOT / "docs/migrate/stores.md").read_text().split("```sql")[2].split("```")[0]
    db.sql("old", manual.replace("jarvis_ai", db.name))
    with db.connect("old", options="") as client:
        client.execute("DELETE FROM orders")


def test_two_databases_move_through_the_task_files_and_earlier_names_are_kept(db: Database, tmp_path: Path) -> None:
    db.sql("old", "CREATE PUBLICATION sutazai_migration FOR TABLE orders WITH (publish_via_partition_root = true)")
    with created(db.servers, "second") as second:
        second.both(f"{ORDERS}; REVOKE CONNECT ON DATABASE second FROM PUBLIC")
        for database in (db, second):
            database.run("publish copy")
        second.both("CREATE TABLE routes (id int PRIMARY KEY)")
        printed = play(db, tmp_path)
        assert "second: 1. public.routes is not replicated" in printed
        assert "second: public.routes" in printed
        slots = db.sql("new", "SELECT slot_name::text FROM pg_replication_slots ORDER BY database")
        assert slots == [("sutazai_migration_back",), (postgresql_sides.own_name("second") + "_back",)]
        for database in (db, second):
            database.sql("new", "INSERT INTO orders (note) VALUES ('after')")
            database.run("-switch")
        assert (db.same("orders"), second.same("orders")) == (2, 1)


def play(db: Database, directory: Path) -> str:
    """Runs a check that must fail, a release, a report and the switch. Returns the output."""
    parts = ROOT / "playbooks/parts/migrate"

    def task(name: str) -> dict[str, Any]:
        return {"ansible.builtin.include_tasks": str(parts / f"tasks/postgresql/{name}.yml")}

    settings = {
        "ansible_connection": "local",
        "ansible_become": False,
        "ansible_python_interpreter": sys.executable,
        "ansible_host": "127.0.0.1",
        "platform_address": "127.0.0.1",
        "platform_postgresql_port": db.servers["new"].port,
        "platform_tls_ca_file": "",
        "patroni_superuser_password": "unused-here",
        "migration_postgresql_port": db.servers["old"].port,
        "migration_postgresql_databases": ["first", {"name": "second"}],
        "migration_postgresql_pause_seconds": 20,
    }
    hosts = {"postgresql": {"hosts": {"new-1": settings}}, "legacy_postgresql": {"hosts": {"old-1": settings}}}
    tasks = [
        {"block": [task("check")], "rescue": [task("release")]},
        task("report"),
        {"ansible.builtin.debug": {"var": "__migration_result.inventory"}},
        task("step"),
    ]
    variables = {"migration_step": {"id": "postgresql.switch", "name": "switch"}, "__migration_back": False}
    book = {
        "hosts": "new-1",
        "gather_facts": False,
        "vars": variables,
        "vars_files": [str(parts / "vars/postgresql.yml")],
    }
    (directory / "hosts.json").write_text(json.dumps(hosts))
    (directory / "play.yml").write_text(yaml.safe_dump([{**book, "tasks": tasks}]))
    done = run_ansible("ansible-playbook", f"--inventory={directory / 'hosts.json'}", str(directory / "play.yml"))
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr
    return done.stdout
