# Apache License 2.0 (see LICENSE)
"""Validates the addresses, ports and rules in the firewall's variables. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Any, TypeAlias

Network: TypeAlias = "ipaddress.IPv4Network | ipaddress.IPv6Network"


class SettingError(ValueError):
    """A variable has a value from which no rule can be made."""


def items(name: str, value: Any) -> list[Any]:
    """A variable without a value is an empty list."""
    if value is None:
        return []
    if isinstance(value, (str, bytes)) or not isinstance(value, Sequence):
        raise SettingError(f"{name} is {value!r}. Set it to a list.")
    return list(value)


def network(name: str, value: Any) -> Network:
    try:
        if isinstance(value, str) and "%" not in value:
            return ipaddress.ip_network(value)
    except ValueError:
        pass
    raise SettingError(
        f"{name} contains {value!r}. Use an IP address, a network without host bits (such as 192.0.2.0/24), "
        "or the name of an inventory host or group."
    )


def address(name: str, value: Any) -> str:
    try:
        if isinstance(value, str) and "%" not in value:
            return str(ipaddress.ip_address(value))
    except ValueError:
        pass
    raise SettingError(f"{name} is {value!r}. Set it to an IP address.")


def port(name: str, value: Any) -> str:
    """A port or a range of ports, as nftables writes it."""
    found = re.fullmatch(r"([0-9]{1,5})(?:-([0-9]{1,5}))?", str(value))
    first, last = (int(found[1]), int(found[2] or found[1])) if found else (0, 0)
    if not 1 <= first <= last <= 65535:
        raise SettingError(f"{name} contains {value!r}. Use a port from 1 to 65535, or a range such as 8000-8010.")
    return str(first) if first == last else f"{first}-{last}"


def rule(name: str, value: Any, peers: str) -> tuple[str, tuple[str, ...], list[Any]]:
    """The protocol, ports and peers of an operator's rule. `peers` is the key `sources` or `destinations`."""
    if not isinstance(value, Mapping) or set(value) - {"protocol"} != {"ports", peers}:
        raise SettingError(f"{name} is {value!r}. Give it the keys ports and {peers}, and optionally protocol.")
    protocol = value.get("protocol", "tcp")
    if protocol not in ("tcp", "udp"):
        raise SettingError(f"{name}.protocol is {protocol!r}. Set it to tcp or udp.")
    ports = tuple(port(f"{name}.ports", one) for one in items(f"{name}.ports", value["ports"]))
    if not ports:
        raise SettingError(f"{name}.ports is empty. List the ports, or use 1-65535 for all ports.")
    return str(protocol), ports, items(f"{name}.{peers}", value[peers])
