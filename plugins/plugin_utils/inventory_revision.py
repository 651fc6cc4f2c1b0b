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

#: Ansible reads no other files of an inventory, so an editor's backup is no change.
SUFFIXES = ("", ".yml", ".yaml", ".json", ".ini", ".toml")
VARIABLES = ("group_vars", "host_vars")
#: A rebase keeps these fields of a commit.
AUTHORSHIP = "%at %ae %s"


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
        command = ["git", "--no-optional-locks", "--literal-pathspecs", "-c", "log.showSignature=false", *arguments]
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

    def revision(self) -> dict[str, Any]:
        commit, tree, committed, authorship = self.git("log", "-1", f"--format=%H %T %ct {AUTHORSHIP}").split(" ", 3)
        status = self.git("status", "--porcelain", "-z", "--untracked-files=all", "--no-renames", "--", *self.sources)
        paths = [Path(entry[3:]) for entry in status.split("\0") if entry]
        read = [str(path) for path in paths if path.suffix in SUFFIXES and path.name[0] != "." and path.name[-1] != "~"]
        return {
            "commit": commit,
            "tree": tree,
            "committed": int(committed),
            "authorship": _digest(authorship.strip()),
            "changes": {path: self.blob(path) for path in read},
            "checkout": _digest([socket.gethostname(), str(self.top)]),
        }

    def has_commit(self, applied: Mapping[str, Any]) -> bool:
        """Also true if the commit was rebased or squashed into this branch."""
        if self.git("merge-base", applied["commit"], "HEAD", may_fail=True).strip() == applied["commit"]:
            return True
        for line in self.git("log", f"--format=%T %ct {AUTHORSHIP}").split("\n")[:-1]:
            tree, committed, authorship = line.split(" ", 2)
            same = tree == applied["tree"] or _digest(authorship.strip()) == applied["authorship"]
            # An older commit with the same tree precedes a change that the applied commit has reverted.
            if same and int(committed) > applied["committed"]:
                return True
        return self.resolve("HEAD^{tree}") == str(applied["tree"])

    def has_change(self, path: str, blob: str, since: str) -> bool:
        """Whether the file has that content, or had it in a commit after `since`."""
        if self.blob(path) == blob:
            return True
        commits = self.git("log", "--format=%H", f"{since}..HEAD" if self.resolve(f"{since}^0") else "HEAD", "--", path)
        return any(self.resolve(f"{commit}:{path}") == blob for commit in commits.split())

    def lacks(self, applied: Mapping[str, Any], own: Mapping[str, Any]) -> str:
        """What this inventory lacks of the applied revision and how to get it, or ""."""
        if not self.has_commit(applied):
            shallow = self.git("rev-parse", "--is-shallow-repository").strip() == "true"
            remedy = "This clone is shallow, so run git fetch --unshallow" if shallow else "Pull or merge that commit"
            return f"the commit {applied['commit'][:12]}. {remedy}"
        paths = [
            path for path, blob in applied["changes"].items() if not self.has_change(path, blob, applied["commit"])
        ]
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
    """The inventory's revision, which is empty outside Git, and what the inventory lacks of the applied revision."""
    repository, known = Repository.of(sources), bool(applied.get("commit"))
    if repository is None:
        lacking = f"a Git history with the commit {applied.get('commit', '')[:12]}. Run the playbook in a clone"
        return {}, lacking if known else ""
    repository.require_unchanged(started)
    own = repository.revision()
    return own, repository.lacks(applied, own) if known else ""
