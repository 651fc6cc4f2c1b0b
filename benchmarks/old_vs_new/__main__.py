"""Compare throughput, latency and availability with a single-host platform, and find the highest request rate.

Needs the three-host lab, root, and Debian's rabbitmq-server and redis-server. Rows that you do not name keep their results.
The rows kill_* kill a service or a host, so leaders and containers can move. Requests stay in the task history.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import functools
import os
import time
from collections.abc import Callable, Sequence
from typing import Any

from benchmarks.common import faults
from benchmarks.common.model_client import COMPLETE, Client
from benchmarks.common.model_lab import HOSTS, ModelLab, wait_for
from benchmarks.common.model_rows import Row, run_rows
from benchmarks.common.processes import machine_seconds, spending
from benchmarks.common.report import LOGS, paragraphs, say, table
from benchmarks.common.usage import idle_cores, layer_of
from benchmarks.old_vs_new import load
from benchmarks.old_vs_new.old import PARTS, OldPlatform

RESULTS = LOGS / "old_vs_new"
#: The requests per second that the old platform's simulated model server can complete.
HOST_RATE = 4
LATENCY_LOADS, CAPACITY_CLIENTS = (0.5, 0.9), (4, 16, 48)
FAULT_RATE, KILLED_AFTER = 2, 3
#: The new platform's fault and host, the old platform's killed parts and their restart delay, and the seconds of load.
FAULTS = {
    "kill_model": (faults.kill_model_server, faults.host_with_virtual_address, ("model",), 2, 15),
    "kill_workers": (faults.kill_workers, faults.host_with_virtual_address, ("workers",), 2, 15),
    "kill_redis": (faults.kill_redis_master, ModelLab.redis_master, ("redis",), 0.1, 25),
    "kill_host": (faults.kill_host, faults.host_with_virtual_address, PARTS, faults.DOWN_SECONDS, 80),
}
METHOD = f"""**The model and the old platform are simulated.** The old platform is FastAPI, Celery, RabbitMQ and Redis on loopback,
without a gateway, TLS, API keys, history or a boot time. Its one model server is like the largest of the new platform's {len(HOSTS)}.
Both platforms share this machine's CPUs. Clients do not retry, and time out after {load.TIMEOUT_SECONDS} s.
In percentiles, a failure counts as a timeout. Downtime is the number of failures divided by the offered rate.
A killed host is off for {faults.DOWN_SECONDS} s."""
COLUMNS = {
    "slots": "Slots",
    "model": "Model time (s)",
    "clients": "Clients",
    "offered": "Offered per second",
    "rate": "Completed per second",
    "requests": "Requests",
    "failed": "Failed",
    "downtime": "Downtime (s)",
    "recovered": "Last 3 s without failures",
    "p50": "p50 (ms)",
    "p99": "p99 (ms)",
    "busy": "Machine's CPU usage (%)",
}
Lines = list[dict[str, Any]]


async def model_slots(lab: ModelLab) -> list[int]:
    found = []
    for host in HOSTS:
        async with lab.guard(host) as guard:
            found.append(int(await guard.get("/guard/slots")))
    return found


class Comparison:
    """Both platforms with the simulated model, until `stack` is closed."""

    def __init__(self, stack: contextlib.ExitStack, lab: ModelLab) -> None:
        slots = asyncio.run(model_slots(lab))
        self.lab, self.slots = lab, {"old": max(slots), "new": sum(slots)}
        self.model_seconds = max(slots) / HOST_RATE
        self.old = OldPlatform(stack, max(slots))
        self.sides: dict[str, Callable[[], Client]] = {"old": self.old.client, "new": lab.edge}
        stack.enter_context(lab.stubs())
        stack.callback(faults.wait_for_recovery, lab)

    async def on_both(
        self, model_seconds: float, arrivals: Sequence[float], *kills: Callable[[], None]
    ) -> dict[str, list[load.Sample]]:
        """The same requests and faults at the same time, so that both platforms meet the same background load."""
        loads = asyncio.gather(*(load.open_loop(client(), model_seconds, arrivals) for client in self.sides.values()))
        if kills:
            await asyncio.sleep(KILLED_AFTER)
            await asyncio.gather(*map(asyncio.to_thread, kills))
        return dict(zip(self.sides, await loads, strict=True))

    def is_warm(self) -> bool:
        """Sends a burst of requests, so that the worker processes open their connections."""
        found = asyncio.run(self.on_both(0.1, [0] * (self.slots["new"] + len(HOSTS))))
        errors = {(side, each.outcome) for side in found for each in found[side] if each.outcome != COMPLETE}
        if errors:
            say(f"Not ready yet: {sorted(errors)}")
        return not errors

    async def saturate(self, side: str, model_seconds: float, clients: int, seconds: float) -> dict[str, Any]:
        began, before = time.monotonic(), machine_seconds()[0]
        with spending(layer_of) as spent:
            line = await load.closed_loop(self.sides[side](), model_seconds, clients, seconds)
        took = time.monotonic() - began
        busy = round(100 * (machine_seconds()[0] - before) / took / (os.cpu_count() or 1))
        line |= {"side": side, "model": model_seconds, "busy": busy}
        say(str(line))
        return line | {"cores": {layer: round(each / took, 3) for layer, each in spent.items()}}

    async def throughput(self) -> Lines:
        """Two clients for each slot."""
        return [
            await self.saturate(side, self.model_seconds, 2 * slots, 12) | {"slots": slots}
            for side, slots in self.slots.items()
        ]

    async def latency(self) -> Lines:
        """Below the old platform's capacity. Above it, that platform's latency only measures the length of the run."""
        lines = []
        for rate in (share * HOST_RATE for share in LATENCY_LOADS):
            found = await self.on_both(self.model_seconds, load.random_arrivals(rate, 50))
            lines += [{"side": side, "offered": rate, **load.summary(found[side])} for side in found]
        return lines

    async def capacity(self) -> Lines:
        """The model responds at once, so the rest of the platform limits the rate."""
        idle = await idle_cores(layer_of, 10)
        new = [await self.saturate("new", 0, clients, 10) | {"idle": idle} for clients in CAPACITY_CLIENTS]
        return [await self.saturate("old", 0, clients, 4) for clients in CAPACITY_CLIENTS] + new

    async def fault(self, name: str) -> Lines:
        kill, choose, parts, down_seconds, seconds = FAULTS[name]
        host, arrivals = choose(self.lab), [number / FAULT_RATE for number in range(seconds * FAULT_RATE)]
        kills = (lambda: self.old.restart(parts, down_seconds), lambda: kill(self.lab, host))
        lines = []
        for side, samples in (await self.on_both(self.model_seconds, arrivals, *kills)).items():
            line = {"side": side, "offered": FAULT_RATE, **load.summary(samples)}
            recovered = all(each.outcome == COMPLETE for each in samples[-3 * FAULT_RATE :])
            lines.append(line | {"downtime": line["failed"] / FAULT_RATE, "recovered": "yes" if recovered else "no"})
        return lines

    def run(self, name: str) -> Lines:
        if name in FAULTS:
            faults.wait_for_recovery(self.lab)
        wait_for("both platforms to serve requests", self.is_warm)
        lines = asyncio.run(self.fault(name) if name in FAULTS else getattr(self, name)())
        return [{"model": self.model_seconds, **line} for line in lines]


def layers_table(lines: Lines) -> str:
    best = max((line for line in lines if line["side"] == "new"), key=lambda line: line["rate"])
    cores = [(layer, best["idle"].get(layer, 0), used) for layer, used in best["cores"].items()]
    cores.sort(key=lambda row: row[1] - row[2])
    header = ["Layer, by added CPU time", "Idle (cores)", f"At {best['rate']} requests per second (cores)"]
    return table(header, [[layer, f"{idle:.2f}", f"{used:.2f}"] for layer, idle, used in cores])


def page(runs: dict[str, Any]) -> str:
    tables = [
        table([f"`{name}`", *COLUMNS.values()], [[line["side"], *map(line.get, COLUMNS)] for line in run["lines"]])
        for name, run in runs.items()
    ]
    return paragraphs(METHOD, *tables, layers_table(runs["capacity"]["lines"]) if "capacity" in runs else "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    with contextlib.ExitStack() as stack:

        @functools.cache
        def comparison(lab: ModelLab) -> Comparison:
            try:
                return Comparison(stack, lab)
            except Exception as error:  # every row would fail in the same way
                raise SystemExit(f"Setting up the platforms failed: {error!r}") from error

        def row(name: str, lab: ModelLab, options: argparse.Namespace) -> dict[str, Any]:
            return {"lines": [line for _ in range(options.rounds) for line in comparison(lab).run(name)]}

        # Latency runs first, because a saturated platform starts more agents.
        names = ("latency", "throughput", "capacity", *FAULTS)
        rows: dict[str, Row] = {name: functools.partial(row, name) for name in names}
        run_rows(parser, rows, RESULTS, page, rounds=1)


if __name__ == "__main__":
    main()
