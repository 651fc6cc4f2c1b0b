"""The free disk space that a host needs: a fixed amount, and more until its large files are installed."""

from __future__ import annotations

from typing import Any

from ..common.problems import Problem
from .model import Host, Inventory, as_boolean
from .variables import number

#: Planning values. Ollama's download and its extracted CUDA libraries are on disk at the same time.
OLLAMA_MB = 7168
#: The agent image's root file system, its layer and its archive.
IMAGE_BUILD_MB = 1536
METRICS_BYTES_PER_HOST_AND_DAY = 12_700_000
#: A planning value. Badger stores a generated trace of eight spans with six attributes each in 5,600 bytes, and needs space for compaction.
TRACE_BYTES = 10_000
#: The rules of these roles reject a retention above this share of the file system.
LARGEST_SHARE = {"prometheus": 0.9, "victoriametrics": 1.0}
SETTING = "preflight_disk_required_mb"


def installation_mb(inventory: Inventory, host: Host) -> dict[str, int]:
    """What the first installation of each role needs in /opt/sutazai. The inventory's own figure replaces these."""
    if SETTING in host.values:
        return {}
    needs = {}
    if "ollama" in host.roles and "ollama_artifact_file" not in host.raw:
        needs["ollama"] = OLLAMA_MB
    if "registry" in host.roles and as_boolean(host.get("registry_publish_agent_image")):
        needs["registry"] = IMAGE_BUILD_MB
    return needs


def retention(inventory: Inventory, host: Host) -> dict[str, dict[str, Any]]:
    """By role, the data directory and the size that its retention permits."""
    days, hours = (
        number(host, "victoriametrics_retention_days", default=0),
        number(host, "jaeger_retention_hours", default=0),
    )
    queues = max(len(inventory.members("tracing")), 1)
    sizes = {
        "prometheus": number(host, "prometheus_retention_max_bytes", default=0),
        "victorialogs": number(host, "victorialogs_retention_max_bytes", default=0),
        "victoriametrics": (days or 0) * len(inventory.hosts) * METRICS_BYTES_PER_HOST_AND_DAY,
        "jaeger": (hours or 0) * 3600 * TRACE_BYTES,
        "otel_collector": (number(host, "otel_collector_queue_bytes", default=0) or 0) * queues,
    }
    return {
        role: {"directory": str(host.get(f"{role}_data_directory")), "mb": int(size) // 2**20}
        for role, size in sizes.items()
        if size and role in host.roles
    }


def shared_disks(name: str, plan: dict[str, Any], state: dict[str, Any]) -> list[Problem]:
    """A warning if the roles overfill a file system together, and an error if a role would reject it later."""
    by_device: dict[tuple[int, int], dict[str, int]] = {}
    for role, store in plan.get("retention", {}).items():
        if found := state.get("file_systems", {}).get(store["directory"]):
            by_device.setdefault((found["device"], found["size_mb"]), {})[role] = store["mb"]
    return [
        Problem(
            f"The monitoring data on {name} can grow to {sum(roles.values())} MB on a file system of {size} MB: "
            + ", ".join(f"{role} {mb} MB" for role, mb in roles.items())
            + (". The figure for jaeger assumes one trace per second." if "jaeger" in roles else "."),
            f"host {name}",
            "Lower the retention of these roles, or move a data directory to another disk (docs/start/planning.md).",
            warning=not any(roles.get(role, 0) > share * size for role, share in LARGEST_SHARE.items()),
        )
        for (_device, size), roles in by_device.items()
        if sum(roles.values()) > 0.9 * size
    ]


def disk(name: str, plan: dict[str, Any], state: dict[str, Any]) -> list[Problem]:
    pending = {role: mb for role, mb in plan.get("installation_mb", {}).items() if role not in state["installed"]}
    # By directory: the free space, the fixed need, and the roles that are still to be installed there.
    places = {"/var/lib": (state["disk_free_mb"], plan["disk_mb"], pending)}
    if state.get("artifact_disk_free_mb") is not None:
        places = {
            "/var/lib": (state["disk_free_mb"], plan["disk_mb"], {}),
            "/opt/sutazai": (state["artifact_disk_free_mb"], 0, pending),
        }
    problems = []
    for directory, (free, fixed, roles) in places.items():
        needed = fixed + sum(roles.values())
        if free >= needed:
            continue
        parts = " and ".join(f"{mb} MB to install {role}" for role, mb in roles.items())
        problems.append(
            Problem(
                f"{name} has {free} MB free in {directory}; at least {needed} MB are required"
                + (f", including {parts}." if parts else "."),
                f"host {name}",
                f"Free or add disk space (docs/start/planning.md), or lower {SETTING}.",
            )
        )
    return problems
