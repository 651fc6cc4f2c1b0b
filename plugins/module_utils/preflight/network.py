# Apache License 2.0 (see LICENSE)
"""Decides which packets must pass between the hosts, and reports those that did not. Pure; for the controller."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..common.problems import Problem, name_list
from ..firewall import policy
from .packets import PROTOCOLS

WHERE = "the network between the hosts"


def needed(platform: policy.Platform, host: str, sources: Iterable[str]) -> dict[str, list[str]]:
    """Returns the services of a host that each source host uses, by the source's address. A range counts as one port."""
    accepted = set(map(str, platform.variable(host, "preflight_accept_ports", "") or ()))
    encrypted = platform.variable(host, "application_network_encrypted", "application_network")
    if not (platform.has_applications(host) and boolean(encrypted)):
        accepted.add("esp")
    rules = [rule for rule in policy.inbound(platform, host) if rule.comment != "firewall"]
    found = {}
    for source in sources:
        if source != host and platform.addresses[source]:
            address = platform.addresses[source][0]
            services = {
                f"{rule.protocol}/{port}".rstrip("/")
                for rule in rules
                if any(one.is_group and ipaddress.ip_network(address) in one.networks for one in rule.peers)
                for port in [ports.partition("-")[0] for ports in rule.ports] or [""]
                if (port or rule.protocol) not in accepted
            }
            found[address] = sorted(services)
    return found


def check(
    results: Mapping[str, Mapping[str, Any]], addresses: Mapping[str, str], remaining: Collection[str]
) -> list[Problem]:
    """Returns one problem for all services that are blocked between the same hosts. `remaining` lacks the failed hosts."""
    if failed := sorted(set(results) - set(remaining)):
        return [Problem(f"The network test failed on {name_list(failed)}.", WHERE, "Fix the errors above.")]
    names = {addresses[name]: name for name, result in results.items() if "missing" in result}
    paths: dict[str, list[str]] = {}
    for packet in sorted(packet for result in results.values() for packet in result.get("missing", ())):
        source, destination, service = packet.split()
        if source in names:  # an unreachable host has sent nothing
            paths.setdefault(service, []).append(f"{names[source]} to {names[destination]}")
    services: dict[tuple[str, ...], list[str]] = {}
    for service, pairs in sorted(paths.items()):
        services.setdefault(tuple(pairs), []).append(service)
    return [
        Problem(
            f"The network blocks {', '.join(map(_title, blocked))} from {name_list(pairs)}.",
            WHERE,
            "Allow this traffic in the provider's firewall; docs/ports.md explains each port. "
            "List a port that stays closed in preflight_accept_ports."
            + (" If ESP cannot pass, set application_network_encrypted to false." if "esp" in blocked else ""),
        )
        for pairs, blocked in services.items()
    ]


def _title(service: str) -> str:
    protocol, _slash, port = service.partition("/")
    return f"{protocol.upper()} port {port}" if port else f"{protocol.upper()} (IP protocol {PROTOCOLS[protocol]})"
