"""Sends each request to its model's servers, and to a fallback model if none of them works."""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from typing import Any, TypeVar

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.models.ollama import HttpBackend
from sutazai_runtime.clients.models.openai import OpenAiBackend
from sutazai_runtime.core.errors import InvalidRequest, NoServer, Stopped
from sutazai_runtime.core.settings import InferenceSettings, ModelSettings
from sutazai_runtime.schemas.messages import Chat, untagged
from sutazai_runtime.schemas.task import MemoryStore, TaskRequest

Client = HttpBackend | OpenAiBackend
Result = TypeVar("Result")

log = logging.getLogger(__name__)


def client_of(
    settings: InferenceSettings, memory: MemoryStore | None = None, model: ModelSettings | None = None
) -> Client:
    return (OpenAiBackend if settings.backend == "openai" else HttpBackend)(settings, memory, model)


class ModelRouter:
    """Embeddings have no fallback, because vectors of different models cannot be compared."""

    def __init__(self, settings: InferenceSettings, memory: MemoryStore | None = None) -> None:
        self.name, self.model, self.memory = settings.backend, settings.model, memory
        self.embedding_model = settings.embedding_model or settings.model
        self._settings, self._clients = settings, dict[str, Client]()
        self._models = {untagged(model.name): model for model in settings.models}

    def generate(self, request: TaskRequest) -> str:
        return self._with_fallback(self.model, lambda client: client.generate(request))

    def chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        unnamed = chat.model_copy(update={"model": ""})
        return self._with_fallback(chat.model or self.model, lambda client: client.chat(unnamed, tell))

    def embed(self, texts: Sequence[str], model: str = "", dimensions: int = 0) -> tuple[list[list[float]], int]:
        return self._client(model or self.embedding_model).embed(texts, dimensions=dimensions)

    def embed_whole(self, texts: Sequence[str]) -> tuple[list[list[float]], int]:
        client = self._client(self.embedding_model)
        return client.embed_whole(texts) if isinstance(client, HttpBackend) else client.embed(texts)

    def embed_unscaled(self, texts: Sequence[str], model: str = "") -> tuple[list[list[float]], int]:
        client = self._client(model or self.embedding_model)
        return client.embed_unscaled(texts) if isinstance(client, HttpBackend) else client.embed(texts)

    def _client(self, name: str) -> Client:
        """A client whose default model is `name`."""
        if name not in self._clients:
            model = self._models.get(untagged(name))
            server = model.server.model_dump() if model and model.server else {}
            names = dict.fromkeys(("model", "embedding_model"), model.name if model else name)
            settings = self._settings.model_copy(update=server | names)
            self._clients[name] = client_of(settings, model=model)
        model_call.current().backend = self._clients[name].name
        return self._clients[name]

    def _with_fallback(self, name: str, run: Callable[[Client], Result]) -> Result:
        try:
            return run(self._client(name))
        except NoServer as error:
            model, call = self._models.get(untagged(name)), model_call.current()
            if not (model and model.fallback) or call.told:
                raise
            log.warning("using the model %s instead of %s: %s", model.fallback, name, error)
        call.falling_back(model.fallback)
        try:
            return run(self._client(model.fallback))
        except Stopped:
            raise
        except InvalidRequest as error:
            # The requested model may accept the request, for example because its context is larger.
            raise NoServer(f"{name} is down, and its fallback {model.fallback} rejects the request: {error}") from error
