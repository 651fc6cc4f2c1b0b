"""Measure how soon an alert is delivered after a fault, and check that rolling restarts raise no alerts.

Needs a healthy lab with monitoring: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml,tests/e2e/monitoring_hosts.yml make lab`.
Rows that you do not name keep their stored results.
"""

from __future__ import annotations

import argparse
import json
import math
import os
import sys
import time
from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from benchmarks.common import failover, request_path
from benchmarks.common.failover import Row
from benchmarks.common.hosts import Hosts
from benchmarks.common.notifications import listening, told
from benchmarks.common.report import ROOT, keep, kept, say, table

RESULTS = Path(__file__).resolve().parent
HOSTS_FILE = "tests/e2e/monitoring_hosts.yml"
#: Longer than an alert takes, so that a fault that heals by itself is told from one that doesn't.
HOLD_SECONDS = 75
#: Until an alert of something that has ended would have come.
QUIET_SECONDS = 75
CALM_SECONDS = 3600
#: Asks an agent every second, and says how often it was answered.
CALLER = """
import json, ssl, sys, time, urllib.request
context, end, answered, failed = ssl.create_default_context(cafile="/etc/sutazai/pki/ca.crt"), time.time() + int(sys.argv[1]), 0, 0
while time.time() < end:
    body = json.dumps({"tenant_id": 42, "agent_id": f"agent-{answered % 40}", "prompt": "Why?"}).encode()
    request = urllib.request.Request("https://edge.service.consul/v1/tasks", body, {"content-type": "application/json"})
    try:
        with urllib.request.urlopen(request, timeout=30, context=context) as answer:
            answered += json.load(answer)["status"] == "done"
    except OSError:
        failed += 1
    time.sleep(1)
print(json.dumps({"answered": answered, "failed": failed}))
"""
FAULTS = {
    f"{component}-{fault}": Row(f"{title}: {what}", component, fault, 60, hold=HOLD_SECONDS)
    for component, title in (
        ("consul", "Consul leader"),
        ("rabbitmq", "RabbitMQ queue leader"),
        ("redis", "Redis master"),
        ("postgresql", "PostgreSQL leader"),
    )
    for fault, what in (
        ("stop_host", "host killed"),
        ("isolate_host", "host isolated from the network"),
        ("pause_process", "process frozen (SIGSTOP)"),
        ("kill_process", "process killed and restarted by systemd"),
    )
}
RESTARTED = (
    *("consul", "rabbitmq", "redis", "postgresql", "gateways", "fabio", "load_balancers"),
    *("swarm", "workers", "autoscaler", "monitoring", "victoriametrics", "tracing"),
)
PLAYBOOKS = {
    f"{component}-restarted": (f"Rolling restart: {component}", f"rolling_restart_component={component}")
    for component in RESTARTED
}
CALM = "calm"
#: The kills of request_path.FAULTS, with a row for each.
UNDER_LOAD = "under-load"
LOAD_RATE, LOAD_APART_SECONDS, LOAD_DOWN_SECONDS = 25, 90, 60


def of_alerts(
    notes: Iterable[Mapping[str, Any]], began: float, ended: float, until: float = math.inf
) -> dict[str, dict[str, float | None]]:
    """Each alert that was told of: seconds from the fault until people knew, and from its end until they knew that."""
    found: dict[str, dict[str, float | None]] = {}
    for note in notes:
        for alert in note["alerts"]:
            if not began <= datetime.fromisoformat(alert["startsAt"]).timestamp() < until:
                continue  # of another fault
            labels = alert["labels"]
            name = " ".join(filter(None, (labels["alertname"], labels.get("host") or labels.get("name"))))
            entry = found.setdefault(name, {"told_seconds": None, "resolved_seconds": None})
            if alert["status"] == "firing" and entry["told_seconds"] is None:
                entry["told_seconds"] = round(note["at"] - began, 1)
            elif alert["status"] == "resolved" and entry["resolved_seconds"] is None:
                entry["resolved_seconds"] = round(note["at"] - ended, 1)
    return found


def until_quiet(hosts: Hosts) -> list[dict[str, Any]]:
    """Everything that was told, when nothing fires any more."""
    deadline = time.monotonic() + 600
    while True:
        notes = told(hosts)
        state = {json.dumps(a["labels"], sort_keys=True): a["status"] for note in notes for a in note["alerts"]}
        if "firing" not in state.values() and (not notes or time.time() - notes[-1]["at"] > QUIET_SECONDS / 3):
            return notes
        if time.monotonic() > deadline:
            sys.exit(
                f"These alerts are still firing after 10 minutes: {[labels for labels, status in state.items() if status == 'firing']}"
            )
        time.sleep(2)


