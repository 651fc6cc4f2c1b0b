"""The lock of a playbook run: a file on a host, which a process on the controller renews until ansible-playbook exits."""

from __future__ import annotations

import contextlib
import hashlib
import json
import multiprocessing
import os
import pwd
import shlex
import signal
import socket
import sys
import time
from collections.abc import Callable, Collection, Iterator
from pathlib import Path
from typing import Any

RENEW_SECONDS = 10
EXPIRY_SECONDS = 60
# Prints the other runs' locks, and writes this run's lock if there is none. Only the host's clock decides the expiry.
TAKE = (
    'set -e; umask 077; mkdir -p "$1"; cd "$1"; exec 9<.; flock -w 20 9; rm -f -- $5; '
    'find . -type f ! -newermt "-$4 seconds" -delete; others=$(find . -type f ! -name "$2" -exec cat {} +); '
    '[ -n "$others" ] || printf "%s\\n" "$3" >"$2"; printf "%s\\n" "$others"'
)

Holder = dict[str, Any]


class HostError(Exception):
    """The host is unreachable, or the command failed there."""


def _status(pid: int) -> tuple[int, str]:
    """A process's parent and start time. The time is "" if the process has exited."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
    except OSError:
        return 0, ""
    return int(fields[1]), "" if fields[0] == b"Z" else fields[19].decode()


def _ancestors(pid: int) -> Iterator[int]:
    while pid := _status(pid)[0]:
        yield pid


def _machine() -> str:
    """Process IDs can be compared only between runs that have the same value."""
    boot = Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()
    return f"{boot} {os.readlink('/proc/self/ns/pid')} {os.getuid()}"


def _uptime() -> float:
    """Returns a time that, unlike time.monotonic(), also advances while the controller is suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def operator() -> str:
    try:
        user = os.environ.get("SUDO_USER") or pwd.getpwuid(os.getuid()).pw_name
    except KeyError:  # a CI container's user may have no name
        user = str(os.getuid())
    return f"{user}@{socket.gethostname()}"


def this_run(recovery: bool, playbook: str) -> Holder:
    parent = multiprocessing.parent_process()
    pid = (parent and parent.pid) or os.getpid()
    process = {"machine": _machine(), "pid": pid, "started": _status(pid)[1]}
    return {
        **process,
        "id": f"run-{hashlib.sha256(json.dumps(process).encode()).hexdigest()[:8]}",
        "operator": operator(),
        "playbook": playbook,
        "since": time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime()),
        "recovery": recovery,
        "renewals": 0,  # 0 until the run has passed the guard
    }


def start_time(run: Holder) -> float:
    """In seconds since the epoch, and a little late, because the kernel rounds the value down."""
    return time.time() - _uptime() + int(run["started"]) / os.sysconf("SC_CLK_TCK") + 0.1


def describe(holder: Holder) -> str:
    return f"{holder['operator']} has been running {holder['playbook']} since {holder['since']}"


def has_exited(holder: Holder) -> bool:
    """False if the run is on another controller, because only its lock's expiry can show that."""
    return bool(holder["machine"] == _machine() and _status(holder["pid"])[1] != holder["started"])


def has_started(holder: Holder, run: Holder) -> bool:
    """Whether a task of the holder has started this run, as a failover test does."""
    return holder["machine"] == run["machine"] and holder["pid"] in _ancestors(run["pid"]) and not has_exited(holder)


class Lock:
    """One run's lock on one host. `execute` runs a shell command there, and returns its output or raises HostError."""

    def __init__(self, execute: Callable[[str], str], directory: str, run: Holder) -> None:
        self.execute, self.directory, self.run = execute, directory, dict(run)

    def take(self, evict: Collection[str] = ()) -> list[Holder]:
        """Returns the other runs that hold the lock."""
        values = [self.directory, self.run["id"], json.dumps(self.run), str(EXPIRY_SECONDS), " ".join(evict)]
        output = self.execute(shlex.join(["sh", "-c", TAKE, "sh", *values]))
        holders = []
        for line in output.splitlines():
            with contextlib.suppress(ValueError):  # a login banner, or the file of an interrupted write
                holders += [json.loads(line)] if line.startswith("{") else []
        return holders

    def renew(self, evict: Collection[str] = ()) -> list[Holder]:
        self.run["renewals"] += 1
        return self.take(evict)

    def release(self) -> None:
        with contextlib.suppress(HostError):
            self.execute(shlex.join(["rm", "-f", f"{self.directory}/{self.run['id']}"]))

    def keep_in_background(self, successor: Callable[[], str]) -> None:
        """Starts a process that renews the lock until ansible-playbook exits, because Ansible has no hook at a run's end.

        `successor` names the operator of a later run, if there was one. Its lock may be gone already.
        """
        if child := os.fork():
            os.waitpid(child, 0)
            return
        try:
            if not os.fork():
                _detach()
                self._keep(successor)
                os.killpg(0, signal.SIGKILL)  # includes an SSH client that hangs on a frozen host
        finally:
            os._exit(0)

    def _keep(self, successor: Callable[[], str]) -> None:
        awake = _uptime()
        next_renewal = awake + RENEW_SECONDS
        while not has_exited(self.run):
            time.sleep(0.2)
            previous, awake = awake, _uptime()
            if awake - previous > EXPIRY_SECONDS:  # without a query, because the run has resumed too
                self._stop_run("the lock expired while this controller was suspended. Pull, and repeat the command")
            elif awake >= next_renewal:
                next_renewal = awake + 2  # after a failure, because the run goes on as soon as the host responds
                with _limited():  # the host may be rebooting
                    if name := successor():
                        self._stop_run(f"{name} has started a later run. Pull, and repeat the command")
                    elif others := [other for other in self.renew() if other["renewals"]]:
                        self._stop_run(describe(others[0]))
                    next_renewal = awake + RENEW_SECONDS
        with _limited():
            self.release()

    def _stop_run(self, reason: str) -> None:
        if has_exited(self.run):
            return
        with contextlib.suppress(OSError), open(f"/proc/{self.run['pid']}/fd/2", "a", encoding="utf-8") as errors:
            errors.write(f"[ERROR]: This run stops, because it has lost the platform's lock: {reason}.\n")
        os.kill(self.run["pid"], signal.SIGTERM)


def _detach() -> None:
    """Leaves the terminal's process group and every pipe that the caller of ansible-playbook waits for."""
    os.setsid()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    null = os.open(os.devnull, os.O_RDWR)
    for name in os.listdir("/proc/self/fd"):
        os.dup2(null, int(name))
    sys.stdout = sys.stderr = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115 open until the process exits


@contextlib.contextmanager
def _limited() -> Iterator[None]:
    def expire(_number: int, _frame: object) -> None:
        raise HostError("timeout")

    signal.signal(signal.SIGALRM, expire)
    signal.alarm(EXPIRY_SECONDS // 2)
    try:
        with contextlib.suppress(HostError):
            yield
    finally:
        signal.alarm(0)
