"""The agent's routes of the history, without a database."""

from __future__ import annotations

import asyncio
import json
from datetime import datetime

import httpx
import pytest
from test_agent_http import Recorded, done

from sutazai_runtime.agent import history as routes
from sutazai_runtime.agent.callers import CONSUMER
from sutazai_runtime.agent.http import Health, create_http
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.clients.history.database import Away
from sutazai_runtime.clients.history.queries import Entry

IDS = [f"6f2c1a5e-0000-4000-8000-00000000000{number}" for number in range(5)]
KEPT = {"not_deleted": ["memory", "dead_letters", "unrecorded_tasks"]}


class Forgetful(Recorded):
    """Redis."""

    def __init__(self, answer=None, error=None):
        super().__init__(answer)
        self.refusal, self.forgotten = error, []

    async def forget(self, tenant, task_ids):
        assert tenant == 42
        if self.refusal:
            raise self.refusal
        self.forgotten += task_ids


class Kept:
    """Tasks of tenant 42; `away` errors come first."""

    def __init__(self, away=0):
        self.away, self.tasks, self.asked = away, dict(enumerate(IDS, 1)), []

    def check(self):
        if self.away:
            self.away -= 1
            raise Away("10.20.0.41:6432 doesn't lead")

    async def find(self, task_id, may):
        self.check()
        return {42: done(output="Long ago.", tenant=42)} if task_id in self.tasks.values() and may(42) else {}

    async def page(self, tenant, agent_id, before, most, most_bytes):
        self.most_bytes = most_bytes
        self.check()
        self.asked.append((tenant, agent_id))
        newest = sorted((number for number in self.tasks if number < before), reverse=True) if tenant == 42 else []
        data = {"agent_id": "agent-1", "prompt": "Why?", "answer": done()}
        return [Entry(number, self.tasks[number], datetime(2026, 1, 1), data) for number in newest[:most]], len(
            newest
        ) > most

    async def some(self, tenant, _agent_id, task_id, most):
        self.check()
        return [each for each in self.tasks.values() if tenant == 42 and task_id in (None, each)][:most]

    async def delete(self, _tenant, task_ids):
        self.tasks = {number: each for number, each in self.tasks.items() if each not in task_ids}


def ask(history, method="GET", path="/v1/history?tenant_id=42", service=None, limits=None, **headers):
    async def run():
        app = create_http(AgentSettings(**limits or {}), service or Forgetful(), Health(), "echo", history)
        transport = httpx.ASGITransport(app=app, raise_app_exceptions=False)
        async with httpx.AsyncClient(transport=transport, base_url="http://agent") as client:
            return await client.request(method, path, headers=headers)

    return asyncio.run(run())


def test_a_task_is_found_when_redis_has_forgotten_it():
    assert ask(Kept(), path=f"/v1/tasks/{IDS[0]}").json()["output"] == "Long ago."
    assert ask(Kept(), path=f"/v1/tasks/{IDS[0]}", service=Forgetful(done())).json()["output"] == "Because."
    unknown = "6f2c1a5e-0000-4000-8000-000000000009"
    assert ask(Kept(), path=f"/v1/tasks/{unknown}").json()["status"] == "pending"
    assert ask(None, path=f"/v1/tasks/{IDS[0]}").json()["status"] == "pending"


def test_a_task_is_not_reported_as_pending_while_the_history_is_unavailable():
    response = ask(Kept(away=1), path=f"/v1/tasks/{IDS[0]}")
    assert (response.status_code, response.json()["task_id"]) == (503, IDS[0])
    assert "Retry-After" in response.headers and "10.20.0.41" not in response.text
    assert ask(Kept(away=1), path=f"/v1/tasks/{IDS[0]}", service=Forgetful(done())).json()["status"] == "done"


@pytest.mark.parametrize("method", ["GET", "DELETE"])
@pytest.mark.parametrize(("tenant", "status"), [(42, 200), (7, 403)])
def test_a_caller_has_its_own_tenants_history(method, tenant, status):
    caller = {CONSUMER: "billing;42,100-199"}
    assert ask(Kept(), method, f"/v1/history?tenant_id={tenant}", **caller).status_code == status
    assert ask(Kept(), path=f"/v1/history/export?tenant_id={tenant}", **caller).status_code == status


