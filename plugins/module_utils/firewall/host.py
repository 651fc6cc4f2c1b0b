# Apache License 2.0 (see LICENSE)
"""Loads, saves, rolls back and removes the firewall's table on a host."""

from __future__ import annotations

import contextlib
import os
import re
import socket
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..common import durable
from .ruleset import DELETE, TABLE

SAVED = Path("/etc/sutazai-firewall.nft")
UNIT = Path("/etc/systemd/system/sutazai-firewall.service")
ENABLED = Path("/etc/systemd/system/sysinit.target.wants") / UNIT.name
#: Exists from the start of a trial until the trial is confirmed or rolled back.
PREVIOUS = Path("/run/sutazai-firewall-previous.nft")
LOCK = "/run/sutazai-firewall.lock"
TIMER = "sutazai-firewall-rollback"
NFT = "/usr/sbin/nft"
SSHD = "/usr/sbin/sshd"
UNIT_TEXT = f"""# Managed by the Ansible role sutazai.platform.firewall.
[Unit]
Description=Host firewall of the SutazAI platform
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
# nftables.service deletes all tables when it starts.
After=nftables.service

[Service]
Type=oneshot
RemainAfterExit=true
ExecStart={NFT} -f {SAVED}
ExecStop=-{NFT} delete table {TABLE}

[Install]
WantedBy=sysinit.target
"""
ROLL_BACK = ["flock", LOCK, "sh", "-c", f"if [ -e {PREVIOUS} ]; then {NFT} -f {PREVIOUS} && rm {PREVIOUS}; fi"]


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8") if path.exists() else ""


def source_addresses(peers: Sequence[str]) -> set[str]:
    """The addresses from which this host connects to its peers. Connecting a UDP socket sends no packet."""
    found = set()
    for peer in peers:
        family = socket.AF_INET6 if ":" in peer else socket.AF_INET
        with contextlib.suppress(OSError), socket.socket(family, socket.SOCK_DGRAM) as probe:  # no route
            probe.connect((peer, 9))
            found.add(probe.getsockname()[0])
    return found


def other_firewalls() -> list[str]:
    found = []
    if any(Path("/etc/systemd/system").glob("*.wants/nftables.service")):
        found.append(
            "nftables.service is enabled. Restarting it deletes the platform's firewall and Docker's rules. "
            "Disable it with `systemctl disable nftables`, without --now."
        )
    enabled = {
        "ufw": "ENABLED=yes" in read(Path("/etc/ufw/ufw.conf")).split(),
        "firewalld": any(Path("/etc/systemd/system").glob("*.wants/firewalld.service")),
    }
    return found + [
        f"{name} is enabled, so a connection must pass both firewalls. Disable {name}, or allow the ports in docs/ports.md there."
        for name in enabled
        if enabled[name]
    ]


class Table:
    """One nftables table on this host."""

    def __init__(self, module: Any, name: str) -> None:
        self.module, self.name = module, name

    def run(self, *command: str, stdin: str | None = None) -> str:
        code, output, error = self.module.run_command(list(command), data=stdin)
        if code:
            self.module.fail_json(msg=f"`{' '.join(command)}` failed: {(error or output).strip()}")
        return str(output)

    def loaded(self, *options: str) -> str:
        """The table in the kernel, without counters. Empty if there is none."""
        if not os.path.exists(NFT) or f"table {self.name}" not in self.run(NFT, "list", "tables").splitlines():
            return ""
        return self.run(NFT, "--stateless", *options, "list", "table", *self.name.split())

    def normalized(self, ruleset: str) -> str:
        """The ruleset as `loaded` would return it. Loading it into an empty network namespace also validates it."""
        if not ruleset or not os.path.exists(NFT):
            return ruleset
        script = f"{NFT} -f - && {NFT} --stateless list table {self.name}"
        return self.run("unshare", "--net", "sh", "-c", script, stdin=ruleset)


class Firewall(Table):
    def __init__(self, module: Any) -> None:
        super().__init__(module, TABLE)

    def sshd_ports(self) -> set[int]:
        """Empty if the host has no sshd that reports its configuration."""
        output = self.module.run_command([SSHD, "-T"])[1] if os.path.exists(SSHD) else ""
        return {int(port) for port in re.findall(r"^listenaddress \S+:(\d+)", output, re.M)}

    def stop_timer(self) -> None:
        if self.run("systemctl", "list-units", "--all", "--plain", "--no-legend", f"{TIMER}.timer").strip():
            self.run("systemctl", "stop", f"{TIMER}.timer")

    def roll_back(self) -> None:
        self.run(*ROLL_BACK)
        self.stop_timer()

    def start_trial(self, ruleset: str, seconds: int) -> None:
        self.roll_back()  # the rules of an interrupted run were never confirmed
        durable.write(PREVIOUS, DELETE + self.loaded())
        timer = [f"--unit={TIMER}", f"--on-active={seconds}s", "--timer-property=AccuracySec=1s"]
        self.run("systemd-run", "--quiet", "--collect", *timer, "--", *ROLL_BACK)
        # If the timer has already expired, nothing would undo the change.
        self.run("flock", LOCK, "sh", "-c", f"[ -e {PREVIOUS} ] && {NFT} -f -", stdin=ruleset)

    def confirm(self, ruleset: str) -> None:
        if self.module.run_command(["flock", LOCK, "rm", str(PREVIOUS)])[0]:
            self.module.fail_json(
                msg="The timer restored the previous firewall rules before the new rules were confirmed. "
                "Increase firewall_rollback_seconds."
            )
        self.stop_timer()
        durable.write(SAVED, ruleset)
        if read(UNIT) != UNIT_TEXT or not ENABLED.is_symlink():
            durable.write(UNIT, UNIT_TEXT)
            self.run("systemctl", "enable", UNIT.name)  # also reloads systemd
            durable.sync_enabled_units()
        self.run("systemctl", "start", UNIT.name)

    def remove(self) -> None:
        self.roll_back()
        if UNIT.exists():
            self.run("systemctl", "disable", "--now", UNIT.name)
            UNIT.unlink()
            self.run("systemctl", "daemon-reload")
        if self.loaded():
            self.run(NFT, "-f", "-", stdin=DELETE)
        SAVED.unlink(missing_ok=True)
