# Apache License 2.0 (see LICENSE)
"""Writes a host's policy as an nftables table, and reads the groups back from a loaded table. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .settings import Network

TABLE = "inet sutazai_firewall"
#: Deletes the table, and succeeds if there is none. `flush ruleset` would also delete Docker's rules.
DELETE = f"table {TABLE}\ndelete table {TABLE}\n"
AGENT_BRIDGE = "docker0"
DOCKER_BRIDGES = (AGENT_BRIDGE, "docker_gwbridge", "br-*")
EPHEMERAL_PORTS = "32768-60999"
APPLICATION_BRIDGES = "app-*"
#: The applications' table sets this bit of the packet mark on what it allows. Without that table, the firewall stays closed.
APPLICATION_MARK = "0x10000000"
ALLOWED_FOR_APPLICATION = f'meta mark & {APPLICATION_MARK} != 0 accept comment "application_network"'
FAMILIES = {4: "ip", 6: "ip6"}
PROTOCOL_NUMBERS = {"vrrp": 112, "esp": 50}


@dataclass(frozen=True)
class Peers:
    """The addresses of an inventory group, or the networks in a variable."""

    name: str
    networks: frozenset[Network]
    is_group: bool = False

    def versions(self) -> list[int]:
        """An empty group keeps its IPv4 set, so that `missing_members` notices its first host."""
        return sorted({one.version for one in self.networks}) or [4]

    def set_name(self, version: int) -> str:
        return re.sub(r"[^A-Za-z0-9_.-]+", "_", f"{'group_' if self.is_group else ''}{self.name}_v{version}")


@dataclass(frozen=True)
class Rule:
    #: host: a port of the host. container: an agent's port. extra: a port of the host or a published one. egress: from an agent.
    kind: str
    protocol: str
    ports: tuple[str, ...]
    peers: tuple[Peers, ...]
    comment: str


@dataclass(frozen=True)
class Policy:
    rules: tuple[Rule, ...]
    hosts: Peers
    trusted: tuple[Peers, ...]
    runs_agents: bool
    runs_applications: bool
    container_resolver: str
    virtual_address: str


def _sets(peers: Peers) -> Iterator[str]:
    for version in peers.versions():
        networks: list[Any] = sorted((one for one in peers.networks if one.version == version), key=str)
        if peers.is_group:
            flags, elements = "", [str(one.network_address) for one in networks]
        else:
            flags, elements = " flags interval;", [str(one) for one in ipaddress.collapse_addresses(networks)]
        content = f" elements = {{ {', '.join(elements)} }};" if elements else ""
        yield f"  set {peers.set_name(version)} {{ type ipv{version}_addr;{flags}{content} }}"


def _matches(peers: Iterable[Peers], field: str = "saddr") -> list[str]:
    return [f"{FAMILIES[version]} {field} @{one.set_name(version)}" for one in peers for version in one.versions()]


def _accept(policy: Policy, kind: str, field: str = "saddr", port: str = "th dport") -> Iterator[str]:
    for rule in policy.rules:
        if rule.kind == kind:
            protocol = f"meta l4proto {PROTOCOL_NUMBERS.get(rule.protocol, rule.protocol)}"
            for ports in [f" {port} {one}" for one in rule.ports] or [""]:
                yield from (
                    f'{protocol}{ports} {match} accept comment "{rule.comment}"'
                    for match in _matches(rule.peers, field)
                )


def _input(policy: Policy) -> Iterator[str]:
    yield "type filter hook input priority filter; policy drop;"
    yield "ct state established,related accept"
    yield 'iifname "lo" accept'
    yield "meta l4proto { 1, 58 } accept"  # ICMP and ICMPv6
    if resolver := policy.container_resolver:
        dns = f"{'ip6' if ':' in resolver else 'ip'} daddr {resolver} meta l4proto {{ tcp, udp }} th dport 53 accept"
        yield from (f'iifname "{bridge}" {dns}' for bridge in DOCKER_BRIDGES)
    if policy.runs_agents:
        yield f'iifname "{AGENT_BRIDGE}" goto agent_egress'
    if policy.runs_applications:
        yield f'iifname "{APPLICATION_BRIDGES}" {ALLOWED_FOR_APPLICATION}'
    yield 'meta nfproto ipv4 udp sport 67 udp dport 68 accept comment "DHCP"'
    yield 'ip6 daddr fe80::/10 udp dport 546 accept comment "DHCPv6"'
    yield from (f"{match} accept" for match in _matches(policy.trusted))
    yield from _accept(policy, "host")
    yield from _accept(policy, "extra")
    # The kernel may not have tracked connections before this table was loaded. Their replies must not be dropped.
    replies = f"tcp dport {EPHEMERAL_PORTS} tcp flags & (syn | ack) == ack"
    yield from (f"{replies} {match} accept" for match in _matches([policy.hosts]))
    yield "counter drop"


def _forward(policy: Policy) -> Iterator[str]:
    """Docker translates published ports before routing, so their packets never pass the input chain."""
    yield "type filter hook forward priority filter - 10; policy accept;"
    yield "ct state established,related accept"
    if policy.runs_agents:
        yield f'iifname "{AGENT_BRIDGE}" goto agent_egress'
    yield "ct status dnat goto published"
    yield f'oifname "{AGENT_BRIDGE}" counter drop'


def _published(policy: Policy) -> Iterator[str]:
    yield from (f"{match} accept" for match in _matches(policy.trusted))
    if policy.runs_applications:
        yield f'oifname "{APPLICATION_BRIDGES}" {ALLOWED_FOR_APPLICATION}'
    yield from (f'oifname "{AGENT_BRIDGE}" {line}' for line in _accept(policy, "container"))
    yield from _accept(policy, "extra", port="ct original proto-dst")
    yield "counter drop"


def _output(address: str) -> Iterator[str]:
    """A failed load balancer keeps the virtual address for a moment. Without the refusal, the client's next SYN reaches the new holder."""
    refusal = "tcp flags & (rst | ack) == rst | ack tcp sequence 0"
    yield "type filter hook output priority filter; policy accept;"
    yield f'oifname != "lo" {"ip6" if ":" in address else "ip"} saddr {address} {refusal} counter drop'


