"""The Python of hosts that are this machine, as a copy of a process that has imported what most modules import.

Ansible packs and sends each module as ever, and the collection's files come out of that package. Only the start is saved, which was three
quarters of a module's processor time.
"""

from __future__ import annotations

import atexit
import importlib
import json
import os
import re
import shlex
import shutil
import socket
import socketserver
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path
from typing import Any

IMPORTED = (
    *(f"ansible.module_utils.{name}" for name in ("basic", "urls", "service", "_internal._ansiballz._loader")),
    *("concurrent.futures.thread", "cryptography.x509", "psycopg", "redis", "zipfile"),
)
# How Ansible starts a module that comes through the input, for the user who runs it.
STARTS_A_MODULE = re.compile(rf"(?P<variables>(?:\w+=.* )?){re.escape(sys.executable)}(?: && sleep 0)?", re.DOTALL)


class Module(socketserver.StreamRequestHandler):
    """In a process of its own. A line says where and with which variables, the rest is the program; the answer is its exit code."""

    def handle(self) -> None:
        request = json.loads(self.rfile.readline())
        program = self.rfile.read()
        os.chdir(request["directory"])
        os.environ.clear()
        os.environ.update(request["environment"])
        for number, name in enumerate((os.devnull, request["out"], request["err"])):
            os.dup2(os.open(name, os.O_RDWR | os.O_APPEND), number)
        code = 0
        try:
            exec(compile(program, "<stdin>", "exec"), {"__name__": "__main__"})  # noqa: S102 as Python does with its input
        except SystemExit as end:
            code = end.code or 0
        except BaseException:
            traceback.print_exc()
            code = 1
        atexit._run_exitfuncs()
        sys.stdout.flush()
        sys.stderr.flush()
        self.wfile.write(f"{code}\n".encode())


class Server(socketserver.ForkingMixIn, socketserver.UnixStreamServer):
    def __init__(self, path: str) -> None:
        super().__init__(path, Module)
        self.parent = os.getppid()

    def service_actions(self) -> None:
        super().service_actions()
        if os.getppid() != self.parent:
            sys.exit()


def serve(path: str) -> None:
    """Until whoever started it has ended. The output is closed when it listens."""
    sys.argv = ["-"]
    server = Server(path)
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
    for name in IMPORTED:
        importlib.import_module(name)
    server.serve_forever()


def run(path: str, program: bytes, directory: str, environment: dict[str, str]) -> tuple[int, bytes, bytes]:
    with (
        tempfile.NamedTemporaryFile() as out,
        tempfile.NamedTemporaryFile() as err,
        socket.socket(socket.AF_UNIX) as server,
    ):
        request = {"directory": directory, "environment": environment, "out": out.name, "err": err.name}
        server.connect(path)
        server.sendall(json.dumps(request).encode() + b"\n" + program)
        server.shutdown(socket.SHUT_WR)
        code = int(server.makefile().readline() or 1)  # nothing, if it was killed
        return code, Path(out.name).read_bytes(), Path(err.name).read_bytes()


def use_for_local_hosts() -> None:
    """In this process and those that it forks. What becomes another user or needs another Python is started as ever."""
    from ansible.plugins.connection.local import Connection

    directory = tempfile.mkdtemp(prefix="sutazai-python-")  # nobody else may enter it
    atexit.register(shutil.rmtree, directory)
    path = f"{directory}/socket"
    command = [sys.executable, "-c", f"from {__name__} import serve; serve({path!r})"]
    subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE).stdout.read()
    as_ever = Connection.exec_command

    def exec_command(self: Any, cmd: str, in_data: bytes | None = None, sudoable: bool = True) -> tuple:
        found = in_data and STARTS_A_MODULE.fullmatch(shlex.split(cmd)[-1])
        if found:
            environment = {**os.environ, **dict(word.split("=", 1) for word in shlex.split(found["variables"]))}
            if "PYTHONPATH" not in environment:
                return run(path, in_data, os.fsdecode(self.cwd or os.getcwd()), environment)
        return as_ever(self, cmd, in_data=in_data, sudoable=sudoable)

    Connection.exec_command = exec_command
