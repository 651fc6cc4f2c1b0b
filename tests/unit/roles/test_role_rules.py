"""Inventory preflight rejects an invalid value for each rule that needs no facts, with that rule's own message."""

from __future__ import annotations

import functools
from pathlib import Path
from typing import Any

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory
from ansible_collections.sutazai.platform.plugins.plugin_utils import role_rules
from ansible_collections.sutazai.platform.plugins.plugin_utils.inventory_rules import InventoryRules

from tests.unit.plugins.module_utils.preflight import test_preflight_messages as inventories
from tests.unit.roles.rendering import ROLES, Role
from tests.unit.roles.role_checks import errors

LOADER = DataLoader()
TABLE = LOADER.load_from_file(str(Path(__file__).with_name("invalid_settings.yml")), trusted_as_template=True)
SECRETS = ("a-secret-of-20-bytes", "s3cr3t", "top-secret")
CLUSTERS = (
    "all",
    "consul_servers",
    "rabbitmq",
    "redis",
    "postgresql",
    "backup",
    "qdrant",
    "load_balancers",
    "gateways",
)
GROUPS = {
    **{group: ["a", "b", "c"] for group in CLUSTERS},
    **{group: ["a"] for group in ("agents", "swarm_managers", "monitoring", "tracing", "neo4j", "logs", "fabio")},
}
SHARED = {"platform_vip": "192.0.2.100", "platform_subnet": "192.0.2.0/24", "gateway_routes": inventories.ROUTES}
FACTS = {"memtotal_mb": 8192, "mounts": [{"mount": "/", "size_total": 2**40}], "default_ipv4": {"interface": "eth0"}}


def hostvars(changed: dict[str, Any]) -> HostVars:
    manager = InventoryManager(LOADER, sources=["a,b,c"])
    manager.add_group("redis")
    manager.add_host("a", "redis")
    for number, (name, host) in enumerate(manager.hosts.items(), 1):
        host.vars.update({**SHARED, "platform_address": f"192.0.2.{number}", **changed.get(name, {})})
    return HostVars(manager, VariableManager(LOADER, manager), LOADER)


@functools.cache
def unchanged() -> dict[str, Any]:
    hosts = hostvars({})
    return {**hosts.raw_get("a"), "hostvars": hosts, "groups": GROUPS, "ansible_facts": {}}


def variables(role: str, changed: dict[str, Any]) -> dict[str, Any]:
    given = {**unchanged(), **TABLE[role].get("valid", {}), **changed}
    if "hostvars" in changed:
        given["hostvars"] = hostvars(changed["hostvars"])
    if "groups" in changed:
        given["groups"] = GROUPS | changed["groups"]
    return given


@pytest.mark.parametrize("role", sorted(path.parts[-3] for path in ROLES.glob("*/meta/rules.yml")))
def test_each_rule_rejects_an_invalid_value(role: str) -> None:
    rules, _private = role_rules.read(ROLES / role, LOADER)
    assert {rule.needs for rule in rules} <= {"", "facts", "results"}
    untested = {rule for rule in rules if not rule.needs}
    preflight = InventoryRules(Inventory(groups=GROUPS, roles={role: inventories.roles()[0][role]}), LOADER)
    for changed, *expected in [[{}], *TABLE[role]["invalid"]]:
        preflight.findings.clear()
        preflight.check(Host("a", roles=(role,), raw=changed), variables(role, changed))
        messages = [problem.what for problem in preflight.problems([])]
        assert len(messages) == len(expected), (changed, messages)
        assert all(part in message for part, message in zip(expected, messages, strict=True)), messages
        assert not any(secret in message for secret in SECRETS for message in messages)
        untested -= {found.rule for found in preflight.findings if found.problem.what in messages}
    assert [rule.expression for rule in untested] == [], "Add a case to invalid_settings.yml."
    for changed, part in TABLE[role].get("running", []):
        (message,) = errors(Role(role, variables(role, {"ansible_facts": FACTS, **changed})))
        assert part in message


