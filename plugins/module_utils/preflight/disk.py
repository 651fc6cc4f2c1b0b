"""The free disk space that a host needs: a fixed amount, more until its large files are installed, and its budgets."""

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
#: The budgets on one file system must add up to less than this share.
BUDGETS_SHARE = 0.8
#: Planning values: Debian, the programs, images, the smallest model and the journal; and the role patroni's max_wal_size.
SYSTEM_MB = 8000
WAL_MB = 4096
#: The history's files also hold deleted rows until a vacuum.
HISTORY_FILES_FACTOR = 1.5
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
    """By name, each growing directory and its limits, in `mb` or in `percent` of the disk. The smaller limit applies."""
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
    stores: dict[str, dict[str, Any]] = {
        role: {
            "directory": str(host.get(f"{role}_data_directory")),
            "mb": int(size) // 2**20,
            "percent": _percent(host, f"{role}_retention"),
        }
        for role, size in sizes.items()
        if size and role in host.roles
    }
    return stores | _store_budgets(inventory, host) | {"system": {"directory": "/var/lib", "mb": SYSTEM_MB}}


def _percent(host: Host, prefix: str) -> float:
    return max(number(host, f"{prefix}_max_disk_percent", default=0) or 0, 0)


def _store_budgets(inventory: Inventory, host: Host) -> dict[str, dict[str, Any]]:
    history = max(
        (_percent(each, "celery_history") for each in inventory.hosts.values() if "celery" in each.roles), default=0
    )
    stores: dict[str, dict[str, Any]] = {}
    if "patroni" in host.roles:
        directory = str(host.get("patroni_data_directory") or "/var/lib/postgresql")
        stores["WAL"] = {"directory": directory, "mb": WAL_MB}
        stores["history"] = {"directory": directory, "percent": history * HISTORY_FILES_FACTOR}
    if "backup" in host.groups and (percent := _percent(host, "pgbackrest")):
        # A new full backup is complete before the oldest one expires.
        stores["pgbackrest"] = {
            "directory": str(host.get("pgbackrest_repository_directory")),
            "percent": percent + history,
        }
    if "redis" in host.roles:
        stores["Redis backups"] = {"directory": "/var/backups/redis", "percent": _percent(host, "redis_backup")}
    return stores


def shared_disks(name: str, plan: dict[str, Any], state: dict[str, Any]) -> list[Problem]:
    """A warning if the roles overfill a file system together, and an error if a role would reject it later."""
    by_device: dict[tuple[int, int], dict[str, int]] = {}
    for role, store in plan.get("retention", {}).items():
        if found := state.get("file_systems", {}).get(store["directory"]):
            limits = (store.get("mb", 0), int(store.get("percent", 0) * found["size_mb"] / 100))
            if any(limits):
                by_device.setdefault((found["device"], found["size_mb"]), {})[role] = min(filter(None, limits))
    return [
        Problem(
            f"The data on {name} can grow to {sum(roles.values())} MB on a file system of {size} MB: "
            + ", ".join(f"{role} {mb} MB" for role, mb in roles.items())
            + (". The figure for jaeger assumes one trace per second." if "jaeger" in roles else "."),
            f"host {name}",
            "Keep the sum below 80 %: lower these budgets or retentions, or move a data directory to another disk (docs/start/planning.md).",
            warning=not any(roles.get(role, 0) > share * size for role, share in LARGEST_SHARE.items()),
        )
        for (_device, size), roles in by_device.items()
        if sum(roles.values()) >= BUDGETS_SHARE * size and roles.keys() - {"system", "WAL"}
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
