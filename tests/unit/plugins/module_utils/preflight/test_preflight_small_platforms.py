"""Platforms on one host and on three shared hosts."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from tests.unit.plugins.module_utils.preflight.test_preflight_messages import (
    ROUTES,
    SENTINEL_MODE,
    Files,
    also,
    collector_of,
    keep,
    load_balancers,
    run,
    sound,
    watching,
    workers,
)

PROBE_KEY = "m1k7Qm2XvT9pLzR4bWc8Nf5HsYd3a6Ju"
GROUPS = (
    *("consul_servers", "rabbitmq", "redis", "postgresql", "backup", "load_balancers", "gateways", "fabio"),
    *("registry", "swarm_managers", "agents", "ollama", "monitoring"),
)


def shared(count: int, **variables: Any) -> Files:
    """Every group on the same hosts, monitoring on at most two."""
    files = sound()
    workers()(files)
    watching("monitoring")(files)
    hosts = {f"node-{number}": {"platform_address": f"10.20.0.{number}"} for number in range(1, count + 1)}
    files.groups = {group: dict(hosts) for group in GROUPS}
    keep("monitoring", 2)(files)
    files.variables |= SENTINEL_MODE | {
        "gateway_engine": "envoy_gateway",
        "gateway_routes": {
            **ROUTES,
            "consumers": [
                {"name": "app", "keys": ["k1k7Qm2XvT9pLzR4bWc8Nf5HsYd3a6Ju"]},
                {"name": "monitoring", "keys": [PROBE_KEY]},
            ],
        },
        "prometheus_probe_key": PROBE_KEY,
        "ollama_models": [
            {"name": "small", "file": "small.gguf", "url": "https://models.test/small.gguf", "sha256": "0" * 64}
        ],
        "registry_password": "r1k7Qm2XvT9pLzR4bWc8Nf5HsYd3",
        "agent_constraints": ["node.labels.sutazai.agents == true"],
        "agent_replicas": 3,
        "agent_reservation_cpus": 0.1,
        "agent_reservation_memory_bytes": 256 * 2**20,
        "swarm_manager_availability": "active",
        **variables,
    }
    return files


def test_a_trial_on_one_host_gets_one_warning(tmp_path: Path) -> None:
    problems, (warning,) = run(shared(1, platform_high_availability=False), tmp_path)
    assert problems == []
    assert warning.what.startswith("The platform is not highly available")


def test_one_host_is_refused_unless_it_is_a_trial(tmp_path: Path) -> None:
    problems, _warnings = run(shared(1), tmp_path)
    assert "set platform_high_availability: false" in problems[0].remedy


def test_a_trial_still_needs_odd_quorums(tmp_path: Path) -> None:
    problems, _warnings = run(shared(2, platform_high_availability=False), tmp_path)
    assert {"group consul_servers", "group rabbitmq", "group redis"} <= {one.where.split(" (")[0] for one in problems}


def test_a_trial_cannot_wait_for_a_standby(tmp_path: Path) -> None:
    files = shared(1, platform_high_availability=False, patroni_synchronous_mode_strict=True)
    files.write(tmp_path)
    problems = collector_of(tmp_path).examine()[1]
    assert any("has no replica" in problem.what for problem in problems)


def test_intended_sharing_gives_no_warning(tmp_path: Path) -> None:
    assert run(shared(3, platform_shared_hosts=True), tmp_path) == ([], [])


def test_sharing_that_is_not_declared_gives_warnings(tmp_path: Path) -> None:
    problems, warnings = run(shared(3), tmp_path)
    assert problems == []
    assert len(warnings) == 5
    assert all("platform_shared_hosts: true" in warning.remedy for warning in warnings)


@pytest.mark.parametrize("value", ["maybe", None, ""])
def test_a_switch_is_true_or_false(value: Any, tmp_path: Path) -> None:
    files = sound()
    files.variables["platform_high_availability"] = value
    (problem,), warnings = run(files, tmp_path)
    assert "must be true or false" in problem.what
    assert warnings == []


def test_a_switch_has_one_value_for_all_hosts(tmp_path: Path) -> None:
    files = sound()
    files.groups["redis"]["redis-1"]["platform_high_availability"] = False
    (problem,), _warnings = run(files, tmp_path)
    assert "is false only on redis-1" in problem.what


def test_backups_may_be_on_two_database_members(tmp_path: Path) -> None:
    files = sound()
    also("backup", "postgresql-1", "postgresql-2")(files)
    assert run(files, tmp_path) == ([], [])


def test_a_redis_cluster_without_replicas_gives_a_warning(tmp_path: Path) -> None:
    files = sound()
    keep("redis", 3)(files)
    files.variables["redis_replicas_per_master"] = 0
    problems, (warning,) = run(files, tmp_path)
    assert problems == []
    assert "holds the only copy" in warning.what


def test_load_balancers_need_no_virtual_address(tmp_path: Path) -> None:
    files = sound()
    load_balancers()(files)
    del files.variables["platform_vip"]
    assert run(files, tmp_path) == ([], [])


@pytest.mark.parametrize(
    ("variables", "expected"), [({}, False), ({"platform_vip": ""}, False), ({"platform_vip": "10.0.0.9"}, True)]
)
def test_keepalived_is_a_role_of_the_host_only_with_a_virtual_address(
    variables: dict[str, str], expected: bool
) -> None:
    groups = {"all": ["lb-1"], "load_balancers": ["lb-1"]}
    templar = Templar(DataLoader(), {"groups": groups, "hostvars": {"lb-1": variables}})
    roles = templar.template(
        trust_as_template("{{ groups | sutazai.platform.roles_with('verify', 'lb-1') | map(attribute='role') }}")
    )
    assert "haproxy" in roles
    assert ("keepalived" in roles) is expected
