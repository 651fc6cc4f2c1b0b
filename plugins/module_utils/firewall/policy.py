# Apache License 2.0 (see LICENSE)
"""Decides which connections a host allows, from meta/components.yml and the inventory. Pure; for the controller."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import urlsplit

from ..common import components
from . import settings
from .ruleset import Peers, Policy, Rule
from .settings import SettingError

#: Sources in meta/components.yml that stand for the variable firewall_<source>.
VARIABLE_SOURCES = ("ssh_sources", "edge_clients", "data_clients", "operators")
AGENT_CONTAINERS = "agent_containers"
#: The Swarm hosts, if the inventory has applications.
APPLICATION_HOSTS = "application_hosts"
SWARM_GROUPS = ("swarm_managers", "agents")
PORTLESS_PROTOCOLS = ("vrrp", "esp")
#: The agent role's lists of servers, which an inventory may point outside the platform.
AGENT_SERVERS = (
    "agent_rabbitmq_nodes",
    "agent_redis_nodes",
    "agent_redis_sentinels",
    "agent_history_nodes",
    "agent_tracing_urls",
)
#: The keys of agent_environment that name servers.
AGENT_URL = re.compile(r"SUTAZAI_\w+_URL")

#: Returns a host's variable. If it is not set: the default in the role named by the third argument, or None.
Variable = Callable[[str, str, str], Any]


class Platform:
    """The inventory as the firewall sees it. A host in `<group>_removed` is a member of the group until it is deleted."""

    def __init__(self, groups: Mapping[str, Sequence[str]], variable: Variable) -> None:
        self.variable = variable
        self.groups = {name: list(hosts) for name, hosts in groups.items()}
        for name, hosts in groups.items():
            if name.endswith("_removed"):
                self.groups.setdefault(name.removesuffix("_removed"), []).extend(hosts)
        self.addresses = {host: self._addresses(host) for host in self.groups["all"]}

    def _addresses(self, host: str) -> list[str]:
        main = self.variable(host, "platform_address", "")
        groups = [name for name, hosts in self.groups.items() if host in hosts]
        if main is None and (host == "localhost" or any(name.startswith("legacy_") for name in groups)):
            return []
        name = f"firewall_host_addresses of {host}"
        more = settings.items(name, self.variable(host, "firewall_host_addresses", ""))
        if virtual := self.virtual_address(host):  # the kernel may choose it as the source of a connection
            more += [virtual]
        return [settings.address(f"platform_address of {host}", main), *(settings.address(name, one) for one in more)]

    def virtual_address(self, host: str) -> str:
        """Empty unless the host is a load balancer."""
        if host not in self.groups.get("load_balancers", ()):
            return ""
        virtual = self.variable(host, "keepalived_virtual_address", "") or self.variable(host, "platform_vip", "")
        return settings.address("platform_vip", virtual) if virtual else ""

    def members(self, hosts: Sequence[str]) -> dict[str, list[str]]:
        """The addresses of these hosts, by group."""
        wanted = set(hosts)
        return {
            group: [address for host in members if host in wanted for address in self.addresses[host]]
            for group, members in self.groups.items()
        }

    def group(self, name: str) -> Peers:
        addresses = (address for host in self.groups.get(name, ()) for address in self.addresses[host])
        return Peers(name, frozenset(map(ipaddress.ip_network, addresses)), is_group=True)

    def peers(self, name: str, values: Any) -> tuple[Peers, ...]:
        """Resolves a list of addresses, networks, hosts and groups. An empty list allows nothing."""
        groups, networks = [], set()
        for value in settings.items(name, values):
            if isinstance(value, str) and value in self.groups:
                groups.append(self.group(value))
            else:
                addresses = self.addresses.get(value, [value]) if isinstance(value, str) else [value]
                networks |= {settings.network(name, one) for one in addresses}
        return (*groups, Peers(name, frozenset(networks))) if networks else tuple(groups)

    def setting(self, host: str, name: str) -> tuple[Peers, ...]:
        return self.peers(name, self.variable(host, name, "firewall"))

    def has_applications(self, host: str) -> bool:
        return bool(self.variable(host, "applications", ""))

    def roles(self, host: str) -> list[components.Role]:
        """The roles that the host runs. The firewall always counts, so that no ruleset lacks its SSH rule."""
        return [
            role
            for role in components.roles_on(self.groups, host, self.variable(host, "gateway_engine", "") or "")
            if role.name == "firewall" or components.is_enabled(role, lambda name: self.variable(host, name, ""))
        ]

    def ports(self, host: str, role: str, entry: components.Ports) -> tuple[str, ...] | None:
        """The ports of an entry on a host, or None if the entry opens nothing there."""
        if entry.group and host not in self.groups.get(entry.group, ()):
            return None
        if any(self.variable(host, name, role) != value for name, value in entry.where.items()):
            return None
        found = tuple(port for wanted in entry.ports for port in self._resolved(host, role, str(wanted)))
        return found if found or entry.protocols[0] in PORTLESS_PROTOCOLS else None

    def _resolved(self, host: str, role: str, wanted: str) -> list[str]:
        if wanted[0].isdigit():
            return [settings.port(role, wanted)]
        name, _plus, offset = wanted.partition(" + ")
        name, _each, key = name.partition("[].")
        value = self.variable(host, name, role)
        values = [one.get(key) for one in value] if key else value if isinstance(value, list) else [value]
        ports = [settings.port(name, one) for one in values if str(one) != "0"]  # 0 disables a listener
        return [settings.port(wanted, int(one) + int(offset)) for one in ports] if offset else ports


def inbound(platform: Platform, host: str) -> Iterator[Rule]:
    for role in platform.roles(host):
        for entry in role.ports:
            if not entry.sources or (ports := platform.ports(host, role.name, entry)) is None:
                continue
            peers: list[Peers] = []
            for source in entry.sources:
                if source in VARIABLE_SOURCES:
                    peers += platform.setting(host, f"firewall_{source}")
                elif source.endswith("_groups"):
                    peers += map(platform.group, settings.items(source, platform.variable(host, source, role.name)))
                elif source == APPLICATION_HOSTS:
                    peers += map(platform.group, SWARM_GROUPS if platform.has_applications(host) else ())
                elif source != AGENT_CONTAINERS:
                    peers.append(platform.group(source))
            for protocol in entry.protocols:
                yield Rule("container" if entry.published else "host", protocol, ports, tuple(peers), role.name)


def operator_rules(platform: Platform, host: str, name: str, kind: str, peers: str) -> Iterator[Rule]:
    for number, given in enumerate(settings.items(name, platform.variable(host, name, "firewall"))):
        protocol, ports, values = settings.rule(f"{name}[{number}]", given, peers)
        yield Rule(kind, protocol, ports, platform.peers(f"{name}[{number}].{peers}", values), name)


def platform_egress(platform: Platform) -> Iterator[Rule]:
    """Agents may connect to every member of a service, because Redis redirects them to members that they were not given."""
    for role in components.table().roles().values():
        group = role.groups[0]
        for entry in role.ports:
            if AGENT_CONTAINERS in entry.sources:
                members = platform.groups.get(group, ())
                ports = {port for member in members for port in platform.ports(member, role.name, entry) or ()}
                if ports:
                    yield Rule("egress", "tcp", tuple(sorted(ports)), (platform.group(group),), role.name)


def agent_servers(platform: Platform, host: str) -> Iterator[tuple[str, str]]:
    """The servers that the inventory gives to the agents, each with its variable. A manager creates the service."""
    manager = next(iter(platform.groups.get("swarm_managers", ())), host)
    for name in AGENT_SERVERS:
        yield from ((name, str(one)) for one in settings.items(name, platform.variable(manager, name, "")))
    for key, value in (platform.variable(manager, "agent_environment", "") or {}).items():
        if AGENT_URL.fullmatch(key):
            yield from ((f"agent_environment.{key}", one.strip()) for one in str(value).split(",") if one.strip())


def covers(rules: Sequence[Rule], port: str) -> bool:
    """Whether one of the rules allows a TCP port for at least one address."""
    return any(
        int(ports.split("-")[0]) <= int(port) <= int(ports.split("-")[-1])
        for rule in rules
        if rule.protocol == "tcp" and any(peers.networks for peers in rule.peers)
        for ports in rule.ports
    )


def require_gateway_clients(rules: Sequence[Rule], extra: Sequence[Rule]) -> None:
    """Without hosts in the group load_balancers, only the operator knows who connects to the gateways."""
    for rule in rules:
        unreachable = [(peers.name, bool(peers.networks)) for peers in rule.peers] == [("load_balancers", False)]
        if unreachable and not covers(extra, rule.ports[0]):
            raise SettingError(
                "The group load_balancers has no hosts, so the firewall would block the gateway's port "
                f"{rule.ports[0]}. Allow your own load balancers in firewall_extra_rules."
            )


def configured_egress(platform: Platform, host: str, extra: Sequence[Rule]) -> Iterator[Rule]:
    services = {
        f"{name}.service.consul": group
        for group, names in components.certificate_names(platform.groups).items()
        for name in names
    }
    for number, (name, server) in enumerate(agent_servers(platform, host)):
        port = ""
        try:
            url = urlsplit(server if "://" in server else f"//{server}")
            port = settings.port(name, url.port or {"http": 80, "https": 443}.get(url.scheme))
            peers = platform.peers(f"agent_server_{number}", [services.get(url.hostname or "", url.hostname)])
        except ValueError:
            if port and covers(extra, port):
                continue
            # The value is not shown, because a URL may contain a password.
            raise SettingError(
                f"{name} has a server whose address or port the firewall cannot determine, so the agents could not "
                "reach it. Add the server's addresses and port to firewall_agent_egress."
            ) from None
        yield Rule("egress", "tcp", (port,), peers, name.partition(".")[0])


def policy(platform: Platform, host: str) -> Policy:
    for name in ("firewall_ssh_sources", "firewall_ssh_ports"):
        if not settings.items(name, platform.variable(host, name, "firewall")):
            raise SettingError(f"{name} is empty, so the controller could not connect. Add at least one entry.")
    for source in VARIABLE_SOURCES:  # also on hosts that do not use the variable, so that a mistake stops every host
        platform.setting(host, f"firewall_{source}")
    roles = {role.name for role in platform.roles(host)}
    trusted = platform.setting(host, "firewall_trusted_sources")
    rules = list(inbound(platform, host))
    extra = list(operator_rules(platform, host, "firewall_extra_rules", "extra", "sources"))
    if not any(peers.networks for peers in trusted):
        require_gateway_clients(rules, extra)
    rules += extra
    if "agent" in roles:
        egress = list(operator_rules(platform, host, "firewall_agent_egress", "egress", "destinations"))
        rules += [*platform_egress(platform), *configured_egress(platform, host, egress), *egress]
    resolver = platform.variable(host, "docker_dns_address", "docker") if "docker" in roles else ""
    return Policy(
        rules=tuple(rules),
        hosts=platform.group("all"),
        trusted=trusted,
        runs_agents="agent" in roles,
        runs_applications="application_network" in roles,
        container_resolver=settings.address("docker_dns_address", resolver) if resolver else "",
        virtual_address=platform.virtual_address(host),
    )
