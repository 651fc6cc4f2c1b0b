"""The responses of /v1/chat/completions."""

from __future__ import annotations

import time
from collections.abc import Iterable
from typing import Any, Literal, NotRequired

from typing_extensions import TypedDict

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.fields import SamplingBody
from sutazai_runtime.agent.model_api.generation import Generation, event
from sutazai_runtime.agent.model_api.output import Format, Part, whole_output
from sutazai_runtime.agent.service import Answer


class Usage(TypedDict):
    prompt_tokens: int
    completion_tokens: int
    total_tokens: int


class FunctionCall(TypedDict):
    name: str
    arguments: str


class MessageToolCall(TypedDict):
    id: str
    type: Literal["function"]
    function: FunctionCall


class AssistantMessage(TypedDict):
    role: Literal["assistant"]
    content: str | None
    reasoning: NotRequired[str]
    tool_calls: NotRequired[list[MessageToolCall]]


class ChatChoice(TypedDict):
    index: int
    message: AssistantMessage
    finish_reason: str
    logprobs: None


class ChatCompletion(TypedDict):
    id: str
    object: Literal["chat.completion"]
    created: int
    model: str
    choices: list[ChatChoice]
    usage: Usage


def _call(part: Part, arguments: str) -> MessageToolCall:
    return {"id": part.call_id, "type": "function", "function": {"name": part.name, "arguments": arguments}}


class Chunks:
    """The parts of a stream that both kinds of completion share."""

    def __init__(self, generation: Generation, body: SamplingBody, prefix: str, kind: str) -> None:
        self.task_id, self.model, self.id = generation.task_id, generation.model, f"{prefix}-{generation.task_id}"
        self._head = {"id": self.id, "object": kind, "created": int(time.time()), "model": self.model}
        self._include_usage = body.stream_options.include_usage

    def chunk(self, event_id: str, finish_reason: str | None = None, **content: Any) -> str:
        # OpenAI's clients do not give an event's own `id:` to their caller.
        choice = {"index": 0, **content, "finish_reason": finish_reason, "logprobs": None}
        return event({**self._head, "event_id": event_id, "choices": [choice]})

    def close(self, part: Part) -> Iterable[str]:
        return ()

    def done(self, answer: Answer, event_id: str) -> Iterable[str]:
        if self._include_usage:
            yield event({**self._head, "event_id": event_id, "choices": [], "usage": answer["usage"]})
        yield "data: [DONE]\n\n"

    def error(self, problem: Problem) -> Iterable[str]:
        yield event({"error": problem.openai_error()})


class ChatFormat(Chunks, Format):
    def __init__(self, generation: Generation, body: SamplingBody) -> None:
        super().__init__(generation, body, "chatcmpl", "chat.completion.chunk")

    def whole(self, answer: Answer) -> ChatCompletion:
        choice = ChatChoice(
            index=0, message=self._message(answer), finish_reason=answer["finish_reason"], logprobs=None
        )
        return ChatCompletion(
            id=self.id,
            object="chat.completion",
            created=int(answer["answered_at"]),
            model=self.model,
            choices=[choice],
            usage=answer["usage"],
        )

    def start(self, event_id: str) -> Iterable[str]:
        yield self.chunk(event_id, delta={"role": "assistant", "content": ""})

    def open(self, part: Part, event_id: str | None) -> Iterable[str]:
        if part.kind == "call" and event_id:
            yield self.chunk(event_id, delta={"tool_calls": [{"index": part.number, **_call(part, "")}]})

    def delta(self, part: Part, text: str, event_id: str) -> Iterable[str]:
        if part.kind == "call":
            yield self.chunk(event_id, delta={"tool_calls": [{"index": part.number, "function": {"arguments": text}}]})
        else:
            yield self.chunk(event_id, delta={"content" if part.kind == "text" else "reasoning": text})

    def end(self, answer: Answer, event_id: str) -> Iterable[str]:
        yield self.chunk(event_id, answer["finish_reason"], delta={})
        yield from self.done(answer, event_id)

    def _message(self, answer: Answer) -> AssistantMessage:
        message = AssistantMessage(role="assistant", content=answer["output"])
        if "reasoning" in answer:
            message["reasoning"] = answer["reasoning"]
        if calls := [_call(part, part.text) for part in whole_output(self.task_id, answer) if part.kind == "call"]:
            message["content"], message["tool_calls"] = answer["output"] or None, calls
        return message
