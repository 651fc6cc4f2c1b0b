"""Rules about the files that an inventory is made of: what Ansible leaves out of them without an error."""

from __future__ import annotations

import os

from ..common.problems import Problem, nearest
from .known import GROUP_ROLES
from .model import Inventory


def unread(inventory: Inventory) -> list[Problem]:
    """Everything else would be judged without what is in there."""
    return [
        Problem(
            f"Ansible can't read the inventory file {file} and would skip its hosts and groups: {cause}.",
            file,
            "Save it as UTF-8 without a byte-order mark."
            if "saved" in cause or "byte-order" in cause or "UTF-8" in cause
            else (
                "Correct the file, or move it out of the inventory directory. See Ansible's warning above for details."
            ),
        )
        for file, cause in inventory.unread.items()
    ]


def ignored_variables(inventory: Inventory) -> list[Problem]:
    return [
        Problem(
            f"Ansible ignores {file}, so its variables would not be set: {cause}.",
            file,
            "Correct or remove the file.",
        )
        for file, cause in inventory.ignored.items()
    ]


def absent_vault(inventory: Inventory) -> list[Problem]:
    """Secrets may also come from another file, so the vault is needed only if no host has the CA's passphrase."""
    hosts = [host for host in inventory.hosts.values() if "pki" in host.roles]
    if not (inventory.absent_vault and hosts) or any("pki_ca_passphrase" in host.raw for host in hosts):
        return []
    remedy = (
        "Get the file from the controller that created the inventory, and do not generate new secrets. "
        "To share it in Git, encrypt it with ansible-vault there, and delete the .gitignore next to it."
    )
    return [
        Problem(f"The inventory has no secrets: {inventory.absent_vault} is missing.", inventory.absent_vault, remedy)
    ]


def shadowed_variables(inventory: Inventory) -> list[Problem]:
    """Warnings: of `all/`, `all.yml`, `all.yaml` and `all.json`, Ansible reads only the first."""
    endings = ("", ".yml", ".yaml", ".json")
    problems = []
    for path, name in inventory.variable_files.items():
        candidates = [os.path.join(os.path.dirname(path), name + ending) for ending in endings]
        first = next((one for one in candidates if one in inventory.variable_files), path)
        if first != path:
            what = f"Ansible ignores {path}, because it reads only {first} for {name}."
            problems.append(Problem(what, path, f"Move the ignored variables into {first}.", warning=True))
    return problems


def written_twice(inventory: Inventory) -> list[Problem]:
    """In YAML the second of two keys replaces the first."""
    problems = []
    for entry in inventory.group_entries:
        if entry.replaced:
            what = f"The key `{entry.group}` of the group {entry.name}" if entry.group else f"The group {entry.name}"
            problems.append(
                Problem(
                    f"{what} is defined twice: the definition at {entry.replaced} overrides the definition at "
                    f"{entry.place}.",
                    f"group {entry.name} ({entry.place}, {entry.replaced})",
                    "Merge the two definitions.",
                    warning=entry.group == "vars",
                )
            )
    return problems


def misnamed_variables(inventory: Inventory) -> list[Problem]:
    """Warnings: a file in group_vars is for the group that has exactly its name."""
    problems = []
    groups = {*inventory.groups, *GROUP_ROLES, "all", "ungrouped"}
    for path, name in inventory.variable_files.items():
        hosts = os.path.basename(os.path.dirname(path)) == "host_vars"
        known = set(inventory.hosts) if hosts else groups
        if name in known:
            continue
        alike = next((one for one in known if one.lower() == name.lower()), None)
        meant = alike or (None if hosts else nearest(name.lower(), known))
        if meant:
            problems.append(
                Problem(
                    f"{path} is ignored, because the inventory has no {'host' if hosts else 'group'} named {name}.",
                    path,
                    f"Did you mean {meant}? Rename the file to {meant}.yml.",
                    warning=True,
                )
            )
    return problems


RULES = (unread, ignored_variables, shadowed_variables, written_twice, misnamed_variables)
