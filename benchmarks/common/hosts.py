"""The lab's hosts, for what is measured on them."""

from __future__ import annotations

import os
import subprocess

from benchmarks.common.report import LOGS, ROOT
from lab import combined, converge, inventory, keys, settings


class Hosts:
    """Runs commands over SSH, and playbooks with the lab's inventory."""

    def __init__(self) -> None:
        self.settings = combined.as_made(settings.load(ROOT))
        self.everyone = inventory.load(*self.settings.host_files)
        self.addresses = {host.name: self.settings.address(host.index) for host in self.everyone}

    def members(self, group: str) -> list[str]:
        return [host.name for host in self.everyone if group in host.groups]

    def play(self, name: str, playbook: str, *options: str) -> None:
        """On the lab as it was made; `name` is that of its log."""
        log = LOGS / f"{name}.log"
        LOGS.mkdir(parents=True, exist_ok=True)
        command = ["ansible-playbook", "-i", str(self.settings.made_inventory), playbook, *options]
        variables = {**os.environ, **converge.environment(self.settings)}
        with log.open("w", encoding="utf-8") as output:
            done = subprocess.run(
                command, cwd=ROOT, env=variables, stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False
            )
        if done.returncode:
            raise SystemExit(f"{playbook} failed. See {log}.")

    def ssh(self, host: str, command: str) -> list[str]:
        program, *arguments = keys.arguments(self.settings, self.addresses[host])
        # The post-quantum key exchange would cost a third of a CPU second for each command.
        return [program, "-o", "KexAlgorithms=curve25519-sha256", *arguments, command]

    def run(self, host: str, command: str, stdin: bytes = b"") -> str:
        done = subprocess.run(self.ssh(host, command), input=stdin, capture_output=True, check=True)
        return done.stdout.decode()

    def says(self, host: str, command: str) -> bool:
        return subprocess.run(self.ssh(host, command), capture_output=True, check=False).returncode == 0
