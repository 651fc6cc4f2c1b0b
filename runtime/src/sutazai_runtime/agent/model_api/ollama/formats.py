"""The responses of Ollama's /api/chat and /api/generate. A stream has one JSON object on each line."""

from __future__ import annotations

import json
import time
import uuid
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from typing import Any

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.errors import ollama_error
from sutazai_runtime.agent.model_api.ollama import context as contexts
from sutazai_runtime.agent.model_api.output import Format, Part, whole_output
from sutazai_runtime.agent.service import Answer
from sutazai_runtime.clients.models.tool_grammar import arguments_of
from sutazai_runtime.schemas.messages import Chat, Message, ToolCall

# Clients divide by these, so each has the time of the whole request.
DURATIONS = ("total_duration", "prompt_eval_duration", "eval_duration")


def line(data: Mapping[str, Any]) -> str:
    return json.dumps(data) + "\n"


class OllamaFormat(Format):
    media_type = "application/x-ndjson"

    def __init__(self, model: str, chat: Chat | None, task_id: uuid.UUID) -> None:
        self._model, self._chat, self._task_id, self._started_at = model, chat, task_id, time.monotonic_ns()

    def _content(self, text: str, more: dict[str, Any]) -> dict[str, Any]:
        raise NotImplementedError

    def _context(self, answer: Answer) -> dict[str, Any]:
        return {}

    def _object(self, text: str = "", **more: Any) -> dict[str, Any]:
        content = self._content(text, {name: value for name, value in more.items() if value})
        return {"model": self._model, "created_at": datetime.now(UTC).isoformat(), **content, "done": False}

    def _calls(self, answer: Answer) -> list[dict[str, Any]]:
        def function(part: Part) -> dict[str, Any]:
            arguments = arguments_of(ToolCall(id=part.call_id, name=part.name, arguments=part.text))
            return {"index": part.number, "name": part.name, "arguments": arguments}

        parts = whole_output(self._task_id, answer)
        return [{"id": part.call_id, "function": function(part)} for part in parts if part.kind == "call"]

    def _done(self, answer: Answer) -> dict[str, Any]:
        return {
            "done": True,
            "done_reason": "length" if answer["finish_reason"] == "length" else "stop",
            **self._context(answer),
            **dict.fromkeys(DURATIONS, time.monotonic_ns() - self._started_at),
            "load_duration": 0,
            "prompt_eval_count": answer["usage"]["prompt_tokens"],
            "eval_count": answer["usage"]["completion_tokens"],
        }

    def loaded(self) -> dict[str, Any]:
        """For a request without a prompt."""
        return self._object() | {"done": True, "done_reason": "load"}

    def whole(self, answer: Answer) -> dict[str, Any]:
        content = self._object(answer["output"], thinking=answer.get("reasoning"), tool_calls=self._calls(answer))
        return content | self._done(answer)

    def pause(self) -> str:
        return line(self._object())

    def start(self, event_id: str) -> Iterable[str]:
        yield self.pause()

    def open(self, part: Part, event_id: str | None) -> Iterable[str]:
        return ()

    def delta(self, part: Part, text: str, event_id: str) -> Iterable[str]:
        if part.kind != "call":
            yield line(self._object(text) if part.kind == "text" else self._object(thinking=text))

    def close(self, part: Part) -> Iterable[str]:
        return ()

    def end(self, answer: Answer, event_id: str) -> Iterable[str]:
        """Ollama's clients expect each tool call in one piece."""
        if calls := self._calls(answer):
            yield line(self._object(tool_calls=calls))
        yield line(self._object() | self._done(answer))

    def error(self, problem: Problem) -> Iterable[str]:
        yield line(ollama_error(problem))


class OllamaChatFormat(OllamaFormat):
    def _content(self, text: str, more: dict[str, Any]) -> dict[str, Any]:
        return {"message": {"role": "assistant", "content": text, **more}}


class OllamaGenerateFormat(OllamaFormat):
    def _content(self, text: str, more: dict[str, Any]) -> dict[str, Any]:
        return {"response": text, **more}

    def _context(self, answer: Answer) -> dict[str, Any]:
        if not self._chat or self._chat.raw:
            return {}
        return {
            "context": contexts.encoded([*self._chat.messages, Message(role="assistant", content=answer["output"])])
        }
