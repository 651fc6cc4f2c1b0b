"""The inventory and the comparison of a PostgreSQL migration, between two real servers."""

from __future__ import annotations

import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import postgresql_compare
from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory import take
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import ways
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped

from tests.integration.migration_cases import Case, two_servers
from tests.integration.postgresql_server import Server, installed

pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed")
SCHEMA = Path(__file__).with_name("migration_schema.sql").read_text(encoding="utf-8")
ORDER = '"Sales Dept"."Order.50%"'
#: A change on the new server, and the entry of migration_postgresql_leave that accepts it.
DIFFERENCES = {
    "ALTER TYPE mood ADD VALUE 'other'": "type public.mood",
    "ALTER DOMAIN code DROP CONSTRAINT code_check": "type public.code",
    "ALTER SEQUENCE invoice_number INCREMENT 1": "sequence public.invoice_number",
    "ALTER SEQUENCE accounts_id_seq CYCLE": "sequence public.accounts.id",
    "ALTER TABLE accounts DROP CONSTRAINT accounts_email_key": "unique index public.accounts.accounts_email_key",
    "DROP INDEX accounts_name": "unique index public.accounts.accounts_name",
    "CREATE UNIQUE INDEX stricter ON dogs (bark)": "unique index public.dogs.stricter",
    "ALTER TABLE accounts ALTER plan SET DEFAULT 'paid'": "default public.accounts.plan",
    "ALTER TABLE accounts ALTER created DROP DEFAULT": "default public.accounts.created",
    "ALTER TABLE accounts ALTER email DROP NOT NULL": "not null public.accounts.email",
    'ALTER TABLE accounts ALTER name TYPE text COLLATE "default"': "column collation public.accounts.name",
    "ALTER TABLE accounts DROP CONSTRAINT accounts_plan_check": "constraint public.accounts.accounts_plan_check",
    f"ALTER TABLE {ORDER} DROP CONSTRAINT owner": f"constraint {ORDER}.owner",
    f"ALTER TABLE {ORDER} DROP CONSTRAINT apart": f"constraint {ORDER}.apart",
    "ALTER TABLE readings_1 DROP CONSTRAINT positive": "constraint public.readings_1.positive",
    "ALTER TABLE animals DROP CONSTRAINT animals_pkey": "primary key public.animals.animals_pkey",
    "ALTER TABLE dogs NO INHERIT animals": "inheritance public.dogs",
    "CREATE OR REPLACE VIEW everybody AS SELECT id, 'account' AS kind FROM accounts": "view public.everybody",
    "DROP MATERIALIZED VIEW totals": "materialized view public.totals",
    "ALTER FUNCTION price(int, text) STRICT": "function public.price(integer, text)",
    "DROP AGGREGATE total(int)": "function public.total(integer)",
    "DROP OPERATOR === (int, int)": "operator public.===(integer,integer)",
    "ALTER TABLE accounts DISABLE TRIGGER touch": "trigger public.accounts.touch",
    "DROP RULE remove ON paying": "rule public.paying.remove",
    "ALTER TABLE accounts NO FORCE ROW LEVEL SECURITY": "row security public.accounts",
    "ALTER POLICY own ON accounts USING (true)": "policy public.accounts.own",
}


@pytest.fixture(scope="module")
def servers() -> Iterator[dict[str, Server]]:
    with two_servers() as started:
        yield started


@pytest.fixture
def case(servers: dict[str, Server]) -> Iterator[Case]:
    with Case(servers) as created:
        yield created


def inventory(case: Case, direction: int | None = None, **more: Any) -> list[Entry]:
    """`direction` is 0 for replication to the new server, and 1 for reverse replication."""
    way = None if direction is None else ways(*case.sides())[direction]
    return take(*case.sides(), case.given(**more), way)


def blockers(case: Case, direction: int | None = None, **more: Any) -> dict[str, str]:
    entries = inventory(case, direction, **more)
    return {f"{entry.kind} {entry.name}": entry.reason for entry in entries if entry.status == "blocking"}


