"""The fields of the OpenAI-compatible requests, and the model that a request names."""

from __future__ import annotations

import re
import typing
from pathlib import Path

import pytest
from anthropic.types import MessageCreateParams
from in_process import InProcessAgent
from openai.types import CompletionCreateParams, EmbeddingCreateParams, chat, responses

from sutazai_runtime.agent.model_api.chat_body import ChatMessage
from sutazai_runtime.agent.model_api.fields import SAMPLERS
from sutazai_runtime.agent.model_api.routes import BODIES

CHAT, RESPONSES, COMPLETIONS, EMBEDDINGS, MESSAGES = BODIES
PAGE = (Path(__file__).resolve().parents[2] / "docs/run/models.md").read_text(encoding="utf-8")
TYPES = (chat.CompletionCreateParams, responses.ResponseCreateParams, CompletionCreateParams, EmbeddingCreateParams)
TYPES += (MessageCreateParams,)
#: The fields of other servers' APIs. The manual lists them below its table.
EXTENSIONS = {"chat_template_kwargs", "min_p", "repetition_penalty", "top_k", *SAMPLERS}
VALID = {CHAT: {"messages": [{"role": "user", "content": "Hi"}]}, COMPLETIONS: {"prompt": "Hi"}}
VALID |= dict.fromkeys((RESPONSES, EMBEDDINGS), {"input": "Hi"})
VALID[MESSAGES] = {**VALID[CHAT], "max_tokens": 9}
MODELS = [
    {"name": "small", "aliases": ["default"], "context_length": 4096},
    {"name": "org/vision", "aliases": ["gpt-4o"], "images": True},
    {"name": "minilm", "kind": "embedding"},
]
AGENT = InProcessAgent(models=MODELS)
TOOL = {"type": "function", "function": {"name": "f"}}


def post(path, **fields):
    return AGENT.send(method="POST", url=path, json={**VALID[path], **fields})


def fields_of(kind):
    return {name for each in typing.get_args(kind) or (kind,) for name in each.__annotations__}


def image(url):
    return [{"role": "user", "content": [{"type": "image_url", "image_url": {"url": url}}]}]


@pytest.mark.parametrize(("path", "kind"), list(zip(BODIES, TYPES, strict=True)))
def test_each_field_of_the_original_api_is_in_one_column_of_the_manual(path, kind):
    body = BODIES[path]
    (row,) = re.findall(rf"^\| `{path}` \|(.*)\|$", PAGE, re.M)
    columns = [re.findall(r"`(\w+)`", column) for column in row.split("|")]
    assert columns == [sorted(set(each) - EXTENSIONS) for each in (body.model_fields, body.REFUSED, body.HARMLESS)]
    # Anthropic's library sends these fields only in older versions, or for its beta API.
    declared = fields_of(kind) | ({"mcp_servers", "temperature", "top_p"} if path == MESSAGES else set())
    assert sorted(name for column in columns for name in column) == sorted(declared - EXTENSIONS)
    assert [name for name in EXTENSIONS if f"`{name}`" not in PAGE] == []


def test_each_field_of_a_message_is_passed_or_refused():
    assert fields_of(chat.ChatCompletionMessageParam) <= {*ChatMessage.model_fields, *ChatMessage.REFUSED}


@pytest.mark.parametrize(("path", "name"), [(path, name) for path, body in BODIES.items() for name in body.REFUSED])
def test_a_refused_field_is_named_unless_it_asks_for_nothing(path, name):
    response = post(path, **{name: 2})
    assert (response.status_code, response.json()["error"]["param"], AGENT.service.submitted) == (400, name, [])
    assert {post(path, **{name: value}).status_code for value in (None, *BODIES[path].REFUSED[name])} == {200}


@pytest.mark.parametrize("path", BODIES)
def test_null_is_an_absent_field(path):
    assert (
        post(path, **{name: None for name in BODIES[path].model_fields if name not in VALID[path]}).status_code == 200
    )


