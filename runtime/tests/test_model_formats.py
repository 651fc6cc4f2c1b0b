"""Images, schemas and items in model requests, and the formats that clients and client generators depend on."""

from __future__ import annotations

import asyncio
import json

import pytest
from celery import Celery
from scripted_models import call, ollama
from test_agent_http import Recorded, ask
from test_model_backends import events
from test_model_requests import AGENT, CHAT, EMBEDDINGS, RESPONSES, VALID, image, post

from sutazai_runtime.agent.service import LocalService
from sutazai_runtime.clients.broker.app import configuration
from sutazai_runtime.clients.broker.publisher import Publisher, TooLarge
from sutazai_runtime.core.routing import UNORDERED, TaskSettings

SCHEMA = {"type": "object", "description": "Inner"}


def with_image(path, url):
    if path == CHAT:
        return post(path, model="gpt-4o", messages=image(url))
    return post(path, model="gpt-4o", input=[{"role": "user", "content": [{"type": "input_image", "image_url": url}]}])


@pytest.mark.parametrize("path", [CHAT, RESPONSES])
@pytest.mark.parametrize(
    ("url", "message"),
    [
        ("https://example.org/a.png", "starts with data:image/"),
        ("data:text/plain;base64,AAAA", "starts with data:image/"),
        ("data:image/png,AAAA", "starts with data:image/"),
        *((f"data:image/png;base64,{data}", "empty or is not valid base64") for data in ("", "AAA", "A*AA", "AAAé")),
    ],
)
def test_an_invalid_image_is_rejected_with_its_cause(path, url, message):
    response = with_image(path, url)
    assert (response.status_code, AGENT.service.submitted) == (400, [])
    assert message in response.json()["error"]["message"]


@pytest.mark.parametrize("path", [CHAT, RESPONSES])
def test_a_valid_image_reaches_the_task(path):
    with_image(path, "data:image/png;base64,AAAA")
    assert AGENT.service.submitted[0].chat.messages[0].images == ("data:image/png;base64,AAAA",)


@pytest.mark.parametrize(("given", "expected"), [("Outer", "Outer"), (None, "Inner")])
def test_a_formats_description_becomes_the_schemas(given, expected):
    named = {"name": "place", "schema": SCHEMA, "description": given}
    for path, fields in (
        (CHAT, {"response_format": {"type": "json_schema", "json_schema": named}}),
        (RESPONSES, {"text": {"format": {"type": "json_schema", **named}}}),
    ):
        post(path, **fields)
        assert AGENT.service.submitted[0].chat.output_schema == {"type": "object", "description": expected}


def test_a_photo_and_a_large_batch_of_texts_are_accepted():
    assert with_image(CHAT, "data:image/jpeg;base64," + "AAAA" * 2_000_000).status_code == 200
    assert post(EMBEDDINGS, input=["a" * 4000] * 2048).status_code == 200


def test_a_task_that_rabbitmq_would_not_take_is_rejected_before_it_is_sent():
    """Escapes triple the size of this text."""
    app = Celery("tests", set_as_current=False)
    app.conf.update(configuration(TaskSettings()))
    publisher = Publisher(app, 1)
    with pytest.raises(TooLarge) as raised:
        asyncio.run(publisher.publish(UNORDERED, "id", {"texts": ["я" * 1_000_000] * 3}, "", 1))
    assert publisher.finished()
    assert ask(Recorded(error=raised.value), path=EMBEDDINGS, json={"input": "a"}).status_code == 413


def sent_to(scripted, backend, path, **fields):
    scripted.script(ollama("Hi") if backend == "http" else events({"content": "Hi"}))
    service = LocalService(scripted.backend(backend=backend), 1, 9)
    return ask(service, path=path, json={**VALID[path], **fields}), *scripted.requests


