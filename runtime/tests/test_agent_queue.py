"""An agent whose tasks are done elsewhere: how it hears of their answers, with a real broker and a real Redis Cluster."""

from __future__ import annotations

import asyncio
import uuid

import pytest
from servers_here import agent, environment, partition_worker, wait_for, worker

from sutazai_runtime.agent.service import QueueService
from sutazai_runtime.clients.broker.app import create_app
from sutazai_runtime.clients.inference import EchoBackend, answer_once
from sutazai_runtime.clients.state import State, connect, task_answer
from sutazai_runtime.core.partitioning import partition_names
from sutazai_runtime.core.routing import TaskSettings
from sutazai_runtime.schemas.task import TaskRequest

TASK = {"tenant_id": 42, "agent_id": "agent-1", "prompt": "Why?"}
NEVER = 3600.0  # looks for answers so seldom that it has to be told of them


def waited(broker_settings, redis_settings, look_seconds: float, prompt: str, told: bool, early: bool = False):
    """What the agent answers when a worker does its task, and tells of it or not, maybe before anybody waits."""

    async def run():
        service = QueueService(
            create_app(TaskSettings(), broker_settings), lambda: State(connect(redis_settings)), look_seconds, 10
        )
        task_id, request = str(uuid.uuid4()), TaskRequest(**{**TASK, "prompt": prompt})
        await service.submit(task_id, request)
        notifications = service._notifications
        await asyncio.to_thread(wait_for, lambda: notifications.listening, "it doesn't listen")
        work = asyncio.to_thread(
            answer_once, service.state(), EchoBackend(), task_id, request, notifications.channel if told else ""
        )
        if early:
            await work
            while not service._early:
                await asyncio.sleep(0.01)
            answer = await service.wait(task_id, request.tenant_id, 120)
        else:
            answer, _ = await asyncio.gather(service.wait(task_id, request.tenant_id, 120), work)
        await service.close()
        return answer["output"]

    return asyncio.run(run())


@pytest.mark.parametrize(
    ("look_seconds", "prompt", "told", "early"),
    [
        pytest.param(NEVER, "Why?", True, False, id="it is told of an answer"),
        pytest.param(NEVER, "Why? " * 20_000, True, False, id="a long one is fetched when it is told"),
        pytest.param(NEVER, "Why?", True, True, id="before it waits"),
        pytest.param(NEVER, "Why? " * 2_000, True, True, id="a long one before it waits"),
        pytest.param(0.02, "Why?", False, False, id="a worker of an earlier release tells nobody"),
    ],
)
def test_an_answer_reaches_who_waits(topology, broker_settings, redis_settings, look_seconds, prompt, told, early):
    assert waited(broker_settings, redis_settings, look_seconds, prompt, told, early) == prompt


def test_a_worker_tells_the_agent_that_asked(topology, broker_settings, redis_settings, tmp_path):
    variables = environment(broker_settings, redis_settings, SUTAZAI_INFERENCE_BACKEND="echo")
    with (
        worker(tmp_path, variables, *partition_names()),
        agent(tmp_path, {**variables, "SUTAZAI_AGENT_POLL_SECONDS": str(NEVER)}) as running,
    ):
        # The first one may be done before the agent listens.
        wait_for(
            lambda: running.http.post("/v1/tasks", json=TASK, headers={"Prefer": "wait=2"}).status_code == 200,
            "nobody is told",
        )
        for number in range(20):
            answer = running.http.post("/v1/tasks", json={**TASK, "prompt": f"{number}"})
            assert (answer.status_code, answer.json().get("output")) == (200, str(number))
        # A task that was done before: whoever asks again is told again.
        again = {**TASK, "task_id": answer.json()["task_id"], "prompt": "19"}
        assert running.http.post("/v1/tasks", json=again).json()["output"] == "19"


def test_nobody_is_told_of_an_answer_that_nobody_waits_for(topology, broker_settings, redis_settings, tmp_path):
    variables = environment(broker_settings, redis_settings, SUTAZAI_INFERENCE_BACKEND="echo")
    with (
        partition_worker(tmp_path, variables, *partition_names()),
        agent(tmp_path, variables) as running,
        connect(redis_settings) as client,
    ):
        # Of one node, which tells in the order in which it was told.
        ids = (str(uuid.uuid4()) for _ in range(1000))
        node = client.get_primaries()[0]
        unawaited, awaited, *_ = (each for each in ids if client.get_node_from_key(task_answer(each)) == node)
        subscription = client.pubsub(node)
        subscription.psubscribe("updates:*")
        assert subscription.get_message(timeout=60)["type"] == "psubscribe"
        running.http.post("/v1/tasks", json={**TASK, "task_id": unawaited}, headers={"Prefer": "respond-async"})
        assert running.http.post("/v1/tasks", json={**TASK, "task_id": awaited}).status_code == 200
        heard = ""
        while awaited not in heard:
            heard += subscription.get_message(timeout=60)["data"]
        subscription.close()
        assert unawaited not in heard
        assert running.http.get(f"/v1/tasks/{unawaited}").json()["status"] == "done"
