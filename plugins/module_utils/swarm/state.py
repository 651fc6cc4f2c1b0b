# Apache License 2.0 (see LICENSE)
"""What a Docker Swarm says of itself, and what follows from it. Pure: nothing here talks to an engine."""

from __future__ import annotations

import ipaddress
import json
from dataclasses import dataclass, field, replace
from typing import Any


class CannotForm(Exception):
    """The hosts can't become one Swarm without losing something."""


@dataclass(frozen=True)
class Local:
    """What one engine knows of its own membership."""

    state: str  # inactive, pending, active, error, locked
    node_id: str
    address: str
    control: bool  # whether it is a manager that the others follow
    cluster_id: str  # only managers know it
    managers: tuple[str, ...]  # addresses, without ports
    error: str


@dataclass(frozen=True)
class Node:
    """A member as the managers see it."""

    id: str
    hostname: str
    address: str
    role: str
    availability: str
    state: str  # unknown, down, ready, disconnected
    leader: bool
    reachability: str  # of managers: unknown, unreachable, reachable
    version: int
    labels: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Wanted:
    """A member as the inventory wants it."""

    hostname: str
    address: str
    role: str
    availability: str = "active"
    labels: dict[str, str] = field(default_factory=dict)


def without_port(address: str) -> str:
    """The host of `10.0.0.1:2377` and of `[fd00::1]:2377`."""
    if address.startswith("["):
        return address[1:].split("]")[0]
    return address.rsplit(":", 1)[0] if address.count(":") == 1 else address


def local_of(info: dict[str, Any]) -> Local:
    """From the engine's /info."""
    swarm = info.get("Swarm") or {}
    return Local(
        state=swarm.get("LocalNodeState") or "inactive",
        node_id=swarm.get("NodeID") or "",
        address=swarm.get("NodeAddr") or "",
        control=bool(swarm.get("ControlAvailable")),
        cluster_id=(swarm.get("Cluster") or {}).get("ID") or "",
        managers=tuple(sorted(without_port(peer.get("Addr", "")) for peer in swarm.get("RemoteManagers") or [])),
        error=swarm.get("Error") or "",
    )


def node_of(answer: dict[str, Any]) -> Node:
    """From one element of the engine's /nodes."""
    spec, status, manager = answer["Spec"], answer.get("Status") or {}, answer.get("ManagerStatus") or {}
    # A manager's Status.Addr is what the leader saw, for the leader itself 0.0.0.0 or 127.0.0.1 in old engines.
    return Node(
        id=answer["ID"],
        hostname=(answer.get("Description") or {}).get("Hostname", ""),
        address=without_port(manager.get("Addr", "")) or status.get("Addr", ""),
        role=spec.get("Role", "worker"),
        availability=spec.get("Availability", "active"),
        state=status.get("State", "unknown"),
        leader=bool(manager.get("Leader")),
        reachability=manager.get("Reachability", ""),
        version=answer["Version"]["Index"],
        labels=dict(spec.get("Labels") or {}),
    )


def choose_seed(found: dict[str, Local | None], order: list[str]) -> tuple[str, bool]:
    """The manager that the others join, and whether to create a new Swarm there.

    `found` has each manager's state, or None if the host did not respond. A new Swarm needs every manager to be inactive,
    because the managers of an existing Swarm are `pending` until they have elected a leader.
    """
    locked = [name for name in order if (local := found.get(name)) and local.state == "locked"]
    if locked:
        raise CannotForm(
            f"The Swarm on {', '.join(locked)} is locked. Run `docker swarm unlock` there, then run the playbook again."
        )
    serving = [name for name in order if (local := found.get(name)) and local.state == "active" and local.control]
    clusters = {local.cluster_id for name in serving if (local := found[name])}
    if len(clusters) > 1:
        lines = "; ".join(f"{name} is in {local.cluster_id}" for name in serving if (local := found[name]))
        raise CannotForm(
            f"The managers belong to different Swarms ({lines}). Choose the Swarm to keep, and run `docker "
            "swarm leave --force` on the hosts of the other Swarm."
        )
    if serving:
        return serving[0], False
    silent = [name for name in order if found.get(name) is None]
    if silent:
        raise CannotForm(
            "No working manager was found, and these unreachable hosts may belong to an existing Swarm: "
            f"{', '.join(silent)}. Start the hosts, or remove them from swarm_managers."
        )
    members = [name for name in order if (local := found[name]) and local.state != "inactive"]
    if members:
        raise CannotForm(
            f"{', '.join(members)} already belong to a Swarm that has no working manager in swarm_managers. The Swarm "
            "has probably lost quorum. Start the missing managers. If they are permanently lost, run `docker swarm "
            "init --force-new-cluster` on a manager that still has its data, and then restart Docker there."
        )
    return order[0], True


def must_join(local: Local, managers: list[str]) -> tuple[bool, bool]:
    """Whether this host has to join, and whether it has to leave first what an interrupted run has left.

    A member of a Swarm that knows none of our managers is somebody else's: that is refused.
    """
    if local.state == "inactive":
        return True, False
    if local.state in ("pending", "error"):
        return True, True
    if local.state == "locked":
        raise CannotForm("The Swarm is locked on this host. Run `docker swarm unlock`.")
    if local.managers and not set(local.managers) & set(managers):
        raise CannotForm(
            f"This host belongs to another Swarm: its managers ({', '.join(local.managers)}) are not in "
            f"swarm_managers ({', '.join(managers)}). Run `docker swarm leave` on the host, or correct the "
            "inventory."
        )
    return False, False


