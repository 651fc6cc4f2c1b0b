"""The jobs of a repository's own host: expiry, and reports of the backups' age."""

from __future__ import annotations

import os
import time
from pathlib import Path
from typing import Any

from ..restic import Settings
from ..stores import seconds_of
from . import catalog
from .repositories import PACK_BYTES, Local
from .server import capacity


def publish(settings: Settings, found: list[catalog.Backup]) -> None:
    """The role exporter reads the time of each application's newest backup from these files' names."""
    directory = Path(settings["directory"], "newest")
    directory.mkdir(exist_ok=True)
    latest = [catalog.newest(found, name) for name in settings["applications"]]
    names = {f"{each.application}.at-{each.time}.backup" for each in latest if each}
    for name in names:
        (directory / name).touch()
    for name in set(os.listdir(directory)) - names:
        (directory / name).unlink(missing_ok=True)


def expire(settings: Settings) -> dict[str, Any]:
    if not Path(settings["repository"], "config").exists():  # the server is still creating it
        return {"changed": False}
    repository = Local(settings)
    found = repository.backups()
    publish(settings, found)
    old = [each for each in found if each.application in settings["deleted"]] + catalog.unscheduled(found, settings)
    for name, policy in settings["applications"].items():
        old += catalog.expired(found, name, policy["keep_days"], time.time(), settings.get("expire", {}).get(name, ()))
    if old:
        repository.run("forget", "--quiet", *catalog.identifiers(old))
    # An upload that did not fit leaves data that belongs to no snapshot.
    if old or capacity(settings) < 2 * PACK_BYTES:
        repository.run("prune", "--quiet", f"--max-repack-size={max(int(capacity(settings)), PACK_BYTES)}")
    return {"changed": bool(old)}


def confirm(settings: Settings, names: list[str], moment: str) -> dict[str, Any]:
    found = Local(settings).backups()
    publish(settings, found)
    lines, problems = [], []
    for name in names:
        backup = catalog.newest(found, name, moment)
        if not backup or backup.time != moment:
            problems.append(f"The repository has no backup {moment} of {name}. Run the playbook status.")
        elif backup.missing:
            problems.append(
                f"The backup {moment} of {name} lacks {', '.join(backup.missing)}. Run the playbook status."
            )
        else:
            lines.append(f"{settings['host']} has the backup {moment} of {name}: {', '.join(backup.parts)}")
    return {"lines": lines, "problems": problems}


def ages(settings: Settings) -> dict[str, Any]:
    """Returns the age of the applications' backups. Until an application's first one, it counts from the installation."""
    found, oldest, problems = Local(settings).backups(), 0, []
    for name, policy in settings["applications"].items():
        backup = catalog.newest(found, name)
        if future := [each.time for each in found if each.application == name and each.is_future]:
            problems.append(
                f"The backup {future[0]} of {name} is dated in the future. Fix the clocks, and list it in backup.expire."
            )
        installed = Path(settings["metrics_directory"], f"app-{name}-backup.json")
        age = int(time.time() - (seconds_of(backup.time) if backup else installed.stat().st_mtime))
        oldest = max(oldest, age)
        if age > policy["max_age_seconds"]:
            problems.append(f"{name} has had no complete backup for {age // 3600} h. Run the playbook backup.")
    saved = {each.application for each in found if each.is_complete}
    return {"age_seconds": oldest, "problems": problems, "unsaved": sorted(settings["applications"].keys() - saved)}
