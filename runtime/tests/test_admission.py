"""A tenant's limit of unfinished requests, with a real broker and a real Redis Cluster."""

from __future__ import annotations

import asyncio
import uuid

import pytest
from redis.exceptions import ConnectionError as RedisConnectionError
from servers_here import wait_for

from sutazai_runtime.agent.admission import Admission, leases_of
from sutazai_runtime.agent.consumers import ConsumerLimits, Consumers
from sutazai_runtime.agent.controlled import ControlledService
from sutazai_runtime.agent.handling import Busy
from sutazai_runtime.agent.quick_redis import QuickRedis
from sutazai_runtime.clients.broker.app import create_app
from sutazai_runtime.clients.state import State, connect, task_answer
from sutazai_runtime.core.routing import TaskSettings
from sutazai_runtime.schemas.embedding import EmbeddingRequest


@pytest.fixture
def service(topology, broker_settings, redis_settings, monkeypatch):
    monkeypatch.setattr("sutazai_runtime.agent.quick_redis.REDIS_SECONDS", 60)

    def create(connect_redis=lambda: State(connect(redis_settings))):
        return ControlledService(create_app(TaskSettings(), broker_settings), connect_redis, 0.02, 10, limit=2)

    yield create
    topology.delete("/queues/%2F/inference/contents")


async def submit(service, tenant):
    """The client does not wait for the result."""
    task_id = str(uuid.uuid4())
    await service.submit(task_id, EmbeddingRequest(tenant_id=tenant, agent_id="a", prompt="Why?", texts=["Why?"]))
    return task_id


def test_the_limit_covers_all_agents_and_one_tenant_until_a_task_has_its_result(service):
    async def run():
        first, second = service(), service()
        task_id = await submit(first, 901)
        await submit(second, 901)
        with pytest.raises(Busy, match="the tenant 901 is at its limit of 2") as refused:
            await submit(second, 901)
        assert refused.value.status == 429
        await submit(second, 902)
        state = first.state()
        state.first(task_answer(task_id, 901), {"status": "done"})
        await asyncio.to_thread(wait_for, lambda: state.client.zcard(leases_of(901)) == 1, "a finished task counts")
        await submit(second, 901)
        await asyncio.gather(first.close(), second.close())

    asyncio.run(run())


def test_the_leases_of_a_stopped_agent_expire(service):
    async def run():
        agent = service()
        client = agent.state().client
        client.zadd(leases_of(903), {"first": 1, "second": 2})
        await submit(agent, 903)
        assert client.zcard(leases_of(903)) == 1 and client.ttl(leases_of(903)) > 0
        await agent.close()

    asyncio.run(run())


def test_requests_are_accepted_while_redis_is_down(service):
    def down():
        raise RedisConnectionError

    async def run():
        agent = service(down)
        accepted = [await submit(agent, 904) for _ in range(3)]
        await agent.close()
        return accepted

    assert len(asyncio.run(run())) == 3


def test_a_rejected_retry_leaves_the_lease_of_its_chat(redis_settings, monkeypatch):
    monkeypatch.setattr("sutazai_runtime.agent.quick_redis.REDIS_SECONDS", 60)
    state = State(connect(redis_settings))
    request = EmbeddingRequest(tenant_id=905, agent_id="a", prompt="Why?", texts=["Why?"])

    async def run():
        redis = QuickRedis(lambda: state)
        admission = Admission(redis, Consumers([ConsumerLimits(name="single", max_concurrent_requests=1)]), 0)
        first = await admission.admit("single", request, "chat")
        await admission.withdraw(await admission.admit("single", request, "chat"))
        with pytest.raises(Busy, match="limit of 1"):
            await admission.admit("single", request, "another")
        await admission.withdraw(first)
        await admission.admit("single", request, "another")
        await redis.close()

    asyncio.run(run())
