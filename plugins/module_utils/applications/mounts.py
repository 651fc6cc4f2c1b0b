"""Turns a service's volumes, secrets, configs and build context into what the Swarm hosts need."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common.problems import name_list
from .report import Service, setting
from .volumes import EXTERNAL_TYPES, Volumes, inside, is_folder, looks_like_data

DOCKER_SOCKETS = ("/var/run/docker.sock", "/run/docker.sock")
TIME_ZONE_FILE = "/etc/localtime"
# The Swarm's limit for a secret. Docker 20.10 has the same limit for a config.
FILE_LIMIT_BYTES = 500 * 1024
BIND_TYPES = ("none", "bind", "local", "volume")
#: Other types, such as overlay, have further options that name host paths.
MOUNT_TYPES = (*BIND_TYPES, *EXTERNAL_TYPES, "ext4", "xfs", "btrfs")
DEVICE_OPTIONS = ("device", "logdev", "rtdev", "journal_path", "journal_dev")
# Swarm expands templates after this check, and these links in /proc and /dev lead to any path of the host.
INDIRECT_PATH = re.compile(r"\{\{|/\.\.(/|$)|^/proc/.+/(root|cwd|exe|fd|map_files)(/|$)|^/dev/fd(/|$)")
UNITS = {"": 1, "k": 2**10, "m": 2**20, "g": 2**30}


@dataclass(frozen=True)
class Directories:
    """Directories on the controller."""

    project: Path
    inventory: Path
    state: Path | None
    allowed: list[Path]

    @property
    def copyable(self) -> list[Path]:
        return [self.project, self.inventory, *self.allowed]


@dataclass
class Mounts:
    swarm: list[dict[str, Any]] = field(default_factory=list)
    files: list[dict[str, str]] = field(default_factory=list)
    pinned: list[str] = field(default_factory=list)


def portable(path: str, inventory: Path) -> str:
    """A path next to the inventory becomes relative, so that it is also valid in another operator's clone."""
    relative = os.path.relpath(path, inventory.parent)
    return relative if inside(path, [inventory.parent]) and not os.path.exists(inventory / relative) else path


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
    if not inside(real, [os.path.realpath(each) for each in directories.copyable]):
        consent = setting(allow={"controller_paths": [portable(real, directories.inventory)]})
        service.reject(
            key,
            f"{real} is outside the application's directory.",
            f"Allow copies from the controller with {consent}.",
        )
        return False
    return True


def as_volume(source: str, volumes: Volumes) -> str:
    """The override that replaces all bind mounts of a folder with one named volume."""

    def name_of(folder: str) -> str:
        return re.sub(r"[^a-z0-9]+", "-", f"{os.path.relpath(folder, volumes.project)}-volume".lower()).strip("-")

    name = name_of(source)
    namesakes = sorted({other for _service, other, _mount in volumes.binds if name_of(other) == name})
    name += f"-{namesakes.index(source) + 1}" if len(namesakes) > 1 else ""
    services: dict[str, Any] = {}
    for service, other, mount in volumes.binds:
        if other == source:
            text = f"{name}:{mount['target']}{':ro' if mount.get('read_only') else ''}"
            services.setdefault(service, {"volumes": []})["volumes"].append(text)
    return setting(services=services, volumes={name: {}})


def folder_remedy(source: str, volumes: Volumes) -> str:
    nested = name_list(
        f"{mount['target']} of {service}"
        for service, other, mount in volumes.binds
        if other != source and (inside(other, [source]) or (inside(source, [other]) and other != "/"))
    )
    named = f"Mount a named volume, which starts empty, with {as_volume(source, volumes)}."
    if not volumes.is_data_folder(source):
        return named + (f" That separates the folder from {nested}." if nested else "")
    replicated = f"the folder with {setting(replicate_volumes=True)}."
    if nested:
        return f"Replicate {replicated} A named volume would separate it from {nested}."
    return f"{named} Or replicate {replicated}"


def data_in_copy(service: Service, source: str, mount: Mapping[str, Any], volumes: Volumes) -> list[dict[str, Any]]:
    """Mounts the live data folders over their stale versions in the copy of a parent folder."""
    outer = Path(mount["target"])
    targets = [each["target"] for each in service.get("volumes", [])]
    targets += [each.partition(":")[0] for each in service.get("tmpfs", [])]
    covered = [target for target in targets if outer in Path(target).parents]
    return [
        volumes.mount_folder(service, folder, {**mount, "target": target})
        for folder in volumes.folders
        if inside(folder, [source]) and not inside(target := str(outer / os.path.relpath(folder, source)), covered)
    ]


