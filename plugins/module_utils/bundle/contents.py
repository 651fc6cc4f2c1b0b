"""What a playbook would install on which hosts, read from the very tasks that would do it. Pure functions over YAML.

Nothing here knows a component: a role that installs packages with `sutazai.platform.packages` or `ansible.builtin.apt`,
or binaries with the `artifact` role is found, whatever its name is.
"""

from __future__ import annotations

import fnmatch
import os
import re
from collections.abc import Callable, Iterator
from typing import Any

SEPARATORS = re.compile(r"[,:](?![^\[]*\])")  # not those in [0:2]
SUBSCRIPT = re.compile(r"(?P<name>[^~].*)\[(?P<first>-?\d+)(?::(?P<last>\d*))?\]")
APT = ("ansible.builtin.apt", "apt", "ansible.builtin.package", "package")
PACKAGES = "sutazai.platform.packages"  # of this collection: it installs nothing that is only recommended
BACKUP_TASKS = ("backup", "backup_age")
ROLE = ("ansible.builtin.include_role", "ansible.builtin.import_role", "include_role", "import_role")
IMPORT_PLAYBOOK = ("ansible.builtin.import_playbook", "import_playbook")
# What would fetch something from elsewhere in a way that no bundle can serve.
OTHER_DOWNLOADS = (
    "ansible.builtin.get_url",
    "ansible.builtin.pip",
    "ansible.builtin.git",
    "ansible.builtin.apt_repository",
    "ansible.builtin.deb822_repository",
    "community.docker.docker_image_pull",
)
BLOCKS = ("block", "rescue", "always")
ARTIFACT_ROLE = "artifact"
RoleUse = tuple[str, dict[str, Any]]  # a role's name and the variables that its caller passes


def short_name(role):
    return str(role).rpartition(".")[2]


def flatten(tasks: Any) -> Iterator[dict[str, Any]]:
    """All tasks of a list, those in blocks included, each with the conditions and variables of its blocks."""
    for task in tasks or []:
        if not isinstance(task, dict):
            continue
        inner = [key for key in BLOCKS if key in task]
        if not inner:
            yield task
            continue
        for key in inner:
            for child in flatten(task[key]):
                merged = dict(child)
                merged["when"] = _as_list(task.get("when")) + _as_list(child.get("when"))
                merged["vars"] = {**(task.get("vars") or {}), **(child.get("vars") or {})}
                yield merged


def _as_list(value):
    if value is None:
        return []
    return list(value) if isinstance(value, (list, tuple)) else [value]


def _of(task, names):
    return next(((name, task[name]) for name in names if name in task), (None, None))


def wants(tasks: list[Any]) -> tuple[list[dict[str, Any]], list[RoleUse]]:
    """Returns what the tasks install, and the roles that they include."""
    found, roles = [], []
    for task in flatten(tasks):
        common = {
            "when": _as_list(task.get("when")),
            "vars": task.get("vars") or {},
            "loop": task.get("loop", task.get("with_items")),
            "loop_var": (task.get("loop_control") or {}).get("loop_var", "item"),
            "task": task.get("name", ""),
        }
        module, arguments = _of(task, (*APT, PACKAGES))
        if isinstance(arguments, dict) and arguments.get("state", "present") not in ("absent", "build-dep"):
            packages = arguments.get("name", arguments.get("pkg", arguments.get("package")))
            if packages is not None:
                recommends = module != PACKAGES and arguments.get("install_recommends", True)
                found.append({"kind": "packages", "names": packages, "recommends": recommends, **common})
        _module, arguments = _of(task, ROLE)
        # A backup installs nothing, and its role's name is known only during the run.
        if isinstance(arguments, dict) and "name" in arguments and arguments.get("tasks_from") not in BACKUP_TASKS:
            if short_name(arguments["name"]) != ARTIFACT_ROLE:
                roles.append((arguments["name"], common["vars"]))
            elif arguments.get("tasks_from", "main").removesuffix(".yml") == "main":
                found.append({"kind": "artifact", **common})
        if "sutazai.platform.artifact" in task and isinstance(task["sutazai.platform.artifact"], dict):
            arguments = {f"artifact_{key}": value for key, value in task["sutazai.platform.artifact"].items()}
            found.append({"kind": "artifact", **common, "vars": {**common["vars"], **arguments}})
        module, arguments = _of(task, OTHER_DOWNLOADS)
        if module:
            found.append({"kind": "other", "module": module, **common})
    return found, roles


