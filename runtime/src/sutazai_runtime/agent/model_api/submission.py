"""The steps that every model request takes, from its headers to its result."""

from __future__ import annotations

import re
from http import HTTPStatus
from typing import Any

from fastapi import Request

from sutazai_runtime.agent.callers import caller_of
from sutazai_runtime.agent.handling import Problem, failure_status, outcome_of
from sutazai_runtime.agent.idempotency import KEY, LAST_EVENT
from sutazai_runtime.agent.model_api.errors import Failed
from sutazai_runtime.agent.parsing import header_of
from sutazai_runtime.agent.service import Answer, Service
from sutazai_runtime.core.errors import TEMPORARY
from sutazai_runtime.schemas.task import LARGEST_TENANT, TaskRequest

TENANT, AGENT = "x-tenant-id", "x-agent-id"
RETRY_COUNT = "x-stainless-retry-count"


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


def is_library_retry(request: Request) -> bool:
    """OpenAI's and Anthropic's libraries number their retries, but send no idempotency key."""
    return header_of(request, RETRY_COUNT) not in (None, "0") and not header_of(request, KEY)


async def answered(service: Service, task: TaskRequest, result: Answer | None, seconds: float) -> Answer:
    """The result if it is a success. None means that the deadline has passed."""
    answer = outcome_of(str(task.task_id), task, result).answer
    if answer is None and not await service.is_generating(str(task.task_id), task.tenant_id):
        raise Failed(HTTPStatus.SERVICE_UNAVAILABLE, f"the model was busy or loading for {seconds:g} s. Retry later")
    if answer is None:
        raise Failed(HTTPStatus.GATEWAY_TIMEOUT, f"the model did not respond or finish within {seconds:g} s")
    if answer["status"] != "failed":
        return answer
    reason = str(answer.get("reason", ""))
    if reason.startswith(("SoftTimeLimitExceeded", "TimeLimitExceeded")):
        raise Failed(HTTPStatus.GATEWAY_TIMEOUT, "the model did not finish within the workers' time limit")
    raise Failed(HTTPStatus.SERVICE_UNAVAILABLE if answer.get(TEMPORARY) else failure_status(answer), reason)
