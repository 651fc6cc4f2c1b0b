"""Programs that a benchmark starts on this machine, and the processor time that programs take."""

from __future__ import annotations

import contextlib
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

TICKS = os.sysconf("SC_CLK_TCK")
START_SECONDS = 120


@dataclass(frozen=True)
class Process:
    number: int
    session: int
    command: str
    control_groups: str
    seconds: float  # with those of its children that have ended, such as health checks


def processes() -> Iterator[Process]:
    for entry in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            fields = (entry / "stat").read_text().rpartition(")")[2].split()
            command = (entry / "cmdline").read_text(errors="replace").replace("\0", " ")
            seconds = sum(map(int, fields[11:15])) / TICKS
            yield Process(int(entry.name), int(fields[3]), command, (entry / "cgroup").read_text(), seconds)


def machine_seconds() -> tuple[float, float]:
    """The busy and the idle CPU time of the whole machine, which includes the lab's hosts."""
    ticks = [int(part) for part in Path("/proc/stat").read_text(encoding="ascii").split()[1:9]]
    idle = ticks[3] + ticks[4]
    return (sum(ticks) - idle) / TICKS, idle / TICKS


@contextlib.contextmanager
def spending(layer_of: Callable[[Process], str | None]) -> Iterator[dict[str, float]]:
    """Afterwards it has the seconds that each layer took meanwhile."""
    seconds: dict[str, float] = {}

    def add(sign: int) -> None:
        for process in processes():
            if layer := layer_of(process):
                seconds[layer] = seconds.get(layer, 0.0) + sign * process.seconds

    add(-1)
    yield seconds
    add(1)


@contextlib.contextmanager
def started(command: Sequence[str], log: Path, variables: Mapping[str, str] | None = None) -> Iterator[int]:
    """The number of its session, all of which is killed afterwards."""
    with log.open("a") as sink:
        environment = {**os.environ, **(variables or {})}
        process = subprocess.Popen(
            command, env=environment, cwd=log.parent, stdout=sink, stderr=sink, start_new_session=True
        )
    try:
        yield process.pid
    finally:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def wait_until(holds: Callable[[], object], complaint: str) -> None:
    deadline = time.monotonic() + START_SECONDS
    while not holds():
        if time.monotonic() > deadline:
            raise SystemExit(complaint)
        time.sleep(0.02)


def listens(port: int) -> bool:
    with socket.socket() as tried:
        return tried.connect_ex(("127.0.0.1", port)) == 0
