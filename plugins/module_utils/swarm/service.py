# Apache License 2.0 (see LICENSE)
"""A Swarm service: its specification, how it differs from what is there, and how far its update is. Pure.

What is compared is what is set here. The engine adds fields of its own to what it tells, newer engines other ones.
"""

from __future__ import annotations

import functools
import hashlib
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import version_tuple

NANO = 1_000_000_000
SECOND = 1_000_000_000
#: Says whose a secret or config is: those that a service has no use for any more are removed.
OWNER = "sutazai.owner"
#: Says with which login nodes get a service's image.
LOGIN = "sutazai.registry-login"
#: Names the application of a service or volume.
APPLICATION = "sutazai.application"
#: Marks a service that must never run twice.
SINGLETON = "sutazai.singleton"
REBALANCING = "swarm.autoscaler.rebalancing"
#: Records the result of a job: completed or failed.
JOB_RESULT = "sutazai.job"
#: Docker's limit for the names of secrets and configs.
FILE_NAME_LENGTH = 64
KEEP = -1
NO_NEW_PRIVILEGES_SINCE = 25
#: Times and sizes that Swarm takes for "not set".
UNSET = (None, 0, "", False)

UPDATING = frozenset({"updating", "rollback_started"})
FAILED = frozenset({"paused", "rollback_paused", "rollback_completed"})
#: What is desired of a task that runs, or that will when its predecessor's restart delay is over.
COMING = frozenset({"running", "ready"})


@functools.cache
def digest(content: bytes, name: str, salt: str = "") -> str:
    """Part of the names of secrets and configs, so that another content is another one, which services are updated to.

    Names are seen by everyone who may use the engine: with a salt, the content can't be looked up or guessed at speed.
    """
    if not salt:
        return hashlib.sha256(content).hexdigest()[:12]
    return hashlib.scrypt(content, salt=f"{salt}/{name}".encode(), n=2**14, r=8, p=1, dklen=6).hex()


def file_name(service: str, name: str, content: bytes, salt: str = "", scope: str = "") -> str:
    """Services with the same `scope` share the slow hash of a secret that they all use."""
    start, end = f"{service}-{name}", f"-{digest(content, f'{scope or service}-{name}', salt)}"
    if len(start + end) > FILE_NAME_LENGTH:
        end = f"-{digest(start.encode(), '')}{end}"
    return start[: FILE_NAME_LENGTH - len(end)] + end


def strings(values: Mapping[str, Any]) -> dict[str, str]:
    """Spells booleans as YAML does, and omits null values."""
    return {
        key: str(value).lower() if isinstance(value, bool) else str(value)
        for key, value in values.items()
        if value is not None
    }


def policy(given: Mapping[str, Any]) -> dict[str, Any]:
    """How an update, or a rollback, goes."""
    return {
        "Parallelism": given["parallelism"],
        "Delay": int(given["delay_seconds"] * SECOND),
        "FailureAction": given["failure_action"],
        "Monitor": int(given["monitor_seconds"] * SECOND),
        "MaxFailureRatio": given["max_failure_ratio"],
        "Order": given["order"],
    }


def nano_cpus(number: float) -> int:
    return round(number * NANO)


def resources(given: Mapping[str, Any]) -> dict[str, int]:
    return {"NanoCPUs": nano_cpus(given["cpus"]), "MemoryBytes": given["memory_bytes"]}


def _reference(kind: str, each: Mapping[str, Any], names: Mapping[str, str], ids: Mapping[str, str]) -> dict[str, Any]:
    file = {"Name": each["target"], "UID": str(each["uid"]), "GID": str(each["gid"]), "Mode": int(each["mode"], 8)}
    name = names[each["name"]]
    return {"File": file, f"{kind}ID": ids.get(name, ""), f"{kind}Name": name}


def _healthcheck(given: Mapping[str, Any]) -> dict[str, Any] | None:
    if not given["test"]:
        return None
    return {
        "Test": list(given["test"]),
        "Interval": int(given["interval_seconds"] * SECOND),
        "Timeout": int(given["timeout_seconds"] * SECOND),
        "Retries": given["retries"],
        "StartPeriod": int(given["start_period_seconds"] * SECOND),
        "StartInterval": int(given["start_interval_seconds"] * SECOND),
    }


