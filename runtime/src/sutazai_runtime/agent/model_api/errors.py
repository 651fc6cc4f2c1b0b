"""Errors in OpenAI's format."""

from __future__ import annotations

from http import HTTPStatus

from fastapi.responses import JSONResponse, Response

from sutazai_runtime.agent.handling import Busy, Problem


def refusal(problem: Problem) -> Response:
    """OpenAI's clients retry after 408, 409, 429 and 5xx. Without an idempotency key, each retry is a new task."""
    status = HTTPStatus.TOO_MANY_REQUESTS if isinstance(problem, Busy) else problem.status
    if status == HTTPStatus.UNPROCESSABLE_ENTITY:
        status = HTTPStatus.BAD_REQUEST
    not_taken = status in (HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.TOO_MANY_REQUESTS)
    headers = {"Retry-After": "1"} if not_taken else {"X-Should-Retry": "false"}
    return JSONResponse({"error": problem.openai_error()}, int(status), headers)
