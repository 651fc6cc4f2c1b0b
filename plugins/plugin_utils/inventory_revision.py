"""Identifies an inventory by its Git repository, and decides whether it contains the revision that was last applied."""

from __future__ import annotations

import hashlib
import json
import math
import os
import socket
import subprocess
import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible_collections.sutazai.platform.plugins.plugin_utils import line_changes

#: Ansible reads no other files of an inventory, so an editor's backup is no change.
SUFFIXES = ("", ".yml", ".yaml", ".json", ".ini", ".toml")
VARIABLES = ("group_vars", "host_vars")
#: A rebase keeps these fields of a commit.
AUTHORSHIP = "%at %ae %s"
#: A rebased or squashed branch is recognized up to this length.
RECORDED_COMMITS = 40
PATCH = ("-p", "-U0", "--full-index", "--no-renames")


def _digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:12]


def code(revision: Mapping[str, Any]) -> str:
    """The value of platform_rollback that accepts the loss of this revision, and of no later one."""
    return f"undo-{_digest([revision['commit'], revision['changes']])[:8]}"


class Repository:
    def __init__(self, top: Path, sources: list[str]) -> None:
        self.top, self.sources = top, sources

    @classmethod
    def of(cls, sources: Iterable[str]) -> Repository | None:
        """The repository of the first inventory source that Git tracks."""
        paths = [Path(source).resolve() for source in sources if os.path.exists(source)]
        for path in paths:
            if top := next((folder for folder in (path, *path.parents) if os.path.exists(folder / ".git")), None):
                variables = [each.with_name(name) for each in paths if each.is_file() for name in VARIABLES]
                found = cls(top, [str(each) for each in paths + variables if each.is_relative_to(top)])
                if found.git("ls-files", "--", str(path)) and found.resolve("HEAD"):
                    return found
        return None

    def git(self, *arguments: str, may_fail: bool = False) -> str:
        # In a Git hook, GIT_DIR would select another repository.
        environment = {name: value for name, value in os.environ.items() if name not in ("GIT_DIR", "GIT_INDEX_FILE")}
        settings = ["-c", "log.showSignature=false", "-c", "core.quotePath=true"]
        command = ["git", "--no-optional-locks", "--literal-pathspecs", *settings, *arguments]
        try:
            done = subprocess.run(command, cwd=self.top, env=environment, capture_output=True, check=False)
        except OSError as error:
            raise AnsibleActionFail(f"The inventory is in the Git repository {self.top}. Install git.") from error
        if done.returncode and not may_fail:
            raise AnsibleActionFail(f"Cannot read the inventory's revision: {os.fsdecode(done.stderr).strip()}")
        return os.fsdecode(done.stdout)

    def resolve(self, name: str) -> str:
        return self.git("rev-parse", "--quiet", "--verify", name, may_fail=True).strip()

    def blob(self, path: str) -> str:
        """The ID of a file's current content, or "" if the file is deleted."""
        return self.git("hash-object", "--", path).strip() if (self.top / path).is_file() else ""

    def log(self, *arguments: str) -> list[dict[str, Any]]:
        lines = self.git("log", f"--format=%H,%T,%P,%ct,{AUTHORSHIP}", *arguments, "--").split("\n")[:-1]
        return [
            {"commit": commit, "tree": tree, "parent": parents.partition(" ")[0]}
            | {"committed": int(committed), "authorship": _digest(authorship.strip())}
            for commit, tree, parents, committed, authorship in (line.split(",", 4) for line in lines)
        ]

    def history(self, commit: str, known: Iterable[Mapping[str, Any]] = ()) -> list[Mapping[str, Any]]:
        """Returns the last commits with their changed lines, newest first."""
        entries = {each["commit"]: each for each in known}
        return [
            entries.get(each["commit"])
            or each | line_changes.recorded(self.git("diff-tree", *PATCH, each["parent"], each["commit"]))
            for each in self.log("--first-parent", f"-{RECORDED_COMMITS}", commit)
            if each["parent"]
        ]

    def revision(self, known: Iterable[Mapping[str, Any]] = ()) -> dict[str, Any]:
        status = self.git("status", "--porcelain", "-z", "--untracked-files=all", "--no-renames", "--", *self.sources)
        paths = [Path(entry[3:]) for entry in status.split("\0") if entry]
        read = [str(path) for path in paths if path.suffix in SUFFIXES and path.name[0] != "." and path.name[-1] != "~"]
        patches = {path: self.git("diff-index", *PATCH, "HEAD", "--", path) for path in read[:10]}
        return {
            **self.log("-1", "HEAD")[0],
            "history": self.history("HEAD", known),
            "changes": {path: self.blob(path) for path in read},
            "edits": {path: line_changes.recorded(patch) for path, patch in patches.items() if patch},
            "checkout": _digest([socket.gethostname(), str(self.top)]),
        }

    def has_ancestor(self, commit: str) -> bool:
        return self.git("merge-base", commit, "HEAD", may_fail=True).strip() == commit

    def has_lines(self, applied: Mapping[str, Any], *edits: Mapping[str, Any]) -> bool:
        """Returns whether the checkout or one of its commits has the changes of all applied commits, and the edits."""
        base, missing = applied["commit"], list(edits)
        history = iter(applied.get("history") or (self.history(base) if self.resolve(f"{base}^0") else []))
        while not self.has_ancestor(base):
            if (entry := next(history, None)) is None:
                return False
            base, missing = entry["parent"], [entry, *missing]
        commits = self.log("--topo-order", f"{base}..HEAD")
        copied = {each["authorship"]: each["committed"] for each in reversed(commits)}
        others = [each for each in missing if copied.get(each.get("authorship"), 0) <= each.get("committed", 0)]
        # A later commit may undo a change on purpose. So a change counts in any state since the first one was committed.
        since = min([applied["committed"], *(each["committed"] for each in missing if "committed" in each)])
        states = {each[key] for each in commits if each["committed"] > since for key in ("commit", "parent")} - {""}
        patches = {state: line_changes.of_patch(self.git("diff-tree", *PATCH, base, state, "--")) for state in states}
        current = line_changes.of_patch(self.git("diff-index", *PATCH, base, "--"))
        # A state before the newest copy would hide a picked change that the applied commits have reverted.
        authorships = {each.get("authorship") for each in missing}
        newest = next(
            (number for number, each in enumerate(commits) if each["authorship"] in authorships), len(commits)
        )
        last = [patches[each["commit"]] for each in commits[: newest + 1] if each["committed"] > applied["committed"]]
        own, last = [current, *patches.values()], [current, *last]
        # After a conflict, a copied commit adds other lines. It must still remove what the original has removed.
        resolved = line_changes.removes(own, missing) and line_changes.contains(own, last, others)
        return resolved or line_changes.contains(own, last, missing)

    def has_commit(self, applied: Mapping[str, Any]) -> bool:
        """Returns whether this branch has the applied commit and all earlier ones, even if rebased or squashed."""
        if self.has_ancestor(applied["commit"]) or self.resolve("HEAD^{tree}") == applied["tree"]:
            return True
        # An older commit with the same tree precedes a change that the applied commit has reverted.
        trees = {each["tree"] for each in self.log("HEAD") if each["committed"] > applied["committed"]}
        return applied["tree"] in trees or self.has_lines(applied)

    def has_change(self, path: str, applied: Mapping[str, Any]) -> bool:
        """Returns whether a file has its applied, uncommitted change, or had it in a later commit."""
        blob, since, edit = applied["changes"][path], applied["commit"], applied.get("edits", {}).get(path)
        if self.blob(path) == blob:
            return True
        commits = self.git("log", "--format=%H", f"{since}..HEAD" if self.resolve(f"{since}^0") else "HEAD", "--", path)
        if any(self.resolve(f"{commit}:{path}") == blob for commit in commits.split()):
            return True
        return bool(edit) and self.has_lines(applied, edit)

    def lacks(self, applied: Mapping[str, Any], own: Mapping[str, Any]) -> str:
        """Returns what this inventory lacks of the applied revision and how to get it, or ""."""
        if not self.has_commit(applied):
            shallow = self.git("rev-parse", "--is-shallow-repository").strip() == "true"
            remedy = "This clone is shallow, so run git fetch --unshallow" if shallow else "Pull or merge that commit"
            return f"the commit {applied['commit'][:12]}. {remedy}"
        paths = [path for path in applied["changes"] if not self.has_change(path, applied)]
        remedy = "Have that operator commit and push them, and pull"
        if own["checkout"] == applied["checkout"]:  # the operator may edit those files further, but not reset them
            paths = [path for path in paths if self.blob(path) == self.resolve(f"{applied['commit']}:{path}")]
            remedy = "Restore them, for example with git stash pop"
        return f"uncommitted changes of {', '.join(paths)}. {remedy}" if paths else ""

    def require_unchanged(self, since: float) -> None:
        """Ansible applies the files as they were at its start, even after a pull during the wait for the lock."""
        for name in self.git("ls-files", "-z", "--", *self.sources).split("\0")[:-1]:
            if (path := self.top / name).is_file() and since < path.stat().st_mtime <= time.time():
                raise AnsibleActionFail(f"{path} has changed since this run started. Run the playbook again.")


def compare(
    sources: Iterable[str], applied: Mapping[str, Any], started: float = math.inf
) -> tuple[dict[str, Any], str]:
    """Returns the inventory's revision, which is empty outside Git, and what the inventory lacks of the applied revision."""
    repository, known = Repository.of(sources), bool(applied.get("commit"))
    if repository is None:
        lacking = f"a Git history with the commit {applied.get('commit', '')[:12]}. Run the playbook in a clone"
        return {}, lacking if known else ""
    repository.require_unchanged(started)
    own = repository.revision(applied.get("history", []))
    return own, repository.lacks(applied, own) if known else ""
