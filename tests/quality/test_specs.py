"""Argument specs and defaults agree, for every entry point of every role."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from tests.quality.project import ROLES, assert_none, load_yaml, roles
from tests.quality.tree import tasks_of

TYPES = {"bool", "bytes", "bits", "dict", "float", "int", "json", "list", "path", "raw", "sid", "str"}
PYTHON_TYPES = {"bool": bool, "dict": dict, "int": int, "list": list, "str": str, "path": str}
SECRET_SOURCE = re.compile(
    r"(_password|management_token)\b(?! else)|gateway_routes|platform\.applications|platform_\w+_proxy"
)


def specs_of(role: str) -> Any:
    return load_yaml(ROLES / role / "meta/argument_specs.yml")["argument_specs"]


def defaults_of(role: str) -> dict[str, Any]:
    path = ROLES / role / "defaults/main.yml"
    return (load_yaml(path) or {}) if path.exists() else {}


def options() -> Iterator[tuple[str, str, dict[str, Any]]]:
    """The role, name and definition of each option. Entry points that share a definition yield it once."""
    for role in roles():
        found = [item for spec in specs_of(role).values() for item in (spec.get("options") or {}).items()]
        yield from {(name, id(option)): (role, name, option) for name, option in found}.values()


def test_every_default_is_an_option_of_some_entry_point() -> None:
    known = {(role, name) for role, name, _ in options()}
    assert_none(name for role in roles() for name in defaults_of(role) if (role, name) not in known)


def normalized(value: object) -> object:
    return " ".join(value.split()) if isinstance(value, str) else value


def default_problems(name: str, option: dict[str, Any], defaults: dict[str, Any]) -> Iterator[str]:
    value = defaults.get(name)
    if option.get("required") and (name in defaults or "default" in option):
        yield f"{name} is required but has a default"
    if "default" in option and name not in defaults:
        yield f"{name} has a default in the spec but none in defaults/main.yml"
    elif "default" in option and normalized(option["default"]) != normalized(value):
        yield f"{name}: {option['default']!r} in the spec, {value!r} in defaults/main.yml"
    if value is None or (isinstance(value, str) and "{{" in value):
        return
    if option.get("type") in PYTHON_TYPES and type(value) is not PYTHON_TYPES[option["type"]]:
        yield f"{name} is {type(value).__name__}, not {option['type']}"
    if "choices" in option and not isinstance(value, list) and value not in option["choices"]:
        yield f"{name}: {value!r} is not among its choices"


def test_every_default_matches_its_option() -> None:
    assert_none(
        found for role, name, option in options() for found in default_problems(name, option, defaults_of(role))
    )


def omissions(name: str, option: dict[str, Any]) -> Iterator[str]:
    if option.get("type") not in TYPES:
        yield f"{name}: type {option.get('type')!r}"
    if not option.get("description"):
        yield f"{name}: no description"
    if option.get("type") == "list" and "elements" not in option:
        yield f"{name}: a list without elements"
    for key, inner in (option.get("options") or {}).items():
        yield from omissions(f"{name}.{key}", inner)


def test_every_option_has_a_type_and_a_description() -> None:
    assert_none(found for _, name, option in options() for found in omissions(name, option))


def test_no_log_is_set_on_secrets_and_not_on_their_parents() -> None:
    """ansible-core 2.22 masks every value below an option with no_log in all output, such as names and the word http."""
    assert_none(
        name
        for _, name, option in options()
        if option.get("no_log") and option.get("elements", option.get("type", "str")) != "str"
    )


def has_secret_default(option: dict[str, Any]) -> bool:
    default = str(option.get("default"))
    return "{{" in default and bool(option.get("no_log") or SECRET_SOURCE.search(default))


def test_no_default_in_a_spec_evaluates_to_a_secret() -> None:
    """If any variable is invalid, Ansible prints the whole spec with its templates evaluated, despite no_log."""
    assert_none(name for _, name, option in options() if has_secret_default(option))


def test_every_entry_point_has_a_task_file_and_a_short_description() -> None:
    assert_none(
        f"{role}: {entry}"
        for role in roles()
        for entry, spec in specs_of(role).items()
        if not (spec.get("short_description") and (ROLES / role / f"tasks/{entry}.yml").exists())
    )


def test_public_variables_have_the_roles_prefix() -> None:
    assert_none(f"{role}: {name}" for role, name, _ in options() if not name.startswith(f"{role}_"))


def test_vars_and_registered_names_are_private() -> None:
    """Both override inventory variables of the same name."""
    found = []
    for role in roles():
        names = [name for path in (ROLES / role).glob("vars/*.yml") for name in load_yaml(path) or {}]
        tasks = tasks_of([load_yaml(path) for path in (ROLES / role).glob("tasks/**/*.yml")])
        names += [task["register"] for task in tasks if "register" in task]
        found += [f"{role}: {name}" for name in names if not name.startswith(f"__{role}_")]
    assert_none(found)
