"""playbooks/migrate/ between two real databases, with the state in a real Consul, under clients that write down what they were promised."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import ConsulApi

from tests.integration import consul_server
from tests.integration.migration_ledger import GOOD, PGBOUNCER, Databases, Ledger, Pooler, verdict
from tests.integration.modules import ROOT, run_ansible, run_module
from tests.integration.postgresql_server import installed
from tests.integration.redis_servers import certificates
from tests.integration.waiting import eventually

pytestmark = [
    pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed"),
    pytest.mark.skipif(not consul_server.BINARY, reason="there is no Consul (CONSUL_BIN)"),
]
TOKEN = "11111111-2222-3333-4444-555555555555"


class Move:
    """The old and the new platform, and their inventories."""

    def __init__(self, directory: Path, consul: str, databases: Databases) -> None:
        self.directory, self.databases = directory, databases
        certificates(directory)  # for two days
        here = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "platform_address": "127.0.0.1",
        }
        platform = {
            "consul_servers": {"hosts": {"new-1": here}},
            "postgresql": {"hosts": {"new-1": {}}},
            "all": {
                "vars": {
                    "platform_state_directory": str(directory),
                    "platform_consul_management_token": TOKEN,
                    "platform_postgresql_port": databases.new.port,
                    "platform_tls_ca_file": "",
                    "platform_tls_cert_file": str(directory / "host.crt"),
                    "patroni_superuser_password": "unused-here",
                    "migration_consul_url": consul,
                    "ansible_python_interpreter": sys.executable,
                }
            },
        }
        old = {
            "ansible_host": "127.0.0.1",
            "migration_postgresql_port": databases.old.port,
            "migration_postgresql_database": "postgres",
            "migration_postgresql_password": "unused-there",
            "migration_parallel_days": 1,
        }
        groups = {"legacy_postgresql": {"hosts": {"old-1": old}}}
        self.pooler = Pooler(databases) if PGBOUNCER else None
        if self.pooler:
            pooler = {
                **here,
                "ansible_host": "127.0.0.1",
                "migration_pgbouncer_port": self.pooler.port,
                "migration_pgbouncer_file": str(self.pooler.file),
                "migration_pgbouncer_old": self.pooler.leads_to(databases.old),
                "migration_pgbouncer_new": self.pooler.leads_to(databases.new),
            }
            groups["legacy_pgbouncer"] = {"hosts": {"pooler-1": pooler}}
        legacy = {"legacy": {"children": groups}}
        for name, content in (("platform", platform), ("legacy", legacy)):
            (directory / f"{name}.json").write_text(json.dumps(content))

    def arguments(self, playbook: str, *options: str, **variables: object) -> list[str]:
        inventories = [f"--inventory={self.directory / name}.json" for name in ("platform", "legacy")]
        given = json.dumps({"migration_operator": "first", **variables})
        return [*inventories, f"--extra-vars={given}", *options, f"playbooks/migrate/{playbook}.yml"]

    def kill(self, playbook: str, step: str) -> None:
        """Kills a run when it has recorded the step's start."""
        command = [Path(sys.executable).with_name("ansible-playbook"), *self.arguments(playbook)]
        environment = os.environ | {"ANSIBLE_DISPLAY_SKIPPED_HOSTS": "1", "PYTHONUNBUFFERED": "1"}
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        with subprocess.Popen(command, cwd=ROOT, env=environment, text=True, **pipes) as run:
            assert any(f"Run step {step}" in line for line in run.stdout)
            run.kill()

    def run(self, playbook: str, *options: str, **variables: object) -> tuple[int, str]:
        done = run_ansible("ansible-playbook", *self.arguments(playbook, *options, **variables))
        assert "unused-here" not in done.stdout
        assert "unused-there" not in done.stdout
        return done.returncode, done.stdout + done.stderr

    def stalled(self) -> str:
        """The message of the check behind the alert MigrationReplicationStalled."""
        script = ROOT / "playbooks/parts/migrate/tasks/watch/postgresql.sh"
        done = subprocess.run(
            ["sh", script, "127.0.0.1", str(self.databases.new.port), "postgres"],
            capture_output=True,
            text=True,
            check=False,
        )
        assert bool(done.returncode) == bool(done.stderr)
        return done.stderr


