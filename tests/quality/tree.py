"""Finds roles and entry points that the playbooks or the table of components omit.

Which entry points the playbooks reach is read from their text. Where a name is an expression, whatever the file and those that include it call a role
may be meant. So this finds what everybody has forgotten.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common import components

from tests.quality.project import parsed

#: `role: redis` or `{'role': 'redis'}`, and the same of entry points: `part: retire`, `restart_entry: upgrade`.
ROLE = re.compile(r"\brole'?: '?(\w+)\b(?!\.)")
ENTRY = re.compile(r"\b(?:part|\w+_entry)'?: '?(\w+)\b")


#: What playbooks ask every role for that has it, without an entry in the role's specs.
CONVENTIONS = ("register", "backup_age")

#: Entry points that no playbook asks for, and why that is right. One that a playbook asks for doesn't belong here.
ALONE = {
    ("pgbouncer", "pause"): "for an operator's own playbook, around a change that clients are to wait for",
    ("pgbouncer", "resume"): "after pause",
}


class Tree:
    """A checkout's playbooks and roles."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.table = components.parse(parsed((root / "meta/components.yml").read_text(encoding="utf-8")))
        self.tasks = {path.parent.name: path for path in root.glob("roles/*/tasks")}
        self.playbooks = {path: path.read_text(encoding="utf-8") for path in root.glob("playbooks/**/*.yml")}

    def having(self, entry: str) -> set[str]:
        return {role for role, tasks in self.tasks.items() if (tasks / f"{entry}.yml").is_file()}

    @functools.cached_property
    def alone(self) -> set[str]:
        return {role.name for component in self.table.components if component.alone for role in component.roles}

    @functools.cached_property
    def callers(self) -> dict[Path, set[Path]]:
        """Playbooks to those that include them."""
        found: dict[Path, set[Path]] = {path: set() for path in self.playbooks}
        for path, text in self.playbooks.items():
            for name in re.findall(r"(?:_tasks|_playbook|file): \"?([\w./-]+\.yml)", text):
                found.setdefault((path.parent / name).resolve(), set()).add(path)
        return found

    def around(self, path: Path) -> str:
        """The text of a playbook and of all that lead to it."""
        found, due = {path}, [path]
        while due:
            new = self.callers[due.pop()] - found
            found |= new
            due += new
        for one in list(found):
            for names in re.findall(r"vars_files:\s*(?:\[|- )(.*\.yml)", self.playbooks[one]):
                found |= {(one.parent / name.strip()).resolve() for name in names.split(",")}
        return "\n".join(self.playbooks[one] for one in found if one in self.playbooks)

    def names(self, expression: str, text: str, entries: set[str]) -> set[str]:
        if "{{" not in expression:
            return {expression}
        for component in self.table.components:
            if component.chosen_by and component.chosen_by in expression:
                return {role.name for role in component.roles}
        variables = re.findall(r"\w+_role\b", expression)
        found = {role for name in variables for role in re.findall(rf"\b{name}: '?(\w+)\b(?!\.)", text)}
        if not variables or any(f"loop_var: {name}" in text for name in variables):
            found |= set(ROLE.findall(text))
        restarted_for_ca = {name for name, role in self.table.roles().items() if role.loads_ca == "restart"}
        selected = {"alone": self.alone, "loads_ca": restarted_for_ca}
        for entry, key in re.findall(r"roles_with\('(\w+)'[^)]*\)+\s*(?:\| selectattr\('(\w+)')?", text):
            # restore.yml and upgrade_debian.yml import a layer of site, but do not restart every role that they list.
            if entry in entries or entry not in ("backup", "restore", "main"):
                found |= self.having(entry) & selected.get(key, self.tasks.keys())
        if any(one.chosen_by and one.chosen_by in text for one in self.table.components):
            found |= {role.name for one in self.table.components if one.chosen_by for role in one.roles}
        return found

    def reached(self) -> set[tuple[str, str]]:
        """Roles with their entry points that a playbook or another part of the role asks for."""
        found: set[tuple[str, str]] = set()
        for role, tasks in self.tasks.items():
            for path in tasks.rglob("*.yml"):
                text = path.read_text(encoding="utf-8")
                found |= {(role, part) for part in re.findall(r"(?:_tasks|file): (?:\S*/)?(\w+)\.yml", text)}
                found |= set(re.findall(r"sutazai\.platform\.(\w+)\s+tasks_from: (\w+)", text))
        for path, text in self.playbooks.items():
            found |= {
                (role, "main") for role in re.findall(r"^ +- (?:role: )?sutazai\.platform\.(\w+)(?: #.*)?$", text, re.M)
            }
            for role in re.findall(r"\bconverge_role: (\w+)", text):
                found |= {(role, "main"), (role, "restart"), (role, "verify")}
            for task in tasks_of(parsed(text)) if "include_role:" in text else ():
                if asked := task.get("ansible.builtin.include_role"):
                    around = self.around(path)
                    entry = str(asked.get("tasks_from", "main"))
                    entries = {entry} if "{{" not in entry else {*re.findall(r"'(\w+)'", entry), *ENTRY.findall(around)}
                    names = self.names(asked["name"].removeprefix("sutazai.platform."), around, entries)
                    found |= {(name, one) for name in names for one in entries}
        return found

    def problems(self) -> list[str]:
        """One sentence for each thing that a role lacks."""
        listed = self.table.roles()
        found = [
            f"roles/{role} isn't in meta/components.yml."
            for role in self.tasks
            if role not in (*listed, *self.table.included)
        ]
        found += [
            f"meta/components.yml has {role}, but there is no roles/{role}."
            for role in listed
            if role not in self.tasks
        ]
        reached = self.reached()
        for role in sorted(self.tasks):
            specs = parsed((self.tasks[role].parent / "meta/argument_specs.yml").read_text(encoding="utf-8"))
            entries = {*specs["argument_specs"], *(entry for entry in CONVENTIONS if role in self.having(entry))}
            found += [
                f"No playbook runs {role}: add it to that of its layer."
                if entry == "main"
                else f"No playbook asks for roles/{role}/tasks/{entry}.yml."
                for entry in sorted(entries)
                if (role, entry) not in reached
                and (role, entry) not in ALONE
                and not (entry == "main" and role in self.table.included)
            ]
        found += [
            f"{role} has {entry}.yml in ALONE, but a playbook asks for it."
            for role, entry in ALONE
            if (role, entry) in reached
        ]
        return found + [f"No example inventory has the group {group}." for group in self.unknown_groups()]

    def unknown_groups(self) -> list[str]:
        """Groups of the table that the production inventory doesn't have, not even as a comment that says what they are for."""
        texts = [path.read_text(encoding="utf-8") for path in self.root.glob("examples/inventory/*.yml")]
        known = set(re.findall(r"^ +(?:# )?([a-z0-9_]+):", "\n".join(texts), re.M))
        return sorted({group for role in self.table.roles().values() for group in role.groups} - known - {"all"})


def tasks_of(node: Any) -> Iterator[dict[str, Any]]:
    """Every task below a play, a block or a list of them."""
    if isinstance(node, list):
        for one in node:
            yield from tasks_of(one)
    elif isinstance(node, dict):
        yield node
        for key in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from tasks_of(node.get(key))