def compare(case: Case) -> dict[str, Any]:
    return postgresql_compare.compare(ways(*case.sides()))


def restored(case: Case) -> Case:
    case.both("CREATE ROLE shop LOGIN")
    case.run("old", SCHEMA)
    case.restore_schema()
    return case


def test_a_restored_dump_passes_and_each_difference_blocks_until_it_is_left(case: Case) -> None:
    entries = inventory(restored(case))
    assert [entry for entry in entries if entry.status == "blocking"] == []
    assert {Entry("table", ORDER, "moved"), Entry("view", "public.paying", "moved")} <= set(entries)
    case.run("new", "; ".join([*DIFFERENCES, "DROP INDEX accounts_seats"]))
    found = blockers(case)
    assert sorted(found) == sorted(DIFFERENCES.values())
    assert all(f"add '{key}' to migration_postgresql_leave" in reason for key, reason in found.items())
    entries = inventory(case, leave=list(found))
    others = {f"{entry.kind} {entry.name}": entry.status for entry in entries if entry.status != "moved"}
    assert others == dict.fromkeys([*found, "index public.accounts.accounts_seats", "database postgres"], "left")


def test_each_missing_privilege_is_named(case: Case) -> None:
    restored(case).run(
        "new",
        """REVOKE USAGE ON SCHEMA "Sales Dept" FROM shop; REVOKE ALL ON accounts_id_seq, paying, readings FROM shop;
           REVOKE EXECUTE ON FUNCTION price FROM PUBLIC; REVOKE CONNECT ON DATABASE shop FROM PUBLIC""",
    )
    case.run("old", "ALTER ROLE shop BYPASSRLS NOINHERIT; CREATE ROLE readers ROLE shop")
    ((key, reason),) = blockers(case).items()
    assert key == "role shop"
    for privilege in (
        'USAGE on schema "Sales Dept"',
        "USAGE on the sequence of public.accounts.id",
        "INSERT, SELECT on public.paying",
        "UPDATE (value) on public.readings",
        "EXECUTE on public.price(integer, text)",
        "CONNECT on the database",
        "BYPASSRLS on public.accounts",
    ):
        assert privilege in reason


def test_a_connected_superuser_needs_a_role_on_the_new_server(case: Case) -> None:
    table = "CREATE TABLE orders (id serial PRIMARY KEY)"
    case.run("old", f"CREATE ROLE jarvis LOGIN SUPERUSER; {table}")
    case.run("new", f"CREATE ROLE app LOGIN; ALTER DATABASE shop OWNER TO app; {table}")
    assert blockers(case) == {}
    with case.connect("old", "jarvis"):
        assert list(blockers(case)) == ["role jarvis"]
    assert blockers(case, role_map={"jarvis": "app"}, other_databases=["kong"]) == {}
    assert "app, which replaces jarvis" in blockers(case, role_map={"jarvis": "app"})["role jarvis"]
    case.run("new", "ALTER TABLE orders OWNER TO app; GRANT ALL ON SCHEMA public TO app")
    assert list(blockers(case, role_map={"jarvis": "app", "typo": "app"})) == ["role typo"]


