"""Sends chat requests for the simulated model, without retries, and summarizes their outcomes."""

from __future__ import annotations

import asyncio
import math
import random
import secrets
import time
from collections import Counter
from collections.abc import Sequence
from typing import Any, NamedTuple

from benchmarks.common import model_stub
from benchmarks.common.model_client import COMPLETE, Client, user

TOKENS, TIMEOUT_SECONDS = 8, 15


class Sample(NamedTuple):
    sent: float
    seconds: float
    outcome: str


async def request(client: Client, model_seconds: float, delay: float = 0) -> Sample:
    """Latency counts from the scheduled time, so a late client cannot hide a stall."""
    name, sent = secrets.token_hex(6), time.monotonic() + delay
    await asyncio.sleep(delay)
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            reply = await client.chat(user(model_stub.prompt(name, TOKENS, model_seconds)), TOKENS)
        wrong = reply.end == COMPLETE and reply.text.strip() != "".join(model_stub.text_tokens(name, TOKENS)).strip()
        outcome = "wrong text" if wrong else reply.end
    except TimeoutError:
        outcome = "timeout"
    return Sample(sent, time.monotonic() - sent, outcome)


def summary(samples: Sequence[Sample]) -> dict[str, Any]:
    """In the percentiles, a failed request counts as a timeout."""
    times = sorted(each.seconds if each.outcome == COMPLETE else TIMEOUT_SECONDS for each in samples)
    errors = Counter(each.outcome for each in samples if each.outcome != COMPLETE)
    ranks = {f"p{rank}": round(1000 * times[math.ceil(len(times) * rank / 100) - 1]) for rank in (50, 99)}
    return {"requests": len(samples), "failed": errors.total(), "errors": errors, **ranks}


def random_arrivals(rate: float, seconds: float) -> list[float]:
    """Poisson arrivals with exactly this mean rate. The same arguments give the same times."""
    generator = random.Random(0)
    return sorted(generator.uniform(0, seconds) for _ in range(round(rate * seconds)))


async def open_loop(client: Client, model_seconds: float, arrivals: Sequence[float]) -> list[Sample]:
    async with client:
        return await asyncio.gather(*(request(client, model_seconds, delay) for delay in arrivals))


async def closed_loop(client: Client, model_seconds: float, clients: int, seconds: float) -> dict[str, Any]:
    """Counts the successes in `seconds`, after a warm-up. Clients start one by one, so responses do not come in waves."""
    start, samples = time.monotonic() + 2 * model_seconds + 1, list[Sample]()

    async def send(number: int) -> None:
        await asyncio.sleep(2 * model_seconds * number / clients)
        while time.monotonic() < start + seconds:
            samples.append(await request(client, model_seconds))

    async with client:
        await asyncio.gather(*map(send, range(clients)))
    done = sum(each.outcome == COMPLETE and 0 <= each.sent + each.seconds - start < seconds for each in samples)
    return {"clients": clients, "rate": round(done / seconds, 1), **summary(samples)}
