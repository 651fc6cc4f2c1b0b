"""What agents' memory is asked for, as tasks: workers do them, who have the model and the way to the shards."""

from __future__ import annotations

import dataclasses
import hashlib
from collections.abc import Callable, Sequence
from typing import Any, ClassVar, Literal, Protocol, runtime_checkable

from pydantic import BaseModel, ConfigDict, Field
from pydantic.json_schema import SkipJsonSchema

from sutazai_runtime.core.errors import Refused, TooLong
from sutazai_runtime.schemas.task import Backend, Found, MemoryStore, TaskRequest


@runtime_checkable
class Truncating(Protocol):
    """A backend whose `embed` truncates long texts."""

    def embed_whole(self, texts: Sequence[str]) -> tuple[list[list[float]], int]:
        """Raises TooLong instead."""


class Passage(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    text: str = Field(min_length=1)
    id: str = Field(
        "",
        max_length=128,
        description="A stored passage with the same ID is replaced. The default is a hash of the text, which prevents duplicates",
    )

    def key(self) -> str:
        return self.id or hashlib.sha256(self.text.encode()).hexdigest()[:32]


class MemoryRequest(TaskRequest):
    in_order: ClassVar[bool] = False

    def digest(self) -> str:
        return hashlib.sha256(self.model_dump_json(exclude={"task_id"}).encode()).hexdigest()


class StoreRequest(MemoryRequest):
    """Passages to store in an agent's memory."""

    prompt: SkipJsonSchema[Literal[""]] = ""
    passages: tuple[Passage, ...] = Field(min_length=1, max_length=200, fail_fast=True)

    def ask(self, backend: Backend, tell: Callable[[str], None]) -> dict[str, Any]:
        texts = {passage.key(): passage.text for passage in self.passages}
        memory = memory_here(backend)
        # A search cannot find the part of a passage that the model has not read.
        embed = backend.embed_whole if isinstance(backend, Truncating) else backend.embed
        try:
            vectors, _tokens = embed(list(texts.values()))
        except TooLong:
            self._refuse_long_passages(embed)
            raise
        memory.store(self.tenant_id, self.agent_id, texts, vectors, backend.embedding_model, str(self.task_id or ""))
        return {"ids": [passage.key() for passage in self.passages]}

    def _refuse_long_passages(self, embed: Callable[[Sequence[str]], object]) -> None:
        """The model server's error does not name the text."""
        fields = []
        for index, passage in enumerate(self.passages):
            try:
                embed([passage.text])
            except TooLong:
                fields.append(f"passages.{index}.text")
        if fields:
            raise TooLong(
                f"{', '.join(fields)}: The text exceeds the embedding model's context length. "
                "Split it into shorter passages. No passage was stored"
            )


class SearchRequest(MemoryRequest):
    """A similarity search in an agent's memory."""

    limit: int = Field(5, ge=1, le=50, description="Maximum number of passages to return")

    def ask(self, backend: Backend, tell: Callable[[str], None]) -> dict[str, Any]:
        return {"passages": [dataclasses.asdict(found) for found in nearest(backend, self, self.limit)]}


class ForgetRequest(MemoryRequest):
    """Deletes an agent's memory."""

    prompt: SkipJsonSchema[Literal[""]] = ""
    forget: Literal["everything"] = "everything"

    def ask(self, backend: Backend, tell: Callable[[str], None]) -> dict[str, Any]:
        memory_here(backend).forget(self.tenant_id, self.agent_id)
        return {}


class RecallRequest(TaskRequest):
    """A prompt for the model, optionally with passages from the agent's memory (RAG)."""

    recall: int = Field(
        0, ge=0, le=50, description="Number of similar passages from the agent's memory to add to the prompt"
    )

    def digest(self) -> str:
        return hashlib.sha256(f"{super().digest()}\0{self.recall}".encode()).hexdigest()

    def ask(self, backend: Backend, tell: Callable[[str], None]) -> dict[str, Any]:
        found = nearest(backend, self, self.recall)
        prompt = reminded(self.prompt, [passage.text for passage in found])
        output = backend.generate(self.model_copy(update={"prompt": prompt}))
        return {"output": output, "recalled": [passage.id for passage in found]}


def plain(task: TaskRequest) -> TaskRequest:
    """Without what it doesn't ask for: workers of an earlier release know nothing of it."""
    if isinstance(task, RecallRequest) and not task.recall:
        return TaskRequest.model_validate(task.model_dump(exclude={"recall"}))
    return task


def memory_here(backend: Backend) -> MemoryStore:
    if backend.memory is None:
        raise Refused(
            "agent memory is not configured. Set celery_memory_store to postgresql (docs/run/workers.md#agent-memory) and run sutazai.platform.site"
        )
    return backend.memory


def nearest(backend: Backend, request: TaskRequest, limit: int) -> list[Found]:
    memory, (vectors, _tokens) = memory_here(backend), backend.embed([request.prompt])
    return memory.search(request.tenant_id, request.agent_id, vectors[0], limit, backend.embedding_model)


def reminded(prompt: str, texts: Sequence[str]) -> str:
    if not texts:
        return prompt
    notes = "\n\n".join(f'"""\n{text}\n"""' for text in texts)
    return f"These are your notes. They may help, or have nothing to do with the question.\n\n{notes}\n\n{prompt}"
