# Apache License 2.0 (see LICENSE)
"""Deploys the services of an application in parallel, as far as their dependencies allow."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, pins, prepared, spread
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import EngineRefused
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import (
    Change,
    Cluster,
    Json,
    Service,
    ServiceError,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import node_of

# A container without a health check counts as running even if it crashes a moment later.
STABLE_SECONDS = 5
# Docker's errors after another client's update, during a leader election, and from an overloaded manager.
TEMPORARY_ERRORS = ("out of sequence", "does not have a leader", "lost leader", "deadline exceeded")
ELECTION_SECONDS = 60
PARALLEL_SERVICES = 12
# A service that is not ready after this time may need one that has not started, even without depends_on.
SLOT_SECONDS = 30


def _labels(node: Json) -> dict[str, str]:
    return dict(node["Spec"].get("Labels") or {})


def _is_temporary(refused: EngineRefused) -> bool:
    return any(text in str(refused) for text in TEMPORARY_ERRORS)


class Deployment:
    def __init__(
        self,
        cluster: Cluster,
        name: str,
        seconds: int,
        check_mode: bool,
        warn: Callable[[str], None],
        parallel: int = PARALLEL_SERVICES,
    ) -> None:
        self.cluster, self.engine, self.name = cluster, cluster.engine, name
        self.seconds, self.check_mode, self.warn, self.parallel = seconds, check_mode, warn, parallel
        self.result: dict[str, Any] = {
            "changed": False,
            "created": [],
            "updated": [],
            "removed": [],
            "pinned": {},
            "diff": [],
        }
        self._first_seen: dict[str, float] = {}

    def remove(self, forget_volumes: bool) -> None:
        def dropped(key: str) -> bool:
            return key == prepared.label(self.name) or (forget_volumes and key.startswith(pins.label(self.name)))

        self._remove(list(application.services_of(self.name, self.engine.get("/services")).values()))
        self._label_nodes(self.cluster.nodes, {}, dropped)
        if not self.check_mode:
            self._remove_files()

    def apply(self, planned: Sequence[application.Planned], addresses: Sequence[str] | None) -> None:
        """Everything is validated before the first change. `addresses` are those of the nodes that this run has prepared."""
        everything = self.engine.get("/services")
        present = application.services_of(self.name, everything)
        names = {each.options["name"] for each in planned}
        if taken := sorted(names & {each["Spec"]["Name"] for each in everything} - set(present)):
            raise ServiceError(
                f"The Swarm services {', '.join(taken)} exist, but do not belong to the application {self.name}. "
                "Remove them with `docker service rm`, or rename the application."
            )
        services = {
            each.name: Service(self.cluster, application.pinned_options(self.name, each), self.warn, scope=self.name)
            for each in planned
        }
        for service in () if self.check_mode else services.values():
            service.require_networks()
        application.require_same_volumes(
            [service["Spec"] for service in present.values()], [each.compare(None).wanted for each in services.values()]
        )
        nodes = self.cluster.nodes if addresses is None else self._labelled(addresses)
        self._label_nodes(nodes, self._places(planned, present, nodes), lambda _key: False)
        # First, so that a renamed service never runs twice on one volume.
        self._remove([service for name, service in sorted(present.items()) if name not in names])
        if self.check_mode:
            for service in services.values():
                self._record(service.name, service.compare(present.get(service.name)))
            return
        self._converge(planned, services)
        self._remove_files()

    def _places(
        self, planned: Sequence[application.Planned], present: dict[str, Json], nodes: Sequence[Json]
    ) -> dict[str, str]:
        if not any(each.volumes for each in planned):
            return {}
        moving = {present[name]["ID"] for each in planned if each.volumes and (name := each.options["name"]) in present}
        tasks = [task for task in self.engine.get("/tasks") if task.get("ServiceID") not in moving]
        in_use = {label for service in present.values() for label in pins.labels_of(service["Spec"])}
        users = [(each.options, each.volumes) for each in planned]
        return pins.choose(self.name, users, nodes, tasks, in_use)

    def _labelled(self, addresses: Sequence[str]) -> list[Json]:
        """The nodes as they will be when the prepared ones have their label."""
        members = [node_of(dict(node)) for node in self.cluster.nodes]
        ids = {node.id for node in members if node.state == "ready" and node.address in addresses}
        key = prepared.label(self.name)
        if addresses and not ids and not self.check_mode:
            raise ServiceError(
                f"No ready Swarm node has one of the addresses {', '.join(addresses)}. Run playbooks/agents.yml."
            )
        if not addresses and not any(key in node.labels for node in members):
            raise ServiceError(f"No node is prepared for {self.name}. Run playbooks/applications.yml without tags.")
        return [
            {**node, "Spec": {**node["Spec"], "Labels": {**_labels(node), key: "true"}}} if node["ID"] in ids else node
            for node in self.cluster.nodes
        ]

    def _label_nodes(self, wanted: Sequence[Json], places: dict[str, str], dropped: Callable[[str], bool]) -> None:
        self.result["pinned"] = {volume: self.cluster.hostnames[node] for volume, node in places.items()}
        for node, labelled in zip(self.cluster.nodes, wanted, strict=True):
            after = {key: value for key, value in _labels(labelled).items() if not dropped(key)}
            after.update({pins.label(self.name, volume): "true" for volume in places if places[volume] == node["ID"]})
            if after == _labels(node):
                continue
            if not self.check_mode:
                path = f"/nodes/{node['ID']}/update?version={node['Version']['Index']}"
                self.engine.request("POST", path, {**node["Spec"], "Labels": after})
            self._show(f"labels of {pins.hostname(node)}", _labels(node), after)

    def _show(self, header: str, before: Json, after: Json) -> None:
        self.result["changed"] = True
        self.result["diff"].append({"before_header": header, "after_header": header, "before": before, "after": after})

    def _remove(self, services: Sequence[Json]) -> None:
        for service in services:
            self.result["removed"].append(service["Spec"]["Name"])
            self._show(service["Spec"]["Name"], {"state": "present"}, {"state": "absent"})
        if not self.check_mode:
            self.cluster.remove_services(services, self.seconds)

    def _record(self, name: str, change: Change) -> None:
        """A write that is repeated after a temporary error is recorded once."""
        if change.needed and name not in self.result["updated"] + self.result["created"]:
            self.result["changed"] = True
            self.result["updated" if change.present else "created"].append(name)
            self.result["diff"].append(application.diff(name, change))

    def _converge(self, planned: Sequence[application.Planned], services: dict[str, Service]) -> None:
        """Each poll lists the services and the tasks once. A service has `seconds` for each of its replicas."""
        states: dict[str, str] = {}
        deadlines: dict[tuple[str, int], float] = {}
        problems: dict[str, str] = {}
        started: dict[str, float] = {}
        while True:
            present = application.services_of(self.name, self._read("/services"))
            tasks = application.by_service(self._read("/tasks"))
            for each in planned:
                name, service = each.name, services[each.name]
                if states.get(name) in ("done", "failed") or any(
                    states.get(other) != "done" for other in each.depends_on
                ):
                    continue
                if states.get(name) == "queued" or (
                    name not in states and service.compare(present.get(service.name)).needed
                ):
                    recent = time.monotonic() - SLOT_SECONDS
                    starting = sum(states[other] == "waiting" and started[other] > recent for other in started)
                    if starting >= self.parallel:
                        states[name] = "queued"
                        continue
                    started[name] = time.monotonic()
                deadline = deadlines.setdefault((name, service.most_running), time.monotonic() + self.seconds)
                try:
                    states[name] = self._step(service, present.get(service.name), tasks, deadline)
                except ServiceError as error:
                    states[name], problems[name] = "failed", str(error)
                except EngineRefused as refused:
                    retry = _is_temporary(refused) and time.monotonic() < deadline
                    states[name] = "waiting" if retry else "failed"
                    if not retry:
                        problems[name] = f"Docker rejected {service.name}: {refused}"
                self.result["changed"] = self.result["changed"] or service.changed
                if name in started and states[name] == "done":
                    # The others may have failed only because they need this service.
                    for other in [other for other in states if states[other] in ("waiting", "stalled")]:
                        states[other] = "waiting"
                        services[other].forget_failures()
            if {"waiting", "queued"}.isdisjoint(states.values()):
                break
            time.sleep(1)
        problems.update({name: services[name].problem(self.seconds) for name in states if states[name] == "stalled"})
        if problems:
            lines = list(problems.values())
            if blocked := [each.name for each in planned if each.name not in states]:
                lines.append(
                    f"These services were left as they are, because a dependency failed: {', '.join(blocked)}."
                )
            raise ServiceError("\n".join(lines))

    def _read(self, path: str) -> Any:
        deadline = time.monotonic() + ELECTION_SECONDS
        while True:
            try:
                return self.engine.get(path)
            except EngineRefused as refused:
                if not _is_temporary(refused) or time.monotonic() >= deadline:
                    raise
            time.sleep(1)

    def _step(self, service: Service, present: Json | None, tasks: dict[str, list[Json]], deadline: float) -> str:
        if not service.changed and (change := service.compare(present)).needed:
            self._record(service.name, change)
            service.write(change, self.seconds)
            return "waiting"
        if present is None:
            raise ServiceError(f"{service.name} was removed by another client during the update.")
        own = tasks.get(present["ID"], [])
        state = service.check(present, own)
        if state == "done" and not self._stable(own, min(STABLE_SECONDS, service.given["update"]["monitor_seconds"])):
            state = "waiting"
        if state == "failed":
            raise ServiceError(service.problem(self.seconds))
        if state != "done" and time.monotonic() >= deadline:
            lines = [service.problem(self.seconds)]
            if service.roll_back(present):
                lines.append(f"The rollback of {service.name} has started, and can take a minute.")
            raise ServiceError("\n".join(lines))
        return state

    def _stable(self, tasks: Sequence[Json], seconds: float) -> bool:
        """Whether all running tasks have run for `seconds`. The first sighting covers a node whose clock is ahead."""
        now = time.time()
        starts = [
            self._first_seen.setdefault(
                task["ID"], min(now, datetime.fromisoformat(task["Status"]["Timestamp"]).timestamp())
            )
            for task in spread.running(tasks)
        ]
        return all(now - start >= seconds for start in starts)

    def _remove_files(self) -> None:
        """Also deletes the secrets and configs that an interrupted removal has left."""
        owners = {
            (file["Spec"].get("Labels") or {}).get(model.OWNER, "")
            for files in self.cluster.files.values()
            for file in files
        }
        if own := sorted(owner for owner in owners if owner.startswith(f"{self.name}_")):
            present = {service["Spec"]["Name"]: service for service in self.engine.get("/services")}
            if self.cluster.remove_files({owner: present.get(owner) for owner in own}):
                self.result["changed"] = True
