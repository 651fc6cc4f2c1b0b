"""Spreads a service's tasks over the nodes again, for example after a host has returned.

Swarm never moves a running task. However, it starts new tasks on the nodes with the fewest, and stops surplus tasks on the nodes with the most. So the
service is scaled out, and back in once the new tasks are healthy. A label records the two counts in the same update, so that another leader can finish.
"""

from __future__ import annotations

import logging
import re
import time
from collections.abc import Callable, Mapping

from sutazai_runtime.autoscaler.engine import Engine, Service, with_replicas
from sutazai_runtime.autoscaler.placement import Placement
from sutazai_runtime.core.metrics import Labels

log = logging.getLogger(__name__)
LABEL = "swarm.autoscaler.rebalancing"
#: A node that has just returned may fail again, and a playbook may be about to rebalance.
SETTLE_SECONDS = 45
#: Lets the registrar and Fabio route to the new tasks before others stop.
HEALTHY_SECONDS = 15
START_SECONDS = 180
#: Before a distribution that an attempt did not improve is tried again, for example because a node has no capacity.
RETRY_SECONDS = 3600
BATCH = 10


class Rebalancer:
    def __init__(self, engine: Engine, clock: Callable[[], float] = time.monotonic) -> None:
        self._engine, self._clock = engine, clock
        self._placements: dict[str, Placement] = {}
        self._since: dict[str, tuple[object, float]] = {}
        self._tried: dict[str, tuple[dict[str, int], float]] = {}

    def observe(self, services: Mapping[str, Service]) -> dict[tuple[str, Labels], float]:
        """Reads the placement of all services. Returns the metrics of those with several replicas."""
        self._placements = {}
        nodes, tasks = self._engine.nodes(), self._engine.desired_tasks()
        samples: dict[tuple[str, Labels], float] = {}
        for name, service in services.items():
            placement = self._placements[name] = Placement.of(service.id, service.spec, nodes, tasks)
            if service.replicas > 1:
                labels = (("swarm_service", name),)
                samples["sutazai_swarm_used_failure_domains", labels] = placement.used_domains
                samples["sutazai_swarm_allowed_failure_domains", labels] = len(set(placement.domains.values()))
        return samples

    def step(self, service: Service) -> bool:
        """Takes the next step for a service that may be scaled now. Returns whether rebalancing is in progress."""
        placement = self._placements.get(service.name)
        if placement is None:
            return False
        if LABEL in (service.spec.get("Labels") or {}):
            self._finish(service, placement)
            return True
        uneven = placement.moves > 0 and placement.running == service.replicas
        waited = self._unchanged_for(service, ("uneven", set(placement.tasks)) if uneven else "even")
        distribution = sorted(placement.tasks.values())
        tried, tried_at = self._tried.get(service.name, ({}, 0.0))
        if placement.moves == 0 and placement.tasks.keys() == placement.domains.keys():
            self._tried.pop(service.name, None)
        if (
            not uneven
            or waited < SETTLE_SECONDS
            or (tried == placement.tasks and self._clock() < tried_at + RETRY_SECONDS)
        ):
            return False
        larger = service.replicas + min(placement.moves, BATCH)
        log.info("Rebalancing %s (%s tasks per node): scaling out to %d.", service.name, distribution, larger)
        self._update(service, larger, f"{service.replicas}:{larger}")
        self._tried[service.name] = dict(placement.tasks), self._clock()
        return True

    def _finish(self, service: Service, placement: Placement) -> None:
        counts = re.fullmatch(r"([0-9]+):([0-9]+)", service.spec["Labels"][LABEL])
        if not counts or int(counts[2]) != service.replicas:
            log.info("Rebalancing %s stops, because another client changed the replica count.", service.name)
            self._update(service, service.replicas, "")
            return
        healthy = placement.running >= service.replicas
        if self._unchanged_for(service, ("started", healthy)) < (HEALTHY_SECONDS if healthy else START_SECONDS):
            return
        if not healthy:
            # Swarm would stop the healthy tasks of the fullest node, and keep those that fail.
            log.warning("The new tasks of %s did not start. Check `docker service ps %s`.", service.name, service.name)
            self._update(service, service.replicas, "")
            return
        log.info("Rebalancing %s: scaling in to %s.", service.name, counts[1])
        self._update(service, int(counts[1]), "")

    def _unchanged_for(self, service: Service, condition: object) -> float:
        if self._since.get(service.name, (None,))[0] != condition:
            self._since[service.name] = condition, self._clock()
        return self._clock() - self._since[service.name][1]

    def _update(self, service: Service, replicas: int, label: str) -> None:
        spec = with_replicas(service.spec, replicas)
        spec["Labels"] = {name: value for name, value in spec["Labels"].items() if name != LABEL}
        if label:
            spec["Labels"][LABEL] = label
        self._engine.update(service, spec)
        self._since.pop(service.name, None)
