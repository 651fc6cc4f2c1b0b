"""Runs one step on this host, and prints the result as JSON. Exits with status 1 if the result has problems."""

from __future__ import annotations

import argparse
import contextlib
import json
import sys
import time
from pathlib import Path
from typing import Any

from ..restic import Problem, Settings
from . import catalog, saving, upkeep
from .repositories import Local, Remote
from .restoring import Restore, listing
from .server import Server

#: A new server first creates its repository.
START_SECONDS = 45
RESTORE_STEPS = ("inspect", "plan", "stage", "hold", "drain", "preserve", "confirm", "activate", "release", "finish")


def serve(settings: Settings) -> dict[str, Any]:
    if not Path(settings["repository"], "config").exists():
        Local(settings).run("init")
    Server(settings).serve_forever()
    return {}


def verify(settings: Settings) -> dict[str, Any]:
    repository = Remote(settings, settings["host"])
    for _attempt in range(START_SECONDS):
        with contextlib.suppress(Problem):
            repository.probe()
            break
        time.sleep(1)
    repository.run("cat", "config", "--no-lock", "--no-cache")
    return {}


def show(settings: Settings) -> dict[str, Any]:
    """Returns this repository's backups, also those of applications that no longer have data."""
    found = {settings["host"]: Local(settings).backups()}
    names = sorted({each.application for each in found[settings["host"]]})
    return {"lines": [line for name in names for line in listing(found, name)]}


COMMANDS = {each.__name__: each for each in (serve, verify, show, saving.scheduled, upkeep.expire, upkeep.ages)}


def step(settings: Settings, name: str, request: Settings) -> dict[str, Any]:
    """The playbooks pass `request` on standard input."""
    if name in RESTORE_STEPS:
        return Restore(settings, request).step(name)
    names = (
        [saving.Application(settings, only).name] if (only := request["application"]) else [*settings["applications"]]
    )
    if name == "take":
        problems = [
            problem for each in names for problem in saving.take(settings, each, request["time"], catalog.MANUAL)
        ]
        return {"errors": problems, "time": request["time"]}
    taken = request["results"]["take"][settings["host"]]
    result = upkeep.confirm(settings, names, taken["time"]) if settings["host"] in settings["repositories"] else {}
    return {**result, "problems": taken["errors"] + result.get("problems", [])}


def main() -> int:
    parser = argparse.ArgumentParser(prog="sutazai-application-backups", description=__doc__)
    parser.add_argument("--settings", required=True, type=Path, help="JSON file with the settings")
    parser.add_argument("command", choices=(*COMMANDS, "take", "report", *RESTORE_STEPS))
    arguments = parser.parse_args()
    try:
        settings, name = json.loads(arguments.settings.read_text(encoding="utf-8")), arguments.command
        result = COMMANDS[name](settings) if name in COMMANDS else step(settings, name, json.load(sys.stdin))
    except (Problem, OSError) as problem:
        result = {"problems": [str(problem)]}
    sys.stdout.write(json.dumps(result, indent=1 if arguments.command == "show" else None) + "\n")
    return int(bool(result.get("problems")))


if __name__ == "__main__":
    raise SystemExit(main())
