"""Measure the model API's throughput, CPU cost and scaling.

Needs the three-host lab. Rows that you do not name keep their results.
"""

from __future__ import annotations

import argparse
from collections.abc import Callable
from statistics import mean, median
from typing import Any

from benchmarks.common.model_rows import Row, run_rows
from benchmarks.common.report import LOGS, paragraphs, table
from benchmarks.model_throughput.cpu import WORKLOADS, cpu
from benchmarks.model_throughput.hosts import hosts
from benchmarks.model_throughput.real_model import batching, overhead, prefix

RESULTS = LOGS / "model_throughput"
ROWS: dict[str, Row] = {"batching": batching, "overhead": overhead, "prefix": prefix, "cpu": cpu, "hosts": hosts}


def compared(title: str, baseline: float, platform: float, target: str | None = None) -> list[object]:
    return [title, f"{baseline:.1f}", f"{platform:.1f}", f"{platform / baseline:.2f}×", target]


def batching_table(run: dict[str, Any]) -> str:
    def per(unit: str) -> tuple[float, float]:
        single, batched = (median(each["tokens"] / each[unit] for each in run[side]) for side in ("single", "batched"))
        return single, batched

    rows = [
        compared("Output tokens per CPU second, all layers", *per("cpu"), "at least 2.5×"),
        compared("Output tokens per CPU second, model server only", *per("model_cpu")),
        compared("Output tokens per second", *per("seconds")),
    ]
    return table([f"Batching, {run['clients']} clients", "1 slot", f"{run['slots']} slots", "Ratio", "Target"], rows)


def overhead_table(run: dict[str, Any]) -> str:
    row = compared("Output tokens per second", median(run["direct"]), median(run["platform"]), "at least 0.9×")
    return table([f"Overhead, {run['clients']} clients", "Model server directly", "Platform", "Ratio", "Target"], [row])


def prefix_table(run: dict[str, Any]) -> str:
    rows = [
        compared("Median (ms)", median(run["random"]), median(run["platform"]), "at most 0.5×"),
        compared("Mean (ms)", mean(run["random"]), mean(run["platform"])),
    ]
    title = f"First token of the tenth turn, {len(run['platform'])} conversations"
    return table([title, "Random host, directly", "Platform", "Ratio", "Target"], rows)


def cpu_table(run: dict[str, Any]) -> str:
    def total(kind: str, side: str) -> float:
        return float(median(sum(each.values()) for each in run[kind][side]))

    def layer(name: str) -> list[float]:
        return [round(median(each.get(name, 0) for each in run[kind]["platform"]), 1) for kind in WORKLOADS]

    rows = [
        compared(kind, total(kind, "litellm"), total(kind, "platform"), f"at most {workload.target}×")
        for kind, workload in WORKLOADS.items()
    ]
    layers = sorted(run["8 tokens"]["platform"][0], key=layer, reverse=True)
    return paragraphs(
        table(["CPU per chat request (ms)", f"LiteLLM {run['litellm']}", "Platform", "Ratio", "Target"], rows),
        table(["The platform's layers (ms)", *WORKLOADS], [[name, *layer(name)] for name in layers]),
    )


def hosts_table(run: dict[str, Any]) -> str:
    rates = {int(count): median(values) for count, values in run["rates"].items()}
    rows = []
    for count, rate in rates.items():
        busy = rate * run["service_seconds"] / (count * run["slots"])
        ratio = f"{rate / rates[min(rates)]:.2f}×"
        rows.append([count, f"{rate:.2f}", f"{busy:.0%}", ratio, "at least 9×" if count == 10 else None])
    return table(["Simulated model hosts", "Requests per second", "Slots in use", "Ratio", "Target"], rows)


TABLES: dict[str, Callable[[dict[str, Any]], str]] = {
    "batching": batching_table,
    "overhead": overhead_table,
    "prefix": prefix_table,
    "cpu": cpu_table,
    "hosts": hosts_table,
}


def page(runs: dict[str, Any]) -> str:
    return paragraphs(*(show(runs[name]) for name, show in TABLES.items() if name in runs))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--clients", type=int, default=16, help="batching, overhead: concurrent clients")
    parser.add_argument("--tokens", type=int, default=64, help="batching, overhead: output tokens per request")
    parser.add_argument("--conversations", type=int, default=4, help="prefix: conversations per round")
    parser.add_argument("--requests", type=int, default=400, help="cpu: short requests per round")
    parser.add_argument("--idle-seconds", type=float, default=15, help="batching, cpu: length of an idle measurement")
    parser.add_argument("--hosts", type=int, nargs="+", default=[1, 2, 4, 10], help="hosts: numbers of model hosts")
    parser.add_argument("--service-seconds", type=float, default=2, help="hosts: duration of a response")
    run_rows(parser, ROWS, RESULTS, page)


if __name__ == "__main__":
    main()
