"""Slow, busy and repeated model requests, with a real agent, workers, a broker and Redis. A deadline of 15 minutes is scaled down to seconds."""

from __future__ import annotations

import os
import signal
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import httpx
import openai
import pytest
from servers_here import agent, environment, served, wait_for, worker
from slow_model import SlowModel
from test_chat import chunks
from test_usage_control import Platform, text_of

from sutazai_runtime.agent.idempotency import identified, occasion_of
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.clients.usage import presence
from sutazai_runtime.schemas.embedding import EmbeddingRequest

DEADLINE = 12


def counted(tokens):
    return "".join(f"{number} " for number in range(tokens))


def content_of(response):
    assert response.is_success, response.text
    return response.json()["choices"][0]["message"]["content"]


def new_key():
    return {"Idempotency-Key": str(uuid.uuid4())}


@pytest.fixture(scope="module")
def model():
    with served((slow := SlowModel()).server):
        yield slow


@pytest.fixture(scope="module")
def variables(topology, broker_settings, redis_settings, model):
    settings = {
        "INFERENCE_BACKEND": "http",
        "INFERENCE_URL": model.url,
        "INFERENCE_MODEL": "slow",
        "INFERENCE_TIMEOUT_SECONDS": DEADLINE + 5,
        "TASKS_TIME_LIMIT_SECONDS": DEADLINE + 6,
        "TASKS_RETRIES": 1,
        "AGENT_CHAT_SECONDS": DEADLINE,
        "AGENT_DRAIN_SECONDS": DEADLINE,
        "AGENT_RESUME_SECONDS": 5,
        "USAGE_CONSUMERS": '[{"name": "waiting", "token_budget": 10000}]',
    }
    topology.delete("/queues/%2F/inference/contents")
    yield environment(broker_settings, redis_settings, **{f"SUTAZAI_{k}": str(v) for k, v in settings.items()})
    # The copies of running tasks would reach the workers of later tests.
    for queue in topology.get("/queues").json():
        if queue["name"].startswith(("celery_delayed_", "inference", "dead-letters")):
            topology.delete(f"/queues/%2F/{queue['name']}/contents")


@pytest.fixture(scope="module")
def running(variables, model, tmp_path_factory):
    directory = tmp_path_factory.mktemp("slow")
    with agent(directory, variables) as started:
        yield Platform(started.http, model, variables)


@pytest.fixture
def platform(running):
    running.model.reset()
    running.model.may_finish.set()
    running.model.slots = 100
    yield running
    wait_for(lambda: not running.model.running, "the model is still busy")


def client_of(platform, **options):
    return openai.OpenAI(base_url=f"{platform.http.base_url}/v1", api_key="none", **options)


def ask(client, text, tokens=5):
    messages = [{"role": "user", "content": text}]
    return (
        client.chat.completions.create(model="default", messages=messages, max_tokens=tokens).choices[0].message.content
    )


@pytest.fixture(scope="class")
def two_workers(variables, tmp_path_factory):
    directory = tmp_path_factory.mktemp("workers")
    with worker(directory, variables, "inference"), worker(directory, variables, "inference"):
        yield


