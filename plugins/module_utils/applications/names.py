"""The rule for an application's name, and the names that are derived from it."""

from __future__ import annotations

import re

NAME = re.compile(r"[a-z](?:[a-z0-9-]{0,18}[a-z0-9])?")
NAME_RULE = "Use at most 20 lower-case letters, digits and hyphens. Start with a letter, and do not end with a hyphen."


def prefixed(application: str) -> str:
    """The application's name in RabbitMQ, Consul and the gateways."""
    return f"app-{application}"


def database_name(application: str) -> str:
    """The application's role and database in PostgreSQL."""
    return prefixed(application).replace("-", "_")
