"""The row budget: many clients spend one API consumer's token budget while the Redis master is killed."""

from __future__ import annotations

import asyncio
import contextlib
import json
import random
import secrets
import shlex
import time
from argparse import Namespace
from collections import Counter
from collections.abc import Iterator
from typing import Any

from benchmarks.common import model_stub
from benchmarks.common.faults import kill_redis_master
from benchmarks.common.model_client import COMPLETE, Client, Reply, user
from benchmarks.common.model_lab import AGENTS, HOSTS, REDIS, WAIT_SECONDS, ModelLab
from benchmarks.common.report import say

CONSUMER, VARIABLE = "alpha", "SUTAZAI_USAGE_CONSUMERS"
REFUSED = "429 insufficient_quota"
#: The stub counts a token for each byte, so a request uses most of its reservation. That leaves little room for errors.
PADDING, TOKENS, SERVICE_SECONDS = "x" * 4000, 50, 1
TOKENS_PER_CALLER = 10_000
#: The budget counts as spent after this time with only refusals.
QUIET_SECONDS = 8
COUNTERS = f"{REDIS} --scan --pattern 'usage:{{{CONSUMER}}}:[0-9]*'"


@contextlib.contextmanager
def limited(lab: ModelLab, budget: int) -> Iterator[None]:
    """Gives the agents the variable that agent_consumer_limits sets. All agents are replaced at once, to save time."""
    (service,) = json.loads(lab.run(HOSTS[0], f"docker service inspect {AGENTS}"))
    pace, variables = service["Spec"]["UpdateConfig"], service["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"]
    before = [f"--env-add={each}" for each in variables if each.startswith(f"{VARIABLE}=")] or [f"--env-rm={VARIABLE}"]
    at_once = ("--update-parallelism=0", "--update-monitor=1s")

    def update(*options: str) -> None:
        lab.run(HOSTS[0], shlex.join(["docker", "service", "update", "--quiet", *options, AGENTS]))

    limits = json.dumps([{"name": CONSUMER, "token_budget": budget, "budget_period": "month"}])
    with contextlib.ExitStack() as stack:
        usual = (f"--update-parallelism={pace['Parallelism']}", f"--update-monitor={pace['Monitor']}ns")
        stack.callback(update, "--detach", *usual)
        stack.callback(update, *at_once, *before)
        stack.callback(reset_counter, lab)
        update(*at_once, f"--env-add={VARIABLE}={limits}")
        lab.wait_for_agents()
        yield


def reset_counter(lab: ModelLab) -> None:
    lab.run(lab.redis_master(), f"for key in $({COUNTERS}); do {REDIS} del $key; done")


def counter(lab: ModelLab) -> int:
    return sum(
        map(int, lab.run(lab.redis_master(), f"for key in $({COUNTERS}); do {REDIS} hget $key spent; done").split())
    )


async def served(lab: ModelLab) -> int:
    total = 0
    for host in HOSTS:
        async with lab.guard(host) as guard:
            total += json.loads(await guard.get("/api/ps"))["served"]
    return total


class Callers:
    def __init__(self, edge: Client) -> None:
        self.edge, self.replies, self.stopping = edge, list[Reply](), False
        self.last_not_refused = time.monotonic()

    def received(self, since: float = 0.0) -> int:
        """Tokens of the complete requests that began after `since`."""
        return sum(reply.usage["total_tokens"] for reply in self.replies if reply.usage and reply.began > since)

    async def call(self) -> None:
        while not self.stopping:
            prompt = f"{model_stub.prompt(secrets.token_hex(4), TOKENS, SERVICE_SECONDS)} {PADDING}"
            self.replies.append(reply := await self.edge.chat(user(prompt), TOKENS))
            if reply.end != REFUSED:
                self.last_not_refused = time.monotonic()
            if reply.end != COMPLETE:
                await asyncio.sleep(random.uniform(2, 6))


async def spend(lab: ModelLab, count: int, budget: int, master: str) -> dict[str, Any]:
    before = await served(lab)
    async with lab.edge(CONSUMER) as edge, asyncio.timeout(WAIT_SECONDS), asyncio.TaskGroup() as group:
        callers = Callers(edge)
        for _ in range(count):
            group.create_task(callers.call())
        while callers.received() < budget / 5:
            await asyncio.sleep(0.05)
        await asyncio.to_thread(kill_redis_master, lab, master)
        killed_at, at_kill = time.monotonic(), callers.received()
        new_master = await asyncio.to_thread(lab.redis_master)
        while time.monotonic() - callers.last_not_refused < QUIET_SECONDS:
            await asyncio.sleep(0.5)
        callers.stopping = True
    return {
        "failed_over": new_master != master,
        "received_at_kill": at_kill,
        "admitted_after_kill": callers.received(killed_at),
        "received": callers.received(),
        "served": await served(lab) - before,
        "counter": await asyncio.to_thread(counter, lab),
        "ends": Counter(reply.end for reply in callers.replies),
    }


def budget(lab: ModelLab, options: Namespace) -> dict[str, Any]:
    tokens, rounds = options.callers * TOKENS_PER_CALLER, []
    with limited(lab, tokens), lab.stubs():
        for _ in range(options.rounds):
            reset_counter(lab)
            rounds.append(asyncio.run(spend(lab, options.callers, tokens, lab.redis_master())))
            say(json.dumps(rounds[-1]))
    return {"callers": options.callers, "budget": tokens, "rounds": rounds}
