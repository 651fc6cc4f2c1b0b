"""Decides which services of an application get a virtual IP address, which outlives their containers. Pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping, Sequence

from . import pins
from . import service as model
from .application import Planned
from .managed import Json, ServiceError

#: The label of nodes whose kernel has IPVS. The caller's node does the balancing, so every node needs IPVS.
IPVS = "ipvs.sutazai"
USE_DNSRR = "set applications_endpoint_mode to dnsrr and remove `endpoint_mode: vip`"


def mode_of(spec: Json) -> str:
    return str((spec.get("EndpointSpec") or {}).get("Mode", ""))


def without_ipvs(nodes: Iterable[Json]) -> list[str]:
    return sorted(pins.hostname(node) for node in nodes if (node["Spec"].get("Labels") or {}).get(IPVS) != "true")


def free_addresses(subnet: str, specs: Iterable[Json], nodes: int, parallel: int) -> int:
    """What remains for virtual IP addresses. Each node needs an address, and so does each extra task of an update."""
    tasks = sum(
        nodes
        if "Global" in spec["Mode"]
        else max(model.replicas_of(spec), int(spec["Labels"].get("swarm.autoscaler.maximum", 1)))
        for spec in specs
    )
    return ipaddress.ip_network(subnet).num_addresses - 3 - nodes - tasks - parallel


def choose(
    planned: Sequence[Planned], present: Mapping[str, Json], default: str, lacking: Sequence[str], free: int
) -> dict[str, str]:
    """The mode of each Swarm service. With `auto`, a deployed service keeps its mode, because a change recreates it."""
    modes = {name: mode_of(each["Spec"]) for name, each in present.items()}
    for each in planned:
        if each.options["mode"] == "job":
            modes[each.options["name"]] = "dnsrr"
        elif each.endpoint_mode or default != "auto":
            modes[each.options["name"]] = each.endpoint_mode or default
    virtual = sorted(name for name, mode in modes.items() if mode == "vip")
    if virtual and lacking:
        raise ServiceError(
            f"No service was changed, because {virtual[0]} needs IPVS on every node, and no run has found IPVS on "
            f"{', '.join(lacking)}. Install Debian's kernel there, or {USE_DNSRR}."
        )
    if virtual and len(virtual) > free:
        raise ServiceError(
            f"No service was changed, because the application's network lacks {len(virtual) - free} addresses. "
            f"Lower the numbers of replicas, split the application, or {USE_DNSRR}."
        )
    new = [each.options["name"] for each in planned if each.options["name"] not in modes]
    return modes | dict.fromkeys(new, "dnsrr" if lacking or len(virtual) + len(new) > free else "vip")
