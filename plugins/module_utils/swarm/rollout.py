# Apache License 2.0 (see LICENSE)
"""Writes the services of an application in parallel, as far as their dependencies allow, and waits for their tasks."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime

from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, spread
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    ELECTION_ERRORS,
    Engine,
    EngineRefused,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Change, Json, Service, ServiceError

# A container without a health check counts as running even if it crashes a moment later.
STABLE_SECONDS = 5
TEMPORARY_ERRORS = ("out of sequence", *ELECTION_ERRORS)
PARALLEL_SERVICES = 12
# A service that is not ready after this time may need one that has not started, even without depends_on.
SLOT_SECONDS = 30


class Rollout:
    """A service has `seconds` for each of its replicas. `record` is called before each write."""

    def __init__(
        self,
        engine: Engine,
        name: str,
        services: Mapping[str, Service],
        seconds: int,
        parallel: int,
        record: Callable[[str, Change], None],
    ) -> None:
        self.engine, self.name, self.services = engine, name, services
        self.seconds, self.parallel, self.record = seconds, parallel, record
        self._states: dict[str, str] = {}
        self._problems: dict[str, str] = {}
        self._started: dict[str, float] = {}
        self._healthy: set[str] = set()  # these only wait for STABLE_SECONDS, and take no slot
        self._deadlines: dict[tuple[str, int], float] = {}
        self._first_seen: dict[str, float] = {}

    def run(self, planned: Sequence[application.Planned]) -> None:
        """Each poll lists the services and the tasks once."""
        states = self._states
        while True:
            present = application.services_of(self.name, self.engine.get("/services"))
            tasks = application.by_service(self.engine.get("/tasks"))
            for each in planned:
                ready = all(states.get(other) == "done" for other in each.depends_on)
                if ready and states.get(each.name) not in ("done", "failed"):
                    states[each.name] = self._advance(each.name, present.get(self.services[each.name].name), tasks)
                    if each.name in self._started and states[each.name] == "done":
                        self._forget_failures()
            if {"waiting", "queued"}.isdisjoint(states.values()):
                break
            time.sleep(1)
        lines = list(self._problems.values())
        lines += [self.services[name].problem(self.seconds) for name in states if states[name] == "stalled"]
        if blocked := [each.name for each in planned if each.name not in states]:
            lines.append(f"These services were left as they are, because a dependency failed: {', '.join(blocked)}.")
        if lines:
            raise ServiceError("\n".join(lines))

    def _advance(self, name: str, present: Json | None, tasks: dict[str, list[Json]]) -> str:
        """Returns the service's new state."""
        if self._states.get(name) == "queued" and self._starting() >= self.parallel:
            return "queued"
        service = self.services[name]
        change = None if service.changed else service.compare(present)
        if change and change.needed and name not in self._started:
            if self._starting() >= self.parallel:
                return "queued"
            self._started[name] = time.monotonic()
        deadline = self._deadlines.setdefault((name, service.most_running), time.monotonic() + self.seconds)
        try:
            if change and change.needed:
                self.record(service.name, change)
                service.write(change, self.seconds)
                return "waiting"
            return self._check(service, present, tasks, deadline)
        except ServiceError as error:
            self._problems[name] = str(error)
        except EngineRefused as refused:
            if any(text in str(refused) for text in TEMPORARY_ERRORS) and time.monotonic() < deadline:
                return "waiting"
            self._problems[name] = f"Docker rejected {service.name}: {refused}"
        return "failed"

    def _starting(self) -> int:
        recent = time.monotonic() - SLOT_SECONDS
        waiting = (name for name, since in self._started.items() if self._states[name] == "waiting" and since > recent)
        return sum(self.services[name].name not in self._healthy for name in waiting)

    def _forget_failures(self) -> None:
        """Services may have failed only because they need the one that has just become ready."""
        for name, state in self._states.items():
            if state in ("waiting", "stalled"):
                self._states[name] = "waiting"
                self.services[name].forget_failures()

    def _check(self, service: Service, present: Json | None, tasks: dict[str, list[Json]], deadline: float) -> str:
        if present is None:
            raise ServiceError(f"{service.name} was removed by another client during the update.")
        own = tasks.get(present["ID"], [])
        state = service.check(present, own)
        if state == "done" and not self._stable(own, min(STABLE_SECONDS, service.given["update"]["monitor_seconds"])):
            state = "waiting"
            if service.given["healthcheck"]["test"][:1] not in ([], ["NONE"]):
                self._healthy.add(service.name)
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
