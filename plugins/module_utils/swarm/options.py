# Apache License 2.0 (see LICENSE)
"""The options that describe a Swarm service. The module swarm_service documents them."""

from __future__ import annotations

from typing import Any

RESOURCES = {"cpus": {"type": "float", "default": 0}, "memory_bytes": {"type": "int", "default": 0}}
POLICY = {
    "parallelism": {"type": "int", "default": 1},
    "delay_seconds": {"type": "float", "default": 0},
    "failure_action": {"type": "str", "choices": ["pause", "continue", "rollback"], "default": "pause"},
    "monitor_seconds": {"type": "float", "default": 5},
    "max_failure_ratio": {"type": "float", "default": 0},
    "order": {"type": "str", "choices": ["start-first", "stop-first"], "default": "stop-first"},
}
RESTART = {
    "condition": {"type": "str", "choices": ["none", "on-failure", "any"], "default": "any"},
    "delay_seconds": {"type": "float", "default": 5},
    "max_attempts": {"type": "int", "default": 0},
    "window_seconds": {"type": "float", "default": 0},
}
HEALTHCHECK = {
    "test": {"type": "list", "elements": "str", "default": []},
    "interval_seconds": {"type": "float", "default": 30},
    "timeout_seconds": {"type": "float", "default": 30},
    "retries": {"type": "int", "default": 3},
    "start_period_seconds": {"type": "float", "default": 0},
    "start_interval_seconds": {"type": "float", "default": 0},
    "fallback_interval_seconds": {"type": "float", "default": 0},
}
PORT = {
    "target": {"type": "int", "required": True},
    "published": {"type": "int", "default": 0},
    "protocol": {"type": "str", "choices": ["tcp", "udp", "sctp"], "default": "tcp"},
    "mode": {"type": "str", "choices": ["host", "ingress"], "default": "host"},
}


def file_options(secret: bool) -> dict[str, Any]:
    return {
        "name": {"type": "str", "required": True},
        "content": {"type": "str", "default": "", "no_log": secret},
        "path": {"type": "path"},
        "target": {"type": "str", "required": True},
        "uid": {"type": "int", "default": 0},
        "gid": {"type": "int", "default": 0},
        "mode": {"type": "str", "default": "0444"},
    }


def _dict(options: dict[str, Any]) -> dict[str, Any]:
    return {"type": "dict", "default": {}, "options": options, "apply_defaults": True}


def _list(elements: str = "str", **more: Any) -> dict[str, Any]:
    return {"type": "list", "elements": elements, "default": [], **more}


NETWORK = {"name": {"type": "str", "required": True}, "aliases": _list()}
MOUNT = {
    "type": {"type": "str", "choices": ["bind", "volume", "tmpfs"], "default": "bind"},
    "source": {"type": "str", "default": ""},
    "target": {"type": "str", "required": True},
    "read_only": {"type": "bool", "default": False},
    "no_copy": {"type": "bool", "default": False},
    "subpath": {"type": "str", "default": ""},
    "driver": {"type": "str", "default": ""},
    "driver_options": {"type": "dict", "default": {}},
    "labels": {"type": "dict", "default": {}},
    "size_bytes": {"type": "int", "default": 0},
}
ULIMIT = {
    "name": {"type": "str", "required": True},
    "soft": {"type": "int", "required": True},
    "hard": {"type": "int", "required": True},
}
SERVICE_ARGUMENTS: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "image": {"type": "str"},
    "registry_username": {"type": "str", "default": ""},
    "registry_password": {"type": "str", "default": "", "no_log": True},
    "replicas": {"type": "int", "default": 1},
    "initial_replicas": {"type": "int", "default": 1},
    "labels": {"type": "dict", "default": {}},
    "container_labels": {"type": "dict", "default": {}},
    "command": _list(),
    "args": _list(),
    "environment": {"type": "dict", "default": {}},
    "user": {"type": "str", "default": ""},
    "read_only": {"type": "bool", "default": False},
    "drop_capabilities": _list(),
    "no_new_privileges": {"type": "bool", "default": False},
    "process_limit": {"type": "int", "default": 0},
    "log_driver": {"type": "str", "default": ""},
    "log_options": {"type": "dict", "default": {}},
    "init": {"type": "bool", "default": False},
    "tmpfs": _list(),
    "extra_hosts": _list(),
    "dns_servers": _list(),
    "stop_grace_seconds": {"type": "float", "default": 10},
    "healthcheck": _dict(HEALTHCHECK),
    "constraints": _list(),
    "max_replicas_per_node": {"type": "int", "default": 0},
    "limits": _dict(RESOURCES),
    "reservations": _dict(RESOURCES),
    "restart_policy": _dict(RESTART),
    "update": _dict(POLICY),
    "rollback": _dict(POLICY),
    "endpoint_mode": {"type": "str", "choices": ["vip", "dnsrr"], "default": "dnsrr"},
    "ports": _list("dict", options=PORT),
    "secrets": _list("dict", options=file_options(True), no_log=False),
    "configs": _list("dict", options=file_options(False)),
    "mode": {"type": "str", "choices": ["replicated", "global", "job"], "default": "replicated"},
    "networks": _list("dict", options=NETWORK),
    "mounts": _list("dict", options=MOUNT),
    "working_directory": {"type": "str", "default": ""},
    "hostname": {"type": "str", "default": ""},
    "add_capabilities": _list(),
    "groups": _list(),
    "sysctls": {"type": "dict", "default": {}},
    "ulimits": _list("dict", options=ULIMIT),
    "stop_signal": {"type": "str", "default": ""},
    "tty": {"type": "bool", "default": False},
    "open_stdin": {"type": "bool", "default": False},
    "dns_search": _list(),
    "generic_resources": {"type": "dict", "default": {}},
    "spread_over": _list(),
    "unconfined": {"type": "bool", "default": False},
    "give_up_after": {"type": "int", "default": 0},
}
