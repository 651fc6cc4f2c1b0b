"""Budgets, limits, cancellation and the stop switch, with a real agent, real workers, a real broker and a real Redis Cluster."""

from __future__ import annotations

import contextlib
import json
import subprocess
import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import httpx
import ollama
import pytest
from servers_here import agent, environment, partition_worker, served, wait_for, worker
from slow_model import SlowModel
from test_chat import CHAT, chunks, said

from sutazai_runtime.core.partitioning import partition_names

WINDOW = 2
MODELS = [
    {"name": "small", "aliases": ["default"], "context_length": 1000},
    {"name": "large", "aliases": ["gpt"]},
    {"name": "minilm", "kind": "embedding"},
    {"name": "down"},
]
LIMITS = [
    {"name": "budget", "token_budget": 1030},
    {"name": "tasks", "token_budget": 1010},
    {"name": "single", "max_concurrent_requests": 1},
    {"name": "retrying", "max_concurrent_requests": 1, "token_budget": 1000},
    {"name": "app-shop", "token_budget": 1000},
    {"name": "listed", "models": ["gpt"]},
]


@dataclass
class Platform:
    http: httpx.Client
    model: SlowModel
    variables: dict[str, str]

    def request(self, consumer="any", text="Count", headers=None, **fields):
        body = {"model": "default", "messages": [{"role": "user", "content": text}], "max_tokens": 5, **fields}
        return {"url": CHAT, "json": body, "headers": {"X-Consumer-Custom-ID": consumer, **(headers or {})}}

    def chat(self, *arguments, **fields):
        return self.http.post(**self.request(*arguments, **fields))

    @contextlib.contextmanager
    def stream(self, *arguments, **fields):
        """The chunks that the client has when the model pauses, and the rest."""
        with self.http.stream("POST", **self.request(*arguments, stream=True, **fields)) as response:
            rest, first = (chunk for line in response.iter_lines() for chunk in chunks(line)), []
            while text_of(first) != "0 1 2 ":
                first.append(next(rest))
            yield first, rest

    def usage(self, *arguments):
        command = [sys.executable, "-m", "sutazai_runtime.usage", *arguments]
        return subprocess.run(command, env=self.variables, capture_output=True, text=True, check=True).stdout


def text_of(received):
    return "".join(map(said, received))


def error_of(response):
    return response.status_code, response.json()["error"]["code"]


@pytest.fixture(scope="module")
def running(topology, broker_settings, redis_settings, tmp_path_factory):
    topology.delete("/queues/%2F/inference/contents")
    directory, model = tmp_path_factory.mktemp("usage"), SlowModel()
    topology.put("/queues/%2F/model.minilm", json={"durable": True, "arguments": {"x-queue-type": "quorum"}})
    topology.post("/bindings/%2F/e/tasks/q/model.minilm", json={"routing_key": "model.minilm"}).raise_for_status()
    closed_port = {"backend": "openai", "url": "http://127.0.0.1:1/v1"}
    settings = {
        "INFERENCE_BACKEND": "http",
        "INFERENCE_URL": model.url,
        "INFERENCE_MODEL": "small",
        "AGENT_MODELS": json.dumps(MODELS),
        "INFERENCE_MODELS": json.dumps([{"name": "down", "server": closed_port, "fallback": "large"}]),
        "TASKS_MODEL_QUEUES": '{"minilm": "model.minilm"}',
        "AGENT_RESUME_SECONDS": str(WINDOW),
        "USAGE_CONSUMERS": json.dumps(LIMITS),
    }
    variables = environment(broker_settings, redis_settings, **{f"SUTAZAI_{k}": v for k, v in settings.items()})
    with (
        served(model.server),
        worker(directory, variables, "inference"),
        worker(directory, variables, "inference"),
        worker(directory, variables, "model.minilm"),
        partition_worker(directory, variables, *partition_names()),
        agent(directory, variables) as started,
    ):
        platform = Platform(started.http, model, variables)
        # Until the agent has connected to Redis, it rejects consumers with limits.
        wait_for(lambda: platform.chat("single", max_tokens=1).is_success, "the platform does not work")
        yield platform
    # The retry of a superseded attempt would reach the workers of later tests.
    for queue in topology.get("/queues").json():
        if queue["name"].startswith("celery_delayed_"):
            topology.delete(f"/queues/%2F/{queue['name']}/contents")


