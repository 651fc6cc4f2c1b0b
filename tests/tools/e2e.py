"""Runs playbooks on the lab and checks the results.

python -m tests.tools.e2e fresh                  checks that --check succeeds on new hosts
python -m tests.tools.e2e curl                   runs the curl command that site.yml printed
python -m tests.tools.e2e again                  checks that a second run of site.yml changes and restarts nothing
python -m tests.tools.e2e check                  checks that --check reports no changes on the installed lab, with the linear strategy
python -m tests.tools.e2e upgrade                checks that a rolling upgrade without pending upgrades changes and restarts nothing
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterable
from dataclasses import dataclass

from lab import combined, converge, inventory, settings
from tests.tools import suites
from tests.tools.run import CHECKOUT

HEADING = re.compile(r"^(?:TASK|RUNNING HANDLER) \[(.*?)\] \**$")
OUTCOME = re.compile(r"^(changed|fatal|failed): \[([^\] ]+)")
RECAP = re.compile(r"^(\S+)\s+: ok=\d+\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)
UNITS = ("consul", "rabbitmq-server", "redis-server", "patroni", "pgbouncer", "haproxy", "docker", "fabio", "ollama")
TIMINGS = CHECKOUT / ".lab" / "timings.json"


def lab() -> settings.Settings:
    return combined.sized(settings.load(CHECKOUT))


def as_converged() -> dict[str, str]:
    """The environment in which the lab is converged, with the strategy that LAB_STRATEGY names."""
    return {**os.environ, **converge.environment(lab())}


def captured(playbook: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Runs a playbook on the lab as `make lab` would, for a test that reads its output."""
    command = [*converge.command(combined.as_made(lab()), playbook), *arguments]
    return subprocess.run(
        command, cwd=CHECKOUT, env=as_converged(), capture_output=True, text=True, check=False, timeout=3000
    )


@dataclass(frozen=True)
class Played:
    """What a run of a playbook came to."""

    code: int
    changes: dict[str, int]  # of each host
    tasks: dict[str, list[str]]  # that changed something, of each host
    failures: list[str]
    seconds: float
    roles: frozenset[str] = frozenset()  # those whose tasks were named

    def problems(self, what: str, changed: str) -> list[str]:
        """Of a run in which nothing is to change."""
        ended = [f"{what} failed with exit code {self.code}", *self.failures] if self.code else []
        return ended + [
            f"{what} {changed} {count} tasks on {host}: {', '.join(self.tasks.get(host, []))}"
            for host, count in self.changes.items()
            if count
        ]


def site(*arguments: str, environment: dict[str, str] | None = None, playbook: str = "site.yml") -> Played:
    """One run; its output goes on to ours. Without an environment it runs as in production, with the stock strategy."""
    command = [*converge.command(lab(), playbook), *arguments]
    began = time.monotonic()
    lines = []
    with subprocess.Popen(
        command, cwd=CHECKOUT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=environment
    ) as process:
        for line in process.stdout or ():
            print(line, end="", flush=True)
            lines.append(line)
    changes = {host: int(changed) for host, changed, _, _ in RECAP.findall("".join(lines)) if host != "localhost"}
    roles = frozenset(re.findall(r"^TASK \[sutazai\.platform\.(\w+) : ", "".join(lines), re.MULTILINE))
    return Played(process.returncode, changes, *remarkable(lines), time.monotonic() - began, roles)


def remarkable(lines: Iterable[str]) -> tuple[dict[str, list[str]], list[str]]:
    """Of each host the tasks that changed something; and what failed, with the answer's beginning."""
    changed: dict[str, list[str]] = {}
    failures = []
    task = ""
    for line in lines:
        if heading := HEADING.match(line):
            task = heading[1]
        elif outcome := OUTCOME.match(line):
            if outcome[1] == "changed":
                changed.setdefault(outcome[2], []).append(task)
            else:
                failures.append(f"{task}: {line.strip()[:300]}")
    return changed, failures


