"""What the backends send to model servers, and how they read the responses."""

from __future__ import annotations

import json

import pytest
from scripted_models import call, ollama

from sutazai_runtime.agent.model_api.chat_body import ChatBody
from sutazai_runtime.agent.model_api.completions import CompletionBody
from sutazai_runtime.core.errors import InvalidRequest, Refused, Unavailable

CITY = {"type": "string", "enum": ["Paris"]}
PARAMETERS = {"type": "object", "properties": {"city": {"$ref": "#/$defs/City"}}, "$defs": {"City": CITY}}
TOOLS = [{"type": "function", "function": {"name": "weather", "parameters": PARAMETERS}}]
QUESTION = {"role": "user", "content": "Weather?"}
CALL = {"id": "c1", "type": "function", "function": {"name": "weather", "arguments": '{"city": "Paris"}'}}
HISTORY = [
    QUESTION,
    {"role": "assistant", "tool_calls": [CALL]},
    {"role": "tool", "tool_call_id": "c1", "content": "Sun"},
]
IMAGE = {"type": "image_url", "image_url": {"url": "data:image/png;base64,AAAA"}}


def chat(backend, **fields):
    """The result, and the streamed text."""
    streamed = []
    return backend.chat(ChatBody(**{"messages": [QUESTION], **fields}).chat(), streamed.append), "".join(streamed)


def events(*deltas, finish_reason="stop"):
    chunks = [{"choices": [{"delta": delta}]} for delta in deltas] + [{"choices": [{"finish_reason": finish_reason}]}]
    chunks.append({"choices": [], "usage": {"prompt_tokens": 7, "completion_tokens": 3}})
    return 200, ": comment\r\n" + "".join(
        f"data: {json.dumps(chunk)}\r\n\r\n" for chunk in chunks
    ) + "data: [DONE]\r\n\r\n"


def test_ollama_gets_tools_their_results_and_a_default_limit(scripted):
    scripted.script(ollama({"thinking": "Hm"}, "One\u2028", call("weather", city="Zürich"), call("time")))
    result, streamed = chat(scripted.backend(), messages=HISTORY, tools=TOOLS, presence_penalty=1)
    assert (result["finish_reason"], result["reasoning"], streamed) == ("tool_calls", "Hm", "One\u2028")
    assert result["tool_calls"] == [
        {"name": "weather", "arguments": '{"city": "Zürich"}'},
        {"name": "time", "arguments": "{}"},
    ]
    (sent,) = scripted.requests
    assert (sent["options"], sent["shift"], sent["truncate"]) == (
        {"num_predict": 4096, "presence_penalty": 1},
        False,
        False,
    )
    assert sent["tools"][0]["function"]["parameters"]["properties"]["city"]["enum"] == ["Paris"]
    assert sent["messages"][1]["tool_calls"][0]["function"]["arguments"] == {"city": "Paris"}
    assert sent["messages"][2] == {"role": "tool", "content": "Sun", "tool_call_id": "c1", "tool_name": "weather"}


def test_without_parallel_calls_only_the_first_is_returned(scripted):
    scripted.script(ollama(call("weather"), call("time")))
    result, _ = chat(scripted.backend(), tools=TOOLS, parallel_tool_calls=False)
    assert [each["name"] for each in result["tool_calls"]] == ["weather"]


def test_a_schema_that_refers_to_itself_has_a_bounded_size(scripted):
    node = {"type": "object", "properties": dict.fromkeys("abc", {"$ref": "#/$defs/Node"})}
    scripted.script(ollama("Hi"))
    chat(
        scripted.backend(),
        tools=[{"type": "function", "function": {"name": "f", "parameters": {**node, "$defs": {"Node": node}}}}],
    )
    assert len(json.dumps(scripted.requests)) < 3000


def test_a_grammar_forces_a_call(scripted):
    scripted.script(ollama('{"name": "weather", ', '"arguments": {"city": "Paris"}}'))
    result, streamed = chat(scripted.backend(), tools=TOOLS, tool_choice="required")
    assert (result["tool_calls"], result["output"], streamed) == ([CALL["function"]], "", "")
    (sent,) = scripted.requests
    (option,) = sent["format"]["anyOf"]
    assert "tools" not in sent and option["properties"]["name"] == {"const": "weather"}
    assert option["properties"]["arguments"]["properties"]["city"] == {
        "$ref": "#/anyOf/0/properties/arguments/$defs/City"
    }


