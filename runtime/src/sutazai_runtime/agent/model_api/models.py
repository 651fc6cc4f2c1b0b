"""/v1/models, and the model that a request names."""

from __future__ import annotations

from collections.abc import Sequence
from http import HTTPStatus
from typing import Literal, NotRequired

from fastapi import FastAPI
from fastapi.responses import JSONResponse, Response
from typing_extensions import TypedDict

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.errors import refusal
from sutazai_runtime.agent.model_api.fields import DEFAULT_MODEL
from sutazai_runtime.agent.parsing import quoted
from sutazai_runtime.agent.settings import ServedModel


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


def model_for(models: Sequence[ServedModel], name: str, kind: Literal["chat", "embedding"]) -> ServedModel:
    """`default` names one model of each kind. It is valid without an entry, because only the workers need to know its name."""
    named = [model for model in models if name in model.names]
    if found := next((model for model in named if model.kind == kind), None):
        return found
    if name == DEFAULT_MODEL:
        return ServedModel(name=DEFAULT_MODEL, kind=kind)
    if named:
        raise Problem(HTTPStatus.BAD_REQUEST, f"the model '{name}' is no {kind} model", param="model")
    raise not_found(name)


def add_models(app: FastAPI, models: Sequence[ServedModel]) -> None:
    by_name = {DEFAULT_MODEL: model_for(models, DEFAULT_MODEL, "chat")}
    by_name |= {name: model for model in models for name in model.names if name != DEFAULT_MODEL}
    listed = {name: Model(id=name, object="model", created=0, owned_by="platform") for name in by_name}
    for name, model in by_name.items():
        if model.context_length:
            listed[name]["context_length"] = model.context_length

    @app.get("/v1/models", summary="List models", response_model=ModelList)
    async def get_models() -> Response:
        """Lists each name and alias that a request can use. `default` stands for the workers' configured model."""
        return JSONResponse(ModelList(object="list", data=list(listed.values())))

    @app.get("/v1/models/{model:path}", summary="Get a model", response_model=Model)
    async def get_model(model: str) -> Response:
        """Returns one entry of the list."""
        return JSONResponse(listed[model]) if model in listed else refusal(not_found(model))