def started() -> dict[str, str]:
    """When each clustered daemon of each host was started."""
    show = f"systemctl show --property=Id,ExecMainStartTimestampMonotonic,NRestarts {' '.join(UNITS)}"
    command = ["ansible", "all", "-i", str(lab().inventory), "--one-line", "-m", "ansible.builtin.command", "-a", show]
    text = subprocess.run(command, cwd=CHECKOUT, check=True, capture_output=True, text=True).stdout
    return dict(line.split(" ", 1) for line in text.splitlines() if " | " in line)


def first_run_seconds() -> float | None:
    try:
        return json.loads(TIMINGS.read_text(encoding="utf-8"))["seconds"]["converge"]
    except (OSError, ValueError, KeyError):
        return None


def unlike() -> list[str]:
    """A host of each group: those that differ from the lab's others, in release or in how they were set up, where a group has such."""
    hosts = sorted(inventory.load(*lab().host_files), key=lambda host: not differs(host))
    covered: set[str] = set()
    chosen = []
    for host in hosts:
        if differs(host) or not covered.issuperset(host.groups):
            chosen.append(host.listed)
            covered.update(host.groups)
    return chosen


def differs(host: inventory.Host) -> bool:
    return host.like_server or bool(host.release)


def fresh() -> list[str]:
    played = site("--check", "--limit", ",".join(unlike()), environment=as_converged())
    problems = [] if played.code == 0 else [f"--check failed with exit code {played.code}"]
    return problems if played.changes else [*problems, "no host was checked"]


def curl() -> list[str]:
    command = (lab().project / "connect.txt").read_text(encoding="utf-8").strip().splitlines()[-1]
    # It fails where the CA file, the key file or the address is wrong. A busy model may respond with 202 first.
    for _attempt in range(3):
        done = subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False, timeout=120)
        print(command, done.stdout, sep="\n")
        if done.returncode == 0 and "Paris" in done.stdout:
            return []
    return [f"the model's response does not name Paris: {done.stdout} {done.stderr}"]


def one_of_each() -> str:
    """The first host of each group, for --limit."""
    hosts = inventory.load(*lab().host_files)
    first = {group: host.listed for host in reversed(hosts) for group in host.groups}
    return ",".join(sorted(set(first.values())))


def check() -> list[str]:
    played = site("--check", "--limit", one_of_each())
    return played.problems("--check", "would change") + ([] if played.changes else ["no host was checked"])


def restarted(before: dict[str, str]) -> list[str]:
    after = started()
    return [
        f"a service was restarted on {host}. Before: {said}. Now: {after.get(host)}"
        for host, said in before.items()
        if said != after.get(host)
    ]


def again() -> list[str]:
    before = started()
    played = site(environment=as_converged())
    problems = played.problems("the second run", "changed") + ([] if played.changes else ["no host was reached"])
    problems += restarted(before)
    if lab().size == "small":
        problems += [f"the role {role} was not applied" for role in sorted(suites.EVERY_RUN - played.roles)]
    # Printed, not judged: a wall clock on a shared machine says little about one run.
    first = first_run_seconds()
    print(f"\nsecond run: {played.seconds:.0f} s; first run: {f'{first:.0f} s' if first else 'not measured'}")
    return problems


def upgrade() -> list[str]:
    before = started()
    played = site("--limit", one_of_each(), environment=as_converged(), playbook="playbooks/rolling_upgrade.yml")
    return played.problems("the upgrade", "changed") + restarted(before)


RUNS = {
    "fresh": fresh,
    "curl": curl,
    "again": again,
    "check": check,
    "upgrade": upgrade,
}


def main(arguments: list[str]) -> int:
    if len(arguments) != 1 or arguments[0] not in RUNS:
        print(__doc__, file=sys.stderr)
        return 2
    problems = RUNS[arguments[0]]()
    print("\n".join(f"PROBLEM: {problem}" for problem in problems) or "OK")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
