"""The controller's state directory and inventory. Their repository has a password that no host gets."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import tempfile
import time
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote

from .restic import Problem, Repository, Settings, Snapshot, owns
from .stores import stamp

#: The marker is part of the state directory, so a restored directory may upload again and a new one may not.
MARKER = "offsite.owner"
UNWANTED = shutil.ignore_patterns(".git", "__pycache__", ".venv")
#: The name of a state directory inside the inventory, and its .gitignore, as in plugins/plugin_utils/inventory_state.py.
IN_INVENTORY = ".state"
GITIGNORE = """\
# Commit the CA, whose key is encrypted, the pinned checksums and the bucket's marker. Other files stay on this controller.
/*
!/.gitignore
!/pki/
!/pki/*ca.crt
!/pki/*ca.key
!/checksums/
!/offsite.owner
.lock
*.partial
"""
NAME = re.compile(r"""^ *platform_name *[:=] *["']?([\w.-]+)""", re.MULTILINE)
#: Playbooks create these files again. A clone lacks them, and must not upload a new snapshot for that reason.
NOT_IN_CLONES = shutil.ignore_patterns("builds", "api-key", "local", ".lock", "*-report.md", "*-trail.jsonl", "*.html")


def unwanted(directory: str, names: list[str]) -> set[str]:
    return UNWANTED(directory, names) | (NOT_IN_CLONES(directory, names) if is_state(Path(directory)) else set())


def is_state(directory: Path) -> bool:
    """Whether `directory` is an inventory's state directory, or has the lock file of a pinned checksum."""
    return directory.name == IN_INVENTORY or directory.match(f"{IN_INVENTORY}/checksums/*/*")


def copy(source: Path, target: Path) -> None:
    """Follows symbolic links, because their targets are lost with the controller."""
    target.parent.mkdir(parents=True, exist_ok=True)
    if source.is_dir():
        shutil.copytree(source, target, ignore=unwanted, dirs_exist_ok=True)
    else:
        shutil.copy2(source, target)


def collect(settings: Settings, scratch: Path) -> None:
    state = Path(settings["state_directory"])
    if state.name == IN_INVENTORY:
        copy(state, scratch / "state")
    else:
        for path in state.iterdir():
            if path.name not in ("builds", "api-key"):  # site.yml creates them again
                copy(path, scratch / "state" / path.name)
    for number, source in enumerate(map(Path, settings["inventories"]), 1):
        target = scratch / ("inventory" if number == 1 else f"inventory-{number}")
        if source.is_dir():
            copy(source, target)
        else:
            copy(source, target / source.name)
            for name in ("group_vars", "host_vars", IN_INVENTORY):
                if (source.parent / name).is_dir():
                    copy(source.parent / name, target / name)
    for path in map(Path, settings["paths"]):
        if (scratch / path.name).exists():
            raise Problem(f"offsite_controller_paths has {path}, but the name {path.name} is in use. Rename the path.")
        copy(path, scratch / path.name)


def digest(directory: Path) -> str:
    total = hashlib.sha256()
    for path in sorted(directory.rglob("*")):
        if path.is_file():
            with path.open("rb") as file:
                total.update(bytes(path.relative_to(directory)) + b"\0" + hashlib.file_digest(file, "sha256").digest())
    return total.hexdigest()


def platform_name(repository: Repository, snapshot: Snapshot) -> str:
    """Returns the name of a snapshot's platform, or "". A snapshot of the release 0.3.0 has it only in its inventory."""
    if "platform" in snapshot.tags:
        return unquote(snapshot.tags["platform"])
    with tempfile.TemporaryDirectory() as scratch:
        repository.restore(snapshot, Path(scratch))
        files = [path for path in Path(scratch).glob("inventory*/**/*") if path.is_file()]
        names = {name for path in files for name in NAME.findall(path.read_text("utf-8", "replace"))}
    return names.pop() if len(names) == 1 else ""


def guard_state(settings: Settings, repository: Repository, snapshot: Snapshot) -> dict[str, Any]:
    """Returns the platform's ID and its keys' counters, as the module run_guard has them. Fails for another platform."""
    own = settings["platform_name"]
    if own and (name := platform_name(repository, snapshot)) not in ("", own, settings["previous_name"]):
        raise Problem(
            f"platform_name is {own}, but {repository.url} belongs to the platform {name}. Set another "
            f"platform_backup_bucket. Only to rename that platform, run site with -e platform_previous_name={name}."
        )
    keys = {key: int(count) for key, count in re.findall(r"([\w-]+):(\d+)", snapshot.tags.get("keys", ""))}
    return {"id": snapshot.tags.get("id", ""), "keys": keys}