@pytest.fixture(scope="module")
def consul(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulApi]:
    with consul_server.running(tmp_path_factory.mktemp("consul"), TOKEN) as address:
        store = ConsulApi({"url": address, "token": TOKEN})
        eventually(lambda: store.put("/v1/kv/ready", 1).ok)  # its ACL system begins last
        yield store


@pytest.fixture
def move(tmp_path: Path, consul: ConsulApi) -> Iterator[Move]:
    databases = Databases(installed()[-1])
    found = None
    try:
        found = Move(tmp_path, consul.url, databases)
        yield found
    finally:
        if found and found.pooler:
            found.pooler.stop()
        databases.stop()


def test_one_operator_at_a_time_and_one_phase_after_the_other(consul: ConsulApi) -> None:
    plan = [{"id": "a.copy", "phase": 1}, {"id": "a.switch", "phase": 3}]

    def state(operator: str, action: str, check: bool = False, **more: object) -> dict:
        given = {
            "url": consul.url,
            "token": TOKEN,
            "prefix": "tried",
            "plan": plan,
            "operator": operator,
            "action": action,
        }
        return run_module("migration_state", {**given, **more}, check)

    assert "a.copy" in state("ann", "open", phase=3)["msg"]
    first = state("ann", "open", phase=1)
    assert [step["id"] for step in first["due"]] == ["a.copy"]
    assert "ann has held the migration lock since" in state("bob", "open", phase=1)["msg"]
    assert not state("bob", "open", phase=1, check=True).get("failed")  # the plan may be looked at
    second = state("bob", "open", phase=1, take_over=True)
    assert (
        "bob has held the migration lock since" in state("ann", "begin", step="a.copy", session=first["session"])["msg"]
    )
    for action in ("begin", "finish"):
        assert not state("bob", action, step="a.copy", session=second["session"]).get("failed")
    closed = state("bob", "close", session=second["session"])
    assert closed["trail_problems"] == []
    assert [json.loads(line)["event"] for line in closed["trail"]] == ["opened", "opened", "begun", "finished"]
    assert json.loads(closed["trail"][1])["taken_over_from"] == "ann"
    assert [step["id"] for step in state("ann", "open", phase=3, check=True)["due"]] == ["a.switch"]
    assert consul.put("/v1/kv/tried/trail/000002", {"before": ""}).data is True
    assert state("ann", "look")["trail_problems"]


def test_changed_inputs_do_not_count_as_finished(consul: ConsulApi) -> None:
    plan = [{"id": "a.copy", "phase": 1}, {"id": "b.copy", "phase": 1}, {"id": "a.end", "phase": 4}]

    def state(action: str, check: bool = False, **more: object) -> dict:
        given = {"url": consul.url, "token": TOKEN, "prefix": "changed", "plan": plan, "action": action}
        return run_module("migration_state", {**given, **more}, check)

    session = state("open", phase=1, inputs={"a": {"database": "first"}, "b": {}})["session"]
    assert [step["id"] for step in state("open", True, phase=1, only=["a"])["due"]] == ["a.copy"]
    assert "would skip a.copy" in state("open", True, phase=1, only=["b"])["msg"]
    for step in ("a.copy", "b.copy"):
        state("finish", step=step, session=session)
    other = {"phase": 1, "inputs": {"a": {"database": "second"}, "b": {}}, "accept_changed_inputs": True}
    assert "migration of b has started" in state("open", True, phase=1, back=True, plan=plan[:1])["msg"]
    session = state("open", take_over=True, **other)["session"]
    # The run that accepted the inputs has ended before its first step.
    assert [step["id"] for step in state("open", True, phase=1, inputs=other["inputs"])["due"]] == ["a.copy"]
    for step in ("a.copy", "a.end"):
        state("finish", step=step, session=session)
    other["inputs"] = {"a": {"database": "third"}}
    assert "this migration is finished" in state("open", True, **other)["msg"]


