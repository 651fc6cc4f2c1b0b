"""What a client learns about a task: which tenant's result it gets, and which part of a failure's reason."""

from __future__ import annotations

import asyncio
import uuid

import pytest
from redis.exceptions import RedisError

from sutazai_runtime.agent.callers import Caller
from sutazai_runtime.agent.handling import Outcome, Problem
from sutazai_runtime.agent.idempotency import LAST_EVENT, Place
from sutazai_runtime.agent.lookup import find

TASK_ID = str(uuid.uuid4())


class Stored:
    def __init__(self, tenants, error=None):
        self.results, self.error = {tenant: {"output": f"redis {tenant}"} for tenant in tenants}, error

    async def tenants(self, _task_id):
        return {*self.results, 8}  # the result of tenant 8 has expired

    async def find(self, _task_id, tenant):
        if self.error:
            raise self.error
        return self.results.get(tenant)


def found(service, in_history, tenants, tenant=None):
    async def history(_task_id, may):
        return {each: {"output": f"history {each}"} for each in in_history if may(each)}

    caller = Caller(name="test", tenants=(tenants,))
    return asyncio.run(find(service, TASK_ID, caller, tenant, history)).body().get("output")


@pytest.mark.parametrize(
    ("in_redis", "in_history", "tenants", "tenant", "output"),
    [
        ([7], [7, 42], (42, 42), None, "history 42"),
        ([7], [7, 42], (1, 99), 42, "history 42"),
        ([7], [7, 42], (1, 9), None, "redis 7"),
        ([7], [7, 42], (8, 9), None, None),
        ([7], [7, 42], (1, 99), 8, None),
    ],
)
def test_a_caller_gets_its_own_tenants_result(in_redis, in_history, tenants, tenant, output):
    assert found(Stored(in_redis), in_history, tenants, tenant) == output


@pytest.mark.parametrize(
    ("in_redis", "in_history", "tenant", "status"),
    [([7, 42], [], None, 409), ([], [7, 42], None, 409), ([], [], 100, 403), ([], [], -1, 422)],
)
def test_an_ambiguous_id_or_a_wrong_tenant_is_rejected(in_redis, in_history, tenant, status):
    with pytest.raises(Problem) as raised:
        found(Stored(in_redis), in_history, (1, 99), tenant)
    assert raised.value.status == status


def test_the_history_is_not_queried_if_redis_has_the_result():
    async def history(_task_id, _may):
        pytest.fail("the history was queried")

    assert asyncio.run(find(Stored([7]), TASK_ID, Caller(), None, history)).body()["output"] == "redis 7"


def test_a_redis_error_does_not_name_the_server():
    with pytest.raises(Problem) as raised:
        found(Stored([], RedisError("Error 111 connecting to redis-1:6379")), [], (42, 42))
    assert raised.value.status == 503 and "redis-1" not in raised.value.detail


@pytest.mark.parametrize(
    ("reason", "shown"),
    [
        (
            "Unavailable: the model server at https://ollama.service.consul:11434 is unreachable: ConnectError()",
            "Unavailable: the model server is unavailable or reported an error. See the worker's log for details",
        ),
        (
            "ConnectionError: Error 111 connecting to redis-1:6379",
            "ConnectionError: internal error. See the worker's log for details",
        ),
        (
            'Refused: the model server returned 404: Get "http://models/v2": dial 10.0.0.5:443 or [fd00::5]:443',
            'Refused: the model server returned 404: Get "<address>": dial <address> or <address>',
        ),
        ("TooLong: the prompt is too long", "TooLong: the prompt is too long"),
    ],
)
def test_a_failure_does_not_name_internal_addresses(reason, shown):
    assert Outcome(TASK_ID, {"status": "failed", "reason": reason}).body()["reason"] == shown


@pytest.mark.parametrize("rest", ["\u0663-0", "+3-0", "3_0-0", f"{'9' * 5000}-0", "3-fffffffff", "3-0\n"])
def test_an_invalid_event_id_is_rejected(rest):
    with pytest.raises(Problem, match="must be the event_id"):
        Place.of({LAST_EVENT: f"{uuid.uuid4().hex}-0123abcd-{rest}"})
