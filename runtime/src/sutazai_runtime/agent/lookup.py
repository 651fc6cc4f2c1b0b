"""Finds a task by its ID among a caller's tenants, for HTTP and gRPC."""

from __future__ import annotations

import logging
from collections.abc import Awaitable, Callable, Mapping
from http import HTTPStatus

from sutazai_runtime.agent.callers import Caller
from sutazai_runtime.agent.handling import Outcome, Problem, parsed_id
from sutazai_runtime.agent.service import Answer, Service
from sutazai_runtime.clients.history.database import Away
from sutazai_runtime.schemas.task import LARGEST_TENANT

Permitted = Callable[[int], bool]
#: Returns the history's results for a task ID by tenant, for the permitted tenants only.
FindInHistory = Callable[[str, Permitted], Awaitable[Mapping[int, Answer]]]

log = logging.getLogger(__name__)


async def find(
    service: Service, task_id: str, caller: Caller, tenant: int | None = None, history: FindInHistory | None = None
) -> Outcome:
    """The result of a task. Another tenant's task is reported like an unknown one, as pending."""
    task_id = parsed_id(task_id)
    if tenant is None and caller.tenants == ((caller.usual_tenant, caller.usual_tenant),):
        tenant = caller.usual_tenant
    if tenant is not None:
        if not 1 <= tenant <= LARGEST_TENANT:
            raise Problem(HTTPStatus.UNPROCESSABLE_ENTITY, f"tenant_id must be between 1 and {LARGEST_TENANT}")
        caller.require(tenant)
    found = await stored(service, task_id, tenant, caller.may)
    if history and not found:
        try:
            found = dict(await history(task_id, caller.may if tenant is None else lambda each: each == tenant))
        except Away as error:
            log.warning("cannot read task results from the history: %s", error)
            detail = "Redis has no result for this task, and the history database is unavailable. Retry later"
            raise Problem(HTTPStatus.SERVICE_UNAVAILABLE, detail, task_id=task_id) from error
    if len(found) > 1:
        raise Problem(HTTPStatus.CONFLICT, "several tenants have a task with this ID. Add tenant_id", task_id=task_id)
    if not found:
        return Outcome(task_id, None, tenant)
    owner, answer = found.popitem()
    caller.require(owner)  # records the tenant for the audit line
    return Outcome(task_id, answer, owner)


async def stored(service: Service, task_id: str, tenant: int | None, may: Permitted) -> dict[int, Answer]:
    """The results by tenant. Two are enough to know that the ID is ambiguous."""
    found: dict[int, Answer] = {}
    try:
        for each in filter(may, await service.tenants(task_id) if tenant is None else {tenant}):
            if (answer := await service.find(task_id, each)) is not None:
                found[each] = answer
            if len(found) > 1:
                break
    # redis-py raises several unrelated exception types. Their text can name a server's address.
    except Exception as error:
        log.warning("cannot read task results from Redis: %r", error)
        raise Problem(
            HTTPStatus.SERVICE_UNAVAILABLE, "cannot read task results from Redis. Retry later", task_id=task_id
        ) from error
    return found
