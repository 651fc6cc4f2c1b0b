"""The measurement. It is a pytest file because it uses the server fixtures of the runtime's tests."""

from __future__ import annotations

import collections
import contextlib
import http.client
import http.server
import itertools
import json
import math
import os
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import httpx

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / part) for part in ("", "runtime/src", "runtime/tests")]

from servers_here import (  # noqa: E402 found by the path above
    agent,
    broker,
    broker_settings,
    environment,
    messages_in,
    redis_settings,
    topology,
    wait_for,
    working,
)

from benchmarks.common.commits import runtime_at  # noqa: E402 found by the path above
from benchmarks.common.processes import spending  # noqa: E402 found by the path above
from benchmarks.common.report import keep, paragraphs, say, table  # noqa: E402 found by the path above
from sutazai_runtime.core.partitioning import backlog_name, partition_names  # noqa: E402 found by the path above
from sutazai_runtime.settings import BrokerSettings, RedisSettings  # noqa: E402 found by the path above

__all__ = ["broker", "broker_settings", "redis_settings", "topology"]

RESULTS = Path(__file__).resolve().parent
BACKLOG, SLOW_SECONDS, FAST_SECONDS = 2000, 2.0, 0.05
SECONDS, WAIT_SECONDS, CLIENTS, THROUGHPUT_CLIENTS = 6, 3, 3, 32
# The p99 of one round is its third slowest request, so the rounds are pooled.
ROUNDS = 3
NOISY, OTHER = 7, 42
BACKLOGS = {"1 agent": 1, "200 agents": 200}
QUEUES = [queue for name in partition_names() for queue in (name, backlog_name(name, 0), backlog_name(name, 1))]
# The defaults of the role `celery`, without an autoscaler.
POOL = {"SUTAZAI_POOL_LEAST": "10", "SUTAZAI_POOL_MOST": "50"}


class Model(http.server.BaseHTTPRequestHandler):
    """Takes as many seconds as the prompt says, for any number of concurrent requests."""

    def do_POST(self) -> None:
        time.sleep(float(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["prompt"]))
        with contextlib.suppress(OSError):  # the worker was stopped
            self.send_response(200)
            self.end_headers()
            self.wfile.write(b'{"response": "Because."}')

    def log_message(self, *_arguments: Any) -> None:
        pass


@contextlib.contextmanager
def model_server() -> Iterator[dict[str, str]]:
    http.server.ThreadingHTTPServer.request_queue_size = 128
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Model) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}"
        yield {"SUTAZAI_INFERENCE_BACKEND": "http", "SUTAZAI_INFERENCE_URL": url, "SUTAZAI_INFERENCE_MODEL": "m"}
        server.shutdown()


def post(connection: http.client.HTTPConnection, tenant: int, number: int, seconds: float, prefer: str) -> int:
    body = json.dumps({"tenant_id": tenant, "agent_id": f"agent-{number}", "prompt": f"{seconds}"})
    connection.request("POST", "/v1/tasks", body, {"Content-Type": "application/json", "Prefer": prefer})
    response = connection.getresponse()
    text = response.read()
    assert response.status in (200, 202), text
    return response.status


def latencies(port: int, clients: int, agents: int, go_on: Callable[[], bool]) -> list[float]:
    """In ms, and infinite for a task without a result after WAIT_SECONDS. The clients never use the same agent."""

    def client(first: int) -> list[float]:
        times = []
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            for number in itertools.takewhile(lambda _: go_on(), itertools.cycle(range(first, agents, clients))):
                began = time.monotonic()
                status = post(connection, OTHER, number, FAST_SECONDS, f"wait={WAIT_SECONDS}")
                times.append((time.monotonic() - began) * 1000 if status == 200 else math.inf)
        return times

    with ThreadPoolExecutor(clients) as threads:
        return sorted(itertools.chain(*threads.map(client, range(clients))))


def lasting(seconds: float) -> Callable[[], bool]:
    end = time.monotonic() + seconds
    return lambda: time.monotonic() < end