def test_a_company_moves_over_and_back_while_clients_write(move: Move) -> None:
    databases = move.databases
    # One knows both databases, the other one its PgBouncer, if there is one here.
    clients = [Ledger(databases, "direct"), Ledger(databases, "pooled", move.pooler.port if move.pooler else 0)]
    for client in clients:
        client.start()
    try:
        code, said = move.run("phase1_prepare", "--check", migration_parallel_days="14")
        assert code != 0
        assert f"expire within migration_parallel_days (14): {move.directory}/host.crt on new-1" in said
        code, said = move.run("phase1_prepare", "--check")
        assert code == 0, said[-4000:]
        assert "4 tables (0 MiB) can be migrated" in said
        assert databases.ask(databases.old, "SELECT count(*) FROM pg_publication") == [(0,)]
        databases.ask(databases.old, "CREATE DATABASE kong")
        code, said = move.run("phase1_prepare")
        assert code != 0
        assert (
            "| postgresql | database | kong |"
            in (move.directory / "migration-report.md").read_text().split("## Left")[0]
        )
        assert databases.ask(databases.old, "SELECT count(*) FROM pg_publication") == [(0,)]
        databases.ask(databases.old, "DROP DATABASE kong")
        move.kill("phase1_prepare", "postgresql.copy")
        code, said = move.run("phase1_prepare", migration_operator="second")
        assert code != 0
        assert "migration_take_over" in said, said[-4000:]
        for playbook in ("phase1_prepare", "phase2_services", "phase3_cutover"):
            code, said = move.run(playbook, migration_take_over=playbook == "phase1_prepare")
            assert code == 0, said[-4000:]
            assert playbook == "phase3_cutover" or "to the old server can be set up" in said
            eventually(lambda: move.stalled() == "", 30)
        for side in (databases.old, databases.new):
            databases.ask(side, "CREATE TABLE invoices (id int PRIMARY KEY)")
        databases.ask(databases.new, "INSERT INTO invoices VALUES (7)")
        code, said = move.run("rollback")
        assert code != 0
        assert "migrate.release" in said
        code, said = move.run("release")
        assert code == 0, said[-4000:]
        assert databases.ask(databases.old, "SELECT id FROM invoices") == [(7,)]
        ((subscription,),) = databases.ask(databases.old, "SELECT subname FROM pg_subscription")
        databases.ask(databases.old, f"ALTER SUBSCRIPTION {subscription} DISABLE")
        eventually(lambda: "The old server does not receive the changes of the database postgres" in move.stalled(), 30)
        code, said = move.run("force_rollback")
        assert code != 0
        assert "Nothing was changed" in said, said[-4000:]
        gateway = move.directory / "gateway.json"
        gateway.write_text(json.dumps({"legacy_gateway": {"hosts": {"old-1": {"ansible_connection": "local"}}}}))
        code, said = move.run(
            "force_rollback",
            f"--inventory={gateway}",
            migration_force_confirm=True,
            migration_postgresql_database="missing",
        )
        assert code != 0
        assert "postgresql was not rolled back" in said, said[-4000:]
        assert "No other component was rolled back" in said
        assert "traffic weight" not in said
        databases.ask(databases.old, f"ALTER SUBSCRIPTION {subscription} ENABLE")
        promised = [len(client.acknowledged) for client in clients]
        code, said = move.run("finish")
        assert code != 0
        assert "The old platform must keep running for 1 days after phase 3" in said
        code, said = move.run("rollback", migration_back_to=0)
        assert code == 0, said[-4000:]
    finally:
        for client in clients:
            client.stop()
    assert all(len(client.acknowledged) > before for client, before in zip(clients, promised))
    assert verdict(databases, databases.old, clients) == GOOD
    assert not move.pooler or clients[1].errors == []
    left = "SELECT (SELECT count(*) FROM pg_publication) + (SELECT count(*) FROM pg_subscription) + (SELECT count(*) FROM pg_replication_slots)"
    for side in (databases.old, databases.new):
        assert databases.ask(
            side, f"{left} + (SELECT count(*) FROM pg_namespace WHERE nspname = 'sutazai_migration')"
        ) == [(0,)]
    trail = [json.loads(line) for line in (move.directory / "migration-trail.jsonl").read_text().splitlines()]
    assert [(line["event"], line["step"]) for line in trail if "step" in line][-11:] == [
        ("begun", "postgresql.switch"),
        ("finished", "postgresql.switch"),
        *((event, "postgresql.confirm") for event in ("begun", "finished", "undone")),
        *(("undone", f"postgresql.{step}") for step in ("switch", "rehearse", "compare", "copy", "publish", "examine")),
    ]
    # The proof that the ledger would notice.
    databases.ask(databases.old, "DELETE FROM agent_data WHERE data->>'key' = 'old-77'")
    assert verdict(databases, databases.old, clients) == {**GOOD, "lost": 1}
