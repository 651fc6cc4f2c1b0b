"""Kills each layer's installation, interrupts it with Ctrl-C, and checks that the next run completes it.

It needs new hosts: LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml,tests/e2e/registry_hosts.yml make lab-hosts
"""

from __future__ import annotations

import argparse
import contextlib
import os
import random
import signal
import subprocess
import sys
import time

from benchmarks.common.report import ROOT, say
from lab import converge
from tests.tools import e2e

#: Each layer is killed after at most this many tasks have changed a host.
LAYERS = {"base": 10, "discovery": 10, "messaging": 7, "cache": 8, "database": 14}
LAYERS |= dict.fromkeys(("registry", "agents", "workers", "fabio", "gateway"), 4)


def send(controller: int, how: signal.Signals) -> None:
    """Ansible's workers have their own process groups. The controller forwards SIGINT to them, but cannot forward SIGKILL."""
    workers = subprocess.run(["pgrep", "-P", str(controller)], capture_output=True, check=False).stdout.split()
    for group in (controller, *(workers if how == signal.SIGKILL else ())):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(int(group), how)


def interrupt(playbook: str, how: signal.Signals, changes: int, seconds: float) -> bool:
    """Sends the signal some seconds after so many tasks have changed a host. Returns False if the run ends earlier."""
    lines: list[str] = []
    changed, task = set(), ""
    with subprocess.Popen(
        converge.command(e2e.lab(), playbook),
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as process:
        for line in process.stdout or ():
            lines.append(line)
            if heading := e2e.HEADING.match(line):
                task = heading[1]
            elif line.startswith("changed:"):
                changed.add(task)
            if len(changed) == changes:
                time.sleep(seconds)
                if process.poll() is None:
                    send(process.pid, how)
                    process.wait(timeout=120)
                    say(f"{playbook}: {how.name} {seconds:.1f} s after a change by '{task}'")
                    return True
    if process.returncode:
        sys.exit(f"{''.join(lines[-80:])}\n{playbook} failed with exit code {process.returncode}.")
    return False


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("layers", nargs="*", default=LAYERS, metavar="LAYER", help=f"default: {', '.join(LAYERS)}")
    parser.add_argument("--seed", type=int, default=1, help="seed for the random choice of tasks")
    arguments = parser.parse_args()
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    chosen = random.Random(arguments.seed)
    for layer in arguments.layers:
        playbook = f"playbooks/{layer}.yml"
        if not interrupt(playbook, signal.SIGKILL, chosen.randint(1, LAYERS[layer]), chosen.uniform(0, 3)):
            sys.exit(f"{playbook} ended before it was killed. Use new hosts.")
        interrupt(playbook, signal.SIGINT, chosen.randint(1, 4), chosen.uniform(0, 3))
        if e2e.site(playbook=playbook, environment=e2e.as_converged()).code:
            sys.exit(f"{playbook} failed in the run after the interruptions. See the output above.")
        again = e2e.site(playbook=playbook, environment=e2e.as_converged())
        if problems := again.problems(f"the next run of {playbook}", "changed"):
            sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
