"""Compare the old and the new platform under the same load, and while one host of each is killed.

Run `make migration-demo-large` first, which leaves both platforms running.
Requests use the echo backend and are not retried. Throughput is measured as in `capacity`.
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

from benchmarks.common import load, vegeta
from benchmarks.common.report import LOGS, keep, say, table
from benchmarks.common.request_path import Lab, whole_host

RESULTS = LOGS / "old_vs_new"
RATE, ROUNDS = 25, 3
KILL_SECONDS, KILLED_AFTER = 60, 5
COPIER = "sutazai-redis-copier sutazai-redis-replica"
#: Of each platform, a host that has agents and workers.
KILLED = {"old": "old-1", "new": "agent-2"}


def under_a_kill(lab: Lab, subject: load.Subject, host: str) -> dict[str, Any]:
    with ThreadPoolExecutor() as pool:
        attack = pool.submit(subject.attack, f"-rate={RATE}", f"-duration={KILL_SECONDS}s", "-timeout=10s")
        time.sleep(KILLED_AFTER)
        whole_host(lambda _lab: host)(lab)
        said = attack.result()
    return {"requests": said["requests"], "statuses": said["status_codes"]}


def measure(lab: Lab) -> dict[str, Any]:
    addresses = {"old": lab.addresses["old-1"], "new": lab.virtual_address}
    subjects = {
        side: load.Subject(
            functools.partial(lab.vegeta, vegeta.tasks(f"https://{address}", load.WAIT)), lambda _process: None
        )
        for side, address in addresses.items()
    }
    found: dict[str, Any] = {side: {"steady": []} for side in subjects}
    for _round in range(ROUNDS):
        for side, subject in subjects.items():
            found[side]["steady"].append(load.at_rate(subject, RATE))
    for side, subject in subjects.items():
        found[side]["rising"] = load.rising(subject)
    for side, subject in subjects.items():
        found[side]["killed"] = under_a_kill(lab, subject, KILLED[side])
    return found


def column(side: dict[str, Any]) -> dict[str, str]:
    requests, statuses = side["killed"]["requests"], side["killed"]["statuses"]
    answered, later = statuses.get("200", 0), statuses.get("202", 0)
    found = {
        "Host killed: completed (200)": f"{answered} of {requests}, {answered / requests:.2%}",
        "Host killed: accepted for later (202)": str(later),
        "Host killed: failed": str(requests - answered - later),
    }
    carried = [step["rate"] for step in side["rising"] if load.carries(step)]
    median, p99 = (statistics.median(step[what] for step in side["steady"]) for what in ("median", "p99"))
    found["Throughput (requests per second)"] = str(max(carried)) if carried else f"less than {load.FIRST_RATE}"
    found[f"Latency at {RATE} requests per second: p50, p99 (ms)"] = f"{median:.0f}, {p99:.0f}"
    return found


def page(run: dict[str, Any]) -> str:
    old, new = column(run["old"]), column(run["new"])
    return table(["", "Old platform", "New platform"], [[title, old[title], new[title]] for title in old])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.parse_args()
    lab = Lab()
    if "old-1" not in lab.addresses or lab.says("old-1", "test -e /etc/sutazai-old-address"):
        parser.error(
            "the lab has no old platform, or a migration still forwards its traffic. Run `make migration-demo-large` first"
        )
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
