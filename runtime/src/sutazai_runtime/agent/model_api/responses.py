"""The responses of /v1/responses."""

from __future__ import annotations

import itertools
import time
from collections.abc import Iterable
from typing import Any, Literal

from typing_extensions import TypedDict

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.generation import Generation, event
from sutazai_runtime.agent.model_api.output import Format, Part, whole_output
from sutazai_runtime.agent.model_api.responses_body import ResponsesBody
from sutazai_runtime.agent.service import Answer

Json = dict[str, Any]
INCOMPLETE = {"length": "max_output_tokens", "content_filter": "content_filter"}


class ModelResponse(TypedDict):
    id: str
    object: Literal["response"]
    created_at: int
    model: str
    status: Literal["in_progress", "completed", "incomplete"]
    error: None
    incomplete_details: dict[str, str] | None
    output: list[Json]
    parallel_tool_calls: bool
    tool_choice: str | Json
    tools: list[Json]
    usage: Json | None


# The start of the event types, by the kind of the part.
EVENTS = {
    "text": "response.output_text",
    "reasoning": "response.reasoning_text",
    "call": "response.function_call_arguments",
}


def _content(part: Part, text: str) -> Json:
    if part.kind == "reasoning":
        return {"type": "reasoning_text", "text": text}
    return {"type": "output_text", "text": text, "annotations": [], "logprobs": []}


class ResponsesFormat(Format):
    """A resumed stream repeats all events except the deltas."""

    def __init__(self, generation: Generation, body: ResponsesBody) -> None:
        self._task_id, self._numbers, self._names = generation.task_id, itertools.count(), body.original_names()
        self._streamed: list[Part] = []
        echoed = body.model_dump(include={"tool_choice", "tools"})
        self._started = ModelResponse(
            id=f"resp_{self._task_id.hex}",
            object="response",
            created_at=int(time.time()),
            model=generation.model,
            status="in_progress",
            error=None,
            incomplete_details=None,
            output=[],
            parallel_tool_calls=body.parallel_tool_calls,
            tool_choice=echoed["tool_choice"],
            tools=echoed["tools"],
            usage=None,
        )

    def whole(self, answer: Answer) -> ModelResponse:
        reason, tokens = INCOMPLETE.get(answer["finish_reason"]), answer["usage"]
        parts = self._streamed or whole_output(self._task_id, answer)
        if all(part.kind == "reasoning" for part in parts):
            parts = [*parts, Part("text", len(parts))]
        return {
            **self._started,
            "status": "incomplete" if reason else "completed",
            "incomplete_details": {"reason": reason} if reason else None,
            "output": [self._item(part, "incomplete" if reason else "completed") for part in parts],
            "usage": {
                "input_tokens": tokens["prompt_tokens"],
                "input_tokens_details": {"cached_tokens": 0, "cache_write_tokens": 0},
                "output_tokens": tokens["completion_tokens"],
                "output_tokens_details": {"reasoning_tokens": 0},
                "total_tokens": tokens["total_tokens"],
            },
        }

    def start(self, event_id: str) -> Iterable[str]:
        yield self._event("response.created", response=self._started, event_id=event_id)
        yield self._event("response.in_progress", response=self._started)

    def open(self, part: Part, event_id: str | None) -> Iterable[str]:
        self._streamed.append(part)
        empty: Json = {"arguments": ""} if part.kind == "call" else {"content": []}
        yield self._event(
            "response.output_item.added", output_index=part.index, item=self._item(part, "in_progress") | empty
        )
        if part.kind != "call":
            yield self._event("response.content_part.added", **self._place(part), part=_content(part, ""))

    def delta(self, part: Part, text: str, event_id: str) -> Iterable[str]:
        yield self._event(f"{EVENTS[part.kind]}.delta", **self._in_text(part), delta=text, event_id=event_id)

    def close(self, part: Part) -> Iterable[str]:
        item = self._item(part, "completed")
        whole = {"arguments": part.text, "name": item["name"]} if part.kind == "call" else {"text": part.text}
        yield self._event(f"{EVENTS[part.kind]}.done", **self._in_text(part), **whole)
        if part.kind != "call":
            yield self._event("response.content_part.done", **self._place(part), part=_content(part, part.text))
        yield self._event("response.output_item.done", output_index=part.index, item=item)

    def end(self, answer: Answer, event_id: str) -> Iterable[str]:
        if all(part.kind == "reasoning" for part in self._streamed):
            empty = Part("text", len(self._streamed))
            yield from (*self.open(empty, event_id), *self.close(empty))
        response = self.whole(answer)
        yield self._event(f"response.{response['status']}", response=response)

    def error(self, problem: Problem) -> Iterable[str]:
        """OpenAI's clients raise an exception only for an event that has `error`."""
        error = problem.openai_error()
        yield self._event("error", message=error["message"], code=error["code"], param=error["param"], error=error)

    def _event(self, kind: str, **fields: Any) -> str:
        return f"event: {kind}\n" + event({"type": kind, "sequence_number": next(self._numbers), **fields})

    def _item_id(self, part: Part) -> str:
        if part.kind == "call":
            return part.call_id.replace("call_", "fc_")
        return f"{'msg' if part.kind == 'text' else 'rs'}_{self._task_id.hex}{part.index or ''}"

    def _place(self, part: Part) -> Json:
        place = {"item_id": self._item_id(part), "output_index": part.index}
        return place if part.kind == "call" else place | {"content_index": 0}

    def _in_text(self, part: Part) -> Json:
        return self._place(part) | ({"logprobs": []} if part.kind == "text" else {})

    def _item(self, part: Part, status: str) -> Json:
        identity = {"id": self._item_id(part)}
        if part.kind == "call":
            call = {"call_id": part.call_id, **self._names.get(part.name, {"name": part.name}), "arguments": part.text}
            return {"type": "function_call", **identity, **call, "status": status}
        content = {"content": [_content(part, part.text)]}
        if part.kind == "reasoning":
            return {"type": "reasoning", **identity, "summary": [], **content}
        return {"type": "message", **identity, "role": "assistant", "status": status, **content}
