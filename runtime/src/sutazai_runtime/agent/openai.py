"""The agent as programs know it that speak OpenAI's API: /v1/chat/completions and /v1/models, with its errors."""

from __future__ import annotations

import json
import re
import time
import uuid
from collections.abc import AsyncIterator
from http import HTTPStatus
from typing import Annotated, Any, Literal

from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse, Response, StreamingResponse
from pydantic import BaseModel, ConfigDict, Field

from sutazai_runtime.agent.body import body_of
from sutazai_runtime.agent.callers import caller_of
from sutazai_runtime.agent.handling import Busy, Outcome, Problem, failure_status, outcome_of, submit, take
from sutazai_runtime.agent.idempotency import KEY, LAST_EVENT, Place, Reader, identified, occasion_of
from sutazai_runtime.agent.parsing import MAX_INTEGER, edge_request_id, header_of, invalid, parsed, quoted, validated
from sutazai_runtime.agent.service import Answer, Service
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.clients.streaming import Diverged
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.messages import Chat, Message
from sutazai_runtime.schemas.task import LARGEST_TENANT

# The worker's own, whose name agents don't know.
MODEL = "default"
# Proxies on the way give a connection up that is silent for a minute.
COMMENT_SECONDS = 10.0
TENANT, AGENT = "x-tenant-id", "x-agent-id"
MAX_TEMPERATURE = 10
MAX_TOKENS = 2**31 - 1
MAX_STOP_CHARACTERS = 1024
# An empty stop sequence would end every output before its first character.
Stop = Annotated[str, Field(min_length=1, max_length=MAX_STOP_CHARACTERS)]
# Model servers that speak Ollama's API have the same names for these.
OPTIONS = ("temperature", "top_p", "seed", "stop")


class Part(BaseModel):
    type: Literal["text"]
    text: str


class Said(BaseModel):
    role: Literal["system", "developer", "user", "assistant"]
    content: str | Annotated[list[Part], Field(fail_fast=True)]

    def message(self) -> Message:
        text = self.content if isinstance(self.content, str) else "".join(part.text for part in self.content)
        # OpenAI's newer name, which the models' templates don't know.
        return Message(role="system" if self.role == "developer" else self.role, content=text)


class StreamOptions(BaseModel):
    include_usage: bool = False


class ChatBody(BaseModel):
    """An OpenAI-compatible chat request. Unknown fields are ignored. `tools`, and `n` other than 1, are rejected."""

    model_config = ConfigDict(frozen=True)

    model: str = MODEL
    messages: list[Said] = Field(min_length=1, fail_fast=True)
    stream: bool = False
    stream_options: StreamOptions = StreamOptions()
    temperature: float | None = Field(None, ge=0, le=MAX_TEMPERATURE, allow_inf_nan=False)
    top_p: float | None = Field(None, ge=0, le=1, allow_inf_nan=False)
    seed: int | None = Field(None, ge=-MAX_INTEGER, le=MAX_INTEGER)
    stop: Stop | Annotated[list[Stop], Field(fail_fast=True)] | None = None
    max_tokens: int | None = Field(None, gt=0, le=MAX_TOKENS)
    max_completion_tokens: int | None = Field(None, gt=0, le=MAX_TOKENS)
    n: Literal[1] | None = None
    tools: None = None

    def chat(self, occasion: uuid.UUID) -> Chat:
        options = {name: getattr(self, name) for name in OPTIONS if getattr(self, name) is not None}
        # A worker that begins anew in place of a dead one has to choose the same words.
        options.setdefault("seed", occasion.int % 2**31)
        if isinstance(self.stop, str):
            options["stop"] = [self.stop]
        if most := self.max_completion_tokens or self.max_tokens:
            options["num_predict"] = most
        return Chat(messages=tuple(said.message() for said in self.messages), options=options, stream=self.stream)


def error_of(problem: Problem) -> dict[str, Any]:
    kind = "invalid_request_error" if problem.status < 500 else "server_error"
    return {"error": {"message": problem.detail, "type": kind, "param": None, "code": problem.more.get("code")}}


def refusal(problem: Problem) -> Response:
    """A client that meets 408, 409, 429 or a status from 500 on asks again by itself, and without a key each time it is a new task."""
    status = HTTPStatus.TOO_MANY_REQUESTS if isinstance(problem, Busy) else problem.status
    if status == HTTPStatus.UNPROCESSABLE_ENTITY:
        status = HTTPStatus.BAD_REQUEST
    not_taken = status in (HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.TOO_MANY_REQUESTS)
    headers = {"Retry-After": "1"} if not_taken else {"X-Should-Retry": "false"}
    return JSONResponse(error_of(problem), int(status), headers)


def repetition_headers(request: Request) -> dict[str, str]:
    """The headers by which a repeated request finds its task."""
    return {name: header_of(request, name) or "" for name in (KEY, LAST_EVENT)}


def whose(request: Request) -> dict[str, Any]:
    """The tenant and the agent that a task is for. The API itself knows neither."""
    caller, tenant, agent = caller_of(request), header_of(request, TENANT), header_of(request, AGENT)
    if tenant is not None and not re.fullmatch("[0-9]{1,10}", tenant):
        raise Problem(HTTPStatus.BAD_REQUEST, f"the header {TENANT} must be a number from 1 to {LARGEST_TENANT}")
    tenant_id = caller.usual_tenant if tenant is None else int(tenant)
    caller.require(tenant_id)
    return {"tenant_id": tenant_id, "agent_id": "chat" if agent is None else agent}


