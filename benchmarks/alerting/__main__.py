"""Measure what the engineer on call gets: alerts for faults, no false alerts, a request's logs and trace, and the cost.

Needs `make lab LAB_APPLICATIONS=1`. Rows that you do not name keep their results.
For the row `request`, add node-2 and node-3 to the group `tracing` in .lab/small/inventory/hosts.yml,
with the group variable `jaeger_artifact_member: jaeger`, and run `make lab` again.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from benchmarks.alerting.faults import OUTAGES, SLOW_FAULTS, Fault
from benchmarks.alerting.monitoring import Lab, seconds_until
from benchmarks.alerting.notifications import listening, told
from benchmarks.common.report import LOGS, keep, kept, paragraphs, say, table

RESULTS = LOGS / "alerting"
Rows = dict[str, dict[str, Any]]
COST_SECONDS, OVERLOAD_SECONDS, CALM_SECONDS, BUSY_PROCESSES = 120, 300, 3600, 39
#: Longer than the `for` of the fast critical alerts.
AFTERMATH_SECONDS = 75
UNITS = (
    "sutazai-log-shipper",
    "victorialogs",
    "sutazai-guard-victorialogs",
    "prometheus-blackbox-exporter",
    "prometheus-postgres-exporter",
)
#: Prints the CPU time and the resident memory of each process of the named units.
USAGE = """
import json, pathlib, sys
found = []
for process in pathlib.Path("/proc").glob("[0-9]*"):
    try:
        unit = next(each for each in sys.argv[1:] if f"/{each}.service" in (process / "cgroup").read_text())
        fields = (process / "stat").read_text().rpartition(")")[2].split()
    except (OSError, StopIteration):
        continue
    found.append({"unit": unit, "ticks": int(fields[11]) + int(fields[12]), "kilobytes": int(fields[21]) * 4})
