"""Requests to a pool of model servers. If a server is busy or fails before its response starts, the next one gets the request."""

from __future__ import annotations

import contextlib
import functools
import json
import logging
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from typing import Any, TypeVar
from urllib.parse import quote

import httpx
from pydantic_core import from_json

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.host_client import HostClient
from sutazai_runtime.clients.models.interruptible import InterruptibleTransport
from sutazai_runtime.clients.models.servers import Busy, MalformedCall, ModelServers, error_for
from sutazai_runtime.clients.models.vacancy import PROBE_SECONDS, REPORT_START, WAITED_HEADER, Vacancy, VacancyWatch
from sutazai_runtime.core import tracing
from sutazai_runtime.core.errors import InvalidRequest, NoServer, Refused, Unavailable
from sutazai_runtime.core.settings import InferenceSettings, ModelSettings
from sutazai_runtime.schemas.messages import Chat, untagged
from sutazai_runtime.schemas.task import MemoryStore

Found = TypeVar("Found")
INCOMPLETE = "the model server closed the stream before the output was complete"
# With this header, the proxy in front of a model server sends FULL instead of queueing the request.
NO_QUEUE, FULL = {"X-Sutazai-No-Queue": "1"}, (429, "busy")
# In HAProxy's own 503. A request without a fallback waits for the server to return.
PROXY_WITHOUT_SERVER = "No server is available"
# The proxy has a queue for each model. It reads only the start of a body.
MODEL_HEADER = "X-Sutazai-Model"
FIRST_PAUSE_SECONDS, LONGEST_PAUSE_SECONDS = 0.1, 2.0
# Batching delays a token by at most this share of the generation so far, and by at most this time.
BATCH_SHARE, LONGEST_BATCH_SECONDS = 0.03, 0.12
BUFFERED_READ_SECONDS = 0.002
# As in Consul's check of a model server.
HUNG_SECONDS = 10.0

log = logging.getLogger(__name__)


@contextlib.contextmanager
def parsing(text: str) -> Iterator[None]:
    try:
        yield
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise Refused(f"the model server returned an unexpected response: {text[:200]}") from error


def batched(texts: Iterator[str]) -> Iterator[str]:
    """Lets tokens collect in the socket, because waking up for each one costs more CPU time than processing it."""
    yield next(texts, "")
    began = read_at = time.monotonic()
    for text in texts:
        has_waited = time.monotonic() - read_at > BUFFERED_READ_SECONDS
        yield text
        if has_waited:
            time.sleep(min(BATCH_SHARE * (read_at - began), LONGEST_BATCH_SECONDS))
        read_at = time.monotonic()


def lines_of(response: httpx.Response) -> Iterator[str]:
    """httpx's iter_lines also splits at U+0085 and U+2028, which a model can generate."""
    rest = ""
    for text in batched(response.iter_text()):
        *lines, rest = (rest + text).split("\n")
        yield from lines
    if rest:
        yield rest


def conversation_of(body: Mapping[str, Any]) -> str:
    """What all turns of a conversation share: the messages up to the first one of the user. Empty if the request is no chat."""
    messages = body.get("messages", ())
    first = next((number for number, message in enumerate(messages) if message["role"] == "user"), 0)
    return json.dumps(messages[: first + 1]) if messages else ""


def stream_error(error: object) -> Refused | Unavailable:
    """For an error in a response that has the status 200."""
    found = error_for(500, str(error))
    return found if isinstance(found, Refused) else Unavailable(f"the model server reported an error: {error}")


def checked_vectors(vectors: list[list[float]], dimensions: int) -> list[list[float]]:
    """Servers ignore a size that the model cannot provide."""
    if dimensions and vectors and len(vectors[0]) != dimensions:
        raise InvalidRequest(f"dimensions is {dimensions}, but the model server returns {len(vectors[0])}")
    return vectors


