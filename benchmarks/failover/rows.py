"""Runs playbooks/failover_test.yml on the lab, and returns the report."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from benchmarks.common.report import LOGS, ROOT, say
from lab import converge, settings

PATIENCE_SECONDS = 2400
#: How long a probe may write while a command runs. Replacing an authority takes each host in turn three times.
COMMAND_SECONDS = 1800
#: Runs a command and keeps what it says in the file named first: the playbook shows it only when it fails.
NOTED = 'set -o pipefail; log=$1; shift; "$@" 2>&1 | tee "$log"'


@dataclass(frozen=True)
class Row:
    """One failover test. `bar` is how long no write may be acknowledged."""

    title: str
    component: str
    fault: str
    bar: float
    hold: float = 30
    #: What the fault `command` runs: playbooks, one after another, each with its arguments.
    playbooks: tuple[tuple[str, ...], ...] = ()
    #: Instead of those: the hosts in GROWTH come and go.
    scale: bool = False
    #: Instead of those: secrets that are replaced (benchmarks.failover.rotation).
    secrets: str = ""
    #: Instead of those: the lab's host that is removed; a new machine takes its place.
    replaced: str = ""

    @property
    def test(self) -> dict[str, Any]:
        return {"component": self.component, "fault": self.fault, "hold_seconds": self.hold}

    def command(self, inventories: list[str]) -> list[str]:
        if self.secrets:
            return [sys.executable, "-m", "benchmarks.failover.rotation", self.secrets]
        given = [argument for one in inventories for argument in ("-i", one)]
        playbooks = self.playbooks
        if self.scale:
            out, back = (str(inventory(self.component, way)) for way in ("out", "in"))
            playbooks = (("-i", out, "site.yml"), ("-i", back, "playbooks/scale.yml"))
        lines = []
        if self.replaced:
            lab = settings.load(ROOT)
            lines.append(shlex.join(["docker", "rm", "--force", "--volumes", lab.container(self.replaced)]))
            lines.append(f"HOSTS={self.replaced} {shlex.join([sys.executable, '-m', 'lab', 'hosts'])}")
            playbooks = (("playbooks/replace_host.yml", "-e", f"replace_host={self.replaced}"),)
        if not playbooks:
            return []
        # With the strategy of `make lab`, which the test itself can't use: Mitogen ends a probe that is to go on in the background.
        fast = converge.environment(settings.load(ROOT))
        strategy = shlex.join(f"{name}={value}" for name, value in fast.items() if "STRATEGY" in name)
        lines += [shlex.join(["ansible-playbook", *given, *arguments]) for arguments in playbooks]
        return ["bash", "-ec", "\n".join([f"export {strategy}", *lines])]


#: Hosts that are added to the lab and taken out again: their group and lab_address_index.
GROWTH = {
    "consul": ("consul_servers", {"consul-4": 14, "consul-5": 15}),
    "rabbitmq": ("rabbitmq", {"rabbitmq-4": 24, "rabbitmq-5": 25}),
    "redis": ("redis", {"redis-7": 37, "redis-8": 38}),
    "postgresql": ("postgresql", {"postgresql-4": 44}),
}


def inventory(component: str, way: str) -> Path:
    """The file that adds a component's hosts to its group, or to the group of those that leave."""
    group, hosts = GROWTH[component]
    path = ROOT / ".cache" / "benchmarks" / f"{component}-{way}.yml"
    path.parent.mkdir(parents=True, exist_ok=True)
    members = {host: {"lab_address_index": index} for host, index in hosts.items()}
    name = group if way == "out" else f"{group}_removed"
    path.write_text(yaml.safe_dump({"all": {"children": {name: {"hosts": members}}}}), encoding="utf-8")
    return path


def more_hosts(row: Row) -> None:
    """Start the hosts that a row adds to the lab; they stay, and join again in the next round."""
    added = {
        "LAB_MORE_HOSTS": str(inventory(row.component, "out").relative_to(ROOT)),
        "HOSTS": " ".join(GROWTH[row.component][1]),
    }
    subprocess.run([sys.executable, "-m", "lab", "hosts"], cwd=ROOT, env={**os.environ, **added}, check=True)


def run(name: str, row: Row, number: int, inventories: list[str], extra: list[str]) -> dict[str, Any]:
    """One test; the report's JSON. A test that isn't passed has one too; one that couldn't be made ends everything."""
    directory = ROOT / ".cache" / "failover" / "bench" / f"{name}-{number}-{time.time():.0f}"
    variables: dict[str, Any] = {"failover_tests": [row.test], "failover_results_directory": str(directory)}
    if row.scale:
        more_hosts(row)
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"failover-{directory.name}.log"
    if asked := row.command(inventories):
        noted = ["bash", "-c", NOTED, "bash", str(log.with_suffix(".command.log"))]
        variables.update(failover_command=[*noted, *asked], failover_max_seconds=COMMAND_SECONDS)
    command = ["ansible-playbook", *(f"--inventory={one}" for one in inventories), "playbooks/failover_test.yml"]
    # The others aren't asked anything, which spares half of the time.
    command.append(f"--limit=clients:{GROWTH[row.component][0]}")
    before = os.getloadavg()
    with log.open("w", encoding="utf-8") as output:
        done = subprocess.run(
            [*command, "-e", json.dumps(variables), *extra],
            cwd=ROOT,
            stdout=output,
            stderr=output,
            stdin=subprocess.DEVNULL,
            timeout=PATIENCE_SECONDS,
            check=False,
        )
    reports = list(directory.glob("*.json"))
    if not reports:
        sys.exit(
            f"{name}, run {number + 1}: the failover test wrote no report (exit code {done.returncode}). See {log}."
        )
    result: dict[str, Any] = json.loads(reports[0].read_text(encoding="utf-8"))
    result["load_of_the_machine"] = [round(value, 2) for value in (*before, *os.getloadavg())]
    result["passed"] = result["passed"] and done.returncode == 0
    say(f"{name} {number + 1}: {result['summary']}")
    return result
