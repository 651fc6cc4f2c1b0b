# Apache License 2.0 (see LICENSE)
"""Validates, deploys, rolls back or removes the services of an application, with their node labels, secrets and configs."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.applications.order import start_order
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import (
    application,
    data,
    dependents,
    endpoints,
    pins,
    prepared,
    setup,
    skipped,
    spread,
    stopped,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import update_spec
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.history import History
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import (
    Change,
    Cluster,
    Json,
    Service,
    ServiceError,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.rollout import PARALLEL_SERVICES, Rollout
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import node_of
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.stored import Stored


def _labels(node: Json) -> dict[str, str]:
    return dict(node["Spec"].get("Labels") or {})


def _in_order(names: Collection[str], links: Mapping[str, Collection[str]]) -> list[application.Planned]:
    graph = {name: [other for other in links.get(name, ()) if other in names] for name in names}
    return [application.Planned(name, graph[name], [], {}) for name in start_order(graph)]


@dataclass(frozen=True)
class Context:
    """`links` comes from `dependents.links`. The module application_services documents the other fields."""

    links: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    setup: Json = field(default_factory=dict)
    release: bool = False
    ipvs: Mapping[str, bool] = field(default_factory=dict)
    endpoint_mode: str = ""


class Deployment:
    def __init__(
        self,
        cluster: Cluster,
        name: str,
        seconds: int,
        check_mode: bool,
        warn: Callable[[str], None],
        parallel: int = PARALLEL_SERVICES,
        down: Sequence[str] = (),
        abandon: Collection[str] = (),
    ) -> None:
        self.abandon = sorted(each for each in abandon if each.partition("/")[0] == name)
        self.cluster, self.engine, self.name, self.down = cluster, cluster.engine, name, down
        self.seconds, self.check_mode, self.warn, self.parallel = seconds, check_mode, warn, parallel
        self.result: dict[str, Any] = {
            "changed": False,
            "created": [],
            "updated": [],
            "removed": [],
            "restarted": [],
            "skipped_services": [],
            "stopped_services": [],
            "failed_tasks": [],
            "pinned": {},
            "diff": [],
        }

    @cached_property
    def history(self) -> History:
        return History(self.cluster, self.name)

    def remove(self, forget_volumes: bool) -> None:
        def dropped(key: str) -> bool:
            own = (prepared.label(self.name), setup.label(self.name))
            return key in own or (
                forget_volumes and (key.startswith(pins.label(self.name)) or key == data.label(self.name))
            )

        self._remove(list(self._present().values()))
        self._label_nodes(self.cluster.nodes, {}, dropped)
        if not self.check_mode:
            self.history.delete()
            self._remove_files()

    def apply(
        self, planned: Sequence[application.Planned], addresses: Sequence[str] | None, context: Context | None = None
    ) -> None:
        """Everything is validated before the first change. `addresses` are those of the nodes that this run has prepared."""
        context = context or Context()
        self._require_no_restore()
        pins.require_moved(self.name, context.setup.get("volumes", ()), self.cluster.nodes)
        fingerprint = setup.fingerprint(context.setup, self.cluster.salt)
        everything = self.engine.get("/services")
        present = application.services_of(self.name, everything)
        names = {each.options["name"] for each in planned}
        kept = {name: each for name, each in present.items() if name in names or name in context.links}
        after = [data.summary(self.name, each.options, each.volumes) for each in planned]
        after += [data.deployed(self.name, each["Spec"]) for name, each in kept.items() if name not in names]
        store = context.setup.get("stores", {}).get("postgresql") if self._setup() == {fingerprint} else None
        abandoned = self._abandoned(present, after, store and store[0]["databases"]) if context.setup else {}
        if context.release:
            setup.require(self.name, fingerprint, self.cluster.nodes)
        if taken := sorted(names & {each["Spec"]["Name"] for each in everything} - set(present)):
            raise ServiceError(
                f"The Swarm services {', '.join(taken)} exist, but do not belong to the application {self.name}. "
                "Remove them with `docker service rm`, or rename the application."
            )
        if missing := sorted({other for name in names for other in context.links.get(name, ())} - names - set(present)):
            raise ServiceError(f"No service was changed, because {missing[0]} is not deployed. Add it to the release.")
        nodes = self.cluster.nodes if addresses is None else self._labelled(addresses, fingerprint, context.ipvs)
        services = {
            each.name: Service(self.cluster, application.pinned_options(self.name, each), self.warn, scope=self.name)
            for each in planned
        }
        if context.endpoint_mode:
            self._choose_endpoints(planned, services, kept, nodes, context)
        self._keep_stopped(services, present)
        for service in services.values():
            service.add_defaults(present.get(service.name), application.ENVIRONMENT, application.SYSCTLS)
        for service in () if self.check_mode else services.values():
            service.require_networks()
        application.require_same_volumes(
            [service["Spec"] for service in present.values()], [each.compare(None).wanted for each in services.values()]
        )
        places, removed = self._places(planned, present, nodes), sorted(set(present) - set(kept))
        services, planned = self._without_stranded(services, planned, present)
        updated = [each.name for each in services.values() if each.compare(present.get(each.name)).starts_tasks]
        nodes = self._without_outdated(nodes, fingerprint, bool(updated))
        if context.setup and (present or self.history.last) and (updated or removed) and not self.check_mode:
            before = {name: present[name]["Spec"] if name in present else None for name in updated + removed}
            self.history.start(before, context.links, {fingerprint, *self._setup()})
        self._label_nodes(nodes, places, lambda _key: False, abandoned)
        # First, so that a renamed service never runs twice on one volume.
        self._remove([present[name] for name in removed])
        self._deploy(services, planned, present, context.links, [*updated, *self.history.unfinished])

    def roll_back(self) -> None:
        """Restores what the last release replaced. A second rollback changes nothing."""
        self._require_no_restore()
        if not (last := self.history.last):
            raise ServiceError(f"No earlier release of {self.name} is recorded. Release the earlier files instead.")
        if len({*last["setup"], *self._setup()}) > 1:
            raise ServiceError(
                f"No service was changed, because the earlier release of {self.name} had other stores, volumes, routes "
                "or settings, or an older collection deployed it. Restore the earlier files, and run sutazai.platform.site."
            )
        present, before = self._present(), last["before"]
        jobs = sorted(name for name in before if model.is_job(before[name] or present.get(name, {}).get("Spec", {})))
        specs = {name: each["Spec"] for name, each in present.items()}
        specs |= {name: spec for name, spec in before.items() if name not in jobs}
        abandoned = self._abandoned(present, [data.deployed(self.name, spec) for spec in specs.values() if spec], {})
        self._label_nodes(self.cluster.nodes, {}, lambda _key: False, abandoned)
        if jobs:
            self.warn(f"The rollback neither repeats nor reverts these jobs: {', '.join(jobs)}.")
        services = {name: Stored(self.cluster, spec) for name, spec in before.items() if spec and name not in jobs}
        self._keep_stopped(services, present)
        self._remove([present[name] for name in before if not before[name] and name in present and name not in jobs])
        # The earlier version of any service may need a service that the release removed.
        returning = [name for name in services if name not in last["links"]]
        graph = {name: [*needed, *returning] for name, needed in last["links"].items()}
        self._deploy(
            *self._without_stranded(services, _in_order(services, graph), present), present, last["links"], services
        )
        if not self.result["changed"]:
            self.warn(f"Nothing was rolled back, because the last release of {self.name} is already undone.")

    def set_stopped(self, stop: bool, links: Mapping[str, Mapping[str, str]], kept: Collection[str] = ()) -> None:
        """Stops all services except `kept` at once, or starts them in the order of their dependencies."""
        self._require_no_restore()
        present = self._present()
        if not stop and not stopped.any_stopped(present.values()):
            return
        services = {name: Stored(self.cluster, each["Spec"]) for name, each in present.items()}
        for service in services.values():
            service.stopped = stop and service.name not in kept
        self.parallel = max(len(services), 1) if stop else self.parallel
        if self.check_mode:
            self._deploy(services, [], present, {}, ())
        elif problems := self._roll_out(services, _in_order(services, {} if stop else links), self._record):
            raise ServiceError("\n".join(problems))

    def _abandoned(self, present: Mapping[str, Json], after: Sequence[Json], databases: Json | None) -> dict[str, str]:
        """Returns the node label that records a confirmed loss of data. Any other loss raises ServiceError."""
        before = [data.deployed(self.name, each["Spec"]) for each in present.values()]
        comparison = data.Comparison(self.name, self.cluster.nodes, before, after)
        data.require(losses := comparison.mounts() | comparison.addresses(databases, databases), self.abandon)
        key, names = data.label(self.name), ",".join(self.abandon)
        recorded = any(_labels(node).get(key, "").partition(" ")[2] == names for node in self.cluster.nodes)
        return {key: f"{int(time.time())} {names}"} if losses or (names and not recorded) else {}

    def _keep_stopped(self, services: Mapping[str, Service], present: Mapping[str, Json]) -> None:
        if stopped.any_stopped(present.values()):
            self.warn(f"A migration has stopped {self.name}. Its services are updated, and start in phase 2.")
            for service in services.values():
                service.stopped = service.name not in present or stopped.is_stopped(present[service.name]["Spec"])
            self.result["stopped_services"] = sorted(service.name for service in services.values() if service.stopped)

    def _without_stranded(
        self, services: Mapping[str, Service], planned: Sequence[application.Planned], present: Mapping[str, Json]
    ) -> tuple[dict[str, Service], list[application.Planned]]:
        """Leaves out the services that cannot start, because the node with their local volumes is down."""
        hosts = skipped.stranded(present, skipped.nodes_at(self.down, self.cluster.nodes))
        others = {key: service for key, service in services.items() if service.name not in hosts}
        names = self.result["skipped_services"] = sorted(hosts.keys() & {each.name for each in services.values()})
        reasons = [
            f"{name} is skipped, because its local volumes are on {hosts[name]}, which is down." for name in names
        ]
        if reasons and not others and any(each.compare(present[each.name]).needed for each in services.values()):
            raise ServiceError(f"No service was changed. {' '.join(reasons)}")
        for reason in reasons:
            self.warn(reason)
        return others, [
            replace(each, depends_on=[other for other in each.depends_on if other in others])
            for each in planned
            if each.name in others
        ]

    def _without_outdated(self, nodes: Sequence[Json], fingerprint: str, updates: bool) -> list[Json]:
        outdated = skipped.outdated(self.name, skipped.nodes_at(self.down, nodes), fingerprint, updates)
        for node in outdated:
            self.warn(
                f"{pins.hostname(node)} gets no container of {self.name} until you run the playbook applications."
            )
        return [skipped.unprepared(self.name, node) if node in outdated else node for node in nodes]

    def _require_no_restore(self) -> None:
        if any(_labels(node).get(prepared.label(self.name)) == "restoring" for node in self.cluster.nodes):
            raise ServiceError(
                f"A restore of {self.name} is running or was interrupted. Finish it with the playbook restore."
            )

    def _present(self) -> dict[str, Json]:
        return application.services_of(self.name, self.engine.get("/services"))

    def _setup(self) -> set[str]:
        return set(setup.deployed(self.name, self.cluster.nodes).values())

    def _choose_endpoints(
        self,
        planned: Sequence[application.Planned],
        services: Mapping[str, Service],
        present: Mapping[str, Json],
        nodes: Sequence[Json],
        context: Context,
    ) -> None:
        lacking = endpoints.without_ipvs(node for node in nodes if prepared.label(self.name) in _labels(node))
        specs = {name: each["Spec"] for name, each in present.items()}
        specs |= {each.name: each.compare(None).wanted for each in services.values()}
        subnet = context.setup["network"]["overlay_subnet"]
        free = endpoints.free_addresses(subnet, specs.values(), len(nodes), self.parallel)
        modes = endpoints.choose(planned, present, context.endpoint_mode, lacking, free)
        for service in services.values():
            service.given["endpoint_mode"] = modes[service.name]
        called = {name for needed in context.links.values() for name in needed}
        automatic = {
            each.options["name"] for each in planned if each.options["mode"] != "job" and not each.endpoint_mode
        }
        unstable = sorted(name for name in called & automatic if modes[name] == "dnsrr")
        if unstable and context.endpoint_mode == "auto":
            self.warn(
                f"The addresses of {', '.join(unstable)} change with each container. An update restarts the dependents, "
                "but after a crash, a client such as nginx keeps the old address. For stable addresses, "
                + (f"install a kernel with IPVS on {', '.join(lacking)}, and " if lacking else "")
                + "set applications_endpoint_mode to vip, which recreates the services."
            )

    def _deploy(
        self,
        services: Mapping[str, Service],
        planned: Sequence[application.Planned],
        present: Mapping[str, Json],
        links: Json,
        updated: Collection[str],
    ) -> None:
        if self.check_mode:
            for service in services.values():
                self._record(service.name, service.compare(present.get(service.name)))
            return
        problems = self._roll_out(services, planned, self._record)
        crowded = [] if problems else self._crowded({service.name for service in services.values()} & present.keys())
        problems += self._restart(crowded, links)
        updated = [*updated, *crowded]
        # Also after a failure, because Swarm's own rollback starts new containers.
        if updated and any(links.values()) and not self.result["stopped_services"]:
            tasks = application.by_service(self.engine.get("/tasks"))
            problems += self._restart(dependents.outdated(links, updated, self._present(), tasks), links)
        if problems:
            raise ServiceError("\n".join(problems))
        self.history.finish()
        self._remove_files()

    def _crowded(self, names: set[str]) -> list[str]:
        """Returns the services whose replicas share a node, as they may after a host was down."""
        present = self._present()
        several = [name for name in names & present.keys() if model.replicas_of(present[name]["Spec"]) > 1]
        tasks, nodes = (self.engine.get("/tasks"), self.engine.get("/nodes")) if several else ([], [])
        return sorted(name for name in several if spread.crowded(present[name], tasks, nodes))

    def _restart(self, names: Sequence[str], links: Json) -> list[str]:
        """Restarts the services in the order of their dependencies, and returns the problems."""
        if not names:
            return []
        self.result["restarted"] += names
        present = self._present()
        restarts = {name: Stored(self.cluster, present[name]["Spec"], restart=True) for name in names}
        return self._roll_out(restarts, _in_order(restarts, links), lambda _name, _change: None)

    def _roll_out(
        self,
        services: Mapping[str, Service],
        planned: Sequence[application.Planned],
        record: Callable[[str, Change], None],
    ) -> list[str]:
        """Returns the problems."""
        try:
            Rollout(self.engine, self.name, services, self.seconds, self.parallel, record).run(planned)
        except ServiceError as error:
            self.result["failed_tasks"] += [each.failed_task for each in services.values() if each.failed_task]
            return [str(error)]
        finally:
            self.result["changed"] |= any(service.changed for service in services.values())
        return []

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

    def _labelled(self, addresses: Sequence[str], fingerprint: str, ipvs: Mapping[str, bool]) -> list[Json]:
        """The nodes as they will be when the prepared ones have their labels."""
        members = [node_of(dict(node)) for node in self.cluster.nodes]
        ids = {node.id for node in members if node.state == "ready" and node.address in addresses}
        key = prepared.label(self.name)
        if addresses and not ids and not self.check_mode:
            raise ServiceError(
                f"No ready Swarm node has one of the addresses {', '.join(addresses)}. Run sutazai.platform.agents."
            )
        if not addresses and not any(key in node.labels for node in members):
            raise ServiceError(f"No node is prepared for {self.name}. Run sutazai.platform.applications without tags.")
        labelled: list[Json] = []
        for node, member in zip(self.cluster.nodes, members, strict=True):
            labels = _labels(node)
            if member.id in ids:
                labels |= {key: "true"} | ({setup.label(self.name): fingerprint} if fingerprint else {})
            if member.address in ipvs:
                labels[endpoints.IPVS] = str(ipvs[member.address]).lower()
            labelled.append({**node, "Spec": {**node["Spec"], "Labels": labels}})
        return labelled

    def _label_nodes(
        self, wanted: Sequence[Json], places: dict[str, str], dropped: Callable[[str], bool], added: Json | None = None
    ) -> None:
        self.result["pinned"] = {volume: self.cluster.hostnames[node] for volume, node in places.items()}
        for node, labelled in zip(self.cluster.nodes, wanted, strict=True):
            after = {key: value for key, value in {**_labels(labelled), **(added or {})}.items() if not dropped(key)}
            after.update({pins.label(self.name, volume): "true" for volume in places if places[volume] == node["ID"]})
            if after == _labels(node):
                continue
            if not self.check_mode:
                update_spec(self.engine, f"/nodes/{node['ID']}", node, {**node["Spec"], "Labels": after})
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
            earlier = list(self.history.last.get("before", {}).values())
            if self.cluster.remove_files({owner: present.get(owner) for owner in own}, earlier):
                self.result["changed"] = True