def queue_backlog(port: int, agents: int) -> None:
    def client(first: int) -> None:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            for number in range(first, BACKLOG, 4):
                post(connection, NOISY, number % agents, SLOW_SECONDS, "respond-async")

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(client, range(4)))


def summary(times: list[float]) -> dict[str, Any]:
    def percentile(share: float) -> str:
        value = times[math.ceil(share * len(times)) - 1]
        return f"{value:.0f}" if math.isfinite(value) else f"over {WAIT_SECONDS * 1000}"

    return {"requests": len(times), "p50": percentile(0.5), "p99": percentile(0.99), "late": times.count(math.inf)}


def measured(
    variables: dict[str, str], directory: Path, api: httpx.Client, settings: BrokerSettings, rounds: int
) -> dict[str, Any]:
    @contextlib.contextmanager
    def worker(**more: str) -> Iterator[int]:
        command, names = ("sutazai_runtime.tasks.partitions", "-n", "fairness@here"), partition_names()
        with working(directory, {**variables, **POOL, **more}, names, names[-1], *command) as process:
            latencies(port, CLIENTS, 30, lasting(1.5))
            yield process.pid
        wait_for(
            lambda: (
                all(api.delete(f"/queues/%2F/{queue}/contents").is_success for queue in QUEUES)
                and not any(messages_in(settings, queue) for queue in QUEUES)
            ),
            "the queues cannot be purged",
        )

    cases: dict[str, list[float]] = collections.defaultdict(list)
    with agent(directory, variables) as running, model_server() as model:
        port = running.http.base_url.port or 0
        # Not 0 s, for which version 0.1.0 has a shortcut.
        with worker(SUTAZAI_INFERENCE_BACKEND="echo", SUTAZAI_INFERENCE_SERVICE_SECONDS="0.001") as pid:
            with spending(lambda process: "worker" if process.number == pid else None) as spent:
                done = sum(map(math.isfinite, latencies(port, THROUGHPUT_CLIENTS, 320, lasting(SECONDS))))
            throughput = {"rate": round(done / SECONDS), "cpu": round(spent["worker"] * 1000 / done, 2)}
        for name, agents in list(BACKLOGS.items()) * rounds:
            with worker(**model), ThreadPoolExecutor(1) as thread:
                cases["none"] += latencies(port, CLIENTS, 30, lasting(SECONDS / len(BACKLOGS)))
                queueing = thread.submit(queue_backlog, port, agents)
                cases[f"{name}, arriving"] += latencies(port, CLIENTS, 30, lambda: not queueing.done())  # noqa: B023 used at once
                queueing.result()
                cases[f"{name}, queued"] += latencies(port, CLIENTS, 30, lasting(SECONDS))
    return {"throughput": throughput, "latency": {case: summary(sorted(times)) for case, times in cases.items()}}


def page(runs: dict[str, Any]) -> str:
    latency = [[name, case, *row.values()] for name, run in runs.items() for case, row in run["latency"].items()]
    throughput = [[name, *run["throughput"].values()] for name, run in runs.items()]
    return paragraphs(
        table(["Runtime", "Backlog", "Requests", "p50 (ms)", "p99 (ms)", f"No result after {WAIT_SECONDS} s"], latency),
        table(["Runtime", "Responses per second", "Worker CPU per task (ms)"], throughput),
    )


def test_fairness(
    topology: httpx.Client, broker_settings: BrokerSettings, redis_settings: RedisSettings, tmp_path: Path
) -> None:
    commits = os.environ.get("BEFORE", "").split()
    sources = {commit: runtime_at(commit, tmp_path / f"before-{number}") for number, commit in enumerate(commits)}
    runs = {}
    for name, source in {**sources, "this checkout": CHECKOUT}.items():
        variables = environment(broker_settings, redis_settings, PYTHONPATH=str(source / "runtime" / "src"))
        runs[name] = measured(variables, tmp_path, topology, broker_settings, ROUNDS if source == CHECKOUT else 1)
        say(f"{name}: {runs[name]}")
    keep(RESULTS, runs, page(runs))
    print(page(runs))
