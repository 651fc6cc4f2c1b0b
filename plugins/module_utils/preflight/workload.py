"""Adds the models, their worker pools and the applications to each host's memory budget.

These amounts change neither the stores' shares nor the roles' minimums. An exceeded budget is therefore a warning, and `site` can still
repair a running platform. Only models that exceed their own unit's limit are an error.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ..common.problems import Problem, name_list
from ..ollama import sizing
from ..redis.applications import server_options
from ..redis.memory import size_bytes
from ..workers import model_slots
from .application_demand import active_hosts
from .capacity import MIB, Plan, State, claims_mb, table
from .inference import models_of
from .model import Host, Inventory, as_boolean
from .variables import number

#: Estimates for a light load.
POOLER_MB, PROXY_MB, REDIS_AND_SENTINEL_MB = 8, 32, 24
REDIS_OVERHEAD = 1.25
#: The size of quantized weights, compared with 16-bit weights.
Q8_RATIO, Q4_RATIO = 0.54, 0.32


def _whole(host: Host, name: str) -> int:
    return int(number(host, name, default=0) or 0)


def _ollama_model(host: Host, model: Mapping[str, Any]) -> dict[str, Any]:
    """The names of the artifacts are those of the role's __ollama_files."""
    name, quantize = str(model["name"]), str(model.get("quantize") or "").lower()
    files = [f"{name}-{file}" for file in model.get("files") or {} if file.endswith((".safetensors", ".gguf"))]
    return {
        "name": name,
        "artifacts": ["model-" + each.replace("/", "-").replace(":", "-") for each in files or [name]],
        "context_length": int((model.get("parameters") or {}).get("num_ctx") or _whole(host, "ollama_context_length")),
        "ratio": Q8_RATIO if quantize.startswith("q8") else Q4_RATIO if quantize.startswith("q") else 1,
    }


def _servers(host: Host) -> dict[str, dict[str, Any]]:
    found: dict[str, dict[str, Any]] = {}
    if "ollama" in host.roles:
        found["ollama"] = {
            "models": [_ollama_model(host, model) for model in host.get("ollama_models") or []],
            "slots": _whole(host, "ollama_parallel"),
            "most_slots": _whole(host, "ollama_parallel_maximum") or sizing.default_maximum([]),
            "percent": _whole(host, "ollama_memory_percent"),
            "cache_mb": 0,
            "uses_gpu": not as_boolean(host.get("ollama_allow_cpu")),
        }
    if "llama_server" in host.roles:
        model = {"name": str(host.get("llama_server_model")), "artifacts": ["llama-server-model"], "ratio": 1}
        found["llama_server"] = {
            "models": [{**model, "context_length": _whole(host, "llama_server_context_length")}],
            "slots": _whole(host, "llama_server_slots") or 1,
            "cache_mb": _whole(host, "llama_server_prompt_cache_mb"),
            # The default build is for CPUs.
            "uses_gpu": bool({"llama_server_artifact_url", "llama_server_artifact_file"} & set(host.values)),
        }
    estimated = host.get("preflight_memory_needs_mb") or {}
    return {
        role: {**server, "max_percent": _whole(host, f"{role}_memory_max_percent") or 100, "given": role in estimated}
        for role, server in found.items()
    }


def _pools_mb(inventory: Inventory, host: Host) -> int:
    """Assumes that each server has the most slots that a CPU gets by default."""
    models = models_of(inventory, host) if "celery" in host.roles else []
    if not any(model["has_pool"] for model in models):
        return 0
    slots = {
        "total": _whole(host, "celery_model_slots"),
        "maximum": _whole(host, "celery_model_slots_concurrency_maximum"),
        "models": models,
        "by_url": {url: str(sizing.default_maximum([])) for model in models for url in model["slot_urls"]},
        "responses": [],
        "deployed": {},
    }
    workers = len(inventory.members("agents"))
    pools = [pool for pool in host.get("celery_pools") or [] if pool.get("queues")]
    further = [each for pool in pools for each in model_slots.pools(pool, slots, workers)[1:]]
    return sum(int(pool["concurrency"]) + 1 for pool in further) * model_slots.PROCESS_BYTES // MIB


def _containers_mb(inventory: Inventory) -> int:
    """One agent host's equal part. A service counts with its reservation, or else with its limit."""
    hosts, total = len(active_hosts(inventory)), 0
    for swarm in (service["swarm"] for application in inventory.applications for service in application["services"]):
        count = {"job": 0, "global": hosts}.get(swarm["mode"], swarm.get("initial_replicas", swarm["replicas"]))
        total += count * (swarm["reservations"]["memory_bytes"] or swarm["limits"]["memory_bytes"])
    return math.ceil(total / hosts / MIB)


def _applications_mb(inventory: Inventory, host: Host) -> dict[str, int]:
    present = [application for application in inventory.applications if application["state"] == "present"]
    found = {}
    if present and "application_redis" in host.roles:
        default = max(_whole(host, "application_redis_maxmemory_bytes"), MIB)  # the role rejects a lower value
        limits = [
            size_bytes(server_options(store, each["settings"].get("redis") or {}, default)["maxmemory"])
            for each in present
            if (store := each["stores"].get("redis"))
        ]
        found["application_redis"] = sum(int(REDIS_OVERHEAD * each / MIB) + REDIS_AND_SENTINEL_MB for each in limits)
    if "application_postgresql" in host.roles:
        found["application_postgresql"] = POOLER_MB * sum("postgresql" in each["stores"] for each in present)
    if present and "application_proxy" in host.roles:
        found["application_proxy"] = PROXY_MB
    return found


