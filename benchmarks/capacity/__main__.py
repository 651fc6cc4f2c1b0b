"""Measure the throughput of the whole platform, and the CPU time per request in each layer.

Needs a lab with the request path: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml make lab`.
Monitoring and tracing are stopped during the run. Requests use the echo backend.
The rate starts at 50 requests per second and rises by 25 % every 8 s, while 99.9 % succeed with a p99 of at most 200 ms.
The baseline is FastAPI and Celery with default settings, without TLS, replication or history.
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import json
import os
import tempfile
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from benchmarks.capacity import plain
from benchmarks.common import vegeta
from benchmarks.common.load import LAYERS, WAIT, Subject, carries, layer_in_lab, rising, unwatched
from benchmarks.common.processes import spending
from benchmarks.common.report import LOGS, keep, paragraphs, say, table
from benchmarks.common.request_path import Lab
from tests.integration import rabbitmq_servers
from tests.tools import runtime
from tests.tools.servers import built

RESULTS = LOGS / "capacity"
KINDS = {"Waits for the result": WAIT, "Asynchronous (202)": "respond-async"}
IDLE_SECONDS = 30


@contextlib.contextmanager
def plain_set_up() -> Iterator[Subject]:
    with tempfile.TemporaryDirectory(prefix="sutazai-capacity-") as name, contextlib.ExitStack() as stack:
        Path(name).chmod(0o755)  # for the broker's user
        broker = rabbitmq_servers.Node(Path(name), 0)
        broker.start()
        stack.callback(rabbitmq_servers.stop_port_mapper, broker.epmd)
        stack.callback(broker.kill)
        broker.wait()
        assert broker.process
        running = stack.enter_context(plain.plain(Path(name), broker))
        layers = {running.agent: "agents", running.worker: "workers", running.redis: "Redis"}
        layers[broker.process.pid] = "RabbitMQ"
        targets = vegeta.tasks(f"http://127.0.0.1:{running.port}", WAIT)
        yield Subject(
            functools.partial(vegeta.from_here, built("vegeta")["VEGETA_BIN"], targets),
            lambda process: "load tool" if process.number == os.getpid() else layers.get(process.session),
        )


def idle() -> dict[str, float]:
    """Share of a core by layer while nobody asks."""
    with spending(layer_in_lab) as spent:
        time.sleep(IDLE_SECONDS)
    return {layer: round(seconds / IDLE_SECONDS, 3) for layer, seconds in spent.items()}


def under_load(done: dict[str, Any]) -> str:
    kinds = [*KINDS, plain.NAME]
    best = [max(filter(carries, done[kind]), key=lambda step: step["rate"], default=done[kind][0]) for kind in kinds]
    costs = [step["milliseconds_each"] for step in best]
    rows = [
        ["Requests per second", *(f"{'' if carries(step) else 'less than '}{step['rate']}" for step in best)],
        ["Latency: p50, p99 (ms)", *(f"{step['median']:.0f}, {step['p99']:.0f}" for step in best)],
        ["**CPU time per request (ms)**", *(f"**{sum(cost.values()):.2f}**" for cost in costs)],
        *([layer, *(f"{cost[layer]:.2f}" if layer in cost else "" for cost in costs)] for layer in LAYERS),
    ]
    return table(["", *kinds], rows)


def page(done: dict[str, Any]) -> str:
    cores = [[layer, f"{done['idle'][layer]:.3f}"] for layer in LAYERS if done["idle"].get(layer, 0) > 0]
    return paragraphs(
        under_load(done),
        f"CPU usage of the {done['hosts']} hosts without any requests:",
        table(["Layer", "CPU cores"], [*cores, ["**Total**", f"**{sum(done['idle'].values()):.3f}**"]]),
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.parse_args()
    if reason := rabbitmq_servers.unavailable():
        parser.error(reason)
    runtime.venv()
    lab = Lab()
    done: dict[str, Any] = {"date": f"{datetime.now(UTC):%Y-%m-%d}", "hosts": len(lab.addresses)}
    with unwatched(lab):
        done["idle"] = idle()
        say(json.dumps(done["idle"]))
        for kind, prefer in KINDS.items():
            targets = vegeta.tasks(f"https://{lab.virtual_address}", prefer)
            done[kind] = rising(Subject(functools.partial(lab.vegeta, targets), layer_in_lab))
        with plain_set_up() as subject:
            done[plain.NAME] = rising(subject)
        keep(RESULTS, done, page(done))


if __name__ == "__main__":
    main()
