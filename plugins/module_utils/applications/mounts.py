"""Turns a service's volumes, secrets, configs and build context into what the Swarm hosts need."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .report import Service, setting

DOCKER_SOCKETS = ("/var/run/docker.sock", "/run/docker.sock")
TIME_ZONE_FILE = "/etc/localtime"
SHARED_FILE_SYSTEMS = ("nfs", "nfs4", "cifs")
# Matches data/x and app_data, but not data-pipeline.
DATA_NAME = re.compile(
    r"(^|[/_.-])((pg)?data(base)?s?|db|sqlite3?|logs?|storage|cache|uploads?|outputs?|backups?|state|shared|"
    r"workspaces?|volumes?|models|results|reports|tmp)($|/)",
    re.IGNORECASE,
)
# The Swarm's limit for a secret. Docker 20.10 has the same limit for a config.
FILE_LIMIT_BYTES = 500 * 1024
UNITS = {"": 1, "k": 2**10, "m": 2**20, "g": 2**30}


@dataclass(frozen=True)
class Directories:
    """Directories on the controller."""

    project: Path
    inventory: Path
    state: Path | None


@dataclass
class Mounts:
    swarm: list[dict[str, Any]] = field(default_factory=list)
    files: list[dict[str, str]] = field(default_factory=list)
    pinned: list[str] = field(default_factory=list)


def inside(path: str | Path, parents: Iterable[str | Path]) -> bool:
    return any(Path(os.path.normpath(path)).is_relative_to(parent) for parent in parents)


def may_leave_controller(service: Service, key: str, source: str, directories: Directories) -> bool:
    """A Compose file must not copy the inventory's secrets or arbitrary files of the controller into a container."""
    real = os.path.realpath(source)
    inventory = os.path.realpath(directories.inventory)
    private = [os.path.join(inventory, name) for name in ("group_vars", "host_vars")]
    private += [os.path.realpath(directories.state)] if directories.state else []
    if inside(real, private) or any(inside(each, [real]) for each in private):
        service.reject(
            key,
            f"{source} holds the inventory's variables or the platform's keys.",
            "Move the application's files into a directory of their own.",
        )
        return False
    allowed = [directories.project, inventory, *service.settings.get("allow", {}).get("controller_paths", [])]
    if not inside(real, [os.path.realpath(each) for each in allowed]):
        service.reject(
            key,
            f"{real} is outside the application's directory.",
            f"Allow copies from the controller with {setting(allow={'controller_paths': [real]})}.",
        )
        return False
    return True


def looks_like_data(source: str, target: str, project: Path) -> bool:
    if os.path.isdir(source):
        if not any(not name.startswith(".git") and name != ".keep" for name in os.listdir(source)):
            return True
        names = (os.path.relpath(source, project), os.path.basename(target))
        return target.startswith("/var/lib/") or any(DATA_NAME.search(name) for name in names)
    return source.endswith((".db", ".sqlite", ".sqlite3", ".log")) or os.path.getsize(source) == 0


def as_volume(service: Service, path: str, target: str) -> str:
    """The override that replaces a bind mount. Mounts of the same path get the same volume."""
    name = re.sub(r"[^a-z0-9]+", "-", f"{path}-volume".lower()).strip("-")
    return setting(services={service.name: {"volumes": [f"{name}:{target}"]}}, volumes={name: {}})


def check_host_path(service: Service, key: str, path: str, alternative: str = "") -> None:
    if any(inside(socket, [path]) for socket in DOCKER_SOCKETS) and not service.allowed("docker_socket"):
        consent = setting(allow={"docker_socket": [service.name]})
        service.reject(key, "The Docker socket gives full control of the host.", f"Allow it with {consent}.")
    if path not in DOCKER_SOCKETS and not inside(path, service.settings.get("allow", {}).get("host_paths", [])):
        remedy = (
            f"Create the path on each host, and allow it with {setting(allow={'host_paths': [path]})}.{alternative}"
        )
        service.reject(key, f"{path} is a path on the host, outside the application's directory.", remedy)


