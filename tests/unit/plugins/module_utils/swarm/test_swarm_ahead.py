"""What runs on a node that is to be drained runs elsewhere first, where there is room."""

from __future__ import annotations

import copy

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import ahead
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import EngineRefused


class Engine:
    """Three nodes, of which `a` takes nothing any more; new tasks come where the fewest are."""

    def __init__(self, replicas: int, most: int = 0) -> None:
        self.service = {
            "ID": "s",
            "Version": {"Index": 1},
            "Spec": {
                "Mode": {"Replicated": {"Replicas": replicas}},
                "TaskTemplate": {"Placement": {"MaxReplicas": most}},
            },
        }
        everywhere = {"ID": "g", "Spec": {"Mode": {"Global": {}}}}
        self.services = [self.service, everywhere]
        self.tasks = [self.task("a") for _ in range(replicas)] + [{**self.task("a"), "ServiceID": "g"}]
        self.refuse = self.miss = 0

    @staticmethod
    def task(node):
        return {"ServiceID": "s", "NodeID": node, "DesiredState": "running", "Status": {"State": "running"}}

    def get(self, path):
        if path.startswith("/tasks"):
            return [task for task in self.tasks if "filters" not in path or task["ServiceID"] == "s"]
        if path == "/services":
            return self.services
        if path == "/nodes":
            return [
                {
                    "ID": name,
                    "Spec": {"Availability": "pause" if name == "a" else "active"},
                    "Status": {"State": "ready"},
                }
                for name in "abc"
            ]
        return copy.deepcopy(self.service)

    def request(self, _method, path, spec):
        if self.refuse:
            self.refuse -= 1
            self.service["Version"]["Index"] += 1
            raise EngineRefused(500, "rpc error: update out of sequence")
        assert path == f"/services/s/update?version={self.service['Version']['Index']}"
        more = spec["Mode"]["Replicated"]["Replicas"] - self.service["Spec"]["Mode"]["Replicated"]["Replicas"]
        self.tasks += [self.task("bc"[number % 2]) for number in range(more)]
        own = [task for task in self.tasks if task["ServiceID"] == "s"]
        for task in own[spec["Mode"]["Replicated"]["Replicas"] :] if not self.miss else ():
            task["DesiredState"] = "remove"
        self.miss = max(0, self.miss - 1)
        self.service["Spec"], self.service["Version"]["Index"] = spec, self.service["Version"]["Index"] + 1

    @property
    def replicas(self):
        return self.service["Spec"]["Mode"]["Replicated"]["Replicas"]


def test_as_many_run_elsewhere_before_any_ends():
    engine = Engine(4)
    moving = ahead.to_move(engine, ["a"])
    assert moving == {"s": 4}
    grown = ahead.start(engine, moving, 5, 0)
    assert engine.replicas == 8
    ahead.end(engine, grown)
    assert engine.replicas == 4


def test_a_scale_down_that_swarm_missed_is_repeated(monkeypatch):
    monkeypatch.setattr(ahead.time, "sleep", lambda _seconds: None)
    engine = Engine(3)
    grown = ahead.start(engine, {"s": 1}, 5, 0)
    engine.miss = 1
    ahead.end(engine, grown)
    assert [task["DesiredState"] for task in engine.get("/tasks?filters")].count("running") == 3


@pytest.mark.parametrize(("most", "more"), [(1, 2), (3, 4)])
def test_only_as_many_as_have_room(most, more):
    engine = Engine(4, most)
    ahead.start(engine, ahead.to_move(engine, ["a"]), 5, 0)
    assert engine.replicas == 4 + more


def test_somebody_else_may_change_the_number_meanwhile():
    engine = Engine(2)
    engine.refuse = 1
    grown = ahead.start(engine, {"s": 2}, 5, 0)
    engine.service["Spec"]["Mode"]["Replicated"]["Replicas"] = 7
    ahead.end(engine, grown)
    assert engine.replicas == 7


def test_who_is_interrupted_leaves_no_service_larger(monkeypatch):
    def interrupted(_seconds):
        raise KeyboardInterrupt

    engine = Engine(2)
    monkeypatch.setattr(ahead.time, "sleep", interrupted)
    with pytest.raises(KeyboardInterrupt):
        ahead.start(engine, {"s": 2}, 5, 10)
    assert engine.replicas == 2
