"""Check that the four clusters install without a network, and that a killed installation can be resumed.

Each command removes the existing lab.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import random
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator

from benchmarks.common.report import LOGS, ROOT, say
from lab import mirror, settings
from tests.tools import e2e


def make(*targets: str, **environment: str) -> float:
    """Run make, return the seconds it took; its output goes to a log."""
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"make-{'-'.join(targets)}-{time.time():.0f}.log"
    began = time.monotonic()
    with log.open("w", encoding="utf-8") as output:
        done = subprocess.run(
            ["make", *targets],
            cwd=ROOT,
            env={**os.environ, "LAB_MORE_HOSTS": "", **environment},  # the four clusters
            stdout=output,
            stderr=output,
            check=False,
        )
    if done.returncode != 0:
        sys.exit(f"make {' '.join(targets)} failed. See {log}.")
    return time.monotonic() - began


def install(*arguments: str) -> None:
    """Runs site.yml twice as `make lab` does. Exits if a run fails, or if the second run changes something."""
    first = e2e.site(*arguments, environment=e2e.as_converged())
    if first.code:
        sys.exit("\n".join([f"site.yml failed with exit code {first.code}.", *first.failures]))
    second = e2e.site(*arguments, environment=e2e.as_converged())
    if problems := second.problems("the second run", "changed"):
        sys.exit("\n".join(problems))
    say(f"site.yml took {first.seconds:.0f} s, and then {second.seconds:.0f} s without a change")


def killed(arguments: argparse.Namespace) -> None:
    """Kill site.yml in a random task on new hosts, then run it again and verify every cluster."""
    chosen = random.Random(arguments.seed)
    for number in range(arguments.rounds):
        make("lab-down")
        make("lab-hosts")
        # A task, not a moment: how far a run has come after some seconds is the machine's business.
        wanted = chosen.randint(arguments.earliest, arguments.latest)
        LOGS.mkdir(parents=True, exist_ok=True)
        tasks: list[str] = []
        with (LOGS / f"killed-{number}.log").open("w", encoding="utf-8") as log:
            process = subprocess.Popen(
                ["ansible-playbook", "-i", "inventories/lab", "site.yml"],
                cwd=ROOT,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                start_new_session=True,
                env={**os.environ, "ANSIBLE_DISPLAY_SKIPPED_HOSTS": "1"},
            )
            for line in process.stdout or ():
                log.write(line)
                tasks += re.findall(r"^TASK \[(.*?)\]", line)
                if len(tasks) >= wanted:
                    break
            if process.poll() is None:
                # Somewhere in the task's first seconds, when its hosts are at work.
                time.sleep(chosen.uniform(0, 3))
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        say(f"round {number + 1}: killed in task {len(tasks)}, «{tasks[-1] if tasks else 'none'}»; running again")
        install()


@contextlib.contextmanager
def network_cut(lab: settings.Settings) -> Iterator[None]:
    """The lab's mirror stopped, and nothing forwarded from the hosts to beyond the lab."""
    rule = ["DOCKER-USER", "--source", str(lab.subnet), "!", "--destination", str(lab.subnet), "--jump", "REJECT"]
    mirror_container = lab.container(mirror.HOST)
    subprocess.run(["docker", "stop", "--time", "2", mirror_container], check=True, stdout=subprocess.DEVNULL)
    subprocess.run(["iptables", "--insert", *rule], check=True)
    try:
        yield
    finally:
        subprocess.run(["iptables", "--delete", *rule], check=True)
        subprocess.run(["docker", "start", mirror_container], check=True, stdout=subprocess.DEVNULL)


def airgap(_arguments: argparse.Namespace) -> None:
    """Build an offline bundle, then run site.yml twice on new hosts without network access."""
    make("lab-down")
    make("lab-hosts")
    lab = settings.load(ROOT)
    began = time.monotonic()
    said = subprocess.run(
        ["ansible-playbook", "-i", "inventories/lab", "playbooks/bundle.yml"],
        cwd=ROOT,
        check=True,
        capture_output=True,
        text=True,
    ).stdout
    bundle = re.search(r"platform_artifact_bundle=(\S+\.tar)", said)
    if not bundle:
        sys.exit(f"playbooks/bundle.yml did not print the path of the bundle:\n{said[-2000:]}")
    bundling = time.monotonic() - began
    say(f"the bundle took {bundling:.0f} s: {bundle[1]}")
    from_bundle = (
        f"--extra-vars=platform_artifact_bundle={bundle[1]}",
        "--extra-vars=platform_package_proxy= platform_artifact_mirror=",
    )
    with network_cut(lab):
        command = ["ansible", "client-1", "-i", "inventories/lab", "-m", "ansible.builtin.command", "-a"]
        reached = subprocess.run(
            [*command, "apt-get update --error-on=any"], cwd=ROOT, check=False, capture_output=True
        )
        if reached.returncode == 0:
            sys.exit("The hosts still have network access: apt-get update succeeded on client-1.")
        install(*from_bundle)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(required=True)
    for function in (airgap, killed):
        command = commands.add_parser(function.__name__, help=function.__doc__)
        command.set_defaults(function=function)
        if function is killed:
            command.add_argument("--rounds", type=int, default=3, help="number of runs")
            command.add_argument("--seed", type=int, default=1, help="seed for the random choice of tasks")
            command.add_argument("--earliest", type=int, default=10, help="number of the first task that may be killed")
            command.add_argument("--latest", type=int, default=150, help="number of the last task that may be killed")
    arguments = parser.parse_args()
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    arguments.function(arguments)


if __name__ == "__main__":
    main()
