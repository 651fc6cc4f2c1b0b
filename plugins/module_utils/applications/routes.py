# Apache License 2.0 (see LICENSE)
"""The labels and published ports that register, route, monitor and scale one service of an application. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.applications.names import prefixed
from ansible_collections.sutazai.platform.plugins.module_utils.workers.autoscaler_rules import WrongRules, parse_rules

ROOT = "/apps"
#: The keys that the load balancers and the relay apply, with their defaults.
EDGE_DEFAULTS = {
    "authentication": "key",
    "hosts": [],
    "certificate": "platform",
    "affinity": False,
    "strip_prefix": True,
    "body_maximum_bytes": None,
}
ROUTE_KEYS = ("port", "check_path", "check_interval_seconds", "metrics_path", *EDGE_DEFAULTS)
AUTHENTICATIONS = ("key", "login", "own")
CERTIFICATES = ("platform", "acme", "own")
#: A certificate for a name in Consul's domain would identify its holder as a part of the platform.
HOST_NAME = re.compile(r"(?=.{,240}$)([a-z0-9]([a-z0-9-]{,61}[a-z0-9])?\.)+(?!consul$)[a-z]([a-z0-9-]{,61}[a-z0-9])?")
SERVICE_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
URL_PATH = re.compile(r"/[A-Za-z0-9._~/-]*")
CHECK_INTERVAL_SECONDS = 5
#: Consul removes an instance after 60 s of failed checks, so several checks must fit into that time.
LONGEST_CHECK_INTERVAL_SECONDS = 20


@dataclass
class Labels:
    service: dict[str, str] = field(default_factory=dict)
    container: dict[str, str] = field(default_factory=dict)
    #: For the option `ports` of the module swarm_service.
    ports: list[dict[str, Any]] = field(default_factory=list)
    consul_service: str = ""
    route: str = ""
    #: The route must reach a new container before the next old one stops. The first check may come before the container listens.
    update_delay_seconds: int = 0


def is_between(value: Any, lowest: int, highest: int) -> bool:
    return isinstance(value, int) and not isinstance(value, bool) and lowest <= value <= highest


def are_host_names(value: Any) -> bool:
    return isinstance(value, (list, tuple)) and all(HOST_NAME.fullmatch(str(name)) for name in value)


def route_settings(service: str, route: Any) -> Mapping[str, Any]:
    """One entry of an application's `routes`, as a mapping. Raises ValueError."""
    where = f"routes.{service}"
    if not SERVICE_NAME.fullmatch(service):
        raise ValueError(f"The service name {service!r} cannot be part of a URL. Start it with a letter or a digit.")
    if route is None or isinstance(route, bool):
        return {}
    if not isinstance(route, Mapping):
        raise ValueError(f"{where} is {route!r}. Use false, or a mapping with the keys {', '.join(ROUTE_KEYS)}.")
    for key, value in route.items():
        if key not in ROUTE_KEYS:
            raise ValueError(f"{where}.{key} is not a valid key. Use {', '.join(ROUTE_KEYS)}.")
        remedy = ""
        if key == "port" and not is_between(value, 1, 65535):
            remedy = "Use the container's port, a number from 1 to 65535."
        elif key == "authentication" and value not in AUTHENTICATIONS:
            remedy = "Use key, login or own."
        elif key == "hosts" and not are_host_names(value):
            remedy = "Use a list of lower-case DNS names, such as [shop.example.com], without * and outside .consul."
        elif key == "certificate" and value not in CERTIFICATES:
            remedy = "Use platform, acme or own."
        elif key in ("affinity", "strip_prefix") and not isinstance(value, bool):
            remedy = "Use true or false."
        elif key == "body_maximum_bytes" and not is_between(value, 1, 2**63 - 1):
            remedy = "Use a whole number of bytes, at least 1."
        elif key == "strip_prefix" and not value and route.get("hosts"):
            remedy = "A service with hosts runs at the path /. Remove strip_prefix or hosts."
        # On the shared origin, any other application could obtain the key that a browser has stored for a login.
        elif (key == "certificate" or (key, value) == ("authentication", "login")) and not route.get("hosts"):
            remedy = f"This setting needs a host name. Set {where}.hosts."
        elif key == "check_interval_seconds" and not is_between(value, 1, LONGEST_CHECK_INTERVAL_SECONDS):
            remedy = f"Use a whole number from 1 to {LONGEST_CHECK_INTERVAL_SECONDS}."
        elif key.endswith("_path") and not URL_PATH.fullmatch(str(value)):
            remedy = "Start with a slash, and use letters, digits and the characters . _ ~ / -."
        if remedy:
            raise ValueError(f"{where}.{key} is {value!r}. {remedy}")
    return route


def scaling_labels(service: str, scaling: Any) -> dict[str, str]:
    try:
        rules = parse_rules({service: scaling}, "scaling")[service]
    except WrongRules as wrong:
        raise ValueError(" ".join(wrong.problems)) from None
    return {
        "swarm.autoscaler": "true",
        "swarm.autoscaler.minimum": str(rules.minimum),
        "swarm.autoscaler.maximum": str(rules.maximum),
    }


def service_labels(
    application: str,
    service: str,
    ports: list[int],
    route: Mapping[str, Any] | bool | None,
    scaling: Mapping[str, Any] | None,
) -> Labels:
    """`ports` are the container's TCP ports in the order of the Compose file. Raises ValueError for invalid settings."""
    labels = Labels(service={} if scaling is None else scaling_labels(service, scaling))
    if route is False or (route is None and not ports):
        return labels
    settings = route_settings(service, route)
    if not ports and "port" not in settings:
        raise ValueError(f"The service {service} has a route but no ports. Set routes.{service}.port.")
    port = settings["port"] if "port" in settings else ports[0]
    prefix = f"{ROOT}/{application}/{service}"
    labels.consul_service, labels.route = f"{prefixed(application)}-{service}", f"{prefix}/"
    labels.ports = [{"target": port, "published": 0, "protocol": "tcp", "mode": "host"}]
    interval = settings.get("check_interval_seconds", CHECK_INTERVAL_SECONDS)
    labels.update_delay_seconds = 2 * interval + 1
    labels.container = {
        "sutazai.service": labels.consul_service,
        "sutazai.port": str(port),
        # Fabio compares strings. Without the last slash, the route of `api` would also match `api-admin`.
        "sutazai.tags": f"urlprefix-{prefix}/ strip={prefix}",
        "sutazai.check": "http" if "check_path" in settings else "tcp",
        "sutazai.check-interval": f"{interval}s",
    }
    for key in ("check_path", "metrics_path"):
        if key in settings:
            labels.container[f"sutazai.{key.replace('_', '-')}"] = str(settings[key])
    return labels
