"""Count the Compose files that the plan of the applications accepts. Needs Docker Compose, but no lab."""

from __future__ import annotations

import argparse
import re
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path
from typing import Any

import yaml

from benchmarks.common.report import ROOT, keep, paragraphs, table

sys.path.insert(0, str(ROOT / ".ansible/collections"))

from ansible_collections.sutazai.platform.plugins.module_utils.applications import plan, stores

RESULTS = Path(__file__).resolve().parent
FILE_NAMES = ("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml")
OUTCOMES = ("Accepted as it is", "Accepted with settings", "Accepted without some keys or services", "Not accepted")
ROUNDS = 8


def placeholder(name: str) -> str:
    return "8080" if "PORT" in name else "/srv/data" if re.search("FOLDER|PATH", name) else "example"


def merge(entry: dict[str, Any], settings: dict[str, Any]) -> None:
    for key, value in settings.items():
        if isinstance(value, dict):
            merge(entry.setdefault(key, {}), value)
        elif isinstance(value, list):
            entry[key] = list(dict.fromkeys([*entry.get(key, []), *value]))
        else:
            entry[key] = placeholder(key) if value == "..." else value


def attempt(file: Path, platform: plan.Platform) -> dict[str, Any]:
    """Adds the first setting that each message names, until the file is accepted or no message names a new one."""
    settings: dict[str, Any] = {}
    for _round in range(ROUNDS):
        _applications, problems = plan.build([{"name": "example", "compose_file": str(file), **settings}], platform)
        before = repr(settings)
        for problem in problems:
            if named := re.search("`([^`]*)`", problem.remedy):
                merge(settings, yaml.safe_load(f"{{{named[1]}}}"))
        if repr(settings) == before:
            break
    gives_up = "ignore" in settings or "exclude" in settings
    outcome = OUTCOMES[3 if problems else 2 if gives_up else 1 if settings else 0]
    return {"outcome": outcome, "settings": sorted(settings), "problems": [problem.what for problem in problems]}


def seconds_for_70_services(platform: plan.Platform) -> float:
    """Four files, and a source folder for each service."""
    files = []
    for part in range(4):
        services = {}
        for number in range(part, 70, 4):
            (source := platform.inventory_directory / f"agent-{number}").mkdir()
            (source / "main.py").write_text("print()\n", encoding="utf-8")
            services[source.name] = {
                "image": "python:3.11-slim",
                "environment": {"REDIS_URL": "redis://redis:6379/0"},
                "volumes": [f"./{source.name}:/app"],
                "ports": [f"{11000 + number}:8080"],
            }
        files.append(platform.inventory_directory / f"compose-{part}.yml")
        files[-1].write_text(yaml.safe_dump({"services": services}), encoding="utf-8")
    entry = {"name": "example", "compose_file": list(map(str, files)), "stores": {"redis": "redis"}}
    started = time.monotonic()
    _applications, problems = plan.build([entry], platform)
    if problems:
        raise SystemExit(problems[0].what)
    return round(time.monotonic() - started, 2)


def page(results: dict[str, Any]) -> str:
    seconds, files = results["seconds_for_70_services"], results["files"]
    counts = Counter(result["outcome"] for result in files.values())
    rows = [
        [f"`{name}`", result["outcome"], " ".join(result["problems"][:1]) or ", ".join(result["settings"]) or None]
        for name, result in files.items()
    ]
    return paragraphs(
        table(["Outcome", "Files"], [[outcome, counts[outcome]] for outcome in OUTCOMES]),
        f"The plan for 70 services in four files took {seconds} s.",
        table(["File", "Outcome", "Settings or first problem"], rows),
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="a directory of Compose projects")
    parser.add_argument("--record", action="store_true", help="read the files in public.txt, and update README.md")
    arguments = parser.parse_args()
    root = arguments.directory.resolve()
    names = sorted(str(path.relative_to(root)) for name in FILE_NAMES for path in root.rglob(name))
    if arguments.record:
        names = (RESULTS / "public.txt").read_text(encoding="utf-8").split()
    if not names or not all((root / name).is_file() for name in names):
        parser.error(f"{root} has no Compose files, or lacks a file that public.txt lists")
    with tempfile.TemporaryDirectory() as inventory:
        groups = dict.fromkeys(["agents", *stores.GROUPS.values()], True)
        platform = plan.Platform(Path(inventory), None, plan.DEFAULT_SUBNET, groups)
        seconds = seconds_for_70_services(platform)
        files = {name: attempt(root / name, platform) for name in names}
    for result in files.values():
        result["problems"] = [text.replace(f"{root}/", "") for text in result["problems"]]
    results = {"seconds_for_70_services": seconds, "files": files}
    text = page(results)
    print(text)
    if arguments.record:
        keep(RESULTS, results, text)


if __name__ == "__main__":
    main()
