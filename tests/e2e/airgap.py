"""Checks that the four clusters install without a network. It removes the existing lab."""

from __future__ import annotations

import contextlib
import os
import re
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


def main() -> None:
    """Build an offline bundle, then run site.yml twice on new hosts without network access."""
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    make("lab-down")
    make("lab-hosts")
    lab = settings.load(ROOT)
    # The lab mixes Debian 12 and 13, and the bundle takes each host's release from the cached facts.
    facts = ["ansible", "all", "-i", "inventories/lab", "-m", "ansible.builtin.setup"]
    subprocess.run(facts, cwd=ROOT, check=True, stdout=subprocess.DEVNULL)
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


if __name__ == "__main__":
    main()
