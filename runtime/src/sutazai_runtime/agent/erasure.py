"""POST /v1/erasures. A worker runs the erasure, because agents have no access to the memory and the dead letters."""

from __future__ import annotations

import uuid
from http import HTTPStatus

from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse, Response

from sutazai_runtime.agent.body import body_of
from sutazai_runtime.agent.callers import caller_of
from sutazai_runtime.agent.handling import Outcome, Problem
from sutazai_runtime.agent.parsing import invalid, parsed
from sutazai_runtime.agent.service import NotTaken, Service
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.schemas.erasure import ERASE, Scope

PATH = "/v1/erasures"


def add_erasure(app: FastAPI, settings: AgentSettings, service: Service) -> None:
    @app.post(PATH, summary="Erase a tenant, an agent or a task")
    async def post_erasure(request: Request) -> Response:
        """Removes the text from Redis, the history, the agents' memory and the dead letters. Only `complete: true` confirms the erasure."""
        scope = parsed(await body_of(request, settings), Scope, settings)
        caller_of(request).require(scope.tenant_id)
        if request.url.query:
            # Ignoring ?agent_id= would erase the whole tenant.
            raise invalid((("query",), "This endpoint takes no query parameters. Put the scope into the body"))
        if not service.keeps_tasks:
            raise Problem(HTTPStatus.NOT_IMPLEMENTED, "erasures need workers, but SUTAZAI_AGENT_EXECUTION is local")
        task_id = str(uuid.uuid4())
        try:
            await service.send(ERASE, scope.tenant_id, task_id, scope.model_dump(mode="json", exclude_none=True))
        except NotTaken as error:
            raise Problem(HTTPStatus.SERVICE_UNAVAILABLE, f"{error}. Retry later", complete=False) from error
        report = await service.wait(task_id, scope.tenant_id, settings.wait_seconds)
        body = Outcome(task_id, report).body()
        if report is None:
            url = Outcome(task_id, tenant=scope.tenant_id).url
            return JSONResponse({**body, "complete": False, "url": url}, HTTPStatus.ACCEPTED, {"Location": url})
        if not report.get("complete"):
            detail = f"the erasure is incomplete: {report.get('reason')}"
            raise Problem(HTTPStatus.SERVICE_UNAVAILABLE, detail, complete=False, stores=report.get("stores", {}))
        return JSONResponse(body)
