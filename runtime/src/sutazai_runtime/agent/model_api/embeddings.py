"""/v1/embeddings."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable
from http import HTTPStatus
from typing import Annotated, Any, ClassVar, Literal

from fastapi import FastAPI, Request
from fastapi.responses import Response, StreamingResponse
from pydantic import Field, field_validator
from pydantic_core import to_json
from typing_extensions import TypedDict

from sutazai_runtime.agent.body import body_of
from sutazai_runtime.agent.handling import Problem, take
from sutazai_runtime.agent.idempotency import KEY, identified, occasion_of
from sutazai_runtime.agent.model_api.errors import refusal
from sutazai_runtime.agent.model_api.fields import Body
from sutazai_runtime.agent.model_api.models import model_for, models_named, task_model
from sutazai_runtime.agent.model_api.submission import answered, repetition_headers, whose
from sutazai_runtime.agent.parsing import edge_request_id, parsed, validated
from sutazai_runtime.agent.service import Answer, Service
from sutazai_runtime.agent.settings import DEFAULT_MODEL, AgentSettings, ServedModel
from sutazai_runtime.schemas.embedding import EmbeddingRequest, UnkeyedEmbeddingRequest, unpacked

VECTORS_PER_CHUNK = 16
MAX_DIMENSIONS = 65_536
# Set in the ASGI scope for Ollama's clients, which can get embeddings from any model.
ANY_KIND = "sutazai.any_kind"


class Embedding(TypedDict):
    object: Literal["embedding"]
    index: int
    embedding: list[float] | str


class EmbeddingList(TypedDict):
    object: Literal["list"]
    data: list[Embedding]
    model: str
    usage: dict[str, int]


class EmbeddingBody(Body):
    """An OpenAI-compatible embedding request."""

    HARMLESS: ClassVar[tuple[str, ...]] = ("user",)

    input: tuple[Annotated[str, Field(min_length=1)], ...] = Field(
        min_length=1, fail_fast=True, description="A text or a list of texts"
    )
    model: str = DEFAULT_MODEL
    encoding_format: Literal["float", "base64"] = "float"
    dimensions: int | None = Field(None, gt=0, le=MAX_DIMENSIONS)

    @field_validator("input", mode="before", json_schema_input_type=str | list[str])
    @classmethod
    def texts(cls, value: Any) -> Any:
        if isinstance(value, str):
            return (value,)
        if isinstance(value, list) and value and not isinstance(value[0], str):
            raise ValueError("send text, not token IDs (with LangChain, set check_embedding_ctx_length=False)")
        return value


async def vectors_as_json(answer: Answer, item: Callable[[int, str], Any]) -> AsyncIterator[bytes]:
    """The items of a list, a few at a time: as Python floats and as text, a vector takes ten times its stored size."""
    vectors = answer["vectors"]
    for start in range(0, len(vectors), VECTORS_PER_CHUNK):
        items = [item(*each) for each in enumerate(vectors[start : start + VECTORS_PER_CHUNK], start)]
        yield (b"," if start else b"") + to_json(items, inf_nan_mode="null")[1:-1]
        # Sending does not yield to other requests while the client keeps up.
        await asyncio.sleep(0)


async def chunks(wanted: EmbeddingBody, answer: Answer, model: str) -> AsyncIterator[bytes]:
    def item(index: int, vector: str) -> Embedding:
        values = vector if wanted.encoding_format == "base64" else unpacked(vector)
        return {"object": "embedding", "index": index, "embedding": values}

    yield b'{"object":"list","data":['
    async for chunk in vectors_as_json(answer, item):
        yield chunk
    usage = {"prompt_tokens": answer["tokens"], "total_tokens": answer["tokens"]}
    yield b'],"model":%b,"usage":%b}' % (to_json(model), to_json(usage))


async def embedded(
    request: Request,
    wanted: EmbeddingBody,
    model: ServedModel,
    settings: AgentSettings,
    service: Service,
    unscaled: bool = False,
) -> Answer:
    """The successful result of the request's task. Raises Problem."""
    fields = {
        "prompt": wanted.input[0],
        "texts": wanted.input,
        "dimensions": wanted.dimensions or 0,
        "unscaled": unscaled,
    }
    headers = repetition_headers(request)
    kind = EmbeddingRequest if headers[KEY] else UnkeyedEmbeddingRequest
    task = validated({**whose(request), **fields, "model": task_model(wanted.model, model)}, kind)
    task = identified(task, occasion_of(headers, edge_request_id(request)))
    result = await service.wait(await take(service, task), task.tenant_id, settings.chat_seconds)
    answer = await answered(service, task, result, settings.chat_seconds)
    if "vectors" not in answer:
        raise Problem(HTTPStatus.CONFLICT, "the task ID is already used by a different request")
    if not headers[KEY]:
        service.discard(str(task.task_id), task.tenant_id)
    return answer


def add_embeddings(app: FastAPI, settings: AgentSettings, service: Service) -> None:
    @app.post("/v1/embeddings", summary="Create embeddings", response_model=EmbeddingList)
    async def post_embeddings(request: Request) -> Response:
        """Returns one vector for each input text. Compatible with the OpenAI API."""
        try:
            wanted = parsed(await body_of(request, settings), EmbeddingBody, settings)
            named = models_named(settings.models, wanted.model) if request.scope.get(ANY_KIND) else []
            model = (
                named[0]
                if named and wanted.model != DEFAULT_MODEL
                else model_for(settings.models, wanted.model, "embedding")
            )
            answer = await embedded(request, wanted, model, settings, service)
        except Problem as problem:
            return refusal(problem)
        return StreamingResponse(chunks(wanted, answer, model.name), media_type="application/json")
