"""The routes below /v1/ollama. The applications' store proxy sends them the requests for `ollama:11434`."""

from __future__ import annotations

import hashlib
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable, Collection
from http import HTTPStatus
from typing import Any

from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse, Response, StreamingResponse
from pydantic_core import to_json
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from sutazai_runtime.agent.body import body_of
from sutazai_runtime.agent.callers import current_consumer
from sutazai_runtime.agent.consumers import Consumers
from sutazai_runtime.agent.disconnect import while_connected
from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.embeddings import ANY_KIND, EmbeddingBody, embedded, vectors_as_json
from sutazai_runtime.agent.model_api.errors import ollama_error, refusal
from sutazai_runtime.agent.model_api.generation import Generation
from sutazai_runtime.agent.model_api.models import model_for, models_named
from sutazai_runtime.agent.model_api.ollama.bodies import (
    NamedBody,
    OllamaChatBody,
    OllamaEmbedBody,
    OllamaEmbeddingsBody,
    OllamaGenerateBody,
)
from sutazai_runtime.agent.model_api.ollama.formats import OllamaChatFormat, OllamaFormat, OllamaGenerateFormat, line
from sutazai_runtime.agent.model_api.submission import whose
from sutazai_runtime.agent.parsing import parsed, quoted, validated
from sutazai_runtime.agent.service import Answer, Service
from sutazai_runtime.agent.settings import DEFAULT_MODEL, AgentSettings, Kind, ServedModel
from sutazai_runtime.schemas.embedding import unpacked
from sutazai_runtime.schemas.messages import untagged

PREFIX = "/v1/ollama"
# The agent does not read the model's file. LlamaIndex and others look for a key that ends with `context_length`.
FAMILY = "platform"
DETAILS = {"format": "", "family": FAMILY, "families": [FAMILY], "parameter_size": "", "quantization_level": ""}
MODIFIED_AT = "1970-01-01T00:00:00Z"
NO_VECTORS: Answer = {"vectors": [], "tokens": 0}
Handler = Callable[[Request, Any], Awaitable[Response]]


class OllamaPaths:
    """ASGI middleware. Like Ollama, it also serves OpenAI's and Anthropic's routes, and reports a failed task with 500.

    The store proxy retries 502 and 504, which Fabio returns for an agent that is down.
    """

    def __init__(self, app: ASGIApp, shared_paths: Collection[str]) -> None:
        self.app, self._shared_paths = app, shared_paths

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if not scope.get("path", "").startswith(f"{PREFIX}/"):
            await self.app(scope, receive, send)
            return

        async def with_status(message: Message) -> None:
            is_failure = message.get("status") in (HTTPStatus.BAD_GATEWAY, HTTPStatus.GATEWAY_TIMEOUT)
            await send({**message, "status": 500} if is_failure else message)

        rest = scope["path"].removeprefix(PREFIX)
        is_shared = rest in self._shared_paths or f"{rest}/".startswith("/v1/models/")
        await self.app({**scope, "path": rest, ANY_KIND: True} if is_shared else scope, receive, with_status)


def _listed(name: str, model: ServedModel) -> dict[str, Any]:
    tagged, digest = name if ":" in name else f"{name}:latest", hashlib.sha256(model.name.encode()).hexdigest()
    return {
        "name": tagged,
        "model": tagged,
        "modified_at": MODIFIED_AT,
        "size": 0,
        "digest": digest,
        "details": DETAILS,
    }


def _shown(model: ServedModel) -> dict[str, Any]:
    capabilities = ["completion", "tools"] if model.kind == "chat" else ["embedding"]
    context = {f"{FAMILY}.context_length": model.context_length} if model.context_length else {}
    return {
        **dict.fromkeys(("modelfile", "parameters", "template"), ""),
        "modified_at": MODIFIED_AT,
        "details": DETAILS,
        "model_info": {"general.architecture": FAMILY, **context},
        "capabilities": capabilities + (["vision"] if model.images else []),
    }


