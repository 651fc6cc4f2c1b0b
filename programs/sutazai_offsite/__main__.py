"""Prints its results as JSON, and exits with status 1 if an operation failed."""

from __future__ import annotations

import argparse
import json
import sys
from pathlib import Path
from typing import Any

from . import controller, metrics
from .applications.bucket import Applications
from .drill import drill
from .restic import Problem, Settings
from .stores import Neo4j, PostgreSQL, Store

KINDS = {"postgresql": PostgreSQL, "neo4j": Neo4j, "applications": Applications}


def parser() -> argparse.ArgumentParser:
    made = argparse.ArgumentParser(prog="sutazai-offsite", description=__doc__)
    made.add_argument("--settings", required=True, help="JSON file with the settings, or - for standard input")
    made.add_argument("--take-over", default="", help="stores whose existing repository this host may write to")
    made.add_argument("--if-needed", action="store_true", help="upload: skip unchanged stores that were just checked")
    made.add_argument("--until", default="", help="fetch: ignore backups after this time, such as 20261124T220000Z")
    made.add_argument("--skip", default="", help="fetch: repositories to ignore, such as redis/node-1")
    made.add_argument("--stage", action="store_true", help="fetch: keep the pgBackRest repository until `activate`")
    made.add_argument("--application", default="", help="fetch of the store applications: only this application")
    made.add_argument("--target", type=Path, help="fetch of the controller's files: the directory to create")
    made.add_argument("command", choices=("claim", "upload", "drill", "find", "fetch", "activate", "fetch-state"))
    made.add_argument("stores", nargs="*", help="by default, all stores of this host")
    return made


def on_store(store: Store, arguments: argparse.Namespace) -> dict[str, Any]:
    if arguments.command == "claim":
        return {"claim": store.claim()}
    if arguments.command == "upload":
        return {"changed": False} if arguments.if_needed and store.is_current() else store.upload()
    if arguments.command == "drill":
        return drill(store)
    if arguments.command == "activate":
        with store.lock("upload"):
            return store.activate() if isinstance(store, PostgreSQL) else {}
    if arguments.command == "find":
        if not (found := store.find(arguments.until, arguments.skip.split(","))):
            raise Problem(
                f"The bucket has no backup. To continue without this store, add -e restore_skip={store.name}."
            )
        return {"backup": found[1].backup}
    return store.fetch(arguments.until, arguments.skip.split(","))


def on_controller(settings: Settings, arguments: argparse.Namespace) -> dict[str, Any]:
    if arguments.command == "upload":
        return controller.upload(settings)
    if arguments.command == "drill":
        return controller.drill(settings)
    return controller.fetch(settings, arguments.target, only_state=arguments.command == "fetch-state")


def main() -> int:
    arguments = parser().parse_args()
    text = sys.stdin.read() if arguments.settings == "-" else Path(arguments.settings).read_text(encoding="utf-8")
    settings = {**json.loads(text), "take_over": arguments.take_over.split(","), "stage": arguments.stage}
    settings["application"] = arguments.application
    known = {name: KINDS.get(name, Store)(settings, name) for name in settings["stores"]}
    results = {}
    for name in arguments.stores or known:
        if name in known and known[name].is_unused and arguments.command in ("upload", "drill"):
            continue
        try:
            if name in known:
                results[name] = on_store(known[name], arguments)
            elif name == "controller" and not known:
                results[name] = on_controller(settings, arguments)
            else:
                raise Problem(f"This host has no store {name}. Its stores are: {', '.join(known)}.")
        except (Problem, OSError) as problem:
            results[name] = {"problem": str(problem)}
        if "problem" in results[name]:
            backup = f", backup {results[name]['backup']}" if "backup" in results[name] else ""
            sys.stderr.write(f"{name}{backup}: {results[name]['problem']}\n")
        if known:
            metrics.publish(settings, [store for store in known.values() if not store.is_unused])
    sys.stdout.write(json.dumps(results) + "\n")
    return int(any("problem" in result for result in results.values()))


if __name__ == "__main__":
    raise SystemExit(main())
