# Apache License 2.0 (see LICENSE)
"""The rows of sutazai.platform.status from what hosts say of themselves. Pure.

Of a cluster one host that answers speaks for all. Where hosts know nothing of each other, each is asked, and each counts.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..common.components import Component, table

Groups = Mapping[str, Sequence[str]]
Heard = Mapping[str, Mapping[str, Any]]


def members(component: Component, groups: Groups, prefix: str = "") -> list[str]:
    return list(dict.fromkeys(host for group in component.groups for host in groups.get(prefix + group, [])))


def versions(info: Mapping[str, Any]) -> list[str]:
    found = info.get("versions", [])
    return sorted(set(found.values() if isinstance(found, Mapping) else found))


def backups(component: Component, groups: Groups, heard: Heard) -> tuple[dict[str, int], list[str]]:
    """How old each host's backup is. An old one is a problem, but the cluster serves: it doesn't make it unhealthy."""
    ages: dict[str, int] = {}
    problems = []
    for host, answers in heard.items():
        if found := answers.get("backups", {}).get(component.name):
            ages[host] = found["age_seconds"]
            problems += [f"{host}: {problem}" for problem in found["problems"]]
    # Where they are kept by hosts that aren't the component's own, such as PostgreSQL's.
    for keepers in {role.only_with for role in component.roles if role.only_with}:
        up = groups.get(f"status_up_{keepers}", ())
        away = [host for host in groups.get(keepers, ()) if host not in up]
        problems += [f"{host} can't be reached: it takes no backups, and its backups are unavailable" for host in away]
    return ages, problems


def listed(name: str, hosts: Sequence[str]) -> str:
    """A member as the inventory has it. Consul knows a host by the first part of its name."""
    return next((host for host in hosts if name in (host, host.partition(".")[0])), name)


def cluster(hosts: Sequence[str], up: Sequence[str], said: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """A cluster's row, from the health check of one reachable member."""
    speaker = next((host for host in up if host in said), "")
    answer = said.get(speaker, {})
    info = answer.get("info", {})
    refusal = answer.get("refusal") or (
        "" if speaker else "the host returned no status" if up else "no host is reachable"
    )
    return {
        "healthy": bool(info.get("healthy")) and not refusal,
        "leaders": [listed(name, hosts) for name in info.get("masters") or [info.get("leader")] if name],
        "problems": list(info.get("problems") or []) or [refusal][: bool(refusal)],
        "versions": versions(info),
        "details": {speaker: answer["detail"]} if answer.get("detail") else {},
        **({"warnings": list(info["warnings_found"])} if info.get("warnings_found") else {}),
    }


def each(hosts: Sequence[str], up: Sequence[str], said: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Every host has been asked. One that doesn't answer is missing, also if the others do all the work meanwhile."""
    problems = []
    for host in hosts:
        if host not in up:
            problems.append(f"{host} can't be reached")
        elif host not in said:
            problems.append(f"{host} returned no status")
        elif said[host].get("refusal"):
            problems.append(f"{host}: {said[host]['refusal']}")
    return {
        "healthy": not problems,
        "leaders": [host for host in hosts if said.get(host, {}).get("leader")],
        "problems": problems,
        "versions": [],
        "details": {host: said[host]["detail"] for host in hosts if said.get(host, {}).get("detail")},
    }


def switched_off(component: Component, hosts: Sequence[str], heard: Heard) -> list[str]:
    """The hosts whose variables turn the component off. No group shows this."""
    if component.speaks != "each" or not component.roles[0].only_if:
        return []
    return [
        host
        for host in hosts
        if all(component.name not in heard.get(host, {}).get(key, ()) for key in ("expected", "said"))
    ]


def report(heard: Heard, groups: Groups) -> dict[str, dict[str, Any]]:
    """A row for each component that the inventory has: `heard` is what each host said, by component, and its backups' age."""
    rows = {}
    for component in table().components:
        hosts = members(component, groups)
        if not component.speaks or not groups.get(component.groups[0]):
            continue
        answering = set(members(component, groups, "status_up_"))
        up = [host for host in hosts if host in answering]
        said = {host: heard[host]["said"][component.name] for host in up if component.name in heard[host]["said"]}
        off = switched_off(component, hosts, heard)
        if off == hosts:
            continue
        ages, old = backups(component, groups, heard)
        checked = [host for host in hosts if host not in off]
        row = each(checked, up, said) if component.speaks == "each" else cluster(hosts, up, said)
        row["problems"] += [
            f"{host} was not checked, because {component.roles[0].only_if} is off for that host" for host in off
        ]
        rows[component.name] = {"hosts": hosts, "up": up, **row, "backup_age_seconds": ages}
        rows[component.name]["problems"] += old
    return rows