@pytest.fixture
def platform(running):
    running.model.reset()
    yield running
    running.model.may_finish.set()
    wait_for(lambda: not running.model.running, "the model is still busy")


def test_tokens_are_reserved_before_the_call_and_settled_afterwards(platform):
    with platform.stream("budget") as (_first, rest):
        assert error_of(platform.chat("budget")) == (429, "insufficient_quota")
        platform.model.may_finish.set()
        list(rest)
    key = {"Idempotency-Key": str(uuid.uuid4())}
    assert [platform.chat("budget", headers=key).json()["usage"]["total_tokens"] for _ in range(2)] == [15, 15]
    assert "budget: 30 tokens spent" in platform.usage("show", "budget"), "a repeated request is charged once"
    assert platform.chat("budget", max_tokens=None).json()["usage"]["total_tokens"] == 1000
    refused = platform.chat("budget")
    assert error_of(refused) == (429, "insufficient_quota") and "has 0 of 1030 left for this day" in refused.text


def test_a_retry_that_joins_its_request_counts_once(platform):
    key = {"Idempotency-Key": str(uuid.uuid4())}
    with (
        platform.stream("retrying", headers=key) as (_first, rest),
        platform.stream("retrying", headers=key) as (_again, same),
    ):
        assert error_of(platform.chat("retrying")) == (429, "rate_limit_exceeded")
        platform.model.may_finish.set()
        assert text_of(rest) == text_of(same) == "3 4 "
    assert len(platform.model.requests) == 1 and "retrying: 15 tokens spent" in platform.usage("show", "retrying")


def test_an_ollama_client_streams_within_its_budget_and_obeys_the_stop_switch(platform):
    host, headers = f"{platform.http.base_url}/v1/ollama", {"X-Consumer-Custom-ID": "app-shop;7"}
    client = ollama.Client(host, headers=headers, trust_env=False)
    parts, text = client.generate("small", "Count", stream=True, options={"num_predict": 5}), ""
    while text != "0 1 2 ":
        text += next(parts).response
    with pytest.raises(ollama.ResponseError, match="left for this day"):
        client.generate("small", "Count")
    platform.model.may_finish.set()
    assert "".join(part.response for part in parts) == "3 4 "
    assert "app-shop: 15 tokens spent" in platform.usage("show", "app-shop")
    platform.usage("stop", "--consumer", "app-shop")

    def status():
        body = {"model": "minilm", "input": "a"}
        return platform.http.post("/v1/ollama/api/embed", json=body, headers=headers).status_code

    wait_for(lambda: status() == 403, "the application is not stopped")


def test_an_embedding_does_not_wait_for_the_chat_workers(platform):
    with platform.stream(text="First"), platform.stream(text="Second"):
        assert platform.http.post("/v1/embeddings", json={"model": "minilm", "input": "a"}).is_success
        assert platform.model.running == 2


def test_the_tokens_of_a_fallback_count_for_that_model(platform):
    platform.model.may_finish.set()
    assert platform.chat("falling", model="down").json()["model"] == "large"
    assert 'tokens_total{consumer="falling",model="large",type="completion"} 5.0' in platform.http.get("/metrics").text


def test_tasks_count_towards_the_budget_and_the_metrics(platform):
    platform.model.may_finish.set()
    task = {"url": "/v1/tasks", "headers": {"X-Consumer-Custom-ID": "tasks"}}
    task["json"] = {"tenant_id": 1, "agent_id": "a", "prompt": "Count"}
    result = platform.http.post(**task).json()
    assert (result["consumer"], result["model"], result["usage"]["total_tokens"]) == ("tasks", "small", 11)
    assert error_of(platform.http.post(**task)) == (429, "insufficient_quota")
    for _ in range(2):
        metrics = platform.http.get("/metrics").text
        assert 'sutazai_model_tokens_total{consumer="tasks",model="small",type="prompt"} 10.0' in metrics
        assert 'sutazai_model_tokens_total{consumer="tasks",model="small",type="completion"} 1.0' in metrics