def fault(hosts: Hosts, name: str) -> dict[str, Any]:
    row = FAULTS[name]
    report = failover.run(name, row, 0, ["inventories/lab", HOSTS_FILE], [])
    time.sleep(QUIET_SECONDS / 3)
    began, ended = (report["began"] + report[when] for when in ("injected_seconds", "undone_seconds"))
    alerts = of_alerts(until_quiet(hosts), began, ended)
    return {"title": row.title, "victim": report["victim"], "lost": report["lost"], "alerts": alerts}


def under_load(lab: request_path.Lab, only: Sequence[str]) -> dict[str, dict[str, Any]]:
    lab.down_seconds, faults = LOAD_DOWN_SECONDS, list[request_path.Injected]()
    chosen = only or list(request_path.FAULTS)
    seconds = 2 * request_path.SETTLE_SECONDS + LOAD_APART_SECONDS * len(chosen)
    say(json.dumps(request_path.measure(lab, LOAD_RATE, seconds, chosen, faults)))
    notes = until_quiet(lab)
    return {
        each.fault: {
            "title": f"Killed under load: {each.fault}",
            "victim": each.host,
            "alerts": of_alerts(notes, each.at, each.until, next_one),
        }
        for each, next_one in zip(faults, [*(each.at for each in faults[1:]), math.inf], strict=True)
    }


def played(hosts: Hosts, name: str) -> dict[str, Any]:
    title, variable = PLAYBOOKS[name]
    began = time.time()
    hosts.play(f"observability-{name}", "playbooks/rolling_restart.yml", "-e", variable)
    ended = time.time()
    time.sleep(QUIET_SECONDS)
    return {"title": title, "seconds": round(ended - began), "alerts": of_alerts(until_quiet(hosts), began, ended)}


def calm(hosts: Hosts, seconds: int) -> dict[str, Any]:
    began = time.time()
    requests = json.loads(hosts.run("client-1", f"python3 - {seconds}", stdin=CALLER.encode()))
    title = (
        f"No fault for {seconds // 60} minutes: {requests['answered']} requests succeeded, {requests['failed']} failed"
    )
    return {"title": title, "seconds": seconds, "alerts": of_alerts(told(hosts), began, time.time())}


def page(runs: Mapping[str, Mapping[str, Any]]) -> str:
    rows = []
    for row in runs.values():
        alerts = row["alerts"]
        times = [
            "<br>".join(str(entry[key]) for entry in alerts.values()) for key in ("told_seconds", "resolved_seconds")
        ]
        rows.append([row["title"], row.get("victim", "").partition(".")[0], "<br>".join(alerts) or "none", *times])
    return table(["Event", "Host", "Alerts", "Delivered after (s)", "Resolved after (s)"], rows)


def main(arguments: Sequence[str] | None = None) -> None:
    names = [*FAULTS, UNDER_LOAD, *PLAYBOOKS, CALM]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"any of {', '.join(names)}; default: all")
    parser.add_argument("--seconds", type=int, default=CALM_SECONDS, help="duration of the row calm")
    parser.add_argument(
        "--kill",
        action="append",
        default=[],
        choices=request_path.FAULTS,
        help="fault for the row under-load, repeatable; default: all",
    )
    given = parser.parse_args(arguments)
    if unknown := set(given.rows) - set(names):
        parser.error(f"no such row: {', '.join(sorted(unknown))}")
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    lab = request_path.Lab()
    with listening(lab):
        for name in given.rows or names:
            if name == UNDER_LOAD:
                found = under_load(lab, given.kill)
            elif name == CALM:
                found = {name: calm(lab, given.seconds)}
            else:
                found = {name: (fault if name in FAULTS else played)(lab, name)}
            for row in found.values():
                row["date"] = f"{datetime.now(UTC):%Y-%m-%d}"
                say(f"{row['title']}: {row['alerts'] or 'no alerts'}")
            rows = kept(RESULTS) | found
            rows = {each: rows[each] for each in (*FAULTS, *request_path.FAULTS, *PLAYBOOKS, CALM) if each in rows}
            keep(RESULTS, rows, page(rows))


if __name__ == "__main__":
    main()
