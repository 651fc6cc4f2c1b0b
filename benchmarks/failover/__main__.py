"""Measure the write outage and the data loss that a client sees during failovers and maintenance.

Needs a healthy full lab: `make lab SIZE=full`. The rows run in turn, so that a busy period of the machine does not distort one row alone.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
from collections.abc import Iterable
from typing import Any

from benchmarks.common.report import LOGS, ROOT, keep, say, table
from benchmarks.failover.rows import Row, run

RESULTS = LOGS / "failover"


def restart(component: str, bar: float = 2) -> Row:
    arguments = ("playbooks/rolling_restart.yml", "-e", f"rolling_restart_component={component.lower()}")
    return Row(f"Rolling restart of {component}", component.lower(), "command", bar, playbooks=(arguments,))


def replaced(component: str, host: str, bar: float) -> Row:
    return Row(f"{host} destroyed and replaced", component, "command", bar, replaced=host)


def rotated(component: str, secrets: str, what: str) -> Row:
    return Row(f"Rotation of {what}", component, "command", 2, secrets=secrets)


# Redis' bar is cluster-node-timeout (5 s) + 2 s.
ROWS = {
    "postgresql-killed": Row("PostgreSQL leader's host killed", "postgresql", "stop_host", 25, hold=45),
    "postgresql-stopped": Row("PostgreSQL leader frozen (SIGSTOP)", "postgresql", "pause_process", 25),
    "postgresql-process": Row("PostgreSQL leader's processes killed", "postgresql", "kill_process", 25),
    "postgresql-isolated": Row(
        "PostgreSQL leader's host isolated from the network", "postgresql", "isolate_host", 25, hold=45
    ),
    "postgresql-switchover": Row("PostgreSQL planned switchover through PgBouncer", "postgresql", "switchover", 2),
    "redis-killed": Row("Redis master's process killed", "redis", "kill_process", 7),
    "redis-host-killed": Row("Redis master's host killed", "redis", "stop_host", 7),
    "redis-isolated": Row("Redis master's host isolated from the network", "redis", "isolate_host", 7),
    "rabbitmq-host-killed": Row("RabbitMQ queue leader's host killed", "rabbitmq", "stop_host", 5),
    "rabbitmq-isolated": Row("RabbitMQ queue leader's host isolated from the network", "rabbitmq", "isolate_host", 5),
    "consul-killed": Row("Consul leader's process killed", "consul", "kill_process", 5),
    "consul-host-killed": Row("Consul leader's host killed", "consul", "stop_host", 5),
    "consul-cut": Row("Consul leader partitioned from the other servers", "consul", "cut_from_majority", 5),
    "postgresql-restart": restart("PostgreSQL"),
    "redis-restart": restart("Redis"),
    "rabbitmq-restart": restart("RabbitMQ"),
    "consul-restart": restart("Consul"),
    "postgresql-scaled": Row("PostgreSQL scaled out and in", "postgresql", "command", 5, scale=True),
    "redis-scaled": Row("Redis scaled out and in", "redis", "command", 5, scale=True),
    "rabbitmq-scaled": Row("RabbitMQ scaled out and in", "rabbitmq", "command", 5, scale=True),
    "consul-scaled": Row("Consul scaled out and in", "consul", "command", 5, scale=True),
    "postgresql-replaced": replaced("postgresql", "postgresql-1", 25),
    "redis-replaced": replaced("redis", "redis-1", 7),
    "rabbitmq-replaced": replaced("rabbitmq", "rabbitmq-1", 5),
    "consul-replaced": replaced("consul", "consul-1", 5),
    "postgresql-rotated": rotated("postgresql", "postgresql", "the PostgreSQL passwords"),
    "redis-rotated": rotated("redis", "redis", "the Redis passwords"),
    "rabbitmq-rotated": rotated("rabbitmq", "rabbitmq", "the RabbitMQ passwords"),
    "tokens-rotated": rotated("consul", "consul_tokens", "the Consul tokens"),
    "gossip-rotated": rotated("consul", "gossip_key", "the Consul gossip key"),
    "certificates-rotated": rotated("postgresql", "certificates", "all certificates"),
    "ca-rotated": rotated("postgresql", "ca", "the CA"),
}


def kept(result: dict[str, Any]) -> dict[str, Any]:
    """What is worth keeping of a run."""
    names = (
        "summary",
        "passed",
        "longest_gap_seconds",
        "lost",
        "lost_where_allowed",
        "healthy_after_fault_seconds",
        "series",
    )
    names += ("healthy_after_undo_seconds", "leader_before", "leader_after", "load_of_the_machine", "began")
    return {name: result.get(name) for name in names}


def median(values: Iterable[float | None]) -> float | None:
    known = [value for value in values if value is not None]
    return round(statistics.median(known), 2) if known else None


def summary(row: Row, runs: list[dict[str, Any]]) -> dict[str, Any]:
    gaps = [entry["longest_gap_seconds"] for entry in runs]
    return {
        "title": row.title,
        **row.test,
        "runs": len(runs),
        "bar_seconds": row.bar,
        "gap_median_seconds": median(gaps),
        "gap_worst_seconds": round(max(gaps), 2),
        "within_the_bar": sum(gap <= row.bar for gap in gaps),
        "lost": sum(entry["lost"] for entry in runs),
        "lost_where_allowed": sum(entry["lost_where_allowed"] for entry in runs),
        "duplicated": sum(one["duplicated"] for entry in runs for one in entry["series"]),
        "acknowledged": sum(one["acknowledged"] for entry in runs for one in entry["series"]),
        "healthy_median_seconds": median(entry["healthy_after_fault_seconds"] for entry in runs),
        "load_median": median(entry["load_of_the_machine"][0] for entry in runs),
    }


def summaries(runs: dict[str, list[dict[str, Any]]]) -> dict[str, dict[str, Any]]:
    return {name: summary(row, runs[name]) for name, row in ROWS.items() if runs.get(name)}


def page(runs: dict[str, list[dict[str, Any]]]) -> str:
    header = ["Event", "Runs", "Longest gap: median (worst)", "Target", "Acknowledged writes", "Lost"]
    header += ["Lost without `WAIT`", "Duplicated", "Healthy after", "Load average"]
    rows = []
    for entry in summaries(runs).values():
        missed = entry["runs"] - entry["within_the_bar"]
        rows.append(
            [
                entry["title"],
                entry["runs"],
                f"{entry['gap_median_seconds']} s ({entry['gap_worst_seconds']} s)",
                f"≤ {entry['bar_seconds']:g} s" + (f", **missed in {missed} of {entry['runs']}**" if missed else ""),
                entry["acknowledged"],
                entry["lost"],
                entry["lost_where_allowed"] if entry["component"] == "redis" else "",
                entry["duplicated"],
                f"{entry['healthy_median_seconds']} s",
                entry["load_median"],
            ]
        )
    return table(header, rows)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"any of {', '.join(ROWS)}; default: all")
    parser.add_argument("--rounds", type=int, default=5, help="runs per row")
    parser.add_argument(
        "--continue", dest="goon", action="store_true", help="keep the stored runs and add only the missing runs"
    )
    parser.add_argument("--inventory", action="append", default=[], help="default: inventories/lab")
    parser.add_argument(
        "--extra", action="append", default=[], metavar="VARIABLES", help="extra variables for ansible-playbook (-e)"
    )
    arguments = parser.parse_args()
    unknown = [name for name in arguments.rows if name not in ROWS]
    if unknown:
        parser.error(f"no such row: {', '.join(unknown)}")
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    inventories = arguments.inventory or ["inventories/lab"]
    extra = [argument for variables in arguments.extra for argument in ("-e", variables)]
    path = RESULTS / "runs.json"
    runs = json.loads(path.read_text(encoding="utf-8")) if arguments.goon and path.exists() else {}
    for number in range(arguments.rounds):
        for name in arguments.rows or ROWS:
            entries = runs.setdefault(name, [])
            if len(entries) <= number:
                entries.append(kept(run(name, ROWS[name], number, inventories, extra)))
                keep(RESULTS, runs, page(runs))
    for name, entries in runs.items():
        say(f"{name}: {json.dumps(summary(ROWS[name], entries))}")


if __name__ == "__main__":
    main()
