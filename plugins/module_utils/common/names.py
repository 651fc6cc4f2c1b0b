# Apache License 2.0 (see LICENSE)
"""Reads the names by which clients reach the platform."""

from __future__ import annotations

import ipaddress
import re

DNS_NAME = re.compile(r"(\*\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?")


def subject_alt_name(value: object) -> str:
    """Returns a certificate's entry for a DNS name or an IP address, or an empty string for any other value."""
    name = str(value).lower()
    try:
        return f"IP:{ipaddress.ip_address(name)}"
    except ValueError:
        return f"DNS:{name}" if DNS_NAME.fullmatch(name) else ""


def is_edge_address(value: object) -> bool:
    """Whether a value can be the host of a URL without brackets."""
    return bool(subject_alt_name(value)) and not set("*:") & set(str(value))