def plays_of(path, load):
    """The plays of a playbook, imported ones included, as (hosts pattern, play)."""
    for entry in load(path) or []:
        if not isinstance(entry, dict):
            continue
        _name, imported = _of(entry, IMPORT_PLAYBOOK)
        if imported:
            imported = str(imported)
            if not imported.endswith((".yml", ".yaml")):  # collection.namespace.playbook
                imported = f"{imported.rpartition('.')[2]}.yml"
            for pattern, play in plays_of(os.path.join(os.path.dirname(path), imported), load):
                yield pattern, {**play, "vars": {**(play.get("vars") or {}), **(entry.get("vars") or {})}}
        elif "hosts" in entry:
            yield entry["hosts"], entry


def _listed(role: Any) -> RoleUse:
    """An entry of `roles` or `dependencies`, whose other keys can be variables too."""
    if not isinstance(role, dict):
        return role, {}
    return role.get("role") or role["name"], {**(role.get("vars") or {}), **role}


def roles_of(play):
    """What the play's own tasks install, and the roles that it uses."""
    roles = [_listed(role) for role in play.get("roles") or []]
    tasks = [task for key in ("pre_tasks", "tasks", "post_tasks", "handlers") for task in play.get(key) or []]
    found, included = wants(tasks)
    return found, roles + included


def read_role(directory, load, majors=()):
    """A role of this collection: what it installs, the roles it uses, its defaults and variables per Debian version."""
    role = {"wants": [], "roles": [], "defaults": {}, "vars": {}, "release_vars": {}}

    def optional(*parts):
        path = os.path.join(directory, *parts)
        return (load(path) or {}) if os.path.exists(path) else {}

    role["defaults"], role["vars"] = optional("defaults", "main.yml"), optional("vars", "main.yml")
    for major in majors:
        role["release_vars"][str(major)] = optional("vars", f"debian-{major}.yml")
    role["roles"] += map(_listed, optional("meta", "main.yml").get("dependencies") or [])
    for kind in ("tasks", "handlers"):
        for parent, _directories, files in sorted(os.walk(os.path.join(directory, kind))):
            for name in sorted(files):
                if name.endswith((".yml", ".yaml")):
                    found, included = wants(load(os.path.join(parent, name)))
                    role["wants"] += found
                    role["roles"] += included
    return role


def hosts_of(pattern, groups):
    """The hosts of a pattern as Ansible reads it: names of groups and hosts, `*`, `~` and `[1]`, with `:`, `,`, `!` and `&`.

    Unknown names are no hosts. An expression has to be evaluated before.
    """
    if "{{" in str(pattern) or "{%" in str(pattern):
        raise ValueError(f"{pattern} is an unevaluated expression, not a host pattern")
    every = groups.get("all", [])
    parts = []
    for piece in pattern if isinstance(pattern, (list, tuple)) else [pattern]:
        whole = str(piece).strip()
        parts += [whole] if whole in every else [part.strip() for part in SEPARATORS.split(whole) if part.strip()]
    order = {"&": 1, "!": 2}
    chosen = list(every) if parts and all(part[0] in order for part in parts) else []
    for part in sorted(parts, key=lambda p: order.get(p[0], 0)):
        members = _members(part.lstrip("!&"), groups, every)
        if part[0] == "!":
            chosen = [host for host in chosen if host not in members]
        elif part[0] == "&":
            chosen = [host for host in chosen if host in members]
        else:
            chosen += [host for host in members if host not in chosen]
    return chosen


def _members(name, groups, every):
    if name in groups:
        return groups[name]
    if name in every:
        return [name]
    if part := SUBSCRIPT.fullmatch(name):
        members, first, last = _members(part["name"], groups, every), int(part["first"]), part["last"]
        if last is None:
            return members[first:][:1]
        return members[first : int(last) + 1 if last else None]
    matches = re.compile(name[1:] if name.startswith("~") else fnmatch.translate(name)).match
    found = [host for group, hosts in groups.items() if matches(group) for host in hosts]
    return list(dict.fromkeys([*found, *(host for host in every if matches(host))]))


def all_roles(uses: list[RoleUse], read: Callable[[str], Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    """These roles and those that they use. A role is repeated for each set of options, which may select other packages."""
    seen: list[RoleUse] = []

    def visit(use: RoleUse, caller: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
        name, passed = short_name(use[0]), use[1]
        role = None if "{{" in str(use[0]) else read(name)
        if role is None or (options := (name, {key: passed[key] for key in passed if key in role["defaults"]})) in seen:
            return
        seen.append(options)
        role = role | {
            "defaults": caller["defaults"] | role["defaults"],
            "vars": caller["vars"] | role["vars"] | passed,
        }
        yield name, role
        for other in role["roles"]:
            yield from visit(other, role)

    for use in uses:
        yield from visit(use, {"defaults": {}, "vars": {}})
