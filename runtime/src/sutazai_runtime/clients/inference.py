"""The inference backends, and storing exactly one result for each task."""

from __future__ import annotations

import contextlib
import hashlib
import json
import re
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, TypeVar

import httpx

from sutazai_runtime.clients.host_client import HostClient
from sutazai_runtime.clients.memory.passages import Memory
from sutazai_runtime.clients.model_servers import ModelServers, error_for
from sutazai_runtime.clients.state import State, agent_state, task_answer
from sutazai_runtime.core import tracing
from sutazai_runtime.core.errors import Refused, Unavailable
from sutazai_runtime.core.settings import CannotStart, InferenceSettings
from sutazai_runtime.schemas.messages import Chat
from sutazai_runtime.schemas.task import Backend, TaskRequest

Found = TypeVar("Found")
# Otherwise Ollama leaves out what doesn't fit into the context, and answers as if it had read it all.
WHOLE = {"truncate": False}


class EchoBackend:
    """Answers the prompt after a fixed time: simulated inference, for tests and measurements. Its answers say so."""

    name = model = embedding_model = "echo"

    def __init__(self, service_seconds: float = 0, memory: Memory | None = None) -> None:
        self.service_seconds, self.memory = service_seconds, memory

    def generate(self, request: TaskRequest) -> str:
        time.sleep(self.service_seconds)
        return request.prompt

    def chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        """Says again what was said last, word by word."""
        text = chat.messages[-1].content
        words = re.findall(r"\s*\S+|\s+", text)
        for word in words:
            time.sleep(self.service_seconds / len(words))
            tell(word)
        asked = sum(len(message.content.split()) for message in chat.messages)
        return {"output": text, "finish_reason": "stop", "usage": usage(asked, len(text.split()))}

    def embed(self, texts: Sequence[str]) -> tuple[list[list[float]], int]:
        """Of the texts' bytes: the same for the same text, and near to nothing else."""
        vectors = [[byte / 255 for byte in hashlib.sha256(text.encode()).digest()] for text in texts]
        return vectors, sum(len(text.split()) for text in texts)


class HttpBackend:
    """Model servers that speak Ollama's API. When one is busy or dies before it says anything, another one is asked."""

    name = "http"

    def __init__(self, settings: InferenceSettings, memory: Memory | None = None) -> None:
        self.model, self._url, self.memory = settings.model, httpx.URL(settings.url), memory
        self.embedding_model = settings.embedding_model or settings.model
        self._servers = ModelServers(settings.url)
        self._client = HostClient(settings, settings.url.startswith("https:"))

    def generate(self, request: TaskRequest) -> str:
        body = {"model": self.model, "prompt": request.prompt, "stream": False, **WHOLE}
        return self._read("/api/generate", body, lambda said: str(said["response"]))

    def chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        body = chat.model_dump(include={"messages", "options"}) | {"model": chat.model or self.model, "stream": True}
        pieces = []
        with self._asked("/api/chat", body | WHOLE) as answer:
            for line in answer.iter_lines():
                try:
                    said = json.loads(line)
                    if "error" in said:
                        raise Unavailable(f"the model server reported an error: {said['error']}")
                    pieces.append(str(said["message"]["content"]))
                except (ValueError, KeyError, TypeError) as error:
                    raise Refused(f"the model server returned an unexpected response: {line[:200]}") from error
                tell(pieces[-1])
                if said.get("done"):
                    counted = usage(said.get("prompt_eval_count", 0), said.get("eval_count", 0))
                    reason = said.get("done_reason") or "stop"
                    return {"output": "".join(pieces), "finish_reason": reason, "usage": counted}
        raise Unavailable("the model server closed the stream before the output was complete")

    def embed(self, texts: Sequence[str]) -> tuple[list[list[float]], int]:
        def found(said: Any) -> tuple[list[list[float]], int]:
            vectors = [[float(number) for number in vector] for vector in said["embeddings"]]
            return vectors, int(said.get("prompt_eval_count", 0))

        return self._read("/api/embed", {"model": self.embedding_model, "input": list(texts)}, found)

    def _read(self, path: str, body: Mapping[str, Any], found: Callable[[Any], Found]) -> Found:
        """What is looked for in an answer that comes as a whole."""
        with self._asked(path, body) as answer:
            text = answer.read().decode(errors="replace")
            try:
                return found(json.loads(text))
            except (ValueError, KeyError, TypeError) as error:
                raise Refused(f"the model server returned an unexpected response: {text[:200]}") from error

    @contextlib.contextmanager
    def _asked(self, path: str, body: Mapping[str, Any]) -> Iterator[httpx.Response]:
        """A good answer, which isn't read yet."""
        try:
            with contextlib.ExitStack() as stack:
                yield self._answer(stack, path, body)
        except (httpx.HTTPError, OSError) as error:
            raise Unavailable(f"the model server at {self._url} is unreachable: {error!r}") from error

    def _answer(self, stack: contextlib.ExitStack, path: str, body: Mapping[str, Any]) -> httpx.Response:
        """Of the first server that takes it. Closed with the stack."""
        api = self._client.current()
        tried: list[str] = []
        problem: Exception = Unavailable(f"no model server found at {self._url.host}")
        while (address := self._servers.next(tried)) is not None:
            tried.append(address)
            request = api.build_request(
                "POST",
                self._url.copy_with(host=address, path=path),
                json=body,
                headers={"Host": self._url.netloc.decode(), **tracing.passed_on()},
                extensions={"sni_hostname": self._url.host},
            )
            with contextlib.ExitStack() as attempt:
                attempt.enter_context(self._servers.asking(address))
                try:
                    answer = api.send(request, stream=True)
                except httpx.ReadTimeout:
                    raise  # it has the question, and time is up
                except httpx.TransportError as error:
                    self._servers.rest(address)
                    problem = error
                    continue
                attempt.callback(answer.close)
                if answer.status_code == 200:
                    stack.push(attempt.pop_all())
                    return answer
                problem = error_for(answer.status_code, answer.read().decode(errors="replace"), path)
                if isinstance(problem, Refused):
                    raise problem
        raise problem


def backend_of(settings: InferenceSettings, memory: Memory | None = None) -> Backend:
    if settings.backend == "echo":
        return EchoBackend(settings.service_seconds, memory)
    if not settings.model:
        raise CannotStart(
            "SUTAZAI_INFERENCE_MODEL is not set. Set it to a model on the model server, or set SUTAZAI_INFERENCE_BACKEND to echo"
        )
    return HttpBackend(settings, memory)


def usage(asked: int, written: int) -> dict[str, int]:
    """Tokens, by OpenAI's names."""
    return {"prompt_tokens": asked, "completion_tokens": written, "total_tokens": asked + written}


def answered(
    backend: Backend, request: TaskRequest, tell: Callable[[str], None] = lambda _text: None
) -> dict[str, Any]:
    with tracing.part("model", backend=backend.name):
        found = request.ask(backend, tell)
    return {
        "status": "done",
        **found,
        "backend": backend.name,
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
