# Apache License 2.0 (see LICENSE)
"""Describes an application's Docker networks, and compares them with those that exist. Pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ..swarm.prepared import not_listed
from ..swarm.service import APPLICATION
from .rules import Application

INTERFACE = "com.docker.network.bridge.name"
MTU = "com.docker.network.driver.mtu"
DOCKER_MTU = 1500
REDEPLOY = "Restore the setting, or deploy the application with `state: absent` first, which keeps its data."

Network = Mapping[str, Any]


def _sized(mtu: int) -> dict[str, str]:
    return {} if mtu == DOCKER_MTU else {MTU: str(mtu)}


def overlay_options(encrypted: bool, mtu: int) -> dict[str, str]:
    """`mtu` is that of the hosts' network. Docker subtracts the headers of VXLAN and ESP."""
    return _sized(mtu) | ({"encrypted": ""} if encrypted else {})


def node_network(application: Application, mtu: int = DOCKER_MTU) -> dict[str, Any]:
    """Returns the config-only network from which Docker creates the bridge on a node. Its name covers its addresses."""
    network = application["network"]
    return {
        "Name": "{bridge}_{interface}_{gateway}".format(**network),
        "ConfigOnly": True,
        "IPAM": {"Driver": "default", "Config": [{"Subnet": network["bridge_subnet"], "Gateway": network["gateway"]}]},
        "Options": {INTERFACE: network["interface"], **_sized(mtu)},
        "Labels": {APPLICATION: application["name"]},
    }


def swarm_networks(application: Application, encrypted: bool, mtu: int = DOCKER_MTU) -> list[dict[str, Any]]:
    network = application["network"]
    overlay = {
        "Name": network["overlay"],
        "Driver": "overlay",
        "Internal": True,
        "IPAM": {"Driver": "default", "Config": [{"Subnet": network["overlay_subnet"]}]},
        "Options": overlay_options(encrypted, mtu),
        "Labels": {APPLICATION: application["name"]},
    }
    # Docker rejects labels on a network that takes its settings from another network.
    source = {"Network": node_network(application)["Name"]}
    return [overlay, {"Name": network["bridge"], "Driver": "bridge", "Scope": "swarm", "ConfigFrom": source}]


def owner(network: Network) -> str:
    """The name of the application to which a network belongs, or an empty string."""
    if _source(network).startswith(f"{network['Name']}_app-"):
        return str(network["Name"]).removesuffix("_bridge")
    return str((network.get("Labels") or {}).get(APPLICATION, ""))


def _source(network: Network) -> str:
    return str((network.get("ConfigFrom") or {}).get("Network", ""))


def _subnets(network: Network) -> list[str]:
    return [one["Subnet"] for one in (network.get("IPAM") or {}).get("Config") or [] if one.get("Subnet")]


def is_overlay(network: Network) -> bool:
    return network.get("Driver") == "overlay" and bool(owner(network))


def oversized(existing: Sequence[Network], mtu: int) -> list[str]:
    """Returns a warning for each application whose overlay sends larger packets than the hosts' network passes."""
    return [
        f"The network of the application {owner(one)} has an MTU above {mtu}, so large responses may hang. "
        "Deploy the application with `state: absent`, which keeps its data, and then deploy it again."
        for one in existing
        if is_overlay(one) and int((one.get("Options") or {}).get(MTU, DOCKER_MTU)) > mtu
    ]


def is_used(network: Network, existing: Sequence[Network]) -> bool:
    return any(_source(one) == network["Name"] for one in existing)


def without_leftovers(existing: Sequence[Network], gateways: Collection[str]) -> list[Network]:
    """After a crash, Docker may never release a config-only network (moby/libnetwork#2295).

    Such a network does not count as deployed once nothing uses it and its gateway address is removed.
    """
    return [
        one
        for one in existing
        if not (one.get("ConfigOnly") and owner(one))
        or one["IPAM"]["Config"][0].get("Gateway") in gateways
        or is_used(one, existing)
    ]


def isolated(applications: Sequence[Application], existing: Sequence[Network]) -> list[Application]:
    """The applications that need rules. An absent application keeps closed rules while the node has its network."""
    found = [one for one in applications if one["state"] == "present"]
    absent = {one["name"] for one in applications if one["state"] == "absent"}
    for network in sorted(existing, key=lambda one: str(one["Name"])):
        if network.get("ConfigOnly") and owner(network) in absent:
            config = network["IPAM"]["Config"][0]
            deployed = {
                "interface": network["Options"][INTERFACE],
                "bridge_subnet": config["Subnet"],
                "gateway": config["Gateway"],
            }
            found.append({"name": owner(network), "network": deployed, "ports": {}, "egress": []})
    return found


def _changes(name: str, wanted: Network, found: Network) -> Iterator[str]:
    options, found_options = wanted.get("Options", {}), found.get("Options") or {}
    if owner(found) != name:
        yield f"The Docker network {found['Name']} does not belong to the application {name}. Remove the network, or rename the application."
    elif _source(wanted):
        return
    elif _subnets(found) != _subnets(wanted) or options.get(INTERFACE) != found_options.get(INTERFACE):
        yield (
            f"The slot or platform_applications_subnet of the application {name} has changed: {found['Name']} has "
            f"{', '.join(_subnets(found))} instead of {_subnets(wanted)[0]}. {REDEPLOY}"
        )
    elif ("encrypted" in options) != ("encrypted" in found_options):
        yield f"application_network_encrypted has changed since the application {name} was deployed. {REDEPLOY}"
    elif wanted.get("Internal") and not found.get("Internal"):
        yield f"The Docker network {found['Name']} is not internal. Deploy the application {name} with `state: absent` first."


def _overlaps(application: Application, existing: Sequence[Network], routes: Sequence[Network]) -> Iterator[str]:
    name, network = application["name"], application["network"]
    used = {
        subnet: f"the Docker network {one['Name']}"
        for one in existing
        if owner(one) != name
        for subnet in _subnets(one)
    }
    for own in (ipaddress.IPv4Network(network[key]) for key in ("bridge_subnet", "overlay_subnet")):
        # A wider route through a router, such as 172.16.0.0/12, does not show that the subnet is in use.
        routed = {
            route["dst"]: f"the route to {route['dst']}"
            for route in routes
            if route["dst"] != "default"
            and route.get("dev") != network["interface"]
            and ("gateway" not in route or ipaddress.IPv4Network(route["dst"]).subnet_of(own))
        }
        for subnet, user in {**routed, **used}.items():
            if ":" not in subnet and own.overlaps(ipaddress.IPv4Network(subnet, strict=False)):
                yield f"The subnet {own} of the application {name} overlaps {user}. Set another slot or platform_applications_subnet."


def problems(
    applications: Sequence[Application], encrypted: bool, existing: Sequence[Network], routes: Sequence[Network]
) -> list[str]:
    """What prevents a deployment. `routes` is the output of `ip -json route`."""
    found = not_listed({owner(one) for one in existing} - {""}, (one["name"] for one in applications))
    for application in applications:
        if application["state"] == "present":
            for wanted in (node_network(application), *swarm_networks(application, encrypted)):
                for one in existing:
                    same_kind = wanted.get("ConfigOnly") and one.get("ConfigOnly")
                    if one["Name"] == wanted["Name"] or (same_kind and owner(one) == application["name"]):
                        found += _changes(application["name"], wanted, one)
            found += _overlaps(application, existing, routes)
    return found
