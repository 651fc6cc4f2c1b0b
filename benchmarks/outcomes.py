#!/usr/bin/env python3
"""Put the old platform and the new one under the same load, one after the other, and kill a host of each; write it into benchmarks/outcomes/.

After `make migration-demo`, which leaves both running side by side: `.venv/bin/python -m benchmarks.outcomes`.
"""

from __future__ import annotations

import argparse
import functools
import json
import os
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from typing import Any

from benchmarks import capacity, vegeta
from benchmarks.hosts import ROOT
from benchmarks.lab import say
from benchmarks.platform import Lab, whole_host
from benchmarks.report import keep

RESULTS = ROOT / "benchmarks" / "outcomes"
RATE, ROUNDS = 25, 3
KILL_SECONDS, KILLED_AFTER = 60, 5
COPIER = "sutazai-redis-copier sutazai-redis-replica"
#: Of each platform, a host that has agents and workers.
KILLED = {"old": "old-1", "new": "agent-2"}


def under_a_kill(lab: Lab, subject: capacity.Subject, host: str) -> dict[str, Any]:
    with ThreadPoolExecutor() as pool:
        attack = pool.submit(subject.attack, f"-rate={RATE}", f"-duration={KILL_SECONDS}s", "-timeout=10s")
        time.sleep(KILLED_AFTER)
        whole_host(lambda _lab: host)(lab)
        said = attack.result()
    return {"requests": said["requests"], "statuses": said["status_codes"]}


def measure(lab: Lab) -> dict[str, Any]:
    addresses = {"old": lab.addresses["old-1"], "new": lab.virtual_address}
    subjects = {
        side: capacity.Subject(
            functools.partial(lab.vegeta, vegeta.tasks(f"https://{address}", capacity.WAIT)), lambda _process: None
        )
        for side, address in addresses.items()
    }
    found: dict[str, Any] = {side: {"steady": []} for side in subjects}
    for _round in range(ROUNDS):
        for side, subject in subjects.items():
            found[side]["steady"].append(capacity.at_rate(subject, RATE))
    for side, subject in subjects.items():
        found[side]["rising"] = capacity.rising(subject)
    for side, subject in subjects.items():
        found[side]["killed"] = under_a_kill(lab, subject, KILLED[side])
    return found


def column(side: dict[str, Any]) -> dict[str, str]:
    carried = [step["rate"] for step in side["rising"] if capacity.carries(step)]
    median, p99 = (statistics.median(step[what] for step in side["steady"]) for what in ("median", "p99"))
    requests, statuses = side["killed"]["requests"], side["killed"]["statuses"]
    answered, later = statuses.get("200", 0), statuses.get("202", 0)
    return {
        "answers a second": str(max(carried)) if carried else f"less than {capacity.FIRST_RATE}",
        f"median, p99 at {RATE} a second (ms, medians of {ROUNDS} rounds in turns)": f"{median:.0f}, {p99:.0f}",
        "with a host killed: answered": f"{answered} of {requests}, {answered / requests:.2%}",
        "accepted, to be answered later": str(later),
        "failed": str(requests - answered - later),
    }


def page(run: dict[str, Any]) -> str:
    old, new = column(run["old"]), column(run["new"])
    lines = [
        "# The old platform and the new one",
        "",
        f"Made by `.venv/bin/python -m benchmarks.outcomes` on {run['date']}, both platforms and the load tool on {run['cores']} cores.",
        "Answers are echoes, and no request is repeated. The rate rises as in [capacity](../capacity/README.md).",
        f"Within {KILL_SECONDS} s at {RATE} requests a second, a host with agents and workers is killed and stays away for {Lab.down_seconds} s.",
        "[The migration's notes](../migration/notes.md) explain the figures.",
        "",
        "| | old | new |",
        "|---|---|---|",
        *(f"| {title} | {old[title]} | {new[title]} |" for title in old),
    ]
    return "\n".join(lines) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.parse_args()
    lab = Lab()
    if "old-1" not in lab.addresses or lab.says("old-1", "test -e /etc/sutazai-old-address"):
        parser.error("the lab has no old platform that answers by itself: `make migration-demo` leaves one")
    # It belongs to neither platform, and compares all keys after a move.
    lab.run("backup-1", f"systemctl stop {COPIER}")
    try:
        run = {"date": f"{datetime.now(UTC):%Y-%m-%d}", "cores": os.cpu_count(), **measure(lab)}
    finally:
        lab.run("backup-1", f"systemctl start {COPIER}")
    say(json.dumps(run))
    keep(RESULTS, run, page(run))


if __name__ == "__main__":
    main()
