"""The program ollama-watchdog, with real processes."""

from __future__ import annotations

import runpy
import signal
import subprocess
import sys

import pytest

from tests.unit.roles.rendering import ROLES

WATCHDOG = runpy.run_path(str(ROLES / "ollama/files/ollama-watchdog"))
SERVER = """import http.server as h
server = h.HTTPServer(("127.0.0.1", 0), h.BaseHTTPRequestHandler)
print(server.server_port, flush=True)
server.serve_forever()"""


@pytest.fixture
def server():
    with subprocess.Popen([sys.executable, "-c", SERVER], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        yield process, {process.pid: (int(process.stdout.readline()), "/health")}
        process.kill()


def test_a_frozen_process_is_killed_only_after_consecutive_failures(server):
    (process, watched), check, almost = server, WATCHDOG["check"], WATCHDOG["FAILURES"] - 1
    assert check(watched, {process.pid: almost}, 60) == {}, "any response resets the count"
    process.send_signal(signal.SIGSTOP)
    failures = check(watched, {process.pid: almost - 1}, 0.1)
    assert (failures, process.poll()) == ({process.pid: almost}, None)
    check(watched, failures, 0.1)
    assert process.wait(60) == -signal.SIGKILL
    assert check(watched, {}, 60) == {}, "a closed port is no hang"


def test_only_the_processes_of_the_unit_are_watched(tmp_path):
    commands = {
        1: "ollama serve",
        2: "ollama runner --model m --port 40001",
        3: "ollama runner --port",
        4: "other --port 80",
    }
    for pid, command in commands.items():
        (directory := tmp_path / str(pid)).mkdir()
        (directory / "cmdline").write_text(command.replace(" ", "\0") + "\0")
        (directory / "cgroup").write_text(f"0::/system.slice/{command.split()[0]}.service\n")
    assert WATCHDOG["processes"](11434, tmp_path) == {1: (11434, "/api/version"), 2: (40001, "/health")}
