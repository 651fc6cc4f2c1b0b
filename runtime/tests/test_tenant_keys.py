"""Tenants that use the same task ID, and agents and workers of version 0.1.0 next to the current ones, on a real broker and Redis Cluster.

The IDs, digests, keys and messages that stand for version 0.1.0 were taken from that version's code. Do not derive them from the current code.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import uuid

import httpx
import pytest
from servers_here import ModelServer, environment, messages_in, partition_worker, serving, wait_for, worker
from test_chat import chunks, said

from sutazai_runtime.agent.callers import CONSUMER
from sutazai_runtime.agent.http import Health, create_http
from sutazai_runtime.agent.service import LocalService, QueueService
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.clients.broker.app import create_app
from sutazai_runtime.clients.erasure.marks import mark
from sutazai_runtime.clients.inference import EchoBackend
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.core.partitioning import partition_names
from sutazai_runtime.core.routing import TaskSettings
from sutazai_runtime.schemas.erasure import Scope

TASK = {"tenant_id": 42, "agent_id": "concierge", "prompt": "Why?"}
TASK_DIGEST = "a5bd5fb1a547d8b31b79f46ab41bcbecc270cfa749918ad1c1ead9e8089c020d"
MESSAGES = [{"role": "user", "content": "Why?"}]
# Of tenant 42's chat with the Idempotency-Key `order-1`.
CHAT_ID = "aba5060e-9c8e-5a71-81e2-a0cf2bffc591"
CHAT_DIGEST = "cd5750ad956a1250f270897bb38a6faeff6d3c8fa2e8c5c7d70b96f9a2a1d73a"
CHAT_ARGUMENTS = {
    "tenant_id": 42,
    "agent_id": "chat",
    "prompt": "Why?",
    "chat": {"messages": MESSAGES, "model": "", "options": {"seed": 310067839}, "stream": True},
}
SHARED_ANSWER, SHARED_PIECES = f"task:{{{CHAT_ID}}}:answer", f"task:{{{CHAT_ID}}}:pieces"
WORDS = "Because it is so."


def old_result(digest, tenant=42, output="From 0.1.0"):
    found = {"status": "done", "output": output, "finish_reason": "stop", "usage": {}, "backend": "http"}
    return json.dumps({**found, "answered_at": 1.0, "request": digest, "tenant": tenant})


class Client:
    """Sends requests to an agent in this process, as the consumer of some tenants."""

    def __init__(self, http):
        self.http = http

    async def submit(self, tenant, task_id, **changes):
        body = {**TASK, "tenant_id": tenant, "task_id": task_id, **changes}
        return await self.http.post("/v1/tasks", json=body, headers={CONSUMER: f"test;{tenant}"})

    async def get(self, tenants, task_id, **query):
        return await self.http.get(f"/v1/tasks/{task_id}", params=query, headers={CONSUMER: f"test;{tenants}"})

    async def stream(self, tenant=42):
        """The streamed texts, and the error if there is one."""
        headers = {CONSUMER: f"test;{tenant}", "Idempotency-Key": "order-1"}
        body = {"messages": MESSAGES, "stream": True}
        response = await self.http.post("/v1/chat/completions", json=body, headers=headers)
        events = chunks(response.text) if response.is_success else [response.json()]
        return [text for text in map(said, events) if text], events[-1].get("error")


@contextlib.asynccontextmanager
async def client_of(service):
    app = create_http(AgentSettings(wait_seconds=120), service, Health(), "echo")
    try:
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app=app), base_url="http://agent") as http:
            yield Client(http)
    finally:
        await service.close()


def run(service, scenario):
    async def main():
        async with client_of(service) as client:
            return await scenario(client)

    return asyncio.run(main())


@pytest.fixture(scope="module")
def state(redis_settings):
    with connect(redis_settings) as client:
        yield State(client)


@pytest.fixture
def service(topology, broker_settings, state, redis_settings):
    for key in (SHARED_ANSWER, SHARED_PIECES, f"task:{{{CHAT_ID}}}:42:answer", f"task:{{{CHAT_ID}}}:42:pieces"):
        state.delete(key)
    return QueueService(create_app(TaskSettings(), broker_settings), lambda: State(connect(redis_settings)), 0.05, 30)


@pytest.fixture(scope="module")
def app(topology, broker_settings):
    with create_app(TaskSettings(), broker_settings) as app:
        yield app


def purge(topology):
    for name in ("inference", "dead-letters", *partition_names()):
        assert topology.delete(f"/queues/%2F/{name}/contents").is_success


async def check_same_id(client):
    task_id = str(uuid.uuid4())
    unknown = await client.get(7, task_id)
    assert (await client.submit(42, task_id)).status_code == 200
    foreign = await client.get(7, task_id)
    assert (foreign.status_code, foreign.json()) == (unknown.status_code, unknown.json())
    assert (await client.get("7,42", task_id)).json()["status"] == "done"
    assert (await client.submit(7, task_id, prompt="How?")).status_code == 200
    assert (await client.submit(7, task_id, prompt="When?")).status_code == 409
    assert (await client.get("7,42", task_id)).status_code == 409
    assert (await client.get(7, task_id, tenant_id=42)).status_code == 403
    found = (await client.get("7,42", task_id, tenant_id=7)).json()
    assert found == (await client.get(7, task_id)).json() == (await client.get("7-9", task_id)).json()
    assert found.keys() == {"task_id", "status", "output", "backend", "answered_at"}
    return found["output"], (await client.get(42, task_id)).json()["output"]


async def check_stream_with_taken_id(client, tenant):
    assert (await client.submit(tenant, CHAT_ID, prompt="Injected")).status_code == 200
    return await client.stream()


def test_local_execution_separates_tenants_with_the_same_id():
    assert run(LocalService(EchoBackend(), 1, 9), check_same_id) == ("How?", "Why?")
    streamed = run(LocalService(EchoBackend(), 1, 9), lambda client: check_stream_with_taken_id(client, 7))
    assert streamed == (["Why?"], None)
    texts, error = run(LocalService(EchoBackend(), 1, 9), lambda client: check_stream_with_taken_id(client, 42))
    assert not texts and "different request" in error["message"]


def test_an_old_result_is_readable_by_its_tenant_only(service, state):
    task_id = str(uuid.uuid4())
    state.client.set(f"task:{{{task_id}}}:answer", old_result(TASK_DIGEST))

    async def scenario(client):
        return [(await client.get(tenants, task_id)).json().get("output") for tenants in (42, "1-99", 7, "7-9")]

    assert run(service, scenario) == ["From 0.1.0", "From 0.1.0", None, None]


def test_an_old_worker_streams_to_a_new_agent(service, state, app, topology):
    purge(topology)

    async def scenario(client):
        streaming = asyncio.create_task(client.stream())
        taken = []
        with app.connection_for_read() as connection:
            get = connection.default_channel.basic_get
            await asyncio.to_thread(
                wait_for, lambda: taken.append(get("inference", no_ack=True)) or taken[-1], "no task is queued"
            )
        message = taken[-1]
        assert (message.headers["task"], message.headers["id"]) == ("ai.inference.generate", CHAT_ID)
        assert json.loads(message.body)[1] == CHAT_ARGUMENTS
        channel = message.properties["reply_to"]
        assert channel.startswith("updates:answers:")
        # Another tenant's result is announced first, and must not end the stream.
        await asyncio.to_thread(wait_for, lambda: service._notifications.listening, "the agent does not subscribe")
        state.client.publish(channel, f"{SHARED_ANSWER} {old_result(CHAT_DIGEST, 7, 'Foreign')}")
        state.client.rpush(SHARED_PIECES, "attempt", "From")
        state.client.publish(channel, f"{SHARED_PIECES} attempt 1 From")
        await asyncio.wait_for(first_text.wait(), 120)
        state.client.set(SHARED_ANSWER, old_result(CHAT_DIGEST))
        state.client.publish(channel, f"{SHARED_ANSWER} {old_result(CHAT_DIGEST)}")
        return await streaming

    async def follow(*arguments):
        async for found in QueueService.follow(service, *arguments):
            if found:
                first_text.set()
            yield found

    first_text, service.follow = asyncio.Event(), follow
    assert run(service, scenario) == (["From", " 0.1.0"], None)


class TestWithWorkers:
    """The partition worker runs tasks, and Celery's worker runs chats."""

    @pytest.fixture(scope="class")
    @staticmethod
    def workers(topology, broker_settings, redis_settings, tmp_path_factory):
        purge(topology)
        directory = tmp_path_factory.mktemp("workers")
        with serving(ModelServer()) as model:
            variables = environment(broker_settings, redis_settings, **model.variables)
            with worker(directory, variables, "inference"), partition_worker(directory, variables, *partition_names()):
                yield model

    @pytest.fixture(autouse=True)
    def model(self, workers):
        workers.prompts.clear()
        workers.asked.clear()
        return workers

    def test_tenants_with_the_same_id_get_their_own_results(self, service, model):
        run(service, check_same_id)
        assert model.prompts == ["Why?", "How?"]

    def test_a_stream_has_no_text_of_another_tenant_that_took_its_id(self, service, state):
        state.client.set(SHARED_ANSWER, old_result(CHAT_DIGEST, 7, "Foreign"))
        texts, error = run(service, lambda client: check_stream_with_taken_id(client, 8))
        assert ("".join(texts), error) == (WORDS, None)
        assert state.pieces(CHAT_ID, 42) and not state.pieces(CHAT_ID)

    def test_a_stream_has_no_text_of_another_request_that_took_its_id(self, service):
        texts, error = run(service, lambda client: check_stream_with_taken_id(client, 42))
        assert not texts and "different request" in error["message"]

    def test_a_request_that_an_old_worker_finished_does_not_run_again(self, service, state, model):
        task_id = str(uuid.uuid4())
        state.client.set(f"task:{{{task_id}}}:answer", old_result(TASK_DIGEST))
        state.client.set(SHARED_ANSWER, old_result(CHAT_DIGEST))

        async def scenario(client):
            return (await client.submit(42, task_id)).json()["output"], await client.stream()

        assert run(service, scenario) == ("From 0.1.0", (["From 0.1.0"], None))
        for each in (task_id, CHAT_ID):
            wait_for(lambda each=each: state.first_of(f"task:{{{each}}}:42:answer"), "the worker does not finish")
        assert model.prompts == []

    def test_an_old_agent_finds_its_results_and_its_stream(self, service, state, app, model):
        task_id, channel = str(uuid.uuid4()), "updates:answers:old"
        with contextlib.closing(state.client.pubsub(ignore_subscribe_messages=False)) as subscription:
            subscription.subscribe(channel)
            assert subscription.get_message(timeout=60)["type"] == "subscribe"
            app.send_task("ai.tasks.infer", kwargs=TASK, task_id=task_id, reply_to=channel)
            app.send_task("ai.inference.generate", kwargs=CHAT_ARGUMENTS, task_id=CHAT_ID, reply_to=channel)
            expected = {f"task:{{{task_id}}}:answer", SHARED_ANSWER, SHARED_PIECES}
            while expected:
                expected.discard(subscription.get_message(timeout=120)["data"].split()[0])
        assert state.first_of(f"task:{{{task_id}}}:answer")["request"] == TASK_DIGEST
        assert state.first_of(SHARED_ANSWER)["output"] == WORDS

        async def retry_on_a_new_agent(client):
            return (await client.submit(42, task_id)).json()["output"], await client.stream()

        assert run(service, retry_on_a_new_agent) == ("Because.", ([WORDS], None))
        for each in (task_id, CHAT_ID):
            wait_for(lambda each=each: state.first_of(f"task:{{{each}}}:42:answer"), "the worker does not finish")
        assert model.prompts == ["Why?", "Why?"]

    @pytest.mark.parametrize("name", ["ai.tasks.infer", "ai.inference.generate"])
    def test_another_tenants_old_result_does_not_block_an_old_message(self, state, app, name):
        task_id = str(uuid.uuid4())
        state.client.set(f"task:{{{task_id}}}:answer", old_result("other", 7))
        app.send_task(name, kwargs=TASK, task_id=task_id)
        wait_for(lambda: state.first_of(f"task:{{{task_id}}}:42:answer"), "the task does not run")
        assert state.first_of(f"task:{{{task_id}}}:42:answer")["output"] == "Because."
        assert state.first_of(f"task:{{{task_id}}}:answer")["tenant"] == 7

    @pytest.mark.parametrize("name", ["ai.tasks.infer", "ai.inference.generate"])
    def test_a_retry_keeps_the_tenant_header(self, state, app, model, name):
        task_id, model.statuses = str(uuid.uuid4()), [503]
        app.send_task(name, kwargs=TASK, task_id=task_id, headers={"sutazai_tenant": 42, "sutazai_submitted_at": 1.5})
        wait_for(lambda: state.first_of(f"task:{{{task_id}}}:42:answer"), "the retry has no result")
        assert (len(model.prompts), state.first_of(f"task:{{{task_id}}}:answer")) == (2, None)

    def test_celery_leaves_no_dead_letter_for_a_mistake_or_an_erased_task(self, state, app, model, broker_settings):
        def send(tenant, prompt):
            task_id, headers = str(uuid.uuid4()), {"sutazai_tenant": tenant, "sutazai_submitted_at": 100.0}
            arguments = {**TASK, "tenant_id": tenant, "prompt": prompt}
            app.send_task("ai.inference.generate", kwargs=arguments, task_id=task_id, headers=headers)
            return f"task:{{{task_id}}}:{tenant}:answer"

        # One task fails after its erasure, and one is still queued at its erasure.
        model.statuses = [404]
        model.may_answer.clear()
        erased = [send(9001, "Running"), send(9001, "Queued")]
        assert model.asked.wait(120)
        mark(state, Scope(tenant_id=9001), 101.0)
        model.may_answer.set()
        too_long, last = send(42, "x" * (model.context + 1)), send(42, "Last")
        wait_for(lambda: state.first_of(last), "the worker does not finish")
        assert state.first_of(too_long)["reason"].startswith("TooLong: ")
        assert [state.first_of(key) for key in erased] == [None, None]
        assert [prompt[:7] for prompt in model.prompts] == ["Running", "xxxxxxx", "Last"]
        assert messages_in(broker_settings, "dead-letters") == 0
