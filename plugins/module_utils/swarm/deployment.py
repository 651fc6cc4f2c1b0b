# Apache License 2.0 (see LICENSE)
"""Validates, deploys or removes the services of an application, with their node labels, secrets and configs."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, pins, prepared
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import (
    Change,
    Cluster,
    Json,
    Service,
    ServiceError,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.rollout import PARALLEL_SERVICES, Rollout
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import node_of


def _labels(node: Json) -> dict[str, str]:
    return dict(node["Spec"].get("Labels") or {})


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
        for service in services.values():
            service.add_defaults(present.get(service.name), application.ENVIRONMENT, application.SYSCTLS)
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
        try:
            Rollout(self.engine, self.name, services, self.seconds, self.parallel, self._record).run(planned)
        finally:
            self.result["changed"] |= any(service.changed for service in services.values())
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
                f"No ready Swarm node has one of the addresses {', '.join(addresses)}. Run sutazai.platform.agents."
            )
        if not addresses and not any(key in node.labels for node in members):
            raise ServiceError(f"No node is prepared for {self.name}. Run sutazai.platform.applications without tags.")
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