def ownership(settings: Settings, repository: Repository, snapshots: list[Snapshot]) -> dict[str, str]:
    """Returns the tags that identify this platform. A copied inventory has the marker, but its hosts have another ID."""
    last: dict[str, Any] = guard_state(settings, repository, snapshots[-1]) if snapshots else {"id": "", "keys": {}}
    own = settings["guard"] or last
    if last["id"] not in ("", own["id"]) and not {"controller", "consul"} & set(settings["take_over"]):
        raise Problem(
            f"Nothing was uploaded, because {repository.url} belongs to other hosts. For a new platform, set another "
            "platform_backup_bucket. If these hosts replace those, run the playbook restore_from_bucket with "
            "-e restore_component=all. To let the old backups expire instead, add -e offsite_take_over=controller."
        )
    keys = "+".join(f"{key}:{count}" for key, count in sorted(own["keys"].items()))
    tags = {"platform": quote(settings["platform_name"]), "id": own["id"], "keys": keys}
    return {name: value for name, value in tags.items() if value}


def upload(settings: Settings) -> dict[str, Any]:
    repository, state = Repository(settings, "controller"), Path(settings["state_directory"])
    state.mkdir(mode=0o700, parents=True, exist_ok=True)
    if repository.claim(state / MARKER, "controller" in settings["take_over"]) == "held":
        raise Problem(
            f"Nothing was uploaded, because {repository.url} has the CA and inventory of another state directory than "
            f"{state}. If another controller manages this platform, get {MARKER} from its state directory. "
            "To restore that platform, run the playbook rebuild. For a new platform, use another "
            "platform_backup_bucket. To let the old backups expire, add -e offsite_take_over=controller."
        )
    with tempfile.TemporaryDirectory() as scratch:
        collect(settings, Path(scratch))
        snapshots = repository.snapshots()
        tags = {"content": digest(Path(scratch)), **ownership(settings, repository, snapshots)}
        last = snapshots[-1].tags if snapshots else {}
        if tags.items() <= last.items():
            return {"changed": False, "backup": last["backup"]}
        now, number = int(time.time()), int(last.get("number", 0)) + 1
        tags |= {"backup": f"controller-{stamp(now)}", "data_time": str(now), "number": str(number)}
        repository.save(Path(scratch), sorted(os.listdir(scratch)), tags)
    repository.expire(f"--keep-tag=number={number}")
    return {"changed": True, "backup": tags["backup"]}


def download(repository: Repository, target: Path) -> tuple[str, int]:
    snapshots = repository.snapshots() if repository.identity() else []
    if not snapshots:
        raise Problem(f"{repository.url} has no backup. Check platform_backup_bucket.")
    repository.restore(snapshots[-1], target)
    if digest(target) != snapshots[-1].tags["content"]:
        raise Problem(f"The files of {snapshots[-1].backup} differ from the files that were uploaded.")
    return snapshots[-1].backup, snapshots[-1].data_time


def drill(settings: Settings) -> dict[str, Any]:
    repository, began = Repository(settings, "controller"), time.time()
    with tempfile.TemporaryDirectory() as restored, tempfile.TemporaryDirectory() as live:
        backup, data_time = download(repository, Path(restored))
        seconds = round(time.time() - began, 1)
        repository.run("check", "--read-data", "--no-lock")
        collect(settings, Path(live))
        current = digest(Path(live)) == digest(Path(restored))
    checked = "equal to the current files" if current else "the current files have changed; run the playbook offsite"
    return {
        "backup": backup,
        "rpo_seconds": 0 if current else round(began - data_time),
        "rto_seconds": seconds,
        "checked": checked,
    }


def fetch(settings: Settings, target: Path, only_state: bool) -> dict[str, Any]:
    repository = Repository(settings, "controller")
    identity = repository.identity() if only_state else ""
    snapshots = repository.snapshots() if identity else []
    state = guard_state(settings, repository, snapshots[-1]) if snapshots else {}
    if owns(target / MARKER, identity):
        return {"changed": False, "state": state}
    if target.exists() and any(target.iterdir()):
        raise Problem(f"Nothing was restored, because {target} is not empty. Move the directory out of the way.")
    target.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
        files = Path(scratch, "files")
        backup, _time = download(repository, files)
        source = files / "state" if only_state else files
        for path in (source, *source.rglob("*")) if os.geteuid() == 0 else ():
            os.lchown(path, 0, 0)
        if only_state and target.name == IN_INVENTORY:  # a snapshot from before move_state has plain keys
            (source / ".gitignore").write_text(GITIGNORE)
        source.chmod(0o700)
        os.replace(source, target)
    return {"changed": True, "backup": backup, "state": state}
