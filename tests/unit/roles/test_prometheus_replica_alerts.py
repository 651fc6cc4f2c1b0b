"""Alerts about missing replicas are installed only where the inventory has replicas."""

from __future__ import annotations

import pytest
import yaml

from tests.unit.roles.rendering import Role

ALERTS = {"postgresql": "PostgreSQLHasNoSynchronousReplica", "redis": "RedisMasterHasNoReplica"}


def alerts(settings: dict | None = None, **groups: list[str]) -> set[str]:
    inventory = {"groups": groups, "platform_address": "10.0.0.1", "hostvars": dict.fromkeys("abc", settings or {})}
    files = Role("prometheus", inventory).value("__prometheus_rule_files")
    rules = [
        rule for file in files for group in yaml.safe_load(str(file["content"]))["groups"] for rule in group["rules"]
    ]
    return {rule["alert"] for rule in rules if "alert" in rule}


@pytest.mark.parametrize("group", ALERTS)
def test_a_group_of_one_host_loses_only_its_replica_alert(group: str) -> None:
    replicated = {name: ["a", "b", "c"] for name in ALERTS}
    assert alerts(**replicated) - alerts(**{**replicated, group: ["a"]}) == {ALERTS[group]}


@pytest.mark.parametrize("mode", ["off", False])
def test_asynchronous_replication_misses_no_synchronous_replica(mode: object) -> None:
    members = ["a", "b", "c"]
    asynchronous = alerts({"patroni_synchronous_mode": mode}, postgresql=members)
    assert alerts(postgresql=members) - asynchronous == {ALERTS["postgresql"]}


def test_a_platform_without_agent_hosts_misses_no_agent() -> None:
    assert alerts(agents=["a"]) - alerts() == {"NoAgent"}
