"""Distributes the platform's components over a short list of hosts, for a new inventory."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..common.limits import HOSTS

#: Consul and RabbitMQ identify a host by the first label of its name.
HOST_NAME = re.compile(r"[a-z]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*")
SYNTAX = "-e new_inventory_hosts=a=10.0.0.1,b=10.0.0.2,c=10.0.0.3"
GATEWAY_ENGINES = {"envoy": "envoy_gateway", "envoy_gateway": "envoy_gateway", "kong": "kong"}
QUORUM_SIZE = 3
REDIS_CLUSTER_SIZE = 6
#: The comment beside each group in hosts.yml.
GROUP_NOTES = {
    "consul_servers": "3 or 5",
    "rabbitmq": "3 or 5",
    "redis": "3 or 5 with Sentinel; 6, 8, 10, ... with Redis Cluster",
    "postgresql": "3 or more",
    "swarm_managers": "3 or 5",
    "backup": "each host keeps a complete copy of the database backups",
    "load_balancers": "clients connect here",
    "gateways": "check API keys and route requests",
    "fabio": "forwards requests to the agents",
    "registry": "serves the agent image",
    "agents": "run the agent containers and the workers",
    "ollama": "run the models",
    "logs": "each host keeps the logs of all hosts",
    "monitoring": "Prometheus, Alertmanager and the status page",
}


class InvalidTopology(ValueError):
    """The message names the wrong value and the fix."""


@dataclass(frozen=True)
class Topology:
    addresses: dict[str, ipaddress.IPv4Address]
    subnet: ipaddress.IPv4Network
    vip: ipaddress.IPv4Address | None
    groups: dict[str, list[str]]
    gateway_engine: str

    @property
    def highly_available(self) -> bool:
        return len(self.addresses) > 1

    @property
    def redis_mode(self) -> str:
        return "cluster" if len(self.groups["redis"]) >= REDIS_CLUSTER_SIZE else "sentinel"


def _address(text: str, owner: str) -> ipaddress.IPv4Address:
    try:
        address = ipaddress.IPv4Address(text.strip())
    except ValueError:
        raise InvalidTopology(f"The address of {owner} is '{text}', which is not an IPv4 address.") from None
    if address.is_loopback or address.is_unspecified or address.is_multicast or address.is_link_local:
        raise InvalidTopology(f"The address of {owner} is {address}. Use an address that other hosts can reach.")
    return address


def pairs(given: object, syntax: str) -> Iterator[tuple[str, str]]:
    """Reads `name=address,name=address`, a list of such pairs, or a mapping from names to addresses."""
    if isinstance(given, Mapping):
        entries = [f"{name}={address}" for name, address in given.items()]
    elif isinstance(given, list):
        entries = [str(entry) for entry in given]
    else:
        entries = str(given).split(",")
    for entry in entries:
        name, separator, text = (part.strip() for part in entry.partition("="))
        if not entry.strip():
            # The command line `-e "new_inventory_hosts=a=..., b=..."` ends the value at the space.
            raise InvalidTopology(f"The list of hosts has an empty entry. Write the list without spaces: {syntax}")
        if not separator:
            raise InvalidTopology(f"The host '{entry.strip()}' is not of the form name=address. Example: {syntax}")
        yield name, text


def parse_hosts(given: object) -> dict[str, ipaddress.IPv4Address]:
    hosts: dict[str, ipaddress.IPv4Address] = {}
    for name, text in pairs(given, SYNTAX):
        if not HOST_NAME.fullmatch(name) or name in ("localhost", "all", "ungrouped", *GROUP_NOTES):
            raise InvalidTopology(
                f"'{name}' can't be a host name. Use lower-case letters, digits, hyphens and dots, starting with a "
                "letter. Do not use localhost or the name of a group."
            )
        if len(hosts) == HOSTS:
            raise InvalidTopology(f"new_inventory_hosts has more than {HOSTS:,} hosts. Create several platforms.")
        address = _address(text, name)
        for other, other_address in hosts.items():
            if other.partition(".")[0] == name.partition(".")[0]:
                raise InvalidTopology(f"The hosts {other} and {name} have the same short name. Rename one of them.")
            if other_address == address:
                raise InvalidTopology(
                    f"The hosts {other} and {name} have the same address, {address}. Use a different address for "
                    "each host."
                )
        hosts[name] = address
    if len(hosts) in (0, 2):
        raise InvalidTopology(
            f"{len(hosts)} hosts were given. Use 3 or more for high availability, so that a majority remains after "
            "one host fails. Use 1 host for a trial."
        )
    return hosts


def _subnet(given: str, addresses: list[ipaddress.IPv4Address]) -> ipaddress.IPv4Network:
    """By default the smallest network of /24 or larger that contains all addresses."""
    if not given:
        subnet = ipaddress.IPv4Network((addresses[0], 24), strict=False)
        while not all(address in subnet for address in addresses):
            subnet = subnet.supernet()
        if subnet.prefixlen < 16:
            raise InvalidTopology(
                f"The smallest network that contains all host addresses is {subnet}, which is unusually large. Check "
                "the addresses, or set their network with -e new_inventory_subnet=..."
            )
        return subnet
    try:
        subnet = ipaddress.IPv4Network(given)
    except ValueError as error:
        raise InvalidTopology(f"new_inventory_subnet is '{given}', which is not an IPv4 network: {error}.") from None
    if outside := [str(address) for address in addresses if address not in subnet]:
        raise InvalidTopology(f"new_inventory_subnet is {subnet}, which does not contain {', '.join(outside)}.")
    return subnet


def _groups(names: list[str], monitoring: bool, gateway_engine: str) -> dict[str, list[str]]:
    """The first three hosts hold the quorums. With five hosts or more, the next two take the edge off them."""
    quorum = names[:QUORUM_SIZE]
    edge = names[QUORUM_SIZE : QUORUM_SIZE + 2] if len(names) >= QUORUM_SIZE + 2 else quorum
    compute = names if edge is quorum else names[QUORUM_SIZE - 1 :]
    groups = {
        "consul_servers": quorum,
        "rabbitmq": quorum,
        "redis": names[:REDIS_CLUSTER_SIZE] if len(names) >= REDIS_CLUSTER_SIZE else quorum,
        "postgresql": quorum,
        "swarm_managers": quorum,
        "backup": edge[-2:],
        "load_balancers": edge,
        "gateways": edge[:2] if gateway_engine == "kong" else edge,
        "fabio": edge,
        "registry": edge[:2],
        "agents": compute,
        "ollama": compute,
        "logs": edge[-2:],
    }
    return {**groups, "monitoring": edge[-2:]} if monitoring or len(names) > 1 else groups


def plan(hosts: object, subnet: str = "", vip: str = "", monitoring: bool = False, gateway: str = "") -> Topology:
    """A single host gets monitoring only on request. Several hosts always get it."""
    addresses = parse_hosts(hosts)
    virtual = _address(vip, "new_inventory_vip") if vip else None
    if owners := [name for name, address in addresses.items() if address == virtual]:
        raise InvalidTopology(f"new_inventory_vip is {virtual}, the address of {owners[0]}. Use an unused address.")
    network = _subnet(subnet, [*addresses.values(), *([virtual] if virtual else [])])
    engine = GATEWAY_ENGINES.get(gateway or "envoy")
    if engine is None:
        raise InvalidTopology(f"new_inventory_gateway is '{gateway}'. Use envoy or kong.")
    return Topology(addresses, network, virtual, _groups(list(addresses), monitoring, engine), engine)


def _key(name: str) -> str:
    """YAML would read some names, such as `no` and `on`, as other types."""
    return f'"{name}"' if name in ("yes", "no", "on", "off", "true", "false", "null") else name


def _host_line(name: str, address: ipaddress.IPv4Address, variables: Mapping[str, object]) -> str:
    others = "".join(f", {key}: {json.dumps(value)}" for key, value in variables.items())
    return f"    {_key(name)}: {{platform_address: {address}{others}}}"


def hosts_file(topology: Topology, variables: Mapping[str, Mapping[str, object]]) -> str:
    lines = [
        "---",
        "# To scale out, add a host here and to its groups, then run sutazai.platform.scale.",
        "# Set platform_failure_domain (rack, hypervisor, zone) on hosts that can fail together.",
        "all:",
        "  hosts:",
        *(_host_line(name, address, variables[name]) for name, address in topology.addresses.items()),
        "  children:",
    ]
    for group, members in topology.groups.items():
        lines += [f"    {group}: # {GROUP_NOTES[group]}", "      hosts:"]
        lines += [f"        {_key(name)}:" for name in members]
    if "monitoring" not in topology.groups:
        lines.append("    # monitoring: add this group for alerts and the status page")
    return "\n".join(lines) + "\n"
