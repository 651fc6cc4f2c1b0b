"""The steps that move a database, between two real servers: what they refuse, what they notice, and what is left when they are stopped."""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import postgresql_compare, postgresql_switch
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_gate import install_gate
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Side,
    Stopped,
    alone,
    conninfo,
    sessions,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import read_tables
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import driver
from ansible_collections.sutazai.platform.plugins.modules import migration_postgresql

from tests.integration.migration_ledger import GOOD, PGBOUNCER, Databases, Ledger, Pooler, verdict
from tests.integration.module_process import ModuleProcess
from tests.integration.modules import run_module
from tests.integration.postgresql_server import connect, installed
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed")
#: What the examination has to find, and how it is put right again.
WRONG = """
CREATE TABLE only_old (id int);
CREATE UNLOGGED TABLE scratch (id int);
INSERT INTO agent_data (tenant_id, data) VALUES (5000, '{}');
SELECT lo_create(4711);
CREATE ROLE reports LOGIN;
GRANT SELECT ON teams TO reports;
ALTER SYSTEM SET max_slot_wal_keep_size = -1;
SELECT pg_reload_conf();
"""
RIGHT = """
DROP TABLE only_old, scratch;
DELETE FROM agent_data WHERE tenant_id = 5000;
SELECT lo_unlink(4711);
DROP OWNED BY reports;
DROP ROLE reports;
ALTER SYSTEM RESET max_slot_wal_keep_size;
SELECT pg_reload_conf();
"""
#: Whether a run is in the pause, and waits for a transaction.
WAITING = "SELECT 1 FROM pg_locks WHERE NOT granted AND locktype = 'advisory' AND mode = 'ExclusiveLock'"


class Steps:
    def __init__(self, databases: Databases) -> None:
        self.databases = databases

    def given(self, step: str, state: str = "present", **more: Any) -> dict[str, Any]:
        sides = {
            side: {**self.databases.login(getattr(self.databases, side)), "password": "", "ca_file": None}
            for side in ("old", "new")
        }
        return {"step": step, "state": state, **sides, **more}

    def __call__(self, step: str, state: str = "present", **more: Any) -> dict[str, Any]:
        return migration_postgresql.take(self.given(step, state, **more))


def run_each(databases: Databases, statements: str) -> None:
    """One by one, as some can't be in a transaction."""
    with connect(databases.old.login()) as session:
        for statement in filter(str.strip, statements.split(";")):
            session.execute(statement)


def leave_gate(steps: Steps) -> None:
    """Installs the gate as a killed run leaves it, so that an open transaction delays the pause and not the installation."""
    old = Side("old", steps.given("switch")["old"])
    with sessions(old) as (session,):
        install_gate(session, old, list(read_tables(session).values()), 30)


@pytest.fixture(scope="module")
def steps() -> Iterator[Steps]:
    """The old side takes the writes and the new one follows it: so every test finds it, and leaves it."""
    databases = Databases(installed()[-1])
    try:
        taken = Steps(databases)
        run_each(databases, WRONG)
        with pytest.raises(Stopped) as refusal:
            taken("examine")
        taken.refused = str(refusal.value)
        run_each(databases, RIGHT)
        for step in ("examine", "publish", "copy"):
            assert taken(step)["done"]
        yield taken
    finally:
        databases.stop()


@pytest.fixture
def client(steps: Steps) -> Iterator[Ledger]:
    with Ledger(steps.databases, f"client-{time.monotonic_ns()}") as started:
        yield started


def test_every_reason_against_a_move_is_in_one_message(steps: Steps) -> None:
    for reason in (
        "public.only_old does not exist on the new server",
        "public.scratch is unlogged",
        "1 rows that fit no partition",
        "1 large objects",
        "no max_slot_wal_keep_size",
        "The user reports is missing on the new server or lacks these privileges there:",
        "SELECT on public.teams",
    ):
        assert reason in steps.refused


def test_a_row_that_differs_is_found(steps: Steps) -> None:
    new = steps.databases.new
    change = "SET session_replication_role = replica; UPDATE members SET name = '{}' WHERE id = 7"
    before = steps.databases.ask(new, "SELECT name FROM members WHERE id = 7")[0][0]
    steps.databases.ask(new, change.format("another"))
    with pytest.raises(Stopped, match=r"public.members: 1 rows differ, such as \(7\)"):
        steps("compare")
    steps.databases.ask(new, change.format(before))
    assert steps("compare")["evidence"]["public.members"]["rows"] == 100


def test_a_switch_compares_the_rows_unless_they_were_verified_with_the_same_schema(steps: Steps) -> None:
    def compares(result: dict[str, Any]) -> bool:
        return "are the same on both servers" in " ".join(result["says"])

    ahead = steps("verify")
    assert compares(ahead)
    assert not compares(steps("switch", verified=ahead["evidence"]["verified"]))
    assert compares(steps("switch", "absent", verified=ahead["evidence"]["verified"]))


