"""The responses of /v1/messages, which is Anthropic's Messages API."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import Any, Literal

from typing_extensions import TypedDict

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.errors import anthropic_error
from sutazai_runtime.agent.model_api.generation import Generation, event
from sutazai_runtime.agent.model_api.messages_body import MessagesBody
from sutazai_runtime.agent.model_api.output import Format, Part, whole_output
from sutazai_runtime.agent.service import Answer

Json = dict[str, Any]
STOP_REASONS = {"length": "max_tokens", "tool_calls": "tool_use", "content_filter": "refusal"}
# The type of a delta and its field, by the kind of the part.
DELTAS = {
    "text": ("text_delta", "text"),
    "reasoning": ("thinking_delta", "thinking"),
    "call": ("input_json_delta", "partial_json"),
}


class AnthropicResponse(TypedDict):
    id: str
    type: Literal["message"]
    role: Literal["assistant"]
    model: str
    content: list[Json]
    stop_reason: str | None
    stop_sequence: None
    usage: dict[str, int]


def _block(part: Part, text: str) -> Json:
    if part.kind == "text":
        return {"type": "text", "text": text}
    if part.kind == "reasoning":
        return {"type": "thinking", "thinking": text, "signature": ""}
    try:
        arguments = json.loads(text or "{}", parse_constant=int)
    except (ValueError, RecursionError):
        arguments = None
    given = arguments if isinstance(arguments, dict) else {"invalid_json": text}
    return {"type": "tool_use", "id": part.call_id.replace("call_", "toolu_"), "name": part.name, "input": given}


def _event(kind: str, **fields: Any) -> str:
    return f"event: {kind}\n" + event({"type": kind, **fields})


def _ending(answer: Answer) -> tuple[str, dict[str, int]]:
    usage = {"input_tokens": answer["usage"]["prompt_tokens"], "output_tokens": answer["usage"]["completion_tokens"]}
    return STOP_REASONS.get(answer["finish_reason"], "end_turn"), usage


class MessagesFormat(Format):
    def __init__(self, generation: Generation, _body: MessagesBody) -> None:
        self._task_id = generation.task_id
        self._started = AnthropicResponse(
            id=f"msg_{generation.task_id.hex}",
            type="message",
            role="assistant",
            model=generation.model,
            content=[],
            stop_reason=None,
            stop_sequence=None,
            usage={"input_tokens": 0, "output_tokens": 0},
        )

    def whole(self, answer: Answer) -> AnthropicResponse:
        reason, usage = _ending(answer)
        content = [_block(part, part.text) for part in whole_output(self._task_id, answer)]
        return {**self._started, "content": content, "stop_reason": reason, "usage": usage}

    def start(self, event_id: str) -> Iterable[str]:
        yield _event("message_start", message=self._started, event_id=event_id)

    def open(self, part: Part, event_id: str | None) -> Iterable[str]:
        yield _event("content_block_start", index=part.index, content_block=_block(part, ""))

    def delta(self, part: Part, text: str, event_id: str) -> Iterable[str]:
        kind, field = DELTAS[part.kind]
        yield _event("content_block_delta", index=part.index, delta={"type": kind, field: text}, event_id=event_id)

    def close(self, part: Part) -> Iterable[str]:
        yield _event("content_block_stop", index=part.index)

    def end(self, answer: Answer, event_id: str) -> Iterable[str]:
        reason, usage = _ending(answer)
        yield _event("message_delta", delta={"stop_reason": reason, "stop_sequence": None}, usage=usage)
        yield _event("message_stop")

    def error(self, problem: Problem) -> Iterable[str]:
        yield "event: error\n" + event(anthropic_error(problem))
