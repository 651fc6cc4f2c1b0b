# Apache License 2.0 (see LICENSE)
"""Writes the nftables table that isolates the applications on one host. Pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..firewall.ruleset import APPLICATION_MARK, EPHEMERAL_PORTS

TABLE = "inet sutazai_applications"
#: The platform's PostgreSQL listens on port 5432 of every address, so an application's PgBouncer listens on this port.
PGBOUNCER_PORT = 15432
#: A node passes the packets that it receives on this port to any overlay network that is not encrypted.
VXLAN_PORT = 4789
ALLOW = f"meta mark set meta mark | {APPLICATION_MARK} accept"
REJECT = "counter reject with icmpx type admin-prohibited"
ESTABLISHED = "ct state established,related accept"

Application = Mapping[str, Any]


def _set(values: Iterable[Any]) -> str:
    return f"{{ {', '.join(map(str, values))} }}"


def _networks(values: Iterable[str]) -> str:
    return _set(ipaddress.collapse_addresses(map(ipaddress.IPv4Network, values)))


def _from(application: Application) -> str:
    return 'iifname "{interface}" ip saddr {bridge_subnet}'.format(**application["network"])


def _prerouting(applications: Sequence[Application]) -> Iterator[str]:
    yield "type nat hook prerouting priority dstnat - 10; policy accept;"
    for one in applications:
        if port := one["ports"].get("postgresql"):
            gateway = one["network"]["gateway"]
            yield f"{_from(one)} ip daddr {gateway} tcp dport {port} dnat ip to {gateway}:{PGBOUNCER_PORT}"


def _input(applications: Sequence[Application], resolver: str, bridges: str, subnets: str) -> Iterator[str]:
    yield "type filter hook input priority filter - 20; policy accept;"
    yield ESTABLISHED
    yield 'iifname "lo" accept'  # the chain `output` has checked the user
    for one in applications:
        own = f"{_from(one)} ip daddr {one['network']['gateway']} meta l4proto tcp"
        yield from (f"{own} ct original proto-dst {port} {ALLOW}" for port in sorted(one["ports"].values()))
        if resolver:
            yield f"{_from(one)} ip daddr {resolver} meta l4proto {{ tcp, udp }} th dport 53 {ALLOW}"
    yield f"ip daddr {subnets} {REJECT}"
    yield f"iifname {bridges} goto egress"


def _forward(applications: Sequence[Application], clients: Sequence[str], bridges: str) -> Iterator[str]:
    """Runs before the host firewall's chain, which needs the mark."""
    yield "type filter hook forward priority filter - 20; policy accept;"
    yield ESTABLISHED
    for one in applications:
        yield 'iifname "{interface}" oifname "{interface}" accept'.format(**one["network"])
    yield f"iifname {bridges} oifname != {bridges} goto egress"
    if clients:
        yield f"iifname != {bridges} oifname {bridges} ct status dnat ip saddr {_networks(clients)} {ALLOW}"
    yield f"oifname {bridges} {REJECT}"


def _egress(applications: Sequence[Application], nodes: Sequence[str]) -> Iterator[str]:
    # Another node sees this host's address as the source, and might take the application for Fabio.
    yield f"ct status dnat {REJECT}"
    if nodes:
        yield f"ip daddr {_networks(nodes)} meta l4proto {{ tcp, udp }} th dport {EPHEMERAL_PORTS} {REJECT}"
        yield f"ip daddr {_networks(nodes)} udp dport {VXLAN_PORT} {REJECT}"
    for one in applications:
        for rule in one["egress"]:
            if rule["destinations"]:
                to = f"{_from(one)} ip daddr {_networks(rule['destinations'])} {rule['protocol']} dport"
                yield from (f"{to} {port} {ALLOW}" for port in rule["ports"])
    yield REJECT


def _output(
    applications: Sequence[Application], is_client: bool, check_users: Sequence[int], subnets: str
) -> Iterator[str]:
    """Root cannot connect to a container's address, because docker-proxy would do so for any client."""
    yield "type filter hook output priority filter - 20; policy accept;"
    yield ESTABLISHED
    yield f"ip daddr {_set(one['network']['gateway'] for one in applications)} meta skuid 0 accept"
    users = "" if is_client else f" meta skuid {_set(check_users)}"
    yield f"ip daddr {subnets} ct status dnat{users} accept"
    yield f"ip daddr {subnets} {REJECT}"


def render(applications: Sequence[Application], policy: Mapping[str, Any], check_users: Sequence[int]) -> str:
    """A script for `nft -f` that replaces the table in one transaction. `check_users` may connect to published ports."""
    bridges = _set(f'"{one["network"]["interface"]}"' for one in applications)
    subnets = _networks(one["network"]["bridge_subnet"] for one in applications)
    chains = {
        "prerouting": _prerouting(applications),
        "input": _input(applications, policy["resolver"], bridges, subnets),
        "forward": _forward(applications, policy["clients"], bridges),
        "egress": _egress(applications, policy["nodes"]),
        "output": _output(applications, policy["is_client"], check_users, subnets),
    }
    lines = ["# Managed by the Ansible role sutazai.platform.application_network."]
    lines += [f"table {TABLE}", f"delete table {TABLE}", f"table {TABLE} {{"]
    for name, rules in chains.items():
        lines += [f"  chain {name} {{", *(f"    {rule}" for rule in rules), "  }"]
    return "\n".join([*lines, "}\n"])
