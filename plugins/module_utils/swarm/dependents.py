"""Finds the services that must restart after a dependency's update. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from ..applications.order import start_order
from . import endpoints, spread
from . import service as model
from .managed import Json


def links(services: Sequence[Json]) -> dict[str, dict[str, str]]:
    """For each Swarm service and each of its dependencies, when it restarts: `always`, for a new `address` or `never`."""
    names = {each["name"]: each["swarm"]["name"] for each in services}
    reasons = {each["name"]: "never" if each["swarm"].get("mode") == "job" else "address" for each in services}
    return {
        names[each["name"]]: {
            names[other]: "always" if other in each.get("restart_with", ()) else reasons[other]
            for other in each.get("depends_on") or ()
        }
        for each in services
    }


def _created(entry: Json) -> datetime:
    return datetime.fromisoformat(entry["CreatedAt"])


def outdated(
    graph: Mapping[str, Mapping[str, str]],
    updated: Collection[str],
    present: Mapping[str, Json],
    tasks: Mapping[str, Sequence[Json]],
) -> list[str]:
    """The services with a task that is older than an updated dependency, and those that their restart affects."""
    found: list[str] = []

    def affects(name: str, reason: str, own: Sequence[Json]) -> bool:
        if reason == "never" or name not in present or name not in (*updated, *found):
            return False
        service, since = present[name], min(map(_created, own))
        state = "complete" if model.is_job(service["Spec"]) else "running"
        working = [task for task in tasks.get(service["ID"], ()) if task["Status"]["State"] == state]
        if reason == "address" and endpoints.mode_of(service["Spec"]) == "vip":
            return bool(working) and _created(service) > since
        return name in found or any(_created(task) > since for task in working)

    for name in start_order(graph):
        if name in present and not model.is_job(present[name]["Spec"]):
            own = spread.running(tasks.get(present[name]["ID"], ()))
            if own and any(affects(other, reason, own) for other, reason in graph[name].items()):
                found.append(name)
    return found
