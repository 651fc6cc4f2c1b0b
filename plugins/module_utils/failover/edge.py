# Apache License 2.0 (see LICENSE)
"""An outside client of the platform's API. The failover probe and the end-to-end tests both write through it."""

from __future__ import annotations

import functools
import http.client
import json
import math
import os
import ssl
import time
import uuid
from dataclasses import dataclass, field
from typing import Any

PROMPT = "What is the capital of France?"
AGENT_PREFIX = "failover-"
# A search returns at most 50 passages, so one search lists all passages of an agent.
PASSAGES_PER_AGENT = 50


class RequestFailed(Exception):
    """The status is 0 if there was no complete response."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"{status} {text[:200]}")
        self.status = status


@functools.lru_cache(maxsize=4)
def _context(ca_file: str, _modified: int) -> ssl.SSLContext:
    """The modification time is part of the cache key, because a CA rotation replaces the file."""
    return ssl.create_default_context(cafile=ca_file or None)


@dataclass
class Edge:
    """Each request has its own connection, so it goes to the host that holds the address at that moment."""

    address: str
    ca_file: str
    key: str = field(repr=False)
    timeout_seconds: float = 10  # for each read
    total_seconds: float = math.inf  # keepalives would extend a stream without limit

    def request(self, method: str, path: str, body: object = None, /, **headers: str) -> tuple[int, str]:
        """Return the status and the body, or 0 and the reason if there is no complete response."""
        context = _context(self.ca_file, os.stat(self.ca_file).st_mtime_ns if self.ca_file else 0)
        connection = http.client.HTTPSConnection(self.address, timeout=self.timeout_seconds, context=context)
        deadline = time.monotonic() + self.total_seconds
        try:
            content = None if body is None else json.dumps(body)
            connection.request(method, path, content, {"Authorization": f"Bearer {self.key}", **headers})
            with connection.getresponse() as response:
                received = bytearray()
                while chunk := response.read1():
                    received += chunk
                    if time.monotonic() > deadline:
                        raise TimeoutError(f"no complete response within {self.total_seconds:g} s")
                if response.length:
                    raise http.client.IncompleteRead(bytes(received), response.length)
                return response.status, received.decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)
        finally:
            connection.close()

    def require(self, method: str, path: str, body: object = None, /, **headers: str) -> tuple[int, str]:
        """Like `request`, but raise RequestFailed unless the status is 2xx."""
        status, text = self.request(method, path, body, **headers)
        if not 200 <= status < 300:
            raise RequestFailed(status, text)
        return status, text


@dataclass
class Client:
    """Writes numbered records for one tenant. A write returns True for a result, and False for 202."""

    edge: Edge
    tenant: int
    run: str = field(default_factory=lambda: uuid.uuid4().hex[:8])

    def task_id(self, number: int) -> str:
        return f"{self.run}-0000-4000-8000-{number:012x}"

    def _post(self, path: str, agent: str, prefer: str = "wait=10", **body: object) -> tuple[int, str]:
        return self.edge.require("POST", path, {"tenant_id": self.tenant, "agent_id": agent, **body}, Prefer=prefer)

    def _agent(self, name: object) -> str:
        return f"{AGENT_PREFIX}{self.run}-{name}"

    def submit(self, number: int, agent: str = "", prefer: str = "wait=10") -> bool:
        agent = agent or self._agent(number)
        return self._post("/v1/tasks", agent, prefer, task_id=self.task_id(number), prompt=PROMPT)[0] == 200

    def is_done(self, task_id: str) -> bool:
        status, text = self.edge.request("GET", f"/v1/tasks/{task_id}")
        return status == 200 and json.loads(text)["status"] == "done"

    def stream(self, number: int) -> bool:
        chat = {"stream": True, "max_tokens": 5, "messages": [{"role": "user", "content": PROMPT}]}
        headers = {"X-Tenant-Id": str(self.tenant), "X-Agent-Id": self._agent(f"stream-{number}")}
        status, text = self.edge.require("POST", "/v1/chat/completions", chat, **headers)
        last = text.strip().rpartition("\n")[2]
        if last != "data: [DONE]":
            raise RequestFailed(status, f"the stream ended with {last}")
        return True

    def store(self, number: int) -> bool:
        agent = self._agent(f"memory-{number // PASSAGES_PER_AGENT}")
        passage = {"id": str(number), "text": f"Seat {number} is free."}
        return self._post("/v1/memory/passages", agent, passages=[passage])[0] == 200

    def search(self, agent: int) -> set[int]:
        """Return the numbers of an agent's passages. Passage n belongs to agent n // PASSAGES_PER_AGENT."""
        name = self._agent(f"memory-{agent}")
        status, text = self._post("/v1/memory/search", name, prompt="Which seat is free?", limit=PASSAGES_PER_AGENT)
        if status != 200:
            raise RequestFailed(status, "the search has no result yet")
        return {int(passage["id"]) for passage in json.loads(text)["passages"]}

    def history(self) -> list[dict[str, Any]]:
        text = self.edge.require("GET", f"/v1/history/export?tenant_id={self.tenant}")[1]
        return [json.loads(line) for line in text.split("\n") if line]

    def erase_tenant(self) -> None:
        status, text = self.edge.require("POST", "/v1/erasures", {"tenant_id": self.tenant})
        if not json.loads(text).get("complete"):
            raise RequestFailed(status, f"the erasure of tenant {self.tenant} is incomplete")
