# Apache License 2.0 (see LICENSE)
"""Turns an application's planned services into Swarm service options, and their changes into a diff without secrets."""

from __future__ import annotations

import graphlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import pins
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Change, Json, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.options import SERVICE_ARGUMENTS

LABEL = "sutazai.application"
# With the application's name, the label of the nodes that have its networks, files and proxies.
PREPARED = "prepared.sutazai."
START_INTERVAL_SECONDS = 3
# Swarm keeps five tasks of each replica, so a higher number of failures cannot be seen.
GIVE_UP_AFTER = 4
# Compose substitutes variables anywhere, and these fields often receive passwords.
HIDDEN_FIELDS = ("Command", "Args", "Test", "Options")
HIDDEN = "(hidden)"


@dataclass(frozen=True)
class Planned:
    name: str
    depends_on: list[str]
    volumes: list[str]
    options: dict[str, Any]


def services_of(application: str, services: Iterable[Json]) -> dict[str, Json]:
    """The application's deployed services by their names in Swarm."""
    return {
        each["Spec"]["Name"]: each for each in services if (each["Spec"].get("Labels") or {}).get(LABEL) == application
    }


def by_service(tasks: Iterable[Json]) -> dict[str, list[Json]]:
    found: dict[str, list[Json]] = {}
    for task in tasks:
        found.setdefault(task.get("ServiceID", ""), []).append(task)
    return found


def _options(application: str, name: str, given: Json) -> dict[str, Any]:
    checked = ArgumentSpecValidator(SERVICE_ARGUMENTS).validate(given)
    if checked.error_messages:
        raise ServiceError(f"The service {name} of {application} has an invalid option: {checked.error_messages[0]}")
    options: dict[str, Any] = checked.validated_parameters
    if not options["image"]:
        raise ServiceError(f"The service {name} of {application} has no image. Set image or build.")
    options["labels"] = {**options["labels"], LABEL: application}
    # Swarm expands Go templates in environment values, and Compose does not.
    options["environment"] = {
        key: value.replace("{{", '{{"{{"}}') for key, value in model.strings(options["environment"]).items()
    }
    options["mounts"] = [{**mount, "labels": {**mount["labels"], LABEL: application}} for mount in options["mounts"]]
    options["give_up_after"] = options["give_up_after"] or GIVE_UP_AFTER
    check = options["healthcheck"]
    slow = check["test"][:1] not in ([], ["NONE"]) and check["interval_seconds"] > START_INTERVAL_SECONDS
    if slow and not check["start_interval_seconds"] and options["mode"] != "job":
        # Docker uses the start interval only during the start period.
        period = check["start_period_seconds"] + check["interval_seconds"]
        options["healthcheck"] = {
            **check,
            "start_interval_seconds": START_INTERVAL_SECONDS,
            "start_period_seconds": period,
        }
    return options


def planned(application: str, services: Sequence[Json], only_prepared: bool) -> list[Planned]:
    """The validated services, each after the services that it depends on."""
    found: dict[str, Planned] = {}
    for entry in services:
        name = entry.get("name")
        if not name or name in found or not isinstance(entry.get("swarm"), Mapping):
            raise ServiceError(
                f"Each service of {application} needs a unique name and the key swarm. Correct {name!r}."
            )
        options = _options(application, name, entry["swarm"])
        if only_prepared:
            options["constraints"] = [*options["constraints"], f"node.labels.{PREPARED}{application} == true"]
        found[name] = Planned(
            name, list(entry.get("depends_on") or []), sorted(entry.get("pinned_volumes") or []), options
        )
    for service in found.values():
        if unknown := sorted(set(service.depends_on) - set(found)):
            raise ServiceError(
                f"The service {service.name} depends on {', '.join(unknown)}, which {application} does not deploy."
            )
    try:
        order = graphlib.TopologicalSorter({name: each.depends_on for name, each in found.items()}).static_order()
        return [found[name] for name in order]
    except graphlib.CycleError as cycle:
        raise ServiceError(
            f"depends_on of {application} has a cycle: {', '.join(cycle.args[1])}. Remove one dependency."
        ) from None


def pinned_options(application: str, service: Planned) -> dict[str, Any]:
    constraints = [pins.constraint(application, volume) for volume in service.volumes]
    return {**service.options, "constraints": [*service.options["constraints"], *constraints]}


def _hidden(value: Any, path: str, other: Any, mark: str) -> Any:
    """`other` is the value on the diff's other side. A hidden value that differs from it is shown as `mark`."""
    parts = path.split(".")
    if isinstance(value, list) and parts[-1] == "Env":
        return [f"{entry.partition('=')[0]} {mark}" for entry in sorted(set(value) - set(other or []))]
    if isinstance(value, list) and "Mounts" in parts:
        return [_hidden(mount, "", None, HIDDEN) for mount in value]
    if value and set(parts) & set(HIDDEN_FIELDS):
        return mark
    if isinstance(value, Mapping):
        return {key: _hidden(each, key, None, mark) for key, each in value.items()}
    return value


def diff(name: str, change: Change) -> dict[str, Any]:
    headers = {"before_header": name, "after_header": name}
    if change.present is None:
        image = change.wanted["TaskTemplate"]["ContainerSpec"]["Image"]
        return {**headers, "before": {}, "after": {"Image": image, "Mode": change.wanted["Mode"]}}
    before, after = change.diff()["before"], change.diff()["after"]
    return {
        **headers,
        "before": {path: _hidden(before[path], path, after[path], "(old value hidden)") for path in before},
        "after": {path: _hidden(after[path], path, before[path], "(new value hidden)") for path in after},
    }