def test_sampling_fields_and_earlier_reasoning_reach_both_kinds_of_server(scripted):
    earlier = {"role": "assistant", "content": "Done.", "reasoning_content": "I pick 7."}
    fields = {"top_k": 20, "min_p": 0.1, "repetition_penalty": 1.1, "chat_template_kwargs": {"enable_thinking": False}}
    _response, sent = sent_to(scripted, "openai", CHAT, messages=[earlier], **fields)
    assert sent.items() >= {**fields, "repeat_penalty": 1.1, "messages": [earlier]}.items()
    _response, sent = sent_to(scripted, "http", CHAT, messages=[earlier], **fields)
    assert sent["options"].items() >= {"top_k": 20, "min_p": 0.1, "repeat_penalty": 1.1}.items()
    assert (sent["think"], sent["messages"][0]["thinking"]) == (False, "I pick 7.")
    (response,) = sent_to(scripted, "http", CHAT, chat_template_kwargs={"style": "short"})
    assert response.status_code == 400 and "enable_thinking" in response.text


def test_leading_system_messages_become_one_and_a_refusal_becomes_text():
    refusal = {"role": "assistant", "content": [{"type": "refusal", "refusal": "No."}]}
    messages = [{"role": "developer", "content": "Use French."}, refusal, {"role": "system", "content": "Later."}]
    for path, fields in (
        (RESPONSES, {"instructions": "Be brief.", "input": messages}),
        (CHAT, {"messages": [{"role": "system", "content": "Be brief."}, *messages]}),
    ):
        post(path, **fields)
        contents = [each.content for each in AGENT.service.submitted[0].chat.messages]
        assert contents == ["Be brief.\n\nUse French.", "No.", "Later."]


def test_a_function_in_a_namespace_keeps_its_name_for_the_client(scripted):
    find = {"type": "function", "name": "find"}
    tools = [find, {"type": "namespace", "name": "tickets", "tools": [find]}]
    scripted.script(ollama(call("tickets__find")), ollama("None."))
    service = LocalService(scripted.backend(), 1, 9)
    (item,) = ask(service, path=RESPONSES, json={"input": "Hi", "tools": tools}).json()["output"]
    assert [each["function"]["name"] for each in scripted.requests[0]["tools"]] == ["find", "tickets__find"]
    assert (item["namespace"], item["name"]) == ("tickets", "find")
    ask(LocalService(scripted.backend(), 1, 9), path=RESPONSES, json={"input": [item], "tools": tools})
    assert scripted.requests[1]["messages"][0]["tool_calls"][0]["function"]["name"] == "tickets__find"


def test_an_item_with_a_null_type_is_a_message():
    post(RESPONSES, input=[{"type": None, "role": "user", "content": "Hi"}])
    assert [(each.role, each.content) for each in AGENT.service.submitted[0].chat.messages] == [("user", "Hi")]


def test_an_item_reference_is_rejected_with_the_setting_that_avoids_it():
    response = post(RESPONSES, input=[{"type": "item_reference", "id": "msg_1"}])
    assert response.status_code == 400 and "store to false" in response.json()["error"]["message"]


def test_a_streams_content_part_is_added_before_its_text(scripted):
    """Otherwise OpenAI's client for Node.js throws an exception."""
    scripted.script(ollama({"thinking": "Hm"}, "Yes"))
    stream = ask(LocalService(scripted.backend(), 1, 9), path=RESPONSES, json={"input": "Hi", "stream": True}).text
    events = [json.loads(line.removeprefix("data: ")) for line in stream.splitlines() if line.startswith("data: ")]
    for index, kind in enumerate(("reasoning_text", "output_text")):
        steps = [each["type"] for each in events if each.get("output_index") == index and "content_index" in each]
        expected = ("content_part.added", f"{kind}.delta", f"{kind}.done", "content_part.done")
        assert steps == [f"response.{step}" for step in expected]


def test_the_description_has_no_object_as_a_default():
    """openapi-python-client omits a route whose body has one."""
    description = AGENT.send(method="GET", url="/v1/openapi.json").text
    assert '"default":"auto"' in description
    assert '"default":{"type"' not in description
