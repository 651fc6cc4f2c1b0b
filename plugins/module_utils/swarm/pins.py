# Apache License 2.0 (see LICENSE)
"""Decides which node holds an application's local volumes. A node label records the decision, and outlives the services."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import plan
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.service import KEEP, nano_cpus

# Not under "sutazai.", where the role swarm removes every label that the inventory does not list.
PREFIX = "volume.sutazai."
Json = Mapping[str, Any]


class PinError(Exception):
    """A volume has no single node. The message is for the operator."""


def label(application: str, volume: str = "") -> str:
    return f"{PREFIX}{application}.{volume}"


def constraint(application: str, volume: str) -> str:
    return f"node.labels.{label(application, volume)} == true"


def labels_of(spec: Json) -> set[str]:
    """The pins that a service's specification requires."""
    constraints = ((spec.get("TaskTemplate") or {}).get("Placement") or {}).get("Constraints") or []
    keys = {text.split("==")[0].strip().removeprefix("node.labels.") for text in constraints}
    return {key for key in keys if key.startswith(PREFIX)}


def holders(application: str, nodes: Sequence[Json]) -> dict[str, list[Json]]:
    """The labelled nodes by volume."""
    found: dict[str, list[Json]] = {}
    for node in nodes:
        for key in node["Spec"].get("Labels") or {}:
            if key.startswith(label(application)):
                found.setdefault(key.removeprefix(label(application)), []).append(node)
    return found


def hostname(node: Json) -> str:
    return str(node["Description"]["Hostname"])


def require_moved(application: str, volumes: Sequence[Json], nodes: Sequence[Json]) -> None:
    """A replicated volume that still has its pin would start without the data on that node."""
    held = holders(application, nodes)
    for volume in volumes:
        if volume["storage"] == "replicated" and (found := held.get(volume["docker_name"])):
            raise PinError(
                f"No service was changed, because the data of the replicated volume {volume['docker_name']} is still on "
                f"{hostname(found[0])}. Run `ansible-playbook sutazai.platform.applications -e move_volumes={application}`, "
                "or list the volume in local_volumes."
            )


def _groups(users: Sequence[tuple[Json, Collection[str]]]) -> list[list[str]]:
    """The sets of volumes that must be on one node, because services connect them."""
    groups: list[set[str]] = []
    for volumes in (set(user[1]) for user in users if user[1]):
        joined = volumes.union(*(group for group in groups if group & volumes))
        groups = [*(group for group in groups if not group & volumes), joined]
    return sorted(sorted(group) for group in groups)


def _generic_kinds(node: Json) -> set[str]:
    resources = (node["Description"].get("Resources") or {}).get("GenericResources") or []
    return {each["Kind"] for resource in resources for each in resource.values() if each}


def _reserved(services: Sequence[Json]) -> plan.Resources:
    cpus = memory = 0
    for service in services:
        replicas = service["initial_replicas"] if service["replicas"] == KEEP else service["replicas"]
        cpus += replicas * nano_cpus(service["reservations"]["cpus"])
        memory += replicas * service["reservations"]["memory_bytes"]
    return plan.Resources(cpus, memory)


def _candidates(services: Sequence[Json], nodes: Sequence[Json], tasks: Sequence[Json]) -> list[plan.Node]:
    constraints = [plan.parse_constraint(text) for service in services for text in service["constraints"]]
    kinds = {kind for service in services for kind in service["generic_resources"]}
    demand = plan.Demand(replicas=1, reservation=_reserved(services))
    return [
        node
        for node in plan.nodes_of([node for node in nodes if kinds <= _generic_kinds(node)], tasks, "")
        if node.accepts and plan.fitting(node, demand) != 0 and all(plan.satisfies(node, each) for each in constraints)
    ]


def choose(
    application: str,
    users: Sequence[tuple[Json, Collection[str]]],
    nodes: Sequence[Json],
    tasks: Sequence[Json],
    in_use: Collection[str],
) -> dict[str, str]:
    """The node ID for each volume.

    `users` has each service's options and volumes, `tasks` the tasks of other services, and `in_use` the pins that
    deployed services require.
    """
    held, chosen, tasks = holders(application, nodes), dict[str, str](), list(tasks)
    for group in _groups(users):
        for volume in group:
            if volume not in held and label(application, volume) in in_use:
                raise PinError(
                    f"The node that held the volume {volume} has left the Swarm or lost its label. Restore the data on a "
                    f"node, or accept an empty volume, and run `docker node update --label-add "
                    f"{label(application, volume)}=true NODE` on a manager."
                )
        ids = {node["ID"] for volume in group for node in held.get(volume, [])}
        if len(ids) > 1:
            places = ", ".join(f"{volume} on {hostname(node)}" for volume in group for node in held.get(volume, []))
            raise PinError(
                f"Services of {application} need these volumes on one node: {places}. Move the data and the node labels "
                f"{label(application)}* to one node, as docs/run/volumes.md describes."
            )
        if not ids:
            services = [service for service, volumes in users if set(volumes) & set(group)]
            reserved = _reserved(services)
            candidates = _candidates(services, nodes, tasks)
            if not candidates:
                raise PinError(
                    f"No active node meets the constraints of all services that use {', '.join(group)} and has "
                    f"{plan.cpus(reserved.nano_cpus)} and {plan.mebibytes(reserved.memory_bytes)} free for their "
                    "reservations. Lower the reservations, add a larger node, or set replicate_volumes."
                )
            best = min(
                candidates,
                key=lambda node: (
                    sum(key.startswith(PREFIX) for key in node.labels) + list(chosen.values()).count(node.id),
                    -node.memory_bytes,
                    node.hostname,
                ),
            )
            ids = {best.id}
            # The next group must not count on the capacity that this group takes.
            taken = {"NanoCPUs": reserved.nano_cpus, "MemoryBytes": reserved.memory_bytes}
            tasks.append({"NodeID": best.id, "Spec": {"Resources": {"Reservations": taken}}})
        chosen.update(dict.fromkeys(group, ids.pop()))
    return chosen
