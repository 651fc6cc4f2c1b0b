"""A light client for chat requests, to the platform's edge or directly to Ollama."""

from __future__ import annotations

import asyncio
import json
import ssl
import time
import uuid
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Any, TypeVar

import aiohttp

Result = TypeVar("Result")
Messages = list[dict[str, str]]
COMPLETE = "complete"
#: The platform sends a comment every 10 s on a silent stream.
SILENT_SECONDS = 25
RESUME_ATTEMPTS = 30


@dataclass
class Reply:
    """What a client has received so far."""

    text: str = ""
    tool_calls: list[dict[str, str]] = field(default_factory=list)
    usage: dict[str, int] = field(default_factory=dict)
    id: str = ""
    #: COMPLETE, an error, or empty while the request runs.
    end: str = ""
    began: float = field(default_factory=time.monotonic)
    first_token: float = 0.0
    interruptions: int = 0

    def add(self, text: str) -> None:
        if text and not self.text:
            self.first_token = time.monotonic()
        self.text += text

    def required(self) -> Reply:
        if self.end != COMPLETE:
            raise RuntimeError(f"A request failed, so the measurement is invalid: {self.end}")
        return self


def user(text: str) -> Messages:
    return [{"role": "user", "content": text}]


def story(number: int) -> Messages:
    """SmolLM2-135M writes more than 100 tokens for most of these."""
    return user(f"Write a long story about a sailor who visits {number + 2} islands.")


async def failure(response: aiohttp.ClientResponse) -> str:
    text = await response.text()
    try:
        error = json.loads(text)["error"]
        text = error["code"] or error["message"]
    except (ValueError, LookupError, TypeError):
        text = text.strip()
    return f"{response.status} {text[:100]}"


class Client:
    def __init__(self, url: str, tls: ssl.SSLContext | bool = True, key: str = "") -> None:
        self.http = aiohttp.ClientSession(
            url,
            connector=aiohttp.TCPConnector(ssl=tls, limit=0),
            headers={"Authorization": f"Bearer {key}"} if key else {},
            timeout=aiohttp.ClientTimeout(total=300),
        )

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(self, *_error: object) -> None:
        await self.http.close()

    async def get(self, path: str) -> str:
        async with self.http.get(path, raise_for_status=True, timeout=aiohttp.ClientTimeout(total=30)) as response:
            return await response.text()

    async def chat(self, messages: Messages, max_tokens: int) -> Reply:
        reply, body = Reply(), {"model": "default", "messages": messages, "max_tokens": max_tokens}
        try:
            async with self.http.post("/v1/chat/completions", json=body) as response:
                if response.status != 200:
                    return Reply(end=await failure(response))
                found = await response.json()
        except (aiohttp.ClientError, TimeoutError) as error:
            return Reply(end=type(error).__name__)
        reply.text, reply.usage, reply.end = found["choices"][0]["message"]["content"], found["usage"], COMPLETE
        return reply

    async def embed(self, text: str) -> list[float]:
        body = {"model": "default", "input": text}
        async with self.http.post("/v1/embeddings", json=body, raise_for_status=True) as response:
            return list((await response.json())["data"][0]["embedding"])

    async def stream(
        self, messages: Messages, max_tokens: int, reply: Reply | None = None, resume: bool = False, **more: Any
    ) -> Reply:
        """With `resume`, a lost connection or a status from 500 up is retried after a second. An error event is final."""
        reply, headers = reply or Reply(), {"Idempotency-Key": str(uuid.uuid4())}
        body = {"model": "default", "messages": messages, "max_tokens": max_tokens, **more}
        body |= {"stream": True, "stream_options": {"include_usage": True}}
        timeout = aiohttp.ClientTimeout(total=300, sock_connect=5, sock_read=SILENT_SECONDS if resume else None)
        while not reply.end:
            problem = "the stream ended without [DONE]"
            try:
                async with self.http.post("/v1/chat/completions", json=body, headers=headers, timeout=timeout) as got:
                    if got.status == 200:
                        await read_events(got.content, reply, headers)
                    elif got.status < 500:
                        reply.end = await failure(got)
                    else:
                        problem = await failure(got)
            except (aiohttp.ClientError, TimeoutError) as error:
                problem = type(error).__name__
            if reply.end:
                break
            reply.interruptions += 1
            if resume and reply.interruptions <= RESUME_ATTEMPTS:
                await asyncio.sleep(1)
            else:
                reply.end = problem
        return reply

    async def ollama(self, model: str, messages: Messages, max_tokens: int) -> Reply:
        """The request that a worker sends."""
        body = {"model": model, "messages": messages, "options": {"num_predict": max_tokens}}
        reply = Reply(end="the stream ended early")
        async with self.http.post("/api/chat", json=body | {"shift": False, "truncate": False}) as response:
            if response.status != 200:
                return Reply(end=await failure(response))
            async for line in response.content:
                part = json.loads(line)
                if "error" in part:
                    return Reply(end=str(part["error"]))
                reply.add(part["message"]["content"])
                if part["done"]:
                    reply.usage, reply.end = {"completion_tokens": part["eval_count"]}, COMPLETE
        return reply


async def read_events(lines: aiohttp.StreamReader, reply: Reply, headers: dict[str, str]) -> None:
    """Adds a stream's events to `reply`, and the position for resuming to `headers`."""
    async for line in lines:
        if not (line.startswith(b"data: ") and line.endswith(b"\n")):
            continue
        if line.startswith(b"data: [DONE]"):
            reply.end = COMPLETE
            continue
        chunk = json.loads(line[6:])
        if "error" in chunk:
            reply.end = f"error event: {chunk['error']['message'][:100]}"
            return
        reply.id, headers["Last-Event-ID"] = chunk["id"], chunk.get("event_id", "")
        reply.usage = chunk.get("usage") or reply.usage
        for choice in chunk["choices"]:
            reply.add(choice["delta"].get("content") or "")
            reply.tool_calls += [call["function"] for call in choice["delta"].get("tool_calls", ())]


async def in_parallel(clients: int, count: int, send: Callable[[int], Awaitable[Result]]) -> list[Result]:
    """Each client sends its next request when its previous one ends. The results are in the order of their ends."""
    numbers, results = iter(range(count)), list[Result]()

    async def client() -> None:
        for number in numbers:
            results.append(await send(number))

    await asyncio.gather(*(client() for _ in range(clients)))
    return results
