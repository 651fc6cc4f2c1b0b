"""Texts as vectors, in which texts that mean the same are near each other."""

from __future__ import annotations

import base64
import hashlib
import struct
from collections.abc import Callable, Sequence
from typing import Any, ClassVar, Protocol, runtime_checkable

from pydantic import Field

from sutazai_runtime.schemas.messages import optional
from sutazai_runtime.schemas.task import Backend, TaskRequest


@runtime_checkable
class Unscaled(Protocol):
    def embed_unscaled(self, texts: Sequence[str], model: str = "") -> tuple[list[list[float]], int]: ...


class EmbeddingRequest(TaskRequest):
    """A task that asks for vectors. Its prompt is the first of its texts."""

    in_order: ClassVar[bool] = False
    texts: tuple[str, ...] = Field(min_length=1)
    model: str = optional("", "If empty, the worker's configured model is used")
    dimensions: int = optional(0, "If 0, the vectors have the model's size")
    unscaled: bool = optional(False, "Whether the vectors may have any length, as in Ollama's /api/embeddings")

    def digest(self) -> str:
        first = super().digest() + (repr(self.choices) if self.choices else "") + ("unscaled" if self.unscaled else "")
        return hashlib.sha256("\0".join((first, *self.texts)).encode()).hexdigest()

    @property
    def choices(self) -> dict[str, Any]:
        """Empty by default, because users' backends may not take these arguments."""
        return self.model_dump(include={"model", "dimensions"})

    def ask(self, backend: Backend, tell: Callable[[str], None]) -> dict[str, Any]:
        if self.unscaled and isinstance(backend, Unscaled):
            vectors, tokens = backend.embed_unscaled(self.texts, self.model)
        else:
            vectors, tokens = backend.embed(self.texts, **self.choices)
        return {"vectors": [packed(vector) for vector in vectors], "tokens": tokens}


class UnkeyedEmbeddingRequest(EmbeddingRequest):
    """Without an idempotency key, no client can request the result again."""


def packed(vector: Sequence[float]) -> str:
    """A fifth of what its numbers would be as text. Clients of OpenAI's API ask for this form, too."""
    return base64.b64encode(struct.pack(f"<{len(vector)}f", *vector)).decode()


def unpacked(text: str) -> list[float]:
    data = base64.b64decode(text)
    return list(struct.unpack(f"<{len(data) // 4}f", data))
