"""Rebalancing, with a Swarm in memory that places tasks as Swarm's scheduler does."""

from __future__ import annotations

import pytest

from sutazai_runtime.autoscaler.engine import read_service
from sutazai_runtime.autoscaler.placement import Placement, satisfies
from sutazai_runtime.autoscaler.rebalance import LABEL, Rebalancer


def node(name, state="ready", availability="active", **labels):
    return {
        "ID": name,
        "Spec": {"Role": "worker", "Availability": availability, "Labels": {"agents": "true", **labels}},
        "Status": {"State": state, "Addr": "10.0.0.7"},
        "Description": {"Hostname": name},
    }


class Swarm:
    def __init__(self, **counts):
        self.counts, self.full, self.updates, self.now = counts, False, [], 0.0
        self.members = {name: node(name) for name in counts}
        self.spec = {
            "Name": "agent",
            "Labels": {"swarm.autoscaler": "true"},
            "Mode": {"Replicated": {"Replicas": sum(counts.values())}},
            "TaskTemplate": {"Placement": {"Constraints": ["node.labels.agents == true"]}},
        }
        self.elect()

    def elect(self):
        self.rebalancer = Rebalancer(self, lambda: self.now)

    def nodes(self):
        return list(self.members.values())

    def desired_tasks(self):
        running = {"ServiceID": "id", "DesiredState": "running", "Status": {"State": "running"}}
        return [running | {"NodeID": name} for name, count in self.counts.items() for _ in range(count)]

    def update(self, _service, spec):
        self.spec, wanted = spec, spec["Mode"]["Replicated"]["Replicas"]
        self.updates.append(wanted)
        while sum(self.counts.values()) < wanted and not self.full:
            self.counts[min(self.counts, key=self.counts.get)] += 1
        while sum(self.counts.values()) > wanted:
            self.counts[max(self.counts, key=self.counts.get)] -= 1

    def run(self, seconds):
        for _ in range(seconds // 15):
            service = read_service({"ID": "id", "Version": {"Index": 1}, "Spec": self.spec})
            metrics = self.rebalancer.observe({"agent": service})
            self.rebalancer.step(service)
            self.now += 15
        return {name.removeprefix("sutazai_swarm_"): value for (name, _), value in metrics.items()}


@pytest.mark.parametrize(("replicas", "updates"), [(3, [5, 3]), (30, [40, 30, 40, 30])])
def test_tasks_on_one_node_are_spread_and_the_count_is_restored(replicas, updates):
    swarm = Swarm(a=replicas, b=0, c=0)
    assert swarm.run(45) == {"used_failure_domains": 1, "allowed_failure_domains": 3}
    assert swarm.updates == []
    assert swarm.run(240)["used_failure_domains"] == 3
    assert (set(swarm.counts.values()), swarm.updates) == ({replicas // 3}, updates)
    assert swarm.spec["Labels"] == {"swarm.autoscaler": "true"}


def test_the_same_imbalance_is_fixed_again_after_the_next_failure():
    swarm = Swarm(a=3, b=0, c=0)
    swarm.run(150)
    swarm.counts.update(a=3, b=0, c=0)
    swarm.run(150)
    assert swarm.updates == [5, 3, 5, 3]


@pytest.mark.parametrize("other", [node("b", "down"), node("b", availability="drain"), node("b", agents="false")])
def test_a_node_that_cannot_run_tasks_starts_no_rebalancing(other):
    swarm = Swarm(a=3, b=0)
    swarm.members["b"] = other
    swarm.run(600)
    assert swarm.updates == []


def test_a_new_leader_removes_the_additional_replicas():
    swarm = Swarm(a=2, b=0)
    swarm.run(60)
    assert swarm.spec["Labels"][LABEL] == "2:3"
    swarm.elect()
    swarm.run(30)
    assert (swarm.counts, swarm.updates) == ({"a": 1, "b": 1}, [3, 2])


def test_a_count_that_another_client_sets_meanwhile_is_kept():
    swarm = Swarm(a=2, b=0)
    swarm.run(60)
    swarm.spec["Mode"]["Replicated"]["Replicas"] = 6
    swarm.run(60)
    assert swarm.updates == [3, 6]
    assert LABEL not in swarm.spec["Labels"]


def failed_attempt():
    swarm = Swarm(a=2, b=0)
    swarm.full = True
    swarm.run(300)
    assert (swarm.counts, swarm.updates) == ({"a": 2, "b": 0}, [3, 3])
    assert LABEL not in swarm.spec["Labels"]
    swarm.spec["Mode"]["Replicated"]["Replicas"], swarm.full = 2, False  # as the scaling rules would
    return swarm


def test_a_failed_attempt_stops_no_task_and_is_retried_after_an_hour():
    swarm = failed_attempt()
    swarm.run(3300)
    assert swarm.updates == [3, 3]
    swarm.run(300)
    assert swarm.counts == {"a": 1, "b": 1}


def test_a_failed_attempt_does_not_delay_the_move_to_another_node():
    swarm = failed_attempt()
    swarm.members, swarm.counts = {name: node(name) for name in "ac"}, {"a": 2, "c": 0}
    swarm.run(150)
    assert swarm.counts == {"a": 1, "c": 1}


def test_nodes_with_the_same_label_are_one_failure_domain():
    swarm = Swarm(a=1, b=1, c=0)
    swarm.members |= {name: node(name, **{"sutazai.failure_domain": "rack-1"}) for name in "ab"}
    assert swarm.run(15) == {"used_failure_domains": 1, "allowed_failure_domains": 2}


@pytest.mark.parametrize(
    ("constraint", "expected"),
    [
        ("node.role==Worker", True),
        ("node.hostname != a", False),
        ("node.labels.gpu != true", True),
        ("engine.labels.os == debian", False),
        ("node.ip == 10.0.0.0/24", True),
        ("node.ip != 10.0.0.7", False),
    ],
)
def test_constraints(constraint, expected):
    assert satisfies(node("a"), constraint) is expected


@pytest.mark.parametrize(("counts", "moves"), [((), 0), ((5,), 0), ((2, 1, 1), 0), ((2, 1, 0), 1), ((7, 0, 0), 4)])
def test_moves(counts, moves):
    assert Placement({str(index): count for index, count in enumerate(counts)}, {}).moves == moves