def bind(service: Service, mount: Mapping[str, Any], directories: Directories, result: Mounts) -> None:
    source, target, read_only = os.path.normpath(mount["source"]), mount["target"], bool(mount.get("read_only"))
    key, allow = f"volumes:{target}", service.settings.get("allow", {})
    on_host = {"type": "bind", "source": source, "target": target, "read_only": read_only}
    if source.endswith("/~") or "/~/" in source:  # without HOME, Compose treats ~ as a relative path
        service.reject(
            key,
            "The mount is in a home directory.",
            f"Use a full path, or {as_volume(service, source.partition('/~')[2], target)}.",
        )
        return
    if mount.get("bind", {}).get("propagation", "rprivate") != "rprivate":
        service.reject(key, "The platform does not support mount propagation.", "Remove the option from the mount.")
    if not inside(source, [directories.project, directories.inventory, *allow.get("controller_paths", [])]):
        copy = " To copy it from the controller instead, list it in allow.controller_paths."
        if (source, read_only) != (TIME_ZONE_FILE, True):
            check_host_path(service, key, source, copy)
        if not read_only and source not in DOCKER_SOCKETS:
            service.warn(f"can write to {source} of its host. That data does not follow it to another host.")
        result.swarm.append(on_host)
        return
    if not may_leave_controller(service, key, source, directories):
        return
    volume = as_volume(service, os.path.relpath(source, directories.project), target)
    if not os.path.exists(source):
        service.reject(key, f"{source} does not exist.", f"Create it, or mount an empty named volume with {volume}.")
    elif not read_only and looks_like_data(source, target, directories.project):
        remedy = f"Mount a named volume, which starts empty, with {volume}. If the service only reads, add :ro."
        if not os.path.isdir(source):
            relative = os.path.join(".", os.path.relpath(source, directories.project))
            confirmed = setting(services={service.name: {"volumes": [f"{relative}:{target}:ro"]}})
            remedy = f"If the service only reads, set {confirmed}. Otherwise, keep the file in a named volume."
        service.reject(key, f"{source} seems to hold data, but the hosts get read-only copies.", remedy)
    else:
        if not read_only:
            service.warn(f"gets a read-only copy of its bind mount at {target}. Add :ro to the mount to confirm this.")
        result.files.append({"source": source, "target": target})


def volume(service: Service, mount: Mapping[str, Any], result: Mounts) -> None:
    target, name = mount["target"], mount.get("source", "")
    key = f"volumes:{target}"
    options = {"type": "volume", "source": "", "target": target, "read_only": bool(mount.get("read_only"))}
    for option in sorted(set(mount.get("volume", {})) - {"labels"}):
        service.reject(key, f"The platform does not support the volume option {option}.", "Remove the option.")
    if not name:
        service.warn(f"has an anonymous volume at {target}, which is empty again in each new container.")
        result.swarm.append(options)
        return
    if name not in service.project.get("volumes", {}):
        service.problem(key, f"The volume {name} is not declared.", f"Declare it with {setting(volumes={name: {}})}.")
        return
    declared = service.project["volumes"][name] or {}
    driver_options = {option: str(value) for option, value in declared.get("driver_opts", {}).items()}
    options["source"] = f"{service.report.application}_{name}"
    kind, device = driver_options.get("type"), driver_options.get("device", "")
    is_local = kind not in (*SHARED_FILE_SYSTEMS, "tmpfs") or "bind" in driver_options.get("o", "")
    if declared.get("external"):
        own = setting(volumes={name: {"external": False}})
        service.reject(key, f"The volume {name} is external.", f"Give the application an empty volume with {own}.")
    elif declared.get("driver", "local") != "local":
        service.reject(key, f"The volume {name} needs a volume plugin.", "Use the driver local, with NFS if needed.")
    elif driver_options and is_local:
        check_host_path(service, key, os.path.normpath(device or "/"))
    if driver_options:
        options.update(driver="local", driver_options=driver_options)
    if is_local and options["source"] not in result.pinned:
        result.pinned.append(options["source"])
    result.swarm.append(options)


def tmpfs(service: Service, text: str) -> dict[str, Any]:
    target, _separator, options = text.partition(":")
    size = 0
    for option in filter(None, options.split(",")):
        if match := re.fullmatch(r"size=(\d+)([kmg]?)b?", option.lower()):
            size = int(match[1]) * UNITS[match[2]]
        elif option not in ("rw", "noexec", "nosuid", "nodev", "mode=1777"):
            service.reject("tmpfs", f"The platform does not support the tmpfs option {option}.", "Remove the option.")
    return {"type": "tmpfs", "target": target, "size_bytes": size}


