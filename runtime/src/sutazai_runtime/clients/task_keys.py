"""The Redis keys of a task, and the message headers that select them.

Clients choose task IDs and agent names, so two tenants can use the same ones. The tenant is therefore part of each key. All keys of a task ID
have the same hash tag.

Version 0.1.0 has one key for each ID, which all tenants share. Its agents and workers know no other key, and neither do programs that publish
tasks themselves. A result under a shared key counts only for the tenant that the result names.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol

from sutazai_runtime.clients.state import agent_state, task_answer, task_claim, task_client, task_pieces, task_tenants
from sutazai_runtime.schemas.origin import ORIGIN_HEADER, Origin
from sutazai_runtime.schemas.task import TaskRequest

# Headers instead of task arguments, because workers of version 0.1.0 reject unknown arguments.
TENANT_HEADER = "sutazai_tenant"
SUBMITTED_HEADER = "sutazai_submitted_at"


class MessageHeaders(Protocol):
    """A mapping, or Celery's `task.request`."""

    def get(self, key: str, /) -> Any: ...


@dataclass(frozen=True)
class TaskKeys:
    """Raises ValueError if the task ID cannot be part of a key."""

    task_id: str
    #: None only for a message with an invalid body and no tenant header.
    tenant: int | None
    agent_id: str = ""
    #: Whether the publisher reads the tenant's keys. Otherwise it reads the shared keys.
    scoped: bool = True
    #: Unix time in seconds at which the agent accepted the task, if the message has it.
    submitted_at: float | None = field(default=None, compare=False)
    origin: Origin | None = field(default=None, compare=False)

    def __post_init__(self) -> None:
        task_answer(self.task_id)

    @classmethod
    def of(cls, task_id: str, headers: MessageHeaders, request: TaskRequest | None) -> TaskKeys:
        """The keys of a received message. `request` is None if the body is invalid."""
        tenant, submitted_at = headers.get(TENANT_HEADER), headers.get(SUBMITTED_HEADER)
        scoped = type(tenant) is int
        return cls(
            task_id,
            request.tenant_id if request else tenant if scoped else None,
            request.agent_id if request else "",
            scoped,
            submitted_at if isinstance(submitted_at, int | float) else None,
            Origin.of(headers.get(ORIGIN_HEADER)),
        )

    @classmethod
    def of_answer(cls, key: str) -> TaskKeys:
        """The task that a result's key belongs to. For a shared key, `tenant` is None."""
        task_id, _, rest = key.partition("{")[2].partition("}:")
        tenant = rest.rpartition(":")[0]
        return cls(task_id, int(tenant) if tenant.isdecimal() else None)

    def headers(self) -> dict[str, Any]:
        """The headers to publish the task with, and to publish it again with."""
        headers = {
            TENANT_HEADER: self.tenant if self.scoped else None,
            SUBMITTED_HEADER: self.submitted_at,
            ORIGIN_HEADER: self.origin.header() if self.origin else None,
        }
        return {name: value for name, value in headers.items() if value is not None}

    @property
    def answer(self) -> str:
        return task_answer(self.task_id, self.tenant)

    @property
    def shared_answer(self) -> str:
        return task_answer(self.task_id)

    @property
    def pieces(self) -> str:
        return task_pieces(self.task_id, self.tenant)

    @property
    def shared_pieces(self) -> str:
        return task_pieces(self.task_id)

    @property
    def client(self) -> str:
        return task_client(self.task_id, self.tenant)

    @property
    def claim(self) -> str:
        return task_claim(self.task_id, self.tenant)

    @property
    def tenants(self) -> str:
        return task_tenants(self.task_id)

    @property
    def agent_state(self) -> str:
        return agent_state(self.agent_id, self.tenant)

    def owns(self, shared_answer: Mapping[str, Any]) -> bool:
        """Whether a result under the shared key is this tenant's."""
        return bool(shared_answer.get("tenant") == self.tenant)
