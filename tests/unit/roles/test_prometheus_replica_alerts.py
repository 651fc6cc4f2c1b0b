"""Alerts about missing replicas are installed only where the inventory has replicas."""

from __future__ import annotations

import pytest
import yaml

from tests.unit.roles.rendering import Role

ALERTS = {"postgresql": "PostgreSQLHasNoSynchronousReplica", "redis": "RedisMasterHasNoReplica"}


def alerts(**groups: list[str]) -> set[str]:
    files = Role("prometheus", {"groups": groups, "platform_address": "10.0.0.1"}).value("__prometheus_rule_files")
    rules = [
        rule for file in files for group in yaml.safe_load(str(file["content"]))["groups"] for rule in group["rules"]
    ]
    return {rule["alert"] for rule in rules if "alert" in rule}


@pytest.mark.parametrize("group", ALERTS)
def test_a_group_of_one_host_loses_only_its_replica_alert(group: str) -> None:
    replicated = {name: ["a", "b", "c"] for name in ALERTS}
    assert alerts(**replicated) - alerts(**{**replicated, group: ["a"]}) == {ALERTS[group]}


def test_a_platform_without_agent_hosts_misses_no_agent() -> None:
    assert alerts(agents=["a"]) - alerts() == {"NoAgent"}


def test_the_latency_objective_selects_the_bucket() -> None:
    role = Role("prometheus", {"groups": {}, "platform_address": "10.0.0.1"}, prometheus_latency_objective_seconds=5)
    (rules,) = [
        file["content"] for file in role.value("__prometheus_rule_files") if file["path"].endswith("latency.yml")
    ]
    assert 'le="5.0"' in rules
    assert 'le="120.0"' not in rules
