"""Errors in OpenAI's format."""

from __future__ import annotations

from http import HTTPStatus

from fastapi.responses import JSONResponse, Response

from sutazai_runtime.agent.handling import Busy, Problem

# Envoy retries 502, 503 and 504 unless the response has this header.
NO_GATEWAY_RETRY = {"X-Envoy-Ratelimited": "true"}


class Failed(Problem):
    """The task has failed or timed out, so another agent could not help."""


def refusal(problem: Problem) -> Response:
    """OpenAI's clients retry after 408, 409, 429 and 5xx. Without an idempotency key, each retry is a new task."""
    status = HTTPStatus.TOO_MANY_REQUESTS if isinstance(problem, Busy) else problem.status
    if status == HTTPStatus.UNPROCESSABLE_ENTITY:
        status = HTTPStatus.BAD_REQUEST
    not_taken = status in (HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.TOO_MANY_REQUESTS)
    headers = {"Retry-After": "1"} if not_taken else {"X-Should-Retry": "false"}
    headers |= NO_GATEWAY_RETRY if isinstance(problem, Failed) else {}
    return JSONResponse({"error": problem.openai_error()}, int(status), headers)
