# Apache License 2.0 (see LICENSE)
"""How a Swarm service's tasks lie on the nodes, and how many would have to be elsewhere. Pure: nothing here talks to an engine.

A Swarm places a task once and moves none later, so a node that comes back stays empty. But it starts new tasks where the fewest are, and of a service that
is made smaller it takes tasks from where the most are. So a service that is larger for a moment comes out even, with nothing but the surplus moved.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import plan


def running(tasks: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Returns the running tasks. A task with a health check is reported as running only after the check has passed."""
    return [
        task
        for task in tasks
        if task.get("DesiredState") == "running" and (task.get("Status") or {}).get("State") == "running"
    ]


def counts(tasks: Iterable[Mapping[str, Any]], nodes: Iterable[str]) -> dict[str, int]:
    """By node, also those that have none."""
    found = dict.fromkeys(nodes, 0)
    for task in running(tasks):
        found[task["NodeID"]] = found.get(task["NodeID"], 0) + 1
    return found


def rooms(spec: Mapping[str, Any], nodes: Iterable[plan.Node]) -> dict[str, int | None]:
    """The nodes that the service's tasks may be on, with how many each can hold; None is any number."""
    template = spec["TaskTemplate"]
    reserved = (template.get("Resources") or {}).get("Reservations") or {}
    placement = template.get("Placement") or {}
    constraints = [plan.parse_constraint(text) for text in placement.get("Constraints") or []]
    demand = plan.Demand(
        replicas=0,
        reservation=plan.Resources(reserved.get("NanoCPUs") or 0, reserved.get("MemoryBytes") or 0),
        max_per_node=placement.get("MaxReplicas") or 0,
    )
    return {
        node.id: plan.fitting(node, demand)
        for node in nodes
        if node.accepts and all(plan.satisfies(node, constraint) for constraint in constraints)
    }


def moves(present: Mapping[str, int], room: Mapping[str, int | None]) -> int:
    """How many tasks have to be elsewhere until nodes differ by at most one, as far as there is room."""
    now, number = dict(present), 0
    while True:
        takers = [node for node, most in room.items() if most is None or now.get(node, 0) < most]
        if not takers:
            return number
        emptiest = min(takers, key=lambda node: (now.get(node, 0), node))
        fullest = max(now, key=lambda node: (now[node], node))
        if now[fullest] - now.get(emptiest, 0) < 2:
            return number
        now[fullest] -= 1
        now[emptiest] = now.get(emptiest, 0) + 1
        number += 1


def crowded(service: Mapping[str, Any], tasks: list[Mapping[str, Any]], nodes: list[Mapping[str, Any]]) -> bool:
    """Returns whether all replicas share a node, and a restart of one at a time would move some to another node."""
    spec, own = service["Spec"], running(task for task in tasks if task.get("ServiceID") == service["ID"])
    template, replicas = spec["TaskTemplate"], spec["Mode"].get("Replicated", {}).get("Replicas")
    if len(own) != replicas or len({task.get("NodeID") for task in own}) != 1:
        return False
    # `rooms` knows neither GPUs nor preferences, so such a service might restart in every run.
    devices = ((template.get("Resources") or {}).get("Reservations") or {}).get("GenericResources")
    if devices or (template.get("Placement") or {}).get("Preferences"):
        return False
    if not 0 < (spec.get("UpdateConfig") or {}).get("Parallelism", 0) < replicas:
        return False
    room = rooms(spec, plan.nodes_of(nodes, tasks, service["ID"]))
    return moves(counts(own, room), room) > 0


def ending(tasks: Iterable[Mapping[str, Any]], alive: Iterable[str]) -> int:
    """How many were told to end and haven't yet. Of a dead node nobody knows."""
    ids = set(alive)
    return sum(
        1
        for task in tasks
        if task.get("DesiredState") not in ("running", "ready", "accepted")
        and (task.get("Status") or {}).get("State") == "running"
        and task.get("NodeID") in ids
    )


def with_replicas(spec: Mapping[str, Any], replicas: int) -> dict[str, Any]:
    changed = copy.deepcopy(dict(spec))
    changed["Mode"]["Replicated"]["Replicas"] = replicas
    return changed
