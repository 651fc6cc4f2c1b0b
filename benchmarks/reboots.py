#!/usr/bin/env python3
"""Reboot every host of the whole platform, one after another, while a client sends tasks, and write what became of them into benchmarks/reboots/.

On a lab with all of it: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml make lab`, then `.venv/bin/python -m benchmarks.reboots`. The client is this machine, as
each of the lab's hosts is away once. `rolling_reboot.yml` also installs what Debian has published since the lab was made.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import secrets
import subprocess
import sys
import tempfile
import time
from datetime import UTC, datetime
from typing import IO, Any

from benchmarks.hosts import ROOT, Hosts
from benchmarks.lab import LOGS, say
from benchmarks.platform import became, figures
from benchmarks.report import keep
from lab import converge

RESULTS = ROOT / "benchmarks" / "reboots"
RATE = 2
HOSTS_FILE = "tests/e2e/platform_hosts.yml"
LONGEST_SECONDS = 3600
SETTLE_SECONDS = 30
ASKED = {"rolling_reboot_when": "always", "rolling_reboot_updates": "all"}
REBOOTED = re.compile(r"([\w.-]+): \d+ updates? installed, rebooted")  # as the playbook's last message says


class Client:
    """benchmarks/platform_client.py on this machine."""

    def __init__(self, hosts: Hosts, rate: int) -> None:
        self.words = [sys.executable, str(ROOT / "benchmarks" / "platform_client.py")]
        authority = str(hosts.authority)
        self.options = ["--address", hosts.virtual_address, "--run", secrets.token_hex(4), "--ca-file", authority]
        self.rate = rate

    def start(self, said: IO[str]) -> subprocess.Popen[str]:
        rate = ["--rate", str(self.rate), "--seconds", str(LONGEST_SECONDS)]
        return subprocess.Popen([*self.words, "load", *self.options, *rate], stdout=said, text=True)

    def check(self, number: int) -> list[dict[str, Any]]:
        done = subprocess.run(
            [*self.words, "check", *self.options, "--rate", "1", "--seconds", str(number)],
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        )
        return lines(done.stdout)


def lines(said: str) -> list[dict[str, Any]]:
    return [json.loads(line) for line in said.splitlines()]


def reboot(hosts: Hosts) -> tuple[float, int]:
    """Seconds, and how many hosts were rebooted. Ends everything when the playbook fails."""
    inventories = [word for name in ("inventories/lab", *hosts.settings.more_hosts) for word in ("-i", name)]
    asked = [word for name, value in ASKED.items() for word in ("-e", f"{name}={value}")]
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"reboots-{time.time():.0f}.log"
    began = time.monotonic()
    with log.open("w", encoding="utf-8") as output:
        code = subprocess.run(
            ["ansible-playbook", *inventories, "playbooks/rolling_reboot.yml", *asked],
            cwd=ROOT,
            env={**os.environ, **converge.environment(hosts.settings)},
            stdout=output,
            stderr=output,
            stdin=subprocess.DEVNULL,
            check=False,
        ).returncode
    if code:
        sys.exit(f"rolling_reboot.yml ended with {code}, see {log}")
    return time.monotonic() - began, len(set(REBOOTED.findall(log.read_text(encoding="utf-8"))))


def page(run: dict[str, Any]) -> str:
    rows = [
        f"| {title} | {run[kind]['attempted']} | {run[kind]['retried']} | {run[kind]['failed']} | {run[kind]['median_milliseconds']:.0f} ms "
        f"| {run[kind]['p99_milliseconds']:.0f} ms |"
        for kind, title in (("accept", "202"), ("answer", "answer"))
    ]
    tasks = run["tasks"]
    return f"""# Every host rebooted under load

Made by `.venv/bin/python -m benchmarks.reboots` on the lab, all of it on one machine with {run["cores"]} cores: `rolling_reboot.yml`
patches and reboots each host while a client sends {run["rate"]} tasks a second. It asks once more after half a second, with the same id.

{run["date"]}: {run["hosts"]} hosts in {run["seconds"] // 60} min {run["seconds"] % 60} s. {tasks["accepted"]} tasks accepted, {tasks["lost"]} lost, \
{tasks["wrong_answers"]} answered wrongly.

| what was asked for | requests | asked once more | failed | median | p99 |
|---|---|---|---|---|---|
{chr(10).join(rows)}
"""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rate", type=int, default=RATE, help="tasks a second")
    parser.add_argument("--more-hosts", default=HOSTS_FILE, help="the lab's LAB_MORE_HOSTS")
    given = parser.parse_args()
    hosts = Hosts(given.more_hosts)
    client = Client(hosts, given.rate)
    with tempfile.TemporaryFile("w+") as said:
        began, load = time.time(), client.start(said)
        try:
            seconds, rebooted = reboot(hosts)
        finally:
            load.terminate()
            load.wait()
            said.seek(0)
            sent = lines(said.read())
            say(f"{len(sent)} requests, {sum(bool(line['reasons']) for line in sent)} asked again")
    say(f"{rebooted} hosts in {seconds:.0f} s")
    time.sleep(SETTLE_SECONDS)
    run = {
        "date": f"{datetime.now(UTC):%Y-%m-%d %H:%M} UTC",
        "cores": os.cpu_count(),
        "hosts": rebooted,
        "seconds": round(seconds),
        "rate": given.rate,
        "accept": figures(sent, "accept"),
        "answer": figures(sent, "answer"),
        "tasks": became(sent, client.check(len(sent))),
        # Seconds since the beginning, for whoever wants to know in whose turn it was.
        "asked_again": [[round(line["at"] - began), line["kind"], line["reasons"]] for line in sent if line["reasons"]],
    }
    say(json.dumps(run))
    keep(RESULTS, run, page(run))


if __name__ == "__main__":
    main()
