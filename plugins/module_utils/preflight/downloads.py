"""Decides which source each artifact of a host needs, and checks the sources that the controller uses."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..builds import catalog, image, runtime, store
from ..bundle import artifact, checksums, download, sources
from ..bundle import file as bundle_file

#: The options of the module `artifact`.
Options = Mapping[str, Any]
ERRORS = (artifact.ArtifactError, bundle_file.BundleError, store.BuildFailed, OSError)


def needed_url(options: Options, installed: Mapping[str, str], results: Path) -> str:
    """The URL that the host will download, or "" if it needs none. Raises one of ERRORS if the controller's part fails.

    `installed` maps the host's versions of this artifact to their checksums. All hosts of a run share the directory `results`.
    """
    if options["build"]:
        _check_build(options, results)
        return ""
    file = options["file"]
    local = sources.in_directory(options["directory"], file)
    sha256 = artifact.plain_sha256(options["sha256"]) or _checksum(options, local, results)
    if installed.get(options["version"]) == sha256:
        return ""
    for version, other in installed.items():
        # Only for third-party programs: one image may have several tags.
        if other == sha256 and options["checksum_url"]:
            raise artifact.ArtifactError(
                f"The configured checksum of {file} belongs to the installed version {version}. To keep that version, "
                f"set the role's *_version variable to {version}. To upgrade, update or remove its *_sha256 variable."
            )
    if local:
        source, actual = str(local), _once(results, [str(local)], lambda: store.sha256_of(local))
    elif options["bundle"]:
        source, actual = options["bundle"], _bundled(options["bundle"], file)["sha256"]
    else:
        return str(artifact.source_url(file, options["mirror"], options["url"]))  # type: ignore[no-untyped-call]  # it has no annotations
    if actual != sha256:
        raise artifact.ArtifactError(
            f"{file} from {source} has the SHA-256 {actual}, but {sha256} is expected. Supply the file of this "
            "version, or set the role's *_version and *_sha256 variables to those of the file."
        )
    return ""


def _bundled(bundle: str, file: str) -> Mapping[str, str]:
    return bundle_file.require(bundle, f"artifacts/{file}")


def _checksum(options: Options, local: Path | None, results: Path) -> str:
    """The checksum that the installation will pin. Nothing is pinned here."""
    if not options["checksum_url"]:
        return ""
    pin = checksums.pin_path(options["checksum_directory"], options["name"], options["version"], options["file"])
    proxy = download.proxy_environment(options["proxy"], options["no_proxy"])

    def read() -> str:
        if options["bundle"] and not local:
            return checksums.of_bundled_file(options["bundle"], options["file"], options["version"])
        with download.environment(proxy):
            return checksums.first_use(pin, local, options["checksum_url"], int(options["timeout_seconds"]), save=False)

    return checksums.pinned(pin) or _once(results, [str(pin), str(local), options["bundle"], proxy], read)


def _check_build(options: Options, results: Path) -> None:
    """The Python index is needed unless the build exists, or the runtime archive that the agent image is built from."""
    build = options["build"]
    if options["bundle"]:
        _bundled(options["bundle"], catalog.file_name(build))
        return
    directory = sources.build_directory(options["build_directory"])
    builds = [build, f"runtime-debian-{image.DEBIAN}"] if build == catalog.AGENT_IMAGE else [build]
    if not any(store.recorded(directory / catalog.file_name(name)) for name in builds):
        proxy = download.proxy_environment(options["proxy"], options["no_proxy"])
        _once(results, ["index", proxy], lambda: runtime.check_index(proxy))


def _once(results: Path, key: Sequence[object], check: Callable[[], str | None]) -> str:
    """Run `check` for the first host that needs it. The processes of the other hosts get its result or its error."""
    path = results / hashlib.sha256(json.dumps(key).encode()).hexdigest()
    with store.locked(path.with_suffix(".lock")):
        if not path.exists():
            try:
                outcome = [check() or "", ""]
            except ERRORS as failure:
                outcome = ["", str(failure)]
            path.write_text(json.dumps(outcome), encoding="utf-8")
        value, error = json.loads(path.read_text(encoding="utf-8"))
    if error:
        raise artifact.ArtifactError(error)
    return str(value)
