"""/v1/embeddings."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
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
from sutazai_runtime.agent.model_api.models import model_for
from sutazai_runtime.agent.model_api.submission import answered, repetition_headers, whose
from sutazai_runtime.agent.parsing import edge_request_id, parsed, validated
from sutazai_runtime.agent.service import Answer, Service
from sutazai_runtime.agent.settings import DEFAULT_MODEL, AgentSettings
from sutazai_runtime.schemas.embedding import EmbeddingRequest, UnkeyedEmbeddingRequest, unpacked

VECTORS_PER_CHUNK = 16
MAX_DIMENSIONS = 65_536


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


async def chunks(wanted: EmbeddingBody, answer: Answer, model: str) -> AsyncIterator[bytes]:
    """The response, a few vectors at a time: as Python floats and as text, a vector takes ten times its stored size."""
    vectors = answer["vectors"]
    yield b'{"object":"list","data":['
    for start in range(0, len(vectors), VECTORS_PER_CHUNK):
        items = [
            {
                "object": "embedding",
                "index": index,
                "embedding": vector if wanted.encoding_format == "base64" else unpacked(vector),
            }
            for index, vector in enumerate(vectors[start : start + VECTORS_PER_CHUNK], start)
        ]
        yield (b"," if start else b"") + to_json(items, inf_nan_mode="null")[1:-1]
        # Sending does not yield to other requests while the client keeps up.
        await asyncio.sleep(0)
    usage = {"prompt_tokens": answer["tokens"], "total_tokens": answer["tokens"]}
    yield b'],"model":%b,"usage":%b}' % (to_json(model), to_json(usage))


def add_embeddings(app: FastAPI, settings: AgentSettings, service: Service) -> None:
    @app.post("/v1/embeddings", summary="Create embeddings", response_model=EmbeddingList)
    async def post_embeddings(request: Request) -> Response:
        """Returns one vector for each input text. Compatible with the OpenAI API."""
        try:
            wanted = parsed(await body_of(request, settings), EmbeddingBody, settings)
            model = model_for(settings.models, wanted.model, "embedding")
            fields = {"prompt": wanted.input[0], "texts": wanted.input, "dimensions": wanted.dimensions or 0}
            name = "" if wanted.model == DEFAULT_MODEL else model.name
            headers = repetition_headers(request)
            kind = EmbeddingRequest if headers[KEY] else UnkeyedEmbeddingRequest
            task = validated({**whose(request), **fields, "model": name}, kind)
            task = identified(task, occasion_of(headers, edge_request_id(request)))
            result = await service.wait(await take(service, task), task.tenant_id, settings.chat_seconds)
            answer = await answered(service, task, result, settings.chat_seconds)
            if "vectors" not in answer:
                raise Problem(HTTPStatus.CONFLICT, "the task ID is already used by a different request")
        except Problem as problem:
            return refusal(problem)
        if not headers[KEY]:
            service.discard(str(task.task_id), task.tenant_id)
        return StreamingResponse(chunks(wanted, answer, model.name), media_type="application/json")
