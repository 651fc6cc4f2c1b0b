"""What the checks look at: files in git or about to be, roles, tasks."""

from __future__ import annotations

import functools
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import yaml

CHECKOUT = Path(__file__).resolve().parents[2]
ROLES = CHECKOUT / "roles"


class Loader(yaml.CSafeLoader):
    """Knows Ansible's own tags."""


Loader.add_constructor("!vault", lambda loader, node: loader.construct_scalar(node))
Loader.add_constructor("!unsafe", lambda loader, node: loader.construct_scalar(node))


@functools.cache
def parsed(text: str) -> Any:
    """All callers share the result, so they must not change it."""
    return yaml.load(text, Loader)  # noqa: S506 a safe loader with two more tags


@functools.cache
def load_yaml(path: Path) -> Any:
    return parsed(path.read_text(encoding="utf-8"))


@functools.cache
def roles() -> tuple[str, ...]:
    return tuple(sorted(path.parent.parent.name for path in ROLES.glob("*/meta/argument_specs.yml")))


@functools.cache
def tracked() -> tuple[str, ...]:
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard"]
    names = subprocess.run(command, cwd=CHECKOUT, check=True, capture_output=True, text=True).stdout.splitlines()
    return tuple(name for name in names if (CHECKOUT / name).is_file())


@functools.cache
def text_of(name: str) -> str:
    try:
        return (CHECKOUT / name).read_text(encoding="utf-8")
    except UnicodeDecodeError:
        return ""


def ansible_files() -> tuple[str, ...]:
    """Tasks, playbooks and handlers."""
    return tuple(
        name
        for name in tracked()
        if name.endswith(".yml")
        and (name == "site.yml" or name.startswith("playbooks/") or (name.startswith("roles/") and "/tasks/" in name))
    )


def lines_matching(pattern: re.Pattern[str], names: Iterable[str]) -> list[str]:
    return [
        f"{name}:{number}: {line.strip()}"
        for name in names
        if pattern.search(text_of(name))
        for number, line in enumerate(text_of(name).splitlines(), 1)
        if pattern.search(line)
    ]


def as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def assert_none(offenders: Iterable[object]) -> None:
    """Prints every offender. For `assert offenders == []`, pytest prints only the first."""
    __tracebackhide__ = True
    lines = [str(offender) for offender in offenders]
    assert not lines, "\n".join([f"{len(lines)} found:", *lines])
