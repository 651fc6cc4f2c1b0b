"""Lets a service use its own name. Swarm's DNS lists only healthy containers, and a virtual IP cannot be bound."""

from __future__ import annotations

import re
from typing import Any

from .report import Service

# Linux routes a connection to this address to the container itself. Unlike with 127.0.0.1, a server that binds to it
# stays reachable. As a host name, the name would also resolve to the bridge's address, which other hosts cannot reach.
ADDRESS = "0.0.0.0"  # noqa: S104
BINDS = r"(?<!advertised.)listen|bind|(?<![\w.])host(?=[= ])|(network|server|http|rpc)[._-](host|addr)|(?<!\S)-b(?= )"
ADVERTISES = r"advertis|announce|broadcast|publish|seed|discovery|peers|join"


def has_health_check(service: Service) -> bool:
    return not service.get("healthcheck.disable") and service.get("healthcheck.test", ["NONE"])[:1] != ["NONE"]


def as_host(names: list[str]) -> str:
    """A pattern that skips paths, such as /api, and longer names."""
    return rf"(?:(?<=//)|(?<![\w./-]))(?:{'|'.join(map(re.escape, names))})(?![\w.-]|://)"


def is_value_of(options: str, service: Service, names: list[str]) -> bool:
    texts = [f"{key}={value}" for key, value in service.get("environment", {}).items()]
    texts.append(" ".join([*service.get("entrypoint", []), *service.get("command", [])]))
    return any(re.search(rf"(?:{options})[\w.-]*[= ]\S*?{as_host(names)}", text, re.IGNORECASE) for text in texts)


def resolve(service: Service, names: list[str], planned: dict[str, Any]) -> None:
    swarm = planned["swarm"]
    resolved = [service.get("hostname"), *(entry.split()[-1] for entry in swarm["extra_hosts"])]
    if swarm["mode"] == "job" or not (names := [name for name in names if name not in resolved]):
        return
    binds = is_value_of(BINDS, service, names)
    if not has_health_check(service):
        if binds and not planned["endpoint_mode"]:
            planned["endpoint_mode"] = "dnsrr"
            service.warn("seems to bind to its own name, so its address changes with each container. Bind to 0.0.0.0.")
        return
    if swarm["mode"] == "global" or swarm["replicas"] not in (0, 1):
        if not binds and not re.search(as_host(names), " ".join(service.get("healthcheck.test"))):
            return  # replicas may find each other by this name
        service.warn("needs its own name to become healthy, so that name does not reach its other replicas.")
    if is_value_of(ADVERTISES, service, names):
        service.warn(
            f"advertises its own name, which resolves to {ADDRESS} in its container. "
            "If the program advertises that address instead of the name, set healthcheck.disable."
        )
    swarm["extra_hosts"] = sorted([*swarm["extra_hosts"], *(f"{ADDRESS} {name}" for name in names)])
