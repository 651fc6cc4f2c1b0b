# Apache License 2.0 (see LICENSE)
"""Taking hosts out of a Docker Swarm: what forbids it, in which order, and when their work is done elsewhere. Pure."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import pins
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.service import APPLICATION, is_job
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import Node, quorum_problems

FINISHED = frozenset({"complete", "shutdown", "failed", "rejected", "orphaned", "remove"})
Answer = dict[str, Any]


def leaving_nodes(nodes: list[Node], hosts: list[dict[str, str]], staying: Collection[str] = ()) -> list[Node]:
    """Every node of these hosts, also those of a host's former life. The dead ones first: without them the majority is
    smaller. The leader last. Never a node with an address in `staying`, which may be a clone with the same host name.
    """
    found = [node for node in nodes if node.address not in staying and any(_is_of(node, host, nodes) for host in hosts)]
    return sorted(found, key=lambda node: (node.leader, node.state == "ready", node.hostname, node.id))


def _is_of(node: Node, host: dict[str, str], nodes: list[Node]) -> bool:
    """By address. Another host may call itself by this one's name: who lives elsewhere while this one is there isn't meant."""
    if node.address == host["address"]:
        return True
    there = any(other.address == host["address"] for other in nodes)
    return node.hostname == host["hostname"] and (node.state != "ready" or not there)


def removal_problems(nodes: list[Node], leaving: list[Node]) -> list[str]:
    """Why these can't leave, one after the other. Nothing is begun that couldn't be ended."""
    if not leaving:
        return []
    gone = {node.id for node in leaving}
    staying = [node for node in nodes if node.id not in gone]
    if not any(node.role == "manager" for node in staying):
        return [
            "Removing these hosts would leave no manager, which would destroy the Swarm and its services. Keep at "
            "least one manager."
        ]
    if not any(node.state == "ready" and node.availability == "active" for node in staying):
        return ["Removing these hosts would leave no node that can run containers. Start or add a node first."]
    if held := [
        f"{node.hostname} holds the data of an application's volume. Move the volume or give it up, as "
        f"docs/run/volumes.md describes, and then run `docker node update --label-rm {label} {node.id}`."
        for node in leaving
        for label in sorted(node.labels)
        if node.state == "ready" and label.startswith(pins.PREFIX)
    ]:
        return held
    present = list(nodes)
    for node in leaving:
        if problems := quorum_problems(present, node):
            return problems
        present.remove(node)
    return []


def services_on(nodes: list[Node], tasks: list[Answer]) -> set[str]:
    """The services that have something to run on these nodes. Also on dead ones: the Swarm may not have replaced it yet."""
    ids = {node.id for node in nodes}
    return {
        task["ServiceID"] for task in tasks if task.get("NodeID") in ids and _unfinished(task) and "ServiceID" in task
    }


def _unfinished(task: Answer) -> bool:
    return (task.get("Status") or {}).get("State") not in FINISHED


def grace_seconds(nodes: list[Node], tasks: list[Answer]) -> float:
    """The longest stop grace period among the containers that are stopping on these nodes, such as an agent that finishes a stream."""
    alive = {node.id for node in nodes if node.state == "ready"}
    periods = [
        int(((task.get("Spec") or {}).get("ContainerSpec") or {}).get("StopGracePeriod", 0))
        for task in tasks
        if task.get("NodeID") in alive and _unfinished(task) and task.get("DesiredState") in ("shutdown", "remove")
    ]
    return max(periods, default=0) / 1e9


def unsettled(
    nodes: list[Node],
    tasks: list[Answer],
    services: list[Answer],
    watched: set[str],
    whole: bool = True,
    returning: bool = False,
) -> list[str]:
    """What still runs on these nodes, and which of the services that did aren't whole elsewhere yet.

    Of a dead node nobody knows what it runs: there only the others count. Unless `whole`, a service that still runs somewhere
    may have tasks for which no node has room. If the nodes are `returning`, an application's task that no other node may run waits for them.
    """
    names = {service["ID"]: service["Spec"]["Name"] for service in services}
    alive = {node.id: node.hostname for node in nodes if node.state == "ready"}
    found = {
        f"{names.get(task.get('ServiceID', ''), 'a task')} still runs on {alive[task['NodeID']]}"
        for task in tasks
        if task.get("NodeID") in alive and _unfinished(task)
    }
    for service in services:
        if is_job(service["Spec"]) or pins.labels_of(service["Spec"]):
            continue  # a job has no replicas, and a pinned service waits for its node
        status = service.get("ServiceStatus") or {}
        running, desired = status.get("RunningTasks", 0), status.get("DesiredTasks", 0)
        excused = 0 if whole or not running else sum(_unplaced(task, service["ID"]) for task in tasks)
        if returning and APPLICATION in (service["Spec"].get("Labels") or {}):
            excused = max(excused, sum(_unplaced(task, service["ID"]) and _is_bound(task) for task in tasks))
        if service["ID"] in watched and running + excused < desired:
            found.add(f"{names[service['ID']]} has {running} of {desired} replicas on the remaining nodes")
    return sorted(found)


def _is_bound(task: Answer) -> bool:
    """Whether the task is pending because of its placement rules or a GPU, and not for lack of CPU or memory."""
    reservations = ((task.get("Spec") or {}).get("Resources") or {}).get("Reservations") or {}
    return bool(reservations.get("GenericResources")) or "insufficient resources" not in task["Status"]["Err"]


def _unplaced(task: Answer, service_id: str) -> bool:
    status = task.get("Status") or {}
    waits = status.get("State") == "pending" and status.get("Err", "").startswith("no suitable node")
    return waits and task.get("ServiceID") == service_id and task.get("DesiredState") == "running"