def _mount(given: Mapping[str, Any]) -> dict[str, Any]:
    driver = None
    if given["driver"] or given["driver_options"]:
        driver = {"Name": given["driver"] or "local", "Options": strings(given["driver_options"])}
    volume = {"Labels": strings(given["labels"]), "DriverConfig": driver, "NoCopy": given["no_copy"]}
    volume["Subpath"] = given["subpath"]
    return {
        "Type": given["type"],
        "Source": given["source"],
        "Target": given["target"],
        "ReadOnly": given["read_only"],
        "VolumeOptions": volume if given["type"] == "volume" and any(volume.values()) else None,
        "TmpfsOptions": {"SizeBytes": given["size_bytes"]} if given["size_bytes"] else None,
    }


def _privileges(given: Mapping[str, Any]) -> dict[str, Any] | None:
    privileges: dict[str, Any] = {"NoNewPrivileges": True} if given["no_new_privileges"] else {}
    if given["unconfined"]:
        privileges.update(Seccomp={"Mode": "unconfined"}, AppArmor={"Mode": "disabled"})
    return privileges or None


def _mode(mode: str, replicas: int) -> dict[str, Any]:
    if mode == "job":
        return {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 1}}
    return {"Global": {}} if mode == "global" else {"Replicated": {"Replicas": replicas}}


def is_job(spec: Mapping[str, Any]) -> bool:
    return "ReplicatedJob" in (spec.get("Mode") or {})


def job_result(spec: Mapping[str, Any]) -> str:
    return str((spec.get("Labels") or {}).get(JOB_RESULT, ""))


def with_job_result(spec: Mapping[str, Any], result: str) -> dict[str, Any]:
    """A job that needs no more tasks. Otherwise a new Swarm leader would run it again if its task has failed or is gone."""
    return {
        **spec,
        "Labels": {**(spec.get("Labels") or {}), JOB_RESULT: result},
        "Mode": {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 0}},
    }


def _log_driver(given: Mapping[str, Any]) -> dict[str, Any] | None:
    return {"Name": given["log_driver"], "Options": dict(given["log_options"])} if given["log_driver"] else None


def without_no_new_privileges(nodes: Iterable[Mapping[str, Any]]) -> list[str]:
    """The nodes whose Docker daemon would silently drop the setting, which Swarm has had since Docker 25."""
    descriptions = [node["Description"] for node in nodes if node["Description"].get("Engine")]
    return sorted(
        each["Hostname"]
        for each in descriptions
        if version_tuple(each["Engine"].get("EngineVersion", ""))[:1] < (NO_NEW_PRIVILEGES_SINCE,)
    )


def specification(
    given: Mapping[str, Any], replicas: int, names: Mapping[str, str], ids: Mapping[str, str]
) -> dict[str, Any]:
    """What the engine is told. `names` has the whole names of secrets and configs, `ids` the engine's for these."""
    restart, job = given["restart_policy"], given["mode"] == "job"
    generic = [
        {"DiscreteResourceSpec": {"Kind": kind, "Value": int(number)}}
        for kind, number in sorted(given["generic_resources"].items())
    ]
    container = {
        "Image": given["image"],
        "Labels": dict(given["container_labels"]),
        "Command": list(given["command"]),
        "Args": list(given["args"]),
        "Env": [f"{name}={value}" for name, value in sorted(given["environment"].items())],
        "User": given["user"],
        "ReadOnly": given["read_only"],
        "CapabilityDrop": list(given["drop_capabilities"]),
        "Privileges": _privileges(given),
        "CapabilityAdd": list(given["add_capabilities"]),
        "Dir": given["working_directory"],
        "Hostname": given["hostname"],
        "Groups": list(given["groups"]),
        "Sysctls": strings(given["sysctls"]),
        "Ulimits": [{"Name": each["name"], "Soft": each["soft"], "Hard": each["hard"]} for each in given["ulimits"]],
        "StopSignal": given["stop_signal"],
        "TTY": given["tty"],
        "OpenStdin": given["open_stdin"],
        "Init": given["init"],
        "Hosts": list(given["extra_hosts"]),
        "DNSConfig": {"Nameservers": list(given["dns_servers"]), "Search": list(given["dns_search"])},
        "StopGracePeriod": int(given["stop_grace_seconds"] * SECOND),
        "Healthcheck": _healthcheck(given["healthcheck"]),
        "Mounts": [{"Type": "tmpfs", "Target": path} for path in given["tmpfs"]]
        + [_mount(each) for each in given["mounts"]],
        "Secrets": [_reference("Secret", each, names, ids) for each in given["secrets"]],
        "Configs": [_reference("Config", each, names, ids) for each in given["configs"]],
    }
    return {
        "Name": given["name"],
        "Labels": dict(given["labels"]),
        "TaskTemplate": {
            "ContainerSpec": container,
            "Resources": {
                "Limits": {**resources(given["limits"]), "Pids": given["process_limit"]},
                "Reservations": {**resources(given["reservations"]), "GenericResources": generic},
            },
            "Networks": [{"Target": each["name"], "Aliases": list(each["aliases"])} for each in given["networks"]],
            "LogDriver": _log_driver(given),
            "RestartPolicy": {
                "Condition": "none" if job else restart["condition"],
                "Delay": int(restart["delay_seconds"] * SECOND),
                "MaxAttempts": restart["max_attempts"],
                "Window": int(restart["window_seconds"] * SECOND),
            },
            "Placement": {
                "Constraints": list(given["constraints"]),
                "MaxReplicas": given["max_replicas_per_node"],
                "Preferences": [{"Spread": {"SpreadDescriptor": label}} for label in given["spread_over"]],
            },
        },
        "Mode": _mode(given["mode"], replicas),
        "UpdateConfig": None if job else policy(given["update"]),
        "RollbackConfig": None if job else policy(given["rollback"]),
        "EndpointSpec": {
            "Mode": given["endpoint_mode"],
            "Ports": [
                {
                    "Protocol": port["protocol"],
                    "TargetPort": port["target"],
                    "PublishedPort": port["published"],
                    "PublishMode": port["mode"],
                }
                for port in given["ports"]
            ],
        },
    }


