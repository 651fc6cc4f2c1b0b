#!/usr/bin/env python3
"""Give the lab's gateways callers with keys, revoke one, and write who is refused and what it costs into benchmarks/callers/.

On a lab with the request path: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml make lab`, then `.venv/bin/python -m benchmarks.callers`.
Afterwards everybody may call again.
"""

from __future__ import annotations

import contextlib
import functools
import http.client
import json
import os
import secrets
import ssl
import statistics
import tempfile
import time
import uuid
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from typing import Any

import yaml

from benchmarks import capacity, vegeta
from benchmarks.hosts import ROOT
from benchmarks.lab import say
from benchmarks.platform import HOSTS_FILE, Lab
from benchmarks.report import keep

RESULTS = ROOT / "benchmarks" / "callers"
ROUNDS = 3


def admit(lab: Lab, keys: Mapping[int, Sequence[str]]) -> None:
    """A caller for each tenant. Nothing is traced, as in the benchmark of capacity."""
    groups = yaml.safe_load((ROOT / HOSTS_FILE).read_text(encoding="utf-8"))["all"]["children"]
    consumers = [{"name": f"tenant-{tenant}", "tenants": [tenant], "keys": own} for tenant, own in keys.items()]
    routes = {**groups["gateways"]["vars"]["gateway_routes"], "consumers": consumers}
    given = {"gateway_routes": routes, "haproxy_traced_percent": 0, "haproxy_key_requests_per_second": 2000}
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        print(json.dumps(given), file=file, flush=True)
        lab.play("callers", "playbooks/gateway.yml", f"--extra-vars=@{file.name}")


def status(lab: Lab, key: str, path: str, body: Any = None) -> int:
    context = ssl.create_default_context(cafile=lab.authority)
    with contextlib.closing(http.client.HTTPSConnection(lab.virtual_address, context=context, timeout=40)) as edge:
        headers = {"Authorization": f"Bearer {key}"} if key else {}
        edge.request("POST" if body else "GET", path, json.dumps(body) if body else None, headers)
        return edge.getresponse().status


def cost(lab: Lab, *options: str) -> dict[str, float]:
    targets = vegeta.tasks(f"https://{lab.virtual_address}", capacity.WAIT)
    subject = capacity.Subject(functools.partial(lab.vegeta, targets, *options), capacity.layer_in_lab)
    capacity.at_rate(subject, capacity.FIRST_RATE, capacity.WARM_SECONDS)
    steps = [capacity.at_rate(subject, capacity.FIRST_RATE) for _ in range(ROUNDS)]
    return {
        "answered": min(step["answered"] for step in steps),
        **{name: statistics.median(step[name] for step in steps) for name in ("median", "p99")},
        "each": round(statistics.median(sum(step["milliseconds_each"].values()) for step in steps), 1),
    }


def revoke(lab: Lab, key: str, others: Mapping[int, Sequence[str]]) -> dict[str, float]:
    """When the key was taken for the last time."""
    began = taken = time.time()
    with ThreadPoolExecutor(1) as thread:
        run = thread.submit(admit, lab, others)
        while not run.done():
            if status(lab, key, "/v1/models") == 200:
                taken = time.time()
            time.sleep(0.1)
        run.result()
    changes = "".join(lab.run(host, "stat -c %.3Z /etc/envoy-gateway/xds/*") for host in lab.members("gateways"))
    return {"begun": round(taken - began, 1), "written": round(max(0, taken - max(map(float, changes.split()))), 1)}


def measure(lab: Lab) -> dict[str, Any]:
    own, old, foreign = (secrets.token_hex(32) for _ in range(3))
    task = {"tenant_id": 42, "agent_id": "a", "prompt": "Why?", "task_id": str(uuid.uuid4())}
    costs = {"without keys": cost(lab)}
    admit(lab, {42: [own, old], 43: [foreign]})
    costs["with keys"] = cost(lab, f"-header=Authorization: Bearer {own}")
    told = {
        "with its key": status(lab, old, "/v1/tasks", task),
        "without a key": status(lab, "", "/v1/tasks", task),
        "for a foreign tenant": status(lab, foreign, "/v1/tasks", task),
        "for a foreign task's id": status(lab, foreign, f"/v1/tasks/{task['task_id']}"),
    }
    revoked = revoke(lab, old, {42: [own], 43: [foreign]})
    told["with a revoked key"] = status(lab, old, "/v1/tasks", task)
    told["with its other key"] = status(lab, own, "/v1/tasks", task)
    return {"date": f"{datetime.now(UTC):%Y-%m-%d}", "told": told, "revoked": revoked, "costs": costs}


def page(run: dict[str, Any]) -> str:
    lines = [
        "# Callers with keys",
        "",
        f"Made by `.venv/bin/python -m benchmarks.callers` on the lab with Envoy, all hosts on {os.cpu_count()} cores, {run['date']}.",
        "",
        "| who asks | is told |",
        "|---|---|",
        *(f"| {who} | {code} |" for who, code in run["told"].items()),
        "",
        "The revoked key was last taken {begun} s after `playbooks/gateway.yml` was begun, and {written} s after the last gateway had its file.".format(
            **run["revoked"]
        ),
        "",
        f"Echoes with history at {capacity.FIRST_RATE} a second, which is [what the lab carries](../capacity/README.md); medians of {ROUNDS} rounds:",
        "",
        "| | answered | median, p99 (ms) | processor time for each (ms) |",
        "|---|---|---|---|",
        *(
            "| {} | {answered:.1%} | {median:.0f}, {p99:.0f} | {each} |".format(name, **each)
            for name, each in run["costs"].items()
        ),
    ]
    return "\n".join(lines) + "\n"


def main() -> None:
    lab = Lab()
    with capacity.unwatched(lab):
        try:
            run = measure(lab)
            say(json.dumps(run))
            keep(RESULTS, run, page(run))
        finally:
            admit(lab, {})


if __name__ == "__main__":
    main()
