"""Checksums that the inventory does not set: read from the publisher on first use, then pinned on the controller."""

from __future__ import annotations

import http.client
import json
import os
import re
from collections.abc import Callable
from pathlib import Path
from urllib.parse import urlsplit

from ansible.module_utils.urls import ConnectionError as UrlsConnectionError
from ansible.module_utils.urls import open_url

from ..builds.store import locked, sha256_of
from . import file as bundle_file
from .artifact import (
    SAFE_NAME,
    SHA256,
    ArtifactError,
    plain_sha256,
)
from .download import without_credentials

LINE = re.compile(r"^([0-9a-fA-F]{64})(?:[ \t]+\*?(\S+))?\s*$", re.MULTILINE)
MAXIMUM_BYTES = 4 * 1024 * 1024


def parse(text: str, file: str) -> str:
    """The checksum of `file` in the output of sha256sum, a file with only a checksum, or a release from GitHub's API; or ""."""
    if text.lstrip().startswith("{"):
        try:
            found = {plain_sha256(asset["digest"]) for asset in json.loads(text)["assets"] if asset["name"] == file}
        except (ValueError, KeyError, TypeError):
            return ""
    else:
        lines = LINE.findall(text)
        found = {digest.lower() for digest, name in lines if os.path.basename(name) == file}
        if len(lines) == 1 and not lines[0][1]:
            found = {lines[0][0].lower()}
    digest = found.pop() if len(found) == 1 else ""
    return digest if SHA256.match(digest) else ""


def read_from_publisher(url: str, file: str, timeout_seconds: int) -> str:
    shown = without_credentials(url)
    remedy = (
        f"Set the role's *_sha256 variable to the SHA-256 of {file}, or copy the file to platform_artifact_directory."
    )
    if urlsplit(url).scheme != "https":
        raise ArtifactError(f"The checksum of {file} can only be read over HTTPS, but its URL is {shown}. {remedy}")
    try:
        with open_url(url, timeout=timeout_seconds, http_agent="sutazai.platform") as response:
            if urlsplit(response.geturl()).scheme != "https":
                raise ArtifactError(f"{shown} redirects to an address without TLS. {remedy}")
            text = response.read(MAXIMUM_BYTES).decode("utf-8", "replace")
    except (OSError, UrlsConnectionError, http.client.HTTPException) as error:
        raise ArtifactError(
            f"The controller could not read the checksum of {file} from {shown}: {error}. If the controller needs a "
            f"proxy, set platform_download_proxy. You can also avoid this download. {remedy}"
        ) from error
    digest = parse(text, file)
    if not digest:
        raise ArtifactError(f"{shown} does not list exactly one SHA-256 for {file}. {remedy}")
    return digest


def pin_path(directory: str, name: str, version: str, file: str) -> Path:
    """Some publishers use one file name for all versions, so the version is part of the path."""
    if not directory:
        raise ArtifactError(
            f"The checksum of {file} cannot be pinned. Set platform_state_directory, or the role's *_sha256 variable."
        )
    for part in (name, version, file):
        if not SAFE_NAME.match(part):
            raise ArtifactError(f"{part!r} is not a valid artifact name, version or file name.")
    return Path(directory).expanduser().absolute() / name / version / f"{file}.sha256"


def pinned(pin: Path) -> str:
    try:
        text = pin.read_text(encoding="utf-8", errors="replace")
    except FileNotFoundError:
        return ""
    digest = parse(text, pin.stem)
    if not digest:
        raise ArtifactError(
            f"{pin} does not contain a SHA-256. Restore the file, or delete it so that the checksum is read again."
        )
    return digest


def of_supplied_file(path: Path, pin: Path) -> str:
    """The operator supplied this file, so it is trusted, unless it is a leftover of another version."""
    digest = sha256_of(path)
    for other in pin.parent.parent.glob(f"*/{pin.name}"):
        if pinned(other) == digest:
            raise ArtifactError(
                f"{path} has the checksum of version {other.parent.name} (see {other}), but version "
                f"{pin.parent.name} is required. Replace the file or remove it from platform_artifact_directory."
            )
    return digest


def of_bundled_file(bundle: str, file: str, version: str) -> str:
    entry = bundle_file.require(bundle, f"artifacts/{file}")
    if entry.get("version") != version:
        raise bundle_file.BundleError(
            f"The bundle {bundle} contains version {entry.get('version')} of {file}, but version {version} is "
            "required. Rebuild the bundle with sutazai.platform.bundle."
        )
    return str(entry["sha256"])


def resolve(pin: Path, read: Callable[[], str], *, save: bool) -> str:
    """The pinned checksum. If there is none yet, `read` supplies it, once for all hosts."""
    if digest := pinned(pin):
        return digest
    if not save:
        return read()
    with locked(pin.with_name(".lock")):
        if not (digest := pinned(pin)):
            digest = read()
            partial = pin.with_suffix(".partial")
            partial.write_text(f"{digest}  {pin.stem}\n", encoding="utf-8")
            os.replace(partial, pin)
    return digest


def first_use(pin: Path, supplied: Path | None, url: str, timeout_seconds: int, *, save: bool) -> str:
    """The checksum of a file that the operator supplied, or else the one that the publisher lists at `url`."""
    if supplied:
        return resolve(pin, lambda: of_supplied_file(supplied, pin), save=save)
    return resolve(pin, lambda: read_from_publisher(url, pin.stem, timeout_seconds), save=save)
