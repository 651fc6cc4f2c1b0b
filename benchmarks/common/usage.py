"""CPU time by layer, above the idle lab's."""

from __future__ import annotations

import asyncio
import contextlib
import re
import time
from collections.abc import Callable, Iterator

from benchmarks.common.processes import Process, spending

MODEL_SERVER = "model server"
#: By the unit that a process belongs to.
LAYERS = {
    MODEL_SERVER: r"(^| )ollama",
    "guard": r"guard-ollama",
    "monitoring": r"prometheus|alertmanager|exporter|metrics|victoria|log-shipper|grafana|otel|jaeger|flower",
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
    "operating system, applications": r"",
}
LayerOf = Callable[[Process], str | None]


def layer_of(process: Process) -> str | None:
    """None for a process outside the lab, such as the client."""
    if not re.search("/docker[/-]", process.control_groups):
        return None
    # An agent is a container within a host of the lab, without a unit of its own.
    units = " ".join(re.findall(r"/([^/\n]+)\.service", process.control_groups))
    name = "sutazai-agent" if "sutazai-agent" in process.command else units
    return next(layer for layer, pattern in LAYERS.items() if re.search(pattern, name))


async def idle_cores(layers: LayerOf, seconds: float) -> dict[str, float]:
    began = time.monotonic()
    with spending(layers) as spent:
        await asyncio.sleep(seconds)
    return {layer: each / (time.monotonic() - began) for layer, each in spent.items()}


@contextlib.contextmanager
def above_idle(layers: LayerOf, idle: dict[str, float]) -> Iterator[dict[str, float]]:
    """After the block, the result has each layer's CPU seconds."""
    began = time.monotonic()
    with spending(layers) as spent:
        yield spent
    for layer in spent:
        spent[layer] -= idle.get(layer, 0.0) * (time.monotonic() - began)
