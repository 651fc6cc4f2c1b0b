# Apache License 2.0 (see LICENSE)
"""Compares, writes and watches one Swarm service. The modules swarm_service and application_services share this code."""

from __future__ import annotations

import base64
import json
import math
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any
from urllib.parse import quote

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import stopped
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    Engine,
    EngineRefused,
    find_service,
    has_ipvs,
    update_spec,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.image import login
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.removal import FINISHED

Json = Mapping[str, Any]
KINDS = ("secrets", "configs")
# Longer than a busy Swarm needs to create tasks after a change.
STUCK_SECONDS = 20


class ServiceError(Exception):
    """A service cannot reach the desired state. The message is for the operator."""


def content_of(file: Json) -> bytes:
    if bool(file["content"]) == bool(file["path"]):
        raise ServiceError(f"{file['name']}: set exactly one of content and path to a non-empty value.")
    if file["content"]:
        return str(file["content"]).encode()
    try:
        with open(file["path"], "rb") as source:
            return source.read()
    except OSError as error:
        raise ServiceError(f"{file['name']}: cannot read {file['path']} on this host: {error.strerror}") from error


class Cluster:
    """The parts of a Swarm that all services share. Each part is read at most once."""

    def __init__(self, engine: Engine) -> None:
        self.engine = engine
        self._networks: dict[str, str] = {}

    @cached_property
    def salt(self) -> str:
        return str(self.engine.get("/swarm")["ID"])

    @cached_property
    def nodes(self) -> list[Json]:
        return list(self.engine.get("/nodes"))

    @property
    def hostnames(self) -> dict[str, str]:
        return {node["ID"]: node["Description"]["Hostname"] for node in self.nodes}

    @cached_property
    def files(self) -> dict[str, list[Json]]:
        return {kind: list(self.engine.get(f"/{kind}") or []) for kind in KINDS}

    def network_id(self, name: str) -> str:
        """Empty if the Swarm has no such network."""
        if name not in self._networks:
            try:
                self._networks[name] = self.engine.get(f"/networks/{quote(name, safe='')}?scope=swarm")["Id"]
            except EngineRefused as refused:
                if refused.status != 404:
                    raise
                self._networks[name] = ""
        return self._networks[name]

    def file_id(self, kind: str, name: str, content: bytes, owner: str) -> str:
        """Creates the secret or config if it is missing."""
        for file in self.files[kind]:
            if file["Spec"]["Name"] == name:
                return str(file["ID"])
        spec = {"Name": name, "Labels": {model.OWNER: owner}}
        created = self.engine.request("POST", f"/{kind}/create", {**spec, "Data": base64.b64encode(content).decode()})
        self.files[kind].append({"ID": created["ID"], "Spec": spec})
        return str(created["ID"])

    def remove_files(self, owners: Mapping[str, Json | None], kept: Sequence[Json | None] = ()) -> list[str]:
        """Deletes the secrets and configs that these services need neither now nor for a rollback, and returns their names."""
        removed = []
        for owner, service in owners.items():
            specs = [service.get("Spec"), service.get("PreviousSpec")] if service else []
            for kind, files in self.files.items():
                for key in model.unused(files, owner, [*specs, *kept]):
                    self.engine.request("DELETE", f"/{kind}/{key}")
                    removed += [file["Spec"]["Name"] for file in files if file["ID"] == key]
        return removed

    def remove_services(self, services: Sequence[Json], seconds: float) -> None:
        """Returns when the containers have stopped on all nodes that are up."""
        names = {service["ID"]: service["Spec"]["Name"] for service in services}
        for key in names:
            self.engine.request("DELETE", f"/services/{key}")
        deadline = time.monotonic() + seconds
        while names:
            up = {node["ID"] for node in self.engine.get("/nodes") if node["Status"]["State"] == "ready"}
            names = {
                task["ServiceID"]: names[task["ServiceID"]]
                for task in self.engine.get("/tasks")
                if task.get("ServiceID") in names
                and task.get("NodeID") in up
                and task["Status"]["State"] not in FINISHED
            }
            if names and time.monotonic() >= deadline:
                raise ServiceError(
                    f"Containers of the removed services {', '.join(sorted(names.values()))} are still running after "
                    f"{seconds} s. Run `docker ps` on the nodes to find them."
                )
            time.sleep(1 if names else 0)


