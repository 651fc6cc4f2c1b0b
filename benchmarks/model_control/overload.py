"""The row overload: one tenant sends ten times the sustainable rate of chats for 5 minutes."""

from __future__ import annotations

import asyncio
import secrets
import time
from argparse import Namespace
from collections import Counter
from statistics import median, quantiles
from typing import Any, NamedTuple

from benchmarks.common import model_stub
from benchmarks.common.model_client import COMPLETE, Client, in_parallel, user
from benchmarks.common.model_lab import AGENTS, HOSTS, ModelLab

TOKENS, SERVICE_SECONDS = 4, 2
OVERLOAD_SECONDS, RECOVERY_SECONDS = 300, 75
CLIENTS, CALIBRATION_REQUESTS = 30, 180
RESTARTS = f"systemctl show -p NRestarts '*.service' | grep -v '=0$' | grep . | sort; docker ps -qf name={AGENTS}"


class Request(NamedTuple):
    began: float
    ended: float
    end: str


async def send(client: Client) -> Request:
    began = time.monotonic()
    reply = await client.chat(user(model_stub.prompt(secrets.token_hex(4), TOKENS, SERVICE_SECONDS)), TOKENS)
    return Request(began, time.monotonic(), reply.end)


async def at_rate(client: Client, rate: float, seconds: float) -> list[asyncio.Task[Request]]:
    began, requests = time.monotonic(), []
    for number in range(round(rate * seconds)):
        await asyncio.sleep(began + number / rate - time.monotonic())
        requests.append(asyncio.create_task(send(client)))
    return requests


async def measure(lab: ModelLab) -> dict[str, Any]:
    """After the overload, one request is sent every 2 seconds. It is normal if it takes less than twice the model's time."""
    async with lab.edge() as client:
        steady = (await in_parallel(CLIENTS, CALIBRATION_REQUESTS, lambda _number: send(client)))[CLIENTS:]
        if any(each.end != COMPLETE for each in steady):
            raise RuntimeError("A request failed before the overload.")
        best = (len(steady) - 1) / (steady[-1].ended - steady[0].ended)
        began, running = time.monotonic(), await at_rate(client, 10 * best, OVERLOAD_SECONDS)
        ended = time.monotonic()
        after = await asyncio.gather(*await at_rate(client, 0.5, RECOVERY_SECONDS))
        during = await asyncio.gather(*running)
    rejected = [each.ended - each.began for each in during if each.end.startswith(("429", "503"))]
    late = [each.began for each in after if each.end != COMPLETE or each.ended - each.began > 2 * SERVICE_SECONDS]
    served = sum(each.end == COMPLETE and each.ended < ended for each in during)
    return {
        "Best throughput, per s": round(best, 2),
        "Sent, per s": round(len(during) / (ended - began), 1),
        "Throughput, % of the best (target: 80)": round(100 * served / (ended - began) / best),
        "Responses": dict(Counter(each.end for each in during)),
        "Time to a rejection, median and p99 in s": [
            round(median(rejected), 2),
            round(quantiles(rejected, n=100)[-1], 2),
        ],
        "Last slow request after the end, s (target: 60)": round(max(late, default=ended) - ended),
    }


def overload(lab: ModelLab, _options: Namespace) -> dict[str, Any]:
    with lab.stubs(), lab.without_autoscaler():
        before = {host: lab.run(host, RESTARTS) for host in HOSTS}
        result = asyncio.run(measure(lab))
        return result | {"Hosts with a restart": sum(lab.run(host, RESTARTS) != before[host] for host in HOSTS)}
