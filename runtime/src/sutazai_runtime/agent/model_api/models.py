"""/v1/models, and the model that a request names."""

from __future__ import annotations

from collections.abc import Sequence
from http import HTTPStatus
from typing import Literal, NotRequired

from fastapi import FastAPI
from fastapi.responses import JSONResponse, Response
from typing_extensions import TypedDict

from sutazai_runtime.agent.callers import current_consumer
from sutazai_runtime.agent.consumers import Consumers
from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.errors import refusal
from sutazai_runtime.agent.parsing import quoted
from sutazai_runtime.agent.settings import DEFAULT_MODEL, Kind, ServedModel, default_model
from sutazai_runtime.schemas.messages import untagged


class Model(TypedDict):
    id: str
    object: Literal["model"]
    created: int
    owned_by: str
    context_length: NotRequired[int]


class ModelList(TypedDict):
    object: Literal["list"]
    data: list[Model]


def not_found(name: str) -> Problem:
    detail = f"the model '{quoted(name)}' does not exist. GET /v1/models lists the available models"
    return Problem(HTTPStatus.NOT_FOUND, detail, code="model_not_found", param="model")


def models_named(models: Sequence[ServedModel], name: str) -> list[ServedModel]:
    """Also accepts the other spellings that Ollama does."""
    exact = [model for model in models if name in model.names]
    return exact or [model for model in models if untagged(name) in map(untagged, model.names)]


def model_for(models: Sequence[ServedModel], name: str, kind: Kind) -> ServedModel:
    if untagged(name) == DEFAULT_MODEL:
        return default_model(models, kind)
    named = models_named(models, name)
    if found := next((model for model in named if model.kind == kind), None):
        return found
    if named:
        raise Problem(HTTPStatus.BAD_REQUEST, f"the model '{name}' is no {kind} model", param="model")
    raise not_found(name)


def task_model(requested: str, model: ServedModel) -> str:
    """The name that a task carries. If it is empty, the worker uses its configured model."""
    return "" if untagged(requested) == DEFAULT_MODEL else model.name


def add_models(app: FastAPI, models: Sequence[ServedModel], consumers: Consumers) -> None:
    by_name = {DEFAULT_MODEL: model_for(models, DEFAULT_MODEL, "chat")}
    by_name |= {name: model for model in models for name in model.names if name != DEFAULT_MODEL}
    listed = {name: Model(id=name, object="model", created=0, owned_by="platform") for name in by_name}
    for name, model in by_name.items():
        if model.context_length:
            listed[name]["context_length"] = model.context_length

    def visible() -> dict[str, Model]:
        return {name: each for name, each in listed.items() if consumers.may_use(current_consumer(), by_name[name])}

    @app.get("/v1/models", summary="List models", response_model=ModelList)
    async def get_models() -> Response:
        """Lists each name and alias that the caller can use. `default` stands for the workers' configured model."""
        return JSONResponse(ModelList(object="list", data=list(visible().values())))

    @app.get("/v1/models/{model:path}", summary="Get a model", response_model=Model)
    async def get_model(model: str) -> Response:
        """Returns one entry of the list."""
        found = visible().get(model) or visible().get(model.removesuffix(":latest"))
        return JSONResponse(found) if found else refusal(not_found(model))