def mounts(service: Service, directories: Directories) -> Mounts:
    result = Mounts()
    for mount in service.get("volumes", []):
        if mount["type"] == "bind":
            bind(service, mount, directories, result)
        elif mount["type"] == "volume":
            volume(service, mount, result)
        elif mount["type"] == "tmpfs" and set(mount.get("tmpfs", {})) <= {"size"}:
            result.swarm.append(tmpfs(service, f"{mount['target']}:size={mount.get('tmpfs', {}).get('size', 0)}"))
        else:
            service.reject(f"volumes:{mount['target']}", f"The platform does not support this {mount['type']} mount.")
    result.swarm += [tmpfs(service, each) for each in service.get("tmpfs", [])]
    if size := service.get("shm_size"):
        result.swarm.append(tmpfs(service, f"/dev/shm:size={size}"))  # noqa: S108 - a path in the container
    if service.get("use_api_socket"):
        if not service.allowed("docker_socket"):
            consent = setting(allow={"docker_socket": [service.name]})
            why = "The Docker socket gives full control of the host."
            service.reject("use_api_socket", why, f"Allow it with {consent}.")
        if all(each["target"] != DOCKER_SOCKETS[0] for each in result.swarm):
            result.swarm.append({"type": "bind", "source": DOCKER_SOCKETS[0], "target": DOCKER_SOCKETS[0]})
    return result


def content(service: Service, kind: str, name: str, directories: Directories) -> str:
    declared = service.project.get(kind, {}).get(name) or {}
    text, path = declared.get("content", ""), declared.get("file")
    remedy = "Provide it as a text file."
    if variable := declared.get("environment"):
        remedy = f"Set {setting(variables={variable: '...'})}."
    elif kind == "secrets":
        remedy = f"Set its content with {setting(secrets={name: '...'})}, or provide it as a text file."
    if path:
        if not may_leave_controller(service, kind, path, directories):
            return ""
        try:
            text = Path(path).read_bytes().decode()
        except (OSError, UnicodeDecodeError) as error:
            reason = error.strerror if isinstance(error, OSError) else "It is not UTF-8 text"
            service.reject(kind, f"Cannot read {path}. {reason}.", remedy)
            return ""
    if not 0 < len(text.encode()) < FILE_LIMIT_BYTES:
        service.reject(kind, f"{name} is not declared, external, empty or larger than 500 KiB.", remedy)
    return str(text)


def swarm_files(service: Service, kind: str, directories: Directories) -> list[dict[str, Any]]:
    """The options `secrets` or `configs`. The names are short, because the Swarm limits their length."""
    files = []
    for number, each in enumerate(service.get(kind, []), 1):
        owner, mode = {key: str(each.get(key, 0)) for key in ("uid", "gid")}, each.get("mode", "0444")
        if not all(value.isdecimal() for value in owner.values()):
            service.problem(kind, f"The owner of {each['source']} is not a number.", "Use a numeric uid and gid.")
            continue
        files.append(
            {
                "name": f"{kind[0]}{number}",
                "content": content(service, kind, each["source"], directories),
                "target": each.get("target", each["source"]),
                "mode": f"{mode:04o}" if isinstance(mode, int) else mode,
                **{key: int(value) for key, value in owner.items()},
            }
        )
    return files


def build(service: Service, directories: Directories) -> dict[str, Any] | None:
    if not (given := service.get("build")):
        return None
    result = {"dockerfile": "Dockerfile", "dockerfile_inline": "", "target": ""}
    result.update({key: given[key] for key in (*result, "context") if key in given})
    context, remedy = given.get("context", ""), "Provide it on the controller, or name an image."
    dockerfile = os.path.join(context, result["dockerfile"])
    if not os.path.isabs(context):
        service.reject("build", "The build context is not a local directory.", remedy)
    elif not os.path.isdir(context):
        service.reject("build", f"The build context {context} is not a directory.", remedy)
    elif not result["dockerfile_inline"] and not os.path.isfile(dockerfile):
        service.reject("build", f"{dockerfile} is not a file.", remedy)
    else:
        may_leave_controller(service, "build", context, directories)
    return {**result, "args": {name: value for name, value in given.get("args", {}).items() if value is not None}}
