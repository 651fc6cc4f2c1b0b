# Apache License 2.0 (see LICENSE)
"""Starts elsewhere what runs on nodes that are to be drained. By itself a Swarm ends a task there first, and starts another one then: where all tasks of a
service are on one node, nobody answers in between."""

from __future__ import annotations

import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import plan, spread
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as service_model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    Engine,
    EngineRefused,
    resize,
    tasks_of,
)

SURPLUS_CHECKS = 5


@dataclass(frozen=True)
class Grown:
    """A service that has more tasks for a while."""

    service_id: str
    replicas: int
    more: int


def to_move(engine: Engine, nodes: Iterable[str]) -> dict[str, int]:
    """By service, how many of its tasks run on these nodes; of services whose number can change."""
    leaving, tasks = set(nodes), spread.running(engine.get("/tasks"))
    found: dict[str, int] = {}
    for service in engine.get("/services"):
        here = sum(1 for task in tasks if task["ServiceID"] == service["ID"] and task["NodeID"] in leaving)
        singleton = (service["Spec"].get("Labels") or {}).get(service_model.SINGLETON) == "true"
        if here and not singleton and "Replicated" in (service["Spec"].get("Mode") or {}):
            found[service["ID"]] = here
    return found


def start(engine: Engine, moving: dict[str, int], seconds: float, known_seconds: float) -> list[Grown]:
    """The nodes take no new tasks any more. As many as have room elsewhere run there when this returns, or time is up."""
    grown: list[Grown] = []
    try:
        for service_id, number in moving.items():
            service = engine.get(f"/services/{service_id}")
            room = spread.rooms(service["Spec"], plan.nodes_of(engine.get("/nodes"), engine.get("/tasks"), service_id))
            present = spread.counts(tasks_of(engine, service_id), room)
            free = sum(number if most is None else max(0, most - present[node]) for node, most in room.items())
            if more := min(number, free):
                replicas = service_model.replicas_of(service["Spec"])
                _resize(engine, service, replicas + more)
                grown.append(Grown(service_id, replicas, more))
        deadline = time.monotonic() + seconds
        while any(_running(engine, each) < each.replicas + each.more for each in grown) and time.monotonic() < deadline:
            time.sleep(1)
        if grown:
            time.sleep(known_seconds)  # until those who send requests have heard of the new ones
    except BaseException:
        end(engine, grown)
        raise
    return grown


def end(engine: Engine, grown: Iterable[Grown]) -> None:
    """As many as before. Where somebody else has changed the number meanwhile, that counts."""
    for each in grown:
        service = engine.get(f"/services/{each.service_id}")
        if service_model.replicas_of(service["Spec"]) == each.replicas + each.more:
            _resize(engine, service, each.replicas)
            _remove_surplus(engine, each.service_id)


def _remove_surplus(engine: Engine, service_id: str) -> None:
    """Swarm can miss a scale-down that coincides with a drain, and then keeps the surplus tasks until the service's next update."""
    for attempt in range(SURPLUS_CHECKS):
        service = engine.get(f"/services/{service_id}")
        replicas = service_model.replicas_of(service["Spec"])
        if sum(task["DesiredState"] in ("ready", "running") for task in tasks_of(engine, service_id)) <= replicas:
            return
        if attempt:
            _resize(engine, service, replicas)
        time.sleep(1)


def _running(engine: Engine, grown: Grown) -> int:
    return len(spread.running(tasks_of(engine, grown.service_id)))


def _resize(engine: Engine, service: dict[str, Any], replicas: int) -> None:
    try:
        resize(engine, service, replicas)
    except EngineRefused as refused:
        if "out of sequence" not in str(refused):
            raise
        # Somebody else, such as the autoscaler, was faster.
        _resize(engine, engine.get(f"/services/{service['ID']}"), replicas)
