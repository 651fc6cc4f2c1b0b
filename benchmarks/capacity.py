#!/usr/bin/env python3
"""Find out how many answers a second the whole platform gives, and what each costs; write it into benchmarks/capacity/.

On a lab with the request path: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml make lab`, then `.venv/bin/python -m benchmarks.capacity`.
Requests come at a rate that rises as long as nearly all are answered soon. If the lab has monitoring and traces, they are off meanwhile.
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import json
import os
import re
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from benchmarks import plain, vegeta
from benchmarks.hosts import ROOT
from benchmarks.lab import say
from benchmarks.platform import Lab
from benchmarks.processes import Process, spending
from benchmarks.report import keep
from tests.integration import rabbitmq_servers
from tests.tools import runtime
from tests.tools.servers import built

RESULTS = ROOT / "benchmarks" / "capacity"
WAIT = "wait=9"
KINDS = {"answer": WAIT, "202 only": "respond-async"}
FIRST_RATE, STEP = 50, 1.25
WARM_SECONDS, SECONDS, IDLE_SECONDS = 5, 8, 30
LONGEST_MILLISECONDS, LEAST_ANSWERED = 200, 0.999
#: By the unit that a process belongs to.
LAYERS = {
    "load tool": r"^ssh",
    "HAProxy, keepalived": r"haproxy|keepalived",
    "Envoy": r"envoy",
    "Fabio": r"fabio",
    "agents": r"sutazai-agent",
    "Swarm, registrar, autoscaler": r"docker|containerd|registrar|autoscaler",
    "workers": r"celery",
    "RabbitMQ": r"rabbitmq|epmd",
    "Redis": r"redis-server",
    "PostgreSQL": r"patroni|pgbouncer|pgbackrest",
    "Consul": r"consul",
    "the hosts themselves": r"",
}
#: By group.
WATCHING = {
    "monitoring": "prometheus prometheus-alertmanager",
    "victoriametrics": "victoriametrics",
    "tracing": "otel-collector jaeger",
}


@dataclass(frozen=True)
class Subject:
    """What is measured: how load with vegeta's options gets there, and which processes are its."""

    attack: Callable[..., dict[str, Any]]
    layer_of: Callable[[Process], str | None]


def layer_in_lab(process: Process) -> str | None:
    if not re.search("/docker[/-]", process.control_groups):
        return None
    # An agent is a container within a host of the lab, without a unit of its own.
    units = " ".join(re.findall(r"/([^/\n]+)\.service", process.control_groups))
    name = "sutazai-agent" if "sutazai-agent" in process.command else units
    return next(layer for layer, pattern in LAYERS.items() if re.search(pattern, name))


@contextlib.contextmanager
def unwatched(lab: Lab) -> Iterator[None]:
    """benchmarks/watching.py has what watching costs."""
    with contextlib.ExitStack() as stack:
        if lab.members("tracing"):
            edge = functools.partial(lab.play, "capacity", "playbooks/gateway.yml", "--tags=haproxy")
            stack.callback(edge)
            edge("--extra-vars=haproxy_traced_percent=0")
        for group, units in WATCHING.items():
            for host in lab.members(group):
                stack.callback(lab.run, host, f"systemctl start {units}")
                lab.run(host, f"systemctl stop {units}")
        yield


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


def at_rate(subject: Subject, rate: int, seconds: int = SECONDS) -> dict[str, Any]:
    with spending(subject.layer_of) as spent:
        said = subject.attack(f"-rate={rate}", f"-duration={seconds}s", "-timeout=10s")
    answered = sum(number for code, number in said["status_codes"].items() if code in ("200", "202"))
    return {
        "rate": rate,
        "answered": round(answered / said["requests"], 4),
        "median": round(said["latencies"]["50th"] / 1e6, 1),
        "p99": round(said["latencies"]["99th"] / 1e6, 1),
        "milliseconds_each": {layer: round(each * 1000 / said["requests"], 2) for layer, each in spent.items()},
    }


def carries(step: dict[str, Any]) -> bool:
    return bool(step["answered"] >= LEAST_ANSWERED and step["p99"] <= LONGEST_MILLISECONDS)


def rising(subject: Subject) -> list[dict[str, Any]]:
    """Until two steps in a row were too much: one may have met another program of this machine."""
    at_rate(subject, FIRST_RATE, WARM_SECONDS)
    steps, rate = list[dict[str, Any]](), FIRST_RATE
    while len(steps) < 2 or any(map(carries, steps[-2:])):
        steps.append(at_rate(subject, rate))
        say(json.dumps(steps[-1]))
        rate = round(rate * STEP)
    return steps


def report(done: dict[str, Any]) -> str:
    kinds = [*KINDS, plain.NAME]
    best = [max(filter(carries, done[kind]), key=lambda step: step["rate"], default=done[kind][0]) for kind in kinds]
    costs = [step["milliseconds_each"] for step in best]
    rows = [
        ["a second", *(f"{'' if carries(step) else 'less than '}{step['rate']}" for step in best), ""],
        ["median, p99 (ms)", *(f"{step['median']:.0f}, {step['p99']:.0f}" for step in best), ""],
        [
            "**processor time for each (ms)**",
            *(f"**{sum(cost.values()):.2f}**" for cost in costs),
            f"**{sum(done['idle'].values()):.3f}**",
        ],
    ]
    for layer in LAYERS:
        cells = (f"{cost[layer]:.2f}" if layer in cost else "" for cost in costs)
        rows.append([layer, *cells, f"{done['idle'].get(layer, 0):z.3f}"])
    lines = [
        "# How much the platform carries",
        "",
        f"Made by `.venv/bin/python -m benchmarks.capacity` on the lab: {done['hosts']} hosts and the load tool on one machine with {os.cpu_count()} cores,",
        f"{done['date']}. Requests pass load balancer, gateway, Fabio, agent, queue and worker, and become rows of the history. There are {vegeta.AGENTS}",
        f"agent ids, answers are echoes, monitoring and traces are off. The rate rises by {STEP - 1:.0%} every {SECONDS} s while {LEAST_ANSWERED:.1%} are",
        f"answered with a p99 of at most {LONGEST_MILLISECONDS} ms; the table has the highest such step of one run.",
        "",
        f"{plain.NAME} (`benchmarks/plain_setup.py`) ran after it, beside the idle lab: one RabbitMQ, one Redis, no TLS, no gateways, no history.",
        "",
        f"| | {' | '.join(kinds)} | idle (share of a core) |",
        "|---|---|---|---|---|",
        *(f"| {' | '.join(row)} |" for row in rows),
    ]
    return "\n".join(lines) + "\n"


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
        keep(RESULTS, done, report(done))


if __name__ == "__main__":
    main()
