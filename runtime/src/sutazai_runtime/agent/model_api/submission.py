"""The steps that every model request takes, from its headers to its result."""

from __future__ import annotations

import re
from http import HTTPStatus
from typing import Any

from fastapi import Request

from sutazai_runtime.agent.callers import caller_of
from sutazai_runtime.agent.handling import Outcome, Problem, failure_status
from sutazai_runtime.agent.idempotency import KEY, LAST_EVENT
from sutazai_runtime.agent.parsing import header_of
from sutazai_runtime.agent.service import Answer
from sutazai_runtime.schemas.task import LARGEST_TENANT

TENANT, AGENT = "x-tenant-id", "x-agent-id"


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


def answered(outcome: Outcome, seconds: float) -> Answer:
    """The answer, if it is one."""
    if outcome.answer is None:
        raise Problem(HTTPStatus.GATEWAY_TIMEOUT, f"the model did not finish within {seconds:g} s")
    if outcome.answer["status"] == "failed":
        raise Problem(failure_status(outcome.answer), str(outcome.answer.get("reason", "")))
    return outcome.answer
