"""Applies load at a fixed or rising rate, and measures latency and CPU time by layer."""

from __future__ import annotations

import contextlib
import functools
import json
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from benchmarks.common.processes import Process, spending
from benchmarks.common.report import say
from benchmarks.common.request_path import Lab

WAIT = "wait=9"
FIRST_RATE, STEP = 50, 1.25
WARM_SECONDS, SECONDS = 5, 8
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
    "operating system": r"",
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
    """Stops monitoring and tracing."""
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
