"""How a deployment treats the nodes that the run skips because they are down."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from . import pins, prepared, setup
from .managed import Json, ServiceError
from .state import node_of


def nodes_at(addresses: Collection[str], nodes: Sequence[Json]) -> list[Json]:
    return [node for node in nodes if node_of(dict(node)).address in addresses]


def stranded(services: Mapping[str, Json], down: Sequence[Json]) -> dict[str, str]:
    """The host name for each deployed service whose local volumes are on a node that Swarm lists as down."""
    return {
        name: pins.hostname(node)
        for name, service in services.items()
        for node in down
        if node["Status"]["State"] != "ready"
        and pins.labels_of(service["Spec"]) & set(node["Spec"].get("Labels") or {})
    }


def outdated(application: str, down: Sequence[Json], fingerprint: str, updates: bool) -> list[Json]:
    """The nodes that must get no task of the application, because they would lack its files, images or stores."""
    found = [
        node
        for node in down
        if prepared.label(application) in (labels := node["Spec"].get("Labels") or {})
        and (updates or labels.get(setup.label(application), "") != fingerprint)
    ]
    if ready := [pins.hostname(node) for node in found if node["Status"]["State"] == "ready"]:
        raise ServiceError(
            f"No service was changed, because SSH to {', '.join(ready)} fails while Swarm still runs containers there. "
            "If the host has just failed, repeat the run. Otherwise, fix the access to the host, or shut it down."
        )
    return found


def unprepared(application: str, node: Json) -> Json:
    own = (prepared.label(application), setup.label(application))
    labels = {key: value for key, value in node["Spec"]["Labels"].items() if key not in own}
    return {**node, "Spec": {**node["Spec"], "Labels": labels}}
