"""The rule for an application's name, and the names that are derived from it."""

from __future__ import annotations

import hashlib
import re

NAME = re.compile(r"[a-z](?:[a-z0-9-]{0,18}[a-z0-9])?")
NAME_RULE = "Use at most 20 lower-case letters, digits and hyphens. Start with a letter, and do not end with a hyphen."


def prefixed(application: str) -> str:
    """The application's name in RabbitMQ, Consul and the gateways."""
    return f"app-{application}"


def own_route(application: str, service: str) -> str:
    """Returns the name of a route without a key. Service names can contain characters that route names cannot."""
    return f"own-{application}-{hashlib.sha256(service.encode()).hexdigest()[:12]}"


def database_name(application: str) -> str:
    """The application's role and database in PostgreSQL."""
    return prefixed(application).replace("-", "_")


def additional_database_name(application: str, client_name: str) -> str:
    """A name that needs no quotes and fits PostgreSQL's 63 bytes, such as app4_shop_flows.

    The number is the length of the application's name. It separates `b_c` of the application `a` from `c` of `a-b`.
    """
    name = f"app{len(application)}_{application.replace('-', '_')}_{client_name}"
    if re.fullmatch(r"[a-z0-9_]{1,63}(?<!_[0-9a-f]{12})", name):
        return name
    return re.sub(r"[^a-z0-9]", "_", name.lower())[:50] + "_" + hashlib.sha256(name.encode()).hexdigest()[:12]