@pytest.mark.parametrize("holds", ["{{ missing > 0 }}", "{{ missing }}", "{{ 'text' }}", "{{ 1 }}", "{{ 1 + }}"])
def test_a_rule_that_cannot_be_evaluated_fails(holds: str) -> None:
    good, bad = (role_rules.Rule(trust_as_template(text), "") for text in ("{{ true }}", holds))
    found = role_rules.failures([good, bad], Templar(LOADER))
    assert list(found) == [bad] and "cannot be evaluated" in found[bad].message


def test_preflight_uses_host_variables_and_the_values_that_roles_pass(tmp_path: Path) -> None:
    files = inventories.sound()
    inventories.add("fabio", fabio_1="10.20.0.91", fabio_2="10.20.0.92")(files)
    files.groups["fabio"]["fabio-1"]["seconds"] = 5
    files.groups["fabio"]["fabio-2"] |= {"seconds": 0, "fabio_service": "Router"}
    files.variables |= {
        "fabio_drain_seconds": "{{ seconds | default(5) }}",
        "fabio_open_files_limit": "{{ ansible_facts['memtotal_mb'] * 64 }}",  # left to the role
        "consul_gossip_key": "short",  # reported once, although a rule about secrets rejects it too
    }
    files.write(tmp_path)
    problems, _warnings = inventories.collector_of(tmp_path).examine()[1:3]
    assert [problem.where.split()[1] for problem in problems] == [
        "consul_gossip_key",
        "fabio_drain_seconds",
        "fabio_service",
    ]
    assert [problem.hosts for problem in problems[1:]] == [("fabio-2",)] * 2


def test_further_workers_are_checked_without_reading_all_model_hosts(monkeypatch: pytest.MonkeyPatch) -> None:
    reads, original, workers = [], HostVars.raw_get, list("uvwxyz")
    shared = variables("celery", {"groups": {"agents": workers, "ollama": ["b", "c"]}, "celery_inference_model": "a"})
    shared["celery_inference_backend"] = "http"
    monkeypatch.setattr(HostVars, "raw_get", lambda self, name: reads.append(name) or original(self, name))
    preflight = InventoryRules(Inventory(groups=GROUPS, roles={"celery": inventories.roles()[0]["celery"]}), LOADER)
    for name in (*workers, "stranger"):
        reads.clear()
        own = {"inventory_hostname": name, "platform_address": f"{name}.example.com"}
        preflight.check(Host(name, roles=("celery",)), shared | own)
    assert reads == [] and {found.problem.hosts for found in preflight.findings} == {("stranger",)}


@pytest.mark.parametrize("line", ["patroni_synchronous_mode: on", "firewall_operators: [10.0.0.0/33]"])
@pytest.mark.parametrize("file", ["group_vars/all/other.yml", "group_vars/postgresql.yml"])
def test_a_problem_names_the_file_that_overrides_a_valid_value(tmp_path: Path, file: str, line: str) -> None:
    files = inventories.sound()
    files.variables |= {"patroni_synchronous_mode": "on", "firewall_operators": []}
    files.extra[file] = line
    files.write(tmp_path)
    (problem,) = inventories.collector_of(tmp_path).examine()[1]
    assert f"{file}:1" in problem.where


@pytest.mark.parametrize("fact", ["ansible_facts['eth1'].ipv4.address", "ansible_facts.eth1 | string"])
def test_a_firewall_setting_that_needs_facts_is_left_to_the_role(tmp_path: Path, fact: str) -> None:
    files = inventories.sound()
    files.variables["firewall_operators"] = [f"{{{{ {fact} }}}}"]
    files.write(tmp_path)
    assert inventories.collector_of(tmp_path).examine()[1] == []


def test_the_collector_sends_to_each_jaegers_port() -> None:
    role = Role("otel_collector", variables("otel_collector", {"hostvars": {"a": {"jaeger_port": 16687}}}))
    assert role.value("otel_collector_destinations") == ["https://192.0.2.1:16687"]
