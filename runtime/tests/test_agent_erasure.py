"""POST /v1/erasures, without workers."""

from __future__ import annotations

import pytest
from test_agent_http import Recorded, ask

from sutazai_runtime.agent.callers import CONSUMER
from sutazai_runtime.agent.service import NotTaken
from sutazai_runtime.schemas.erasure import ERASE

ID = "6f2c1a5e-0000-4000-8000-000000000001"


class Queue(Recorded):
    async def send(self, task, tenant, task_id, arguments):
        await self.submit(task_id, (task, tenant, arguments))


def erase(service, body=None, query="", **more):
    return ask(service, path=f"/v1/erasures{query}", json=body or {"tenant_id": 42}, **more)


@pytest.mark.parametrize("narrowed", [{}, {"agent_id": "a"}, {"task_id": ID}])
def test_the_workers_report_is_returned(narrowed):
    report = {"status": "done", "complete": True, "stores": {"memory": {"state": "absent"}}}
    service, scope = Queue({**report, "tenant": 42, "agent": ""}), {"tenant_id": 42, **narrowed}
    response = erase(service, scope)
    ((task_id, sent),) = service.submitted
    assert sent == (ERASE, 42, scope)
    assert (response.status_code, response.json()) == (200, {"task_id": task_id, **report})


@pytest.mark.parametrize(
    ("service", "status"),
    [
        (Queue(None), 202),
        (Queue({"status": "failed", "complete": False, "reason": "memory: unavailable"}), 503),
        (Queue(error=NotTaken("RabbitMQ is unavailable")), 503),
    ],
)
def test_an_erasure_is_incomplete_until_a_worker_confirms_it(service, status):
    response = erase(service)
    assert (response.status_code, response.json()["complete"]) == (status, False)


@pytest.mark.parametrize(
    ("narrowed", "query"),
    [
        ({"agent_id": None}, ""),
        ({"agent_id": ""}, ""),
        ({"agent_id": "*"}, ""),
        ({"agent": "a"}, ""),
        ({"task_id": None}, ""),
        ({"task_id": ""}, ""),
        ({"agent_id": "a", "task_id": ID}, ""),
        ({}, "?agent_id=a"),
    ],
)
def test_a_mistake_does_not_erase_the_whole_tenant(narrowed, query):
    service = Queue()
    assert erase(service, {"tenant_id": 42, **narrowed}, query).status_code == 422
    assert not service.submitted


def test_another_tenant_cannot_be_erased():
    service = Queue()
    assert erase(service, headers={CONSUMER: "other;7"}).status_code == 403
    assert not service.submitted