def render(policy: Policy) -> str:
    """A script for `nft -f` that replaces the table in one transaction."""
    chains = {"input": _input(policy), "forward": _forward(policy), "published": _published(policy)}
    if policy.virtual_address:
        chains["output"] = _output(policy.virtual_address)
    if policy.runs_agents:
        chains["agent_egress"] = iter(
            [*_accept(policy, "egress", "daddr"), "counter reject with icmpx type admin-prohibited"]
        )
    peers = [policy.hosts, *policy.trusted, *(one for rule in policy.rules for one in rule.peers)]
    lines = [line for one in dict.fromkeys(peers) for line in _sets(one)]
    for name, rules in chains.items():
        lines += [f"  chain {name} {{", *(f"    {rule}" for rule in dict.fromkeys(rules)), "  }"]
    return "\n".join(
        [f"# Managed by the Ansible role sutazai.platform.firewall.\n{DELETE}table {TABLE} {{", *lines, "}\n"]
    )


def missing_members(listing: Mapping[str, Any], members: Mapping[str, Sequence[str]]) -> list[str]:
    """The addresses that a table (`nft --json list table`) lacks, in the groups that its rules use."""
    sets = {one["set"]["name"]: one["set"].get("elem", []) for one in listing["nftables"] if "set" in one}
    missing = []
    for group, addresses in members.items():
        names = [Peers(group, frozenset(), is_group=True).set_name(version) for version in FAMILIES]
        if any(name in sets for name in names):
            known = {ipaddress.ip_address(one) for name in names for one in sets.get(name, [])}
            missing += [one for one in addresses if ipaddress.ip_address(one) not in known]
    return sorted(set(missing))
