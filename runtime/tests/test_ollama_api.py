"""Ollama's library against /v1/ollama, with an agent that runs its tasks itself."""

from __future__ import annotations

import base64
import json

import httpx
import ollama as library
import pytest
from scripted_models import call, ollama
from servers_here import agent, clean_environment

from sutazai_runtime.agent.model_api.ollama import context
from sutazai_runtime.schemas.messages import Message

pytestmark = pytest.mark.slow
QUESTION = {"role": "user", "content": "Weather?"}
MODELS = [
    {"name": "m", "aliases": ["default", "tinyllama"], "images": True, "context_length": 2048},
    {"name": "minilm", "aliases": ["default"], "kind": "embedding"},
]
PNG = b"\x89PNG\r\n\x1a\n" + bytes(1_000_000)


def weather(city: str) -> str:
    """Returns the weather."""
    return city


@pytest.fixture(scope="module")
def http(scripted, tmp_path_factory):
    variables = clean_environment(**scripted.variables, SUTAZAI_AGENT_MODELS=json.dumps(MODELS))
    with (
        agent(tmp_path_factory.mktemp("agent"), variables, "--execution", "local") as running,
        httpx.Client(base_url=running.http.base_url.join("/v1/ollama"), trust_env=False, timeout=60) as client,
    ):
        yield client


@pytest.fixture(scope="module")
def client(http):
    return library.Client(str(http.base_url), trust_env=False)


@pytest.mark.parametrize("streamed", [False, True])
def test_a_tool_loop_keeps_the_reasoning_the_calls_and_their_results(client, scripted, streamed):
    def chat(*messages):
        response = client.chat("tinyllama:latest", messages, tools=[weather], stream=streamed)
        parts = list(response) if streamed else [response]
        assert [part.done for part in parts] == [False] * (len(parts) - 1) + [True]
        assert (parts[-1].model, parts[-1].done_reason, parts[-1].eval_count) == ("tinyllama:latest", "stop", 3)
        assert parts[-1].eval_duration > 0
        texts = {
            key: "".join(part.message[key] or "" for part in parts if key in part.message)
            for key in ("content", "thinking")
        }
        return {
            "role": "assistant",
            **texts,
            "tool_calls": [each for part in parts for each in part.message.tool_calls or ()],
        }

    scripted.script(ollama({"thinking": "Hm"}, "Wait.", call("weather", city="Zürich"), call("time")), ollama("Sunny."))
    first = chat(QUESTION)
    assert (first["thinking"], first["content"]) == ("Hm", "Wait.")
    assert [each.function.arguments for each in first["tool_calls"]] == [{"city": "Zürich"}, {}]
    results = {"role": "tool", "tool_name": "time", "content": "Noon"}, {"role": "tool", "content": "Sun"}
    assert chat(QUESTION, first, *results)["content"] == "Sunny."
    _question, turn, *sent = scripted.requests[-1]["messages"]
    assert (scripted.requests[-1]["model"], turn["thinking"]) == ("m", "Hm")
    assert [(each["tool_name"], each["content"]) for each in sent] == [("time", "Noon"), ("weather", "Sun")]


def test_sampling_reaches_the_model_but_nothing_that_would_reload_it(client, scripted):
    scripted.script(ollama("{}", done_reason="length"))
    options = {"temperature": 0, "seed": 5, "num_predict": -1, "stop": ["z"], "num_ctx": 9000, "num_thread": 8}
    response = client.generate("m", "Hi", system="Help.", images=[PNG], format="json", options=options, keep_alive=0)
    (sent,) = scripted.requests
    assert (response.response, response.done_reason) == ("{}", "length")
    assert sent["options"] == {"temperature": 0, "seed": 5, "stop": ["z"], "num_predict": 4096}
    assert (sent["format"], sent["truncate"], sent["shift"], "keep_alive" in sent) == ("json", True, False, False)
    assert sent["messages"][0]["content"].startswith("Help.")
    assert sent["messages"][1]["images"] == [base64.b64encode(PNG).decode()]


def test_a_context_continues_the_conversation(client, scripted):
    scripted.script(ollama("Grüezi"), ollama("Ada"))
    first = list(client.generate("m", "I am Ada", stream=True, think=False))[-1]
    client.generate("m", "Who am I?", context=first.context)
    assert scripted.requests[0]["think"] is False
    assert [(each["role"], each["content"]) for each in scripted.requests[1]["messages"]] == [
        ("user", "I am Ada"),
        ("assistant", "Grüezi"),
        ("user", "Who am I?"),
    ]


