"""The restore drill: downloads a store's newest backup, loads it into a temporary server, and reads every other backup."""

from __future__ import annotations

import json
import pwd
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from .restic import Problem, Repository, Snapshot, last_lines
from .stores import Store, hand_over, spare_bytes

#: The temporary server has no network, and its processes end with the drill.
ISOLATED = ("unshare", "--net", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc")


def drill(store: Store) -> dict[str, Any]:
    result: dict[str, Any] = {"passed": False, "backup": "none"}
    repository = store.repository()
    scratch = Path(store.settings["drill_directory"], store.name)
    with store.lock("read"):
        try:
            shutil.rmtree(scratch, ignore_errors=True)  # of a drill that was killed
            scratch.mkdir(mode=0o700)
            began = time.time()
            result["backup"] = store.recorded("upload").get("backup") or "none"
            snapshot = store.select(repository)
            if not snapshot:
                raise Problem(f"{repository.url} has no readable backup. Run the playbook backup.")
            result |= {"backup": snapshot.backup, "snapshot": snapshot.id[:8]}
            if repository.size(snapshot) > spare_bytes(scratch):
                raise no_space(scratch)
            store.download_for_drill(repository, snapshot, scratch / "backup")
            result["checked"] = load(store, snapshot, scratch)
            result |= {
                "rpo_seconds": max(0, round(began - snapshot.data_time)),
                "rto_seconds": round(time.time() - began, 1),
            }
            checked = repository.call("check", "--read-data", "--no-lock")
            if checked.returncode:
                names = damaged(repository, checked.stdout + checked.stderr)
                result["backup"] = names[-1] if names else f"{store.name}/{store.settings['host']}"
                raise Problem(
                    f"Damaged backups: {', '.join(names) or 'unknown'}. {repository.failure('check', checked)}"
                )
            result["passed"] = True
        except (Problem, OSError, ValueError) as problem:
            result["problem"] = str(problem)
        finally:
            shutil.rmtree(scratch, ignore_errors=True)
            store.record("drill", {**result, "time": time.time()})
    return result


def no_space(scratch: Path) -> Problem:
    return Problem(f"{scratch.parent} has too little free space. Set offsite_drill_directory to a larger disk.")


def load(store: Store, snapshot: Snapshot, scratch: Path) -> str:
    user = pwd.getpwnam(store.settings["drill_user"])
    hand_over(scratch, user.pw_uid, user.pw_gid)
    request = {**store.options, "store": store.name, "backup": snapshot.backup, "scratch": str(scratch)}
    command = [*ISOLATED, sys.executable, "-B", "-m", f"{__package__}.servers"]
    pipe = subprocess.PIPE
    with subprocess.Popen(
        command, cwd=Path(__file__).parents[1], stdin=pipe, stdout=pipe, stderr=pipe, text=True
    ) as child:
        text: str | None = json.dumps({**request, "uid": user.pw_uid, "gid": user.pw_gid})
        deadline = time.monotonic() + store.settings["drill_timeout_seconds"]
        try:
            while True:
                try:
                    output, errors = child.communicate(text, timeout=1)
                    break
                except subprocess.TimeoutExpired:
                    text = None
                if spare_bytes(scratch) < 0:
                    raise no_space(scratch)
                if time.monotonic() > deadline:
                    raise Problem("The temporary server did not finish within offsite_drill_timeout_seconds.")
        finally:
            child.kill()
    if child.returncode:
        raise Problem(last_lines(errors))
    return output.strip()


def damaged(repository: Repository, report: str) -> list[str]:
    """The backups that use the packs, trees or snapshots in the report of `restic check`, oldest first."""
    named = set(re.findall(r"\b[0-9a-f]{8,64}\b", report))
    for kind, label in (("pack", "pack:?|pack ID does not match, want"), ("tree", "tree")):
        if identifiers := sorted(set(re.findall(rf"\b(?:{label}) ([0-9a-f]{{8,64}})\b", report, re.IGNORECASE)))[:20]:
            found = repository.call("find", "--no-lock", f"--{kind}", *identifiers)
            named |= set(re.findall(r"snapshot ([0-9a-f]{8})", found.stdout + found.stderr))
    prefixes = tuple(named)
    return [snapshot.backup for snapshot in repository.snapshots() if snapshot.id.startswith(prefixes)]
