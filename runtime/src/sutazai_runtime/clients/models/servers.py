"""Which of the servers behind one name is asked next."""

from __future__ import annotations

import contextlib
import hashlib
import random
import socket
import threading
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from urllib.parse import urlsplit

from sutazai_runtime.core.errors import InvalidRequest, Refused, TooLong, Unavailable

# How long an answer of the name service counts, and how long a server that didn't answer is asked only if no other can be.
KNOWN_SECONDS = 2.0
REST_SECONDS = 30.0
TOO_LONG = "exceeds the context length"
# By Ollama, llama-server, and vLLM or OpenAI.
OVERFLOW = (TOO_LONG, "exceeds the available context size", "maximum context length", "context_length_exceeded")
# Ollama's and llama-server's errors, some with status 500, for a schema that gives no grammar.
INVALID_SCHEMA = ("invalid JSON schema", "vocabulary required for format", "JSON schema conversion failed")
INVALID_IMAGE = ("failed to process inputs", "only supports one image", "image: unknown format")
# Ollama 0.17 returns these with status 400 if the configured model is wrong.
WRONG_MODEL = ("does not support", "model is required", "cannot run this remote model")


class NoTools(InvalidRequest):
    """Ollama has no tool template for the model."""


class NoEfforts(InvalidRequest):
    """Ollama can only turn the model's reasoning on or off."""


class MalformedCall(Refused):
    """The model server cannot parse a tool call that the model has written."""


class Busy(Unavailable):
    """The model server is full, or is loading its model."""


def error_for(status: int, text: str, path: str = "") -> Refused | Unavailable:
    """Classifies a model server's error response: the client's mistake, the platform's fault, or worth a retry."""
    if any(phrase in text for phrase in OVERFLOW):
        # LangChain and LiteLLM recognize this error by the words "prompt is too long".
        return TooLong("the prompt is too long: it exceeds the model's context length. Send a shorter prompt")
    if any(phrase in text for phrase in INVALID_SCHEMA):
        return InvalidRequest("the model server cannot use the JSON Schema of a tool or of the output")
    if any(phrase in text for phrase in INVALID_IMAGE):
        return InvalidRequest("the model cannot read the images")
    if "does not support thinking" in text:
        return InvalidRequest("the model cannot reason. Omit the reasoning effort")
    if "does not support tools" in text:
        return NoTools("the model's template does not support tools")
    if "think value" in text:
        return NoEfforts("the model has no levels of reasoning effort")
    if "error parsing tool call" in text:
        return MalformedCall("the model wrote a tool call that the model server cannot parse")
    # Ollama reports a prompt without any token with status 500.
    if "no input provided" in text:
        return InvalidRequest("the prompt has no text that the model can read")
    # Clients see the message, and the text of a 401 can quote the API key.
    message = f"the model server returned {status}: {'the API key is invalid' if status == 401 else text[:200]}"
    if status in (429, 503) and "insufficient_quota" not in text:
        return Busy(message)
    # llama-server returns 501 for embeddings from a chat model.
    if status in (408, 429) or (status >= 500 and status != 501):
        return Unavailable(message)
    # /api/embed also returns 400 when the model's process crashes.
    ours = any(phrase in text for phrase in WRONG_MODEL) or (path, status) == ("/api/embed", 400)
    ours = ours and not path.endswith(("/completions", "/embeddings"))  # those are not Ollama's paths
    return InvalidRequest(message) if status in (400, 413, 422) and not ours else Refused(message)


class ModelServers:
    """The servers that the name in `url` resolves to. `only` limits them to those that have a model."""

    def __init__(self, url: str, only: Sequence[str] = ()) -> None:
        parts, self._only = urlsplit(url), list(only)
        self.host, self.port = parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80)
        self._lock = threading.Lock()
        self._addresses: list[str] = []
        self._known_until = 0.0
        self._asked, self._resting = Counter[str](), dict[str, float]()
        self._last_used = ""

    def _look_up(self) -> list[str]:
        if time.monotonic() > self._known_until:
            found = socket.getaddrinfo(self.host, self.port, type=socket.SOCK_STREAM)
            addresses = sorted({str(each[4][0]) for each in found})
            # A DNS response can omit healthy servers.
            self._addresses = [each for each in addresses if not self._only or each in self._only] or self._only
            self._known_until = time.monotonic() + KNOWN_SECONDS
        return self._addresses

    def in_order(self, conversation: str = "") -> list[str]:
        """The addresses in the order in which to try them. Raises OSError if the name does not resolve.

        Every worker ranks the servers alike for a conversation (rendezvous hashing), so each turn finds the prompt of the last one cached.
        """

        def rank(address: str) -> tuple[int, bytes]:
            if conversation:
                return 0, hashlib.sha256(f"{address} {conversation}".encode()).digest()
            return self._asked[address], random.randbytes(8)  # noqa: S311 - no secret

        with self._lock:
            now = time.monotonic()
            ranked = sorted(self._look_up(), key=lambda address: (self._resting.get(address, 0) > now, rank(address)))
            # If the first server is full, the slot that this worker has just left is the likeliest to be free.
            return ranked[:1] + sorted(ranked[1:], key=lambda address: address != self._last_used)

    def used(self, address: str) -> None:
        self._last_used = address

    @contextlib.contextmanager
    def asking(self, address: str) -> Iterator[None]:
        with self._lock:
            self._asked[address] += 1
        try:
            yield
        finally:
            with self._lock:
                self._asked[address] -= 1

    def rest(self, address: str) -> None:
        """It didn't answer."""
        with self._lock:
            self._resting[address], self._last_used = time.monotonic() + REST_SECONDS, ""