class ModelClient:
    #: The start of each request's path.
    _prefix = ""
    #: A path that needs no slot and no model.
    _status_path = "/api/version"

    def __init__(
        self, settings: InferenceSettings, memory: MemoryStore | None = None, model: ModelSettings | None = None
    ) -> None:
        self.model, self._url, self.memory = settings.model, httpx.URL(settings.url), memory
        self.embedding_model = settings.embedding_model or settings.model
        self._settings = settings
        self._servers = ModelServers(settings.url, model.addresses if model else ())
        self._has_fallback = bool(model and model.fallback)
        self._client = HostClient(settings, settings.url.startswith("https:"), InterruptibleTransport)

    def chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        """The same seed would repeat a malformed tool call, so it gets one more attempt with another seed."""
        try:
            try:
                return self._chat(chat, tell)
            except MalformedCall:
                if model_call.current().told:
                    raise
            options = chat.options | {"seed": (chat.options.get("seed", 0) + 1) % 2**31}
            return self._chat(chat.model_copy(update={"options": options}), tell)
        except MalformedCall as error:
            raise Refused(str(error)) from error

    def _chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        raise NotImplementedError

    def _authorization(self) -> dict[str, str]:
        """The file is read for each request, so that a new key needs no restart."""
        file = self._settings.api_key_file
        return {"Authorization": f"Bearer {file.read_text(encoding='utf-8').strip()}"} if file else {}

    def _read(self, path: str, body: Mapping[str, Any], found: Callable[[Any], Found]) -> Found:
        """Applies `found` to a JSON response. Pydantic's parser is faster than Python's for a batch of vectors."""
        with self._asked(path, body) as answer:
            text = answer.read().decode(errors="replace")
            with parsing(text):
                return found(from_json(text))

    @contextlib.contextmanager
    def _asked(self, path: str, body: Mapping[str, Any]) -> Iterator[httpx.Response]:
        """A successful response whose body has not been read."""
        has_started = False
        try:
            with contextlib.ExitStack() as stack:
                response = self._answer_when_ready(stack, path, body)
                has_started = True
                yield response
        except (httpx.HTTPError, OSError) as error:
            kind = Unavailable if has_started or isinstance(error, httpx.ReadTimeout) else NoServer
            raise kind(f"the model server at {self._url} is unreachable: {error!r}") from error

    def _answer_when_ready(self, stack: contextlib.ExitStack, path: str, body: Mapping[str, Any]) -> httpx.Response:
        """Waits in this worker, because a retry through RabbitMQ would put the task behind all others."""
        call, pause = model_call.current(), FIRST_PAUSE_SECONDS
        deadline = time.monotonic() + (self._settings.timeout_seconds if call.patient else 0)
        while True:
            try:
                return self._answer(stack, path, body)
            except Busy as error:
                if time.monotonic() + pause > deadline:
                    raise Unavailable(str(error)) from error
            except Unavailable as error:
                raise NoServer(str(error)) from error
            call.paused = True
            time.sleep(pause)
            call.check()
            call.paused = False
            pause = min(2 * pause, LONGEST_PAUSE_SECONDS)

    def _hangs(self, address: str, addresses: list[str]) -> bool:
        """A draining server refuses the check, and a slow model passes it. If no other server passes, the fault is shared."""

        def status(host: str, seconds: float) -> int | None:
            url, name = self._url.copy_with(host=host, path=self._status_path), {"sni_hostname": self._url.host}
            try:
                with model_call.running(model_call.ModelCall()):
                    return self._client.current().get(url, timeout=seconds, extensions=name).status_code
            except httpx.HTTPError as error:
                return None if isinstance(error, httpx.TimeoutException) else 0

        others = [each for each in addresses if each != address]
        if not (others and self._settings.prefix_routing) or status(address, HUNG_SECONDS) is not None:
            return False
        if all(status(each, PROBE_SECONDS) != 200 for each in others):
            return False
        log.warning("the model server %s has stopped responding, so its request moves to another one", address)
        self._servers.rest(address)
        return True

    def _answer(self, stack: contextlib.ExitStack, path: str, body: Mapping[str, Any]) -> httpx.Response:
        """The response of the first server with a free slot. If all are full, a chat waits in a server's queue until any has a slot."""
        api, content = self._client.current(), json.dumps(body, allow_nan=False).encode()
        headers = {"Host": self._url.netloc.decode(), "Content-Type": "application/json"}
        headers |= self._authorization() | tracing.passed_on()
        headers[MODEL_HEADER] = quote(untagged(str(body.get("model", ""))), safe="")
        call = model_call.current()
        call.route = call.route or conversation_of(body)
        addresses = self._servers.in_order(call.route if self._settings.prefix_routing else "")
        attempts = deque((address, len(addresses) == 1) for address in addresses)
        problem: Exception = Unavailable(f"no model server found at {self._url.host}")
        busy: Busy | None = None
        # One long text can occupy a host for minutes. Its queue would collect all workers, while the other hosts are idle.
        polls = call.patient and path.startswith("/api/embed")

        def request_to(address: str, method: str, more: dict[str, str], **options: Any) -> httpx.Request:
            url, name = self._url.copy_with(host=address, path=self._prefix + path), {"sni_hostname": self._url.host}
            return api.build_request(method, url, headers=headers | more, extensions=name, **options)

        def is_free(address: str) -> bool:
            """The model server rejects the method, but only a free slot lets the request get there."""
            status = api.send(request_to(address, "GET", NO_QUEUE, timeout=PROBE_SECONDS)).status_code
            return status in (404, 405)

        began = time.monotonic()
        while attempts:
            headers[WAITED_HEADER] = str(int(1000 * (time.monotonic() - began)))
            address, may_queue = attempts.popleft()
            others = [each for each, was_full in attempts if may_queue and was_full]
            more = REPORT_START if others else {} if may_queue else NO_QUEUE
            request = request_to(address, "POST", more, content=content)
            call.while_queued = VacancyWatch(others, is_free).check if others else None
            call.server_hangs = functools.partial(self._hangs, address, addresses)
            with contextlib.ExitStack() as attempt:
                attempt.enter_context(self._servers.asking(address))
                tracing.annotate({"server.address": address, "gen_ai.request.model": str(body.get("model", ""))})
                try:
                    with model_call.running(call):
                        answer = api.send(request, stream=True)
                except Vacancy as vacancy:
                    # A host that is free because it fails must not attract the request again.
                    attempts.remove((vacancy.address, True))
                    attempts.extendleft([(address, True), (vacancy.address, False)])
                    continue
                except httpx.ReadTimeout:
                    raise  # it has the question, and time is up
                except httpx.TransportError as error:
                    self._servers.rest(address)
                    problem = error
                    continue
                attempt.callback(answer.close)
                if answer.status_code == 200:
                    self._servers.used(address)
                    call.accepted()
                    stack.push(attempt.pop_all())
                    return answer
                text = answer.read().decode(errors="replace")
                if (answer.status_code, text) == FULL and not may_queue and not polls:
                    attempts.append((address, True))
                problem = error_for(answer.status_code, text, path)
                if isinstance(problem, Refused):
                    raise problem
                if self._has_fallback and PROXY_WITHOUT_SERVER in text:
                    problem = Unavailable(str(problem))
                busy = problem if isinstance(problem, Busy) else busy
        raise busy or problem
