# Apache License 2.0 (see LICENSE)
"""Turns the bind mounts of a plan into versions: copies that are named after their content."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.application_content import trees
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.trees import ContentError, Entry


def mount_points(service: Mapping[str, Any]) -> dict[PurePosixPath, str]:
    """Every path at which Docker mounts something, and whether that needs a file or a directory."""
    swarm = service["swarm"]
    points = {target.split(":")[0]: "directory" for target in swarm.get("tmpfs") or ()}
    for mount in swarm.get("mounts") or ():
        points[mount["target"]] = "file" if (mount.get("source") or "").endswith(".sock") else "directory"
    for key, base in (("secrets", "/run/secrets"), ("configs", "/")):
        points.update({os.path.join(base, each["target"]): "file" for each in swarm.get(key) or ()})
    for each in service["files"]:
        points[each["target"]] = "directory" if os.path.isdir(each["source"]) else "file"
    return {PurePosixPath(os.path.normpath(target)): kind for target, kind in points.items()}


def nested_in(target: str, points: Mapping[PurePosixPath, str]) -> tuple[tuple[str, str], ...]:
    """The mount points whose nearest enclosing mount is `target`, relative to `target`."""
    outer = PurePosixPath(os.path.normpath(target))
    return tuple(
        (str(point.relative_to(outer)), kind)
        for point, kind in sorted(points.items())
        if next((parent for parent in point.parents if parent in points), None) == outer
    )


def add_mount_point(tree: trees.Tree, name: str, kind: str) -> None:
    """Docker cannot create a mount point in a read-only mount."""
    needed = {**{str(parent): "directory" for parent in PurePosixPath(name).parents}, name: kind}
    for path, wanted in needed.items():
        if (found := tree.setdefault(path, Entry(wanted)).kind) != wanted:
            raise ContentError(
                f"the nested mount at {name} needs a {wanted} at {path}, which is a {found}. Change one."
            )


@dataclass
class Versions:
    directory: str
    protected: str = ""
    #: The content by `<application>/<digest>`.
    contents: dict[str, trees.Tree] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    _digests: dict[tuple[object, ...], str] = field(default_factory=dict)

    def mounts(self, application: str, service: Mapping[str, Any]) -> list[dict[str, Any]]:
        """The service's file mounts, as options of swarm_service."""
        points, mounts = mount_points(service), []
        for each in service["files"]:
            try:
                version = self._version(application, each["source"], nested_in(each["target"], points))
            except (OSError, ContentError) as error:
                raise ContentError(f"{application}/{service['name']}: cannot copy {each['source']}: {error}") from None
            source = os.path.join(self.directory, version)
            mounts.append({"type": "bind", "source": source, "target": each["target"], "read_only": True})
        return mounts

    def _version(self, application: str, source: str, nested: tuple[tuple[str, str], ...]) -> str:
        key = (application, source, nested)
        if key not in self._digests:
            tree = trees.scan(source, self.protected)
            for name, kind in nested:
                add_mount_point(tree, name, kind)
            if outside := sorted(name for name, entry in tree.items() if _leaves_folder(name, entry)):
                self.warnings.append(
                    f"{application}: the targets of these links in {source} are outside the folder, and are not "
                    f"copied: {', '.join(outside[:5])}"
                )
            self._digests[key] = f"{application}/{trees.digest(tree)}"
            self.contents[self._digests[key]] = tree
        return self._digests[key]


def _leaves_folder(name: str, entry: Entry) -> bool:
    target = os.path.normpath(os.path.join(os.path.dirname(name), entry.text))
    return entry.kind == "link" and target.split("/")[0] in ("", "..")
