"""Finds a role's tasks and files by what they do, so that tests do not depend on the order or grouping of tasks."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleTemplateError
from ansible.template import Templar, trust_as_template
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.contents import flatten

from tests.unit.roles.rendering import Role

WRITERS = [f"sutazai.platform.{module}" for module in ("files", "packages", "clustered_service")]


def tasks_with(role: Role, module: str, *names: str) -> list[dict[str, Any]]:
    """The module's tasks in the named task files, by default in those that set up the service."""
    paths = [role.directory / "tasks" / name for name in names or ("install.yml", "configure.yml", "service.yml")]
    files = [role.loader.load_from_file(str(path), trusted_as_template=True) for path in paths if path.exists()]
    return [task for tasks in files for task in flatten(tasks) if module in task]


def packages(role: Role) -> list[str]:
    module = "sutazai.platform.packages"
    return [name for task in tasks_with(role, module) for name in role.templar.template(task[module]["name"])]


def written(role: Role, path: str) -> dict[str, Any]:
    """The role's `files` entry for a path. Other entries are not rendered."""
    select = trust_as_template("{{ entries | selectattr('path', 'eq', wanted) }}")
    errors = []
    for module, task in [(name, found) for name in WRITERS for found in tasks_with(role, name)]:
        variables = role.variables | task.get("vars", {}) | {"entries": task[module].get("files", []), "wanted": path}
        try:
            if found := Templar(role.loader, variables).template(select):
                return dict(found[0])
        except AnsibleTemplateError as error:  # another task may need variables that the test does not set
            errors.append(f"{task['name']}: {error}")
    raise AssertionError(f"No task writes {path}. These tasks could not be rendered: {errors}")
