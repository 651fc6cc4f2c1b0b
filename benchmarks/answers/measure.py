"""The measurement. It is a pytest file because it uses the server fixtures of the runtime's tests."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import statistics
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / part) for part in ("", "runtime/src", "runtime/tests")]

from servers_here import (  # noqa: E402 found by the path above
    agent,
    broker,
    broker_settings,
    environment,
    partition_worker,
    redis_settings,
    topology,
    worker,
)

from benchmarks.common.commits import runtime_at  # noqa: E402 found by the path above
from benchmarks.common.plain import NAME as PLAIN  # noqa: E402 found by the path above
from benchmarks.common.plain import Plain, plain  # noqa: E402 found by the path above
from benchmarks.common.processes import Process, spending  # noqa: E402 found by the path above
from benchmarks.common.report import keep, table  # noqa: E402 found by the path above
from sutazai_runtime.partitioning import partition_names  # noqa: E402 found by the path above
from sutazai_runtime.settings import BrokerSettings, RedisSettings  # noqa: E402 found by the path above
from tests.integration.rabbitmq_servers import Node  # noqa: E402 found by the path above

__all__ = ["broker", "broker_settings", "redis_settings", "topology"]

RESULTS = Path(__file__).resolve().parent
ROUNDS, WARM_SECONDS, SECONDS, CLIENTS = 3, 2, 8, 8
LAYERS = ("agent", "worker", "broker", "redis")
#: Clients that keep their connections, each with an agent id of its own.
CLIENT = """
import http.client, json, sys, threading, time
port, seconds, clients = int(sys.argv[1]), float(sys.argv[2]), int(sys.argv[3])
end, times, failed = time.monotonic() + seconds, [], []
def work(number):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    body = json.dumps({"tenant_id": 42, "agent_id": f"agent-{number}", "prompt": "Why?"})
    while time.monotonic() < end:
        began = time.monotonic()
        connection.request("POST", "/v1/tasks", body, {"Content-Type": "application/json", "Prefer": "wait=9"})
        answer = connection.getresponse()
        answer.read()
        (times if answer.status == 200 else failed).append((time.monotonic() - began) * 1000)
threads = [threading.Thread(target=work, args=(number,)) for number in range(clients)]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(json.dumps({"times": times, "failed": len(failed)}))
"""


def layer_of(running: SetUp | Plain, brokers: int, process: Process) -> str | None:
    """Worker and broker are sessions of their own. Redis are the servers on loopback, not a lab's."""
    if "redis-server 127.0.0.1:" in process.command:
        return "redis"
    sessions = {running.worker: "worker", brokers: "broker"}
    return "agent" if process.number == running.agent else sessions.get(process.session)


def load(port: int, seconds: float) -> dict[str, Any]:
    command = [sys.executable, "-c", CLIENT, str(port), str(seconds), str(CLIENTS)]
    measured: dict[str, Any] = json.loads(subprocess.run(command, check=True, capture_output=True, text=True).stdout)
    return measured


def page(runs: dict[str, list[dict[str, float]]]) -> str:
    header = [
        "Setup",
        "Responses per second",
        "p50 (ms)",
        "p99 (ms)",
        *(f"CPU: {part} (ms)" for part in (*LAYERS, "total")),
    ]
    rows = []
    for name, rounds in runs.items():
        median = {key: statistics.median(each[key] for each in rounds) for key in rounds[0]}
        cpu = (f"{median[key]:.1f}" for key in (*LAYERS, "sum"))
        rows.append([name, *(f"{median[key]:.0f}" for key in ("rate", "median", "p99")), *cpu])
    return table(header, rows)


@dataclass(frozen=True)
class SetUp:
    """What is measured: the port of its HTTP interface, and whose processes are whose."""

    port: int
    agent: int
    worker: int


@contextlib.contextmanager
def platform(source: Path, directory: Path, variables: dict[str, str]) -> Iterator[SetUp]:
    variables = {**variables, "PYTHONPATH": str(source / "runtime" / "src")}
    has_own = (source / "runtime/src/sutazai_runtime/tasks/partitions.py").exists()
    start = partition_worker if has_own else worker  # earlier releases have Celery's only
    with start(directory, variables, *partition_names()) as working, agent(directory, variables) as running:
        port = running.http.base_url.port
        assert port is not None
        yield SetUp(port, running.process.pid, working.pid)


def test_answers(
    topology: object, broker: Node, broker_settings: BrokerSettings, redis_settings: RedisSettings, tmp_path: Path
) -> None:
    assert broker.process is not None
    variables = environment(broker_settings, redis_settings, SUTAZAI_INFERENCE_BACKEND="echo")
    sources = {
        before: Path(before) if Path(before).is_dir() else runtime_at(before, tmp_path / f"before-{number}")
        for number, before in enumerate(os.environ.get("BEFORE", "").split())
    }
    set_ups: dict[str, Callable[[], contextlib.AbstractContextManager[SetUp | Plain]]] = {
        name: functools.partial(platform, source, tmp_path, variables)
        for name, source in {**sources, "this checkout": CHECKOUT}.items()
    }
    set_ups[PLAIN] = functools.partial(plain, tmp_path, broker)
    rows: dict[str, list[dict[str, float]]] = {name: [] for name in set_ups}
    for _round in range(ROUNDS):
        for name, set_up in set_ups.items():
            with set_up() as running:
                load(running.port, WARM_SECONDS)
                with spending(functools.partial(layer_of, running, broker.process.pid)) as spent:
                    said = load(running.port, SECONDS)
            times = said["times"]
            assert times and not said["failed"], said["failed"]
            costs = {layer: spent[layer] * 1000 / len(times) for layer in LAYERS}
            row = {"rate": len(times) / SECONDS, "median": statistics.median(times), "sum": sum(costs.values())}
            rows[name].append({**row, "p99": statistics.quantiles(times, n=100)[98], **costs})
            print(name, {key: round(value, 1) for key, value in rows[name][-1].items()}, flush=True)
    keep(RESULTS, rows, page(rows))
    print(page(rows))