def needing_ipvs(given: Mapping[str, Any]) -> list[str]:
    """What only the kernel's IPVS can do. The engine would take the service without a word, and nobody could reach it."""
    needing = ["endpoint_mode (vip)"] if given["endpoint_mode"] == "vip" else []
    return needing + [
        f"the mode of port {port['target']} (ingress)" for port in given["ports"] if port["mode"] == "ingress"
    ]


def replicas_of(spec: Mapping[str, Any]) -> int:
    return int(((spec.get("Mode") or {}).get("Replicated") or {}).get("Replicas") or 0)


def settings(spec: Mapping[str, Any]) -> dict[str, Any]:
    """What a service runs with, in the units and by the names that `specification` takes. The engine leaves out what is its own default."""
    template = spec.get("TaskTemplate") or {}
    container, placement = template.get("ContainerSpec") or {}, template.get("Placement") or {}
    restart = template.get("RestartPolicy") or {}

    def amounts(kind: str) -> dict[str, Any]:
        given = (template.get("Resources") or {}).get(kind) or {}
        return {"cpus": given.get("NanoCPUs", 0) / NANO, "memory_bytes": given.get("MemoryBytes", 0)}

    def rollout(kind: str) -> dict[str, Any]:
        given = spec.get(kind) or {}
        return {
            "parallelism": given.get("Parallelism", 0),
            "delay_seconds": given.get("Delay", 0) / SECOND,
            "failure_action": given.get("FailureAction", ""),
            "monitor_seconds": given.get("Monitor", 0) / SECOND,
            "order": given.get("Order", ""),
        }

    return {
        "replicas": replicas_of(spec),
        "constraints": list(placement.get("Constraints") or []),
        "max_replicas_per_node": placement.get("MaxReplicas", 0),
        "limits": amounts("Limits"),
        "reservations": amounts("Reservations"),
        "process_limit": ((template.get("Resources") or {}).get("Limits") or {}).get("Pids", 0),
        "stop_grace_seconds": container.get("StopGracePeriod", 0) / SECOND,
        "restart_policy": {
            "condition": restart.get("Condition", ""),
            "delay_seconds": restart.get("Delay", 0) / SECOND,
            "max_attempts": restart.get("MaxAttempts", 0),
            "window_seconds": restart.get("Window", 0) / SECOND,
        },
        "update": rollout("UpdateConfig"),
        "rollback": rollout("RollbackConfig"),
    }


def wanted_replicas(replicas: int, initial: int, present: Mapping[str, Any] | None) -> int:
    """KEEP leaves the number of a service that is there to whoever sets it, the autoscaler."""
    if replicas != KEEP:
        return replicas
    return replicas_of(present) if present and "Replicated" in present["Mode"] else initial


def with_rebalancing(wanted: dict[str, Any], present: Mapping[str, Any]) -> dict[str, Any]:
    """Keeps the label with which the autoscaler finishes a rebalancing."""
    kept = {name: value for name, value in (present.get("Labels") or {}).items() if name == REBALANCING}
    return {**wanted, "Labels": {**wanted["Labels"], **kept}}


