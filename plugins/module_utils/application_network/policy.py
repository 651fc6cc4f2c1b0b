# Apache License 2.0 (see LICENSE)
"""Resolves what the applications may reach, and who may reach them, from the inventory. Pure; for the controller."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..common import components
from ..firewall import settings
from ..firewall.policy import SWARM_GROUPS, Platform
from ..firewall.ruleset import Peers
from ..firewall.settings import SettingError


def _ipv4(peers: Iterable[Peers]) -> list[str]:
    return sorted({str(network) for one in peers for network in one.networks if network.version == 4})


def _egress(platform: Platform, application: Mapping[str, Any]) -> Iterator[dict[str, Any]]:
    name = f"applications[{application['name']}].egress"
    for number, given in enumerate(settings.items(name, application["settings"].get("egress"))):
        protocol, ports, values = settings.rule(f"{name}[{number}]", given, "destinations")
        place = f"{name}[{number}].destinations"
        peers = platform.peers(place, values)
        if wrong := [value for value in values if ":" in value]:
            raise SettingError(f"{place} contains {wrong[0]!r}. Remove it, because applications have no IPv6.")
        yield {"protocol": protocol, "ports": list(ports), "destinations": _ipv4(peers)}


def _application(platform: Platform, application: Mapping[str, Any]) -> dict[str, Any]:
    present = application["state"] == "present"
    ports = {
        kind + key.removesuffix("port").rstrip("_"): int(store[key])
        for kind, store in application["stores"].items()
        for key in ("port", "grpc_port")
        if key in store
    }
    return {
        "name": application["name"],
        "state": application["state"],
        "network": dict(application["network"]),
        "ports": ports,
        "egress": list(_egress(platform, application)) if present else [],
    }


def policy(platform: Platform, host: str, applications: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """The option `policy` of the module application_network. It contains no secrets."""
    resolver = platform.variable(host, "docker_dns_address", "docker")
    resolver = settings.address("docker_dns_address", resolver) if resolver else ""
    for name, address in (("platform_address", platform.addresses[host][0]), ("docker_dns_address", resolver)):
        if ":" in address:
            raise SettingError(f"{name} of {host} is {address}. Applications need an IPv4 address there.")
    (published,) = components.table().roles()["application_network"].ports
    return {
        "applications": [_application(platform, one) for one in applications],
        "clients": _ipv4(map(platform.group, published.sources)),
        "is_client": any(host in platform.groups.get(group, ()) for group in published.sources),
        "nodes": _ipv4(map(platform.group, SWARM_GROUPS)),
        "resolver": resolver,
    }
