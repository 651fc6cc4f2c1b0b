"""What an erasure covers, and the task that runs it."""

from __future__ import annotations

import uuid
from typing import Self

from pydantic import BaseModel, ConfigDict, Field, model_validator

from sutazai_runtime.schemas.task import LARGEST_TENANT, NAME

# The name routes the task to the queue `health`, where no tenant's backlog delays it.
ERASE = "system.health.erase"


class Scope(BaseModel):
    """A tenant, one of its agents or one of its tasks."""

    model_config = ConfigDict(extra="forbid", frozen=True)

    tenant_id: int = Field(ge=1, le=LARGEST_TENANT, strict=True, description="The tenant that owns the data")
    agent_id: str | None = Field(
        None, min_length=1, max_length=128, pattern=NAME, description="Erase only this agent's data"
    )
    task_id: uuid.UUID | None = Field(None, description="Erase only this task's data")

    @model_validator(mode="after")
    def _unambiguous(self) -> Self:
        # A client's unset variable must not widen the erasure to the whole tenant.
        if any(getattr(self, name) is None for name in self.model_fields_set):
            raise ValueError("agent_id and task_id must not be null. Omit both to erase the whole tenant")
        if self.agent_id and self.task_id:
            raise ValueError("give either agent_id or task_id, not both")
        return self

    @property
    def task(self) -> str | None:
        return str(self.task_id) if self.task_id else None

    def covers(self, tenant: object, agent_id: object, task_id: object) -> bool:
        """For values from a message, which can have any type."""
        return (
            str(tenant) == str(self.tenant_id)
            and self.agent_id in (None, agent_id)
            and self.task in (None, str(task_id).lower())
        )


class CannotErase(Exception):
    """A store may still have the text. The message is for the API's client, so it names no server."""
