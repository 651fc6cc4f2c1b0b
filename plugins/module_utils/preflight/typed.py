"""Rules about types: what a role's argument spec wants, and what the role gets, which is the value as it was written."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..common.problems import Problem
from .model import SETTINGS, Host, Inventory
from .readings import misread
from .variables import is_secret

#: Option of a table -> what it is called in a message, its key, the value as given, as the validator reads it, and the option's spec.
Reading = tuple[str, str, Any, Any, dict[str, Any]]

#: Words that are as good as a boolean to what reads them.
BOOLEAN_WORDS = {"patroni_watchdog_mode": "off"}
#: Messages hide their values. They have no no_log, because ansible-core 2.22 would mask each part in all output.
CONTAINS_SECRETS = re.compile(r"alertmanager_(receivers|watchdog)|exporter_modules|application_\w+_applications")
AMOUNT = re.compile(r"[_.]((milli)?seconds|minutes|hours|days|bytes|mb|cpus|percent)$")


def types(inventory: Inventory) -> list[Problem]:
    """Each variable against the argument spec of the role that it is for."""
    problems: list[Problem] = []
    known: dict[tuple[str, str], tuple[list[str], list[Reading]]] = {}
    for host in inventory.hosts.values():
        for role in host.roles:
            spec = inventory.roles.get(role)
            if not spec:
                continue
            for name, option in spec.options.items():
                if name not in host.values:
                    continue
                value = host.values[name]
                if value is None and (default := spec.defaults.get(name)):
                    problems.append(_without_value(host, name, default))
                    continue
                key = (name, f"{type(value).__name__}:{value!r}")
                if key not in known:
                    secret = is_secret(inventory, name) or bool(CONTAINS_SECRETS.fullmatch(name))
                    wrong, read = _examined(name, option, value, secret)
                    known[key] = wrong, [one for one in read if _misread(spec.directory, name, one)]
                wrong, unlike = known[key]
                problems += [Problem(what, host.where(name), _wanted(option), (host.name,)) for what in wrong]
                problems += [_unlike(host, name, role, one) for one in unlike]
    return problems


def _without_value(host: Host, name: str, default: Any) -> Problem:
    """Whoever leaves the place behind a name empty means the default, and gets nothing."""
    shown = (
        f" ({default})"
        if isinstance(default, (bool, int, float)) or (isinstance(default, str) and "{" not in default)
        else ""
    )
    what = f"{name} is null, which overrides its default{shown}."
    return Problem(what, host.where(name), "Set a value, or remove the line to use the default.", (host.name,))


def _misread(directory: str, name: str, reading: Reading) -> bool:
    _label, key, given, meant, option = reading
    if isinstance(given, bool) and option.get("choices"):
        return BOOLEAN_WORDS.get(name) != str(meant)  # no role finds another word in a boolean
    return misread(directory, name, given, meant, key)


def _readings(label: str, key: str, given: Any, meant: Any, option: dict[str, Any]) -> Iterator[Reading]:
    """Where the validator has read something else than what is there; in tables too."""
    if option.get("options") and isinstance(given, list) and isinstance(meant, list):
        for number, (one, read) in enumerate(zip(given, meant, strict=False)):
            named = isinstance(one, dict) and isinstance(one.get("name"), str) and one["name"]
            yield from _readings(f"{label}[{named or number}]", key, one, read, {**option, "type": "dict"})
        return
    elif option.get("options") and isinstance(given, dict) and isinstance(meant, dict):
        for inner, spec in option["options"].items():
            if given.get(inner) is not None:
                yield from _readings(f"{label}.{inner}", inner, given[inner], meant.get(inner), spec)
        return
    word = isinstance(given, bool) and option.get("choices")
    typed = option.get("type", "str") in ("bool", "int", "float", "list", "dict")
    widened = isinstance(given, int) and isinstance(meant, float)  # 5 and 5.0 are one number to everybody
    if (word or typed) and not widened and _kind(given) != _kind(meant):
        yield label, key, given, meant, option


def _kind(value: Any) -> type:
    return next((kind for kind in (bool, int, float, str, list, dict) if isinstance(value, kind)), type(value))


def _unlike(host: Host, name: str, role: str, reading: Reading) -> Problem:
    label, _key, given, meant, option = reading
    place, raw = host.origins.get(name, ""), host.raw.get(name)
    if isinstance(given, bool):
        word = str(meant) if meant in option["choices"] else "off"
        what = (
            f"{label} is the boolean {str(given).lower()}, but the role {role} expects one of these strings: "
            f"{', '.join(option['choices'])}."
        )
        return Problem(
            what,
            host.where(name),
            f'Quote the value: "{word}". YAML reads an unquoted {word} as a boolean.',
            (host.name,),
        )
    shown = str(meant).lower() if isinstance(meant, bool) else str(meant)
    if isinstance(meant, (list, dict)):
        kind = "list" if isinstance(meant, list) else "dictionary"
        what = f"{label} is {_described(given)}, but the role {role} expects a {kind}."
        shown = f"[{', '.join(map(str, meant))}]" if isinstance(meant, list) else "{name: value}"
    else:
        what = f"{label} is {_described(given)}, which the role {role} does not convert to {shown}."
    if isinstance(raw, str) and "{{" in raw:
        remedy = f"End the expression with a filter: {{{{ … | {option.get('type')} }}}}."
    elif "-e" in place or "extra" in place:
        remedy = f"-e name=value always passes a string. Use JSON: -e '{{\"{name}\": {shown}}}'."
    elif re.search(r"\.(ya?ml|json)(:\d+)*$", place) or not place:
        remedy = f"Write {shown} without quotes."
    elif isinstance(meant, bool):
        remedy = f"In an INI file, write {meant} with a capital letter. Ansible reads other spellings as strings."
    else:
        remedy = (
            f"Write {shown} without quotes."
            if not isinstance(meant, (list, dict))
            else "Set the variable in a YAML file."
        )
    return Problem(what, host.where(name), remedy, (host.name,))


def _described(value: Any) -> str:
    return f"the string {str(value)!r}" if isinstance(value, str) else f"the number {value}"


def _examined(name: str, option: dict[str, Any], value: Any, secret: bool) -> tuple[list[str], list[Reading]]:
    """What the validator says of a value, or else where it has converted it."""
    if value is None and not option.get("required"):
        return [], []
    kind = option.get("type", "str")
    if kind == "int" and isinstance(value, bool):
        return [f"{name} is {value!r}, but must be of type int."], []
    spec = {key: inner for key, inner in option.items() if key != "default"}
    result = ArgumentSpecValidator({name: spec}).validate({name: value})
    if not result.error_messages:
        return [], list(_readings(name, "", value, result.validated_parameters[name], option))
    shown = "" if secret or isinstance(value, (dict, list)) else f" is {_plain(value)!r}, but"
    texts = []
    for error in result.error_messages:
        error = str(error)
        if "unable to convert to" in error or "cannot be converted" in error or "we were unable" in error:
            if isinstance(value, (dict, list)) and kind in ("dict", "list"):
                texts.append(f"{name} has an entry of the wrong type: {error}")
            else:
                texts.append(f"{name}{shown} must be of type {kind}.")
        elif "value of" in error and "must be one of" in error and not isinstance(value, (dict, list)):
            texts.append(f"{name}{shown} must be one of {', '.join(map(str, option.get('choices', [])))}.")
        else:
            texts.append(f"{name} is invalid: {'(details hidden for a secret)' if secret else error}")
    return texts, []


def _plain(value: Any) -> Any:
    return str(value) if isinstance(value, str) else value


def _wanted(option: dict[str, Any]) -> str:
    kind = option.get("type", "str")
    parts = [
        f"Set a value of type {kind}"
        + (f" with elements of type {option['elements']}" if option.get("elements") else "")
    ]
    if option.get("choices"):
        parts.append(f"one of {', '.join(map(str, option['choices']))}")
    text = option.get("description", "")
    text = text[0] if isinstance(text, list) and text else text
    text = re.sub(r"\b[A-Z]\(([^)]*)\)", r"\1", str(text)).strip()
    return ", ".join(parts) + (f". {text}" if text else ".")


def ranges(inventory: Inventory) -> list[Problem]:
    """Numbers that their unit rules out, and numbers that YAML reads as octal."""
    problems = []
    for host in inventory.hosts.values():
        for role in host.roles:
            spec = inventory.roles.get(role)
            for name, option in (spec.options if spec else {}).items():
                for label, number in _numbers(name, host.values.get(name), option):
                    if wrong := _out_of_range(label, float(number)):
                        what = f"{label} is {number}, which is {wrong[0]}."
                        # Some programs read -1 as "no limit".
                        may_work = number == "-1" and bool(AMOUNT.search(label))
                        problems.append(Problem(what, host.where(name), wrong[1], (host.name,), warning=may_work))
        redis = host.get("redis_port") if "redis" in host.groups and host.get("redis_mode") == "cluster" else None
        if isinstance(redis, int) and 55535 < redis <= 65535:
            what = f"redis_port is {redis}, but the Redis Cluster bus uses that port + 10000, which would exceed 65535."
            problems.append(Problem(what, host.where("redis_port"), "Set a port from 1 to 55535.", (host.name,)))
        problems += [
            Problem(
                f"{name} is written as {literal}, which YAML reads as {host.values[name]}: a leading 0 means octal.",
                host.where(name),
                f"Write {literal.lstrip('0') or '0'}, or {host.values[name]} if you meant the octal value.",
                (host.name,),
                warning=True,  # it works, if everybody reads it here
            )
            for name, literal in host.octal.items()
        ]
    return problems


def _out_of_range(label: str, number: float) -> tuple[str, str] | None:
    """The fault and its remedy. Zero often turns a feature off, so only a role's own rule can reject it."""
    if re.search(r"(^|[_.])port$", label) and not 0 <= number <= 65535:
        return "not a valid port", "Set a port from 1 to 65535."
    if AMOUNT.search(label) and number < 0:
        return "negative", "Set a positive number, or remove the setting to use its default."
    if label.endswith("_percent") and not label.endswith("_tolerance_percent") and number > 100:
        return "more than 100 %", "Set at most 100."
    return None


