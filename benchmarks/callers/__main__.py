"""Measure the overhead of API key authentication, and how soon a revoked key is rejected.

Needs a lab with the request path: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml make lab`.
The run adds API keys to the lab's gateways, and removes the keys at the end.
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import http.client
import json
import secrets
import ssl
import statistics
import tempfile
import time
import uuid
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import yaml

from benchmarks.common import load, vegeta
from benchmarks.common.report import ROOT, WITHDRAWN, keep, paragraphs, say, table
from benchmarks.common.request_path import HOSTS_FILE, Lab

RESULTS = Path(__file__).resolve().parent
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
    targets = vegeta.tasks(f"https://{lab.virtual_address}", load.WAIT)
    subject = load.Subject(functools.partial(lab.vegeta, targets, *options), load.layer_in_lab)
    load.at_rate(subject, load.FIRST_RATE, load.WARM_SECONDS)
    steps = [load.at_rate(subject, load.FIRST_RATE) for _ in range(ROUNDS)]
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
        "Valid key": status(lab, old, "/v1/tasks", task),
        "No key": status(lab, "", "/v1/tasks", task),
        "Task for another tenant": status(lab, foreign, "/v1/tasks", task),
        "Query for a task of another tenant": status(lab, foreign, f"/v1/tasks/{task['task_id']}?tenant_id=42"),
    }
    revoked = revoke(lab, old, {42: [own], 43: [foreign]})
    told["Revoked key"] = status(lab, old, "/v1/tasks", task)
    told["The same consumer's second key, after the revocation"] = status(lab, own, "/v1/tasks", task)
    return {"date": f"{datetime.now(UTC):%Y-%m-%d}", "told": told, "revoked": revoked, "costs": costs}


def page(run: dict[str, Any]) -> str:
    costs = [
        [name, f"{each['answered']:.1%}", f"{each['median']:.0f}", f"{each['p99']:.0f}", each["each"]]
        for name, each in run.get("costs", {}).items()
    ]
    return paragraphs(
        table(["Request", "HTTP status"], run["told"].items()),
        "The revoked key was last accepted {begun} s after `playbooks/gateway.yml` started, "
        "and {written} s after the last gateway received its new configuration.".format(**run["revoked"]),
        table(["Gateways", "Success rate", "p50 (ms)", "p99 (ms)", "CPU time per request (ms)"], costs)
        or WITHDRAWN.format("latency and CPU time"),
    )


def main() -> None:
    argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    lab = Lab()
    with load.unwatched(lab):
        try:
            run = measure(lab)
            say(json.dumps(run))
            keep(RESULTS, run, page(run))
        finally:
            admit(lab, {})


if __name__ == "__main__":
    main()