def differences(wanted: Any, present: Any, path: str = "") -> list[str]:
    """The paths of what isn't as wanted. What isn't named here is the engine's; an empty value is the same as none."""
    if isinstance(wanted, Mapping):
        there = present if isinstance(present, Mapping) else {}
        if path == "Mode" and set(wanted) != set(there):
            return [path]
        found = [
            line for key in wanted for line in differences(wanted[key], there.get(key), f"{path}.{key}".lstrip("."))
        ]
        # Labels and the like, where what is there too much counts.
        if path.endswith(("Labels", "LogDriver.Options", "DriverConfig.Options", "Sysctls")):
            found += [f"{path}.{key}" for key in there if key not in wanted]
        if path.endswith("Privileges"):
            found += [
                f"{path}.{key}"
                for key in ("NoNewPrivileges", "Seccomp", "AppArmor")
                if there.get(key) and key not in wanted
            ]
        return found
    if isinstance(wanted, list):
        there = present if isinstance(present, list) else []
        if len(wanted) != len(there):
            return [path]
        return [line for one, other in zip(wanted, there, strict=True) for line in differences(one, other, path)]
    if path.endswith(("SecretID", "ConfigID")):
        return []  # the name holds the content's hash; in check mode there is no id yet
    return [] if wanted == present or (wanted in UNSET and present in UNSET) else [path]