@dataclass(frozen=True)
class Change:
    """The difference between a deployed service and its desired specification."""

    present: Json | None
    wanted: Json
    paths: list[str]

    @property
    def needed(self) -> bool:
        return self.present is None or bool(self.paths)

    @property
    def starts_tasks(self) -> bool:
        """A new placement leaves the tasks alone that still satisfy it."""
        template = (path for path in self.paths if path.startswith(("TaskTemplate", "EndpointSpec")) or path == "Mode")
        return self.present is None or any(".Placement" not in path for path in template)

    def diff(self) -> dict[str, Json]:
        if self.present is None:
            return {"before": {}, "after": self.wanted}
        return {
            "before": model.excerpt(self.present["Spec"], self.paths),
            "after": model.excerpt(self.wanted, self.paths),
        }


class Service:
    """The constructor validates the options against the Swarm and changes nothing."""

    def __init__(self, cluster: Cluster, options: Json, warn: Callable[[str], None], scope: str = "") -> None:
        self.cluster, self.engine, self.name = cluster, cluster.engine, str(options["name"])
        self.given = given = {**options, "environment": model.strings(options["environment"])}
        for name in ("labels", "container_labels", "log_options"):
            given[name] = {key: str(value) for key, value in given[name].items()}
        if (needing := model.needing_ipvs(given)) and not has_ipvs():
            raise ServiceError(
                f"{self.name}: this host's kernel has no IPVS, which is required by "
                f"{' and '.join(needing)}. Set endpoint_mode to dnsrr and each port's mode to host, or install "
                "a kernel with the ip_vs module on all nodes."
            )
        for kind, number in given["generic_resources"].items():
            if not str(number).isdecimal():
                raise ServiceError(f"{self.name}: generic_resources.{kind} is {number!r}. Set it to a whole number.")
        self._omit_unsupported(warn)
        self.missing_networks = [each["name"] for each in given["networks"] if not cluster.network_id(each["name"])]
        # Swarm stores a network's ID instead of its name.
        given["networks"] = [
            {**each, "name": cluster.network_id(each["name"]) or each["name"]} for each in given["networks"]
        ]
        self._names: dict[str, str] = {}
        self._contents: dict[str, tuple[str, bytes]] = {}
        for kind in KINDS:
            for file in given[kind]:
                content = content_of(file)
                whole = model.file_name(
                    self.name, file["name"], content, cluster.salt if kind == "secrets" else "", scope
                )
                if self._names.setdefault(file["name"], whole) != whole:
                    raise ServiceError(f"{self.name}: two secrets or configs are named {file['name']}. Rename one.")
                self._contents[whole] = (kind, content)
        self._login = login(given["image"], given["registry_username"], given["registry_password"])
        if self._login:
            # Docker never returns stored credentials, so a hash shows whether they have changed.
            content = json.dumps(self._login).encode()
            given["labels"][model.LOGIN] = model.digest(content, f"{scope or self.name}-login", cluster.salt)
        self.changed = False
        self.restart = False
        #: Whether the service is written without tasks.
        self.stopped = False
        #: The task whose container best explains the last problem.
        self.failed_task = ""
        self.progress = model.Progress("waiting", 0, 0)
        self.most_running = 0
        self._template: Json | None = None
        self._earlier: set[str] | None = None
        self._seen: tuple[Json, Sequence[Json]] = ({}, [])
        self._moving, self._hopeless = time.monotonic(), False

    def _omit_unsupported(self, warn: Callable[[str], None]) -> None:
        given = self.given
        settings = {"no_new_privileges": "no-new-privileges", "unconfined": "unconfined"}
        used = [option for option in settings if given[option]]
        if not used and not given["healthcheck"]["start_interval_seconds"]:
            return
        if old := model.without_no_new_privileges(self.cluster.nodes):
            check = given["healthcheck"] = dict(given["healthcheck"])
            if check["start_interval_seconds"] and (interval := check["fallback_interval_seconds"]) > 0:
                tolerated = check["retries"] * (check["interval_seconds"] + check["timeout_seconds"])
                check["retries"] = math.ceil(tolerated / (interval + check["timeout_seconds"]))
                check["interval_seconds"] = interval
            check["start_interval_seconds"] = 0
            for option in used:
                given[option] = False
                warn(
                    f"Swarm cannot set {settings[option]} for {self.name}, because Docker is older than version 25 on "
                    f"{', '.join(old)}. Upgrade these hosts"
                    + (", or set no-new-privileges in their daemon.json." if option == "no_new_privileges" else ".")
                )

    def _specification(self, present: Json | None, ids: Mapping[str, str]) -> dict[str, Any]:
        given = self.given
        replicas = model.wanted_replicas(given["replicas"], given["initial_replicas"], present and present["Spec"])
        spec = model.specification(given, replicas, self._names, ids)
        return model.with_rebalancing(spec, present["Spec"]) if present else spec

    def _running_specification(self, present: Json | None, ids: Mapping[str, str]) -> dict[str, Any]:
        return self._specification(present and {**present, "Spec": stopped.start(present["Spec"])}, ids)

    def compare(self, present: Json | None) -> Change:
        wanted = self._running_specification(present, {})
        if present and model.is_job(wanted) and model.job_result(present["Spec"]) == "completed":
            wanted = model.with_job_result(wanted, "completed")
        wanted = stopped.stop(wanted) if self.stopped else wanted
        if present is None:
            return Change(None, wanted, [])
        # A paused update continues when it is written again.
        paused = (present.get("UpdateStatus") or {}).get("State") == "paused"
        return Change(present, wanted, model.changes(wanted, present["Spec"]) or (["UpdateStatus"] if paused else []))

    def add_defaults(self, present: Json | None, environment: Mapping[str, str], sysctls: Mapping[str, str]) -> None:
        """A default waits until the tasks are replaced anyway, so it never restarts a service or repeats a job."""
        own = {option: self.given[option] for option in ("environment", "sysctls")}
        container = present["Spec"]["TaskTemplate"]["ContainerSpec"] if present else {}
        deployed = {*(entry.partition("=")[0] for entry in container.get("Env") or ()), *container.get("Sysctls", ())}
        for names in (deployed, {*environment, *sysctls}):
            for option, defaults in (("environment", environment), ("sysctls", sysctls)):
                self.given[option] = {key: value for key, value in defaults.items() if key in names} | own[option]
            if not self.compare(present).starts_tasks:
                return

    def require_networks(self) -> None:
        if self.missing_networks:
            raise ServiceError(
                f"{self.name}: the Swarm has no network {', '.join(self.missing_networks)}. Create it first."
            )

    def write(self, change: Change, seconds: float) -> Json:
        """Starts the creation or update, and returns the service as Swarm has stored it."""
        self.require_networks()
        ids = {
            name: self.cluster.file_id(kind, name, content, self.name)
            for name, (kind, content) in self._contents.items()
        }
        present = change.present
        spec = self._running_specification(present, ids)
        spec = stopped.stop(spec) if self.stopped else spec
        # Docker accepts a new endpoint mode in an update, but a network's DNS then loses the service's name.
        new_endpoint = "EndpointSpec.Mode" in change.paths and model.APPLICATION in spec["Labels"]
        if present is not None and (new_endpoint or set(present["Spec"]["Mode"]) != set(spec["Mode"])):
            self.changed = True
            self.cluster.remove_services([present], seconds)
            present = None
        if present is None:
            self.engine.request("POST", "/services/create", spec, headers=self._login)
        else:
            # An operator may have forced a restart. A different number would restart the tasks again.
            spec["TaskTemplate"]["ForceUpdate"] = present["Spec"]["TaskTemplate"].get("ForceUpdate", 0) + self.restart
            self._update(present, spec)
        self.changed = True
        stored = find_service(self.engine, self.name)
        if stored is None:
            raise ServiceError(f"{self.name} was removed by another client during the update.")
        self._template = spec["TaskTemplate"]
        return stored

    def _update(self, present: Json, spec: Json) -> None:
        update_spec(self.engine, f"/services/{present['ID']}", present, spec, headers=self._login)

    def roll_back(self, present: Json) -> bool:
        """Ends an unfinished update, if its policy is to roll back. Swarm itself waits forever for a task that fits on no node."""
        spec, previous = present["Spec"], present.get("PreviousSpec")
        if (
            self.stopped
            or (present.get("UpdateStatus") or {}).get("State") != "updating"
            or self.given["update"]["failure_action"] != "rollback"
            or not previous
            or previous["TaskTemplate"] == spec["TaskTemplate"]
        ):
            return False
        path = f"/services/{present['ID']}/update?version={present['Version']['Index']}&rollback=previous"
        self.engine.request("POST", path, spec)
        self.changed = True
        return True

    def forget_failures(self) -> None:
        """The tasks that have failed so far do not count for give_up_after."""
        self._earlier = None

    def check(self, service: Json, tasks: Sequence[Json]) -> str:
        """Returns done, failed, waiting, or stalled if more waiting is unlikely to help. Records the result of a job."""
        if self.stopped:
            self._seen = (service, tasks)
            up = {node["ID"] for node in self.cluster.nodes if node["Status"]["State"] == "ready"}
            live = (task.get("NodeID") in up and task["Status"]["State"] not in FINISHED for task in tasks)
            return "waiting" if any(live) else "done"
        limit, now = self.given["give_up_after"], time.monotonic()
        if self._earlier is None:
            self._earlier, self._moving = model.failed(tasks) if limit else set(), now
        self._seen, self.progress = (service, tasks), model.progress(service, tasks, self.changed)
        self.most_running = max(self.most_running, self.progress.running)
        state = self.progress.state
        if state in ("done", "failed"):
            if model.is_job(service["Spec"]) and not model.job_result(service["Spec"]):
                self._update(service, model.with_job_result(service["Spec"], "completed" if state == "done" else state))
                self.changed = True
            return state
        if state != "stuck":
            self._moving = now
        self._hopeless = model.hopeless(service, tasks, self._earlier, limit)
        return "stalled" if self._hopeless or now >= self._moving + STUCK_SECONDS else "waiting"

    def problem(self, seconds: float) -> str:
        """Explains why the last check did not return done."""
        if self.stopped:
            return f"{self.name} has not stopped after {seconds} s. Run `docker service ps {self.name}` for details."
        (service, tasks), now = self._seen, self.progress
        if self._template:  # after a rollback, the service no longer has the template that failed
            mine = [task for task in tasks if not model.changes(self._template, task.get("Spec") or {})]
        else:
            mine = [
                task for task in tasks if model.same_template(task.get("Spec") or {}, service["Spec"]["TaskTemplate"])
            ]
        short = f"Only {now.running} of {now.wanted} tasks of {self.name} are running and up to date"
        if model.is_job(service["Spec"]):
            mine = model.latest_run(service, tasks)
            what = f"The job {self.name} " + (
                "failed" if now.state == "failed" else f"has not completed after {seconds} s"
            )
        elif now.state == "failed":
            what = f"The update of {self.name} failed and {model.outcome(service)}: {now.message}"
        elif now.state == "stuck" and self.given["mode"] == "global":
            what = f"{short}. No node meets its constraints, or restart_policy allows no more restarts"
        elif now.state == "stuck":
            what = (
                f"{short}. Swarm starts no more tasks, because the failed tasks reached max_attempts of restart_policy"
            )
        elif self._hopeless:
            what = f"{short}. One replica has failed {self.given['give_up_after']} times, and Swarm keeps restarting it"
        elif now.state == "done":
            what = f"The tasks of {self.name} did not stay up within {seconds} s"
        else:
            what = f"{short} after {seconds} s" + (f" ({now.message})" if now.message else "")
        self.failed_task = model.task_to_report(mine)
        reasons = model.complaints(mine, self.cluster.hostnames)
        return "\n".join([f"{what}.", *reasons, f"Run `docker service ps --no-trunc {self.name}` for details."])
