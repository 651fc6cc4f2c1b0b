"""The history: what is kept of a task, and that it is there once, whatever dies meanwhile."""

from __future__ import annotations

import json
import uuid

import pytest

from sutazai_runtime.clients.broker.recorder import Recorder
from sutazai_runtime.clients.inference import EchoBackend, answered, failed
from sutazai_runtime.schemas import history as rows
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.messages import Chat, Message
from sutazai_runtime.schemas.task import TaskRequest

TASK = TaskRequest(tenant_id=42, agent_id="agent-1", prompt="Why?")
ID = "6f2c1a5e-0000-4000-8000-000000000001"


def test_a_row_has_the_question_and_the_answer():
    answer = answered(EchoBackend(), TASK)
    row = json.loads(rows.row_of(ID, TASK, answer))
    assert row == {
        "task_id": ID,
        "agent_id": str(uuid.uuid5(uuid.NAMESPACE_DNS, "agent-1")),
        "tenant_id": 42,
        "answered_at": answer["answered_at"],
        "data": {"agent_id": "agent-1", "prompt": "Why?", "answer": answer},
    }
    chat = ChatRequest(**TASK.model_dump(), chat=Chat(messages=(Message(role="user", content="Why?"),)))
    kept = json.loads(rows.row_of(ID, chat, failed(chat, "it is late")))["data"]
    assert (kept["chat"]["messages"][0]["content"], kept["answer"]["status"]) == ("Why?", "failed")


def test_an_agent_whose_name_is_a_uuid_keeps_it():
    assert str(rows.agent_uuid(ID)) == ID


def test_nobody_gets_the_answer_to_another_ones_request():
    """Whose task had the id first has its answer."""
    other = TASK.model_copy(update={"tenant_id": 7})
    assert rows.row_of(ID, other, answered(EchoBackend(), TASK)) is None
    assert rows.row_of("no-uuid", TASK, answered(EchoBackend(), TASK)) is None


def test_an_answer_that_no_message_can_hold_is_named(monkeypatch):
    monkeypatch.setattr(rows, "LARGEST_ROW", 300)
    long = TASK.model_copy(update={"prompt": "x" * 300})
    counted = {"consumer": "billing", "model": "assistant", "usage": {"total_tokens": 7}}
    data = json.loads(rows.row_of(ID, long, answered(EchoBackend(), long) | counted))["data"]
    assert counted.items() <= data["answer"].items()
    assert data["answer"]["status"] == "done" and data["answer"]["too_large"] > 600 and "prompt" not in data


def test_a_row_says_which_trace_it_belongs_to():
    """Also when somebody has divided its message; what somebody asks about isn't taken for one."""
    answer, trace = answered(EchoBackend(), TASK), f"00-{'a' * 32}-{'b' * 16}-01"
    traced, other = rows.row_of(ID, TASK, answer, trace), rows.row_of(ID, TASK, answer)
    (message,) = rows.messages_of([traced, other])
    assert rows.traces_of(message) == [trace]
    assert [rows.traces_of(half) for half in rows.halves_of(message)] == [[trace], []]
    quoting = TASK.model_copy(update={"prompt": traced})
    assert rows.traces_of(rows.row_of(ID, quoting, answered(EchoBackend(), quoting))) == []


def test_rows_go_together_until_a_message_is_full(monkeypatch):
    monkeypatch.setattr(rows, "LARGEST_MESSAGE", 10)
    assert list(rows.messages_of(["1234", "5678", "9"])) == ["[1234,5678,9]"]
    assert list(rows.messages_of(["12345678", "9012", "3"])) == ["[12345678]", "[9012,3]"]
    assert list(rows.messages_of([])) == []


@pytest.mark.parametrize(("message", "halves"), [("[1,2,3]", ["[1]", "[2,3]"]), ("[1]", []), ("{}", []), ("[", [])])
def test_a_message_that_is_refused_is_divided(message, halves):
    assert rows.halves_of(message) == halves


class Channel:
    def __init__(self):
        self.events = {"basic_ack": set(), "basic_nack": set(), "basic_return": set()}
        self.published = []

    def channel(self):
        return self

    def confirm_select(self):
        pass

    def basic_publish(self, message, _exchange, _routing_key, mandatory):
        self.published.append(message.body)

    def says(self, event, *arguments):
        for callback in self.events[event]:
            callback(*arguments)


def test_tasks_are_acknowledged_in_their_order_when_the_queue_has_their_answers():
    channel, recorder, done = Channel(), Recorder("history"), []
    recorder.opened(channel)
    for name, messages in (("a", ["1", "2"]), ("b", ["3"]), ("c", [])):
        recorder.record(messages, lambda name=name: done.append(name))
    assert channel.published == ["1", "2", "3"] and recorder.busy
    channel.says("basic_ack", 3, False)
    channel.says("basic_ack", 1, False)
    assert done == []
    channel.says("basic_ack", 2, True)
    assert done == ["a", "b", "c"] and not recorder.busy


def test_without_a_history_nothing_waits():
    recorder, done = Recorder(""), []
    recorder.opened(None)
    recorder.record(["1"], lambda: done.append("at once"))
    assert done == ["at once"]


def test_a_full_queue_keeps_no_task_from_being_acknowledged(caplog):
    channel, recorder, done = Channel(), Recorder("history"), []
    recorder.opened(channel)
    recorder.record(["1"], lambda: done.append("a"))
    channel.says("basic_nack", 1, False)
    assert done == ["a"] and "the queue is full" in caplog.text
