"""Saves this host's parts of an application to every repository."""

from __future__ import annotations

import contextlib
import fcntl
import shlex
import time
import uuid
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ..restic import INCOMPLETE, Problem, Settings
from ..stores import seconds_of, stamp
from . import catalog, swarm
from .commands import output_of, remove
from .databases import Database
from .part import Part
from .redis_data import Redis
from .repositories import Remote, survey
from .volumes import LocalVolume, ReplicatedVolume

KINDS: dict[str, Callable[[Settings, str, Settings], Part]] = {
    "database": Database,
    "redis": Redis,
    "local": LocalVolume,
    "replicated": ReplicatedVolume,
}


class Application:
    def __init__(self, settings: Settings, name: str) -> None:
        if name not in settings["applications"]:
            known = ", ".join(settings["applications"])
            raise Problem(f"application is '{name}'. Set it to a deployed application with backups: {known}.")
        self.settings, self.name, self.work = settings, name, Path(settings["directory"], "work", name)
        parts = settings["applications"][name]["parts"]
        self.parts = {part: KINDS[options["kind"]](settings, name, options) for part, options in parts.items()}

    @contextlib.contextmanager
    def lock(self) -> Iterator[None]:
        self.work.mkdir(mode=0o700, parents=True, exist_ok=True)
        with (self.work / "lock").open("w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    def expected(self, reason: str) -> dict[str, str]:
        """Returns the tags that only the Swarm's leader adds to its receipt."""
        deployed = swarm.Deployed(self.name)
        if deployed.is_held and reason != catalog.REPLACED:
            raise Problem(f"A restore of {self.name} is running or was interrupted. Finish the restore first.")
        entries = []
        for name, part in self.parts.items():
            if not isinstance(part, LocalVolume):
                entries.append(name)
            elif node := deployed.holder(part.options["docker_name"]):
                entries.append(f"{name}@{node}")
        losses = deployed.labelled(f"abandoned.sutazai.{self.name}").values()
        return {"expected": " ".join(entries), "generation": max(losses, default="").partition(" ")[0]}

    def export(self, problems: list[str]) -> dict[str, Path | None]:
        """A part that fails does not keep the others from being saved."""
        sources = {}
        for name, part in self.parts.items():
            directory = self.work / "data" / name
            try:
                if part.is_here():
                    directory.mkdir(parents=True)
                    sources[name] = part.export(directory)
            except (Problem, OSError) as problem:
                problems.append(f"{self.name}, {name}: {problem}")
                remove(directory)
        return sources

    def save(self, moment: str, reason: str) -> dict[str, Any]:
        """The caller holds the lock."""
        if (restored := self.work / "restored").exists() and int(restored.stat().st_mtime) > seconds_of(moment):
            raise Problem(f"{self.name} was restored after this backup had started. Run the backup again.")
        node = swarm.this_node(self.settings)
        receipt = self.expected(reason) if node.is_leader else {}
        tags = {"application": self.name, "time": moment, "reason": reason, "attempt": uuid.uuid4().hex}
        tags |= {"backup": f"{self.name}-{moment}", "node": node.id}
        problems: list[str] = []
        remove(self.work / "data")
        try:
            exported = self.export(problems)
            sources = {name: path for name, path in exported.items() if path}
            absent = [name for name in exported if name not in sources]
            # Docker creates a local volume only for the first container.
            uncreated = [name for name in absent if isinstance(self.parts[name], LocalVolume)]
            receipt |= {"saved": " ".join(sources), "uncreated": " ".join(uncreated)}
            for host in self.settings["repositories"] if exported or node.is_leader else ():
                try:
                    self.upload(Remote(self.settings, host), sources, tags, receipt)
                except Problem as problem:
                    problems.append(f"{self.name}: {problem}")
        finally:
            remove(self.work / "data")
        return {"problems": problems, "absent": absent}

    def upload(self, repository: Remote, sources: Mapping[str, Path], tags: Settings, receipt: Settings) -> None:
        command = ["backup", "--quiet", f"--host={self.settings['host']}", *tag_options(tags)]
        if sources:
            mounts = {path: target for name, path in sources.items() if path != (target := self.work / "data" / name)}
            done = repository.call(*command, "data", cwd=self.work, prefix=confined(mounts))
            if not (done.returncode == INCOMPLETE and only_deleted_files(done.stderr)):
                output_of(done)
        repository.run(*command, *tag_options(receipt), "--stdin", "--stdin-filename=receipt", text="saved\n")


def tag_options(tags: Settings) -> list[str]:
    return [f"--tag={name}={value}" for name, value in tags.items()]


def confined(mounts: Mapping[Path, Path]) -> list[str]:
    """A command prefix that mounts the volumes for restic alone.

    With nosymfollow, an application cannot lead restic to the host's files by replacing a directory with a link. If a file system
    fails, its bind mount returns errors instead of an empty directory.
    """
    steps = []
    for source, target in mounts.items():
        steps.append(shlex.join(["mount", "--bind", str(source), str(target)]))
        steps.append(shlex.join(["mount", "-o", "remount,bind,ro,nodev,nosymfollow", str(target)]))
    return ["unshare", "--mount", "sh", "-c", " && ".join([*steps, 'exec "$@"']), "sh"] if steps else []


def only_deleted_files(errors: str) -> bool:
    """Whether restic has missed only files that the application deleted during the backup."""
    lines = [line for line in errors.splitlines() if line and "at least one source file" not in line]
    failures = [line for line in lines if not line.startswith(("Save(", "Load(", "List("))]  # retried requests
    return bool(failures) and all(
        line.endswith(("no such file or directory", "stale file handle")) for line in failures
    )


def scheduled(settings: Settings) -> dict[str, Any]:
    """Every host runs this on the hour. All select the same applications, because they count only earlier backups."""
    hour = int(time.time() // 3600)
    found, problems = survey(settings) if settings["applications"] else ({}, [])
    for name, policy in settings["applications"].items():
        since = stamp((hour - hour % policy["interval_hours"]) * 3600)
        latest = [catalog.newest(backups, name, stamp(hour * 3600 - 1)) for backups in found.values()]
        if found and not any(backup and backup.is_complete and backup.time >= since for backup in latest):
            problems += take(settings, name, stamp(hour * 3600), catalog.SCHEDULED)
    return {"problems": problems}


def take(settings: Settings, name: str, moment: str, reason: str) -> list[str]:
    try:
        application = Application(settings, name)
        with application.lock():
            return list(application.save(moment, reason)["problems"])
    except (Problem, OSError) as problem:
        return [str(problem)]
