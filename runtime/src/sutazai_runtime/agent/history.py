"""/v1/history: what a tenant's tasks were and what was answered, page by page or as a whole, and how it is deleted."""

from __future__ import annotations

import asyncio
import json
import logging
import time
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from datetime import UTC
from http import HTTPStatus
from typing import Any, TypeVar
from urllib.parse import urlencode

from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse, Response, StreamingResponse
from pydantic import BaseModel, ConfigDict, Field

from sutazai_runtime.agent.callers import caller_of
from sutazai_runtime.agent.handling import Outcome, Problem
from sutazai_runtime.agent.openapi import query_parameters
from sutazai_runtime.agent.parsing import parsed_query, require_at_most
from sutazai_runtime.agent.settings import Limits
from sutazai_runtime.clients.history.database import Away
from sutazai_runtime.clients.history.queries import NEWEST, Entry
from sutazai_runtime.clients.history.reader import History
from sutazai_runtime.schemas.task import LARGEST_TENANT, NAME

T = TypeVar("T")
PATH = "/v1/history"
EXPORT = f"{PATH}/export"
DEFAULT_PAGE = 100
# An export goes on after a failover of the database, if that takes no longer.
EXPORT_PATIENCE_SECONDS = 45.0
PAUSE_SECONDS = 1.0
DELETED_AT_ONCE = 500
# A request that deletes says after so long that there is more.
DELETE_SECONDS = 20.0
# POST /v1/erasures deletes these too.
NOT_DELETED = ("memory", "dead_letters", "unrecorded_tasks")

log = logging.getLogger(__name__)
ReadPage = Callable[[int], Awaitable[tuple[list[Entry], bool]]]
Forget = Callable[[int, Sequence[str]], Awaitable[None]]


class Whose(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    tenant_id: int = Field(ge=1, le=LARGEST_TENANT, description="The tenant that owns the tasks")
    agent_id: str | None = Field(
        None, min_length=1, max_length=128, pattern=NAME, description="Select only this agent's tasks"
    )


class Page(Whose):
    limit: int = Field(DEFAULT_PAGE, ge=1, description="Maximum number of tasks in the page")
    before: int = Field(
        NEWEST, ge=0, le=NEWEST, description="Pagination cursor, taken from the previous page's `next` link"
    )


class Which(Whose):
    task_id: uuid.UUID | None = Field(None, description="Select only this task")


Query = TypeVar("Query", bound=Whose)


def asked(kind: type[Query], request: Request) -> Query:
    """The validated query, if the caller may use its tenant."""
    query = parsed_query(request, kind)
    caller_of(request).require(query.tenant_id)
    return query


def shown(entry: Entry) -> dict[str, Any]:
    request = {key: value for key, value in entry.data.items() if key != "answer"}
    answer = Outcome(entry.task_id, entry.data["answer"]).body()
    return {"answered_at": entry.answered_at.replace(tzinfo=UTC).timestamp(), **request, **answer}


async def available(asking: Awaitable[T]) -> T:
    try:
        return await asking
    except Away as error:
        log.warning("the history database is unavailable: %s", error)
        raise Problem(HTTPStatus.SERVICE_UNAVAILABLE, "the history database is unavailable. Retry later") from error


def add_history(app: FastAPI, limits: Limits, history: History, forget: Forget) -> None:
    """`forget` makes Redis forget answers, which it would otherwise give for a day."""

    @app.get(PATH, summary="List a tenant's tasks", openapi_extra=query_parameters(Page))
    async def get_history(request: Request) -> Response:
        """Returns completed tasks, newest first. `next` links to the next page, if there is one."""
        page = asked(Page, request)
        if "limit" in page.model_fields_set:
            require_at_most(page.limit, limits.max_history_page_tasks, "limit")
        most = min(page.limit, limits.max_history_page_tasks)
        entries, more = await available(
            history.page(page.tenant_id, page.agent_id, page.before, most, limits.max_history_page_bytes)
        )
        body: dict[str, Any] = {"tasks": [shown(entry) for entry in entries]}
        if more:
            body["next"] = f"{PATH}?{urlencode({**request.query_params, 'before': entries[-1].number})}"
        return JSONResponse(body)

    @app.get(EXPORT, summary="Export a tenant's tasks", openapi_extra=query_parameters(Whose))
    async def export_history(request: Request) -> Response:
        """Streams all completed tasks as JSON Lines, newest first."""
        whose = asked(Whose, request)

        def page(before: int) -> Awaitable[tuple[list[Entry], bool]]:
            most, most_bytes = limits.max_history_page_tasks, limits.max_history_page_bytes
            return history.page(whose.tenant_id, whose.agent_id, before, most, most_bytes)

        first = await available(page(NEWEST))
        headers = {"Content-Disposition": f'attachment; filename="history-{whose.tenant_id}.jsonl"'}
        return StreamingResponse(lines(page, *first), media_type="application/x-ndjson", headers=headers)

    @app.delete(PATH, summary="Delete a tenant's history", openapi_extra=query_parameters(Which))
    async def delete_history(request: Request) -> Response:
        """Deletes rows and their results in Redis. Repeat the request until `complete` is true. POST /v1/erasures covers all stores."""
        which, deleted, until = asked(Which, request), 0, time.monotonic() + DELETE_SECONDS
        task_id = str(which.task_id) if which.task_id else None
        while found := await available(history.some(which.tenant_id, which.agent_id, task_id, DELETED_AT_ONCE)):
            try:
                await forget(which.tenant_id, found)
            # Redis and what is below it. The rows are still there, so the same request does it later.
            except Exception as error:
                log.warning("cannot delete task results from Redis: %r", error)
                raise Problem(
                    HTTPStatus.SERVICE_UNAVAILABLE, "cannot delete task results from Redis. Retry later"
                ) from error
            await available(history.delete(which.tenant_id, found))
            deleted += len(found)
            if time.monotonic() > until:
                break
        return JSONResponse({"deleted": deleted, "complete": not found, "not_deleted": NOT_DELETED})


async def lines(page: ReadPage, entries: list[Entry], more: bool) -> AsyncIterator[str]:
    """When the database is away for too long, the connection ends before the answer does, so that nobody takes a part for all."""
    while True:
        if entries:
            yield "".join(f"{json.dumps(shown(entry))}\n" for entry in entries)
        if not more:
            return
        until = time.monotonic() + EXPORT_PATIENCE_SECONDS
        while True:
            try:
                entries, more = await page(entries[-1].number)
                break
            except Away:
                if time.monotonic() > until:
                    raise
                await asyncio.sleep(PAUSE_SECONDS)
