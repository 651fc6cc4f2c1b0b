"""Finds the result of a repeated task in the history, after the budget for results has removed it from Redis."""

from __future__ import annotations

import contextlib
import time
from typing import Any

from sutazai_runtime.clients.erasure.marks import Dated, erased
from sutazai_runtime.clients.erasure.results import UUID
from sutazai_runtime.clients.state import State, ttl_of
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.core.errors import Unavailable
from sutazai_runtime.core.settings import HistorySettings
from sutazai_runtime.schemas.history import SUBMITTED_AT

STATEMENT_SECONDS = 10
# A result names its owner at the end, where an erasure looks for it. PostgreSQL does not keep the order of keys.
OWNER = ("tenant", "agent")


def recorded_result(state: State, keys: TaskKeys) -> dict[str, Any] | None:
    """None if the history has no whole result. Raises Unavailable, because the task must not run twice."""
    settings = HistorySettings.load()
    if not settings.nodes or keys.tenant is None or not UUID.fullmatch(keys.task_id):
        return None
    # psycopg is an optional dependency.
    from sutazai_runtime.clients.history import queries
    from sutazai_runtime.clients.history.database import Away, Database

    try:
        with contextlib.closing(Database(settings, STATEMENT_SECONDS)) as database:
            result = queries.answer_of(database, keys.tenant, keys.task_id)
    except Away as error:
        raise Unavailable(f"the history database is unavailable: {error}") from error
    # A row that is older than a result's lifetime is from an earlier use of the ID.
    if not result or "too_large" in result or time.time() - result["answered_at"] > (ttl_of(keys.answer) or 0):
        return None
    # An erasure deletes the history's rows last.
    if any(erased(state, [Dated(keys.tenant, str(result.get("agent")), keys.task_id, result["answered_at"])])):
        return None
    # With a submission time, the result is not charged again.
    ordered = sorted(result.items(), key=lambda field: field[0] in OWNER)
    return {SUBMITTED_AT: result["answered_at"], **dict(ordered)}
