"""What the role neo4j does for a cluster. The edition that has clusters isn't to be had without a licence."""

from __future__ import annotations

import pytest
from ansible.template import Templar

from tests.unit.roles.rendering import Role, by_path
from tests.unit.roles.role_checks import errors

MEMBERS = ["graph-1", "graph-2", "graph-3"]
INVENTORY = {
    "inventory_hostname": "graph-2",
    "ansible_facts": {},
    "groups": {"neo4j": MEMBERS},
    "hostvars": {name: {"platform_address": f"10.20.0.7{name[-1]}"} for name in MEMBERS},
    "platform_address": "10.20.0.72",
    "neo4j_password": "of-those-who-ask",
    "neo4j_artifact_sha256": "0" * 64,
    "neo4j_edition": "enterprise",
    "neo4j_licence": "commercial",
}
ALONE = {"neo4j_members": ["graph-2"], "neo4j_edition": "community", "neo4j_licence": "none"}
PAIR = ALONE | {"neo4j_members": MEMBERS[:2], "neo4j_register_service": True}
VOTES = {"participatingInRaftGroup": True, "leader": "30edc1c4"}


def settings(**variables):
    files = by_path(Role("neo4j", INVENTORY, **variables).value("__neo4j_files"))
    return dict(line.split("=") for line in files["/etc/sutazai/neo4j/neo4j.conf"]["content"].splitlines()[1:])


def test_members_know_each_other_and_let_nobody_in_without_a_certificate():
    found = settings()
    assert found["dbms.cluster.discovery.v2.endpoints"] == "10.20.0.71:6000,10.20.0.72:6000,10.20.0.73:6000"
    assert (found["dbms.ssl.policy.cluster.enabled"], found["dbms.ssl.policy.cluster.client_auth"]) == (
        "true",
        "REQUIRE",
    )
    assert found["server.bolt.advertised_address"] == "10.20.0.72:7687"
    assert found["server.bolt.listen_address"].startswith("127.0.0.1:")


def test_the_community_edition_has_none_of_that_as_it_would_not_start():
    assert not [name for name in settings(**ALONE) if "cluster" in name]
    assert settings(**PAIR) == settings(**ALONE)


@pytest.mark.parametrize(
    ("variables", "passes"),
    [
        ({}, True),
        (ALONE, True),
        ({"neo4j_licence": "none"}, False),
        ({"neo4j_edition": "community"}, False),
        ({"neo4j_members": MEMBERS[:2]}, False),
        (PAIR, True),
        (PAIR | {"neo4j_register_service": False}, False),
        (PAIR | {"neo4j_settings": {"db.tx_log.preallocate": True}}, False),
        (PAIR | {"neo4j_standby_port": 7473}, False),
    ],
)
def test_only_what_the_edition_allows_passes(variables, passes):
    assert (errors(Role("neo4j", INVENTORY, **variables)) == []) is passes


@pytest.mark.parametrize(
    ("answer", "counts"),
    [
        ({"status": 200, "json": {**VOTES, "healthy": True}}, True),
        ({"status": 200, "json": {**VOTES, "isHealthy": True}}, True),
        ({"status": 200, "json": {**VOTES, "healthy": False}}, False),
        ({"status": 200, "json": {**VOTES, "healthy": True, "leader": None}}, False),
        ({"status": 200, "json": {**VOTES, "healthy": True, "participatingInRaftGroup": False}}, False),
        ({"status": -1}, False),
    ],
)
def test_only_a_healthy_member_that_knows_its_leader_counts(answer, counts):
    role = Role("neo4j", INVENTORY)
    (task,) = role.loader.load_from_file(str(role.directory / "tasks/cluster.yml"), trusted_as_template=True)
    assert Templar(role.loader, {"__neo4j_status": answer}).evaluate_conditional(task["block"][0]["until"]) is counts
