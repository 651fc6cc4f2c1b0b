"""Decides where an application's named volumes and data folders are stored."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from . import database_files
from .report import Report, Service, setting

ROOT = "/srv/sutazai-volumes"
GROUP = "volumes"
PROJECT = ".project"
EXTERNAL_TYPES = ("nfs", "nfs4", "cifs", "smb3", "tmpfs")
# Matches data/x and app_data, but not data-pipeline.
DATA_NAME = re.compile(
    r"(^|[/_.-])((pg)?data(base)?s?|db|sqlite3?|logs?|storage|cache|uploads?|outputs?|backups?|state|shared|"
    r"workspaces?|volumes?|models|results|reports|tmp)($|/)",
    re.IGNORECASE,
)
FILE_NAME = re.compile(r"\.(ya?ml|json|toml|ini|conf|cfg|env|xml|txt|md|py|js|sh|sql|pem|crt|key|db|sqlite3?|log)$")
NUMERIC_USER = re.compile(r"([1-9]\d*)(?::(\d+)|:.*)?")
# Swarm expands templates in a volume's options.
UNSAFE_PATH = re.compile(r"^/|(^|/)\.\.(/|$)|\{\{|[\x00-\x1f]")


def inside(path: str | Path, parents: Iterable[str | Path]) -> bool:
    return any(Path(os.path.normpath(path)).is_relative_to(parent) for parent in parents)


def has_content(folder: str) -> bool:
    return os.path.isdir(folder) and any(not name.startswith(".git") and name != ".keep" for name in os.listdir(folder))


def is_folder(source: str) -> bool:
    return os.path.isdir(source) if os.path.lexists(source) else not FILE_NAME.search(source)


def looks_like_data(source: str, target: str, project: Path) -> bool:
    if is_folder(source):
        names = (os.path.relpath(source, project), os.path.basename(target))
        return not has_content(source) or target.startswith("/var/lib/") or any(map(DATA_NAME.search, names))
    return source.endswith((".db", ".sqlite", ".sqlite3", ".log")) or os.path.getsize(source) == 0


class Volumes:
    """Knows the mounts of all services, because services that share files must get the same storage."""

    def __init__(self, deployed: list[Service], settings: Mapping[str, Any], project: Path, report: Report) -> None:
        self.project, self.report = project, report
        self.replicate: bool = settings.get("replicate_volumes", False)
        self.local: list[str] = settings.get("local_volumes", [])
        mounts = [(service, mount) for service in deployed for mount in service.get("volumes", []) if "source" in mount]
        self.binds = [
            (service.name, os.path.normpath(mount["source"]), mount)
            for service, mount in mounts
            if mount["type"] == "bind"
        ]
        #: The server's name, by volume name or by folder.
        self.databases = {
            os.path.normpath(mount["source"]): service.name
            for service, mount in mounts
            if database_files.of_server(service, mount)
        }
        declared = deployed[0].project.get("volumes", {}) if deployed else {}
        #: The reason for each volume that replicate_volumes does not apply to.
        self.kept = {name: "driver_opts" for name, each in declared.items() if (each or {}).get("driver_opts")}
        self.kept |= dict.fromkeys(self.local, "local_volumes")
        self.kept |= {name: f"the database files of {server}" for name, server in self.databases.items()}
        data = {
            source
            for _service, source, mount in self.binds
            if not mount.get("read_only")
            and self._is_replicable(source)
            and looks_like_data(source, mount["target"], project)
        }
        #: The outermost data folders of the project.
        self.folders = sorted(source for source in data if not inside(source, data - {source}))
        self._used: dict[str, dict[str, Any]] = {}

    def _is_replicable(self, source: str) -> bool:
        path = Path(source)
        in_project = self.project in path.parents and "~" not in path.parts
        return in_project and is_folder(source) and not inside(source, self.databases)

    def is_data_folder(self, source: str) -> bool:
        """Whether replicate_volumes applies to this source of a bind mount."""
        return inside(source, self.folders) and self._is_replicable(source)

    def storage(self, name: str, driver_options: Mapping[str, str]) -> str:
        if driver_options.get("type") in EXTERNAL_TYPES:
            return "external"
        return "replicated" if self.replicate and name not in self.kept else "local"

    def use(self, service: Service, name: str, storage: str) -> dict[str, Any]:
        application = self.report.application
        path = f"{ROOT}/{application}/{name}" if storage == "replicated" else ""
        new = {"name": name, "docker_name": f"{application}_{name}", "storage": storage, "path": path}
        volume = self._used.setdefault(name, {**new, "services": [], "directories": []})
        volume["services"] = sorted({*volume["services"], service.name})
        return volume

    def mount(self, service: Service, name: str, mount: Mapping[str, Any], seed: str = "") -> dict[str, Any]:
        """Unlike a bind mount, a Docker volume gives an empty directory the image's content and owner."""
        volume, options = self.use(service, name, "replicated"), mount.get("volume", {})
        if UNSAFE_PATH.search(subpath := options.get("subpath", "")):
            remedy = "Use a relative path without .., double braces or control characters."
            service.problem(f"volumes:{mount['target']}", f"{subpath!r} is not a folder in the volume.", remedy)
        directories, path = {each["path"]: each for each in volume["directories"]}, os.path.normpath(subpath)
        if path != ".":
            directory = directories.setdefault(path, {"path": path, "seed": seed})
            if not mount.get("read_only") and (user := NUMERIC_USER.fullmatch(service.get("user", ""))):
                directory.setdefault("owner", [int(user[1]), int(user[2] or 0)])
            volume["directories"] = [directories[each] for each in sorted(directories)]
        if database_files.may_use_sqlite(service, seed):
            service.warn(
                "may keep SQLite files on a replicated volume. Containers on different hosts corrupt a database in "
                "WAL mode. Open it from one service without deploy.replicas, or use a named volume in local_volumes."
            )
        return {
            "type": "volume",
            # In the name of every other volume, an underscore follows the application's name.
            "source": f"{self.report.application}.{name}",
            "target": mount["target"],
            "read_only": bool(mount.get("read_only")),
            "driver": "local",
            "driver_options": {"type": "none", "o": "bind", "device": volume["path"]},
            # Docker follows a link in a device's path, but keeps a subpath inside the volume.
            **({"subpath": path} if path != "." else {}),
            **({"no_copy": True} if options.get("nocopy") else {}),
        }

    def mount_folder(self, service: Service, source: str, mount: Mapping[str, Any]) -> dict[str, Any]:
        """A reader's image must not decide the folder's content and owner."""
        options = {"subpath": os.path.relpath(source, self.project), "nocopy": mount.get("read_only")}
        seed = os.path.realpath(source) if has_content(source) else ""
        return self.mount(service, PROJECT, {**mount, "volume": options}, seed)

    def planned(self) -> list[dict[str, Any]]:
        return [self._used[name] for name in sorted(self._used)]

    def check(self) -> None:
        """Call this after all mounts are planned."""
        for name in sorted(set(self.local) - (set(self._used) - {PROJECT})):
            what = f"local_volumes names {name}, which is not a named volume of a deployed service."
            self.report.problem(what, "Fix its name, or remove it from local_volumes.")
        if self.replicate and self.folders:
            folders = ", ".join(f"./{os.path.relpath(each, self.project)}" for each in self.folders)
            self.report.warnings.append(
                f"These folders become replicated data, and get the controller's files only once: {folders}. "
                "If a folder holds code or configuration, add :ro to its mounts."
            )

    def advice(self, name: str) -> str:
        """Returns why a volume is local, or how to replicate it."""
        offer = f"Replicate it with {setting(replicate_volumes=True)}."
        return f"The volume stays local because of {self.kept[name]}." if name in self.kept else offer