def known_model(name: str) -> None:
    if name != MODEL:
        said = f"the model '{quoted(name)}' does not exist. GET /v1/models lists the available models"
        raise Problem(HTTPStatus.NOT_FOUND, said, code="model_not_found")


def answered(outcome: Outcome, seconds: float) -> Answer:
    """The answer, if it is one."""
    if outcome.answer is None:
        raise Problem(HTTPStatus.GATEWAY_TIMEOUT, f"the model did not finish within {seconds:g} s")
    if outcome.answer["status"] == "failed":
        raise Problem(failure_status(outcome.answer), str(outcome.answer.get("reason", "")))
    return outcome.answer


def completion(task_id: str, model: str, answer: Answer) -> dict[str, Any]:
    message = {"role": "assistant", "content": answer["output"]}
    return {
        "id": f"chatcmpl-{task_id}",
        "object": "chat.completion",
        "created": int(answer["answered_at"]),
        "model": model,
        "choices": [{"index": 0, "message": message, "finish_reason": answer["finish_reason"], "logprobs": None}],
        "usage": answer["usage"],
    }


def event(data: dict[str, Any]) -> str:
    return f"data: {json.dumps(data)}\n\n"


async def events(
    service: Service, task: ChatRequest, wanted: ChatBody, place: Place, seconds: float
) -> AsyncIterator[str]:
    """From that place on. An answer that can't be finished ends with an error, never as if it were whole."""
    task_id, reader = str(task.task_id), Reader(place)
    head = {"id": f"chatcmpl-{task_id}", "object": "chat.completion.chunk", "created": int(time.time())}
    head["model"] = wanted.model

    def chunk(delta: dict[str, str], reason: str | None = None) -> str:
        # Not as the event's own `id:`, which OpenAI's client doesn't give to its caller.
        choice = {"index": 0, "delta": delta, "finish_reason": reason, "logprobs": None}
        return event({**head, "event_id": str(reader.place), "choices": [choice]})

    yield chunk({"role": "assistant", "content": ""})
    said_at, whole = time.monotonic(), None
    try:
        async for found in service.follow(task_id, task, seconds):
            if not isinstance(found, str):
                whole = found
            elif text := reader.unread(found):
                yield chunk({"content": text})
                said_at = time.monotonic()
            elif time.monotonic() - said_at > COMMENT_SECONDS:
                yield ": wait\n\n"
                said_at = time.monotonic()
        answer = answered(outcome_of(task_id, task, whole), seconds)
        reader.require_same()
    except Diverged as error:
        yield event(error_of(Problem(HTTPStatus.BAD_GATEWAY, str(error), code="answer_changed")))
    except Problem as problem:
        yield event(error_of(problem))
    else:
        yield chunk({}, answer["finish_reason"])
        if wanted.stream_options.include_usage:
            yield event({**head, "event_id": str(reader.place), "choices": [], "usage": answer["usage"]})
        yield "data: [DONE]\n\n"


def add_openai(app: FastAPI, settings: AgentSettings, service: Service) -> None:
    @app.get("/v1/models", summary="List models")
    async def get_models() -> Response:
        """The only model is `default`, which stands for the model that the workers are configured with."""
        model = {"id": MODEL, "object": "model", "created": 0, "owned_by": "platform"}
        return JSONResponse({"object": "list", "data": [model]})

    @app.post("/v1/chat/completions", summary="Create a chat completion")
    async def post_chat(request: Request) -> Response:
        """Compatible with the OpenAI API. With `stream`, the response is a stream of server-sent events."""
        try:
            wanted = parsed(await body_of(request, settings), ChatBody, settings)
            repetition = repetition_headers(request)
            place = Place.of(repetition)
            occasion = place.occasion if place else occasion_of(repetition, edge_request_id(request))
            chat = wanted.chat(occasion)
            if not (prompt := chat.messages[-1].content):
                raise invalid((("messages", len(chat.messages) - 1, "content"), "The last message should not be empty"))
            task = validated({**whose(request), "prompt": prompt, "chat": chat}, ChatRequest)
            known_model(wanted.model)
            task = identified(task, occasion)
            first = Place.first(occasion, task)
            if place and place.task != first.task:
                raise Problem(
                    HTTPStatus.BAD_REQUEST, f"{LAST_EVENT} belongs to a different request. Resend the original request"
                )
            if wanted.stream:
                if not (place and service.keeps_tasks):
                    await take(service, task)
                text = events(service, task, wanted, place or first, settings.chat_seconds)
                headers = {"Cache-Control": "no-cache", "X-Accel-Buffering": "no"}
                return StreamingResponse(text, media_type="text/event-stream", headers=headers)
            outcome = await submit(service, task, settings.chat_seconds)
            answer = answered(outcome, settings.chat_seconds)
        except Problem as problem:
            return refusal(problem)
        return JSONResponse(completion(outcome.task_id, wanted.model, answer))
