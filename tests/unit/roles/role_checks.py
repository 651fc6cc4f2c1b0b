"""Evaluates a role's rules without running a play."""

from __future__ import annotations

from ansible.errors import AnsibleError
from ansible_collections.sutazai.platform.plugins.plugin_utils import role_rules

from tests.unit.roles.rendering import Role


def errors(role: Role, tasks_file: str = "") -> list[str]:
    """The messages of the rules that fail: those in meta/rules.yml, or those in the assert loops of a task file."""
    if tasks_file:
        tasks = role.loader.load_from_file(str(role.directory / "tasks" / tasks_file), trusted_as_template=True)
        loops = [role.templar.template(task.get("loop", [])) for task in tasks if "ansible.builtin.assert" in task]
        return [str(check["otherwise"]) for loop in loops for check in loop if check["holds"] is not True]
    found = role_rules.check(role.directory.name, role.variables, role.loader).values()
    if broken := [failure.message for failure in found if not failure.evaluated]:
        raise AnsibleError(" ".join(broken))
    return [failure.message for failure in found]