def test_what_stays_on_the_old_server_must_be_acknowledged(case: Case) -> None:
    case.both("CREATE EXTENSION citext; CREATE TABLE jobs (id int); ALTER EXTENSION citext ADD TABLE jobs")
    case.both("CREATE TABLE orders (id int PRIMARY KEY); CREATE ROLE shop LOGIN; GRANT SELECT ON orders TO shop")
    case.run("old", "CREATE DATABASE kong")
    case.run("old", "SELECT pg_create_logical_replication_slot('search', 'pgoutput')")
    case.run("old", "CREATE SUBSCRIPTION feed CONNECTION '' PUBLICATION feed WITH (connect = false)")
    case.run(
        "old",
        """INSERT INTO jobs VALUES (1); SELECT lo_create(0); CREATE EXTENSION hstore;
           CREATE SCHEMA archive; CREATE TABLE archive.orders (id int); CREATE VIEW archive.one AS SELECT 1 AS one;
           ALTER DATABASE shop SET timezone = 'America/New_York'; ALTER ROLE shop SET app.token = 'confidential'""",
    )
    found = blockers(case)
    settings = ["setting app.token of shop", "setting timezone"]
    archive = ["schema archive", "table archive.orders", "view archive.one"]
    others = ["extension hstore", "extension table public.jobs", "replication slot search", "subscription feed"]
    assert set(found) == {"database kong", "large objects 1 on the old server", *settings, *archive, *others}
    assert "confidential" not in str(found)
    leave = ["large objects", "schema archive", "setting *", *others]
    assert blockers(case, leave=leave, other_databases=["kong"]) == {}
    case.run("new", "INSERT INTO jobs VALUES (1); ALTER ROLE shop IN DATABASE shop SET app.token = 'confidential'")
    case.run("new", "ALTER DATABASE shop SET timezone = 'America/New_York'")
    assert not {*settings, "extension table public.jobs"} & set(blockers(case))


def test_a_read_only_role_must_stay_read_only(case: Case) -> None:
    case.both("CREATE ROLE reports LOGIN; CREATE TABLE orders (id int PRIMARY KEY); GRANT ALL ON orders TO reports")
    read_only = "ALTER ROLE reports SET default_transaction_read_only = on"
    case.run("old", read_only)
    assert set(blockers(case)) == {"setting default_transaction_read_only of reports"}
    case.run("new", read_only)
    assert blockers(case) == {}


def test_a_sequence_of_a_left_table_blocks_if_a_moved_table_uses_it(case: Case) -> None:
    case.run("old", "CREATE TABLE drafts (id serial, other serial)")
    case.run("new", "CREATE SEQUENCE drafts_id_seq")
    case.both("CREATE TABLE orders (id int PRIMARY KEY DEFAULT nextval('drafts_id_seq'))")
    assert list(blockers(case, leave=["drafts"])) == ["sequence public.drafts.id"]


def test_tables_whose_changes_could_not_be_replicated_are_refused(case: Case) -> None:
    case.both(
        """CREATE TABLE audit (at int, detail json, details json[]); CREATE TABLE notes (body text);
           CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE UNLOGGED TABLE part PARTITION OF parts DEFAULT;
           CREATE TABLE seats (id int PRIMARY KEY DEFERRABLE, plan json); CREATE TABLE fine (id int PRIMARY KEY, detail json);
           CREATE TRIGGER twice BEFORE UPDATE ON fine FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
           ALTER TABLE fine ENABLE ALWAYS TRIGGER twice"""
    )
    case.run("new", "ALTER TABLE notes ADD region text")
    found = blockers(case)
    assert "detail, details has no equality operator" in found.pop("table public.audit")
    assert "no usable primary key" in found.pop("table public.seats")
    assert "only the new table has the column region" in found.pop("table public.notes")
    assert "public.part on the new server is unlogged" in found.pop("table public.parts")
    assert list(found) == ["replica trigger public.fine.twice"]


