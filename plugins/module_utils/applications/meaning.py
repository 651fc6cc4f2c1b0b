"""Warns where an accepted Compose file behaves differently on the platform, or differently than its author expects."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

try:
    import yaml
except ImportError:  # only the controller reads these files, and it has PyYAML
    yaml = None  # type: ignore[assignment]  # never used without PyYAML

from ..common.problems import name_list
from . import own_name, services
from .mounts import DOCKER_SOCKETS, TIME_ZONE_FILE
from .report import Report, Service

DEFAULT_FILE = re.compile(r"(docker-)?compose\.ya?ml")
INSTALLS = re.compile(r"\b(pip3?|npm|yarn|pnpm|apt|apt-get|apk|uv|poetry) (-\S+ )*(install|ci|add|sync)\b")


def container_names(path: Path) -> dict[str, str]:
    """Compose's output does not show which file a key came from. The base loader accepts tags such as !reset."""
    try:
        documents = list(yaml.load_all(path.read_bytes(), getattr(yaml, "CBaseLoader", yaml.BaseLoader)))
    except yaml.YAMLError:  # Compose has accepted the file, for example with an anchor that is defined twice
        return {}
    return {
        name: keys["container_name"]
        for document in documents
        if isinstance(document, dict) and isinstance(document.get("services"), dict)
        for name, keys in document["services"].items()
        if isinstance(keys, dict) and keys.get("container_name", "") not in ("", "null")
    }


def check_files(files: list[Path], report: Report) -> None:
    if files and DEFAULT_FILE.fullmatch(files[0].name):
        for path in sorted(set(files[0].parent.glob("*compose.override.y*ml")) - set(files)):
            report.warnings.append(
                f"The platform reads only {name_list(each.name for each in files)}, but a plain docker compose also "
                f"reads {path.name}. To use that file, add it to compose_file."
            )
    earlier: dict[str, str] = {}
    for path in files if len(files) > 1 else ():
        found = container_names(path)
        if merged := sorted(name for name in found if earlier.get(name, found[name]) != found[name]):
            report.warnings.append(
                f"{path.name} repeats {', '.join(merged)} with another container_name, and Compose merges services of "
                f"the same name. To run both containers, rename the service in {path.name}."
            )
        earlier.update(found)


def check_ports(service: Service, planned: Mapping[str, Any]) -> None:
    ports = {str(each["target"]) for each in service.get("ports", []) if each.get("protocol", "tcp") == "tcp"}
    routed = {str(each["target"]) for each in planned["swarm"]["ports"]}
    if ports and routed - ports - {str(each).partition("/")[0] for each in service.get("expose", [])}:
        service.warn(f"has a route to port {min(routed)}, which is not among its ports. Check its entry in routes.")
    elif routed and ports - routed:
        service.warn("has several ports, but only one has a route. Only the application's services reach the others.")
    if planned["swarm"]["mode"] == "job" or not own_name.has_health_check(service):
        return
    host = own_name.as_host(["localhost", "127.0.0.1", own_name.ADDRESS, *services.names(service)])
    checked = set(re.findall(rf"""{host}(?::|["'],\s*| )(\d+)\b""", " ".join(service.get("healthcheck.test"))))
    offered = ports | routed | {str(each).partition("/")[0] for each in service.get("expose", [])}
    if checked and offered and not checked & offered:
        service.warn(
            f"has a health check on port {name_list(sorted(checked))}, which is not among its ports. Unlike Compose, "
            "Swarm restarts an unhealthy container. Fix the check, or add the port to expose if it is correct."
        )


def check_mounts(service: Service, planned: Mapping[str, Any], deployed: set[str]) -> None:
    on_host = {each["source"] for each in planned["swarm"]["mounts"] if each["type"] == "bind"} - {TIME_ZONE_FILE}
    if on_host & set(DOCKER_SOCKETS):
        service.warn("sees only its own host's containers through the Docker socket, and not by container_name.")
    elif on_host and planned["swarm"]["mode"] != "global":
        service.warn("sees the paths of whichever host runs it. If it monitors hosts, set deploy.mode to global.")
    own = {each.get("source") for each in service.get("volumes", []) if each["type"] == "volume"} - {None}
    for name, other in service.project["services"].items():
        if name not in deployed:
            for volume in sorted(own & {each.get("source") for each in other.get("volumes", [])}):
                service.warn(f"finds no files of {name} in the volume {volume}, because that container does not run.")
    for volume in sorted(own):
        default = f"{service.report.application}_{volume}"
        if (service.project.get("volumes", {}).get(volume) or {}).get("name", default) != default:
            service.warn(f"does not share the volume {volume} with other applications, although it has a fixed name.")


def check_service(service: Service, planned: Mapping[str, Any], deployed: set[str]) -> None:
    check_ports(service, planned)
    check_mounts(service, planned, deployed)
    for name in sorted(set(service.get("depends_on", {})) & set(service.settings.get("exclude", []))):
        service.warn(f"depends on {name}, which is excluded.")
    if service.get("deploy.restart_policy.max_attempts") or ":" in service.get("restart", ""):
        service.warn("limits its restarts, which has no effect.")
    egress = service.settings.get("egress")
    if not egress and INSTALLS.search(" ".join([*service.get("entrypoint", []), *service.get("command", [])])):
        service.warn("installs packages at its start, but outbound connections are blocked. Add a rule to egress.")
    networks = {name: service.project.get("networks", {}).get(name) or {} for name in service.get("networks", {})}
    for name, network in networks.items():
        if network.get("external"):
            service.warn(
                f"reaches only this application in the external network {name}. List all its files in compose_file."
            )
    if egress and networks and all(network.get("internal") for network in networks.values()):
        service.warn("has only internal networks, but the rules in egress apply to all services.")
