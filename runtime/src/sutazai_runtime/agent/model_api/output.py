"""Divides a model's output into its reasoning, text and tool calls, and passes them to a route's format."""

from __future__ import annotations

import uuid
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Literal, Protocol

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.idempotency import Place, Reader
from sutazai_runtime.agent.service import Answer
from sutazai_runtime.clients.streaming import Diverged
from sutazai_runtime.schemas.parts import ARGUMENTS, NAME, REASONING, Transcript, parts_of, unescaped


@dataclass
class Part:
    kind: Literal["reasoning", "text", "call"]
    #: The position among all parts.
    index: int
    #: The arguments, for a call.
    text: str = ""
    name: str = ""
    #: A call's position among the calls, and its ID, which is the same on every agent and for every attempt.
    number: int = 0
    call_id: str = ""


class Format(Protocol):
    """A route's response body, and the events of its stream."""

    media_type: str = "text/event-stream"

    def pause(self) -> str:
        """Keeps a silent stream open."""
        return ": wait\n\n"

    def whole(self, answer: Answer) -> Mapping[str, Any]: ...

    def start(self, event_id: str) -> Iterable[str]: ...

    def open(self, part: Part, event_id: str | None) -> Iterable[str]:
        """`event_id` is None if the client resumes the stream after this part's start."""

    def delta(self, part: Part, text: str, event_id: str) -> Iterable[str]: ...

    def close(self, part: Part) -> Iterable[str]: ...

    def end(self, answer: Answer, event_id: str) -> Iterable[str]: ...

    def error(self, problem: Problem) -> Iterable[str]: ...


def _new_part(task_id: uuid.UUID, index: int, key: str, text: str) -> Part:
    if not key.startswith(NAME):
        return Part("reasoning" if key == REASONING else "text", index)
    number = key.removeprefix(NAME)
    return Part("call", index, name=text, number=int(number), call_id=f"call_{uuid.uuid5(task_id, number).hex[:24]}")


def whole_output(task_id: uuid.UUID, answer: Answer) -> list[Part]:
    parts: list[Part] = []
    for key, text in parts_of(answer).items():
        if key.startswith(NAME) or (text and not key.startswith(ARGUMENTS)):
            parts.append(_new_part(task_id, len(parts), key, text))
        if text and not key.startswith(NAME):
            parts[-1].text = text
    return parts


class Streamed:
    """Gets a stream from its start, and yields the events that the client lacks. Raises Diverged if the client has read another output."""

    def __init__(self, task_id: uuid.UUID, output: Format, place: Place) -> None:
        self._task_id, self._output, self._reader = task_id, output, Reader(place)
        self._transcript, self._key = Transcript(), ""
        self._parts: list[Part] = []

    def add(self, encoded: str) -> Iterator[str]:
        for key, marker, run in self._transcript.decode(encoded):
            unread = self._reader.unread(marker + run)[-len(run) :]
            event_id = str(self._reader.place)
            if key != self._key and not key.startswith(ARGUMENTS):
                if self._parts:
                    yield from self._output.close(self._parts[-1])
                self._parts.append(_new_part(self._task_id, len(self._parts), key, unescaped(run)))
                yield from self._output.open(self._parts[-1], event_id if unread == run else None)
            self._key = key
            if not key.startswith(NAME):
                part = self._call(key) if key.startswith(ARGUMENTS) else self._parts[-1]
                part.text += unescaped(run)
                if unread:
                    yield from self._output.delta(part, unescaped(unread), event_id)

    def end(self, answer: Answer) -> Iterator[str]:
        if (rest := self._transcript.rest(answer)) is None:
            raise Diverged
        yield from self.add(rest)
        self._reader.require_same()
        if self._parts:
            yield from self._output.close(self._parts[-1])
        yield from self._output.end(answer, str(self._reader.place))

    def _call(self, key: str) -> Part:
        number = int(key.removeprefix(ARGUMENTS))
        if part := next((each for each in self._parts if (each.kind, each.number) == ("call", number)), None):
            return part
        raise Diverged