def test_additions_during_the_migration_block_in_both_directions(case: Case) -> None:
    """The new agent_data is the platform's: partitioned, with a wider key, and with an extra column in a unique index."""
    case.run("old", "CREATE TABLE agent_data (id bigserial PRIMARY KEY, tenant_id int NOT NULL)")
    case.run(
        "new",
        """CREATE TABLE agent_data (id bigserial, tenant_id int, task_id uuid, region text DEFAULT 'here',
             PRIMARY KEY (tenant_id, id), UNIQUE (task_id, tenant_id)) PARTITION BY RANGE (tenant_id);
           CREATE TABLE agent_data_1 PARTITION OF agent_data FOR VALUES FROM (1) TO (1000); CREATE TABLE agent_data_overflow (id int)""",
    )
    case.both("CREATE TABLE readings (at int PRIMARY KEY) PARTITION BY RANGE (at)")
    case.run("old", "INSERT INTO agent_data (tenant_id) VALUES (1)")
    case.steps("examine", "publish", "copy")
    case.both('CREATE TABLE "Invoices" (id int PRIMARY KEY)')
    assert "migrate.release" in blockers(case, 0)['replication public."Invoices"']
    assert list(blockers(case, 0, tables=["agent_data", "readings"])) == ['table public."Invoices"']
    assert blockers(case, 0, leave=["Invoices"]) == blockers(case) == {}
    case.both('DROP TABLE "Invoices"')
    case.steps("switch")
    assert blockers(case, 1) == {}
    case.run("new", "INSERT INTO agent_data (tenant_id, task_id) VALUES (2, gen_random_uuid())")
    result = compare(case)
    assert result["evidence"]["public.agent_data"]["only_on_source"] == {"task_id": 1, "region": 0}
    assert "task_id of public.agent_data exists only on the new server and was not compared" in result["says"][1]

    case.both("ALTER TABLE agent_data ADD address text; CREATE TABLE late (at int PRIMARY KEY)")
    case.run("new", "INSERT INTO late VALUES (1); CREATE TABLE drafts (id int); CREATE SEQUENCE numbers")
    case.run("new", "ALTER TABLE agent_data ADD phone text; SELECT lo_create(0)")
    case.both("ALTER TABLE readings ATTACH PARTITION late FOR VALUES FROM (0) TO (9)")
    found = blockers(case, 1)
    assert "address of public.agent_data is not replicated" in found.pop("replication public.agent_data")
    assert "partition public.late are not on the old server" in found.pop("replication public.readings")
    assert set(found) == {
        "table public.drafts",
        "column public.agent_data.phone",
        "sequence public.numbers",
        "large objects 1 on the new server",
    }


def test_the_comparison_across_encodings_finds_only_real_differences(
    servers: dict[str, Server], monkeypatch: pytest.MonkeyPatch
) -> None:
    with Case(servers, "ENCODING 'LATIN1' LOCALE 'C'") as case:
        case.both(
            """CREATE TABLE towns (name text PRIMARY KEY, size float8); CREATE TABLE capitals () INHERITS (towns);
               CREATE TABLE notes (body text); CREATE TABLE seats (id int PRIMARY KEY DEFERRABLE)"""
        )
        case.run(
            "old",
            """INSERT INTO towns VALUES ('Köln', 0.1); INSERT INTO capitals VALUES ('Zürich', 1);
               INSERT INTO notes VALUES ('ä'), ('ä'), (NULL); INSERT INTO seats VALUES (1), (2)""",
        )
        assert set(blockers(case)) == {"encoding LATIN1", "collation C"}
        case.options["leave"] = ["encoding", "collation"]
        case.steps("examine", "publish", "copy")
        case.run("old", "UPDATE seats SET id = 3 - id")  # fails if the deferrable key is the replica identity
        case.both("ALTER DATABASE shop SET extra_float_digits = -3")
        case.both("ALTER DATABASE shop SET idle_in_transaction_session_timeout = 50")
        read = postgresql_compare.Comparison._read
        with monkeypatch.context() as slow:
            slow.setattr(postgresql_compare.Comparison, "_read", lambda *given: time.sleep(0.1) or read(*given))
            assert compare(case)["says"] == ["7 rows in 4 tables are the same on both servers."]
        case.run(
            "new",
            """SET session_replication_role = replica; UPDATE ONLY towns SET size = 0.10000000000000002;
               INSERT INTO notes VALUES ('ä'), ('ä'); UPDATE notes SET body = '' WHERE body IS NULL""",
        )
        with pytest.raises(Stopped, match=r"public.notes: 3 rows differ.*; public.towns: 1 rows differ") as refusal:
            compare(case)
        assert "capitals" not in str(refusal.value)
