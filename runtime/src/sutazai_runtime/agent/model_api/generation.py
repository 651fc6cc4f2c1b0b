"""Runs a chat as a task and follows its output. Each route that generates text only adds its own format."""

from __future__ import annotations

import itertools
import json
import time
import uuid
from collections.abc import AsyncIterator, Mapping
from http import HTTPStatus
from typing import Any, Protocol

from fastapi import Request
from fastapi.responses import JSONResponse, Response, StreamingResponse

from sutazai_runtime.agent.handling import Problem, take
from sutazai_runtime.agent.idempotency import LAST_EVENT, Place, identified, occasion_of
from sutazai_runtime.agent.model_api.models import model_for, task_model
from sutazai_runtime.agent.model_api.output import Format, Streamed
from sutazai_runtime.agent.model_api.submission import answered, is_library_retry, repetition_headers, whose
from sutazai_runtime.agent.parsing import edge_request_id, validated
from sutazai_runtime.agent.service import Answer, Service
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.clients.streaming import Diverged
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.messages import Chat, Message

# Proxies close a connection that is silent for a minute.
COMMENT_SECONDS = 10.0
# A task needs a prompt, which is the text of the last message.
NO_TEXT = "(no text)"
# The order of the options is part of a task's digest.
FIRST_OPTIONS = ("temperature", "top_p", "seed", "stop")


class Requested(Protocol):
    @property
    def model(self) -> str: ...

    @property
    def stream(self) -> bool: ...


def event(data: Mapping[str, Any]) -> str:
    return f"data: {json.dumps(data)}\n\n"


def with_one_system_message(messages: tuple[Message, ...]) -> tuple[Message, ...]:
    """Merges the leading system messages, because some chat templates reject a second one."""
    leading = tuple(itertools.takewhile(lambda message: message.role == "system", messages))
    if len(leading) < 2:
        return messages
    content, images = "\n\n".join(each.content for each in leading), sum((each.images for each in leading), ())
    return (Message(role="system", content=content, images=images), *messages[len(leading) :])


def seeded(task: ChatRequest, occasion: uuid.UUID) -> ChatRequest:
    """A worker that replaces a failed one has to choose the same words."""
    options = {name: task.chat.options[name] for name in FIRST_OPTIONS if name in task.chat.options}
    options.setdefault("seed", occasion.int % 2**31)
    return task.model_copy(update={"chat": task.chat.model_copy(update={"options": options | task.chat.options})})


class Generation:
    def __init__(
        self, request: ChatRequest, model: str, occasion: uuid.UUID, resumed: Place | None, seconds: float
    ) -> None:
        self._request, self._resumed, self._seconds = request, resumed, seconds
        self._task = identified(seeded(request, occasion), occasion)
        self._first = Place.first(occasion, self._task)
        if resumed and resumed.task != self._first.task:
            raise Problem(
                HTTPStatus.BAD_REQUEST, f"{LAST_EVENT} belongs to a different request. Resend the original request"
            )
        self.task_id, self.model = uuid.UUID(str(self._task.task_id)), model

    @classmethod
    async def of(
        cls, request: Request, body: Requested, chat: Chat, settings: AgentSettings, service: Service
    ) -> Generation:
        """Raises Problem for an invalid request."""
        headers = repetition_headers(request)
        resumed = Place.of(headers)
        occasion = resumed.occasion if resumed else occasion_of(headers, edge_request_id(request))
        owner = whose(request)
        model = model_for(settings.models, body.model, "chat")
        if not model.images and any(message.images for message in chat.messages):
            raise Problem(HTTPStatus.BAD_REQUEST, f"the model '{model.name}' does not accept images", param="model")
        name, messages = task_model(body.model, model), with_one_system_message(chat.messages)
        chat = chat.model_copy(update={"model": name, "messages": messages, "stream": body.stream})
        task = validated({**owner, "prompt": chat.messages[-1].content or NO_TEXT, "chat": chat}, ChatRequest)
        if not body.stream and is_library_retry(request) and (earlier := await service.take_abandoned(task)):
            occasion = uuid.UUID(earlier)
        return cls(task, model.name, occasion, resumed, settings.chat_seconds)

    async def respond(self, service: Service, output: Format) -> Response:
        if not self._task.chat.stream:
            answer = await answered(service, self._task, await self._result(service), self._seconds)
            fallback = {"model": answer["model"]} if answer.get("model", self.model) != self.model else {}
            return JSONResponse({**output.whole(answer), **fallback})
        since = 0.0
        if not (self._resumed and service.keeps_tasks):
            since = time.time()
            await take(service, self._task)

        async def attended() -> AsyncIterator[str]:
            async with service.attending(str(self.task_id), self._task, since):
                async for each in self._events(service, output):
                    yield each

        events = attended()
        # Waits for the first output, so that an early error gets its own status.
        first = await anext(events)

        async def stream() -> AsyncIterator[str]:
            yield first
            async for each in events:
                yield each

        headers = {"Cache-Control": "no-cache", "X-Accel-Buffering": "no"}
        return StreamingResponse(stream(), media_type=output.media_type, headers=headers)

    async def _result(self, service: Service) -> Answer | None:
        """If the request is rejected, disconnects or times out, the client's next retry gets the same task."""
        result, since = None, time.time()
        try:
            task_id = await take(service, self._task)
            async with service.attending(task_id, self._task, since):
                result = await service.wait(task_id, self._task.tenant_id, self._seconds)
            return result
        finally:
            if result is None:
                service.abandon(self._request, self._first.occasion.hex)

    async def _events(self, service: Service, output: Format) -> AsyncIterator[str]:
        """Raises Problem only before the first event. Later, an error is the last event."""
        place = self._resumed or self._first
        unsent = "".join(output.start(str(place)))
        if self._resumed:
            yield unsent
            unsent = ""
        try:
            async for text in self._output(service, Streamed(self.task_id, output, place), output):
                yield unsent + text
                unsent = ""
        except Diverged as error:
            yield unsent + "".join(output.error(Problem(HTTPStatus.BAD_GATEWAY, str(error), code="answer_changed")))
        except Problem as problem:
            if unsent:
                raise
            yield "".join(output.error(problem))

    async def _output(self, service: Service, streamed: Streamed, output: Format) -> AsyncIterator[str]:
        sent_at, result = time.monotonic(), None
        async for found in service.follow(str(self.task_id), self._task, self._seconds):
            if not isinstance(found, str):
                result = found
            elif events := "".join(streamed.add(found)):
                yield events
                sent_at = time.monotonic()
            elif time.monotonic() - sent_at > COMMENT_SECONDS:
                yield output.pause()
                sent_at = time.monotonic()
        yield "".join(streamed.end(await answered(service, self._task, result, self._seconds)))
