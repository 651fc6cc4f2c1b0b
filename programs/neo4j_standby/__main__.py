"""Controls Neo4j's primary and standby."""

from __future__ import annotations

import argparse
import json
import logging
import os
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .check import Interrupted, check
from .fence import now
from .lock import FAILURES, Lock
from .settings import Settings, load
from .store import Store, read_json, remove
from .supervisor import Supervisor

STOP_SECONDS = 330


def status(settings: Settings) -> dict[str, Any]:
    found = read_json(Path(settings.run_directory, "status.json"))
    if not found or not 0 <= now() - found["at"] < 10:
        return {"state": "down", "reason": "neo4j.service is not running", "holds_lock": False, "at": now()}
    return found


def wait_for(settings: Settings, reached: Callable[[dict[str, Any]], bool], seconds: float) -> None:
    started = now()
    while (found := status(settings))["at"] <= started or not reached(found):
        if now() > started + seconds:
            raise SystemExit(f"Timed out in the state {found['state']}: {found['reason']}.")
        time.sleep(0.1)


def crash(failure: threading.ExceptHookArgs) -> None:
    """The supervisor must not continue without one of its threads."""
    traceback.print_exception(failure.exc_value)
    os._exit(1)


def pause(settings: Settings, store: Store, command: list[str]) -> int:
    if not status(settings)["holds_lock"]:
        raise SystemExit(f"{settings.name} is not the primary. Run the command on the primary.")
    with store.requesting("pause") as request:
        wait_for(settings, lambda found: found["state"] == "paused", STOP_SECONDS)
        # If this process is killed, Neo4j stays stopped until the command has exited too.
        return subprocess.run(command, check=False, pass_fds=[request]).returncode


def promote(settings: Settings, store: Store, empty: bool) -> int:
    me = store.member()
    if not (me.has_data or me.copy or empty):
        raise SystemExit(f"{settings.name} has no databases. To start with empty databases, add --empty.")
    with store.requesting("promote"):
        wait_for(settings, lambda found: found["holds_lock"], settings.lease_seconds * 2 + 5)
    print(f"{settings.name} is the primary.")
    return 0


def leave(settings: Settings, store: Store) -> int:
    """Deletes the lock, so that a former standby can never be promoted."""
    lock, me = Lock(settings), store.member()
    record, index = lock.read()
    if not me.has_data or (record and (record.holder != me.identity or not lock.delete(index))):
        raise SystemExit(f"{settings.name} is not the primary. Run `neo4j-standby promote` first.")
    remove(store.directory)
    return 0


def run_check(settings: Settings, store: Store) -> int:
    if status(settings)["holds_lock"]:
        print("This host is the primary. The check runs on the standby.")
        return 0
    try:
        passed = check(settings, store)
    except Interrupted as reason:
        raise SystemExit(f"The standby was not checked, because {reason}.") from reason
    print("The standby's copy is consistent." if passed else "The standby's copy failed the consistency check.")
    return 0 if passed else 1


def main() -> int:
    parser = argparse.ArgumentParser(prog="neo4j-standby", description=__doc__)
    parser.add_argument("--settings", required=True, help="path of the settings file")
    commands = parser.add_subparsers(dest="action", required=True)
    commands.add_parser("run", help="run the supervisor; used by neo4j.service")
    commands.add_parser("status", help="print this host's state as JSON")
    commands.add_parser("check", help="check the consistency of the standby's copy")
    commands.add_parser("leave", help="turn the stopped primary into a standalone server; used by the role")
    commands.add_parser("pause", help="stop Neo4j without a failover while a command runs").add_argument(
        "command", nargs=argparse.REMAINDER
    )
    commands.add_parser("promote", help="promote this host after the lock expires, even if data is lost").add_argument(
        "--empty", action="store_true", help="also promote a host that has no databases"
    )
    arguments = parser.parse_args()
    settings = load(arguments.settings)
    store = Store(settings.home, settings.name)
    if arguments.action == "run":
        logging.basicConfig(level=logging.INFO, format="neo4j-standby: %(message)s")
        threading.excepthook = crash
        return Supervisor(settings).run()
    if arguments.action == "status":
        print(json.dumps(status(settings), indent=2))
        return 0
    if not store.state_file.exists():
        raise SystemExit("The supervisor has never run on this host. Start neo4j.service first.")
    if arguments.action == "pause" and not arguments.command:
        parser.error("pause needs a command")
    actions: dict[str, Callable[[], int]] = {
        "pause": lambda: pause(settings, store, arguments.command),
        "promote": lambda: promote(settings, store, arguments.empty),
        "leave": lambda: leave(settings, store),
        "check": lambda: run_check(settings, store),
    }
    try:
        return actions[arguments.action]()
    except FAILURES as error:
        raise SystemExit(f"neo4j-standby {arguments.action} failed: {error}") from error


if __name__ == "__main__":
    sys.exit(main())