def test_a_plain_chat_is_the_same_task_as_in_version_0_1():
    post(CHAT, temperature=1, stop="z", max_tokens=9, seed=5, tools=[], n=1)
    assert AGENT.service.submitted[0].chat.model_dump_json() == (
        '{"messages":[{"role":"user","content":"Hi"}],"model":"",'
        '"options":{"temperature":1.0,"seed":5,"stop":["z"],"num_predict":9},"stream":false}'
    )
    post(EMBEDDINGS)
    assert set(AGENT.service.submitted[0].model_dump()) == {"tenant_id", "agent_id", "task_id", "prompt", "texts"}


@pytest.mark.parametrize(
    ("path", "fields", "param"),
    [
        (CHAT, {"tool_choice": "required"}, "tool_choice"),
        (CHAT, {"tools": [TOOL], "tool_choice": {"type": "function", "function": {"name": "g"}}}, "tool_choice"),
        (CHAT, {"tools": [TOOL, TOOL]}, "tools"),
        (CHAT, {"response_format": {"type": "nonsense"}}, "response_format.type"),
        (CHAT, {"response_format": {"type": "json_schema"}}, "response_format"),
        (CHAT, {"messages": [{"role": "tool", "content": "a"}]}, "messages.0"),
        (CHAT, {"messages": image("data:image/png;base64,AAAA")}, "model"),
        (
            CHAT,
            {"model": "gpt-4o", "messages": image("http://127.0.0.1/a.png")},
            "messages.0.content.0.image_url.image_url.url",
        ),
        (CHAT, {"model": "minilm"}, "model"),
        (CHAT, {"metadata": {"__type__": "bytes", "__value__": "a"}}, "metadata"),
        (EMBEDDINGS, {"model": "small"}, "model"),
        (RESPONSES, {"tools": [{"type": "web_search", "name": "a"}]}, "tools.0"),
        (RESPONSES, {"input": [{"type": "item_reference", "id": "a"}]}, "input.0"),
        (COMPLETIONS, {"prompt": ["a", "b"]}, "prompt"),
    ],
)
def test_an_impossible_request_is_rejected(path, fields, param):
    response = post(path, **fields)
    assert (response.status_code, response.json()["error"]["param"], AGENT.service.submitted) == (400, param, [])


def test_an_empty_last_message_is_accepted():
    assert post(CHAT, messages=[{"role": "user", "content": ""}]).json()["choices"][0]["message"]["content"] == ""


@pytest.mark.parametrize(
    ("choice", "names", "forced"), [("none", [], False), ({"type": "function", "name": "g"}, ["g"], True)]
)
def test_the_tool_choice_selects_the_tools(choice, names, forced):
    post(RESPONSES, tools=[{"type": "function", "name": name} for name in "fg"], tool_choice=choice)
    sent = AGENT.service.submitted[0].chat
    assert ([tool.name for tool in sent.tools], sent.must_call_tool) == (names, forced)


@pytest.mark.parametrize(
    ("name", "reported", "queued"), [("default", "small", ""), ("gpt-4o", "org/vision", "org/vision")]
)
def test_a_response_names_the_model_behind_an_alias(name, reported, queued):
    assert (post(CHAT, model=name).json()["model"], AGENT.service.submitted[0].chat.model) == (reported, queued)


def test_an_embedding_request_names_its_model_and_size():
    response = post(EMBEDDINGS, model="minilm", dimensions=4).json()
    assert (response["model"], len(response["data"][0]["embedding"])) == ("minilm", 4)
    named = AGENT.service.submitted[0]
    post(EMBEDDINGS)
    assert named.model == "minilm" and named.digest() != AGENT.service.submitted[0].digest()


def test_each_listed_model_can_be_retrieved():
    listed = AGENT.send(method="GET", url="/v1/models").json()["data"]
    assert [model["id"] for model in listed] == ["default", "small", "org/vision", "gpt-4o", "minilm"]
    assert listed[0]["context_length"] == 4096
    assert [AGENT.send(method="GET", url=f"/v1/models/{model['id']}").json() for model in listed] == listed
    assert AGENT.send(method="GET", url="/v1/models/other").json()["error"]["code"] == "model_not_found"
