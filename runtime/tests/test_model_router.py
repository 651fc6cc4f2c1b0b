"""Each model's queue, server and fallback."""

from __future__ import annotations

import json

import httpx
import pytest
from scripted_models import ScriptedServer, ollama
from servers_here import served

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.inference import answered
from sutazai_runtime.clients.models.servers import ModelServers
from sutazai_runtime.core.errors import InvalidRequest, Stopped, Unavailable, reason_of
from sutazai_runtime.core.routing import IN_ORDER, UNORDERED, TaskSettings, checked, destination
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.task import TaskRequest

OWNER = {"tenant_id": 1, "agent_id": "a", "prompt": "Hi"}
CHAT = ChatRequest(**OWNER, chat={"messages": [{"role": "user", "content": "Hi"}]})
OPENAI = (200, f"data: {json.dumps({'choices': [{'delta': {'content': 'large'}, 'finish_reason': 'stop'}]})}\n")


@pytest.mark.parametrize(
    ("task", "arguments", "queue"),
    [
        (UNORDERED, {"chat": {"model": ""}}, "inference"),
        (UNORDERED, {"chat": {"model": "unlisted"}}, "inference"),
        (UNORDERED, {"chat": {"model": "coder"}}, "model.coder"),
        (UNORDERED, {"texts": ["a"]}, "model.minilm"),
        (UNORDERED, {"texts": ["a"], "model": "coder"}, "model.coder"),
        (UNORDERED, {"passages": []}, "model.minilm"),
        (UNORDERED, {"limit": 5}, "model.minilm"),
        (IN_ORDER, {"agent_id": "a", "recall": 5}, "ai.tasks.0"),
    ],
)
def test_a_task_waits_in_the_queue_of_its_model(task, arguments, queue):
    queues = {"coder": "model.coder", "minilm": "model.minilm"}
    settings = TaskSettings(model_queues=queues, embedding_model="minilm", partitions=1)
    assert destination(task, arguments, settings, checked(settings)).queue == queue


@pytest.fixture
def vllm():
    with served((server := ScriptedServer()).server):
        yield server


@pytest.fixture
def backend(scripted, vllm, tmp_path):
    """The default model is on `vllm`. Its fallback and the embeddings are on `scripted`."""
    (tmp_path / "key").write_text("secret")
    server = {"backend": "openai", "url": f"{vllm.url}/v1", "api_key_file": tmp_path / "key"}
    scripted.script(ollama("small"))
    scripted.keys.clear()
    models = [{"name": "large", "server": server, "fallback": "small"}]
    return scripted.backend(model="large:latest", embedding_model="minilm", models=models)


def run(backend, request=CHAT, **hooks):
    with model_call.running(model_call.ModelCall(**hooks)):
        return answered(backend, request)


def test_each_model_gets_its_own_server_and_key(backend, scripted, vllm):
    vllm.script(OPENAI, OPENAI)
    scripted.script((200, '{"embeddings": [[0.5]]}'))
    for request in (CHAT, TaskRequest(**OWNER)):
        result = run(backend, request)
        assert (result["output"], result["backend"], vllm.requests[-1]["model"]) == ("large", "openai", "large")
    assert backend.embed_whole(["a"])[0] == [[0.5]]
    assert (vllm.keys, scripted.keys, scripted.requests[0]["model"]) == (["Bearer secret"] * 2, [None], "minilm")


@pytest.mark.parametrize(
    "response", [(500, "out of memory"), (503, "No server is available to handle this request."), None]
)
def test_the_fallback_serves_if_no_server_works(backend, scripted, vllm, response):
    vllm.script(response)
    if not response:
        vllm.server.shutdown()
        vllm.server.server_close()
    models = []
    result = run(backend, falling_back=models.append)
    assert (result["output"], result["backend"], models) == ("small", "http", ["small"])
    assert scripted.requests[0]["model"] == "small"


@pytest.mark.parametrize(
    ("response", "error"),
    [((400, "bad"), InvalidRequest), ((429, "busy"), Unavailable), ((200, ""), Unavailable)],
    ids=["mistake", "busy", "cut off"],
)
def test_a_working_server_gets_no_fallback(backend, scripted, vllm, response, error):
    vllm.script(response)
    with pytest.raises(error):
        run(backend)
    assert scripted.requests == []


def test_a_stopped_fallback_gets_no_request(backend, scripted, vllm):
    def stopped(_model):
        raise Stopped

    vllm.script((500, "out of memory"))
    with pytest.raises(Stopped):
        run(backend, falling_back=stopped)
    assert scripted.requests == []


def test_a_request_that_only_the_fallback_rejects_is_no_mistake_of_the_client(backend, scripted, vllm):
    vllm.script((500, "out of memory"))
    scripted.script((400, "small does not support thinking"))
    with pytest.raises(Unavailable, match="its fallback small rejects the request: the model cannot reason"):
        run(backend)


def test_a_failed_fallback_is_reported_like_any_unavailable_server(backend, scripted, vllm):
    for server in (vllm, scripted):
        server.script((500, "out of memory"))
    with pytest.raises(Unavailable) as raised:
        run(backend)
    assert reason_of(raised.value).startswith("Unavailable: ")


@pytest.mark.parametrize(("only", "expected"), [(["10.0.0.2", "10.0.0.3"], ["10.0.0.2"]), (["10.0.0.3"], ["10.0.0.3"])])
def test_only_the_hosts_with_the_model_get_requests(monkeypatch, only, expected):
    found = [(0, 0, 0, "", (address, 1)) for address in ("10.0.0.1", "10.0.0.2")]
    monkeypatch.setattr("socket.getaddrinfo", lambda *_arguments, **_options: found)
    assert ModelServers("https://ollama.service.consul", only).in_order() == expected


def test_an_embedding_waits_for_any_free_host_instead_of_in_the_queue_of_one(scripted, monkeypatch):
    monkeypatch.setattr(ModelServers, "in_order", lambda *_arguments: ["127.0.0.1"] * 2)
    send, waits_at_host = httpx.Client.send, []

    def recorded(client, request, **options):
        waits_at_host.append("X-Sutazai-No-Queue" not in request.headers)
        return send(client, request, **options)

    monkeypatch.setattr(httpx.Client, "send", recorded)
    scripted.script(*[(429, "busy")] * 3, (200, '{"embeddings": [[0.5]]}'))
    with model_call.running(model_call.ModelCall(patient=True)):
        assert scripted.backend().embed(["a"])[0] == [[0.5]]
    assert waits_at_host == [False] * 4
