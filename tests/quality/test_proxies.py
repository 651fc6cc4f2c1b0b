"""Calls to the platform's own services never go through a proxy from the host's environment."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from tests.quality.project import ansible_files, assert_none, parsed, text_of

URI = "ansible.builtin.uri"


def uri_calls(tasks: list[dict[str, Any]], defaults: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    """The name and arguments of each `uri` task, with the module_defaults of the blocks around it."""
    for task in tasks:
        inherited = task.get("module_defaults", {}).get(URI, defaults)
        if URI in task:
            yield task["name"], inherited | task[URI]
        for key in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from uri_calls(task.get(key, []), inherited)


def test_every_uri_task_switches_the_proxy_off() -> None:
    calls = [
        (f"{name}: {task}", arguments)
        for name in ansible_files()
        if name.startswith(("roles/", "playbooks/")) and f"{URI}:" in text_of(name)
        for task, arguments in uri_calls(parsed(text_of(name)), {})
    ]
    assert calls
    assert_none(where for where, arguments in calls if arguments.get("use_proxy") is not False)
