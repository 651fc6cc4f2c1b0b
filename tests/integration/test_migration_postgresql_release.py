"""An application migrates the active server, and `release` carries the change to the subscriber, before and after the cutover."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from contextlib import nullcontext
from typing import Any
from unittest import mock

import psycopg
import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import (
    postgresql_changes,
    postgresql_compare,
    postgresql_release,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_dump import NoDump
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.modules import migration_postgresql

from tests.integration.migration_cases import Case, two_servers
from tests.integration.migration_dump import ARGUMENTS, differences, parse
from tests.integration.postgresql_server import Server, installed
from tests.integration.waiting import eventually
from tests.paced import Paced

pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed")
OWNERS = {"old": "acme", "new": "app"}
OTHER = {"old": "new", "new": "old"}
SCHEMA = """
CREATE TYPE plan AS ENUM ('free');
CREATE TABLE applied (name text PRIMARY KEY);
CREATE TABLE users (id serial PRIMARY KEY, name text, fax text, plan plan DEFAULT 'free');
CREATE TABLE events (id serial PRIMARY KEY, person int REFERENCES users, kind varchar(9) CHECK (kind IN ('a', 'b')));
CREATE TABLE carts (id int PRIMARY KEY); CREATE TABLE drafts (id int PRIMARY KEY);
CREATE TABLE tags (name text PRIMARY KEY); CREATE INDEX unused ON applied (length(name));
CREATE TABLE readings (at int PRIMARY KEY, value int) PARTITION BY RANGE (at);
CREATE TABLE readings_1 PARTITION OF readings FOR VALUES FROM (0) TO (10); CREATE INDEX ON readings (value);
CREATE VIEW people AS SELECT id, plan FROM users;
INSERT INTO users (name, fax) VALUES ('Ada', '1'), ('Bo', '2'); INSERT INTO carts VALUES (1); INSERT INTO drafts VALUES (1);
INSERT INTO tags VALUES ('A'); INSERT INTO readings VALUES (1, 1)"""
#: One transaction, as a migration tool runs it. Its changes reach the subscriber with names that no longer exist afterwards.
MIGRATION = """
ALTER TYPE plan ADD VALUE 'paid';
ALTER TABLE users ADD scratch text; UPDATE users SET scratch = upper(name);
ALTER TABLE users RENAME scratch TO login; ALTER TABLE users ALTER login SET NOT NULL, DROP fax;
UPDATE carts SET id = 2; ALTER TABLE carts RENAME TO baskets; CREATE VIEW carts AS SELECT * FROM baskets;
DELETE FROM drafts; DROP TABLE drafts;
ALTER TABLE tags ALTER name TYPE text USING lower(name);
CREATE SCHEMA billing; CREATE TABLE billing.bills (person int REFERENCES users, total int); INSERT INTO billing.bills SELECT id, 5 FROM users;
ALTER TABLE billing.bills ENABLE ROW LEVEL SECURITY;
CREATE TABLE readings_2 PARTITION OF readings FOR VALUES FROM (10) TO (20); INSERT INTO readings VALUES (11, 1);
DROP INDEX unused; CREATE INDEX events_kind ON events (kind);
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER touch BEFORE UPDATE ON applied FOR EACH ROW EXECUTE FUNCTION touch();
INSERT INTO applied VALUES ('second')"""
OBJECTS = """
SELECT relname::text FROM pg_class WHERE relnamespace::regnamespace::text IN ('public', 'billing') AND relowner = %s::regrole
UNION ALL SELECT conname::text FROM pg_constraint WHERE contype = 'f' AND convalidated
UNION ALL SELECT tgname::text FROM pg_trigger WHERE tgname = 'touch'
UNION ALL SELECT enumlabel::text FROM pg_enum UNION ALL SELECT nspname::text FROM pg_namespace WHERE nspname !~ '^pg_'"""


@pytest.fixture(scope="module")
def servers() -> Iterator[dict[str, Server]]:
    with two_servers() as started:
        yield started


@pytest.fixture
def case(servers: dict[str, Server]) -> Iterator[Case]:
    with Case(servers, sides=["old"]) as created:
        created.run(
            "old", f"CREATE ROLE acme LOGIN SUPERUSER; ALTER DATABASE shop OWNER TO acme; SET ROLE acme; {SCHEMA}"
        )
        created.run("new", "CREATE ROLE app LOGIN", "postgres")
        created.options["role_map"] = {"acme": "app"}
        created.steps("publish", "copy")
        yield created


def migrate(case: Case, side: str, statements: str) -> None:
    with case.connect(side, OWNERS[side]) as application, application.transaction():
        application.execute(statements)


def assert_equal(case: Case) -> None:
    old, new = (parse(case.program("pg_dump", side, *ARGUMENTS), "object_") for side in OWNERS)
    assert [*differences(old, new), *differences(new, old)] == []
    old_objects, new_objects = (sorted(case.run(side, OBJECTS % f"'{owner}'")) for side, owner in OWNERS.items())
    assert old_objects == new_objects


def interrupt_release(case: Case, point: str, **options: bool) -> None:
    with mock.patch.object(postgresql_release, point, side_effect=KeyboardInterrupt), pytest.raises(KeyboardInterrupt):
        case.step("release", **options)


@pytest.mark.parametrize("active", ["old", "new"])
def test_a_migration_of_the_active_server_is_carried_under_writes(case: Case, active: str) -> None:
    if active == "new":
        case.steps("switch")
    unchanged = "SELECT 'events'::regclass::oid, 'applied'::regclass::oid"
    before, written = case.run(OTHER[active], unchanged), []
    write = "INSERT INTO events (person, kind) VALUES (1, 'a'); UPDATE users SET name = name || '.' WHERE id = 1"
    migrate(case, active, MIGRATION)
    with (
        case.connect(active, OWNERS[active]) as client,
        Paced(lambda _number: written.append(client.execute(write)), 0.02),
    ):
        migrate(case, active, "UPDATE users SET plan = 'paid'")
        with pytest.raises(Stopped, match="sutazai.platform.migrate.release"):
            case.step("compare")
        assert case.step("release")["changed"]
    assert not case.step("release")["changed"]
    assert_equal(case)
    assert case.run(OTHER[active], unchanged) == before
    assert case.run(OTHER[active], "SELECT count(*) FROM events") == [(len(written),)]
    assert case.run("new", "SELECT rolname FROM pg_roles WHERE rolbypassrls AND NOT rolsuper") == []
    with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
        case.run(OTHER[active], "DELETE FROM billing.bills")
    case.steps("switch" if active == "old" else "-switch")
    migrate(case, OTHER[active], "INSERT INTO users (login) VALUES ('CY'); ALTER TABLE users DROP name")
    case.steps("release")
    assert_equal(case)


def test_a_release_carries_back_what_only_the_new_server_got_before_the_cutover(case: Case) -> None:
    case.run("new", "SET ROLE app; CREATE TABLE notes (id serial PRIMARY KEY); ALTER TABLE tags ADD color text")
    case.steps("switch")
    migrate(case, "new", "INSERT INTO notes DEFAULT VALUES; UPDATE tags SET color = 'red'")
    with pytest.raises(Stopped, match="sutazai.platform.migrate.release"):
        case.step("-switch")
    case.steps("release", "-switch")
    assert_equal(case)


def test_a_table_that_the_old_server_has_lost_blocks_the_rollback_until_a_release(case: Case) -> None:
    case.steps("switch")
    case.run("old", "DROP TABLE drafts")
    with pytest.raises(Stopped, match=r"public\.drafts exists only on the new server"):
        case.step("-switch")
    case.steps("release", "-switch")
    assert_equal(case)


def test_a_release_skips_the_foreign_key_of_a_table_that_stays_on_the_publisher(case: Case) -> None:
    case.options["leave"] = ["labels"]
    migrate(case, "old", "CREATE TABLE labels (tag text REFERENCES tags); ALTER TABLE tags ADD color text")
    case.steps("release")
    assert case.run("new", "SELECT name, color, to_regclass('labels') FROM tags") == [("A", None, None)]
    case.run("new", "CREATE TABLE labels ()")
    migrate(case, "old", "ALTER TABLE tags DROP color")
    case.steps("release", "switch")


def test_a_left_table_keeps_its_rows_when_its_type_changes(case: Case) -> None:
    case.options["leave"] = ["log"]
    for side, owner in OWNERS.items():
        case.run(side, f"SET ROLE {owner}; CREATE TABLE log (plan plan)")
    migrate(case, "old", "INSERT INTO log VALUES ('free')")
    case.steps("switch")
    change = "ALTER TYPE plan ADD VALUE 'paid'"
    migrate(case, "new", change)
    migrate(case, "new", "UPDATE users SET plan = 'paid'")
    with pytest.raises(Stopped, match=r"public\.log\. Apply the change of the type or function to the old server"):
        case.step("release")
    case.run("old", change)
    case.steps("release", "-switch")
    assert case.run("old", "SELECT DISTINCT log.plan::text, users.plan::text FROM log, users") == [("free", "paid")]


def test_a_release_keeps_an_identity_index_and_the_owner_of_a_trusted_extension(case: Case) -> None:
    migrate(
        case,
        "old",
        """CREATE EXTENSION pg_trgm; CREATE EXTENSION pg_stat_statements; CREATE ROLE readers;
           CREATE TABLE tokens (name text NOT NULL UNIQUE, claims json); GRANT SELECT ON tokens TO readers;
           ALTER TABLE tokens REPLICA IDENTITY USING INDEX tokens_name_key; INSERT INTO tokens VALUES ('a', '1')""",
    )
    with pytest.raises(Stopped, match="roles that the new server lacks: readers"):
        case.step("release")
    case.run("new", "CREATE ROLE readers")
    case.steps("release")
    migrate(case, "old", "UPDATE tokens SET name = 'b'")
    case.steps("switch")
    migrate(case, "new", "UPDATE tokens SET claims = '2'; DROP EXTENSION pg_trgm")
    case.steps("release", "-switch")
    assert case.run("old", "SELECT name, claims::text FROM tokens") == [("b", "2")]


def test_a_migration_tool_with_nothing_to_do_disturbs_nothing(case: Case) -> None:
    startup = """CREATE TABLE IF NOT EXISTS applied (name text PRIMARY KEY); LOCK TABLE applied; SELECT pg_advisory_xact_lock(1);
                 CREATE INDEX IF NOT EXISTS unused ON applied (length(name)); ALTER TABLE users ADD IF NOT EXISTS fax text;
                 CREATE OR REPLACE VIEW people AS SELECT id, plan FROM users"""
    for active, step in (("old", "switch"), ("new", "-switch")):
        migrate(case, active, startup)
        assert not case.step("release")["changed"]
        case.steps(step)


@pytest.mark.parametrize("point", ["pending_shapes", "drain", "run_deferred"])
def test_an_interrupted_release_blocks_a_rollback_until_it_is_repeated(case: Case, point: str) -> None:
    case.steps("switch")
    migrate(case, "new", MIGRATION)
    interrupt_release(case, point)
    with pytest.raises(Stopped, match="release was interrupted|is not replicating"):
        case.step("-switch")
    ((name,),) = case.run("old", "SELECT subname::text FROM pg_subscription")
    case.run("old", f"ALTER SUBSCRIPTION {name} DISABLE")
    assert eventually(lambda: case.run("old", "SELECT count(pid) FROM pg_stat_subscription") == [(0,)])
    with pytest.raises(Stopped, match="release was interrupted"):
        migration_postgresql.look_ahead(case.given(step="force", state="present"))
    if point != "pending_shapes":
        ((saved,),) = case.run(
            "old", "SELECT objoid::regclass::text FROM pg_description WHERE description = 'public.users'"
        )
        assert case.run("old", f"SELECT data ->> 'fax' FROM {saved} ORDER BY 1") == [("1",), ("2",)]
    case.steps("release", "-switch")
    assert_equal(case)


@pytest.mark.parametrize(
    ("active", "damage", "point"),
    [
        ("old", "restore", ""),
        ("new", "restore", "create_slot"),
        ("old", "DROP PUBLICATION {}", "run_deferred"),
        ("new", "SELECT pg_drop_replication_slot('{}')", "drain"),
    ],
)
def test_a_release_repairs_replication(
    case: Case, monkeypatch: pytest.MonkeyPatch, active: str, damage: str, point: str
) -> None:
    switch = "switch" if active == "old" else "-switch"
    case.steps(*["switch"] * (active == "new"))
    ((name,),) = case.run(OTHER[active], "SELECT subname::text FROM pg_subscription")
    case.run(OTHER[active], f"ALTER SUBSCRIPTION {name} DISABLE")
    assert eventually(lambda: not case.run(active, "SELECT 1 FROM pg_replication_slots WHERE active"))
    if damage == "restore":
        case.run(active, "DROP TABLE readings")  # pg_restore cannot drop a partition's primary key
        login = f"-h 127.0.0.1 -p {case.servers[active].port} -U {OWNERS[active]} -d shop"
        pipe = f"./pg_dump {login} --format=custom | ./pg_restore {login} --clean --single-transaction"
        subprocess.run(["sh", "-c", pipe], cwd=case.servers[active].programs, check=True, timeout=120)
    else:
        case.run(active, damage.format(name))
    migrate(case, active, "INSERT INTO carts VALUES (2); DELETE FROM drafts")
    case.run(OTHER[active], f"ALTER SUBSCRIPTION {name} ENABLE")
    monkeypatch.setattr(postgresql_compare, "CATCH_UP_SECONDS", 3)
    with pytest.raises(Stopped, match="sutazai.platform.migrate.release"):
        case.step(switch, wait_seconds=1)
    with pytest.raises(Stopped, match="migration_postgresql_copy_again"):
        case.step("release")
    if point:
        interrupt_release(case, point, copy_again=True)
    case.step("release", copy_again=True)
    case.steps(switch)
    assert_equal(case)
    assert case.run("new", "SELECT 1 FROM pg_roles WHERE rolname ~ '^sutazai'") == [(1,)] * (active == "old")


def test_a_release_drops_nothing_that_only_the_subscriber_has(case: Case) -> None:
    case.run(
        "new",
        "CREATE VIEW report AS SELECT id FROM tags, users; CREATE TABLE own (plan plan); INSERT INTO own VALUES ('free')",
    )
    migrate(case, "old", MIGRATION)
    with pytest.raises(Stopped, match="only the new server has: table public.own, view public.report"):
        case.step("release")
    assert case.run("new", "SELECT plan::text, (SELECT count(*) FROM report) FROM own") == [("free", 2)]
    case.run("new", "DROP VIEW report; DROP TABLE own")
    case.steps("release")
    assert_equal(case)


def test_a_release_whose_copy_failed_can_be_repeated(case: Case, monkeypatch: pytest.MonkeyPatch) -> None:
    case.steps("switch")
    migrate(case, "new", "ALTER TABLE tags ADD note text")
    with monkeypatch.context() as patch:
        patch.setattr(postgresql_release, "readable", lambda *_arguments: nullcontext())
        with pytest.raises(Stopped, match="fails repeatedly"):
            case.step("release")
    case.steps("release", "-switch")
    assert_equal(case)


def test_a_rebuilt_table_does_not_lose_an_index_of_the_subscriber(case: Case) -> None:
    case.run("new", "CREATE INDEX own ON tags (length(name))")
    migrate(case, "old", "ALTER TABLE tags ADD note text")
    with pytest.raises(Stopped, match="only the new server has: index .*own"):
        case.step("release")


def test_a_migration_from_an_earlier_release_needs_no_baseline(case: Case) -> None:
    case.run("old", "DELETE FROM sutazai_migration.notes")
    migrate(
        case,
        "old",
        "ALTER TABLE users ADD login text; UPDATE users SET login = name; CREATE TABLE bills AS SELECT 1 AS id",
    )
    assert "copied again: public.bills, public.users." in case.step("release")["says"][0]
    assert_equal(case)


def test_without_a_fitting_pg_dump_the_change_can_be_applied_to_both_servers(
    case: Case, monkeypatch: pytest.MonkeyPatch
) -> None:
    def too_old(*_arguments: Any) -> None:
        raise NoDump("No pg_dump.")

    monkeypatch.setattr(postgresql_changes, "read_schema", too_old)
    change = "ALTER TABLE users ADD token float8 DEFAULT random(); CREATE TABLE bills (id int PRIMARY KEY)"
    migrate(case, "old", f"{change}; INSERT INTO bills VALUES (1)")
    with pytest.raises(Stopped, match="apply the schema change to the new server too"):
        case.step("release")
    migrate(case, "new", change)
    case.steps("release")
    assert_equal(case)


def test_a_table_that_was_prepared_with_another_definition_keeps_it(servers: dict[str, Server]) -> None:
    with Case(servers) as case:
        case.run("old", "CREATE TABLE data (id int PRIMARY KEY); INSERT INTO data VALUES (1)")
        case.run("new", "CREATE TABLE data (id bigint PRIMARY KEY, region text)")
        case.steps("examine", "publish", "copy")
        case.run("old", "ALTER TABLE data ADD note text; UPDATE data SET note = 'filled'")
        with pytest.raises(Stopped, match="Apply the same change to the new server"):
            case.step("release")
        case.run(
            "new",
            "ALTER TABLE data ADD note text; SET session_replication_role = replica; UPDATE data SET region = 'own'",
        )
        with pytest.raises(Stopped, match="Only the new server has the values of public.data.region"):
            case.step("release")
        case.run("new", "SET session_replication_role = replica; UPDATE data SET region = NULL")
        case.steps("release")
        assert case.run("new", "SELECT pg_typeof(id)::text, region, note FROM data") == [("bigint", None, "filled")]
