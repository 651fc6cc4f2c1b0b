"""Anthropic's library against /v1/messages, with an agent that runs its tasks itself."""

from __future__ import annotations

import json

import anthropic
import pydantic
import pytest
from scripted_models import call, ollama
from servers_here import agent, clean_environment

pytestmark = pytest.mark.slow
QUESTION = {"role": "user", "content": "Weather?"}
TOOLS = [{"name": "weather", "description": "By city", "input_schema": {"type": "object", "properties": {}}}]
ASKED = {"model": "default", "max_tokens": 9, "messages": [QUESTION]}


@pytest.fixture(scope="module")
def client(scripted, tmp_path_factory):
    models = json.dumps([{"name": "m", "aliases": ["default"], "images": True}])
    variables = clean_environment(**scripted.variables, SUTAZAI_AGENT_MODELS=models)
    with agent(tmp_path_factory.mktemp("agent"), variables, "--execution", "local") as running:
        yield anthropic.Anthropic(base_url=str(running.http.base_url), api_key="none", max_retries=0)


@pytest.mark.parametrize("streamed", [False, True])
def test_a_tool_loop_keeps_the_reasoning_the_call_and_its_result(client, scripted, streamed):
    def create(*messages):
        request = {**ASKED, "messages": messages, "tools": TOOLS, "system": "Help.", "thinking": {"type": "adaptive"}}
        if not streamed:
            return client.messages.create(**request)
        with client.messages.stream(**request) as stream:
            return stream.get_final_message()

    scripted.script(ollama({"thinking": "Hm"}, "Wait.", call("weather", city="Zürich")), ollama("Sunny."))
    first = create(QUESTION)
    thinking, text, use = first.content
    assert (thinking.thinking, text.text, use.name, use.input) == ("Hm", "Wait.", "weather", {"city": "Zürich"})
    assert (first.stop_reason, first.usage.input_tokens, first.usage.output_tokens) == ("tool_use", 7, 3)
    result = {"type": "tool_result", "tool_use_id": use.id, "content": "Sun"}
    last = create(QUESTION, {"role": "assistant", "content": first.content}, {"role": "user", "content": [result]})
    assert (last.content[0].text, last.stop_reason) == ("Sunny.", "end_turn")
    system, _question, turn, tool = scripted.requests[-1]["messages"]
    assert (system["content"], turn["thinking"], tool["tool_name"], tool["content"]) == (
        "Help.",
        "Hm",
        "weather",
        "Sun",
    )
    assert turn["tool_calls"][0]["function"]["arguments"] == {"city": "Zürich"}


def test_the_options_and_an_image_reach_the_model(client, scripted):
    scripted.script(ollama("Cut", done_reason="length"))
    image = {"type": "image", "source": {"type": "base64", "media_type": "image/png", "data": "AAAA"}}
    request = {**ASKED, "messages": [{"role": "user", "content": [image]}]}
    assert client.messages.create(**request, stop_sequences=["z"], extra_body={"top_k": 5}).stop_reason == "max_tokens"
    (sent,) = scripted.requests
    assert (sent["messages"][0]["images"], sent["think"]) == (["AAAA"], False)
    assert sent["options"].items() >= {"top_k": 5, "stop": ["z"], "num_predict": 9}.items()


def test_output_can_be_parsed_and_a_call_can_be_forced(client, scripted):
    class Place(pydantic.BaseModel):
        city: str

    scripted.script(ollama('{"city": "Rome"}'), ollama('{"name": "weather", "arguments": {}}'))
    assert client.messages.parse(**ASKED, output_format=Place).parsed_output.city == "Rome"
    forced = client.messages.create(**ASKED, tools=TOOLS, tool_choice={"type": "tool", "name": "weather"})
    assert [block.name for block in forced.content] == ["weather"]


@pytest.mark.parametrize(
    ("fields", "kind", "message"),
    [
        ({"model": "claude-9"}, "not_found_error", "does not exist"),
        ({"tools": [{"type": "web_search_20250305", "name": "web_search"}]}, "invalid_request_error", "own tools"),
        ({"container": "c"}, "invalid_request_error", "not supported"),
    ],
)
def test_an_error_has_anthropics_format(client, fields, kind, message):
    with pytest.raises(anthropic.APIStatusError, match=message) as raised:
        client.messages.create(**{**ASKED, **fields})
    assert (raised.value.body["type"], raised.value.body["error"]["type"]) == ("error", kind)
