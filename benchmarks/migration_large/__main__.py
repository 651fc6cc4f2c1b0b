"""Migrate an old platform to the lab's platform while clients write, and count lost data.

`make migration-demo-large` creates a lab with the old platform (lab/old_platform/) and runs `whole`.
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

from benchmarks.common.hosts import Hosts
from benchmarks.common.report import LOGS, ROOT, keep, kept, paragraphs, say, table
from benchmarks.migration_large.company import BACK, Company

RESULTS = LOGS / "migration_large"
PREPARE, SERVICES, CUTOVER, FINISH = (
    f"playbooks/migrate/{name}.yml" for name in ("phase1_prepare", "phase2_services", "phase3_cutover", "finish")
)
HARM = ("lost", "doubled", "old_version", "never_sent", "back_again")


def whole(company: Company) -> str:
    """Returns the side that is in use at its end."""
    company.calm("before the migration", 30)
    company.play("phase 1, --check", PREPARE, "--check")
    company.play("phase 1", PREPARE)
    company.consumers[1].start()
    company.play("phase 2", SERVICES)
    company.publishers[1].start()
    company.play("phase 3", CUTOVER)
    company.calm("on the new platform", 60)
    company.play("rollback to phase 1", BACK, "--extra-vars=migration_back_to=1")
    company.publishers[1].stop()
    company.consumers[1].stop()
    company.play("full rollback", BACK)
    return "old"


def kills(phase: int) -> list[tuple[str, float]]:
    """Three random moments in a phase's steps. A step that an earlier run has finished is stood in for by the next."""
    plan = yaml.safe_load((ROOT / "playbooks/parts/migrate/vars/plan.yml").read_text(encoding="utf-8"))[
        "__migration_steps"
    ]
    steps = [step["id"].replace("shares", "to_") for step in plan if step["phase"] == phase]
    chosen = sorted(random.sample(range(len(steps) - 1), 3))  # the last one may end too soon
    return [("|".join(steps[number:]), random.uniform(0, 3)) for number in chosen]


def troubled(company: Company) -> str:
    company.play("phase 1 with large objects", PREPARE, '-e={"migration_postgresql_leave": []}', stops="large objects")
    company.play("phase 1", PREPARE)
    company.play("rollback from phase 1", BACK)
    company.play("phase 1", PREPARE, kills=kills(1))
    company.consumers[1].start()
    with slow_agents(company.hosts, share=50):
        company.play("phase 2, new agents slow at 50 %", SERVICES, stops="back to 25 % of the callers")
    company.play("rollback from 25 % of the traffic", BACK)
    company.play("phase 2", SERVICES, kills=kills(2))
    company.publishers[1].start()
    company.play("phase 3", CUTOVER, kills=kills(3))
    company.play("finish.yml, too early", FINISH, stops="The old platform must keep running")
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


#: Column titles, by the keys in runs.json.
CLIENTS = {
    "rows": "PostgreSQL rows",
    "rows by PgBouncer": "Rows through PgBouncer",
    "keys": "Redis keys",
    "messages": "RabbitMQ messages",
    "answers": "API requests",
}
COUNTS = {
    "acknowledged": "Acknowledged",
    "at_the_new_address": "Served at the new address",
    "lost": "Lost",
    "doubled": "Duplicated",
    "old_version": "Outdated version",
    "never_sent": "Present but never sent",
    "back_again": "Deleted but present",
}


def section(name: str, run: dict[str, Any]) -> str:
    times, verdicts = "{median_ms:.0f} / {p99_ms:.0f} / {longest_ms}", run["verdicts"]
    steps = [
        [
            step["step"] + (" (stops with an error, as expected)" if "said" in step else ""),
            step["seconds"],
            *(times.format(**step[kind]) if kind in step else None for kind in CLIENTS),
        ]
        for step in run["steps"]
    ]
    counts = [
        [title, *(f"{found[key]:,}" if key in found else None for found in verdicts.values())]
        for key, title in COUNTS.items()
    ]
    errors = [[CLIENTS[kind], count, f"`{text}`"] for kind, text, count in run["errors"]]
    return paragraphs(
        f"### `{name}`: {run['rows']:,} rows, {run['keys']:,} keys",
        table(["Step", "Duration (s)", *CLIENTS.values()], steps),
        table([f"At the end, on the {run['side']} platform", *(CLIENTS[kind] for kind in verdicts)], counts),
        table(["Client", "Errors", "Message"], errors) or "The clients got no errors.",
    )


def page(runs: dict[str, Any]) -> str:
    return paragraphs(*(section(name, runs[name]) for name in MOVES if name in runs))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument(
        "move",
        nargs="?",
        default="whole",
        choices=list(MOVES),
        help="whole (default): migrate a large data set and roll back; troubled: a small data set, with failed checks, killed runs and slow agents",
    )
    name = parser.parse_args().move
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    hosts = Hosts()
    if "old-1" not in hosts.addresses:
        parser.error("the lab has no old platform. Create it with `make migration-demo-large`")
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
        sys.exit("Data was lost or corrupted. See the counts above.")


if __name__ == "__main__":
    main()
