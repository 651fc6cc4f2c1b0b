"""Reasoning, text and tool calls reach a stream in the model's order, in each format, and a stream resumes anywhere."""

from __future__ import annotations

import itertools
import json
from types import SimpleNamespace

import pytest
from hypothesis import given
from hypothesis import strategies as st
from scripted_models import call, ollama
from test_agent_http import Recorded, ask
from test_chat import ASKED, CHAT, chunks
from test_model_backends import TOOLS, compatible, events

from sutazai_runtime.agent.model_api.chat_body import ChatBody
from sutazai_runtime.clients import model_call
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.origin import Origin
from sutazai_runtime.schemas.parts import Transcript
from sutazai_runtime.worker.chat_stream import ChatStream

__all__ = ["compatible"]

WEATHER = [{"name": "wea"}, {"name": "ther"}, {"arguments": '{"city": '}, {"arguments": '"Paris"}'}]
DELTAS = [{"reasoning_content": "Hm"}, {"reasoning_content": "m\0"}, {"content": "One"}, {"content": " two"}]
DELTAS += [{"tool_calls": [{"index": 0, "function": part}]} for part in WEATHER]
DELTAS += [{"tool_calls": [{"index": 1, "function": {"name": "time"}}]}]


class Replayed(Recorded):
    """Runs a chat as a worker does, and gives the agent each piece of its stream."""

    def __init__(self, backend, inherited="", origin=Origin("any", "m", parts=True), **fields):  # noqa: B008 - frozen
        chat = ChatBody(**ASKED, tools=TOOLS, **fields).chat().model_copy(update={"stream": True})
        self.pieces, running = [], model_call.ModelCall()
        store = SimpleNamespace(take_over=lambda: inherited, add=self.pieces.append)
        stream = ChatStream(store, running, ChatRequest(tenant_id=1, agent_id="a", prompt="b", chat=chat), origin)
        with model_call.running(running):
            super().__init__({"status": "done", **stream.completed(backend.chat(chat, stream.tell))})

    async def follow(self, *_arguments):
        for each in (*self.pieces, self.answer):
            yield each


def deltas(service, **headers):
    received = chunks(ask(service, path=CHAT, json={**ASKED, "stream": True}, headers=headers).text)
    assert "error" not in received[-1], received[-1]
    return [(chunk["choices"][0]["delta"], chunk["event_id"]) for chunk in received[1:-1]]


def shown(found):
    def one(delta):
        ((kind, value),) = delta.items()
        return (value[0]["index"], *value[0]["function"].values()) if kind == "tool_calls" else (kind, value)

    return [one(delta) for delta, _event_id in found]


@pytest.fixture
def replayed(scripted, compatible):
    scripted.script(events(*DELTAS, finish_reason="tool_calls"))
    return Replayed(compatible)


def test_a_chat_streams_each_part_when_the_model_generates_it(replayed):
    assert shown(deltas(replayed)) == [
        *(("reasoning", "Hm"), ("reasoning", "m\0"), ("content", "One"), ("content", " two")),
        *((0, "weather", ""), (0, '{"city": '), (0, '"Paris"}'), (1, "time", ""), (1, "{}")),
    ]


@pytest.mark.parametrize("finished", [False, True], ids=["while the task runs", "from the result"])
def test_a_stream_resumes_after_each_chunk(replayed, finished):
    def joined(found):
        runs = itertools.groupby(shown(found), key=lambda each: each[0])
        return [(key, "".join(text for each in run for text in each[1:])) for key, run in runs]

    whole = deltas(replayed)
    replayed.pieces = [] if finished else replayed.pieces
    for number, (_delta, event_id) in enumerate(whole, 1):
        assert joined(whole[:number] + deltas(replayed, **{"Last-Event-ID": event_id})) == joined(whole)


def test_each_item_of_a_response_is_done_before_the_next_is_added(replayed):
    received = chunks(ask(replayed, path="/v1/responses", json={"input": "Hi", "stream": True}).text)
    indexes = [each["output_index"] for each in received if "output_index" in each]
    done = [each["item"] for each in received if each["type"] == "response.output_item.done"]
    assert indexes == sorted(indexes) and done == received[-1]["response"]["output"]
    assert [item["type"] for item in done] == ["reasoning", "message", "function_call", "function_call"]
    arguments = [each["delta"] for each in received if each["type"] == "response.function_call_arguments.delta"]
    assert arguments == ['{"city": ', '"Paris"}', "{}"]


def test_ollama_streams_its_parts_and_only_the_first_call_if_the_client_wants_one(scripted):
    scripted.script(ollama({"thinking": "Hm"}, "One", call("weather", city="Rome"), call("time")))
    found = shown(deltas(Replayed(scripted.backend(), parallel_tool_calls=False)))
    assert found == [("reasoning", "Hm"), ("content", "One"), (0, "weather", ""), (0, '{"city": "Rome"}')]


def test_a_second_attempt_adds_its_reasoning_to_that_of_the_first(scripted):
    scripted.script(ollama({"thinking": "New"}, "Yes"))
    service = Replayed(scripted.backend(), inherited="\0r\0Old")
    assert "".join(service.pieces).startswith("\0r\0Old") and service.answer["reasoning"] == "Old\n\nNew"
    assert shown(deltas(service)) == [("reasoning", "Old\n\n"), ("reasoning", "New"), ("content", "Yes")]


def test_a_released_agent_gets_only_text_and_a_released_workers_stream_is_completed(scripted):
    released = json.dumps({"consumer": "any", "model": "m", "resume_seconds": 0, "period": "", "reservation": ""})
    scripted.script(ollama({"thinking": "Hm"}, "One", call("time")))
    service = Replayed(scripted.backend(), origin=Origin.of(released))
    assert Origin.of(released) and "".join(service.pieces) == "One"
    assert shown(deltas(service)) == [("content", "One"), ("reasoning", "Hm"), (0, "time", ""), (0, "{}")]


def test_a_result_that_contradicts_its_stream_is_an_error(replayed):
    replayed.answer["tool_calls"][0]["arguments"] = '{"town": "Paris"}'
    text = ask(replayed, path=CHAT, json={**ASKED, "stream": True}).text
    assert chunks(text)[-1]["error"]["code"] == "answer_changed"


@given(st.lists(st.tuples(st.sampled_from(["t", "r", "n0", "a0", "a12"]), st.text("\0trna01"))))
def test_no_text_is_taken_for_a_marker(parts):
    writer, reader, expected = Transcript(), Transcript(), {}
    for key, text in filter(lambda part: part[1], parts):
        expected[key] = expected.get(key, "") + text
    list(reader.decode("".join(writer.encoded(*part) for part in parts)))
    assert reader.decoded() == expected
