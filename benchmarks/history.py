#!/usr/bin/env python3
"""Count the history's rows after many tasks, among which the database's leader was killed; write it into benchmarks/history/.

On a lab with the request path: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml make lab`, then `.venv/bin/python -m benchmarks.history`.
"""

from __future__ import annotations

import argparse
import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from typing import Any

from benchmarks import vegeta
from benchmarks.hosts import ROOT
from benchmarks.lab import say
from benchmarks.platform import Lab, whole_host
from benchmarks.report import keep

RESULTS = ROOT / "benchmarks" / "history"
REQUESTS, CLIENTS, KILLED_AFTER, QUIET_SECONDS = 30_000, 8, 40, 15
PAGE = """\
# The history while the database's leader is killed

Made by `.venv/bin/python -m benchmarks.history` on the lab, {cores} cores, {date}. {clients} clients hand tasks in as fast as they are taken, and repeat none.
The leader's host is killed after {killed_after} s. Rows are counted when no more come.

| requests | accepted | their rows in `agent_data` | different tasks among them | seconds |
|---|---|---|---|---|
| {requests} | {accepted} | {rows} | {tasks} | {seconds} |
"""


def measure(lab: Lab) -> dict[str, Any]:
    targets = vegeta.tasks(f"https://{lab.virtual_address}", "respond-async") * (REQUESTS // vegeta.AGENTS)
    began = datetime.now(UTC)
    with ThreadPoolExecutor() as pool:
        attack = pool.submit(lab.vegeta, targets, "-lazy", "-rate=0", f"-max-workers={CLIENTS}")
        time.sleep(KILLED_AFTER)
        say(f"killed {whole_host(Lab.postgresql_leader)(lab)}")
        statuses = attack.result()["status_codes"]
    counted: dict[str, int] = {}
    while (now := lab.history(since=f"{began:%FT%T}")) != counted:
        counted = now
        say(json.dumps(counted))
        time.sleep(QUIET_SECONDS)
    return {
        "requests": REQUESTS,
        "accepted": statuses.get("202", 0),
        **counted,
        "seconds": round((datetime.now(UTC) - began).total_seconds()),
    }


def main() -> None:
    argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    run = {"date": f"{datetime.now(UTC):%Y-%m-%d}", "cores": os.cpu_count(), **measure(Lab())}
    say(json.dumps(run))
    keep(RESULTS, run, PAGE.format(**run, clients=CLIENTS, killed_after=KILLED_AFTER))


if __name__ == "__main__":
    main()
