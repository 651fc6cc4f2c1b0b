"""Rules about the variable `applications`. The action plugin builds the plan, because that runs Docker Compose."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from ..applications.plan import DEFAULT_SUBNET
from ..applications.report import setting
from ..applications.settings import as_list
from ..applications.stores import GROUPS
from ..common import limits
from ..common.keys import is_key
from ..common.problems import Problem, name_list
from ..redis.applications import server_options
from .model import Host, Inventory
from .variables import number

KEY, SUBNET = "platform_applications_key", "platform_applications_subnet"
SERVING_GROUPS = ("agents", "swarm_managers", "gateways", "load_balancers", "monitoring", "volumes", *GROUPS.values())
MAXIMUM = "swarm.autoscaler.maximum"
DOCKER_NETWORKS = ("172.17.0.0/16", "172.18.0.0/16")


def serves_applications(host: Host) -> bool:
    return any(group in SERVING_GROUPS for group in host.groups)


def source(inventory: Inventory) -> Host | None:
    """The host from whose variables the plan is built."""
    return next((host for host in inventory.hosts.values() if host.applications), None)


def plan(inventory: Inventory) -> list[Problem]:
    return inventory.application_problems + [
        Problem(warning, f"application {application['name']}", "See docs/lookup/compose.md.", warning=True)
        for application in inventory.applications
        for warning in application["warnings"]
    ]


def same_everywhere(inventory: Inventory) -> list[Problem]:
    """Each host builds the plan from its own variables, so a difference would give it other networks or passwords."""
    if not (first := source(inventory)):
        return []

    def values(host: Host) -> dict[str, Any]:
        return {"applications": host.applications, KEY: host.get(KEY), SUBNET: host.get(SUBNET)}

    return [
        Problem(
            f"{name} differs from its value on {first.name}.",
            host.where(name),
            "Set it in group_vars/all.",
            (host.name,),
        )
        for host in filter(serves_applications, inventory.hosts.values())
        for name, value in values(host).items()
        if name not in host.failed and value != values(first)[name]
    ]


def key(inventory: Inventory) -> list[Problem]:
    if not (host := source(inventory)) or (value := host.get(KEY)) is None or is_key(value):
        return []
    what = f"{KEY} is not a string of at least 32 ASCII characters without spaces."
    return [Problem(what, host.where(KEY), "Generate a key with openssl rand -hex 32.")]


def other_networks(host: Host) -> Iterator[tuple[str, Any]]:
    yield "platform_subnet", host.get("platform_subnet")
    yield "platform_address", host.address
    yield from (("Docker's own networks", network) for network in DOCKER_NETWORKS)
    for name in ("docker_address_pools", "swarm_address_pools"):
        pools = host.get(name)
        for pool in pools if isinstance(pools, list) else []:
            yield name, pool.get("base") if isinstance(pool, dict) else pool


def overlap(one: Any, other: Any) -> bool:
    try:
        return ipaddress.IPv4Network(str(one)).overlaps(ipaddress.IPv4Network(str(other), strict=False))
    except ValueError:  # other rules report invalid networks
        return False


def subnet(inventory: Inventory) -> list[Problem]:
    if not (first := source(inventory)):
        return []
    own = first.get(SUBNET) or DEFAULT_SUBNET
    return [
        Problem(
            f"The applications' subnet {own} overlaps {name}.",
            host.where(SUBNET),
            f"Set {SUBNET} to an unused /15, such as 10.252.0.0/15.",
            (host.name,),
        )
        for host in inventory.hosts.values()
        for name, network in other_networks(host)
        if overlap(own, network)
    ]


def above_limits(inventory: Inventory) -> list[Problem]:
    """Returns the problems with limits. Each task, and each host that runs a task, needs an address of the network."""
    problems = [each for each in inventory.application_problems if each.remedy == limits.REMEDY]
    hosts = len(inventory.groups.get("agents", []))
    for application in inventory.applications:
        tasks = sum(
            hosts if swarm["mode"] == "global" else max(swarm["replicas"], int(swarm["labels"].get(MAXIMUM, 0)))
            for swarm in (service["swarm"] for service in application["services"])
        )
        if (needed := tasks + min(tasks, hosts)) > limits.ADDRESSES:
            what = f"Up to {tasks} tasks and their hosts need {needed} addresses, but the limit is {limits.ADDRESSES}."
            where = name_list([application["name"], *as_list(application["settings"].get("compose_file", []))])
            problems.append(Problem(what, f"application {where}", "Lower the replicas, or split the application."))
    origin = first.where("applications") if (first := source(inventory)) else ""
    return [replace(each, where=f"{each.where}, {origin}") for each in problems]


def neo4j_login(inventory: Inventory) -> list[Problem]:
    """The proxy passes a client's login to the platform's Neo4j unchanged."""
    return [
        Problem(
            "The login in NEO4J_AUTH is not the user neo4j with the platform's neo4j_password.",
            f"application {application['name']}, service {store['names'][0]}, key environment",
            "Give NEO4J_AUTH and the clients that password through variables, or run the container with "
            f"{setting(stores={store['names'][0]: 'none'})}.",
        )
        for application in inventory.applications
        if (store := application["stores"].get("neo4j"))
        for host in inventory.members("neo4j")[:1]
        if (store["client_user"], store["client_password"]) != ("neo4j", str(host.get("neo4j_password")))
    ]


def models(inventory: Inventory) -> list[Problem]:
    """Any model host may get a request, and applications cannot download models."""
    problems = []
    for host in inventory.members("ollama"):
        if not isinstance(entries := host.get("ollama_models"), list):
            continue  # other rules report this
        offered = [str(each.get("name")).removesuffix(":latest") for each in entries if isinstance(each, dict)]
        problems += [
            Problem(
                f"models names {name}, which is not in ollama_models.",
                f"application {application['name']}",
                f"Add the model to ollama_models, or use one of {name_list(offered)}.",
                (host.name,),
            )
            for application in inventory.applications
            if application["state"] == "present"
            for name in application["settings"].get("models", {}).values()
            if name.removesuffix(":latest") not in offered
        ]
    return problems


def connections(inventory: Inventory) -> list[Problem]:
    name, reserved = "application_postgresql_max_connections", "application_postgresql_reserved_connections"
    return [
        Problem(
            f"The applications and {reserved} need {wanted:g} connections, but PostgreSQL accepts only {allowed:g}.",
            host.where(name),
            f"Lower {name}, or raise patroni_max_connections.",
            (host.name,),
            warning=True,
        )
        for member in inventory.members("postgresql")[:1]
        if (allowed := number(member, "patroni_max_connections", default=0))
        for host in inventory.hosts.values()
        if "application_postgresql" in host.roles
        and (wanted := sum(number(host, each, default=0) or 0 for each in (name, reserved))) > allowed
    ]


def redis_options(inventory: Inventory) -> list[Problem]:
    problems = []
    for application in inventory.applications:
        if application["state"] != "absent" and (store := application["stores"].get("redis")):
            try:
                server_options(store, application["settings"].get("redis") or {}, maxmemory_bytes=2**28)
            except ValueError as error:
                problems.append(Problem(str(error), f"application {application['name']}", ""))
    return problems


RULES = (plan, same_everywhere, key, subnet, neo4j_login, models, connections, redis_options)
