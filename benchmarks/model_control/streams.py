"""The rows streams and real-streams: long streams while processes and a whole host are killed."""

from __future__ import annotations

import asyncio
import contextlib
import json
import secrets
import time
from argparse import Namespace
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import aiohttp

from benchmarks.common import faults, model_stub
from benchmarks.common.model_client import COMPLETE, Client, Reply, in_parallel, story, user
from benchmarks.common.model_lab import HOSTS, WAIT_SECONDS, ModelLab, guard_metric
from benchmarks.common.report import say

TOKENS, SERVICE_SECONDS, TOOL_EVERY = 100, 4, 10
STUB_CLIENTS, REAL_CLIENTS = 40, 16
SHORT, DIFFERENT = "short", "different"
WORDS = {"type": "array", "items": {"enum": model_stub.WORDS}}
WORDS_OF_CALL = {**WORDS, "minItems": model_stub.TOOL_WORDS, "maxItems": model_stub.TOOL_WORDS}
PARAMETERS = {"type": "object", "properties": {"words": WORDS_OF_CALL}, "required": ["words"]}
FORCED_CALL = {
    "tools": [{"type": "function", "function": {"name": model_stub.TOOL, "parameters": PARAMETERS}}],
    "tool_choice": "required",
}
#: The time in which a kill closes connections.
EFFECT_SECONDS = 3


@dataclass
class Stream:
    real: bool
    calls_tool: bool
    name: str = field(default_factory=lambda: secrets.token_hex(4))
    reply: Reply = field(default_factory=Reply)

    def is_short(self) -> bool:
        """Only the real model can stop early. The stub's streams are compared with their full text."""
        return self.real and self.reply.end == COMPLETE and self.reply.usage["completion_tokens"] < TOKENS

    def outcome(self, stored: dict[str, Any]) -> str:
        """COMPLETE, SHORT, DIFFERENT, or an error. A short stream that is wrong counts as wrong."""
        reply = self.reply
        if reply.end != COMPLETE:
            return reply.end
        if "output" not in stored:
            return "no stored result"
        if (reply.text, reply.tool_calls) != (stored["output"], stored.get("tool_calls", [])):
            return DIFFERENT
        if self.calls_tool and not reply.tool_calls:
            return "no tool call"
        if not self.real and not self._is_stub_output():
            return DIFFERENT
        return SHORT if self.is_short() else COMPLETE

    def _is_stub_output(self) -> bool:
        calls = [json.loads(call["arguments"]) for call in self.reply.tool_calls]
        if self.calls_tool:
            return (self.reply.text, calls) == ("", [model_stub.tool_arguments(self.name)])
        return (self.reply.text, calls) == ("".join(model_stub.text_tokens(self.name, TOKENS)), [])


