"""Erases rows from the history, and looks up what identifies a task's data in the other stores."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, LiteralString

from sutazai_runtime.clients.history import conversations, queries
from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.core.settings import HistorySettings
from sutazai_runtime.schemas.erasure import Scope

STATEMENT_SECONDS = 60
DELETED_AT_ONCE = 2_000
IN_SCOPE: LiteralString = "tenant_id = %s AND agent_id = coalesce(%s, agent_id) AND id = coalesce(%s::uuid, id)"


class Rows:
    def __init__(self, settings: HistorySettings) -> None:
        self._database = Database(settings, STATEMENT_SECONDS)

    def agents(self, tenant: int, task_ids: Sequence[str]) -> Mapping[str, str]:
        return queries.agents_of(self._database, tenant, task_ids)

    def result(self, tenant: int, task_id: str) -> Mapping[str, Any] | None:
        """With its `agent`, which results of version 0.1.0 lack."""
        answer = queries.answer_of(self._database, tenant, task_id)
        return answer and {**answer, "agent": self.agents(tenant, [task_id]).get(task_id)}

    def erase(self, scope: Scope) -> int:
        """Returns the number of deleted rows. The history writer checks the rows that are inserted from now on."""
        tenant, deleted = scope.tenant_id, 0
        newest = queries.newest(self._database, tenant)
        while found := queries.some(self._database, tenant, scope.agent_id, scope.task, DELETED_AT_ONCE, newest):
            queries.delete(self._database, tenant, found)
            deleted += len(found)
        conversations.release_orphans(self._database, IN_SCOPE, tenant, scope.agent_id, scope.task)
        return deleted

    def close(self) -> None:
        self._database.close()
