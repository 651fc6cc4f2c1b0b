"""The replica metrics of the applications' services."""

from __future__ import annotations

import json
from datetime import UTC, datetime
from typing import Any
from urllib.parse import urlencode

import pytest
from prometheus_client.parser import text_string_to_metric_families

from sutazai_runtime.autoscaler.applications import DESIRED, RUNNING, ApplicationReplicas
from sutazai_runtime.clients.docker import Docker

NOW = datetime(2026, 1, 1, 0, 1, tzinfo=UTC).timestamp()
LABEL = "sutazai.application"
SERVICES = "/services?" + urlencode({"filters": json.dumps({"label": [LABEL]})})
TASKS = "/tasks?" + urlencode({"filters": json.dumps({"label": [LABEL], "desired-state": ["ready", "running"]})})
TWO = {"Replicated": {"Replicas": 2}}
GLOBAL: dict[str, Any] = {"Global": {}}


def service(mode: dict[str, Any]) -> dict[str, Any]:
    return {"ID": "api", "Spec": {"Name": "my-shop_web_api", "Labels": {LABEL: "my-shop"}, "Mode": mode}}


def task(state: str = "running", second: int = 0, **changes: str) -> dict[str, Any]:
    status = {"State": state, "Timestamp": f"2026-01-01T00:00:{second:02}.123456789Z"}
    return {"ServiceID": "api", "NodeID": "one", "DesiredState": "running", "Status": status} | changes


def refreshed(replicas: ApplicationReplicas) -> dict[str, float]:
    replicas.refresh()
    samples = [each for family in text_string_to_metric_families(replicas.render()) for each in family.samples]
    assert all(
        each.labels == {"service": "app-my-shop-web_api", "swarm_service": "my-shop_web_api"} for each in samples
    )
    return {each.name: each.value for each in samples}


@pytest.fixture
def replicas(swarm: Any) -> ApplicationReplicas:
    swarm.answers |= {SERVICES: [service(TWO)], TASKS: [task(), task()]}
    return ApplicationReplicas(Docker(swarm.path), lambda: NOW)


def test_only_stable_tasks_count_as_running(swarm: Any, replicas: ApplicationReplicas) -> None:
    cases = {
        "healthy": (TWO, [task(), task(second=29)], 2, 2),
        "one cannot be placed": (TWO, [task(), task("pending")], 2, 1),
        "crash loop": (TWO, [task(second=30), task("ready", DesiredState="ready")], 2, 0),
        "host down": (TWO, [task(DesiredState="shutdown"), task("pending")], 2, 0),
        "task of another service": (TWO, [task(ServiceID="other")], 2, 0),
        "scaled to zero": ({"Replicated": {"Replicas": 0}}, [], 0, 0),
        "global": (GLOBAL, [task(), task("ready", NodeID="two", DesiredState="ready")], 2, 1),
        "global without a host": (GLOBAL, [], 1, 0),
    }
    for name, (mode, tasks, desired, running) in cases.items():
        swarm.answers |= {SERVICES: [service(mode)], TASKS: tasks}
        assert refreshed(replicas) == {DESIRED: desired, RUNNING: running}, name


def test_jobs_and_removed_services_have_no_values(swarm: Any, replicas: ApplicationReplicas) -> None:
    assert refreshed(replicas)
    swarm.answers[SERVICES] = [service({"ReplicatedJob": {}}), service({"GlobalJob": {}})]
    assert refreshed(replicas) == {}
    swarm.answers[SERVICES] = []
    swarm.requests.clear()
    assert refreshed(replicas) == {}
    assert swarm.requests == [f"/v1.45{SERVICES}"]


@pytest.mark.parametrize("broken", [{}, {SERVICES: [service(TWO)]}, {SERVICES: [{}], TASKS: []}])
def test_a_failure_removes_the_values_and_is_logged_once(
    swarm: Any, replicas: ApplicationReplicas, caplog: pytest.LogCaptureFixture, broken: dict[str, Any]
) -> None:
    assert refreshed(replicas)
    working, swarm.answers = swarm.answers, broken
    assert refreshed(replicas) == refreshed(replicas) == {}
    assert caplog.text.count("Cannot count the replicas") == 1
    swarm.answers = working
    assert refreshed(replicas) == {DESIRED: 2, RUNNING: 2}