def check_host_path(service: Service, key: str, path: str, alternative: str = "") -> None:
    if INDIRECT_PATH.search(path):
        service.reject(key, f"{path} can lead to any path on the host.", "Use the path itself, without a template.")
        return
    path = os.path.normpath(re.sub("^/+", "/", path))
    if any(inside(socket, [path]) for socket in DOCKER_SOCKETS) and not service.allowed("docker_socket"):
        consent = setting(allow={"docker_socket": [service.name]})
        service.reject(key, "The Docker socket gives full control of the host.", f"Allow it with {consent}.")
    if path not in DOCKER_SOCKETS and not inside(path, service.settings.get("allow", {}).get("host_paths", [])):
        remedy = (
            f"Create the path on each host, and allow it with {setting(allow={'host_paths': [path]})}.{alternative}"
        )
        if path == "/etc/timezone":
            remedy = "Debian 13 has no such file. Set the variable TZ instead."
        service.reject(key, f"{path} is a path on the host, outside the application's directory.", remedy)


def check_driver_options(service: Service, key: str, given: Mapping[str, str], storage: str) -> None:
    """Rejects what changes the kind of mount or reaches a host path without consent. Prints no value from o."""
    kind, text = given.get("type", ""), given.get("o", "")
    faults = dict.fromkeys(set(given) - {"type", "device", "o", "size"}, "is unknown. Remove it")
    if kind not in MOUNT_TYPES and (kind or not {"bind", "rbind"} & set(text.split(","))):
        faults["type"] = f"is not supported. Use one of {', '.join(MOUNT_TYPES)}"
    allowed = service.settings.get("allow", {}).get("host_paths", [])
    # Docker takes its flags from between any commas, even in a quoted value or a password.
    for name, _, value in (each.lstrip().partition("=") for each in text.split(",")):
        if name in ("remount", "move") or (name in ("bind", "rbind") and kind not in ("", *BIND_TYPES)):
            faults[name] = "changes the kind of mount. Remove it"
        elif name in DEVICE_OPTIONS and (INDIRECT_PATH.search(value) or not inside(value, allowed)):
            faults[name] = "names a device of the host. Use the device's path, and list it in allow.host_paths"
    if template := next((each for each in re.findall(r'(?:"[^"]*"|,,|[^,])+', text) if "{{" in each), ""):
        faults[found[1] if (found := re.match(r"\s*(\w+)=", template)) else "o"] = "has a template. Remove the template"
    for name, fault in sorted(faults.items()):
        why, remedy = fault.split(". ")
        service.reject(key, f"The option {name} in the volume's driver_opts {why}.", f"{remedy}.")
    if not faults and storage == "local":
        check_host_path(service, key, given.get("device") or "/")


def bind(
    service: Service, mount: Mapping[str, Any], directories: Directories, volumes: Volumes, result: Mounts
) -> None:
    source, target, read_only = os.path.normpath(mount["source"]), mount["target"], bool(mount.get("read_only"))
    key = f"volumes:{target}"
    on_host = {"type": "bind", "source": source, "target": target, "read_only": read_only}
    if source.endswith("/~") or "/~/" in source:  # without HOME, Compose treats ~ as a relative path
        service.reject(
            key,
            "The mount is in a home directory.",
            f"Use a full path, or {as_volume(source, volumes)}.",
        )
        return
    if mount.get("bind", {}).get("propagation", "rprivate") != "rprivate":
        service.reject(key, "The platform does not support mount propagation.", "Remove the option from the mount.")
    if not inside(source, directories.copyable):
        copy = " To copy it from the controller instead, list it in allow.controller_paths."
        if (source, read_only) != (TIME_ZONE_FILE, True):
            check_host_path(service, key, source, copy)
        if not read_only and source not in DOCKER_SOCKETS:
            service.warn(f"can write to {source} of its host. That data does not follow it to another host.")
        result.swarm.append(on_host)
        return
    if not may_leave_controller(service, key, source, directories):
        return
    if volumes.replicate and volumes.is_data_folder(source):
        result.swarm.append(volumes.mount_folder(service, source, mount))
    elif volumes.replicate and source in volumes.databases and is_folder(source):
        why = f"{source} seems to hold the database files of {volumes.databases[source]}, which need a local volume."
        service.reject(key, why, f"{folder_remedy(source, volumes)} If the service only reads, add :ro.")
    elif not os.path.exists(source):
        remedy = f"{folder_remedy(source, volumes)} Or create the folder." if is_folder(source) else "Create the file."
        service.reject(key, f"{source} does not exist.", remedy)
    elif not read_only and looks_like_data(source, target, directories.project):
        remedy = f"{folder_remedy(source, volumes)} If the service only reads, add :ro."
        if not os.path.isdir(source):
            relative = os.path.join(".", os.path.relpath(source, directories.project))
            confirmed = setting(services={service.name: {"volumes": [f"{relative}:{target}:ro"]}})
            remedy = f"If the service only reads, set {confirmed}. Otherwise, keep the file in a named volume."
        service.reject(key, f"{source} seems to hold data, but the hosts get read-only copies.", remedy)
    else:
        if not read_only:
            service.warn(f"gets a read-only copy of its bind mount at {target}. Add :ro to the mount to confirm this.")
        result.files.append({"source": source, "target": target})
        if volumes.replicate:
            result.swarm += data_in_copy(service, source, mount, volumes)
            if inside(source, volumes.folders):
                service.warn(f"gets the controller's version of {target}, not the one in the replicated folder.")