@pytest.mark.parametrize(("rows_at_a_look", "count"), [(1000, "100"), (50, "at least 50")])
def test_a_table_is_not_read_again_for_each_row_that_differs(
    steps: Steps, monkeypatch: pytest.MonkeyPatch, rows_at_a_look: int, count: str
) -> None:
    settle, looked = postgresql_compare.Comparison.settle, []
    monkeypatch.setattr(postgresql_compare.Comparison, "settle", lambda *given: looked.append(given) or settle(*given))
    monkeypatch.setattr(postgresql_compare, "ROWS_AT_A_LOOK", rows_at_a_look)
    turn = "SET session_replication_role = replica; UPDATE members SET name = reverse(name)"
    steps.databases.ask(steps.databases.new, turn)
    with pytest.raises(Stopped, match=f"public.members: {count} rows differ"):
        steps("compare")
    steps.databases.ask(steps.databases.new, turn)
    assert len(looked) == 1


def test_no_step_begins_while_one_of_a_killed_run_goes_on(steps: Steps) -> None:
    given = steps.given("rehearse", wait_seconds=0)
    with alone(Side("new", given["new"]), 0):
        assert "earlier run is still running" in run_module("migration_postgresql", given)["msg"]


def test_the_way_back_removes_what_a_killed_rehearsal_has_left(steps: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    databases, left = steps.databases, "SELECT count(*) FROM pg_replication_slots"
    with monkeypatch.context() as killed:
        killed.setattr(postgresql_switch.Switch, "drop", lambda *_given: None)
        steps("rehearse")
    assert databases.ask(databases.new, left) == [(1,)]
    steps("rehearse", "absent")
    assert databases.ask(databases.new, left) == [(0,)]
    assert databases.ask(databases.old, "SELECT count(*) FROM pg_subscription") == [(0,)]


def test_what_a_switch_would_meet_is_told_before(steps: Steps) -> None:
    with connect(steps.databases.old.login()) as other:
        other.execute("BEGIN")
        other.execute("SELECT 1")
        (said,) = migration_postgresql.look_ahead(steps.given("switch"))["says"]
    assert said.startswith("The new server is replicating. The longest transaction")
    (said,) = migration_postgresql.look_ahead(steps.given("switch", "absent"))["says"]
    assert "the new server rejects writes already" in said


def test_a_way_back_that_cannot_be_made_is_known_before_the_switch(
    steps: Steps, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert steps("rehearse")["done"]
    nowhere = conninfo(host="127.0.0.1", port=1, dbname="postgres")
    monkeypatch.setattr(Side, "reached_by_other", lambda *_given: nowhere)
    for step in ("rehearse", "switch"):
        with pytest.raises(driver.Error, match="could not connect to the publisher"):
            steps(step)
    assert steps.databases.ask(steps.databases.new, "SELECT count(*) FROM pg_replication_slots") == [(0,)]


def test_writes_go_on_at_the_old_side_when_the_pause_takes_too_long(
    steps: Steps, client: Ledger, monkeypatch: pytest.MonkeyPatch
) -> None:
    databases = steps.databases
    monkeypatch.setattr(postgresql_switch, "TRIES", 1)
    with connect(databases.new.login()) as other:
        other.execute("BEGIN")
        other.execute("LOCK TABLE teams IN ROW EXCLUSIVE MODE")  # the new side can't be opened meanwhile
        with pytest.raises(Stopped, match="Nothing was changed"):
            steps("switch")
    client.wait_for(1)
    # Nothing is left that would keep the log.
    assert databases.ask(databases.new, "SELECT count(*) FROM pg_replication_slots") == [(0,)]


def test_the_cutover_fails_if_the_last_write_is_not_replicated(steps: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    databases, turn = steps.databases, postgresql_switch.Switch.turn
    streaming = "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'"

    def without_replication(switch: Any, source: Any, target: Any) -> None:
        target.run(f"ALTER SUBSCRIPTION {switch.now.name} DISABLE")
        try:
            assert eventually(lambda: not databases.ask(databases.old, streaming))
            run_each(databases, "INSERT INTO teams (name) VALUES ('last')")
            turn(switch, source, target)
        except Stopped:
            target.run(f"ALTER SUBSCRIPTION {switch.now.name} ENABLE")
            raise

    monkeypatch.setattr(postgresql_switch.Switch, "turn", without_replication)
    with pytest.raises(Stopped, match="last changes were not replicated"):
        steps("switch")
    assert eventually(lambda: databases.ask(databases.new, "SELECT 1 FROM teams WHERE name = 'last'"))


def test_a_run_that_is_killed_in_the_pause_leaves_the_old_side_writing(steps: Steps, client: Ledger) -> None:
    databases = steps.databases
    leave_gate(steps)
    with connect(databases.old.login()) as other:
        other.execute("BEGIN")
        other.execute("UPDATE teams SET name = name")  # the pause has to wait for it
        run = ModuleProcess("migration_postgresql", steps.given("switch", pause_seconds=30))
        assert eventually(lambda: databases.ask(databases.old, WAITING))
        run.kill()
        other.execute("ROLLBACK")
    client.wait_for(1)
    assert steps("switch")["evidence"]["writes"] == "new"
    assert steps("switch", "absent")["evidence"]["writes"] == "old"
    client.stop()
    assert verdict_of(databases, client) == GOOD


def test_a_run_that_is_killed_between_the_commits_is_continued(
    steps: Steps, client: Ledger, monkeypatch: pytest.MonkeyPatch
) -> None:
    databases = steps.databases
    exchange = postgresql_switch.Switch.exchange

    def killed(self: Any, hold: Any, target: Any, tables: Any) -> None:
        run = target.run

        def until_commit(statement: str) -> int:
            if statement == "COMMIT":
                raise KeyboardInterrupt
            return run(statement)

        target.run = until_commit
        exchange(self, hold, target, tables)

    with monkeypatch.context() as patched:
        patched.setattr(postgresql_switch.Switch, "exchange", killed)
        with pytest.raises(KeyboardInterrupt):
            steps("switch")
    assert steps("switch")["evidence"]["writes"] == "new"
    client.wait_for(1)
    steps("compare")
    assert steps("switch", "absent")["evidence"]["writes"] == "old"
    client.stop()
    assert verdict_of(databases, client) == GOOD


@pytest.mark.skipif(not PGBOUNCER, reason="PgBouncer isn't installed")
def test_behind_pgbouncer_no_transaction_fails(steps: Steps) -> None:
    databases = steps.databases
    pooler = Pooler(databases)
    client = Ledger(databases, "pooled", pooler.port)
    poolers = [{"host": "127.0.0.1", "port": pooler.port, "user": "pgbouncer", "password": "", "database": "postgres"}]

    try:
        eventually(lambda: databases.client(pooler.port).close() or True)
        client.start()
        client.wait_for(11)
        for state, former, side in (
            ("present", databases.old, databases.new),
            ("absent", databases.new, databases.old),
        ):
            text = pooler.file.read_text()
            pooler.file.write_text(text.replace(pooler.leads_to(former), pooler.leads_to(side)))
            assert steps("switch", state, poolers=poolers)["done"]
            client.wait_for(11)
        # Whom a killed run holds goes on, too.
        leave_gate(steps)
        with connect(databases.old.login()) as other:
            other.execute("BEGIN")
            other.execute("UPDATE teams SET name = name")
            run = ModuleProcess("migration_postgresql", steps.given("switch", pause_seconds=30, poolers=poolers))
            assert eventually(lambda: databases.ask(databases.old, WAITING))
            run.kill()
            other.execute("ROLLBACK")
        client.wait_for(11)
    finally:
        client.stop()
        pooler.stop()
    assert client.errors == []
    assert verdict_of(databases, client) == GOOD


LEFT = """
SELECT (SELECT count(*) FROM pg_publication), (SELECT count(*) FROM pg_subscription), (SELECT count(*) FROM pg_replication_slots),
       (SELECT count(*) FROM pg_trigger WHERE NOT tgisinternal), (SELECT count(*) FROM pg_db_role_setting),
       (SELECT count(*) FROM pg_namespace WHERE nspname = 'sutazai_migration'),
       (SELECT count(*) FROM pg_class WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace AND relreplident <> 'd')"""


def test_nothing_is_left_of_a_move_that_is_undone_and_one_that_is_over_keeps_the_new_side(steps: Steps) -> None:
    """The last one, as there is no way back from it."""
    databases = steps.databases
    assert steps("switch", "absent")["done"]  # a killed run may have prepared it
    login = f"host=127.0.0.1 port={databases.new.port} user=application dbname=postgres"
    with psycopg.connect(login, autocommit=True) as pooled:
        assert pooled.execute("SHOW transaction_read_only").fetchone() == ("on",)
        for step in ("copy", "publish"):
            assert steps(step, "absent")["done"]
        with pytest.raises(psycopg.OperationalError):  # it would never write again
            pooled.execute("SELECT 1")
    for side in (databases.old, databases.new):
        assert databases.ask(side, LEFT) == [(0,) * 7]
    assert databases.ask(databases.new, "SELECT count(*) FROM agent_data") == [(0,)]
    for step in ("publish", "copy", "switch", "retire"):
        assert steps(step)["done"]
    assert databases.ask(databases.new, LEFT) == [(0,) * 7]
    assert databases.ask(databases.new, "SELECT count(*) >= 3000 FROM agent_data") == [(True,)]
    for write in (
        "INSERT INTO {} DEFAULT VALUES",
        "UPDATE {} SET id = DEFAULT",
        "DELETE FROM {}",
        "TRUNCATE {} CASCADE",
    ):
        with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
            databases.ask(databases.old, write.format("agent_data"))


def verdict_of(databases: Databases, client: Ledger) -> dict[str, int]:
    """Of this client alone: rows of others were never sent by it."""
    found = verdict(databases, databases.old, [client])
    others = databases.ask(
        databases.old,
        f"SELECT count(*) FROM agent_data WHERE data->>'key' NOT LIKE 'old-%' AND data->>'key' NOT LIKE '{client.writer}-%'",
    )
    return {**found, "never_sent": found["never_sent"] - others[0][0]}
