"""Translates the keys of a Compose service into options of the module swarm_service."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..swarm.service import APPLICATION
from . import models
from .report import Service, setting

SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 1e-3, "us": 1e-6, "µs": 1e-6, "ns": 1e-9}
RENAMED = {
    "working_dir": "working_directory",
    "user": "user",
    "read_only": "read_only",
    "init": "init",
    "dns": "dns_servers",
    "dns_search": "dns_search",
    "group_add": "groups",
    "sysctls": "sysctls",
    "stop_signal": "stop_signal",
    "tty": "tty",
    "stdin_open": "open_stdin",
    "deploy.placement.max_replicas_per_node": "max_replicas_per_node",
}
# Docker's default capabilities, and two that affect only the container's own processes.
ORDINARY_CAPABILITIES = frozenset(
    (
        *("AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "NET_RAW"),
        *("SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT", "IPC_LOCK", "SYS_NICE"),
    )
)
RESERVED_LABELS = ("sutazai.", "swarm.autoscaler", "com.docker.stack.", "com.docker.swarm.")
NOT_ALWAYS_RESTARTED = ("no", "none", "on-failure")
LOG_DRIVERS = ("json-file", "local", "journald")
AGENT_HOSTS = "node.labels.sutazai.agents == true"
# Docker reports a host's architecture as uname does.
ARCHITECTURES = {"amd64": "x86_64", "x86_64": "x86_64", "arm64": "aarch64", "aarch64": "aarch64"}


def seconds(duration: str) -> float:
    return sum(float(number) * SECONDS[unit] for number, unit in re.findall(r"([\d.]+)(h|ms|m|s|us|µs|ns)", duration))


def process(service: Service) -> dict[str, Any]:
    entrypoint, command = service.get("entrypoint"), service.get("command", [])
    if entrypoint in ([], [""]):
        if not command:
            service.reject("entrypoint", "An empty entrypoint needs a command.", "Set command.")
        entrypoint, command = command, []
    environment = {**service.get("environment", {}), **models.environment(service)}
    if unset := sorted(name for name, value in environment.items() if value is None):
        service.warn(f"gets no {', '.join(unset)}, because your shell is not used. Set values in variables.")
    options = {option: service.get(key) for key, option in RENAMED.items() if service.get(key)}
    options.update(
        command=entrypoint or [],
        args=command,
        environment={name: value for name, value in environment.items() if value is not None},
    )
    if hostname := service.get("hostname"):
        options["hostname"] = hostname
    if period := service.get("stop_grace_period"):
        options["stop_grace_seconds"] = seconds(period)
    if logging := service.get("logging"):
        options.update(log_driver=logging.get("driver", "json-file"), log_options=logging.get("options", {}))
        if options["log_driver"] not in LOG_DRIVERS:
            service.reject("logging", "The logs would not be on the host.", f"Use one of {', '.join(LOG_DRIVERS)}.")
    return options


def log_to_journal(service: Service, options: dict[str, Any]) -> None:
    """The log shipper reads the journal, and not Docker's log files."""
    if options.get("log_driver", "journald") != "journald":
        service.warn(f"logs to the journal instead of {options['log_driver']}, so that its logs reach the group logs.")
    if options.get("log_driver") != "journald":  # also without a driver, because the daemon's default can be another
        options.update(log_driver="journald", log_options={})


def healthcheck(service: Service) -> dict[str, Any]:
    given = service.get("healthcheck", {})
    if given.get("disable"):
        return {"test": ["NONE"]}
    if given and not given.get("test"):
        service.reject("healthcheck", "The health check has no test.", "Add the image's test.")
    result = {key: given[key] for key in ("test", "retries") if key in given}
    timings = [key for key in ("interval", "timeout", "start_period", "start_interval") if key in given]
    return {**result, **{f"{key}_seconds": seconds(given[key]) for key in timings}}


def privileges(service: Service) -> dict[str, Any]:
    def capabilities(key: str) -> list[str]:
        return [name.upper().removeprefix("CAP_") for name in service.get(key, [])]

    options: dict[str, Any] = {
        "add_capabilities": capabilities("cap_add"),
        "drop_capabilities": capabilities("cap_drop"),
    }
    needing_consent = ["cap_add"] if set(options["add_capabilities"]) - ORDINARY_CAPABILITIES else []
    for each in service.get("security_opt", []):
        option = each.replace("=", ":")
        if option in ("no-new-privileges", "no-new-privileges:true"):
            options["no_new_privileges"] = True
        elif option in ("seccomp:unconfined", "apparmor:unconfined"):
            options["unconfined"] = True
            needing_consent.append("security_opt")
        elif option not in ("no-new-privileges:false", "label:disable"):
            service.reject("security_opt", f"The platform does not support the security option {each}.")
    if service.get("privileged"):
        options.update(add_capabilities=["ALL"], drop_capabilities=[], unconfined=True)
        needing_consent.append("privileged")
        service.warn("gets all capabilities, but no devices of the host, because the Swarm has no privileged mode.")
    if not service.allowed("privileged"):
        consent = setting(allow={"privileged": [service.name]})
        for key in dict.fromkeys(needing_consent):
            service.reject(key, f"With {key}, the service could escape its isolation.", f"Allow it with {consent}.")
    return options


