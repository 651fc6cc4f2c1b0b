"""Errors in OpenAI's, Anthropic's and Ollama's formats."""

from __future__ import annotations

from collections.abc import Callable
from http import HTTPStatus
from typing import Any

from fastapi.responses import JSONResponse, Response

from sutazai_runtime.agent.handling import Busy, Problem

# Envoy retries 502, 503 and 504 unless the response has this header.
NO_GATEWAY_RETRY = {"X-Envoy-Ratelimited": "true"}
ANTHROPIC_TYPES = {
    403: "permission_error",
    404: "not_found_error",
    413: "request_too_large",
    429: "rate_limit_error",
    503: "overloaded_error",
    504: "timeout_error",
}


class Failed(Problem):
    """The task has failed or timed out, so another agent could not help."""


def _status_of(problem: Problem) -> HTTPStatus:
    if isinstance(problem, Busy):
        return HTTPStatus.TOO_MANY_REQUESTS
    return HTTPStatus.BAD_REQUEST if problem.status == HTTPStatus.UNPROCESSABLE_ENTITY else problem.status


def openai_error(problem: Problem) -> dict[str, Any]:
    return {"error": problem.openai_error()}


def anthropic_error(problem: Problem) -> dict[str, Any]:
    status = _status_of(problem)
    kind = ANTHROPIC_TYPES.get(status, "invalid_request_error" if status < 500 else "api_error")
    return {"type": "error", "error": {**problem.openai_error(), "type": kind}}


def ollama_error(problem: Problem) -> dict[str, Any]:
    return {"error": problem.detail}


def client_fields(problem: Problem, path: str) -> dict[str, Any]:
    """The fields that the path's clients expect in an error from outside its route."""
    if path.startswith("/v1/ollama/api/"):
        return ollama_error(problem)
    return anthropic_error(problem) if path.removeprefix("/v1/ollama").startswith("/v1/messages") else {}


def refusal(problem: Problem, body: Callable[[Problem], dict[str, Any]] = openai_error) -> Response:
    """Both makers' clients retry after 408, 409, 429 and 5xx, unless a header forbids it."""
    status = _status_of(problem)
    not_taken = status in (HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.TOO_MANY_REQUESTS)
    headers = {"Retry-After": "1"} if not_taken else {"X-Should-Retry": "false"}
    headers |= NO_GATEWAY_RETRY if isinstance(problem, Failed) else {}
    return JSONResponse(body(problem), int(status), headers)
