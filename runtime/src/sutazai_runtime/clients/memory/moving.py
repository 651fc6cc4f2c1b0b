"""Agent memory while it moves from Chroma to PostgreSQL. Each agent is in exactly one of them, and the table `moved` records which.

A write to Chroma holds shared locks in PostgreSQL. sutazai_runtime.memory.move takes them exclusively for its last comparison and the switch.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from sutazai_runtime.clients.memory.database import Connection
from sutazai_runtime.clients.memory.postgresql import PostgresqlMemory
from sutazai_runtime.schemas.erasure import Scope
from sutazai_runtime.schemas.task import Found, MemoryStore

# The first key of the advisory locks. The second is a tenant.
MOVE_LOCK = 1
# No tenant has this ID. Its lock covers all tenants, and its row in `moved` marks the end of the move.
ALL_TENANTS = 0


def is_moved(connection: Connection, tenant_id: int = ALL_TENANTS, agent_id: str = "") -> bool:
    query = "SELECT FROM moved WHERE (tenant_id, agent_id) IN ((%s, %s), (%s, ''))"
    return connection.execute(query, (tenant_id, agent_id, ALL_TENANTS)).rowcount > 0


class MovingMemory:
    def __init__(self, chroma: MemoryStore, postgresql: PostgresqlMemory) -> None:
        self._chroma, self._postgresql, self._database = chroma, postgresql, postgresql.database

    def store(
        self,
        tenant_id: int,
        agent_id: str,
        texts: Mapping[str, str],
        vectors: Sequence[Sequence[float]],
        model: str,
        task_id: str = "",
    ) -> None:
        self._write(tenant_id, agent_id, lambda to: to.store(tenant_id, agent_id, texts, vectors, model, task_id))

    def search(self, tenant_id: int, agent_id: str, vector: Sequence[float], limit: int, model: str) -> list[Found]:
        def moved() -> bool:
            return self._database.read(lambda connection: is_moved(connection, tenant_id, agent_id))

        if not moved():
            found = self._chroma.search(tenant_id, agent_id, vector, limit, model)
            # The move deletes the collection after the switch.
            if not moved():
                return found
        return self._postgresql.search(tenant_id, agent_id, vector, limit, model)

    def forget(self, tenant_id: int, agent_id: str) -> None:
        self._write(tenant_id, agent_id, lambda store: store.forget(tenant_id, agent_id))

    def forget_task(self, tenant_id: int, agent_id: str, task_id: str, kept: Sequence[str], kept_until: float) -> None:
        self._write(tenant_id, agent_id, lambda at: at.forget_task(tenant_id, agent_id, task_id, kept, kept_until))

    def erase(self, erase_chroma: Callable[..., int], scope: Scope, result: Mapping[str, Any] | None) -> int:
        """Also erases collections that were switched but not yet deleted."""

        def work(connection: Connection) -> int:
            _lock(connection, scope.tenant_id)
            return 0 if is_moved(connection) else erase_chroma(scope, result)

        return self._database.write(work) + self._postgresql.erase(scope, result)

    def _write(self, tenant_id: int, agent_id: str, change: Callable[[MemoryStore], None]) -> None:
        def work(connection: Connection) -> bool:
            if is_moved(connection, tenant_id, agent_id):
                return True
            _lock(connection, tenant_id)
            if not (moved := is_moved(connection, tenant_id, agent_id)):
                change(self._chroma)
            return moved

        # If a failover releases the locks, the commit fails and the change is repeated.
        if self._database.write(work):
            change(self._postgresql)


def _lock(connection: Connection, tenant_id: int) -> None:
    for key in (ALL_TENANTS, tenant_id):
        connection.execute("SELECT pg_advisory_xact_lock_shared(%s, %s)", (MOVE_LOCK, key))
