"""Validates one entry of the variable `applications`."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from ..common.problems import nearest
from .names import NAME, NAME_RULE
from .report import Report
from .stores import KINDS

SLOTS = 128
CONSENTS = ("docker_socket", "host_paths", "controller_paths", "privileged", "shared_stores")
#: `key+` adds to `key`. Roles read other settings without the plan, and would miss the addition.
EXTENSIBLE = ("variables", "secrets", "services", "volumes", "stores", "exclude", "ignore", "allow", "postgresql")
Check = Callable[[Any], bool]


def text(value: Any) -> bool:
    return isinstance(value, str) and bool(value) and "\0" not in value


def list_of(check: Check) -> Check:
    return lambda value: isinstance(value, list) and all(check(each) for each in value)


def mapping_of(check: Check) -> Check:
    return lambda value: isinstance(value, dict) and all(text(key) and check(each) for key, each in value.items())


def paths(value: Any) -> bool:
    return text(value) or list_of(text)(value)


def mapping(value: Any) -> bool:
    return isinstance(value, dict)


def variables(value: Any) -> bool:
    scalars = mapping_of(lambda each: isinstance(each, (str, int, float)) and "\0" not in str(each))
    return scalars(value) and all(re.fullmatch(r"[A-Za-z_]\w*", name, re.ASCII) for name in value)


def consents(value: Any) -> bool:
    if not mapping_of(list_of(text))(value) or set(value) - set(CONSENTS):
        return False
    return all(path.startswith("/") for path in value.get("host_paths", []))


def login(value: Any) -> bool:
    return mapping_of(text)(value) and set(value) == {"registry", "username", "password"}


KEYS: dict[str, tuple[Check, str]] = {
    "name": (text, "a name"),
    "state": (lambda value: value in ("present", "absent"), "present or absent"),
    "delete_data": (lambda value: isinstance(value, bool), "true or false"),
    "compose_file": (paths, "a path or a list of paths"),
    "env_file": (paths, "a path or a list of paths"),
    "profiles": (list_of(text), "a list of profile names"),
    "services": (mapping_of(mapping), "a mapping of services in Compose syntax"),
    "volumes": (mapping_of(lambda value: value is None or mapping(value)), "a mapping of volumes in Compose syntax"),
    "replicate_volumes": (lambda value: isinstance(value, bool), "true or false"),
    "local_volumes": (list_of(text), "a list of volume names"),
    "backup": (lambda value: value is False or mapping(value), "a mapping or false"),
    "variables": (variables, "a mapping of variable names to strings or numbers"),
    "unset_variables": (lambda value: value in ("error", "empty"), "error or empty"),
    "secrets": (mapping_of(text), "a mapping of secret names to strings that are not empty"),
    "models": (mapping_of(text), "a mapping of the Compose file's models to names in ollama_models"),
    "stores": (
        mapping_of(lambda value: value in (*KINDS, "none")),
        f"a mapping of service names to {', '.join(KINDS)} or none",
    ),
    "exclude": (list_of(text), "a list of service names"),
    "ignore": (mapping_of(list_of(text)), "a mapping of service names to lists of keys"),
    "allow": (
        consents,
        f"a mapping with lists under {', '.join(CONSENTS)}. host_paths must be absolute",
    ),
    "image_archives": (list_of(text), "a list of paths"),
    "registry_logins": (list_of(login), "a list of mappings with registry, username and password"),
    "egress": (list_of(mapping), "a list of rules"),
    "routes": (
        mapping_of(lambda value: isinstance(value, (dict, bool))),
        "a mapping of service names to route settings or false",
    ),
    "scaling": (mapping_of(mapping), "a mapping of service names to scaling rules"),
    "postgresql": (
        lambda value: mapping(value) and list_of(text)(value.get("extensions", [])),
        "a mapping, in which extensions is a list of names",
    ),
    "redis": (mapping, "a mapping"),
    "slot": (
        lambda value: isinstance(value, int) and not isinstance(value, bool) and 0 <= value < SLOTS,
        f"a number from 0 to {SLOTS - 1}",
    ),
}


def as_list(value: str | list[str]) -> list[str]:
    return [value] if isinstance(value, str) else value


def base_key(key: str) -> str:
    base = str(key).rstrip("+")
    return base if base in EXTENSIBLE else key


def extended(value: Any, addition: Any) -> Any:
    if isinstance(value, dict) and isinstance(addition, dict):
        return {**value, **{key: extended(value.get(key), each) for key, each in addition.items()}}
    if isinstance(value, list) and isinstance(addition, list):
        return value + [each for each in addition if each not in value]
    return addition


def combined(entry: Mapping[str, Any]) -> dict[str, Any]:
    """A valid entry, with each `key+` merged into its key."""
    result: dict[str, Any] = {}
    for key in sorted(entry, key=lambda key: key.count("+")):
        result = extended(result, {base_key(key): entry[key]})
    return result


def validate(entry: Mapping[str, Any], report: Report) -> None:
    """Values never appear in a message, because they may be secrets."""
    if not isinstance(entry.get("name"), str) or not NAME.fullmatch(entry["name"]):
        report.problem("The name is missing or not valid.", NAME_RULE)
    for key, value in entry.items():
        if (base := base_key(key)) not in KEYS:
            guess = nearest(str(key), KEYS)
            report.problem(f"{key} is not a setting.", f"Use {guess}." if guess else f"Use one of {', '.join(KEYS)}.")
        elif key != "name" and not KEYS[base][0](value):
            report.problem(f"The value of {key} is not valid.", f"Set {key} to {KEYS[base][1]}.")
    if entry.get("state") != "absent":
        if not entry.get("compose_file") and not entry.get("services"):
            report.problem("The application has no services.", "Set compose_file or services.")
        if entry.get("delete_data") is True:
            report.problem("delete_data applies only to an absent application.", "Remove it, or set state to absent.")