def plan(inventory: Inventory, host: Host) -> dict[str, Any]:
    amounts = {"model pools": _pools_mb(inventory, host), **_applications_mb(inventory, host)}
    replaced = host.get("preflight_memory_needs_mb") or {}
    runs_containers = inventory.applications and host.name in active_hosts(inventory)
    return {
        "model_servers": _servers(host),
        "workload_mb": {name: amount for name, amount in amounts.items() if amount and name not in replaced},
        "containers_mb": _containers_mb(inventory) if runs_containers and "applications" not in replaced else 0,
    }


def described(model: Mapping[str, Any], parts: Sequence[Mapping[str, Any]], converted: bool) -> dict[str, Any]:
    """The memory of a model with these files, or {} if a size is unknown. `converted`: Ollama has already quantized the weights."""
    if not parts or not all(parts):
        return {}
    weights = int(sum(part["bytes"] for part in parts) * (1 if converted else model["ratio"]))
    return asdict(sizing.describe(model["name"], parts[0]["shown"], weights, model["context_length"]))


def _models_mb(role: str, server: Mapping[str, Any], state: State) -> int:
    """What the models of known size need. Models on a GPU do not use the host's memory."""
    models = [sizing.Model(**model) for model in state.get("models", {}).get(role, []) if model]
    if not models or (state.get("has_gpu") and server["uses_gpu"]):
        return 0
    share = state["memory_mb"] * MIB * server.get("percent", 0) // 100
    slots = server["slots"] or sizing.parallel(models, share, server["most_slots"])[0]
    single = [role == "ollama" and (model.serial or not model.generates) for model in models]
    need = sum(
        each.fixed_bytes + each.slot_bytes * (1 if one else slots) for each, one in zip(models, single, strict=True)
    )
    return int(need // MIB + server["cache_mb"])


def _added_mb(plan: Plan, state: State) -> dict[str, int]:
    """The amounts that replace or join the roles' minimums, apart from the applications' containers."""
    servers = {role: server for role, server in plan.get("model_servers", {}).items() if not server["given"]}
    amounts = {role: _models_mb(role, server, state) for role, server in servers.items()}
    amounts |= plan.get("workload_mb", {})
    return {name: amount for name, amount in amounts.items() if amount > plan["memory_mb"].get(name, 0)}


def counted(plan: Plan, state: State) -> Plan:
    """The plan with those amounts, unless the inventory gives the host's total."""
    if "preflight_memory_required_mb" in plan["memory_mb"]:
        return plan
    return {**plan, "memory_mb": {**plan["memory_mb"], **_added_mb(plan, state)}}


def models(name: str, plan: Plan, state: State) -> list[Problem]:
    problems = []
    for role, server in plan.get("model_servers", {}).items():
        need, limit = _models_mb(role, server, state), state["memory_mb"] * server["max_percent"] // 100
        if need > limit:
            problems.append(
                Problem(
                    f"The models of {role} need {need} MB on {name}, but {role}_memory_max_percent is "
                    f"{server['max_percent']}, which allows {limit} MB.",
                    f"host {name}, variable {role}_memory_max_percent",
                    "Add memory, use a smaller model or context, or move the model to a host without data stores. "
                    f"To let the models use the stores' memory, raise {role}_memory_max_percent.",
                    warning=server["max_percent"] == 100,  # no limit
                )
            )
        found = zip(server["models"], state.get("models", {}).get(role, []), strict=False)
        if not server["given"] and (unknown := [model["name"] for model, size in found if not size]):
            problems.append(
                Problem(
                    f"The memory budget of {name} omits the model {name_list(unknown)}, whose size is not known yet.",
                    f"host {name}, role {role}",
                    f"Run preflight again after the installation, or set preflight_memory_needs_mb: {{{role}: MB}}.",
                    warning=True,
                )
            )
    return problems


def memory(name: str, plan: Plan, state: State) -> list[Problem]:
    size = state["memory_mb"]
    if "preflight_memory_required_mb" in plan["memory_mb"] or sum(claims_mb(plan, size).values()) > size:
        return []  # capacity.memory reports the minimums
    claims = claims_mb(counted(plan, state), size)
    claims |= {"applications": plan["containers_mb"]} if plan.get("containers_mb") else {}
    if (need := sum(claims.values())) <= size:
        return []
    rows = table({role: f"{amount:6d} MB" for role, amount in claims.items()})
    return [
        Problem(
            f"{name} has {size} MB of memory; with its models and applications it needs {need} MB:{rows}\n",
            f"host {name}",
            "Add memory or hosts, or use smaller models or limits (docs/start/planning.md#memory). Otherwise the "
            "kernel may kill a model or a container when the stores are full.",
            warning=True,
        )
    ]
