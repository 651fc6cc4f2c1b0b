"""Runs a playbook: everything into the log, plays, roles and the task being run onto the screen."""

from __future__ import annotations

import importlib.util
import os
import re
import shlex
import sys
from pathlib import Path

from lab import inventory
from lab.command import run
from lab.console import Console, count, duration
from lab.errors import LabError
from lab.settings import Settings

HEADING = re.compile(r"^(PLAY|TASK|RUNNING HANDLER) \[(.*?)\] \**$")
RECAP = re.compile(r"^(\S+)\s+: ok=(\d+)\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)")
FAILURE = re.compile(r"^(fatal: |\[ERROR\]|ERROR! )|Failure bundle|failure bundle")


#: Options of the callback warm_workers that save CPU time on the hosts. They are not for production.
HOST_PATCHES = {"SUTAZAI_PATCH_MODULE_WRAPPER": "1", "SUTAZAI_CACHE_BYTECODE_ON_HOSTS": "1"}
EMPTY_CONFIGURATION = "defaults.cfg"


def plain_environment(settings: Settings) -> dict[str, str]:
    """Ansible with its default settings and the installed collection, as a new user has it."""
    return {
        **_output_environment(),
        "ANSIBLE_CONFIG": str(settings.project / EMPTY_CONFIGURATION),
        "ANSIBLE_COLLECTIONS_PATH": str(settings.project / "collections"),
    }


def _output_environment() -> dict[str, str]:
    return {
        "PATH": f"{Path(sys.executable).parent}:{os.environ.get('PATH', os.defpath)}",
        # With skipped tasks hidden, a task is only named when its first host has answered.
        "ANSIBLE_DISPLAY_SKIPPED_HOSTS": "1",
        "ANSIBLE_FORCE_COLOR": "0",
        "ANSIBLE_NOCOLOR": "1",
        # Until Python runs on the host; all hosts start theirs at once, on this machine's processors.
        "ANSIBLE_TIMEOUT": "120",
        "LC_ALL": "C.UTF-8",
        "PYTHONUNBUFFERED": "1",
    }


def environment(settings: Settings) -> dict[str, str]:
    if settings.installed and settings.strategy == "linear":
        return plain_environment(settings)
    result = plain_environment(settings) if settings.installed else _output_environment()
    result["ANSIBLE_CONFIG"] = str(settings.checkout / "ansible.cfg")
    result |= HOST_PATCHES
    if settings.strategy == "mitogen":
        if not importlib.util.find_spec("ansible_mitogen"):
            raise LabError(
                "LAB_STRATEGY is mitogen, but Mitogen is not installed in .venv.", "Set LAB_STRATEGY=linear."
            )
        result["ANSIBLE_STRATEGY"] = "mitogen_unpinned"
        result["ANSIBLE_STRATEGY_PLUGINS"] = str(settings.checkout / "lab" / "strategy")
    return result


class Progress:
    """Follows ansible-playbook's output."""

    def __init__(self, console: Console, quiet: bool = False):
        self.console = console
        self.quiet = quiet
        self.play = ""
        self.role = ""
        self.task = ""
        self.recap: dict[str, tuple[int, int, int, int]] = {}
        self.telling: list[str] = []
        self._telling_lines = 0
        self._play_shown = True
        self.connection: list[str] = []  # what playbooks/smoke_test.yml printed

    def line(self, text: str) -> None:
        heading = HEADING.match(text)
        if heading:
            self._telling_lines = 0
            self._heading(*heading.groups())
            return
        recap = RECAP.match(text)
        if recap:
            ok, changed, unreachable, failed = (int(value) for value in recap.groups()[1:])
            self.recap[recap.group(1)] = (ok, changed, unreachable, failed)
            return
        if self.task == "Print how to connect" and not re.match(r"ok: |PLAY RECAP", text):
            self.connection.append(text)
        if FAILURE.search(text):
            self._telling_lines = 12
        if self._telling_lines:
            self._telling_lines -= 1
            self.telling.append(text[:400])

    def _heading(self, kind: str, name: str) -> None:
        if kind == "PLAY":
            self.play, self.role, self.task = name, "", ""
            self._play_shown = False
            self.console.doing(name)
            return
        role, separator, task = name.partition(" : ")
        role = role.removeprefix("sutazai.platform.") if separator else ""
        self.task = name
        if not self._play_shown:  # A play without hosts has no tasks, and is not shown.
            self._play_shown = True
            self._show(f"[{duration(self.console.elapsed):>5}] {self.play}")
        if role and role != self.role:
            self.role = role
            self._show(f"[{duration(self.console.elapsed):>5}]   role {role}")
        self.console.doing(f"{role}: {task}" if role else name)

    def _show(self, text: str) -> None:
        if not self.quiet:
            self.console.note(text)

    def summary(self) -> str:
        hosts = len(self.recap.keys() - {"localhost"})
        changed = sum(counts[1] for counts in self.recap.values())
        failed = [host for host, counts in self.recap.items() if counts[2] or counts[3]]
        text = f"{count(hosts, 'host')}, {count(changed, 'change')}"
        return text + (f", failed: {', '.join(failed)}" if failed else "")


def command(settings: Settings, name: str) -> list[str]:
    """The command line for a playbook, which is named by its path in the checkout."""
    return [
        str(Path(sys.executable).parent / "ansible-playbook"),
        *("-i", str(settings.inventory.relative_to(settings.checkout))),
        *(word for source in settings.more_hosts if not settings.installed for word in ("-i", source)),
        f"sutazai.platform.{Path(name).stem}" if settings.installed else name,
    ]


def playbook(
    console: Console,
    settings: Settings,
    name: str,
    *arguments: str,
    failure: str,
    way_out: str = "",
    quiet: bool = False,
) -> Progress:
    argv = [*command(settings, name), *arguments]
    progress = Progress(console, quiet)
    try:
        run(
            console,
            argv,
            failure=failure,
            way_out=way_out,
            environment=environment(settings),
            cwd=settings.checkout,
            on_line=progress.line,
        )
    except LabError as error:
        if progress.telling:
            error.tail = progress.telling[-24:]
        raise
    return progress


def site(console: Console, settings: Settings) -> Progress:
    arguments = shlex.split(settings.ansible_arguments)
    chosen = inventory.select(inventory.load(*settings.host_files), settings.hosts) if settings.hosts else []
    limit = settings.limit or ",".join(host.listed for host in chosen)
    if limit:
        arguments += ["--limit", limit]
    if chosen:  # the key check cannot read the hosts that were never created
        arguments += ["--extra-vars", "pki_replace_ca=new-platform"]
    progress = playbook(
        console,
        settings,
        "site.yml",
        *arguments,
        failure="site.yml failed.",
        way_out="Correct the error shown above, then run the same command to resume.",
    )
    console.note(progress.summary())
    return progress