def _numbers(label: str, value: Any, option: dict[str, Any]) -> Iterator[tuple[str, str]]:
    if isinstance(value, list) and option.get("options"):
        for number, entry in enumerate(value):
            yield from _numbers(f"{label}[{number}]", entry, {**option, "type": "dict"})
    elif isinstance(value, dict) and option.get("options"):
        for name, spec in option["options"].items():
            yield from _numbers(f"{label}.{name}", value.get(name), spec)
    elif option.get("type") in ("int", "float") and re.fullmatch(r"-?\d+(\.\d+)?", str(value)):
        yield label, str(value)


def own_settings(inventory: Inventory) -> list[Problem]:
    """Preflight's, which no role describes."""
    kinds: dict[type, str] = {list: "list", dict: "dictionary"}
    problems = []
    for host in inventory.hosts.values():
        for name, default in SETTINGS.items():
            value = host.values.get(name)
            wanted = "number" if isinstance(default, int) else kinds.get(type(default))
            fits = isinstance(value, (int, float)) if wanted == "number" else isinstance(value, type(default))
            if value is not None and wanted and not fits:
                what = f"{name} is {str(value)!r}, but must be a {wanted}."
                problems.append(
                    Problem(
                        what,
                        host.where(name),
                        f"Set a {wanted}. See the settings in docs/start/install.md#preflight-checks.",
                        (host.name,),
                    )
                )
    return problems


RULES = (types, ranges, own_settings)
