"""Metrics for the desired and running replicas of the applications' services. Every manager exports them, leader or not."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Any

from sutazai_runtime.clients.docker import Docker
from sutazai_runtime.core.applications import APPLICATION_LABEL, consul_prefix
from sutazai_runtime.core.metrics import Labels, render

log = logging.getLogger(__name__)
#: A container in a crash loop is running for a moment after each start.
STABLE_SECONDS = 30
DESIRED = "sutazai_application_desired_replicas"
RUNNING = "sutazai_application_running_replicas"
METRICS = {
    DESIRED: ("gauge", "Desired replicas of an application's service."),
    RUNNING: ("gauge", f"Replicas of an application's service that have run for at least {STABLE_SECONDS} seconds."),
}
Document = Mapping[str, Any]
Samples = dict[tuple[str, Labels], float]


def is_stable(task: Document, now: float) -> bool:
    status = task["Status"]
    running = task["DesiredState"] == status["State"] == "running"
    return running and now - datetime.fromisoformat(status["Timestamp"]).timestamp() >= STABLE_SECONDS


def count_replicas(services: Sequence[Document], tasks: Sequence[Document], now: float) -> Samples:
    """`tasks` are those that the Swarm wants to run. Jobs are left out."""
    samples: Samples = {}
    for service in services:
        spec = service["Spec"]
        own = [task for task in tasks if task["ServiceID"] == service["ID"]]
        if "Replicated" in spec["Mode"]:
            desired = spec["Mode"]["Replicated"]["Replicas"]
        elif "Global" in spec["Mode"]:
            # Without a suitable host, a global service has no task, and is down.
            desired = max(1, len({task.get("NodeID") for task in own}))
        else:
            continue
        name, application = spec["Name"], spec["Labels"][APPLICATION_LABEL]
        # `service` has the form of the name in Consul, so that both sources raise the same alert.
        labels = (
            ("service", consul_prefix(application) + name.removeprefix(f"{application}_")),
            ("swarm_service", name),
        )
        samples[DESIRED, labels] = desired
        samples[RUNNING, labels] = sum(is_stable(task, now) for task in own)
    return samples


class ApplicationReplicas:
    """The result of the last query, or nothing if that query failed."""

    def __init__(self, docker: Docker, clock: Callable[[], float] = time.time) -> None:
        self.docker = docker
        self.clock = clock
        self._samples: Samples = {}
        self._failure = ""

    def refresh(self) -> None:
        try:
            services = self.docker.list_services({"label": [APPLICATION_LABEL]})
            # The count in `/services?status=true` includes the tasks of a host that is down.
            # A task is `ready` while it waits for its restart delay.
            filters = {"label": [APPLICATION_LABEL], "desired-state": ["ready", "running"]}
            tasks = self.docker.list_tasks(filters) if services else []
            self._samples, self._failure = count_replicas(services, tasks, self.clock()), ""
        except Exception as error:  # an unexpected response must not end the thread and leave old values
            if repr(error) != self._failure:
                log.error("Cannot count the replicas of the applications: %r", error)
            self._samples, self._failure = {}, repr(error)

    def follow(self, stop: threading.Event, interval_seconds: float) -> None:
        while not stop.is_set():
            self.refresh()
            stop.wait(interval_seconds)

    def render(self) -> str:
        return render(METRICS, self._samples)
