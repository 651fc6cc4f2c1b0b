"""The node label with hashes of an application's setup: the stores, routes and other parts that no release changes."""

from __future__ import annotations

import json
from collections.abc import Iterable

from . import pins, prepared
from . import service as model
from .managed import Json, ServiceError


def label(application: str) -> str:
    return f"setup.sutazai.{application}"


def fingerprint(parts: Json, salt: str) -> str:
    """The slow hash protects the stores' passwords."""
    texts = {name: json.dumps(value, sort_keys=True).encode() for name, value in sorted(parts.items()) if value}
    return ",".join(f"{name}:{model.digest(text, name, salt)}" for name, text in texts.items())


def deployed(application: str, nodes: Iterable[Json]) -> dict[str, str]:
    """The fingerprint of each prepared node that is up."""
    return {
        pins.hostname(node): labels.get(label(application), "")
        for node in nodes
        if prepared.label(application) in (labels := node["Spec"].get("Labels") or {})
        and node["Status"]["State"] == "ready"
    }


def require(application: str, wanted: str, nodes: Iterable[Json]) -> None:
    found = deployed(application, nodes)
    parts = {part.partition(":")[0] for each in found.values() for part in {*each.split(",")} ^ {*wanted.split(",")}}
    if not found or not all(found.values()):
        why = f"this version of the collection has not set up {application} on all nodes"
    elif parts:
        why = f"a release cannot change the {' and '.join(sorted(parts))} of {application}"
    else:
        return
    playbook = "applications" if parts == {"egress"} else "site"
    raise ServiceError(f"No service was changed, because {why}. Run `ansible-playbook sutazai.platform.{playbook}`.")
