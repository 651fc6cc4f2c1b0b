"""Passes a chat's reasoning, text and tool calls to its stream, after what earlier attempts have streamed."""

from __future__ import annotations

from typing import Any

from sutazai_runtime.clients.model_call import ModelCall
from sutazai_runtime.clients.streaming import Pieces
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.origin import Origin
from sutazai_runtime.schemas.parts import REASONING, TEXT, Transcript, keys_of_call
from sutazai_runtime.schemas.task import TaskRequest


class ChatStream:
    """Sets up `call`. It does nothing for a task that is no streamed chat."""

    def __init__(self, pieces: Pieces, call: ModelCall, request: TaskRequest, origin: Origin | None) -> None:
        self._pieces, self._call, self._transcript = pieces, call, Transcript()
        self._has_parts, self._earlier_reasoning, self._is_parallel = bool(origin and origin.parts), "", True
        if not (isinstance(request, ChatRequest) and request.chat.stream):
            return
        inherited, reader = pieces.take_over(), Transcript()
        keys = {key for key, _marker, _run in reader.decode(inherited)}
        if self._has_parts:
            call.tell_part, self._is_parallel = self._add, request.chat.parallel_tool_calls
        if keys == {TEXT}:
            call.streamed = reader.decoded()[TEXT]
        elif keys == {REASONING}:
            # A model cannot continue its reasoning, and would hardly repeat it. So the new reasoning follows the old.
            self._earlier_reasoning = reader.decoded()[REASONING] + "\n\n"
            pieces.add(self._transcript.encoded(REASONING, self._earlier_reasoning))

    def tell(self, text: str) -> None:
        self._add(TEXT, text)

    def completed(self, result: dict[str, Any]) -> dict[str, Any]:
        if not self._earlier_reasoning:
            return result
        reasoning = self._earlier_reasoning + result.pop("reasoning", "")
        return {"reasoning": reasoning, **result}

    def _add(self, key: str, text: str) -> None:
        if self._is_parallel or key in (TEXT, REASONING, *keys_of_call(0)):
            self._call.told = self._call.told or bool(text)
            self._pieces.add(self._transcript.encoded(key, text) if self._has_parts else text)
