# Apache License 2.0 (see LICENSE)
"""The users as whom the platform's own programs log in to RabbitMQ, with the rights that each needs. Pure functions."""

from __future__ import annotations

import re
from typing import Any

# Celery's own exchanges and queues, which it makes: remote control, events, what is due later.
MAKES = {
    "celery": [r"celery.*", r".*celery\.pidbox"],
    "flower": [r"celeryev.*", r".*celery\.pidbox"],
    "autoscaler": [],  # reads how long queues are, for which the tag is enough
    "agent": [],
}
# Clients that publish to these exchanges and read nothing.
PUBLISHES = {"agent": ["tasks"]}
TAGS = {"autoscaler": ["management"]}


def users(clients: dict[str, dict[str, str]], topology: dict[str, Any], listed: list[str]) -> list[dict[str, Any]]:
    """Of `clients`, which are those of MAKES, each that has a password, unless the inventory says itself what becomes of its user."""
    made: dict[str, dict[str, Any]] = {}
    for client, login in clients.items():
        if not login["password"] or login["name"] in {*listed, *made}:
            continue
        uses = [*MAKES[client], *(declared(topology, login["vhost"]) if client == "celery" else [])]
        made[login["name"]] = {
            "name": login["name"],
            "password": login["password"],
            "tags": TAGS.get(client, []),
            "permissions": [
                {
                    "vhost": login["vhost"],
                    "configure": any_of(MAKES[client]),
                    "write": any_of([*uses, *PUBLISHES.get(client, [])]),
                    "read": any_of([*uses, *([re.escape(login["reads"])] if login.get("reads") else [])]),
                }
            ],
        }
    return list(made.values())


def any_of(patterns: list[str]) -> str:
    return f"^({'|'.join(patterns)})$" if patterns else "^$"


def declared(topology: dict[str, Any], vhost: str) -> list[str]:
    """Patterns for what tasks go through, by rabbitmq_topology."""

    def here(kind: str) -> list[dict[str, Any]]:
        return [
            each
            for each in topology.get(kind) or []
            if each.get("vhost", "/") == vhost and each.get("state", "present") == "present"
        ]

    partitions = [each.get("routing_key_pattern") or f"{each['name']}.{{partition}}" for each in here("partitions")]
    # A pattern that ends with the number also matches the backlog queues.
    partitions += [f"{pattern}.backlog.{{partition}}" for pattern in partitions if not pattern.endswith("{partition}")]
    return [
        *(re.escape(each["name"]) for kind in ("exchanges", "queues") for each in here(kind)),
        *(".*".join(map(re.escape, pattern.split("{partition}"))) for pattern in partitions),
    ]