@pytest.mark.usefixtures("two_workers")
class TestWithTwoWorkers:
    def test_a_stream_that_makes_progress_outlasts_the_deadline_and_the_time_limit(self, platform):
        response = platform.chat(text="prompt_seconds=4 token_seconds=0.5", max_tokens=40, stream=True)
        assert text_of(chunks(response.text)) == counted(40) and len(platform.model.requests) == 1

    def test_a_stream_ends_after_a_silence_as_long_as_the_deadline(self, platform):
        platform.model.may_finish.clear()
        with platform.stream() as (_first, rest):
            assert f"within {DEADLINE} s" in list(rest)[-1]["error"]["message"]
        wait_for(lambda: platform.model.disconnects, "the generation is not cancelled")

    def test_a_generation_that_misses_the_deadline_is_not_retried(self, platform):
        with pytest.raises(openai.APIStatusError) as raised:
            ask(client_of(platform), "token_seconds=1", tokens=100)
        assert (raised.value.status_code, raised.value.response.headers["x-envoy-ratelimited"]) == (504, "true")
        assert len(platform.model.requests) == 1

    @pytest.mark.parametrize("keyed", [True, False], ids=["with a key", "without a key"])
    def test_a_retry_joins_the_running_generation(self, platform, keyed):
        client = client_of(platform, timeout=3, max_retries=9, default_headers=new_key() if keyed else None)
        assert ask(client, "prompt_seconds=2 token_seconds=1") == counted(5)
        assert len(platform.model.requests) == 1

    def test_equal_requests_without_a_key_are_generated_separately(self, platform):
        with pytest.raises(openai.APITimeoutError):
            ask(client_of(platform, timeout=1, max_retries=0), "prompt_seconds=3")
        assert ask(client_of(platform), "prompt_seconds=3") == counted(5)
        assert len(platform.model.requests) == 2

    def test_a_repeated_stream_follows_the_running_generation(self, platform):
        platform.model.may_finish.clear()
        key = new_key()
        with platform.stream(headers=key), platform.stream(headers=key) as (first, rest):
            time.sleep(3)  # the second worker gets the second message
            platform.model.may_finish.set()
            assert text_of([*first, *rest]) == counted(5)
        assert len(platform.model.requests) == 1

    def test_requests_wait_for_a_model_that_is_loading(self, platform):
        platform.model.load(6)
        assert ask(client_of(platform, max_retries=0), "Count") == counted(5)

    def test_a_client_that_gives_up_on_a_loading_model_pays_nothing(self, platform):
        wait_for(lambda: platform.chat("waiting").is_success, "the agent cannot check the budget")
        spent = platform.usage("show", "waiting")
        platform.model.load(600)
        with pytest.raises(httpx.ReadTimeout):
            platform.http.post(**platform.request("waiting"), timeout=2)
        wait_for(lambda: platform.usage("show", "waiting") == spent, "the reservation stays spent", 40)

    def test_a_request_that_waited_until_the_deadline_may_be_retried(self, platform):
        platform.model.load(DEADLINE + 2)
        key = new_key()
        response = platform.chat(headers=key)
        assert (response.status_code, response.headers["retry-after"]) == (503, "1")
        assert content_of(platform.chat(headers=key)) == counted(5) and len(platform.model.requests) == 1

    @pytest.mark.parametrize("path", ["/v1/chat/completions", "/v1/embeddings"])
    def test_a_temporary_error_is_not_stored_under_the_key(self, platform, path):
        platform.model.errors += [(500, "the runner has crashed")] * 2
        request = platform.request(headers=new_key(), input="Count") | {"url": path}
        response = platform.http.post(**request)
        assert (response.status_code, response.headers["retry-after"]) == (503, "1")
        assert platform.http.post(**request).status_code == 200

    def test_a_stopped_request_runs_with_the_same_key_after_the_resume(self, platform):
        platform.model.may_finish.clear()
        key = new_key()
        with platform.stream("stopped", headers=key) as (_first, rest):
            platform.usage("stop", "--consumer", "stopped")
            assert list(rest)[-1]["error"]["code"] == "stopped"
        platform.usage("resume", "--consumer", "stopped")
        platform.model.may_finish.set()
        wait_for(lambda: platform.chat("stopped", headers=key).is_success, "the failure was stored", 20)

    def test_a_malformed_tool_call_gets_one_more_seed_and_then_names_its_cause(self, platform):
        malformed = (500, "error parsing tool call: raw='{', err=unexpected end of JSON input")
        platform.model.errors += [malformed]
        assert content_of(platform.chat(seed=7)) == counted(5)
        assert platform.model.requests[0]["options"]["seed"] == 8
        platform.model.errors += [malformed] * 3
        response = platform.chat()
        assert response.status_code == 502 and "wrote a tool call" in response.text and len(platform.model.errors) == 1

    def test_twenty_times_more_requests_than_slots_are_served_in_order_and_once(self, platform):
        platform.model.slots, client = 1, client_of(platform)
        texts = [f"prompt_seconds=0.4 request-{number}" for number in range(20)]
        with ThreadPoolExecutor(len(texts)) as threads:
            results = []
            for text in texts:
                results.append(threads.submit(ask, client, text))
                time.sleep(0.2)
            assert [each.result() for each in results] == [counted(5)] * len(texts)
        assert platform.model.prompts() == texts

    def test_an_agent_that_stops_finishes_its_stream(self, platform, tmp_path):
        with agent(tmp_path, platform.variables) as leaving:
            other = Platform(leaving.http, platform.model, platform.variables)
            with other.stream(text="token_seconds=0.5", max_tokens=12) as (first, rest):
                leaving.process.terminate()
                assert text_of([*first, *rest]) == counted(12)
            assert leaving.process.wait(60) == 0


def test_a_worker_that_stops_keeps_its_stream_after_rabbitmq_has_redelivered_the_task(platform, topology, tmp_path):
    """A stopping worker sends no heartbeats, so RabbitMQ closes its connection."""
    with (
        worker(tmp_path, platform.variables, "inference") as leaving,
        platform.stream(text="token_seconds=0.5", max_tokens=60) as (first, rest),
    ):
        wait_for(lambda: topology.get("/consumers").json(), "RabbitMQ lists no consumer")
        connection = topology.get("/consumers").json()[0]["channel_details"]["connection_name"]
        leaving.terminate()
        with worker(tmp_path, platform.variables, "inference"):
            topology.delete(f"/connections/{connection}")
            assert text_of([*first, *rest]) == counted(60)
    assert len(platform.model.requests) == 1


def test_another_worker_continues_the_stream_of_a_killed_worker(platform, tmp_path):
    platform.model.may_finish.clear()
    with worker(tmp_path, platform.variables, "inference") as killed, platform.stream() as (first, rest):
        os.killpg(killed.pid, signal.SIGKILL)
        platform.model.may_finish.set()
        with worker(tmp_path, platform.variables, "inference"):
            assert text_of([*first, *rest]) == counted(5)


def test_a_client_learns_of_a_temporary_failure_whose_notification_was_lost(platform, redis_settings, tmp_path):
    variables = platform.variables | {"SUTAZAI_AGENT_CHAT_SECONDS": "600"}
    with agent(tmp_path, variables) as other, ThreadPoolExecutor() as threads:
        key, task = uuid.uuid4(), EmbeddingRequest(tenant_id=1, agent_id="chat", prompt="a", texts=("a",))
        task_id = str(identified(task, occasion_of({"Idempotency-Key": str(key)}, None)).task_id)
        posted = threads.submit(
            other.http.post, "/v1/embeddings", json={"input": "a"}, headers={"Idempotency-Key": str(key)}
        )
        State(connect(redis_settings)).run(
            presence.dismiss_command(TaskKeys(task_id, 1, submitted_at=time.time() + 60))
        )
        assert (posted.result().status_code, "temporary error" in posted.result().text) == (503, True)