def add_ollama(
    app: FastAPI, settings: AgentSettings, service: Service, consumers: Consumers, shared_paths: Collection[str]
) -> None:
    app.add_middleware(OllamaPaths, shared_paths=shared_paths)

    def allowed(request: Request, name: str, kind: Kind) -> ServedModel:
        """`kind` only chooses among default models: Ollama also computes embeddings with a chat model."""
        whose(request)
        is_default = untagged(name) == DEFAULT_MODEL
        found = [model_for(settings.models, name, kind)] if is_default else models_named(settings.models, name)
        if not found:
            detail = f"model '{quoted(name)}' not found. Add it, or an alias, to ollama_models in the inventory"
            raise Problem(HTTPStatus.NOT_FOUND, detail)
        consumers.require(current_consumer(), found[0])
        return found[0]

    def post(name: str, kind: type[NamedBody]) -> Callable[[Handler], Handler]:
        def register(handler: Handler) -> Handler:
            @app.post(f"{PREFIX}/api/{name}", include_in_schema=False)
            async def respond(request: Request) -> Response:
                try:
                    return await handler(request, parsed(await body_of(request, settings), kind, settings))
                except Problem as problem:
                    return refusal(problem, ollama_error)

            return handler

        return register

    async def generate(
        request: Request, body: OllamaChatBody | OllamaGenerateBody, output: type[OllamaFormat]
    ) -> Response:
        allowed(request, body.model, "chat")
        if not (chat := body.chat()):
            return Response(line(output(body.model, chat, uuid.uuid4()).loaded()), media_type="application/json")
        generation = await Generation.of(request, body, chat, settings, service)
        return await while_connected(request, generation.respond(service, output(body.model, chat, generation.task_id)))

    async def embed(
        request: Request, name: str, texts: list[str], dimensions: int = 0, unscaled: bool = False
    ) -> Answer:
        model = allowed(request, name, "embedding")
        if not texts:
            return NO_VECTORS
        # Ollama accepts an empty text in a list, but a task does not.
        fields = {"model": name, "input": [text or " " for text in texts], "dimensions": dimensions or None}
        return await embedded(request, validated(fields, EmbeddingBody), model, settings, service, unscaled)

    @post("chat", OllamaChatBody)
    async def post_chat(request: Request, body: OllamaChatBody) -> Response:
        return await generate(request, body, OllamaChatFormat)

    @post("generate", OllamaGenerateBody)
    async def post_generate(request: Request, body: OllamaGenerateBody) -> Response:
        return await generate(request, body, OllamaGenerateFormat)

    @post("embed", OllamaEmbedBody)
    async def post_embed(request: Request, body: OllamaEmbedBody) -> Response:
        texts = body.input if isinstance(body.input, list) else [body.input] if body.input else []
        answer = await embed(request, body.model, texts, body.dimensions)

        async def chunks() -> AsyncIterator[bytes]:
            yield b'{"model":%b,"prompt_eval_count":%d,"embeddings":[' % (to_json(body.model), answer["tokens"])
            async for chunk in vectors_as_json(answer, lambda _index, vector: unpacked(vector)):
                yield chunk
            yield b"]}"

        return StreamingResponse(chunks(), media_type="application/json")

    @post("embeddings", OllamaEmbeddingsBody)
    async def post_embeddings(request: Request, body: OllamaEmbeddingsBody) -> Response:
        vectors = (await embed(request, body.model, [body.prompt] if body.prompt else [], unscaled=True))["vectors"]
        values = to_json({"embedding": unpacked(vectors[0]) if vectors else []}, inf_nan_mode="null")
        return Response(values, media_type="application/json")

    @post("show", NamedBody)
    async def post_show(request: Request, body: NamedBody) -> Response:
        return JSONResponse(_shown(allowed(request, body.model, "chat")))

    @post("pull", NamedBody)
    async def post_pull(request: Request, body: NamedBody) -> Response:
        """Many clients pull their model at startup. Nothing is downloaded."""
        allowed(request, body.model, "chat")
        return Response(line({"status": "success"}), media_type="application/json")

    @app.get(f"{PREFIX}/api/tags", include_in_schema=False)
    async def get_tags() -> Response:
        visible = [model for model in settings.models if consumers.may_use(current_consumer(), model)]
        names = [(name, model) for model in visible for name in model.names if name != DEFAULT_MODEL]
        return JSONResponse({"models": [_listed(*each) for each in names]})
