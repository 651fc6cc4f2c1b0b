"""Turns the variable `applications` into the plan that the roles deploy."""

from __future__ import annotations

import hashlib
import ipaddress
import os
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..common.problems import Problem, merged, name_list
from ..postgresql import application_settings
from ..redis.applications import instances as redis_instances
from . import addresses, backups, compose, keys, meaning, models, own_name, services, settings, stores, swarm_options
from .mounts import Directories
from .order import start_order
from .report import BY_HAND, Report, Service, setting
from .volumes import GROUP, Volumes

DEFAULT_SUBNET = "172.28.0.0/15"
SLOT_ADDRESSES = 1024
PROJECT_KEYS = ("name", "version", "services", "networks", "volumes", "secrets", "configs", "models")


@dataclass(frozen=True)
class Platform:
    inventory_directory: Path
    state_directory: Path | None
    subnet: str
    groups: Mapping[str, Any]


def network(name: str, slot: int, subnet: ipaddress.IPv4Network) -> dict[str, str]:
    bridge, overlay = ipaddress.IPv4Network((int(subnet[0]) + slot * SLOT_ADDRESSES, 22)).subnets()
    return {
        "overlay": f"{name}_default",
        "overlay_subnet": str(overlay),
        "bridge": f"{name}_bridge",
        "interface": f"app-{slot}",
        "bridge_subnet": str(bridge),
        "gateway": str(bridge[1]),
    }


def check_references(entry: Mapping[str, Any], known: set[str], deployed: set[str], report: Report) -> None:
    references = {key: entry.get(key, []) for key in ("exclude", "ignore")}
    references.update({f"allow.{key}": entry.get("allow", {}).get(key, []) for key in ("docker_socket", "privileged")})
    references["stores"] = [name for name, kind in entry.get("stores", {}).items() if kind == "none"]
    for key, names in references.items():
        for name in sorted(set(names) - known):
            report.problem(f"{key} names {name}, which is not a service.", f"Use one of {name_list(sorted(known))}.")
    for key in ("routes", "scaling"):
        for name in sorted(set(entry.get(key, {})) - deployed):
            report.problem(f"{key} names {name}, which is not a deployed service.", f"Remove it from {key}.")


def dependencies(deployed: list[Service], known: set[str], report: Report) -> dict[str, list[str]]:
    names, graph = {service.name for service in deployed}, {}
    for service in deployed:
        needed = service.get("depends_on", {})
        graph[service.name] = sorted(names & set(needed))
        for name in sorted(set(needed) - known):
            if needed[name].get("required", True):
                service.reject("depends_on", f"{name} is not an active service.", "Add its profile to profiles.")
    try:
        start_order(graph)
    except ValueError as error:
        report.problem(str(error), "Remove one of these dependencies.")
    return graph


def share_builds(planned: list[dict[str, Any]]) -> None:
    """A service may use the image that another service builds."""
    builds = {each["swarm"]["image"]: each["build"] for each in planned if each["build"] and each["swarm"]["image"]}
    for each in planned:
        each["build"] = each["build"] or builds.get(each["swarm"]["image"])


def warn_about_layout(deployed: list[Service], planned: list[dict[str, Any]], volumes: Volumes, report: Report) -> None:
    users = defaultdict(list)
    for each in planned:
        for volume in each["pinned_volumes"]:
            users[volume].append(each["name"])
    for volume, names in users.items():
        report.warnings.append(
            f"The volume {volume} is a single point of failure: it keeps {name_list(names)} on one host. "
            + volumes.advice(volume.partition("_")[2])
        )
    if len({frozenset(service.get("networks", ["default"])) for service in deployed}) > 1:
        report.warnings.append("The Compose networks become one network, so all services can reach each other.")


def add_store(
    application: dict[str, Any], service: Service, kind: str, platform: Platform, directories: Directories
) -> None:
    found = application["stores"]
    if kind not in found:
        stores.missing_group(service, kind, platform.groups)
        store = stores.store(service, kind, application["slot"], directories)
        found[kind] = {"names": services.names(service), **store}
    elif not service.keys:
        found[kind]["names"].append(service.name)
    else:
        why = f"An application has only one {kind}, and {found[kind]['names'][0]} is the first."
        service.problem("image", why, f"Run this container with {setting(stores={service.name: 'none'})}.")