def test_a_template_without_tools_gets_the_history_as_text(scripted):
    scripted.script((400, '{"error": "m does not support tools"}'), ollama('{"answer": "It is sunny."}'))
    result, _ = chat(scripted.backend(), messages=HISTORY, tools=TOOLS)
    assert (result["output"], result["finish_reason"]) == ("It is sunny.", "stop")
    assert scripted.requests[1]["messages"][1:] == [
        {"role": "assistant", "content": '{"name": "weather", "arguments": {"city": "Paris"}}'},
        {"role": "user", "content": "Result of weather: Sun"},
    ]


def test_an_output_schema_leaves_the_tools_callable(scripted):
    scripted.script(ollama('{"answer": {"sunny": true}}'))
    result, _ = chat(scripted.backend(), tools=TOOLS, response_format={"type": "json_object"})
    assert result["output"] == '{"sunny": true}'
    assert [list(each["properties"]) for each in scripted.requests[0]["format"]["anyOf"]] == [
        ["name", "arguments"],
        ["answer"],
    ]


def test_an_incomplete_forced_call_is_no_call(scripted):
    scripted.script(ollama('{"name": "weather", "arguments": {', done_reason="length"), ollama("Prose"))
    result, _ = chat(scripted.backend(), tools=TOOLS, tool_choice="required")
    assert (result["finish_reason"], result["output"], "tool_calls" in result) == ("length", "", False)
    with pytest.raises(Refused, match="did not enforce"):
        chat(scripted.backend(), tools=TOOLS, tool_choice="required")


def test_ollama_gets_the_schema_the_images_and_an_effort_that_the_model_knows(scripted):
    scripted.script((400, '{"error": "think value \\"high\\" is not supported for this model"}'), ollama("{}"))
    schema = {"type": "json_schema", "json_schema": {"schema": PARAMETERS}}
    chat(
        scripted.backend(),
        messages=[{"role": "user", "content": [IMAGE]}],
        response_format=schema,
        reasoning_effort="max",
    )
    assert [each["think"] for each in scripted.requests] == ["high", True]
    assert (scripted.requests[1]["format"], scripted.requests[1]["messages"][0]["images"]) == (PARAMETERS, ["AAAA"])


def test_a_completion_has_no_template(scripted):
    scripted.script((200, '{"response": " Paris"}\n{"response": "", "done": true}'))
    assert scripted.backend().chat(CompletionBody(prompt="It is").chat(), lambda _text: None)["output"] == " Paris"
    assert [(each["path"], each["prompt"], each["raw"]) for each in scripted.requests] == [
        ("/api/generate", "It is", True)
    ]


def test_only_a_run_of_equal_tokens_ends_a_stream_without_done(scripted):
    line = '{"message": {"content": "0"}}\n'
    scripted.script((200, line * 31), (200, line * 30))
    result, _ = chat(scripted.backend())
    assert (result["output"], result["finish_reason"]) == ("0" * 31, "length")
    with pytest.raises(Unavailable):
        chat(scripted.backend())


def test_dimensions_that_the_server_ignores_are_an_error(scripted):
    scripted.script((200, '{"embeddings": [[0.5, 1]]}'))
    with pytest.raises(InvalidRequest, match="returns 2"):
        scripted.backend().embed(["a"], "other", 3)
    assert (scripted.requests[0]["model"], scripted.requests[0]["dimensions"]) == ("other", 3)


@pytest.fixture
def compatible(scripted, tmp_path):
    (tmp_path / "key").write_text("the-key\n")
    return scripted.backend(backend="openai", url=f"{scripted.url}/api/v1/", api_key_file=tmp_path / "key")


