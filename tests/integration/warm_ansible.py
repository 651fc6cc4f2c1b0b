"""ansible-playbook as a copy of a process that has imported Ansible: the import takes as long as many of the tests' plays."""

from __future__ import annotations

import atexit
import gc
import importlib
import json
import os
import pkgutil
import signal
import subprocess
import sys
import tempfile
import threading
import traceback
from collections.abc import Mapping, Sequence
from pathlib import Path

from tests.integration import warm_python

CHECKOUT = Path(__file__).resolve().parents[2]
LONGEST_SECONDS = 900
IMPORTED = ("ansible.cli.playbook", "ansible.executor.playbook_executor", "ansible.inventory.manager")
PLUGINS = (
    "action",
    "become",
    "cache",
    "callback",
    "filter",
    "inventory",
    "lookup",
    "shell",
    "strategy",
    "test",
    "vars",
)


def warm_up() -> None:
    """Also without a process for each task of each host: they have their task one after the other, in the play's order."""
    for name in IMPORTED:
        importlib.import_module(name)
    for kind in PLUGINS:
        package = importlib.import_module(f"ansible.plugins.{kind}")
        for plugin in pkgutil.iter_modules(package.__path__, f"{package.__name__}."):
            importlib.import_module(plugin.name)

    from ansible import constants
    from ansible.plugins import strategy

    from lab.inline_worker import InlineWorker
    from plugins.plugin_utils.compiled_modules import keep_on_hosts
    from plugins.plugin_utils.compiled_templates import compile_once

    strategy.WorkerProcess = InlineWorker
    warm_python.use_for_local_hosts()
    # As the callback warm_workers does, which some tests switch off. What is compiled stays for the plays that follow.
    compile_once(constants.DEFAULT_LOCAL_TMP)
    keep_on_hosts()
    gc.freeze()
    gc.set_threshold(50_000)


def become_playbook(request: dict) -> int:
    os.chdir(CHECKOUT)
    os.environ.clear()
    os.environ.update(request["environment"])
    for number, name in enumerate((os.devnull, request["out"], request["err"])):
        os.dup2(os.open(name, os.O_RDWR), number)
    signal.alarm(LONGEST_SECONDS)
    sys.argv = ["ansible-playbook", *request["arguments"]]
    constants = sys.modules["ansible.constants"]
    constants.set_constant("COLLECTIONS_PATHS", constants.config.get_config_value("COLLECTIONS_PATHS"))
    try:
        sys.modules["ansible.cli.playbook"].main()
    except SystemExit as end:
        return end.code or 0
    except BaseException:
        traceback.print_exc()
        return 250
    return 0


def serve() -> None:
    """Each line of the input is a request, each line of the output the exit code of what was asked for."""
    requests = os.fdopen(os.dup(0))
    answers = os.fdopen(os.dup(1), "w")
    warm_up()
    for line in requests:
        child = os.fork()
        if not child:
            code = become_playbook(json.loads(line))
            sys.stdout.flush()
            sys.stderr.flush()
            os._exit(code)
        print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), file=answers, flush=True)


class WarmAnsible:
    """One for each set of settings that Ansible reads when it is imported. Plays run one after the other."""

    _running: dict[tuple, WarmAnsible] = {}

    @classmethod
    def of(cls, environment: Mapping[str, str]) -> WarmAnsible:
        settings = tuple(
            sorted(
                (name, value)
                for name, value in environment.items()
                if name.startswith("ANSIBLE_") and name != "ANSIBLE_COLLECTIONS_PATH"
            )
        )
        if settings not in cls._running:
            cls._running[settings] = cls(environment)
        return cls._running[settings]

    def __init__(self, environment: Mapping[str, str]) -> None:
        self.free = threading.Lock()
        command = [sys.executable, "-c", f"from {__name__} import serve; serve()"]
        self.process = subprocess.Popen(
            command, cwd=CHECKOUT, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        atexit.register(self.process.communicate)

    def run(self, arguments: Sequence[str], environment: Mapping[str, str]) -> subprocess.CompletedProcess:
        with self.free, tempfile.NamedTemporaryFile() as out, tempfile.NamedTemporaryFile() as err:
            request = {"arguments": arguments, "environment": dict(environment), "out": out.name, "err": err.name}
            print(json.dumps(request), file=self.process.stdin, flush=True)
            code = int(self.process.stdout.readline())
            said = [Path(file.name).read_text(encoding="utf-8") for file in (out, err)]
        return subprocess.CompletedProcess(["ansible-playbook", *arguments], code, *said)