def volume(service: Service, mount: Mapping[str, Any], volumes: Volumes, result: Mounts) -> None:
    target, name = mount["target"], mount.get("source", "")
    key = f"volumes:{target}"
    options = {"type": "volume", "source": "", "target": target, "read_only": bool(mount.get("read_only"))}
    declared = service.project.get("volumes", {}).get(name) or {}
    driver_options = {option: str(value) for option, value in declared.get("driver_opts", {}).items()}
    storage = volumes.storage(name, driver_options) if name else "local"
    for option in sorted(set(mount.get("volume", {})) - {"labels", "nocopy"}):
        if (option, storage) != ("subpath", "replicated"):
            remedy = "Remove the option."
            if option == "subpath" and name and name not in volumes.kept:
                remedy = f"Set {setting(replicate_volumes=True)}, because only replicated volumes have this option."
            service.problem(key, f"This volume does not support the option {option}.", remedy)
    if mount.get("volume", {}).get("nocopy"):
        options["no_copy"] = True
    if not name:
        service.warn(f"has an anonymous volume at {target}, which is empty again in each new container.")
        result.swarm.append(options)
        return
    if name not in service.project.get("volumes", {}):
        service.problem(key, f"The volume {name} is not declared.", f"Declare it with {setting(volumes={name: {}})}.")
        return
    if volumes.replicate and name.startswith("."):
        service.problem(key, f"The name of the volume {name} starts with a dot.", "Rename the volume.")
    if declared.get("external"):
        own = setting(volumes={name: {"external": False}})
        service.reject(key, f"The volume {name} is external.", f"Give the application an empty volume with {own}.")
    elif declared.get("driver", "local") != "local":
        service.reject(key, f"The volume {name} needs a volume plugin.", "Use the driver local, with NFS if needed.")
    elif driver_options:
        check_driver_options(service, key, driver_options, storage)
    if storage == "replicated":
        result.swarm.append(volumes.mount(service, name, mount))
        return
    options["source"] = volumes.use(service, name, storage)["docker_name"]
    if driver_options:
        options.update(driver="local", driver_options=driver_options)
    if storage == "local" and options["source"] not in result.pinned:
        result.pinned.append(options["source"])
    result.swarm.append(options)


def tmpfs(service: Service, text: str) -> dict[str, Any]:
    target, _separator, options = text.partition(":")
    size = 0
    for option in filter(None, options.split(",")):
        if match := re.fullmatch(r"size=(\d+)([kmg]?)b?", option.lower()):
            size = int(match[1]) * UNITS[match[2]]
        elif option not in ("rw", "noexec", "nosuid", "nodev", "mode=1777", "mode=01777"):
            service.reject("tmpfs", f"The platform does not support the tmpfs option {option}.", "Remove the option.")
    return {"type": "tmpfs", "target": target, "size_bytes": size}


def mounts(service: Service, directories: Directories, volumes: Volumes) -> Mounts:
    result = Mounts()
    for mount in service.get("volumes", []):
        if mount["type"] == "bind":
            bind(service, mount, directories, volumes, result)
        elif mount["type"] == "volume":
            volume(service, mount, volumes, result)
        elif mount["type"] == "tmpfs" and mount.get("tmpfs", {}).get("mode", 0o1777) == 0o1777:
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
            with open(path, "rb") as file:
                data = file.read(FILE_LIMIT_BYTES)
            text = data.decode() if len(data) < FILE_LIMIT_BYTES else ""
        except (OSError, UnicodeDecodeError) as error:
            reason = error.strerror if isinstance(error, OSError) else "It is not UTF-8 text"
            service.reject(kind, f"Cannot read {path}. {reason}.", remedy)
            return ""
    if not 0 < len(text.encode()) < FILE_LIMIT_BYTES:
        service.reject(kind, f"{path or name} is not declared, external, empty or larger than 500 KiB.", remedy)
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
    elif may_leave_controller(service, "build", context, directories) and not result["dockerfile_inline"]:
        may_leave_controller(service, "build", dockerfile, directories)
    return {**result, "args": {name: value for name, value in given.get("args", {}).items() if value is not None}}
