"""The state directory inside an inventory, which the inventory's Git repository shares between controllers."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path

from ansible.errors import AnsibleError
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import APPLICATIONS, IDENTITY

#: Ansible parses every visible file in an inventory directory as an inventory source.
NAME = ".state"
SHARED = (".gitignore", "pki", "checksums", "offsite.owner")
#: Exists only on the controller that created the inventory, so other controllers write no API key.
LOCAL = "local"
#: programs/sutazai_offsite/controller.py has a copy.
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
VAULT = Path("group_vars/all/vault.yml")
VAULT_GITIGNORE = (
    "# vault.yml was written without encryption. Run ansible-vault encrypt on it, then delete this file.\n/vault.yml\n"
)


def locate(sources: Iterable[object]) -> Path:
    """The state directory of the inventory source that has one, or else that of the first source."""
    paths = [Path(str(source)) for source in sources if os.path.exists(str(source))]
    candidates = list(dict.fromkeys((path if path.is_dir() else path.parent).resolve() / NAME for path in paths))
    existing = [path for path in candidates if path.is_dir()]
    if not candidates:
        raise AnsibleError("platform_state_directory is inside the inventory. Pass the inventory's directory with -i.")
    if len(existing) > 1:
        raise AnsibleError(
            f"The inventories have two state directories: {existing[0]} and {existing[1]}. Pass only one."
        )
    found = (existing or candidates)[0]
    if re.search(r"[*?\[]", str(found)):  # the role pki finds the CA's certificates with a glob
        raise AnsibleError(
            f"The inventory's path {found.parent} contains *, ? or [. Move the inventory to another path."
        )
    return found


def uncommitted(state: Path) -> list[str] | None:
    """The shared files that differ from the last commit, with Git's status codes. None if Git does not manage `state`."""
    command = ["git", "--no-optional-locks", "status", "--porcelain", "--untracked-files=all", "--ignored"]
    try:
        done = subprocess.run([*command, "--", *SHARED], cwd=state, capture_output=True, text=True, check=False)
    except OSError:
        return None
    lines = [line for line in done.stdout.splitlines() if not line.rstrip('"').endswith(("/.lock", ".partial"))]
    return None if done.returncode else lines


def reminders(state: Path) -> list[str]:
    """What the operator must do before a fresh clone of the inventory can manage the platform."""
    if state.name != NAME or not state.is_dir():
        return []
    if not (state / ".gitignore").exists():
        return [f"{state} has no .gitignore. Run the playbook move_state before you commit that directory."]
    found, changes = [], uncommitted(state)
    if changes is None:
        found.append(f"{state} has the CA, but is in no Git repository. Commit it with the inventory.")
    elif any(line.startswith("!!") for line in changes):
        found.append(f"Git ignores {state}, which has the CA. Correct the .gitignore above it, and commit it.")
    elif changes:
        found.append(f"Commit and push {state}, because other controllers need its changes.")
    if (ignore := (state.parent / VAULT).with_name(".gitignore")).is_file() and ignore.read_text() == VAULT_GITIGNORE:
        found.append(f"Git ignores {state.parent / VAULT}. Encrypt it with ansible-vault, and delete {ignore}.")
    found += [
        f"Git ignores {state / file.name}. Run the playbook move_state to put that key into the vault."
        for file in (IDENTITY, APPLICATIONS)
        if (state / file.name).exists()
    ]
    return found
