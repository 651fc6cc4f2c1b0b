#!/usr/bin/env python3
"""Move an old platform to the lab's and back, while its clients write, and write what became of their data into benchmarks/migration/.

`make migration-demo` makes a lab with a host for the old platform (lab/old_platform/) and runs this. `whole` goes there and back with much data.
`troubled` has less, and meets refusals, killed runs and slow agents.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import random
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from typing import Any

import yaml

from benchmarks.hosts import ROOT, Hosts
from benchmarks.lab import say
from benchmarks.migration_company import BACK, Company
from benchmarks.report import keep, kept

RESULTS = ROOT / "benchmarks" / "migration"
PREPARE, SERVICES, CUTOVER, FINISH = (
    f"playbooks/migrate/{name}.yml" for name in ("phase1_prepare", "phase2_services", "phase3_cutover", "finish")
)
HARM = ("lost", "doubled", "old_version", "never_sent", "back_again")


def whole(company: Company) -> str:
    """Returns the side that is in use at its end."""
    company.calm("before", 30)
    company.play("phase 1, --check", PREPARE, "--check")
    company.play("phase 1", PREPARE)
    company.consumers[1].start()
    company.play("phase 2", SERVICES)
    company.publishers[1].start()
    company.play("phase 3", CUTOVER)
    company.calm("on the new platform", 60)
    company.play("back to phase 1", BACK, "--extra-vars=migration_back_to=1")
    company.publishers[1].stop()
    company.consumers[1].stop()
    company.play("back to the beginning", BACK)
    return "old"


def kills(phase: int) -> list[tuple[str, float]]:
    """Three random moments in a phase's steps. A step that an earlier run has finished is stood in for by the next."""
    plan = yaml.safe_load((ROOT / "playbooks/migrate/vars/plan.yml").read_text(encoding="utf-8"))["__migration_steps"]
    steps = [step["id"].replace("shares", "to_") for step in plan if step["phase"] == phase]
    chosen = sorted(random.sample(range(len(steps) - 1), 3))  # the last one may end too soon
    return [("|".join(steps[number:]), random.uniform(0, 3)) for number in chosen]


def troubled(company: Company) -> str:
    company.play("phase 1 with large objects", PREPARE, '-e={"migration_postgresql_leave": []}', stops="large objects")
    company.play("phase 1", PREPARE)
    company.play("back from phase 1", BACK)
    company.play("phase 1", PREPARE, kills=kills(1))
    company.consumers[1].start()
    with slow_agents(company.hosts, share=50):
        company.play("phase 2, new agents slow at 50 %", SERVICES, stops="25 % of the callers again")
    company.play("back from step 25", BACK)
    company.play("phase 2", SERVICES, kills=kills(2))
    company.publishers[1].start()
    company.play("phase 3", CUTOVER, kills=kills(3))
    company.play("the end, too early", FINISH, stops="The old platform stays")
    return "new"


#: With how many rows and keys.
MOVES = {"whole": (whole, 2_000_000, 500_000), "troubled": (troubled, 100_000, 20_000)}


@contextlib.contextmanager
def slow_agents(hosts: Hosts, share: int) -> Iterator[None]:
    """While the new platform has this share, its workers stand still for 3 s at a time."""
    tell = "systemctl kill --signal={} 'celery-worker@*'"
    stalls = f"for n in 1 2; do {tell.format('STOP')}; sleep 3; {tell.format('CONT')}; sleep 0.1; done"
    ended = threading.Event()

    def slow_down(host: str) -> None:
        while not ended.is_set():
            if hosts.says("old-1", f"grep -qx 'share {share}' /etc/sutazai-old-address/share.map"):
                hosts.run(host, stalls)
            else:
                ended.wait(3)

    with ThreadPoolExecutor() as pool:
        slowed = pool.map(slow_down, hosts.called("agent"))
        try:
            yield
        finally:
            ended.set()
            list(slowed)


def section(name: str, run: dict[str, Any]) -> list[str]:
    writers, verdicts = ("rows", "rows by PgBouncer", "keys", "messages", "answers"), run["verdicts"]
    lines = ["", f"## {name.capitalize()}: {run['rows']:,} rows, {run['keys']:,} keys", ""]
    lines += [f"`.venv/bin/python -m benchmarks.migration {name}` on {run['date']}, {run['cores']} cores.", ""]
    lines += [f"| step | seconds | {' | '.join(writers)} |", "|---" * (2 + len(writers)) + "|"]
    for step in run["steps"]:
        times = "{median_ms:.0f} / {p99_ms:.0f} / {longest_ms}"
        cells = [times.format(**step[kind]) if kind in step else "–" for kind in writers]
        lines.append(f"| {step['step']} | {step['seconds']} | {' | '.join(cells)} |")
    lines += ["", f"| afterwards, on the {run['side']} side | {' | '.join(verdicts)} |", "|---|---|---|---|---|"]
    for word in ("acknowledged", "at_the_new_address", *HARM):
        cells = [f"{found[word]:,}" if word in found else "–" for found in verdicts.values()]
        lines.append(f"| {word.replace('_', ' ')} | {' | '.join(cells)} |")
    lines += [f"\n{step['step']}: {step['said']}" for step in run["steps"] if "said" in step]
    lines += ["", "What clients were told while they wrote:", ""]
    return lines + ([f"- {kind}: {count} × {text}" for kind, text, count in run["errors"]] or ["- no error"])


def page(runs: dict[str, Any]) -> str:
    lines = [
        "# Moving a company over, and back",
        "",
        "One PostgreSQL, one Redis, one RabbitMQ and the agents behind an nginx, all of Debian 12, move to the lab's clusters while clients write and ask",
        "one after the other. Times are of one write or answer with all its repetitions: median, 99th percentile and longest, in ms. An answer is lost when",
        "its request failed twice. [notes.md](notes.md) explains the figures.",
    ]
    return "\n".join(lines + [line for name in MOVES if name in runs for line in section(name, runs[name])]) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("move", nargs="?", default="whole", choices=list(MOVES))
    name = parser.parse_args().move
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    hosts = Hosts()
    if "old-1" not in hosts.addresses:
        parser.error("the lab has no old platform: `make migration-demo` makes it")
    move, rows, keys = MOVES[name]
    company = Company(hosts, rows, keys)
    company.prepare()
    company.start()
    try:
        side = move(company)
    finally:
        company.stop()
    verdicts = company.verdicts(side)
    run = {"date": f"{datetime.now(UTC):%Y-%m-%d}", "cores": os.cpu_count(), "rows": rows, "keys": keys, "side": side}
    runs = kept(RESULTS) | {name: {**run, "steps": company.steps, "verdicts": verdicts, "errors": company.errors()}}
    keep(RESULTS, runs, page(runs))
    say(f"{RESULTS.relative_to(ROOT)}: {json.dumps(verdicts)}")
    if any(found["lost"] for found in verdicts.values()) or any(verdicts["rows"][word] for word in HARM):
        sys.exit("The clients have come to harm.")


if __name__ == "__main__":
    main()
