"""Keeps a load balancer or gateway stopped if its API keys and routes changed while its host was down.

Usage: sutazai-edge-fence wait UNIT         returns when the unit may start
       sutazai-edge-fence watch [GROUP...]  kills the running units that are outdated

A GROUP is a comma-separated list of addresses. If the host loses contact with a majority of each, the units wait as after a boot.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import socket
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

#: One file for each unit, with the host's name, the revision of its configuration, and how to reach Consul.
APPLIED = Path("/etc/sutazai/edge-fence")
#: One file for each unit that was current since the boot or the last isolation. Such a unit restarts without Consul.
CONFIRMED = Path("/run/sutazai-edge-fence")
POLL_SECONDS = 1
#: About the shortest time in which a playbook can skip this host and revoke a key.
ISOLATED_SECONDS = 15
#: Consul's gossip port, which every host's firewall opens to the others.
CONTACT_PORT = 8301


def is_current(unit: str) -> bool | None:
    """None if Consul has no leader or does not respond."""
    try:
        applied, written = json.loads((APPLIED / unit).read_bytes()), (APPLIED / unit).stat().st_mtime
        if applied.get("outdated"):
            return False
        token = json.loads(Path(applied["tokens_file"]).read_bytes())["acl"]["tokens"]["agent"]
        with contextlib.closing(http.client.HTTPConnection(applied["consul"], timeout=3)) as consul:
            consul.request("GET", applied["entry"], headers={"X-Consul-Token": token})
            response = consul.getresponse()
            if response.status != 200:
                return True if response.status == 404 else None
            mark = (json.load(response).get("Meta") or {}).get(applied["host"])
    except (OSError, ValueError, KeyError, http.client.HTTPException):
        return None
    if mark is None:
        return True
    revision, marked = mark.split()
    if revision == applied["revision"] or written > float(marked):
        return True
    with contextlib.suppress(OSError):  # a restored Consul snapshot may lack the mark. The role removes this flag
        (partial := APPLIED / f".{unit}").write_text(json.dumps({**applied, "outdated": True}), encoding="utf-8")
        partial.replace(APPLIED / unit)
    return False


def may_run(unit: str) -> bool:
    current = is_current(unit)
    if current and not (CONFIRMED / unit).exists():
        # As the role writes them, whatever the unit's umask is. Otherwise the next run would report a change.
        CONFIRMED.mkdir(exist_ok=True)
        CONFIRMED.chmod(0o755)
        (CONFIRMED / unit).write_text("\n", encoding="ascii")
        (CONFIRMED / unit).chmod(0o644)
    elif current is False:
        (CONFIRMED / unit).unlink(missing_ok=True)
    return (CONFIRMED / unit).exists()


def wait(unit: str) -> None:
    if not may_run(unit):
        print(
            f"{unit} waits until Consul confirms that this host has missed no change of API keys or routes. "
            "If it has, run the playbook sutazai.platform.gateway. "
            "If Consul has no quorum, add --limit with the hosts that are up.",
            flush=True,
        )
        while not may_run(unit):
            time.sleep(POLL_SECONDS)


def kill(units: list[str], reason: str) -> None:
    """A graceful stop would serve the open connections. systemd restarts a killed unit, which then waits."""
    for unit in units:
        (CONFIRMED / unit).unlink(missing_ok=True)
    if units:
        subprocess.run(["systemctl", "kill", "--signal=KILL", *units], check=False)
        print(f"Stopped {' and '.join(units)}, because this host {reason} a change of API keys or routes.", flush=True)


def confirmed_units() -> list[str]:
    return sorted(path.name for path in CONFIRMED.glob("*"))


def stop_outdated_units() -> None:
    kill([unit for unit in confirmed_units() if is_current(unit) is False], "has missed")


def responds(address: str) -> bool:
    """Needs only the other host's kernel, so a stopped or overloaded Consul makes no difference."""
    try:
        socket.create_connection((address, CONTACT_PORT), timeout=2).close()
    except OSError as error:
        return isinstance(error, ConnectionError)
    return True


def uptime() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)  # includes the time in which the host was suspended


class Contact:
    """Kills the units once for each isolation or freeze, so that the playbook can still start them without a quorum."""

    def __init__(self, groups: list[list[str]]) -> None:
        self.groups = groups
        self.pool = ThreadPoolExecutor(max(map(len, groups)))
        self.last: float | None = None

    def stop_if_isolated(self, now: float) -> None:
        if self.last is not None and now - self.last > ISOLATED_SECONDS:
            self.last = None
            kill(confirmed_units(), "was cut off or frozen, and may have missed")

    def check(self) -> None:
        self.stop_if_isolated(uptime())
        reached = any(sum(self.pool.map(responds, group)) > len(group) / 2 for group in self.groups)
        self.stop_if_isolated(now := uptime())  # a freeze can also fall into the probes
        if reached:
            self.last = now


def repeat(check: Callable[[], None]) -> None:
    try:
        while True:
            check()
            time.sleep(POLL_SECONDS)
    finally:
        traceback.print_exc()
        os._exit(1)  # ends the other thread too, so that systemd restarts both checks


def watch(groups: list[str]) -> None:
    if groups:
        threading.Thread(target=repeat, args=[Contact([group.split(",") for group in groups]).check]).start()
    repeat(stop_outdated_units)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["wait", name]:
            wait(name)
        case ["watch", *addresses]:
            watch(addresses)
        case _:
            sys.exit(__doc__)
