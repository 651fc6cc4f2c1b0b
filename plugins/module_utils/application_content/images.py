# Apache License 2.0 (see LICENSE)
"""Image names, image archives and registry logins of applications."""

from __future__ import annotations

import json
import re
import tarfile
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.application_content.trees import ContentError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import image

DOCKER_HUB = re.compile(r"^(?:index\.|registry-1\.)?docker\.io(?:/library/(?=[^/]+$)|/|$)|^library/(?=[^/]+$)")


def short_name(name: str) -> str:
    """The name as the Docker daemon lists it: without Docker Hub's prefix, and with a tag or digest."""
    name = DOCKER_HUB.sub("", name)
    return f"{name}:latest" if image.repository_of(name) == name else name


def built_repository(registry: str, application: str) -> str:
    """The suffix keeps the name valid if the application's name ends with a hyphen."""
    return f"{registry}/applications/{application}-build"


def archive_images(path: str) -> dict[str, list[str]]:
    """The names of each image ID in a `docker save` archive."""
    try:
        with tarfile.open(path) as archive:
            file = archive.extractfile("manifest.json")
            manifest = json.loads(file.read() if file else b"")
        return {image.id_in([each], path): [short_name(tag) for tag in each["RepoTags"] or ()] for each in manifest}
    except (OSError, EOFError, KeyError, TypeError, ValueError, tarfile.TarError, image.NoImage) as error:
        raise ContentError(f"{path} in image_archives is not a `docker save` archive: {error}") from None


def stock_images(application: Mapping[str, Any], archives: Iterable[Mapping[str, list[str]]]) -> list[dict[str, Any]]:
    """The images that are not built. Only an image from an archive has an ID yet."""
    ids = {name: image_id for archive in archives for image_id, names in archive.items() for name in names}
    users: dict[tuple[str, str], list[str]] = {}
    for service in application["services"]:
        if not service["build"]:
            policy = service.get("pull_policy") or ""
            users.setdefault((short_name(service["swarm"]["image"]), policy), []).append(service["name"])
    return [
        {
            "application": application["name"],
            "services": services,
            "name": name,
            "id": ids.get(name, ""),
            "reference": ids.get(name, ""),
            "source": "archive" if name in ids else "name",
            "pull_policy": policy,
        }
        for (name, policy), services in users.items()
    ]


def needs_refresh(wanted: Mapping[str, Any]) -> bool:
    """Only the manager that pins an image checks its tag. A periodic policy checks in every run."""
    policy = wanted.get("pull_policy", "")
    return not wanted["reference"] and policy.startswith(("always", "daily", "weekly", "every_", "refresh"))


def receipts(directory: str, application: str) -> Path:
    """Has a file for each image that the platform pulled or loaded, and may delete. The file contains the image's name."""
    return Path(directory, ".images", application)


def login_host(registry: str) -> str:
    """Empty for Docker Hub."""
    return DOCKER_HUB.sub("", re.sub(r"^https?://", "", registry).split("/")[0])


def credentials(name: str, logins: Iterable[Mapping[str, Any]]) -> tuple[str, str]:
    """The user name and password for the image's registry, or empty strings."""
    host = image.registry_of(name)
    matches = (each for each in logins if login_host(each["registry"]) == host)
    return next(((str(each["username"]), str(each["password"])) for each in matches), ("", ""))


def pinned_reference(name: str, inspected: Mapping[str, Any]) -> str:
    """The name with a digest if the image came from that repository, otherwise the image ID."""
    repository = image.repository_of(name)
    if "@" in name:
        return f"{repository}@{name.partition('@')[2]}"
    digests = sorted(each for each in inspected.get("RepoDigests") or () if image.repository_of(each) == repository)
    return str(digests[0] if digests else inspected["Id"])


def platform_labels(inspected: Mapping[str, Any]) -> list[str]:
    """The names of the image's labels that the registrar would read from a container."""
    return sorted(name for name in (inspected.get("Config") or {}).get("Labels") or () if name.startswith("sutazai."))
