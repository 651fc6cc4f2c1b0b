"""Which keys of a Compose service are mapped, which have no effect, and which are rejected."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .report import Service

RESOURCES = ("cpus", "memory")
POLICY = ("parallelism", "delay", "failure_action", "monitor", "max_failure_ratio", "order")
MAPPED = frozenset(
    (
        *("image", "command", "entrypoint", "environment", "working_dir", "user", "group_add", "hostname", "init"),
        *("container_name", "networks", "links", "ports", "extra_hosts", "dns", "dns_search", "depends_on", "labels"),
        *("volumes", "tmpfs", "shm_size", "secrets", "configs", "read_only", "use_api_socket", "privileged"),
        *("cap_add", "cap_drop", "security_opt", "sysctls", "ulimits", "stop_signal", "stop_grace_period", "tty"),
        *("stdin_open", "scale", "cpus", "mem_limit", "mem_reservation", "pids_limit", "gpus", "restart"),
        *("models", "platform", "pull_policy", "deploy.endpoint_mode"),
        *("logging.driver", "logging.options", "deploy.mode", "deploy.replicas", "deploy.labels"),
        *(f"build.{key}" for key in ("context", "dockerfile", "dockerfile_inline", "args", "target")),
        *(f"healthcheck.{key}" for key in ("test", "interval", "timeout", "retries", "start_period", "disable")),
        "healthcheck.start_interval",
        *(f"deploy.resources.limits.{key}" for key in (*RESOURCES, "pids")),
        *(f"deploy.resources.reservations.{key}" for key in (*RESOURCES, "devices", "generic_resources")),
        *(f"deploy.placement.{key}" for key in ("constraints", "preferences", "max_replicas_per_node")),
        *(f"deploy.{policy}.{key}" for policy in ("update_config", "rollback_config") for key in POLICY),
        "deploy.restart_policy.delay",
    )
)
HARMLESS = frozenset(
    (
        *("expose", "profiles", "env_file", "label_file", "develop", "attach"),
        *("build.cache_from", "build.cache_to", "build.tags", "build.labels"),
        *(f"deploy.restart_policy.{key}" for key in ("condition", "max_attempts", "window")),
    )
)
SECTIONS = frozenset(path.rsplit(".", depth)[0] for path in MAPPED for depth in range(1, path.count(".") + 1))
ADVICE = {
    "network_mode": "Call other services by name, and list outside addresses in egress.",
    "ipc": "If the service only needs more shared memory, set shm_size.",
    "devices": "Request a GPU with gpus.",
    "runtime": "Request a GPU with gpus, and make NVIDIA's runtime the default on its host.",
    "volumes_from": "Mount the same named volume in both services.",
    "post_start": "Move the command into the entrypoint or into a job.",
}


def unsupported(keys: Mapping[str, Any], prefix: str = "") -> Iterator[str]:
    for key, value in keys.items():
        path = prefix + key
        if path in SECTIONS and isinstance(value, dict):
            yield from unsupported(value, f"{path}.")
        elif path not in MAPPED and path not in HARMLESS and not key.startswith("x-") and value is not None:
            yield path


def check(service: Service) -> None:
    for path in unsupported(service.keys):
        service.reject(path, f"The platform does not support {path}.", ADVICE.get(path, ""))


def drop_ignored(service: Service) -> None:
    """Removes the keys that the operator gives up. `volumes:/data` stands for the mount at /data."""
    for path in service.settings.get("ignore", {}).get(service.name, []):
        if path.startswith("volumes:"):
            mounts = service.get("volumes", [])
            service.keys["volumes"] = [each for each in mounts if f"volumes:{each['target']}" != path]
            found = len(mounts) != len(service.keys["volumes"])
        else:
            section, _separator, key = path.rpartition(".")
            parent = service.get(section) if section else service.keys
            found = isinstance(parent, dict) and parent.pop(key, None) is not None
        if not found:
            service.warn(f"has no {path}, which ignore lists.")