def check_unused(entry: Mapping[str, Any], project: Mapping[str, Any], report: Report) -> None:
    """A misspelt secret would leave the file's own value in place."""
    used = {each["source"] for service in project["services"].values() for each in service.get("secrets", [])}
    for name in sorted(set(entry.get("secrets", {})) - used):
        report.problem(f"secrets names {name}, which no service uses.", "Fix its name, or remove it from secrets.")


def add_contents(application: dict[str, Any], platform: Platform, report: Report) -> None:
    entry, inventory = application["settings"], platform.inventory_directory
    for path in compose.absolute(inventory, entry.get("image_archives", [])):
        application["image_archives"].append(str(path))
        if not os.path.isfile(path):
            report.problem(f"{path} is not a file.", "Create it with docker save, or remove it from image_archives.")
    if (project := compose.load(entry, inventory, report)) is None:
        return
    meaning.check_files(compose.absolute(inventory, entry.get("compose_file", [])), report)
    for key in project:
        if key not in PROJECT_KEYS and not key.startswith("x-"):
            report.problem(f"The platform does not support the top-level key {key}.", "Remove it.")
    allowed = compose.absolute(inventory, entry.get("allow", {}).get("controller_paths", []))
    directories = Directories(compose.project_directory(entry, inventory), inventory, platform.state_directory, allowed)
    # A name in `stores` needs no service, so that a file can use a store that another file used to start.
    given: dict[str, Any] = {name: {} for name, kind in entry.get("stores", {}).items() if kind != "none"}
    given.update(project.setdefault("services", {}))
    check_unused(entry, project, report)
    deployed, found = [], application["stores"]
    for name in sorted(set(given) - set(entry.get("exclude", [])), key=lambda name: (not given[name], name)):
        service = Service(name, given[name], project, entry, report)
        keys.drop_ignored(service)
        if (kind := stores.kind_of(service)) == "none":
            deployed.append(service)
        else:
            add_store(application, service, kind, platform, directories)
    if any(service.get("models") for service in deployed):
        add_store(application, Service(models.HOST, {}, project, entry, report), "ollama", platform, directories)
    check_references(entry, set(given), {service.name for service in deployed}, report)
    if not deployed and not found:
        report.problem("The application has no active service.", "Check profiles and exclude.")
    graph = dependencies(deployed, set(given), report)
    jobs = {
        name
        for service in deployed
        for name, dependency in service.get("depends_on", {}).items()
        if dependency.get("condition") == "service_completed_successfully"
    }
    store_names = [name for store in found.values() for name in store["names"]]
    volumes = Volumes(deployed, entry, directories.project, report)
    if volumes.replicate and not platform.groups.get(GROUP):
        report.problem(f"replicate_volumes is true, but the group {GROUP} has no hosts.", "Add 3 hosts to the group.")
    for service in deployed:
        for name in sorted(set(services.names(service)) & set(store_names)):
            service.problem("name", f"{name} is also the name of a store.", "Rename one of them.")
        addresses.check_stores(service, found)
        addresses.check_loopback(service)
        planned = services.plan(
            service, service.name in jobs, application["network"], store_names, directories, volumes
        )
        own_name.resolve(service, services.names(service), planned)
        meaning.check_service(service, planned, set(graph))
        if platform.groups.get("logs"):
            swarm_options.log_to_journal(service, planned["swarm"])
        planned["restart_with"] = [
            name for name in graph[service.name] if service.get("depends_on")[name].get("restart")
        ]
        application["services"].append({**planned, "depends_on": graph[service.name]})
    share_builds(application["services"])
    volumes.check()
    application["volumes"] = volumes.planned()
    warn_about_layout(deployed, application["services"], volumes, report)


