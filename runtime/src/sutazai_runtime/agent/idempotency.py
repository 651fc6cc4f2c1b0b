"""How a request by OpenAI's API finds its task again: one that is repeated, and one that goes on with a broken stream.

That API has no task IDs, so the ID is a hash of the occasion and the request. The ID is no secret: the tenant in the Redis keys separates tenants.
"""

from __future__ import annotations

import re
import uuid
import zlib
from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import TypeVar

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.clients.streaming import Diverged
from sutazai_runtime.schemas.task import TaskRequest

KEY, LAST_EVENT = "Idempotency-Key", "Last-Event-ID"
EVENT_ID = re.compile(r"([0-9a-f]{32})-([0-9a-f]{8})-([0-9]{1,12})-([0-9a-f]{1,8})")
Task = TypeVar("Task", bound=TaskRequest)


def occasion_of(headers: Mapping[str, str], by_the_edge: uuid.UUID | None) -> uuid.UUID:
    """The same for a request that its client or a gateway sends once more."""
    if key := headers.get(KEY):
        return uuid.uuid5(uuid.NAMESPACE_OID, key)
    return by_the_edge or uuid.uuid4()


def identified(task: Task, occasion: uuid.UUID) -> Task:
    return task.model_copy(update={"task_id": uuid.uuid5(occasion, task.digest())})


@dataclass(frozen=True)
class Place:
    """How far a client has read. As a text it is the `event_id` of a chunk."""

    occasion: uuid.UUID
    task: str  # how its id begins
    characters: int = 0
    checksum: int = 0

    @classmethod
    def first(cls, occasion: uuid.UUID, task: TaskRequest) -> Place:
        return cls(occasion, str(task.task_id)[:8])

    @classmethod
    def of(cls, headers: Mapping[str, str]) -> Place | None:
        if not headers.get(LAST_EVENT):
            return None
        if not (found := EVENT_ID.fullmatch(headers[LAST_EVENT])):
            raise Problem(HTTPStatus.BAD_REQUEST, f"{LAST_EVENT} must be the event_id of a streamed chunk")
        occasion, task, characters, checksum = found.groups()
        return cls(uuid.UUID(occasion), task, int(characters), int(checksum, 16))

    def after(self, text: str) -> Place:
        checksum = zlib.crc32(text.encode(errors="surrogatepass"), self.checksum)
        return Place(self.occasion, self.task, self.characters + len(text), checksum)

    def __str__(self) -> str:
        return f"{self.occasion.hex}-{self.task}-{self.characters}-{self.checksum:x}"


class Reader:
    """Is given a text from its beginning, and leaves out what the client has."""

    def __init__(self, place: Place) -> None:
        self.place = place
        self._given = Place(place.occasion, place.task)

    def unread(self, text: str) -> str:
        known = self.place.characters - self._given.characters
        self._given = self._given.after(text[:known])
        if len(text) >= known:
            self.require_same()
            self.place = self._given = self._given.after(text[known:])
        return text[known:]

    def require_same(self) -> None:
        if self._given != self.place:
            raise Diverged