def sorted_lists(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Lists whose order means nothing, in one order: some engines tell them in another one than they were told."""

    def in_order(value: Any, key: str = "") -> Any:
        if isinstance(value, Mapping):
            return {name: in_order(each, name) for name, each in value.items()}
        if isinstance(value, list) and key in (
            "Env",
            "Secrets",
            "Configs",
            "Ports",
            "Mounts",
            "CapabilityDrop",
            "CapabilityAdd",
            "Networks",
            "Aliases",
            "Constraints",
        ):
            return sorted((in_order(each) for each in value), key=_order)
        return value

    result: dict[str, Any] = in_order(spec)
    return result


def _order(value: Any) -> str:
    if not isinstance(value, Mapping):
        return str(value)
    return str(value.get("SecretName") or value.get("ConfigName") or value.get("TargetPort") or value.get("Target"))


def changes(wanted: Mapping[str, Any], present: Mapping[str, Any]) -> list[str]:
    return list(dict.fromkeys(differences(sorted_lists(wanted), sorted_lists(present))))


def excerpt(spec: Mapping[str, Any], paths: Iterable[str]) -> dict[str, Any]:
    """The values at some paths, for a diff."""
    found = {}
    for path in paths:
        value: Any = spec
        parts = path.split(".")
        for position, part in enumerate(parts):
            if not isinstance(value, Mapping):
                break
            # A label's name has dots of its own.
            if (rest := ".".join(parts[position:])) in value:
                value = value[rest]
                break
            value = value.get(part)
        found[path] = value
    return found


@dataclass(frozen=True)
class Progress:
    """How far a service is."""

    state: str  # waiting, done, failed, stuck
    running: int
    wanted: int
    message: str = ""


def progress(service: Mapping[str, Any], tasks: Sequence[Mapping[str, Any]], updated: bool) -> Progress:
    """Done when as many tasks as wanted run as specified, and no update is under way any more.

    Stuck when there are fewer tasks that run or are about to than wanted: for a moment after a change, and for good once those that failed were
    started as often as the restart policy allows.

    That an update was rolled back once is only a failure for who made it; what is there then may be what is wanted now.
    """
    spec, status = service["Spec"], service.get("UpdateStatus") or {}
    if is_job(spec):
        return _job_progress(service, tasks)
    wanted = replicas_of(spec)
    if "Global" in spec["Mode"]:
        wanted = max(1, len({task.get("NodeID") for task in tasks if task.get("DesiredState") in COMING}))
    state = status.get("State") or ""
    template = _essential(spec["TaskTemplate"])
    running = sum(
        1
        for task in tasks
        if task.get("DesiredState") == "running"
        and (task.get("Status") or {}).get("State") == "running"
        and _essential(task.get("Spec") or {}) == template
    )
    if state in FAILED and (updated or state != "rollback_completed"):
        return Progress("failed", running, wanted, status.get("Message") or state)
    if state not in UPDATING and sum(1 for task in tasks if task.get("DesiredState") in COMING) < wanted:
        return Progress("stuck", running, wanted)
    if state in UPDATING or running != wanted:
        return Progress("waiting", running, wanted, status.get("Message") or "")
    return Progress("done", running, wanted)


def latest_run(service: Mapping[str, Any], tasks: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """The tasks of a job since its last update."""
    iteration = ((service.get("JobStatus") or {}).get("JobIteration") or {}).get("Index", 0)
    return [task for task in tasks if (task.get("JobIteration") or {}).get("Index", 0) == iteration]


def _job_progress(service: Mapping[str, Any], tasks: Sequence[Mapping[str, Any]]) -> Progress:
    result = job_result(service["Spec"])
    states = {(task.get("Status") or {}).get("State") for task in latest_run(service, tasks)}
    if result == "completed" or "complete" in states:
        return Progress("done", 0, 0)
    if result or states & {"failed", "rejected", "shutdown", "orphaned"}:
        return Progress("failed", 0, 1, "the job failed")
    return Progress("waiting", int("running" in states), 1, "the job has not completed")


def failed(tasks: Iterable[Mapping[str, Any]]) -> set[str]:
    """An unhealthy container that exits with 0 when Swarm stops it has the state `complete`."""
    return {
        task["ID"] for task in tasks if (task.get("Status") or {}).get("State") in ("failed", "rejected", "complete")
    }


def task_to_report(tasks: Iterable[Mapping[str, Any]]) -> str:
    """Returns the ID of the newest task whose program failed, or else of the newest whose container has started.

    A container that never started has no output. Swarm marks its task as failed if a rollback cancels the start.
    """
    started = [
        task
        for task in tasks
        if (task["Status"].get("ContainerStatus") or {}).get("ContainerID")
        and task["Status"]["State"] != "ready"
        and not task["Status"].get("Err", "").startswith("starting container failed")
    ]
    started.sort(key=lambda task: (task["Status"]["State"] in ("failed", "complete"), task["Status"]["Timestamp"]))
    return str(started[-1]["ID"]) if started else ""


def hopeless(
    service: Mapping[str, Any], tasks: Sequence[Mapping[str, Any]], earlier: Collection[str], failures: int
) -> bool:
    """Whether a place that nobody has taken has failed so often, beside what had failed earlier. Swarm goes on where the restart policy lets it.

    An update is judged by its own policy.
    """
    if not failures or ((service.get("UpdateStatus") or {}).get("State") or "") in UPDATING:
        return False
    taken = {
        task.get("Slot") or task.get("NodeID") for task in tasks if (task.get("Status") or {}).get("State") == "running"
    }
    new = failed(tasks) - set(earlier)
    places = [task.get("Slot") or task.get("NodeID") for task in tasks if task["ID"] in new]
    return any(places.count(place) >= failures for place in set(places) - taken)


def _essential(template: Mapping[str, Any]) -> dict[str, Any]:
    # Another placement leaves tasks alone that are still well placed; they keep what they were made from. And the engine tells what runs
    # them, containers, of services only.
    return {key: value for key, value in template.items() if key not in ("Placement", "ForceUpdate", "Runtime")}


def complaints(tasks: Iterable[Mapping[str, Any]], hostnames: Mapping[str, str], number: int = 5) -> list[str]:
    """What the latest tasks that didn't come to run say of it, each reason once."""
    found: dict[str, None] = {}
    for task in sorted(tasks, key=lambda task: (task.get("Status") or {}).get("Timestamp") or "", reverse=True):
        status = task.get("Status") or {}
        said = status.get("Err") or (status.get("Message") if status.get("State") == "pending" else "")
        if not said:
            continue
        where = hostnames.get(task.get("NodeID") or "", "no node")
        code = (status.get("ContainerStatus") or {}).get("ExitCode") or 0
        found[f"{where}: {said}" + (f" (exit code {code})" if code and str(code) not in said else "")] = None
    return list(found)[:number]


def unused(files: Iterable[Mapping[str, Any]], owner: str, specs: Iterable[Mapping[str, Any] | None]) -> list[str]:
    """Ids of the service's secrets (or configs) that neither it nor what it would be rolled back to needs."""
    needed = set()
    for spec in specs:
        container = ((spec or {}).get("TaskTemplate") or {}).get("ContainerSpec") or {}
        for kind in ("Secret", "Config"):
            needed |= {each[f"{kind}ID"] for each in container.get(f"{kind}s") or ()}
    return sorted(
        each["ID"]
        for each in files
        if (each["Spec"].get("Labels") or {}).get(OWNER) == owner and each["ID"] not in needed
    )


def same_template(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Whether two tasks, or a task and a service, are made from the same."""
    return _essential(one) == _essential(other)


def outcome(service: Mapping[str, Any]) -> str:
    state = (service.get("UpdateStatus") or {}).get("State") or ""
    return {
        "paused": "was paused",
        "rollback_completed": "was rolled back",
        "rollback_paused": "could not be rolled back",
    }[state]