def test_another_tenants_task_is_nobody_elses():
    assert ask(Kept(), path=f"/v1/tasks/{IDS[0]}", **{CONSUMER: "billing;42"}).json()["status"] == "done"
    assert ask(Kept(), path=f"/v1/tasks/{IDS[0]}", **{CONSUMER: "other;7"}).json()["status"] == "pending"


def test_pages_lead_to_all_tasks():
    path, found = "/v1/history?tenant_id=42&agent_id=agent-1&limit=2", []
    history = Kept()
    while path:
        body = ask(history, path=path).json()
        found += body["tasks"]
        path = body.get("next")
    assert [task["task_id"] for task in found] == IDS[::-1]
    assert found[0] == {
        "task_id": IDS[-1],
        "agent_id": "agent-1",
        "prompt": "Why?",
        "status": "done",
        "output": "Because.",
        "backend": "echo",
        "answered_at": 1767225600,
    }
    assert history.asked == [(42, "agent-1")] * 3


@pytest.mark.parametrize("query", ["", "tenant_id=0", "tenant_id=x", "tenant_id=42&limit=0", "tenant_id=42&agent=1"])
def test_a_wrong_question_is_answered_with_what_is_wrong(query):
    answer = ask(Kept(), path=f"/v1/history?{query}")
    assert answer.status_code == 422 and answer.json()["errors"]


def test_pages_and_exports_follow_the_configured_limits():
    limits, history = {"max_history_page_tasks": 2, "max_history_page_bytes": 70_000}, Kept()
    assert len(ask(history, limits=limits).json()["tasks"]) == 2 and history.most_bytes == 70_000
    assert ask(history, path="/v1/history?tenant_id=42&limit=2", limits=limits).status_code == 200
    assert ask(history, path="/v1/history?tenant_id=42&limit=3", limits=limits).status_code == 422
    exported = Kept()
    ask(exported, path="/v1/history/export?tenant_id=42", limits=limits)
    assert (len(exported.asked), exported.most_bytes) == (3, 70_000)


def test_a_database_that_is_away_is_said_without_its_address():
    answer = ask(Kept(away=1))
    assert (answer.status_code, answer.headers["retry-after"]) == (503, "1")
    assert "6432" not in answer.text


def test_an_export_has_a_line_for_each_task_and_outlives_a_failover(monkeypatch):
    monkeypatch.setattr(routes, "PAUSE_SECONDS", 0)

    class Failing(Kept):
        async def page(self, *arguments):
            found = await super().page(*arguments)
            self.away = 1
            return found

    answer = ask(Failing(), path="/v1/history/export?tenant_id=42", limits={"max_history_page_tasks": 2})
    assert [json.loads(line)["task_id"] for line in answer.text.splitlines()] == IDS[::-1]


def test_an_export_that_cannot_go_on_does_not_end_as_if_it_were_whole(monkeypatch):
    monkeypatch.setattr(routes, "EXPORT_PATIENCE_SECONDS", 0)
    history = Kept()

    def page(before):
        return history.page(42, None, before, 2, 9999)

    async def run():
        pages = routes.lines(page, *await page(9))
        assert len((await anext(pages)).splitlines()) == 2
        history.away = 100
        with pytest.raises(Away):
            await anext(pages)

    asyncio.run(run())


def test_what_is_deleted_is_forgotten_by_redis_first(monkeypatch):
    monkeypatch.setattr(routes, "DELETED_AT_ONCE", 2)
    history, redis = Kept(), Forgetful()
    one = f"/v1/history?tenant_id=42&task_id={IDS[2]}"
    assert ask(history, "DELETE", one, redis).json() == {"deleted": 1, "complete": True, **KEPT}
    assert ask(history, "DELETE", "/v1/history?tenant_id=7", redis).json() == {"deleted": 0, "complete": True, **KEPT}
    refused = ask(history, "DELETE", service=Forgetful(error=OSError("away")))
    assert refused.status_code == 503 and len(history.tasks) == 4
    assert ask(history, "DELETE", service=redis).json() == {"deleted": 4, "complete": True, **KEPT}
    assert sorted(redis.forgotten) == IDS and not history.tasks


def test_a_deletion_that_takes_long_says_that_there_is_more(monkeypatch):
    monkeypatch.setattr(routes, "DELETE_SECONDS", -1)
    monkeypatch.setattr(routes, "DELETED_AT_ONCE", 2)
    assert ask(Kept(), "DELETE").json() == {"deleted": 2, "complete": False, **KEPT}
