"""Runs `site` under load on a three-host lab that an earlier release installed, and restores that release's backups.

upgrade_three_hosts.py prepares the lab and runs this file. The tests depend on their order.
"""

from __future__ import annotations

import dataclasses
import json
import time
import uuid
from datetime import UTC, datetime

import pytest

from tests.e2e.ledger import Store
from tests.e2e.small_lab import LAB, REDIS, clients, leader, play, wait_until_healthy
from tests.e2e.under_load import application_data

BACKUP_UNITS = {
    "consul_servers": "consul-snapshot",
    "rabbitmq": "rabbitmq-backup",
    "redis": "redis-backup",
    "backup": "pgbackrest-backup@full",
}


@dataclasses.dataclass(frozen=True)
class Saved:
    text: str  # is in every store
    stores: list[str]  # of the applications
    moment: datetime  # after the backups


def consul(platform, command: str) -> str:
    token = platform.secret("platform_consul_management_token")
    return platform.group("consul_servers")[0].run(f'CONSUL_HTTP_TOKEN="$(cat)" consul kv {command}', token).strip()


def on_master(platform, command: str) -> str:
    return platform.nodes[leader("Redis")].run(f"{REDIS} {command}").strip()


@pytest.fixture(scope="module")
def saved(platform) -> Saved:
    """Has the earlier release's units back up a new text in each store."""
    text = uuid.uuid4().hex
    stores = list(application_data(platform, text))
    assert stores
    consul(platform, f"put {text} 1")
    platform.group("rabbitmq")[0].run(f"rabbitmqctl --quiet add_vhost {text}")
    on_master(platform, f"set {text} 1")
    for group, unit in BACKUP_UNITS.items():
        for node in platform.group(group):
            node.run(f"systemctl start {unit}.service")
    for node in platform.nodes.values():
        node.run("systemctl start sutazai-offsite-upload.service", seconds=900)
    time.sleep(1)
    return Saved(text, stores, datetime.now(UTC))


def test_the_upgrade_fails_no_request_and_keeps_the_data(platform, saved):
    def visit(number: int) -> None:
        ledger.twice(lambda: edge.require(("GET", "POST")[number % 2], "/apps/shop/api/"))

    ledger = clients(timeout_seconds=60, memory=platform.has_memory)
    edge = dataclasses.replace(ledger.edge, timeout_seconds=20)
    ledger.stores["app pages"] = Store(visit, lambda numbers: numbers, 2, clients=4)
    with ledger:
        ledger.wait_for_service()
        play("site.yml")
        ledger.wait_for_service()
    print(f"\nupgrade: {ledger.figures()}")
    assert ledger.losses() == {}
    assert [store for store, seen in application_data(platform, "later").items() if saved.text in seen] == saved.stores
    wait_until_healthy()
    assert ledger.failed == []


def restore(playbook: str, component: str, **options: str) -> None:
    play(f"{playbook}.yml", "-e", json.dumps({"restore_component": component, "restore_replace_data": True, **options}))


def test_the_earlier_backups_of_redis_and_rabbitmq_restore(platform, saved):
    node, before = platform.group("rabbitmq")[0], f"{saved.moment:%Y%m%dT%H%M%SZ}"
    for playbook in ("restore", "restore_from_bucket"):
        node.run(f"rabbitmqctl --quiet delete_vhost {saved.text}")
        assert on_master(platform, f"del {saved.text}") == "1"
        restore(playbook, "redis", restore_from=before)
        restore(playbook, "rabbitmq", restore_from=before)
        assert on_master(platform, f"get {saved.text}") == "1"
        assert saved.text in node.run("rabbitmqctl --quiet list_vhosts")


def test_the_earlier_backup_of_postgresql_restores(platform, saved):
    restore("restore", "postgresql", restore_target_time=f"{saved.moment:%F %T}+00:00")
    play("database.yml")
    found = application_data(platform, "restored")
    databases = [set(seen) for store, seen in found.items() if store.endswith("psycopg_client")]
    assert databases and all(saved.text in seen and "later" not in seen for seen in databases)
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
    assert ledger.losses() == {}


def test_the_earlier_snapshot_of_consul_restores(platform, saved):
    member = platform.group("postgresql")[0]
    consul(platform, f"delete {saved.text}")
    member.run("patronictl -c /etc/patroni/config.yml pause --wait")
    restore("restore", "consul", restore_from=f"{saved.moment:%Y%m%dT%H%M%SZ}")
    member.run("patronictl -c /etc/patroni/config.yml resume")
    play("site.yml")
    assert consul(platform, f"get {saved.text}") == "1"
    wait_until_healthy()


def test_the_drill_reads_the_earlier_repositories(platform):
    report = LAB.project / "drill.json"
    play("backup.yml")
    play("restore_drill.yml", "-e", f"drill_report_file={report}")
    stores = {row["store"] for row in json.loads(report.read_text())}
    assert stores >= {"consul", "rabbitmq", "redis", "postgresql", "applications", "controller"}
