# Apache License 2.0 (see LICENSE)
"""The ACL token and the definition file of a Consul service, from the options of the module consul_services."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any

Service = dict[str, Any]


def problems(services: list[Service]) -> Iterator[str]:
    seen = set()
    for service in services:
        if not re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", service["name"]):
            yield f"The service name {service['name']} is not a DNS label. Use lowercase letters, digits and hyphens."
        elif not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._-]*", service["id"]):
            yield f"The service ID {service['id']} is invalid. Use letters, digits, dots, hyphens and underscores."
        elif service["id"] in seen:
            yield f"The service ID {service['id']} is used twice. Give each service its own name or ID."
        seen.add(service["id"])


def token_of(service: Service, host: str) -> dict[str, Any]:
    return {
        "name": f"service/{service['id']}/{host}",
        "description": f"Service {service['id']} on {host}",
        "service_identities": [service["name"]],
        "policies": service["policies"],
        "state": "present",
    }


def supported(check: dict[str, Any], version: str) -> dict[str, Any]:
    """Consul before 1.16.2 rejects its whole configuration if a TCP check uses TLS."""
    numbers = [int(number) for number in re.findall(r"\d+", version)]
    if "tcp_use_tls" in check and numbers and numbers < [1, 16, 2]:
        return {key: value for key, value in check.items() if key not in ("tcp_use_tls", "tls_skip_verify")}
    return check


def definition_of(service: Service, token: str, version: str) -> str:
    definition = {
        **{key: service[key] for key in ("id", "name", "port", "tags", "meta")},
        "checks": [supported(check, version) for check in service["checks"]],
        "token": token,
        **({"address": service["address"]} if service["address"] else {}),
        **service["extra"],
    }
    return json.dumps({"service": definition}, indent=4, sort_keys=True)