def generic_resources(service: Service) -> dict[str, int]:
    result: dict[str, int] = {}
    for each in service.get("deploy.resources.reservations.generic_resources", []):
        resource = each.get("discrete_resource_spec", {})
        result[resource.get("kind", "")] = int(resource.get("value", 0))
    for key in ("gpus", "deploy.resources.reservations.devices"):
        for device in service.get(key, []):
            is_gpu = key == "gpus" or "gpu" in device.get("capabilities", [])
            if not is_gpu or device.get("device_ids") or device.get("options"):
                service.reject(key, "The Swarm assigns only GPUs, and only by number.", "Request GPUs with count.")
                continue
            count = int(device.get("count", -1))
            if count < 0:
                service.warn("requests all GPUs, and gets 1. Set count to get more.")
            if count:
                result["GPU"] = result.get("GPU", 0) + max(count, 1)
    return result


def resources(service: Service) -> dict[str, Any]:
    def amount(key: str, short: str = "") -> float:
        return max(float(service.get(f"deploy.resources.{key}") or service.get(short) or 0), 0)

    ulimits = []
    for name, limit in service.get("ulimits", {}).items():
        soft, hard = (limit.get("soft", 0), limit.get("hard", 0)) if isinstance(limit, dict) else (limit, limit)
        ulimits.append({"name": name, "soft": soft, "hard": hard})
    return {
        "limits": {"cpus": amount("limits.cpus", "cpus"), "memory_bytes": int(amount("limits.memory", "mem_limit"))},
        "reservations": {
            "cpus": amount("reservations.cpus"),
            "memory_bytes": int(amount("reservations.memory", "mem_reservation")),
        },
        "process_limit": int(amount("limits.pids", "pids_limit")),
        "generic_resources": generic_resources(service),
        "ulimits": ulimits,
    }


def labels(service: Service, key: str) -> dict[str, str]:
    given = service.get(key, {})
    for name in given:
        if name.lower().startswith(RESERVED_LABELS):
            service.reject(key, f"The label {name} is reserved for the platform.", "Use routes or scaling instead.")
    return {**given, APPLICATION: service.report.application}


def policy(given: Mapping[str, Any], defaults: Mapping[str, Any]) -> dict[str, Any]:
    timings = {f"{key}_seconds": seconds(given[key]) for key in ("delay", "monitor") if key in given}
    plain = ("parallelism", "failure_action", "max_failure_ratio", "order")
    return {**defaults, **timings, **{key: given[key] for key in plain if key in given}}


def architecture(service: Service) -> list[str]:
    if not (platform := service.get("platform")):
        return []
    if match := re.fullmatch(rf"(?:linux/)?({'|'.join(ARCHITECTURES)})(?:/v\d)?", platform):
        return [f"node.platform.arch == {ARCHITECTURES[match[1]]}"]
    service.reject("platform", f"The hosts cannot run {platform}.", "Use linux/amd64 or linux/arm64.")
    return []


def restart_condition(service: Service) -> str:
    return str(service.get("deploy.restart_policy.condition", service.get("restart", ""))).partition(":")[0]


def scheduling(service: Service, mode: str, singleton: bool, pinned: bool) -> dict[str, Any]:
    replicas = int(service.get("deploy.replicas", service.get("scale", 1)))
    scaling = service.settings.get("scaling", {}).get(service.name)
    # In these cases, the new container cannot run next to the old one.
    exclusive = singleton or mode == "global" or service.get("deploy.placement.max_replicas_per_node")
    order = "stop-first" if exclusive or pinned else "start-first"
    options: dict[str, Any] = {
        "mode": mode,
        "replicas": replicas,
        "constraints": [AGENT_HOSTS, *architecture(service), *service.get("deploy.placement.constraints", [])],
        "spread_over": [each["spread"] for each in service.get("deploy.placement.preferences", []) if each],
        "restart_policy": {
            "condition": "any",
            "delay_seconds": seconds(service.get("deploy.restart_policy.delay", "5s")),
        },
    }
    if scaling is not None:
        if mode != "replicated":
            service.problem("deploy.mode", f"A {mode} service cannot be scaled.", "Remove it from scaling.")
        if pinned:
            why = "A service with a local volume runs on one host, so it cannot be scaled."
            service.problem("volumes", why, "Use a replicated volume, or remove the service from scaling.")
        minimum = scaling.get("min_replicas")
        options.update(replicas=-1, initial_replicas=max(replicas, minimum if isinstance(minimum, int) else 1))
    if mode == "job":
        if replicas != 1:
            key = "scale" if service.get("deploy.replicas") is None else "deploy.replicas"
            service.reject(key, f"A job runs exactly once, not {replicas} times.")
        return {**options, "restart_policy": {"condition": "none"}}
    if restart_condition(service) in NOT_ALWAYS_RESTARTED and not service.get("deploy.mode"):
        service.warn("restarts whenever it exits. If it should run once, set deploy.mode to replicated-job.")
    options["update"] = policy(service.get("deploy.update_config", {}), {"order": order, "failure_action": "rollback"})
    options["rollback"] = policy(service.get("deploy.rollback_config", {}), {"order": order})
    for name, actions in (("update", ("pause", "continue", "rollback")), ("rollback", ("pause", "continue"))):
        if options[name].get("failure_action", "pause") not in actions:
            service.reject(f"deploy.{name}_config", "failure_action is not valid.", f"Use {' or '.join(actions)}.")
        if singleton and options[name]["order"] == "start-first":
            why = "start-first runs two containers, but a service without replicas runs only once."
            service.reject(f"deploy.{name}_config.order", why, "Set deploy.replicas.")
    return options