print(json.dumps(found))
"""


@contextlib.contextmanager
def injected(lab: Lab, fault: Fault) -> Iterator[float]:
    began = time.time()
    with contextlib.ExitStack() as stack:
        hosts, pool = lab.members(fault.hosts) or [fault.hosts], stack.enter_context(ThreadPoolExecutor())
        stack.callback(lambda: list(pool.map(lambda host: lab.run(host, fault.undo), hosts)))
        list(pool.map(lambda host: lab.run(host, fault.inject), hosts))
        yield began


def notified(lab: Lab, fault: Fault, began: float) -> float | None:
    """Seconds from the fault until the receiver has the alert."""
    times = [
        note["at"] - began
        for note in told(lab)
        for alert in note["alerts"]
        if note["at"] > began and alert["status"] == "firing" and alert["labels"]["alertname"] in fault.alerts
    ]
    return round(min(times)) if times else None


def row_of(lab: Lab, fault: Fault, began: float) -> dict[str, Any]:
    return {
        "kind": "fault",
        "title": fault.title,
        "alert": ", ".join(fault.alerts),
        "seconds": notified(lab, fault, began),
    }


def outage(lab: Lab, name: str) -> Rows:
    fault = OUTAGES[name]
    with injected(lab, fault) as began:
        seconds_until(lambda: notified(lab, fault, began), 300, 5)
        if name == "models":
            lab.screenshot("no-model")
    seconds_until(lambda: not set(fault.alerts) & set(lab.firing()), 300)
    time.sleep(25)  # until Alertmanager has sent the resolution
    return {name: row_of(lab, fault, began)}


def slow_faults(lab: Lab) -> Rows:
    for host in lab.members("load_balancers"):
        lab.run(host, "umask 077; cat > /etc/haproxy/short.pem", stdin=lab.short_certificate())
    rows: Rows = {}
    with contextlib.ExitStack() as stack:
        undo = {name: stack.enter_context(contextlib.ExitStack()) for name in SLOW_FAULTS}
        began = {name: undo[name].enter_context(injected(lab, fault)) for name, fault in SLOW_FAULTS.items()}

        def all_notified() -> bool:
            for name, fault in SLOW_FAULTS.items():
                rows[name] = row_of(lab, fault, began[name])
                if rows[name]["seconds"]:
                    undo[name].close()
            return all(row["seconds"] for row in rows.values())

        seconds_until(all_notified, 1500, 20)
    return rows


def without_fault(
    lab: Lab, title: str, event: Callable[[], object], aftermath: int = AFTERMATH_SECONDS
) -> dict[str, Any]:
    began, before = time.time(), lab.firing()
    event()
    time.sleep(aftermath)
    seconds = time.time() - began
    paged = {
        alert["labels"]["alertname"]
        for note in told(lab)
        for alert in note["alerts"]
        if note["at"] > began and alert["status"] == "firing" and alert["labels"].get("severity") == "critical"
    }
    fired = {
        severity: [name for name in lab.firing(seconds, severity) if name not in before]
        for severity in ("critical", "warning")
    }
    return {
        "kind": "quiet",
        "title": title,
        "minutes": round(seconds / 60, 1),
        "before": before,
        "paged": sorted(paged - set(before)),
        **fired,
    }


def overload(lab: Lab) -> None:
    """On the hosts, where each process has the same CPU weight as a service of the platform."""
    busy = f"for i in $(seq {BUSY_PROCESSES // len(lab.addresses)}); do systemd-run -qG timeout {OVERLOAD_SECONDS} sh -c 'while :; do :; done'; done"
    for host in lab.addresses:
        lab.run(host, busy)
    time.sleep(OVERLOAD_SECONDS)


def calm(lab: Lab, seconds: int) -> Rows:
    statuses: Counter[int] = Counter()

    def chat() -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            try:
                statuses[lab.chat()[0]] += 1
            except OSError:
                statuses[0] += 1
            time.sleep(30)

    row = without_fault(lab, "No fault", chat, aftermath=0)
    return {"calm": {**row, "title": f"No fault; {statuses[200]} of {statuses.total()} chats succeeded"}}


def cost(lab: Lab) -> Rows:
    def read() -> Counter[tuple[str, str]]:
        used: Counter[tuple[str, str]] = Counter()
        for host in lab.addresses:
            for process in json.loads(lab.run(host, f"python3 - {' '.join(UNITS)}", stdin=USAGE.encode())):
                used.update({(process["unit"], key): process[key] for key in ("ticks", "kilobytes")})
        if missing := [unit for unit in UNITS if not used[unit, "kilobytes"]]:
            sys.exit(f"These units run on no host: {', '.join(missing)}")
        return used

    before, began = read(), time.monotonic()
    time.sleep(COST_SECONDS)
    after, seconds = read(), time.monotonic() - began
    return {
        f"cost-{unit}": {
            "kind": "cost",
            "title": unit,
            "cores": round((after[unit, "ticks"] - before[unit, "ticks"]) / os.sysconf("SC_CLK_TCK") / seconds, 4),
            "megabytes": round(after[unit, "kilobytes"] * 1024 / 1e6),
        }
        for unit in UNITS
    }


def failed_request(lab: Lab) -> Rows:
    """Kills a host that has served the request and stores neither logs nor traces."""
    store = lab.members("logs")[0]
    (victim,) = set(lab.addresses) - set(lab.members("logs"))
    for _attempt in range(30):
        status, headers, _body = lab.chat("no-such-model")
        identifier = headers["x-trace-id"]
        if lab.says(victim, f"journalctl --since=-1min --identifier=sutazai-agent --grep={identifier}"):
            break
    else:
        sys.exit(f"The agent on {victim} served none of 30 requests.")
    time.sleep(2)
    lab.container("kill", victim)
    try:

        def lines() -> list[dict[str, str]]:
            found = lab.read(store, 9428, "/select/logsql/query", query=identifier)
            return [json.loads(line) for line in found.splitlines()]

        def spans() -> list[dict[str, Any]]:
            traces = json.loads(lab.read(store, 16686, f"/api/traces/{identifier}")).get("data")
            return list(traces[0]["spans"]) if traces and f'"{victim}"' in json.dumps(traces[0]["processes"]) else []

        seconds = seconds_until(lambda: any(line["host"] == victim for line in lines()) and spans(), 60, 0.2)
        row = {"kind": "request", "status": status, "lines": len(lines()), "spans": len(spans()), "seconds": seconds}
        seconds_until(lambda: "HostDown" in lab.firing(), 120)
        time.sleep(30)  # for the elections
        lab.screenshot("host-down")
    finally:
        lab.container("start", victim)
    return {"request": row}


def page(runs: Mapping[str, Mapping[str, Any]]) -> str:
    def rows(kind: str, *keys: str) -> list[list[object]]:
        cells = [[row[key] for key in keys] for row in runs.values() if row["kind"] == kind]
        return [[", ".join(cell) or "none" if isinstance(cell, list) else cell for cell in row] for row in cells]

    return paragraphs(
        table(["Fault", "Alert", "Received after (s)"], rows("fault", "title", "alert", "seconds")),
        table(
            ["Event", "Minutes", "Critical, received", "Critical, in Prometheus", "Warnings", "Firing before"],
            rows("quiet", "title", "minutes", "paged", "critical", "warning", "before"),
        ),
        table(
            ["Status of the request", "Log lines", "Spans", "Found after the kill (s)"],
            rows("request", "status", "lines", "spans", "seconds"),
        ),
        table(["Service, on all hosts", "CPU cores", "Memory (MB)"], rows("cost", "title", "cores", "megabytes")),
    )


def measure(lab: Lab, name: str, calm_seconds: int) -> Rows:
    if name in OUTAGES:
        return outage(lab, name)
    if name == "restart":
        restart = ("on-call-restart", "playbooks/rolling_restart.yml", "-e", "rolling_restart_component=all")
        return {name: without_fault(lab, "Rolling restart of everything", lambda: lab.play(*restart))}
    if name == "overload":
        return {name: without_fault(lab, f"{BUSY_PROCESSES} busy processes for 5 minutes", lambda: overload(lab))}
    if name == "healthy":
        lab.screenshot(name)
        return {}
    return (
        calm(lab, calm_seconds)
        if name == "calm"
        else {"cost": cost, "slow": slow_faults, "request": failed_request}[name](lab)
    )


def main(arguments: Sequence[str] | None = None) -> None:
    names = ["cost", "calm", "healthy", "restart", "overload", "slow", *OUTAGES, "request"]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"any of {', '.join(names)}; default: all")
    parser.add_argument("--seconds", type=int, default=CALM_SECONDS, help="duration of the row calm")
    given = parser.parse_args(arguments)
    if unknown := set(given.rows) - set(names):
        parser.error(f"no such row: {', '.join(sorted(unknown))}")
    lab = Lab()
    with listening(lab):
        for name in given.rows or names:
            found = measure(lab, name, given.seconds)
            say(f"{name}: {json.dumps(found)}")
            runs = kept(RESULTS) | found
            keep(RESULTS, runs, page(runs))


if __name__ == "__main__":
    main()