def test_a_long_context_loses_its_oldest_turns():
    turns = [Message(role=role, content=text * 25_000) for text in "abc" for role in ("user", "assistant")]
    numbers = context.encoded(turns)
    assert len(numbers) < 50_000 and context.decoded(numbers) == turns[2:]


def test_a_request_to_unload_does_not_reach_the_model(client, scripted):
    scripted.script()
    assert client.generate("m", keep_alive=0).done and client.chat("m", keep_alive=0).done
    assert scripted.requests == []


def test_both_embedding_routes_return_what_ollama_does(client, scripted):
    scripted.script((200, '{"embeddings": [[0.5], [1.0]], "prompt_eval_count": 4}'), (200, '{"embedding": [3.0, 4.0]}'))
    response = client.embed("minilm", ["", "b"])
    assert (response.embeddings, response.prompt_eval_count) == ([[0.5], [1.0]], 4)
    assert client.embeddings("tinyllama", "a").embedding == [3.0, 4.0]
    assert [(each["path"], each["model"]) for each in scripted.requests] == [
        ("/api/embed", "minilm"),
        ("/api/embeddings", "m"),
    ]
    assert client.embed("minilm", []).embeddings == client.embeddings("minilm", "").embedding == []


def test_the_openai_route_also_embeds_with_a_model_that_is_not_marked_for_it(http, scripted):
    scripted.script((200, '{"embeddings": [[0.5]]}'))
    assert http.post("/v1/embeddings", json={"model": "tinyllama", "input": "a"}).json()["data"][0]["embedding"] == [
        0.5
    ]


def test_aliases_are_listed_shown_and_pulled(client):
    assert [each.model for each in client.list().models] == ["m:latest", "tinyllama:latest", "minilm:latest"]
    shown = client.show("TinyLlama")
    assert (shown.capabilities, shown.modelinfo["platform.context_length"]) == (["completion", "tools", "vision"], 2048)
    assert [client.pull("tinyllama").status, *(each.status for each in client.pull("m", stream=True))] == [
        "success"
    ] * 2


@pytest.mark.parametrize(
    ("path", "body", "status", "text"),
    [
        ("pull", {"name": "llama3"}, 404, "ollama_models"),
        ("chat", {"model": "llama3", "messages": [QUESTION]}, 404, "model 'llama3' not found"),
        ("chat", {"model": "minilm", "messages": [QUESTION]}, 400, "no chat model"),
        ("chat", {"messages": [{**QUESTION, "images": ["?"]}]}, 400, "base64"),
        ("generate", {"prompt": "a", "suffix": "b"}, 400, "suffix"),
        ("generate", {"prompt": "a", "raw": True, "system": "b"}, 400, "system"),
        ("generate", {"prompt": "a", "context": [1, 2, 3]}, 400, "context"),
        ("generate", {"prompt": "a", "context": [context.MARKER, -1]}, 400, "context"),
        ("embed", {"input": "a", "truncate": False}, 400, "truncate"),
    ],
)
def test_an_error_has_the_format_of_ollama(http, scripted, path, body, status, text):
    scripted.script()
    response = http.post(f"/api/{path}", json=body)
    assert (response.status_code, scripted.requests) == (status, []) and text in response.json()["error"]


@pytest.mark.parametrize("path", ["/api/chat", "/v1/chat/completions"])
@pytest.mark.parametrize("streamed", [False, True])
def test_a_failed_task_has_a_status_that_the_store_proxy_does_not_retry(http, scripted, path, streamed):
    scripted.script()
    assert http.post(path, json={"model": "m", "messages": [QUESTION], "stream": streamed}).status_code == 500


def test_only_the_model_routes_are_below_the_prefix(http):
    assert http.get("/v1/models").is_success and http.get("/v1/models/m:latest").is_success
    for path in ("/v1/tasks", "/v1/memory/search", "/v1/erasures", "/v1/history", "/api/delete", "/metrics"):
        assert http.post(path, json={}).status_code == http.get(path).status_code == 404, path


def test_an_unknown_route_fails_in_its_clients_format(http):
    assert http.get("/api/ps").json()["error"] == "GET /v1/ollama/api/ps: Not Found"
    body = http.post("/v1/messages/count_tokens", json={}).json()
    assert (body["type"], body["error"]["type"]) == ("error", "not_found_error")
