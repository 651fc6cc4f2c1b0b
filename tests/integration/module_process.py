"""Modules as processes of their own. Each is a copy of a process that has imported what they all import: a start cost more than most of them do."""

from __future__ import annotations

import contextlib
import json
import multiprocessing
import os
import runpy
import shutil
import signal
import subprocess
import sys
import tempfile
import weakref
from collections.abc import Mapping
from pathlib import Path

from tests.integration.warm_python import IMPORTED

COLLECTIONS = Path(__file__).resolve().parents[2] / ".ansible" / "collections"
MODULES = "ansible_collections.sutazai.platform.plugins.modules"
CONTEXT = multiprocessing.get_context("forkserver")
CONTEXT.set_forkserver_preload(["ansible.module_utils.testing", *IMPORTED, __name__])


def be_module(name: str, arguments: dict, environment: dict[str, str], directory: str, said: Path) -> None:
    from ansible.module_utils.testing import patch_module_args  # the runtime's tests import this file without Ansible

    os.environ.clear()
    os.environ.update(environment)
    os.chdir(directory)
    for number, stream in ((1, "out"), (2, "err")):
        os.dup2(os.open(said / stream, os.O_WRONLY), number)
    sys.path.insert(0, str(COLLECTIONS))
    with patch_module_args(arguments):
        runpy.run_module(f"{MODULES}.{name}", run_name="__main__", alter_sys=True)


class ModuleProcess:
    """What tests need of subprocess.Popen."""

    def __init__(
        self, name: str, arguments: dict, environment: Mapping[str, str] | None = None, directory: Path | None = None
    ) -> None:
        self.name = name
        self.said = Path(tempfile.mkdtemp(prefix="sutazai-module-"))
        weakref.finalize(self, shutil.rmtree, self.said)
        for stream in ("out", "err"):
            (self.said / stream).touch()
        self.process = CONTEXT.Process(
            target=be_module,
            args=(
                name,
                {"_ansible_remote_tmp": tempfile.gettempdir(), **arguments},
                {**(environment or os.environ), "PYTHONPATH": str(COLLECTIONS)},
                str(directory or tempfile.gettempdir()),
                self.said,
            ),
        )
        self.process.start()

    @property
    def pid(self) -> int:
        return self.process.pid

    def poll(self) -> int | None:
        return self.process.exitcode

    def wait(self, timeout: float = 900) -> int:
        self.process.join(timeout)
        if self.process.exitcode is None:
            raise subprocess.TimeoutExpired(self.name, timeout)
        return self.process.exitcode

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)
        self.wait()

    def communicate(self, timeout: float = 900) -> tuple[str, str]:
        """All that it has said, once it is over."""
        self.wait(timeout)
        return (self.said / "out").read_text(), (self.said / "err").read_text()

    def result(self, timeout: float = 900) -> dict:
        out, err = self.communicate(timeout)
        assert out.strip(), f"{self.name} said nothing but {err!r}"
        result = json.loads(out.strip().splitlines()[-1])
        result.pop("_ansible_new_secrets", None)  # tells the controller what to mask, and is not part of the result
        return result
