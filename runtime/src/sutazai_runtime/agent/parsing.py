"""Turns a request's body, query and headers into validated models. Every limit is checked here, before any work.

Workers do not apply these limits, so a queued task stays valid when an operator lowers a limit.
"""

from __future__ import annotations

import math
import uuid
from collections.abc import Sequence
from http import HTTPStatus
from typing import Any, TypeVar

from pydantic import BaseModel, ValidationError
from starlette.requests import Request

from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.identity import EDGE_REQUEST_ID
from sutazai_runtime.agent.settings import Limits
from sutazai_runtime.schemas.memory import RecallRequest, SearchRequest, StoreRequest

Model = TypeVar("Model", bound=BaseModel)
Location = tuple[str | int, ...]

MAX_ERRORS = 5
# Pydantic quotes an unknown `type` in full.
MAX_MESSAGE_CHARACTERS = 200
MAX_OBJECT_KEYS = 1024
MAX_QUERY_BYTES = 2048
MAX_HEADER_CHARACTERS = 1024
MAX_INTEGER = 2**64 - 1
# An error message quotes at most this much of a name that the client chose.
QUOTED_CHARACTERS = 64
# In a queued message, Kombu would decode such an object as a Python value.
KOMBU_KEYS = {"__type__", "__value__"}
# Only the body's size limits an image.
IMAGE_FIELDS = ("url", "image_url", "data")
# The setting that limits each list, by the list's location without indexes.
LISTS: dict[Location, str] = {
    ("messages",): "max_messages",
    ("messages", "content"): "max_message_parts",
    ("stop",): "max_stop_sequences",
    ("stop_sequences",): "max_stop_sequences",
    ("input",): "max_embedding_inputs",
    ("input", "content"): "max_message_parts",
    ("input", "output"): "max_message_parts",
    ("passages",): "max_passages",
}


def quoted(text: str) -> str:
    """A client's text, made short and safe for an error message."""
    short = text[:QUOTED_CHARACTERS].encode("unicode_escape").decode()
    return short + "..." if len(text) > QUOTED_CHARACTERS else short


def invalid(*errors: tuple[Sequence[str | int], str]) -> Problem:
    """The 422 for these locations and messages."""
    listed = [
        {"field": quoted(".".join(map(str, location))) or "body", "message": message[:MAX_MESSAGE_CHARACTERS]}
        for location, message in errors[:MAX_ERRORS]
    ]
    detail = "; ".join(f"{each['field']}: {each['message']}" for each in listed)
    return Problem(HTTPStatus.UNPROCESSABLE_ENTITY, f"invalid request: {detail}", errors=listed)


def too_deep(limits: Limits) -> Problem:
    return Problem(
        HTTPStatus.BAD_REQUEST, f"the request body is nested deeper than the limit of {limits.max_json_depth} levels"
    )


def validated(value: Any, kind: type[Model]) -> Model:
    """For values whose size is already checked."""
    try:
        return kind.model_validate(value)
    except ValidationError as error:
        found = error.errors(include_url=False, include_context=False, include_input=False)
        raise invalid(*((each["loc"], each["msg"]) for each in found)) from error


def parsed(body: Any, kind: type[Model], limits: Limits) -> Model:
    """A JSON body, or the fields of a gRPC request, as a model."""
    _check(body, (), limits)
    model = validated(body, kind)
    if isinstance(model, StoreRequest):
        _check_passage_ids(model)
    elif isinstance(model, SearchRequest):
        require_at_most(model.limit, limits.max_search_results, "limit")
    elif isinstance(model, RecallRequest):
        require_at_most(model.recall, limits.max_search_results, "recall")
    return model


def parsed_query(request: Request, kind: type[Model]) -> Model:
    if len(request.scope["query_string"]) > MAX_QUERY_BYTES:
        raise Problem(HTTPStatus.REQUEST_URI_TOO_LONG, f"the query is longer than the limit of {MAX_QUERY_BYTES} bytes")
    values: dict[str, str] = {}
    for name, value in request.query_params.multi_items():
        if name in values:
            raise invalid(((name,), "The parameter is given more than once"))
        _check_characters(value, (name,))
        values[name] = value
    return validated(values, kind)


def header_of(request: Request, name: str) -> str | None:
    """A header that may occur only once."""
    values = request.headers.getlist(name)
    if len(values) > 1:
        raise Problem(HTTPStatus.BAD_REQUEST, f"the header {name} is given more than once")
    if values and len(values[0]) > MAX_HEADER_CHARACTERS:
        raise Problem(
            HTTPStatus.BAD_REQUEST, f"the header {name} is longer than the limit of {MAX_HEADER_CHARACTERS} characters"
        )
    return values[0] if values else None


def edge_request_id(request: Request) -> uuid.UUID | None:
    """The load balancer's ID of the request, which stays the same when a gateway retries on another agent."""
    try:
        return uuid.UUID(header_of(request, EDGE_REQUEST_ID) or "")
    except ValueError:
        return None


def require_at_most(number: int, limit: int, field: str) -> None:
    if number > limit:
        raise invalid(((field,), f"Input should be less than or equal to {limit}"))


def _check(value: Any, location: Location, limits: Limits) -> None:
    """Raises for the first value that breaks a limit, also in a field that the model ignores."""
    if isinstance(value, str):
        if not (location and location[-1] in IMAGE_FIELDS or location[-2:-1] == ("images",)):
            _check_length(len(value), limits.max_string_characters, "characters", location)
        _check_characters(value, location)
    elif isinstance(value, float):
        if not math.isfinite(value):
            raise invalid((location, "Input should be a finite number"))
    elif isinstance(value, int):
        if abs(value) > MAX_INTEGER:
            raise invalid((location, "Input should fit into 64 bits"))
    elif value is not None and len(location) >= limits.max_json_depth:
        raise too_deep(limits)
    elif isinstance(value, dict):
        _check_length(len(value), MAX_OBJECT_KEYS, "keys", location)
        if value.keys() == KOMBU_KEYS:
            raise invalid((location, "Input should not have exactly the keys __type__ and __value__"))
        for key, item in value.items():
            _check(key, (*location, key), limits)
            _check(item, (*location, key), limits)
    elif isinstance(value, list):
        if len(location) <= 3 and (setting := LISTS.get(location[::2])):
            _check_length(len(value), getattr(limits, setting), "items", location)
        for index, item in enumerate(value):
            _check(item, (*location, index), limits)


def _check_length(length: int, limit: int, unit: str, location: Location) -> None:
    if length > limit:
        raise invalid((location, f"Input should have at most {limit} {unit}, not {length}"))


def _check_characters(text: str, location: Location) -> None:
    """PostgreSQL cannot store NUL, and UTF-8 cannot encode half of a surrogate pair."""
    position = text.find("\0")
    try:
        if not text.isascii():
            text.encode()
    except UnicodeEncodeError as error:
        position = error.start
    if position >= 0:
        raise invalid((location, f"Input should not contain the character U+{ord(text[position]):04X}"))


def _check_passage_ids(request: StoreRequest) -> None:
    """A text without an ID may repeat, because nothing is lost when it is stored once."""
    first: dict[str, int] = {}
    for index, passage in enumerate(request.passages):
        earlier = first.setdefault(passage.key(), index)
        if earlier != index and (passage.id or request.passages[earlier].id):
            raise invalid((("passages", index, "id"), f"The ID is already used by passages.{earlier}"))