class Run:
    def __init__(self, lab: ModelLab, edge: Client, real: bool, count: int) -> None:
        self.lab, self.edge, self.real, self.count = lab, edge, real, count
        self.streams, self.kills, self.kills_done = list[Stream](), list[dict[str, Any]](), False

    async def client(self) -> None:
        """Continues until all kills are done and enough streams are long enough."""
        while not self.kills_done or sum(not each.is_short() for each in self.streams) < self.count:
            number = len(self.streams)
            self.streams.append(stream := Stream(self.real, calls_tool=number % TOOL_EVERY == TOOL_EVERY - 1))
            messages = story(number) if self.real else user(model_stub.prompt(stream.name, TOKENS, SERVICE_SECONDS))
            # The stub stops by itself. A tool call needs room for all its words.
            limit = TOKENS + 10 if self.real and not stream.calls_tool else 5 * TOKENS
            more: dict[str, Any] = FORCED_CALL if stream.calls_tool else {}
            await self.edge.stream(messages, limit, stream.reply, resume=True, temperature=0.7, **more)
            if stream.reply.end != COMPLETE:
                say(f"Stream {number} ({stream.reply.id}): {stream.reply.end}")
                await asyncio.sleep(1)

    def with_text(self) -> list[Reply]:
        """The streams that are in the middle of their text."""
        return [each.reply for each in self.streams if each.reply.text and not each.reply.end]

    async def guards(self, metric: str) -> dict[str, int]:
        found = {}
        for host in HOSTS:
            async with self.lab.guard(host) as guard:
                found[host] = guard_metric(await guard.get("/guard/metrics?scope=server"), metric)
        return found

    async def kill(
        self, name: str, kill: Callable[[ModelLab, str], None], choose: Callable[[ModelLab], str] | None
    ) -> None:
        """Without `choose`, the host with the busiest model server. A hit is a stream, connection or slot that was in use at the kill."""
        host = await asyncio.to_thread(choose, self.lab) if choose else ""
        async with asyncio.timeout(WAIT_SECONDS):
            while len(self.with_text()) < REAL_CLIENTS / 2:
                await asyncio.sleep(0.1)
        sessions = await self.guards("current_sessions")
        host = host or max(sessions, key=sessions.__getitem__)
        receiving = (
            await asyncio.to_thread(faults.receiving_workers, self.lab, host) if kill is faults.kill_workers else 0
        )
        running = [(reply, reply.interruptions) for reply in self.with_text()]
        await asyncio.to_thread(kill, self.lab, host)
        await asyncio.sleep(EFFECT_SECONDS)
        if kill is faults.kill_workers:
            hit = receiving
        elif kill is faults.kill_model_server:
            hit = sessions[host]
        elif kill is faults.kill_redis_master:
            hit = len(running)
        else:
            hit = sum(reply.interruptions > before for reply, before in running)
        self.kills.append({"killed": name, "host": host, "running": len(running), "hit": hit})
        say(f"{self.kills[-1]}; {len(self.streams)} streams so far")
        await asyncio.to_thread(faults.wait_for_recovery, self.lab)

    async def kill_all(self) -> None:
        await self.kill("agents of a host", faults.kill_agents, faults.host_with_agents)
        await self.kill("inference workers of a host", faults.kill_workers, faults.host_with_busy_workers)
        await self.kill("a model server", faults.kill_model_server, None)
        await self.kill("the Redis master", faults.kill_redis_master, ModelLab.redis_master)
        await self.kill("the host with the virtual address", faults.kill_host, faults.host_with_virtual_address)
        self.kills_done = True

    async def stored(self, reply: Reply) -> dict[str, Any]:
        for _ in range(3 if reply.end == COMPLETE else 0):
            with contextlib.suppress(aiohttp.ClientError, TimeoutError):
                return dict(json.loads(await self.edge.get(f"/v1/tasks/{reply.id.removeprefix('chatcmpl-')}")))
            await asyncio.sleep(1)
        return {}

    async def check(self, number: int) -> str:
        stream = self.streams[number]
        outcome = stream.outcome(stored := await self.stored(stream.reply))
        if outcome not in (COMPLETE, SHORT):
            say(f"{outcome}: {stream}, stored: {stored}")
        return outcome


async def measure(lab: ModelLab, real: bool, count: int) -> dict[str, Any]:
    began = time.monotonic()
    async with lab.edge() as edge:
        run, clients = Run(lab, edge, real, count), REAL_CLIENTS if real else STUB_CLIENTS
        async with asyncio.TaskGroup() as group:
            group.create_task(run.kill_all())
            for _ in range(clients):
                group.create_task(run.client())
                await asyncio.sleep(SERVICE_SECONDS / clients)  # so that a kill finds streams at every stage
        seconds = round(time.monotonic() - began)
        outcomes = Counter(await in_parallel(8, len(run.streams), run.check))
    return {
        "clients": clients,
        "seconds": seconds,
        "outcomes": outcomes,
        "tool_calls": sum(each.calls_tool and not each.is_short() for each in run.streams),
        "resumed": sum(each.reply.interruptions > 0 for each in run.streams),
        "kills": run.kills,
    }


def streams(lab: ModelLab, options: Namespace) -> dict[str, Any]:
    with lab.stubs():
        return asyncio.run(measure(lab, real=False, count=options.streams))


def real_streams(lab: ModelLab, options: Namespace) -> dict[str, Any]:
    faults.wait_for_recovery(lab)
    return asyncio.run(measure(lab, real=True, count=options.real_streams))
