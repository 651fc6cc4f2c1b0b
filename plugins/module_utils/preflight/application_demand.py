"""Compares the reservations of all applications with the agent hosts. Placement constraints and GPUs are not considered."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from ..common.problems import Problem, name_list
from ..swarm.plan import NANO
from .capacity import MIB, Plan, State, free_capacity
from .model import Host, Inventory

REMEDY = "Lower the reservations, or add CPUs, memory or hosts to the group agents."


class Size(NamedTuple):
    nano_cpus: int
    memory_bytes: int

    def __str__(self) -> str:
        return f"{self.nano_cpus / NANO:g} CPUs and {self.memory_bytes // MIB} MB"

    def holds(self, other: Size) -> bool:
        return self.nano_cpus >= other.nano_cpus and self.memory_bytes >= other.memory_bytes

    def without(self, other: Size) -> Size:
        return Size(self.nano_cpus - other.nano_cpus, self.memory_bytes - other.memory_bytes)


def total(sizes: list[Size]) -> Size:
    return Size(sum(each.nano_cpus for each in sizes), sum(each.memory_bytes for each in sizes))


def reserved(amounts: Mapping[str, Any]) -> Size:
    return Size(round(amounts["cpus"] * NANO), amounts["memory_bytes"])


def units(applications: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """What must fit on one host: a replica, or all services that local volumes connect. Jobs reserve nothing for long."""
    found: list[dict[str, Any]] = []
    for service in (each for application in applications for each in application["services"]):
        swarm, volumes = service["swarm"], set(service["pinned_volumes"])
        count = {"job": 0, "global": 1}.get(swarm["mode"], swarm.get("initial_replicas", swarm["replicas"]))
        names, size = [swarm["name"]], reserved(swarm["reservations"])
        if volumes:
            joined = [unit for unit in found if volumes & set(unit["volumes"])]
            found = [unit for unit in found if unit not in joined]
            names = sorted(names + [name for unit in joined for name in unit["names"]])
            volumes = volumes.union(*(unit["volumes"] for unit in joined))
            size, count = total([size] * count + [Size(*unit["size"]) for unit in joined]), 1
        found += [
            {"names": names, "volumes": sorted(volumes), "size": list(size), "global": swarm["mode"] == "global"}
        ] * count
    return found


def active_hosts(inventory: Inventory) -> list[str]:
    return [
        host.name
        for host in inventory.members("agents")
        if "swarm_managers" not in host.groups or host.get("swarm_manager_availability", "active") == "active"
    ]


def summary(inventory: Inventory) -> str:
    """Needs no data from the hosts."""
    if not (found := units(inventory.applications)):
        return ""
    hosts = len(active_hosts(inventory))
    demand = total([Size(*unit["size"]) for unit in found for _copy in range(hosts if unit["global"] else 1)])
    lines = [f"The applications reserve {demand} in total."]
    lines += [
        f"  Pinned to one host, with {Size(*unit['size'])}: {name_list(unit['names'])}"
        for unit in found
        if unit["volumes"]
    ]
    return "\n".join(lines)


def plan(inventory: Inventory, host: Host) -> dict[str, Any]:
    """Only the first agent host's plan has the demand, which can be long."""
    if not inventory.applications or inventory.groups.get("agents", [])[:1] != [host.name]:
        return {}
    found = [unit for unit in units(inventory.applications) if any(unit["size"])]
    return {"applications": {"units": found, "hosts": active_hosts(inventory), "trial": inventory.trial}}


def fits(sizes: list[Size], free: list[Size]) -> bool:
    """Spreads the tasks, the largest first. This is an estimate, because Swarm's order can differ."""
    free = list(free)
    for size in sorted(sizes, reverse=True):
        if (best := max((each for each in free if each.holds(size)), default=None)) is None:
            return False
        free[free.index(best)] = best.without(size)
    return True


def shortages(wanted: Mapping[str, Any], free: dict[str, Size], agents: list[Size]) -> list[str]:
    everywhere = total([Size(*unit["size"]) for unit in wanted["units"] if unit["global"]])
    if small := [name for name, size in free.items() if not size.holds(everywhere)]:
        return [f"The global services reserve {everywhere} on each host, which is not free on {name_list(small)}."]
    free = {name: size.without(everywhere) for name, size in free.items()}
    placed = [unit for unit in wanted["units"] if not unit["global"]]
    found = [
        f"No agent host has {Size(*unit['size'])} free for {name_list(unit['names'])}"
        + (", which local volumes keep on one host." if unit["volumes"] else ".")
        for unit in placed
        if not fits([Size(*unit["size"])], list(free.values()))
    ]
    sizes = [Size(*unit["size"]) for unit in placed] + agents
    largest = [max(free, key=lambda name: free[name]), max(free, key=lambda name: free[name].memory_bytes)]
    for down in ["", *([] if wanted["trial"] else largest)]:
        if not fits(sizes, left := [size for name, size in free.items() if name != down]):
            hosts = f"the other agent hosts if {down} fails" if down else "the agent hosts"
            return [
                *found,
                f"The applications and agents reserve {total(sizes)}, which do not fit on {hosts}. "
                f"The platform's components and global services leave {total(left)} there.",
            ]
    return found


def check(plans: Mapping[str, Plan], states: Mapping[str, State]) -> list[Problem]:
    """Only warns, so that `site` can still repair a platform that has lost a host."""
    wanted = next((each["applications"] for each in plans.values() if "applications" in each), None)
    if not wanted or not wanted["units"] or not wanted["hosts"]:
        return []
    if unknown := sorted(set(wanted["hosts"]) - set(states)):
        what = f"The applications' reservations were not checked, because the size of {name_list(unknown)} is unknown."
        return [Problem(what, "variable applications", "Run preflight on all agent hosts.", warning=True)]
    nodes = [free_capacity(name, plans[name], states[name]) for name in wanted["hosts"]]
    free = {node.id: Size(node.nano_cpus, node.memory_bytes) for node in nodes}
    agents = next((plans[name]["agents"] for name in free if "agents" in plans[name]), None)
    found = shortages(wanted, free, [reserved(agents)] * agents["replicas"] if agents else [])
    return [Problem(what, "variable applications", REMEDY, warning=True) for what in found]
