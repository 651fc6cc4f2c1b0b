"""The rows that use the lab's real model: batching, overhead and prefix."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import random
import secrets
import time
from argparse import Namespace
from collections.abc import Awaitable, Callable
from typing import Any

from benchmarks.common.model_client import Messages, Reply, in_parallel, story, user
from benchmarks.common.model_lab import HOSTS, MODEL, MODEL_PORT, ModelLab
from benchmarks.common.report import say
from benchmarks.common.usage import MODEL_SERVER, above_idle, idle_cores, layer_of

Send = Callable[[Messages, int], Awaitable[Reply]]
HOST = HOSTS[0]
#: The role's environment file would override the variable.
ONE_SLOT = "EnvironmentFile=\nEnvironment=OLLAMA_NUM_PARALLEL=1"
TURNS, TURN_TOKENS = 10, 16
NOTE = (
    "On day {} the ship left the harbor at dawn with {} barrels of water. The wind came from the west, the crew repaired "
    "two sails, and the cook counted the remaining bread. In the evening the captain wrote down the position and the "
    "weather. Describe that day."
)


async def tokens_of(send: Send, options: Namespace, tokens: int) -> int:
    """Each client sends one request."""
    replies = await in_parallel(options.clients, options.clients, lambda number: send(story(number), tokens))
    return sum(reply.required().usage["completion_tokens"] for reply in replies)


def running_slots(lab: ModelLab) -> int:
    variables = lab.run(HOST, "cat /proc/$(systemctl show -P MainPID ollama)/environ").split("\0")
    return int(next(each for each in variables if each.startswith("OLLAMA_NUM_PARALLEL=")).partition("=")[2])


def batching(lab: ModelLab, options: Namespace) -> dict[str, Any]:
    async def measure(idle: dict[str, float]) -> dict[str, float]:
        async with lab.edge() as edge:
            await tokens_of(edge.stream, options, 1)  # loads the model
            began = time.monotonic()
            with above_idle(layer_of, idle) as spent:
                tokens = await tokens_of(edge.stream, options, options.tokens)
        if sum(spent.values()) < spent[MODEL_SERVER] / 2:
            raise RuntimeError(
                "The idle load varies too much for this measurement. Use a quiet machine, or more tokens."
            )
        seconds = {"seconds": time.monotonic() - began, "cpu": sum(spent.values()), "model_cpu": spent[MODEL_SERVER]}
        return {"tokens": tokens} | {name: round(value, 2) for name, value in seconds.items()}

    async def slots() -> int:
        async with lab.guard(HOST) as guard:
            return int(await guard.get("/guard/slots"))

    result: dict[str, Any] = {"clients": options.clients, "slots": asyncio.run(slots()), "single": [], "batched": []}
    with lab.model_hosts([lab.addresses[HOST]]), lab.drop_in("ollama", [HOST]) as restart:
        idle = asyncio.run(idle_cores(layer_of, options.idle_seconds))
        idle.pop(MODEL_SERVER, None)  # it may still be loading its model, and is otherwise idle
        for _ in range(options.rounds):
            for side, lines in (("single", ONE_SLOT), ("batched", "")):
                restart(lines)
                lab.wait_on_each("Ollama", f"curl -fs http://127.0.0.1:{MODEL_PORT}/api/ps", [HOST])
                if (found := running_slots(lab)) != (1 if lines else result["slots"]):
                    raise RuntimeError(f"Ollama runs with {found} slots, which is wrong for the side {side}.")
                result[side].append(asyncio.run(measure(idle)))
                say(f"{side}: {result[side][-1]}")
    lab.wait_for_model_servers()
    return result


def overhead(lab: ModelLab, options: Namespace) -> dict[str, Any]:
    async def measure() -> dict[str, list[float]]:
        async with lab.edge() as edge, lab.guard(HOST) as guard:
            sides: dict[str, Send] = {"direct": functools.partial(guard.ollama, MODEL), "platform": edge.stream}
            rates: dict[str, list[float]] = {side: [] for side in sides}
            for send in sides.values():
                await tokens_of(send, options, 1)
            for _ in range(options.rounds):
                for side, send in sides.items():
                    began = time.monotonic()
                    tokens = await tokens_of(send, options, options.tokens)
                    rates[side].append(round(tokens / (time.monotonic() - began), 1))
                    say(f"{side}: {rates[side][-1]} tokens per second")
        return rates

    with lab.model_hosts([lab.addresses[HOST]]):
        return {"clients": options.clients, **asyncio.run(measure())}


async def last_turns(send: Send, conversations: int) -> list[int]:
    """Milliseconds to the first token of each conversation's last turn. Only that turn has the servers to itself."""

    async def turn(messages: Messages) -> Reply:
        messages += user(NOTE.format(len(messages) // 2 + 1, 90 - len(messages)))
        reply = (await send(messages, TURN_TOKENS)).required()
        messages.append({"role": "assistant", "content": reply.text})
        return reply

    # A random name keeps a conversation from using the cache of an earlier one.
    histories = [
        [{"role": "system", "content": f"Ship {secrets.token_hex(3)} has a log, which you summarize."}]
        for _ in range(conversations)
    ]
    for _ in range(TURNS - 1):
        await asyncio.gather(*map(turn, histories))
    replies = [await turn(messages) for messages in histories]
    if not all(reply.text for reply in replies):
        raise RuntimeError("The model wrote no text in a last turn.")
    return [round(1000 * (reply.first_token - reply.began)) for reply in replies]


def prefix(lab: ModelLab, options: Namespace) -> dict[str, Any]:
    async def measure() -> dict[str, Any]:
        async with contextlib.AsyncExitStack() as stack:
            edge = await stack.enter_async_context(lab.edge())
            guards = [await stack.enter_async_context(lab.guard(host)) for host in HOSTS]
            await asyncio.gather(*(guard.ollama(MODEL, story(0), 1) for guard in guards))
            sides: dict[str, Send] = {
                "random": lambda messages, tokens: random.choice(guards).ollama(MODEL, messages, tokens),
                "platform": edge.stream,
            }
            times: dict[str, list[int]] = {side: [] for side in sides}
            for _ in range(options.rounds):
                for side, send in sides.items():
                    times[side] += await last_turns(send, options.conversations)
                    say(f"{side}: {times[side]} ms")
        return times

    lab.wait_for_model_servers()
    return asyncio.run(measure())