@dataclass(frozen=True)
class Update:
    """A node's specification that is to be written, and why."""

    node: Node
    spec: dict[str, Any]
    why: str


def _matching(nodes: list[Node], wanted: Wanted) -> Node | None:
    """The node of this host: by address, among several (a host made anew) the one that is up. What the system calls itself may be anything, also
    another host's name, so it only counts where no node has the address."""
    same = [node for node in nodes if node.address == wanted.address]
    if not same:
        same = [node for node in nodes if node.hostname == wanted.hostname]
        if sum(node.state == "ready" for node in same) > 1:  # clones of one image: the name identifies none of them
            return None
    return min(same, key=lambda node: (node.state != "ready", node.id), default=None)


def named(nodes: list[Node], wanted: list[Wanted]) -> list[Node]:
    """The nodes by the names that the inventory has for their hosts."""
    names = {node.id: member.hostname for member in wanted if (node := _matching(nodes, member))}
    return [replace(node, hostname=names.get(node.id, node.hostname)) for node in nodes]


def plan_updates(nodes: list[Node], wanted: list[Wanted], label_prefix: str) -> list[Update]:
    """Which nodes' role, availability and labels differ. Promotions come first, so that no moment has fewer managers.

    Labels that don't begin with the prefix are somebody else's and stay.
    """
    updates = []
    for member in wanted:
        node = _matching(nodes, member)
        if node is None:
            continue
        labels = {key: value for key, value in node.labels.items() if not key.startswith(label_prefix)}
        labels.update(member.labels)
        reasons = []
        if node.role != member.role:
            reasons.append(f"{node.role} becomes {member.role}")
        if node.availability != member.availability:
            reasons.append(f"{node.availability} becomes {member.availability}")
        if node.labels != labels:
            reasons.append("labels")
        if reasons:
            spec = {"Role": member.role, "Availability": member.availability, "Labels": labels}
            updates.append(Update(node, spec, f"{member.hostname}: {', '.join(reasons)}"))
    return sorted(updates, key=lambda update: update.spec["Role"] != "manager")


def drained(nodes: list[Node], wanted: list[Wanted]) -> list[Node]:
    """The nodes that are to run nothing."""
    found = [_matching(nodes, member) for member in wanted if member.availability == "drain"]
    return [node for node in found if node]


def problems(nodes: list[Node], wanted: list[Wanted]) -> list[str]:
    """The one definition of a healthy Swarm: every host is a ready node in its role, and all managers follow one leader."""
    found = []
    leaders = [node.hostname for node in nodes if node.leader]
    if len(leaders) != 1:
        found.append(f"The Swarm has {len(leaders)} leaders instead of one.")
    for member in wanted:
        node = _matching(nodes, member)
        if node is None:
            found.append(
                f"{member.hostname} ({member.address}) is not a Swarm node. Run sutazai.platform.agents to join the host."
            )
        elif node.state != "ready":
            found.append(f"{member.hostname} is {node.state}. Check that the host is up and docker.service is running.")
        elif node.role != member.role:
            found.append(f"{member.hostname} is a {node.role}, but the inventory defines it as a {member.role}.")
        elif node.role == "manager" and node.reachability != "reachable":
            found.append(
                f"The manager {member.hostname} is {node.reachability}. Check that TCP port 2377 is open "
                "between the managers."
            )
    return found


def quorum_problems(nodes: list[Node], leaving: Node) -> list[str]:
    """Why this node can't leave, or be stopped: the managers that stay would have no majority of all."""
    managers = [node for node in nodes if node.role == "manager"]
    if leaving.id not in {node.id for node in managers}:
        return []
    staying = [node for node in managers if node.id != leaving.id and node.reachability == "reachable"]
    majority = len(managers) // 2 + 1
    if len(staying) >= majority or len(managers) == 1:
        return []
    return [
        f"Without {leaving.hostname}, only {len(staying)} of {len(managers)} managers would be reachable, but "
        f"quorum requires {majority}. Start the other managers, or add a manager first."
    ]


def pool_problems(pools: list[str], prefix_length: int, subnet: str) -> list[str]:
    """What is wrong with the networks that containers get their addresses from."""
    found = []
    networks = []
    for pool in pools:
        try:
            networks.append(ipaddress.ip_network(pool))
        except ValueError as error:
            found.append(f"swarm_address_pools: {error}")
    for position, network in enumerate(networks):
        if network.prefixlen > prefix_length:
            found.append(f"swarm_address_pools: {network} is too small for one /{prefix_length} network")
        others = [*networks[:position], ipaddress.ip_network(subnet)]
        clashing = [str(other) for other in others if other.version == network.version and network.overlaps(other)]
        if clashing:
            found.append(f"swarm_address_pools: {network} overlaps {', '.join(clashing)}")
    return found


def message_of(status: int, body: str) -> str:
    """What the engine says of a request that it refuses."""
    try:
        return f"{json.loads(body)['message']} ({status})"
    except (ValueError, KeyError, TypeError):
        return f"{body.strip() or 'empty response'} ({status})"
