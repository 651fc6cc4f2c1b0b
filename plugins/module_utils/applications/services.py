"""Builds the plan of one service that runs in the Swarm."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from typing import Any

from . import keys, mounts, swarm_options
from .report import Service, setting
from .routes import service_labels
from .stores import IMAGES, repository
from .volumes import Volumes

SWARM_NAME = re.compile(r"(?=.{1,63}$)[A-Za-z0-9]+([_-]+[A-Za-z0-9]+)*")
MODES = {"replicated": "replicated", "global": "global", "replicated-job": "job"}
ONE_OFF_NAME = re.compile(r"(^|[_.-])(init|migrat|seed|setup|bootstrap|import|create|pull)", re.IGNORECASE)
TOOL_IMAGES = ("busybox", "alpine", "bash", "curlimages/curl", "minio/mc", "amazon/aws-cli", "flyway/flyway")


def names(service: Service) -> list[str]:
    """The names under which Compose would let other containers reach the service."""
    found = [service.name, service.get("container_name"), service.get("hostname")]
    for network in service.get("networks", {}).values():
        found += (network or {}).get("aliases", [])
    for other in service.project["services"].values():
        links = [link.partition(":") for link in other.get("links", [])]
        found += [alias for name, _separator, alias in links if name == service.name]
    return [name for name in dict.fromkeys(found) if name and "{{" not in name]


def routed_ports(service: Service) -> list[int]:
    """A port that is published only on the loopback address gets no route unless the operator asks for one."""
    ports = []
    for port in service.get("ports", []):
        if port.get("protocol", "tcp") != "tcp":
            service.warn(f"offers port {port['target']}/{port['protocol']} only to the application's own services.")
        elif port.get("host_ip", "").startswith(("127.", "::1")) and service.name not in service.settings.get(
            "routes", {}
        ):
            service.warn(f"publishes port {port['target']} only on loopback, so it has no route. Add one in routes.")
        else:
            ports.append(int(port["target"]))
    return list(dict.fromkeys(ports))


def extra_hosts(service: Service, store_names: list[str], gateway: str) -> list[str]:
    entries = [f"{gateway} {name}" for name in store_names]
    given = service.get("extra_hosts", [])
    if isinstance(given, dict):  # the format of older versions of Compose
        given = [f"{name}={address}" for name, address in given.items()]
    for entry in given:
        name, address = re.split("[=:]", entry, maxsplit=1)
        address = address.strip("[]")
        if address == "host-gateway":
            service.warn(f"resolves {name} to its host, but the host accepts no connections from applications.")
        else:
            try:
                ipaddress.ip_address(address)
            except ValueError:
                service.reject("extra_hosts", f"{address} is not an IP address.", f"Fix the address of {name}.")
        if name in store_names:
            service.reject("extra_hosts", f"{name} is also the name of a store.", "Remove the entry.")
        entries.append(f"{address} {name}")
    return sorted(entries)


def check_identity(service: Service, name: str) -> None:
    if not SWARM_NAME.fullmatch(name):
        why = f"{name} is not a valid name for a Swarm service."
        service.problem("name", why, "Rename the service. Use at most 63 letters, digits, hyphens and underscores.")
    if not service.get("image") and not service.get("build"):
        image = setting(services={service.name: {"image": "..."}})
        exclude = setting(exclude=[service.name])
        service.problem("image", "The service has no image and no build.", f"Set {image}, or {exclude}.")
    for network, options in service.get("networks", {}).items():
        for option in sorted(set(options or {}) - {"aliases", "priority", "gw_priority"}):
            why = f"The platform does not support {option} in the network {network}."
            service.reject("networks", why, "Call the service by name.")


def check_one_off(service: Service) -> None:
    """Compose leaves a finished container stopped. The Swarm would repeat its import or migration endlessly."""
    signs_of_a_server = ("ports", "expose", "healthcheck.test", "deploy.mode", "deploy.replicas", "scale")
    if any(service.get(key) for key in signs_of_a_server):
        return
    if any(service.settings.get(key, {}).get(service.name) for key in ("routes", "scaling")):
        return
    if repository(service) in IMAGES and service.name not in service.settings.get("stores", {}):
        return  # stores.kind_of has reported this service
    restart = swarm_options.restart_condition(service)
    looks_like_a_job = ONE_OFF_NAME.search(service.name) or repository(service) in TOOL_IMAGES
    if restart in swarm_options.NOT_ALWAYS_RESTARTED or (not restart and looks_like_a_job):
        job, server = (
            setting(services={service.name: {"deploy": {"mode": mode}}}) for mode in ("replicated-job", "replicated")
        )
        service.problem(
            "restart",
            "The service may be meant to run once, but the Swarm would start it again whenever it exits.",
            f"Run it once with {job}, or keep it running with {server}.",
        )


def plan(
    service: Service,
    is_job: bool,
    network: Mapping[str, str],
    store_names: list[str],
    directories: mounts.Directories,
    volumes: Volumes,
) -> dict[str, Any]:
    """Everything but depends_on and restart_with."""
    application = service.report.application
    name = f"{application}_{service.name}"
    keys.check(service)
    check_identity(service, name)
    if service.get("deploy.mode", "replicated") not in MODES:
        service.reject("deploy.mode", "The platform does not support this mode.", f"Use one of {', '.join(MODES)}.")
    if service.get("deploy.endpoint_mode", "vip") not in ("vip", "dnsrr"):
        service.reject("deploy.endpoint_mode", "The endpoint mode is not valid.", "Use vip or dnsrr.")
    mode = "job" if is_job else MODES.get(service.get("deploy.mode"), "replicated")
    if mode != "job":
        check_one_off(service)
    scaling = service.settings.get("scaling", {}).get(service.name)
    singleton = (
        mode == "replicated" and scaling is None and service.get("deploy.replicas", service.get("scale")) is None
    )
    mounted = mounts.mounts(service, directories, volumes)
    if mode == "global" and mounted.pinned:
        service.warn("runs on every host, and each host has its own copy of the local volumes.")
        mounted.pinned = []
    swarm = {
        "name": name,
        "image": service.get("image", ""),
        **swarm_options.process(service),
        **swarm_options.privileges(service),
        **swarm_options.resources(service),
        **swarm_options.scheduling(service, mode, singleton, bool(mounted.pinned)),
        "healthcheck": swarm_options.healthcheck(service),
        "labels": {
            **swarm_options.labels(service, "deploy.labels"),
            "com.docker.stack.namespace": application,
            **({"sutazai.singleton": "true"} if singleton else {}),
        },
        "container_labels": swarm_options.labels(service, "labels"),
        "networks": [
            {"name": network["overlay"], "aliases": names(service)},
            {"name": network["bridge"], "aliases": []},
        ],
        "extra_hosts": extra_hosts(service, store_names, network["gateway"]),
        "endpoint_mode": "dnsrr",
        "ports": [],
        "mounts": mounted.swarm,
        "secrets": mounts.swarm_files(service, "secrets", directories),
        "configs": mounts.swarm_files(service, "configs", directories),
    }
    result = {
        "name": service.name,
        "consul_service": "",
        "route": "",
        "build": mounts.build(service, directories),
        "files": mounted.files,
        "pinned_volumes": mounted.pinned,
        "pull_policy": service.get("pull_policy", ""),
        "endpoint_mode": service.get("deploy.endpoint_mode", ""),
        "swarm": swarm,
    }
    route = service.settings.get("routes", {}).get(service.name)
    if mode == "job" and route:
        service.problem("ports", "A job cannot have a route.", "Remove it from routes.")
    try:
        labels = service_labels(
            application, service.name, [] if mode == "job" else routed_ports(service), route, scaling
        )
    except ValueError as error:
        service.problem("ports", str(error), "Fix the service's entry in routes or scaling.")
        return result
    if scaling and not swarm["limits"]["cpus"] and any(metric["type"] == "cpu" for metric in scaling["metrics"]):
        service.problem("cpus", "The metric cpu is a percentage of the CPU limit, which is not set.", "Set cpus.")
    swarm["labels"].update(labels.service)
    swarm["container_labels"].update(labels.container)
    swarm["ports"] = labels.ports
    if labels.route and not singleton and "update" in swarm:
        for policy in ("update", "rollback"):
            swarm[policy].setdefault("delay_seconds", labels.update_delay_seconds)
    return {**result, "consul_service": labels.consul_service, "route": labels.route}