def test_a_consumer_sees_and_uses_only_its_models(platform):
    headers = {"X-Consumer-Custom-ID": "listed"}
    assert [each["id"] for each in platform.http.get("/v1/models", headers=headers).json()["data"]] == ["large", "gpt"]
    assert platform.http.get("/v1/models/small", headers=headers).status_code == 404
    assert platform.chat("listed", model="large", max_tokens=1).status_code == 200
    for name in ("default", "small"):
        assert error_of(platform.chat("listed", model=name)) == (403, "model_not_allowed")
    task = {"tenant_id": 1, "agent_id": "a", "prompt": "Count"}
    assert error_of(platform.http.post("/v1/tasks", json=task, headers=headers)) == (403, "model_not_allowed")


def test_a_stream_whose_client_has_left_is_cancelled_and_can_still_be_resumed(platform):
    with platform.stream("single") as (first, _rest):
        assert error_of(platform.chat("single")) == (429, "rate_limit_exceeded")
        time.sleep(2 * WINDOW)
        assert platform.model.disconnects == 0, "a chat with a client was cancelled"
        left = time.monotonic()
    wait_for(lambda: platform.model.disconnects, "the chat is not cancelled")
    assert time.monotonic() - left >= WINDOW
    wait_for(lambda: platform.chat("single", max_tokens=1).is_success, "the cancelled chat keeps its lease", 15)
    platform.model.offset = 10
    platform.model.may_finish.set()
    headers = {"Last-Event-ID": first[-1]["event_id"]}
    resumed = chunks(platform.chat(headers=headers, stream=True).text)
    assert text_of(resumed) == "13 14 "
    result = platform.http.get(f"/v1/tasks/{first[0]['id'].removeprefix('chatcmpl-')}").json()
    assert (result["output"], result["usage"]["total_tokens"]) == ("0 1 2 13 14 ", 15)


def test_a_chat_is_cancelled_while_the_model_is_silent_and_runs_again_with_the_same_key(platform):
    request = platform.request(text="silent", headers={"Idempotency-Key": str(uuid.uuid4())})
    with pytest.raises(httpx.ReadTimeout):
        platform.http.post(**request, timeout=1)
    wait_for(lambda: platform.model.disconnects, "the chat is not cancelled")
    platform.model.may_finish.set()
    assert platform.http.post(**request).json()["choices"][0]["message"]["content"] == "0 1 2 3 4 "


@pytest.mark.parametrize("target", [("--consumer", "stopped"), ("--model", "small")])
def test_the_stop_switch_ends_running_requests_and_rejects_new_ones(platform, target):
    task = {"tenant_id": 1, "agent_id": "a", "prompt": "silent"}
    with ThreadPoolExecutor() as threads, platform.stream("stopped") as (_first, rest):
        posted = threads.submit(platform.http.post, "/v1/tasks", json=task, headers={"X-Consumer-Custom-ID": "stopped"})
        wait_for(lambda: platform.model.running == 2, "the task does not start")
        try:
            assert platform.usage("stop", *target).startswith("Stopped")
            assert list(rest)[-1]["error"]["code"] == "stopped"
            assert error_of(posted.result()) == (403, "stopped")
            wait_for(lambda: platform.model.disconnects == 2, "the model is still busy")
            wait_for(lambda: platform.chat("stopped", max_tokens=1).status_code == 403, "new requests are accepted")
            assert platform.chat("other", model="large", max_tokens=1).status_code == 200
        finally:
            assert platform.usage("resume", *target).startswith("Resumed")
    wait_for(lambda: platform.chat("stopped", max_tokens=1).is_success, "requests are still rejected")
