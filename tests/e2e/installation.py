"""Check that the four clusters install without a network, and that a killed installation can be resumed.

Each command removes the existing lab.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import random
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from benchmarks.common.report import LOGS, ROOT, say
from lab import converge, mirror, settings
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


def site(*arguments: str) -> tuple[float, dict[str, int]]:
    """Runs site.yml as `make lab` does, and returns its seconds and the changed tasks per host. Exits if the run fails."""
    environment = {**os.environ, **converge.environment(settings.load(ROOT, os.environ))}
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"site-{time.time():.0f}.log"
    with log.open("w", encoding="utf-8") as output, contextlib.redirect_stdout(output):
        played = e2e.site(*arguments, environment=environment)
    if played.code != 0:
        sys.exit(f"site.yml {' '.join(arguments)} failed with exit code {played.code}. See {log}.")
    return played.seconds, played.changes


def write(name: str, result: dict) -> None:
    say(f"{name}: {json.dumps(result)}")


def killed(arguments: argparse.Namespace) -> None:
    """Kill site.yml in a random task on new hosts, then run it again and verify every cluster."""
    rounds = []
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
        seconds, _changed = site()
        again, changed = site()
        rounds.append(
            {
                "killed_in": tasks[-1] if tasks else "",
                "tasks_begun": len(tasks),
                "next_run_seconds": round(seconds),
                "next_run": "all verify.yml passed",
                "run_after_that_changed": sum(changed.values()),
                "run_after_that_seconds": round(again),
            }
        )
    write("killed-runs", {"seed": arguments.seed, "rounds": rounds})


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
        first, _changed = site(*from_bundle)
        second, changed = site(*from_bundle)
    write(
        "airgap",
        {
            "bundle_seconds": round(bundling),
            "bundle_bytes": Path(bundle[1]).stat().st_size,
            "site_seconds": round(first),
            "site": "all verify.yml passed",
            "second_seconds": round(second),
            "second_changed": sum(changed.values()),
        },
    )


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
