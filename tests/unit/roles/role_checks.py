"""Evaluates the `holds`/`otherwise` loops of a role's task file without running Ansible."""

from __future__ import annotations

from tests.unit.roles.rendering import Role


def checks_of(role: Role, tasks_file: str = "preflight.yml") -> list[dict[str, object]]:
    """All items. They are templated eagerly, as Ansible does it, so one that raises fails the test."""
    tasks = role.loader.load_from_file(str(role.directory / "tasks" / tasks_file), trusted_as_template=True)
    checks: list[dict[str, object]] = [
        check
        for task in tasks
        if "ansible.builtin.assert" in task
        for check in role.templar.template(task.get("loop", []))
    ]
    assert all(isinstance(check["holds"], bool) for check in checks)
    return checks


def errors(role: Role, tasks_file: str = "preflight.yml") -> list[str]:
    """The messages of the checks that fail."""
    return [str(check["otherwise"]) for check in checks_of(role, tasks_file) if not check["holds"]]
