# Apache License 2.0 (see LICENSE)
"""Turns an application's planned services into Swarm service options, and their changes into a diff without secrets."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.sutazai.platform.plugins.module_utils.applications.order import start_order
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import pins, prepared
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Change, Json, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.options import SERVICE_ARGUMENTS

# Each check starts a process in the container. Many starting containers on one node must not overload it with checks.
START_INTERVAL_SECONDS = (3, 10)
CHECKS_PER_INTERVAL = 6
# Swarm keeps five tasks of each replica, so a higher number of failures cannot be seen.
GIVE_UP_AFTER = 4
# Compose substitutes variables anywhere, and these fields often receive passwords.
HIDDEN_FIELDS = ("Command", "Args", "Test", "Options")
HIDDEN = "(hidden)"
ENVIRONMENT = {"SUTAZAI_SLOT": "{{.Task.Slot}}"}
# IPVS forgets a connection that is idle for 900 s, and Linux sends its first keepalive after 7200 s.
SYSCTLS = {"net.ipv4.tcp_keepalive_time": "600"}


@dataclass(frozen=True)
class Planned:
    name: str
    depends_on: list[str]
    volumes: list[str]
    options: dict[str, Any]
    endpoint_mode: str = ""


def services_of(application: str, services: Iterable[Json]) -> dict[str, Json]:
    """The application's deployed services by their names in Swarm."""
    return {
        each["Spec"]["Name"]: each
        for each in services
        if (each["Spec"].get("Labels") or {}).get(model.APPLICATION) == application
    }


def by_service(tasks: Iterable[Json]) -> dict[str, list[Json]]:
    found: dict[str, list[Json]] = {}
    for task in tasks:
        found.setdefault(task.get("ServiceID", ""), []).append(task)
    return found


def _healthcheck(check: Json, mode: str) -> Json:
    if mode == "job":
        # Swarm stops an unhealthy container, and a migration does not pass the check of its image's server.
        return {**check, "test": ["NONE"], "start_interval_seconds": 0}
    shortest, longest = START_INTERVAL_SECONDS
    interval = check["interval_seconds"]
    if check["test"][:1] in ([], ["NONE"]) or check["start_interval_seconds"] or interval <= shortest:
        return check
    return {
        **check,
        "start_interval_seconds": min(max(interval // CHECKS_PER_INTERVAL, shortest), longest),
        # Docker uses the start interval only during the start period.
        "start_period_seconds": check["start_period_seconds"] + interval,
    }


def validated(name: str, given: Json) -> dict[str, Any]:
    checked = ArgumentSpecValidator(SERVICE_ARGUMENTS).validate(given)
    if checked.error_messages:
        raise ServiceError(f"The service {name} has an invalid option: {checked.error_messages[0]}")
    options: dict[str, Any] = checked.validated_parameters
    return {**options, "give_up_after": options["give_up_after"] or GIVE_UP_AFTER}


def _options(application: str, name: str, given: Json) -> dict[str, Any]:
    options = validated(f"{name} of {application}", given)
    if not options["image"]:
        raise ServiceError(f"The service {name} of {application} has no image. Set image or build.")
    options["labels"] = {**options["labels"], model.APPLICATION: application}
    # Swarm expands Go templates in environment values, and Compose does not.
    options["environment"] = {
        key: value.replace("{{", '{{"{{"}}') for key, value in model.strings(options["environment"]).items()
    }
    options["mounts"] = [
        {**mount, "labels": {**mount["labels"], model.APPLICATION: application}} for mount in options["mounts"]
    ]
    options["healthcheck"] = _healthcheck(options["healthcheck"], options["mode"])
    return options


def planned(
    application: str, services: Sequence[Json], only_prepared: bool, others: Sequence[Json] = ()
) -> list[Planned]:
    """The validated services, each after the services that it depends on. No service waits for `others`."""
    unchanged = {each["name"] for each in others}
    found: dict[str, Planned] = {}
    for entry in services:
        name = entry.get("name")
        if not name or name in found or not isinstance(entry.get("swarm"), Mapping):
            raise ServiceError(
                f"Each service of {application} needs a unique name and the key swarm. Correct {name!r}."
            )
        options = _options(application, name, entry["swarm"])
        if only_prepared:
            options["constraints"] = [*options["constraints"], f"node.labels.{prepared.label(application)} == true"]
        needed = [other for other in entry.get("depends_on") or [] if other not in unchanged]
        volumes = sorted(entry.get("pinned_volumes") or [])
        found[name] = Planned(name, needed, volumes, options, entry.get("endpoint_mode") or "")
    for service in found.values():
        if unknown := sorted(set(service.depends_on) - set(found)):
            raise ServiceError(
                f"The service {service.name} depends on {', '.join(unknown)}, which {application} does not deploy."
            )
    try:
        return [found[name] for name in start_order({name: each.depends_on for name, each in found.items()})]
    except ValueError as cycle:
        raise ServiceError(f"{application}: {cycle} Remove one dependency.") from None


def pinned_options(application: str, service: Planned) -> dict[str, Any]:
    constraints = [pins.constraint(application, volume) for volume in service.volumes]
    return {**service.options, "constraints": [*service.options["constraints"], *constraints]}


def _volume_options(mounts: Iterable[Json]) -> dict[str, Json]:
    return {
        mount["Source"]: ((mount.get("VolumeOptions") or {}).get("DriverConfig") or {}).get("Options") or {}
        for mount in mounts
        if mount["Type"] == "volume" and mount.get("Source")
    }


def require_same_volumes(deployed: Iterable[Json], wanted: Iterable[Json]) -> None:
    """Docker silently ignores new options of an existing volume, so the nodes would use different data under one name."""
    before, after = (
        _volume_options(mount for spec in specs for mount in spec["TaskTemplate"]["ContainerSpec"].get("Mounts") or ())
        for specs in (deployed, wanted)
    )
    if changed := sorted(name for name in after if before.get(name, after[name]) != after[name]):
        raise ServiceError(
            f"driver_opts of the volume {', '.join(changed)} has changed, but Docker applies these options only when it "
            "creates a volume. Give the volume a new name, or restore the options."
        )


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
