# Apache License 2.0 (see LICENSE)
"""Deploys all services of an application at the same time, as far as their dependencies allow."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, pins, spread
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


def _labels(node: Json) -> dict[str, str]:
    return dict(node["Spec"].get("Labels") or {})


class Deployment:
    def __init__(
        self, cluster: Cluster, name: str, seconds: int, check_mode: bool, warn: Callable[[str], None]
    ) -> None:
        self.cluster, self.engine, self.name = cluster, cluster.engine, name
        self.seconds, self.check_mode, self.warn = seconds, check_mode, warn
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
            return key == f"{application.PREPARED}{self.name}" or (
                forget_volumes and key.startswith(pins.label(self.name))
            )

        self._remove(list(application.services_of(self.name, self.engine.get("/services")).values()))
        self._label_nodes(self.cluster.nodes, {}, dropped)
        if not self.check_mode:
            self._remove_files()

    def apply(self, planned: Sequence[application.Planned], prepared: Sequence[str]) -> None:
        """Everything is validated before the first change."""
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
        nodes = self._labelled(prepared)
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

    def _labelled(self, prepared: Sequence[str]) -> list[Json]:
        """The nodes as they will be when the prepared ones have their label."""
        members = [node_of(dict(node)) for node in self.cluster.nodes]
        ready = {node.address: node.id for node in members if node.state == "ready"}
        ids = {ready[address] for address in prepared if address in ready}
        if prepared and not ids and not self.check_mode:
            raise ServiceError(
                f"No ready Swarm node has one of the addresses {', '.join(prepared)}. Run playbooks/agents.yml."
            )
        label = {f"{application.PREPARED}{self.name}": "true"}
        return [
            {**node, "Spec": {**node["Spec"], "Labels": {**_labels(node), **label}}} if node["ID"] in ids else node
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
        if change.needed:
            self.result["changed"] = True
            self.result["updated" if change.present else "created"].append(name)
            self.result["diff"].append(application.diff(name, change))

    def _converge(self, planned: Sequence[application.Planned], services: dict[str, Service]) -> None:
        """Each poll lists the services and the tasks once. Each service has `seconds` from its own start."""
        states: dict[str, str] = {}
        deadlines: dict[str, float] = {}
        problems: dict[str, str] = {}
        while True:
            present = application.services_of(self.name, self.engine.get("/services"))
            tasks = application.by_service(self.engine.get("/tasks"))
            for each in planned:
                name, service = each.name, services[each.name]
                if states.get(name) in ("done", "failed") or any(
                    states.get(other) != "done" for other in each.depends_on
                ):
                    continue
                deadline = deadlines.setdefault(name, time.monotonic() + self.seconds)
                try:
                    states[name] = self._step(service, present.get(service.name), tasks, deadline)
                except ServiceError as error:
                    states[name], problems[name] = "failed", str(error)
                except EngineRefused as refused:
                    # The autoscaler or Swarm itself has changed the service since the list was read.
                    outdated = "out of sequence" in str(refused) and time.monotonic() < deadline
                    states[name] = "waiting" if outdated else "failed"
                    if not outdated:
                        problems[name] = f"Docker rejected {service.name}: {refused}"
                self.result["changed"] = self.result["changed"] or service.changed
            # A stalled service may only need another service that is still starting.
            if "waiting" not in states.values():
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

    def _step(self, service: Service, present: Json | None, tasks: dict[str, list[Json]], deadline: float) -> str:
        if not service.changed and (change := service.compare(present)).needed:
            service.write(change, self.seconds)
            self._record(service.name, change)
            return "waiting"
        if present is None:
            raise ServiceError(f"{service.name} was removed by another client during the update.")
        own = tasks.get(present["ID"], [])
        state = service.check(present, own)
        if state == "done" and not self._stable(own, min(STABLE_SECONDS, service.given["update"]["monitor_seconds"])):
            state = "waiting"
        if state == "failed" or (state != "done" and time.monotonic() >= deadline):
            raise ServiceError(service.problem(self.seconds))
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