def check_store_settings(application: dict[str, Any], report: Report) -> None:
    application = stores.with_passwords(application, "")
    for kind in ("postgresql", "redis"):
        if application["settings"].get(kind) and kind not in application["stores"] and not report.problems:
            report.warnings.append(f"The setting {kind} has no effect, because no service is replaced by that store.")
    redis = redis_instances([application], maxmemory_bytes=2**30)  # any valid default will do
    for kind, problems in (("postgresql", application_settings.problems([application])), ("redis", redis["problems"])):
        for problem in problems:
            name = application["stores"][kind]["names"][0]
            remedy = f"{BY_HAND}, or run the container with {setting(stores={name: 'none'})}."
            report.problem(problem, remedy, f"service {name}")


def check_backups(application: dict[str, Any], platform: Platform, report: Report) -> None:
    for problem in backups.problems(application):
        report.problem(problem, "See docs/operate/backups.md#applications.")
    if not platform.groups.get("backup") and not report.problems and backups.parts(application):
        report.warnings.append("The application's data has no backups, because the group backup has no hosts.")


def collisions(applications: list[dict[str, Any]]) -> list[Problem]:
    problems = []
    owners: dict[tuple[str, Any], str] = {}
    free = next((slot for slot in range(settings.SLOTS) if all(each["slot"] != slot for each in applications)), 0)
    for application in applications:
        name = application["name"]
        claims = [("name", name, name, "Rename one of them.")]
        remedy = f"Set {setting(slot=free)} for the application that is not deployed yet."
        claims += [("slot", application["slot"], name, remedy)] if ("name", name) not in owners else []
        claims += [
            ("Consul service name", each["consul_service"], f"{name}/{each['name']}", "Rename one of the services.")
            for each in application["services"]
            if each["consul_service"] and ("name", name) not in owners
        ]
        for kind, value, owner, remedy in claims:
            if (kind, value) in owners:
                what = f"{owners[kind, value]} and {owner} have the same {kind}, {value}."
                problems.append(Problem(what, f"application {name}", remedy))
            owners.setdefault((kind, value), owner)
    return problems


def build(entries: Any, platform: Platform) -> tuple[list[dict[str, Any]], list[Problem]]:
    """The plan is valid only if there are no problems. `stores.with_passwords` completes it."""
    if not settings.list_of(settings.mapping)(entries):
        return [], [
            Problem("applications is not a list of mappings.", "variable applications", "See docs/lookup/compose.md.")
        ]
    try:
        subnet = ipaddress.IPv4Network(platform.subnet)
    except ValueError:
        what = f"{platform.subnet} is not an IPv4 network."
        return [], [Problem(what, "variable platform_applications_subnet", f"Use a network such as {DEFAULT_SUBNET}.")]
    applications, problems = [], []
    for number, entry in enumerate(entries, 1):
        report = Report(str(entry.get("name") or f"number {number}"))
        settings.validate(entry, report)
        name = report.application
        slot = entry.get("slot", hashlib.sha256(name.encode()).digest()[0] % settings.SLOTS)
        if not report.problems and (slot + 1) * SLOT_ADDRESSES > subnet.num_addresses:
            remedy = "Set a lower slot, or make platform_applications_subnet a /15. Each slot needs a /22."
            report.problem(f"Slot {slot} is outside {subnet}.", remedy)
        if not report.problems:
            application = {
                "name": name,
                "state": entry.get("state", "present"),
                "delete_data": entry.get("delete_data", False),
                "slot": slot,
                "settings": settings.combined(entry),
                "warnings": [],
                "network": network(name, slot, subnet),
                "image_archives": [],
                "stores": {},
                "volumes": [],
                "services": [],
            }
            applications.append(application)
            if application["state"] == "present":
                try:
                    add_contents(application, platform, report)
                    check_store_settings(application, report)
                    if not report.problems:
                        check_backups(application, platform, report)
                except OSError as error:
                    report.problem(f"Cannot read {error.filename}: {error.strerror}.", "Fix its permissions.")
            application["warnings"] = report.all_warnings()
        problems += report.problems
    if applications and not platform.groups.get("agents"):
        problems.append(Problem("Applications run on the group agents, which is empty.", "group agents", "Add hosts."))
    return applications, merged(problems + collisions(applications))
