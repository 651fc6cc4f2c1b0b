"""What a role's README begins with can be pasted: its variables exist, have the right types, and none is missing."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from tests.quality.project import ROLES, assert_none, load_yaml, roles


def example_of(role: str) -> tuple[str, dict[str, Any]]:
    """Its text and its only play."""
    path = ROLES / role / "meta/example.yml"
    assert path.exists(), f"{path.relative_to(ROLES.parent)} is missing: a short play that applies the role"
    (play,) = load_yaml(path)
    return path.read_text(encoding="utf-8"), play


def options_of(role: str) -> dict[str, dict[str, Any]]:
    return load_yaml(ROLES / role / "meta/argument_specs.yml")["argument_specs"]["main"]["options"]


def defaults_of(role: str) -> dict[str, Any]:
    return load_yaml(ROLES / role / "defaults/main.yml") or {}


@pytest.mark.slow
def test_ansible_takes_every_example() -> None:
    paths = [str(ROLES / role / "meta/example.yml") for role in roles()]
    command = ["ansible-playbook", "--syntax-check", "--inventory", "localhost,", *paths]
    result = subprocess.run(command, cwd=ROLES.parent, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr


def invalid_settings(role: str) -> Iterator[str]:
    _, play = example_of(role)
    options, variables = options_of(role), play["vars"]
    if play["roles"] != [f"sutazai.platform.{role}"]:
        yield "the example must apply only this role"
    yield from (f"{name} belongs in the inventory" for name in variables if name.startswith("platform_"))
    read = re.findall(r"\w+", str(defaults_of(role)))
    yield from (f"{name} is unknown" for name in variables if name not in options and name not in read)
    given = {name: value for name, value in variables.items() if name in options and "{{" not in str(value)}
    validator = ArgumentSpecValidator({name: without_defaults(options[name]) for name in given})
    yield from validator.validate(given).error_messages


def without_defaults(option: dict[str, Any]) -> dict[str, Any]:
    """As the module's own validator takes it: defaults are templates, and descriptions unknown to it."""
    kept = {key: value for key, value in option.items() if key not in ("default", "description", "options")}
    if "options" in option:
        kept["options"] = {name: without_defaults(inner) for name, inner in option["options"].items()}
    return kept


def missing_settings(role: str) -> Iterator[str]:
    """An example must set required options. It may name inventory values, such as groups, in a comment."""
    text, play = example_of(role)
    needed = {name for name, option in options_of(role).items() if option.get("required")}
    yield from (f"{name} is required" for name in sorted(needed - set(play["vars"])))
    for name, value in defaults_of(role).items():
        if name not in play["vars"]:
            without_fallback = (
                r"\b(platform_\w+|gateway_routes)\b(?! *\| *default)|groups\['(?!all')(\w+)'\](?! *\| *default)"
            )
            for found in re.finditer(without_fallback, str(value)):
                wanted = found[1] or found[2]
                if not re.search(rf"\b{wanted}\b", text):
                    yield f"{name} needs {wanted}, which the example doesn't name"


def test_every_example_is_valid_and_complete() -> None:
    assert_none(f"{role}: {found}" for role in roles() for found in (*invalid_settings(role), *missing_settings(role)))
