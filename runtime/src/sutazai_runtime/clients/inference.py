"""The inference backends, and storing exactly one result for each task."""

from __future__ import annotations

import hashlib
import re
import time
from collections.abc import Callable, Sequence
from typing import Any

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.models.router import ModelRouter, client_of
from sutazai_runtime.clients.state import State, agent_state, task_answer
from sutazai_runtime.core import tracing
from sutazai_runtime.core.settings import CannotStart, InferenceSettings
from sutazai_runtime.schemas.chat import usage
from sutazai_runtime.schemas.messages import Chat
from sutazai_runtime.schemas.task import Backend, MemoryStore, TaskRequest


class EchoBackend:
    """Answers the prompt after a fixed time: simulated inference, for tests and measurements. Its answers say so."""

    name = model = embedding_model = "echo"

    def __init__(self, service_seconds: float = 0, memory: MemoryStore | None = None) -> None:
        self.service_seconds, self.memory = service_seconds, memory

    def generate(self, request: TaskRequest) -> str:
        time.sleep(self.service_seconds)
        words = len(request.prompt.split())
        model_call.current().count(words, words)
        return request.prompt

    def chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        """Says again what was said last, word by word."""
        text = chat.messages[-1].content
        words = re.findall(r"\s*\S+|\s+", text)
        for word in words:
            time.sleep(self.service_seconds / len(words))
            model_call.current().check()
            tell(word)
        asked = sum(len(message.content.split()) for message in chat.messages)
        return {"output": text, "finish_reason": "stop", "usage": usage(asked, len(text.split()))}

    def embed(self, texts: Sequence[str], model: str = "", dimensions: int = 0) -> tuple[list[list[float]], int]:
        """Of the texts' bytes: the same for the same text, and near to nothing else."""
        vectors = [
            [byte / 255 for byte in hashlib.sha256(text.encode()).digest()[: dimensions or None]] for text in texts
        ]
        return model_call.counted(vectors, sum(len(text.split()) for text in texts))


def backend_of(settings: InferenceSettings, memory: MemoryStore | None = None) -> Backend:
    if settings.backend == "echo":
        return EchoBackend(settings.service_seconds, memory)
    if not settings.model:
        raise CannotStart(
            "SUTAZAI_INFERENCE_MODEL is not set. Set it to a model on the model server, or set SUTAZAI_INFERENCE_BACKEND to echo"
        )
    return ModelRouter(settings, memory) if settings.models else client_of(settings, memory)


def answered(
    backend: Backend, request: TaskRequest, tell: Callable[[str], None] = lambda _text: None
) -> dict[str, Any]:
    with tracing.part("model", backend=backend.name):
        found = request.ask(backend, tell)
        counts = found.get("usage") or {}
        tokens = model_call.current().tokens or (counts.get("prompt_tokens"), counts.get("completion_tokens"))
        named = zip(("gen_ai.usage.input_tokens", "gen_ai.usage.output_tokens"), tokens, strict=True)
        tracing.annotate({name: count for name, count in named if count is not None})
    return {
        "status": "done",
        **found,
        "backend": model_call.current().backend or backend.name,
        "answered_at": time.time(),
        "request": request.digest(),
        "tenant": request.tenant_id,
        "agent": request.agent_id,
    }


def failed(request: TaskRequest, reason: str) -> dict[str, Any]:
    return {
        "status": "failed",
        "reason": reason,
        "answered_at": time.time(),
        "request": request.digest(),
        "tenant": request.tenant_id,
        "agent": request.agent_id,
    }


# For users' own tasks. These functions use the keys without a tenant ----------------------------


def answer_once(
    state: State,
    backend: Backend,
    task_id: str,
    request: TaskRequest,
    channel: str = "",
    tell: Callable[[str], None] = lambda _text: None,
) -> dict[str, Any]:
    """The task's answer: made now, or long ago. A queue may deliver a task twice, at the same time even; the first answer stays.

    Who waits for it on the channel is told.
    """
    key = task_answer(task_id)
    found = state.first_of(key)
    if found is not None:
        return state.first(key, found, channel=channel) if channel else found
    answer = state.first(key, answered(backend, request, tell), channel=channel)
    state.update(agent_state(request.agent_id), lambda value: {**value, "last_task": task_id})
    return answer


def fail_once(state: State, task_id: str, request: TaskRequest, reason: str, channel: str = "") -> dict[str, Any]:
    """That there is no answer is one too: a task that is delivered once more after it failed stays failed."""
    return state.first(task_answer(task_id), failed(request, reason), channel=channel)