def test_a_compatible_server_gets_the_chat_and_streams_a_call_in_parts(scripted, compatible):
    parts = ({"name": "weather"}, {"arguments": '{"city": '}, {"arguments": '"Paris"}'})
    deltas = [{"tool_calls": [{"index": 0, "function": part}]} for part in parts]
    scripted.script(events({"reasoning_content": "Hm"}, {"content": "One"}, *deltas, finish_reason="tool_calls"))
    result, streamed = chat(compatible, messages=HISTORY, tools=TOOLS, tool_choice=TOOLS[0], max_completion_tokens=9)
    assert (result["tool_calls"], result["reasoning"], streamed) == ([CALL["function"]], "Hm", "One")
    assert result["usage"]["total_tokens"] == 10
    (sent,) = scripted.requests
    assert (sent["path"], sent["tool_choice"], sent["max_tokens"]) == ("/api/v1/chat/completions", "required", 9)
    assert sent["messages"] == [{"content": "", **each} for each in HISTORY]
    assert scripted.keys[-1] == "Bearer the-key"


@pytest.mark.parametrize(
    ("response", "kind", "message"),
    [
        ((200, 'data: {"choices": [{"delta": {"content": "a"}}]}\n\n'), Unavailable, "before the output was complete"),
        ((200, 'data: {"error": {"message": "out of memory"}}\n\n'), Unavailable, "out of memory"),
        ((400, "This model's maximum context length is 8 tokens"), InvalidRequest, "prompt is too long"),
        ((400, "temperature does not support 0"), InvalidRequest, "does not support 0"),
        ((401, "Incorrect API key provided: the-key"), Refused, "401: the API key is invalid$"),
    ],
)
def test_a_compatible_servers_errors_are_classified(scripted, compatible, response, kind, message):
    scripted.script(response)
    with pytest.raises(kind, match=message):
        chat(compatible, max_tokens=9)


def test_a_compatible_servers_vectors_are_sorted(scripted, compatible):
    scripted.script((200, '{"data": [{"index": 1, "embedding": [2]}, {"index": 0, "embedding": [1]}]}'))
    assert compatible.embed(["a", "b"]) == ([[1], [2]], 0)


@pytest.mark.parametrize(
    ("response", "output"),
    [
        (ollama('{"answer": "A quorum is', done_reason="length"), "A quorum is"),
        (ollama('{"answer": "One} two"}'), "One"),
        (ollama(r'{"answer": "a\ud83d"}'), "a?"),
    ],
)
def test_an_answer_in_the_grammar_ends_like_an_ordinary_one(scripted, response, output):
    scripted.script((400, "does not support tools"), response)
    assert chat(scripted.backend(), tools=TOOLS, stop="}")[0]["output"] == output
    assert "stop" not in scripted.requests[1]["options"]


@pytest.mark.parametrize("arguments", ["{", "[]", '{"a": 1e999}', r'{"a": "\ud83d"}'])
def test_invalid_arguments_of_an_earlier_call_reach_the_model_as_text(scripted, arguments):
    scripted.script(ollama("Hi"))
    earlier = {"role": "assistant", "tool_calls": [{"id": "c", "function": {"name": "f", "arguments": arguments}}]}
    chat(scripted.backend(), messages=[earlier, QUESTION], tools=TOOLS)
    assert scripted.requests[0]["messages"][0]["tool_calls"][0]["function"]["arguments"] == {"invalid_json": arguments}


def test_a_format_keeps_the_reasoning_and_the_models_system_prompt_and_rejects_prose(scripted):
    scripted.script(ollama("Prose"))
    with pytest.raises(Refused, match="did not enforce"):
        chat(scripted.backend(), response_format={"type": "json_object"}, reasoning_effort="none")
    (sent,) = scripted.requests
    assert ("think" in sent, [message["role"] for message in sent["messages"]]) == (False, ["user"])


def test_the_default_limit_is_dropped_if_it_exceeds_the_context(scripted, compatible):
    scripted.script((400, "maximum context length is 4096 tokens"), events({"content": "Hi"}))
    assert chat(compatible)[1] == "Hi"
    assert [each.get("max_tokens") for each in scripted.requests] == [4096, None]


def test_text_instead_of_a_required_call_is_an_error_unless_it_was_cut_off(scripted, compatible):
    scripted.script(events({"content": "Sun"}), events({"content": "Sun"}, finish_reason="length"))
    with pytest.raises(Refused, match="ignored the required tool call"):
        chat(compatible, tools=TOOLS, tool_choice="required")
    assert chat(compatible, tools=TOOLS, tool_choice="required")[0]["finish_reason"] == "length"
