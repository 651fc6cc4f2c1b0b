"""The request of a chat completion."""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, ClassVar

from pydantic_core import to_json

from sutazai_runtime.schemas.messages import Chat
from sutazai_runtime.schemas.task import Backend, TaskRequest


class ChatRequest(TaskRequest):
    """A task that is a conversation. Its prompt is what was said last. Conversations don't wait for each other."""

    in_order: ClassVar[bool] = False
    chat: Chat

    def digest(self) -> str:
        """The same with and without streaming. `model_dump_json` would spend most of its time on decoding the bytes."""
        return hashlib.sha256(super().digest().encode() + to_json(self.chat, exclude={"stream"})).hexdigest()

    def ask(self, backend: Backend, tell: Callable[[str], None]) -> dict[str, Any]:
        return backend.chat(self.chat, tell if self.chat.stream else lambda _text: None)


def usage(asked: int, written: int) -> dict[str, int]:
    """Tokens, by OpenAI's names."""
    return {"prompt_tokens": asked, "completion_tokens": written, "total_tokens": asked + written}


@dataclass
class Output:
    """What a model generates for a chat."""

    text: str = ""
    reasoning: str = ""
    #: Each has a `name`, and `arguments` as JSON text. Agents add the IDs, which must not differ between attempts.
    tool_calls: list[dict[str, str]] = field(default_factory=list)
    finish_reason: str = "stop"
    tokens: tuple[int, int] = (0, 0)

    def result(self, chat: Chat) -> dict[str, Any]:
        """The fields of the task's result."""
        result: dict[str, Any] = {
            "output": self.text,
            "finish_reason": self.finish_reason,
            "usage": usage(*self.tokens),
        }
        if self.reasoning:
            result["reasoning"] = self.reasoning
        if self.tool_calls:
            result["tool_calls"] = self.tool_calls if chat.parallel_tool_calls else self.tool_calls[:1]
            if self.finish_reason == "stop":
                result["finish_reason"] = "tool_calls"
        return result
