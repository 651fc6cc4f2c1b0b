"""What recover.yml plans, announces and refuses."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.sutazai.platform.plugins.filter.recovery_plan import recovery_plan
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import redis
from ansible_collections.sutazai.platform.plugins.modules import recovery_info

BLANK = {"installed": False, "recovering": []}
STANDBY = {"scope": "pg", "primary": False, "timeline": 1, "position": 10, "replayed_at": "12:00", "quorum": 0}
REPLICA = {"master": False, "offset": 1, "server": ["address", "port"], "monitored": False}
FACTS = {
    "application_redis": {"instances": {"shop": REPLICA, "blog": REPLICA}},
    "consul_servers": {"node_id": "id"},
    "rabbitmq": {"major_version": 4, "khepri": False},
    "swarm_managers": {"has_log": True},
    "postgresql": STANDBY | {"leader": "a", "synchronous": ["b"]},
}


def plan(group, members="abc", lost="ab", hosts=None, groups=None, **changes):
    found = {
        name: BLANK if name in lost else {"installed": True, "clusters": {group: FACTS[group] | changes.get(name, {})}}
        for name in {*members, *lost}
    }
    addresses = {name: f"10.0.0.{ord(name)}" for name in found}
    return recovery_plan(found | (hosts or {}), list(lost), {group: list(members), **(groups or {})}, addresses)


def steps(planned):
    return [f"{step['host']} {step['action']}" for step in planned["steps"]]


@pytest.mark.parametrize(
    ("arguments", "problem"),
    [
        ({"hosts": {"a": {"installed": True, "recovering": []}}}, "a still has the platform's files"),
        ({"hosts": {"c": {"unreachable": True}}}, "c is unreachable"),
        ({"hosts": {"c": BLANK}}, "c has no installation"),
        ({"hosts": {"a": {"installed": True, "recovering": ["a"]}}}, "a still has the platform's files"),
        ({"hosts": {"a": {"failed": True, "msg": "no Python"}}}, "Cannot read the state of a: no Python"),
        ({"c": {"error": "timed out"}}, "RabbitMQ: Cannot read the state of c: timed out"),
        ({"c": {"khepri": True}}, "Khepri"),
        ({"groups": {"qdrant": list("abc")}}, "Qdrant has lost its majority"),
    ],
)
def test_refusals(arguments, problem):
    refused = plan("rabbitmq", **arguments)
    assert problem in refused["problem"]
    assert "steps" not in refused


def test_a_cluster_without_survivors_is_created_again_only_if_nothing_else_has_its_state():
    planned = plan("rabbitmq", lost="abc")
    assert (planned["steps"], planned["report"][1]) == ([], "  Lost: ALL its data. Restore a backup afterwards.")
    assert "PostgreSQL: No member survived" in plan("postgresql", lost="abc")["problem"]


def test_a_lost_host_without_a_new_machine_is_named_next_to_the_plan():
    planned = plan("rabbitmq", hosts={"a": {"unreachable": True}})
    assert (planned["unreachable"], planned["code"]) == (["a"], plan("rabbitmq")["code"])


def test_no_quorum_is_forced_again_once_the_installation_has_started():
    planned = plan("consul_servers", hosts={"a": {"installed": True, "recovering": ["b", "a"]}})
    assert (planned["resumed"], planned["steps"]) == (True, [])


def test_all_surviving_consul_servers_get_the_same_peers_before_one_starts():
    planned = plan("consul_servers", "abcde", "abc")
    assert steps(planned) == ["d write_peers", "e write_peers", "d start", "e start", "d forget"]
    assert [peer["address"] for peer in planned["steps"][1]["arguments"]["peers"]] == [
        "10.0.0.100:8300",
        "10.0.0.101:8300",
    ]


@pytest.mark.parametrize("group", ["consul_servers", "swarm_managers"])
def test_a_cluster_with_a_majority_is_not_forced(group):
    planned = plan(group, "abcde", "ab")
    assert (steps(planned), planned["report"][1]) == (["c forget"], "  Lost: nothing.")


def test_a_lost_client_is_removed_too():
    assert plan("consul_servers", lost="z")["steps"][0]["arguments"] == {"nodes": ["z"]}


def test_the_swarm_continues_from_the_first_manager_with_a_raft_log():
    assert steps(plan("swarm_managers", "abcde", "abc", d={"has_log": False})) == ["e force_new_cluster", "e forget"]
    planned = plan("swarm_managers", "abcde", "abc")
    assert steps(planned) == ["d force_new_cluster", "e leave", "d forget"]
    assert "10.0.0.101" in planned["steps"][-1]["arguments"]["addresses"]


def test_the_rabbitmq_node_that_stops_last_starts_first():
    assert steps(plan("rabbitmq", "abcde", "abc"))[:4] == ["e stop", "d stop", "d start", "e start"]


def test_rabbitmq_3_keeps_its_data_while_it_has_a_majority():
    planned = plan("rabbitmq", "abcde", c={"major_version": 3})
    assert planned["steps"] == []
    assert "most of their replicas on a, b" in planned["report"][2]


def test_rabbitmq_3_announces_the_loss_of_all_messages():
    planned = plan("rabbitmq", c={"major_version": 3})
    assert steps(planned) == ["c set_aside"]
    assert "Lost: ALL queued messages" in planned["report"][1]


@pytest.mark.parametrize(
    ("facts", "loses"),
    [
        ({}, True),
        ({"leader": "", "synchronous": []}, True),
        ({"synchronous": ["b", "c"], "quorum": 1}, True),
        ({"synchronous": ["c"]}, False),
        ({"leader": "c"}, False),
    ],
)
def test_postgresql_loses_nothing_only_if_the_survivor_has_every_commit(facts, loses):
    planned = plan("postgresql", c=facts)
    assert steps(planned) == ["c promote"]
    assert planned["report"][1].startswith("  Lost: Transactions" if loses else "  Lost: nothing, unless")
    assert planned["report"][1].endswith("last replayed commit, at 12:00.")


def test_the_most_advanced_postgresql_member_is_promoted_unless_one_leads():
    assert steps(plan("postgresql", "abcd", d={"position": 11})) == ["d promote"]
    assert steps(plan("postgresql", "abcd", c={"timeline": 2}, d={"position": 11})) == ["c promote"]
    assert steps(plan("postgresql", "abcd", c={"primary": True})) == []


def test_the_code_changes_with_the_announced_losses():
    plain, with_backups = plan("postgresql"), plan("postgresql", groups={"backup": ["a", "b"], "registry": ["a", "c"]})
    assert with_backups["report"][2] == "Other data:"
    assert "Lost: PostgreSQL's backups" in with_backups["report"][3] and "the run stops" in with_backups["report"][3]
    assert plain["code"] != with_backups["code"]


@pytest.mark.parametrize(("hosts", "loss"), [("ab", "Neo4j's databases"), ("ac", "Neo4j's writes"), ("c", None)])
def test_the_plan_names_what_neo4j_loses(hosts, loss):
    named = [line for line in plan("postgresql", groups={"neo4j": list(hosts)})["report"] if "Neo4j" in line]
    assert [loss in line for line in named] == ([True] if loss else [])


def test_a_blank_host_that_is_not_listed_as_lost_can_be_inspected(monkeypatch):
    """The plan can then tell the operator to list it."""
    monkeypatch.setattr(redis, "REDIS_IMPORT_ERROR", "No module named 'redis'")
    assert "python3-redis" in recovery_info.inspect(Mock(), "redis")["error"]


def test_each_application_continues_from_its_own_best_redis():
    own = {"instances": {"shop": REPLICA | {"offset": 0}, "blog": REPLICA | {"master": True}}}
    planned = plan("application_redis", lost="a", b=own)
    assert "For blog, b is the master and stays the master. For shop, c is promoted" in planned["report"][0]
    assert [step["arguments"]["application"] for step in planned["steps"]] == ["shop"]
