"""The request of a task, and the interfaces of the backend and the memory that it runs against."""

from __future__ import annotations

import hashlib
import uuid
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, Protocol

from pydantic import BaseModel, ConfigDict, Field

from sutazai_runtime.schemas.messages import Chat

# PostgreSQL's INT, which agent_data has for tenants; their partitions begin at 1.
LARGEST_TENANT = 2**31 - 1
NAME = r"^[A-Za-z0-9._:-]+$"


class TaskRequest(BaseModel):
    """The fields that all tasks have."""

    model_config = ConfigDict(extra="forbid", frozen=True)
    #: Whether it waits for the agent's tasks before it.
    in_order: ClassVar[bool] = True

    tenant_id: int = Field(ge=1, le=LARGEST_TENANT, strict=True, description="The tenant that owns the task")
    agent_id: str = Field(
        min_length=1, max_length=128, pattern=NAME, description="The name of the AI agent, chosen by the client"
    )
    prompt: str = Field(min_length=1, description="The input text")
    task_id: uuid.UUID | None = Field(None, description="Makes the request idempotent. Generated if omitted")

    def digest(self) -> str:
        """Tells two requests with the same task id apart."""
        parts = (str(self.tenant_id), self.agent_id, self.prompt)
        return hashlib.sha256("\0".join(parts).encode()).hexdigest()

    def ask(self, backend: Backend, tell: Callable[[str], None]) -> dict[str, Any]:
        """What the answer has beside its status. Whoever reads along is told what there is already."""
        return {"output": backend.generate(self)}


class Backend(Protocol):
    @property
    def name(self) -> str: ...

    @property
    def model(self) -> str: ...

    @property
    def embedding_model(self) -> str:
        """Vectors of different models have nothing in common."""

    @property
    def memory(self) -> MemoryStore | None:
        """Where there is one."""

    def generate(self, request: TaskRequest) -> str: ...

    def chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        """`output`, `finish_reason` and `usage`, and optionally `reasoning` and `tool_calls`."""

    def embed(self, texts: Sequence[str], model: str = "", dimensions: int = 0) -> tuple[list[list[float]], int]:
        """A vector for each text, and how many tokens they have."""


@dataclass(frozen=True)
class Found:
    id: str
    text: str
    distance: float  # 0: it means the same; 1: it has nothing to do with it


class MemoryStore(Protocol):
    def store(
        self,
        tenant_id: int,
        agent_id: str,
        texts: Mapping[str, str],
        vectors: Sequence[Sequence[float]],
        model: str,
        task_id: str = "",
    ) -> None: ...

    def search(self, tenant_id: int, agent_id: str, vector: Sequence[float], limit: int, model: str) -> list[Found]: ...

    def forget(self, tenant_id: int, agent_id: str) -> None: ...

    def forget_task(
        self, tenant_id: int, agent_id: str, task_id: str, kept: Sequence[str], kept_until: float
    ) -> None: ...
