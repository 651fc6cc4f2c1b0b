"""Tenants of others: not to be called for, and nothing to be learnt of."""

from __future__ import annotations

import uuid

import pytest
from test_agent_http import Recorded, ask, done

from sutazai_runtime.agent.callers import CONSUMER, Caller

BILLING = {CONSUMER: "billing;42,100-199"}
TASK = {"tenant_id": 42, "agent_id": "agent-11", "prompt": "Why?"}
CHAT = {"messages": [{"role": "user", "content": "Why?"}]}


def test_who_may_call_for_whom():
    caller = Caller.of(BILLING)
    assert [tenant for tenant in (1, 42, 43, 99, 100, 150, 199, 200) if caller.may(tenant)] == [42, 100, 150, 199]
    assert Caller.of({}).may(7) and Caller.of({CONSUMER: "portal;"}).may(7)


@pytest.mark.parametrize(("tenant", "status"), [(42, 202), (43, 403)])
def test_a_task_for_another_tenant_is_not_taken(tenant, status):
    service = Recorded()
    answer = ask(service, json={**TASK, "tenant_id": tenant}, headers={**BILLING, "Prefer": "respond-async"})
    assert answer.status_code == status
    assert len(service.submitted) == (status == 202)


def test_a_conversation_is_for_the_callers_own_tenant():
    service = Recorded(done(tenant=42, finish_reason="stop", usage={}, answered_at=0))
    path = "/v1/chat/completions"
    ask(service, path=path, json=CHAT, headers=BILLING)
    assert service.submitted[0][1].tenant_id == 42
    refused = ask(service, path=path, json=CHAT, headers={**BILLING, "X-Tenant-Id": "7"})
    assert (refused.status_code, refused.json()["error"]["message"]) == (
        403,
        "the API consumer billing has no permission for tenant 7",
    )


class OneTenantsResult(Recorded):
    async def find(self, task_id, tenant):
        return self.answer if tenant == self.answer["tenant"] else None

    async def tenants(self, task_id):
        return {self.answer["tenant"]}


@pytest.mark.parametrize(
    ("headers", "tenant", "status"),
    [(BILLING, 42, "done"), (BILLING, 7, "pending"), ({CONSUMER: "one;42"}, 7, "pending"), ({}, 7, "done")],
)
def test_another_tenants_task_looks_like_an_unknown_task(headers, tenant, status):
    response = ask(OneTenantsResult(done(tenant=tenant)), "GET", f"/v1/tasks/{uuid.uuid4()}", headers=headers)
    assert (response.status_code, response.json()["status"]) == (200, status)
    assert "tenant" not in response.json()
    assert ("output" in response.json()) == (status == "done")
