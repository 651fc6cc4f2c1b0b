"""Third-party files for the hosts: the pinned release where it can be reached, else built from its Go module, or put together from its jars."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import sys
import tarfile
import tempfile
import urllib.error
import urllib.request
import zipfile
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import yaml

from lab import mirror, nodes
from lab.command import run
from lab.console import Console
from lab.errors import LabError
from lab.settings import Settings

RECIPES = Path(__file__).parent / "artifacts"
MODELS = RECIPES / "models.yml"
# Debian 12's Go cannot read the newer go.mod files.
RELEASE = "trixie"
CONNECT_SECONDS = 8
AT_ONCE = 3
LISTS = ("groups", "omit")
# A cache on the way may have to get a model's file first.
ONLY_SOURCE_SECONDS = 300
NOT_BUILT = "The lab does not build this version, because parts of its source have no open-source licence."
OTHER_VERSION = "remove the version from LAB_CONSUL_VERSIONS. If the lab already runs it, run `make lab-down` first."
BUILD = """\
set -eu -o pipefail
export DEBIAN_FRONTEND=noninteractive
printf 'Acquire::http::Proxy "%s";\\n' "$PACKAGE_PROXY" > /etc/apt/apt.conf.d/01mirror
apt-get update -q
apt-get install -y -q --no-install-recommends golang-go
cp /recipe/* .
echo "downloading the source of $PACKAGE"
compiled=0 packages=$(go list -mod=readonly -deps "$PACKAGE" | wc -l)
# -v names each package when it is compiled. What else is said, such as an error, is passed on.
go build -v -mod=readonly -trimpath -buildvcs=false -ldflags "-s -w" -o "/out/$MEMBER" "$PACKAGE" 2>&1 |
    while IFS= read -r line; do
        [[ $line == *" "* ]] || line="compiled $((++compiled)) of $packages packages"
        echo "$line"
    done
"""
# The same files as in the release's archive, from the registry that has them one by one.
JARS = """\
set -eu
export DEBIAN_FRONTEND=noninteractive
printf 'Acquire::http::Proxy "%s";\\n' "$PACKAGE_PROXY" > /etc/apt/apt.conf.d/01mirror
apt-get update -q
mkdir -p /usr/share/man/man1
apt-get install -y -q --no-install-recommends maven
cp /recipe/pom.xml .
mvn --batch-mode --no-transfer-progress -Dmember="$MEMBER" dependency:copy-dependencies
(cd "$MEMBER/lib" && sha256sum --quiet --strict --check /recipe/jars.sha256)
tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -c "$MEMBER" | gzip -1n > "/out/$MEMBER"
"""
# How this machine reaches Go's modules, when it has been told.
PASSED_ON = ("GOPROXY", "GOSUMDB", "GONOSUMDB", "GONOPROXY", "GOPRIVATE", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY")


@dataclass(frozen=True)
class Artifact:
    name: str
    version: str
    file: str
    url: str = ""  # of the release; without one it is built
    sha256: str = ""
    download_only: bool = False  # its source is not all under an open-source licence, so the lab never builds it
    module: str = ""  # the Go module that it is built from, and the command in it; or with `jars` what lists them
    jars: bool = False
    toolchain: str = "local"  # the version of Go, if not Debian's
    package: str = ""
    member: str = ""
    wheel: str = ""  # or the project on PyPI whose wheel it is; without either it is only downloaded
    conda: str = ""  # or the package of conda-forge, with version and build, whose bin/ and lib/ it is
    omit: tuple[str, ...] = ()  # patterns for the names of that package's files that the archive leaves out
    prepare: str = ""  # if there is C++ in it: what brings the compiler and the headers
    groups: tuple[str, ...] = ()  # the hosts that need it; empty: all
    default: bool = False


@dataclass(frozen=True)
class Ready:
    """A file that the mirror serves."""

    artifact: Artifact
    sha256: str
    source: str  # release or build


def load(path: Path = RECIPES / "artifacts.yml") -> list[Artifact]:
    """Where micromamba is installed, a package of conda-forge replaces the build of the same program."""
    entries = yaml.safe_load(path.read_text(encoding="utf-8"))
    packaged = {entry["name"] for entry in entries if entry.get("conda") and shutil.which("micromamba")}
    return [
        Artifact(**{**entry, "version": str(entry["version"]), **{key: tuple(entry.get(key, ())) for key in LISTS}})
        for entry in entries
        if bool(entry.get("conda")) == (entry["name"] in packaged)
    ]


def keeping(artifacts: Sequence[Artifact], in_use: Mapping[str, object]) -> list[Artifact]:
    """With the version of Consul that a lab already runs as the default: Consul can't be downgraded."""
    version = str(in_use.get("consul_version"))
    if not any((artifact.name, artifact.version) == ("consul", version) for artifact in artifacts):
        return list(artifacts)
    return [replace(each, default=each.version == version) if each.name == "consul" else each for each in artifacts]


def models() -> list[dict[str, Any]]:
    return list(yaml.safe_load(MODELS.read_text(encoding="utf-8")))


def model_files(chosen: Iterable[Mapping[str, Any]] | None = None) -> list[Artifact]:
    """Under the names by which the role ollama asks a mirror for them."""
    return [
        Artifact(
            name=model["name"],
            version=name,
            file=f"{model['name']}-{name.replace('/', '-')}",
            url=f"{model['url']}/{name}",
            sha256=sha256,
            groups=("ollama",),
        )
        for model in (models() if chosen is None else chosen)
        for name, sha256 in model["files"].items()
    ]


def choose(artifacts: Iterable[Artifact], consul_versions: Iterable[str], groups: Iterable[str] = ()) -> list[Artifact]:
    """The defaults, the other versions of Consul that were asked for, and what hosts in these groups need."""
    artifacts = list(artifacts)
    wanted = set(consul_versions)
    known = {artifact.version for artifact in artifacts if artifact.name == "consul"}
    if wanted - known:
        raise LabError(
            f"LAB_CONSUL_VERSIONS contains unknown versions: {', '.join(sorted(wanted - known))}.",
            f"Use any of {', '.join(sorted(known))}, or add the version to lab/artifacts/artifacts.yml.",
        )
    present = set(groups)
    return [
        a
        for a in artifacts
        if (a.default and not a.groups) or (a.name == "consul" and a.version in wanted) or present & set(a.groups)
    ]


def build_script(artifact: Artifact) -> str:
    return JARS if artifact.jars else BUILD.replace("cp /recipe/* .\n", f"{artifact.prepare}cp /recipe/* .\n")


def recipe(files: Mapping[str, bytes], script: str = BUILD) -> str:
    """A hash of what a build is made from."""
    digest = hashlib.sha256(script.encode())
    for name in sorted(files):
        digest.update(name.encode() + b"\0" + files[name] + b"\0")
    return digest.hexdigest()[:16]


def recipe_files(artifact: Artifact) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in sorted((RECIPES / artifact.module).iterdir()) if path.is_file()}


def sha256(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def pack(binary: Path, member: str, archive: Path) -> None:
    """Zip one executable so that the same binary always makes the same archive."""
    entry = zipfile.ZipInfo(member, date_time=(1980, 1, 1, 0, 0, 0))
    entry.external_attr = 0o100755 << 16
    entry.compress_type = zipfile.ZIP_DEFLATED
    partial = archive.with_suffix(".partial")
    with zipfile.ZipFile(partial, "w") as out:
        out.writestr(entry, binary.read_bytes(), compresslevel=1)
    partial.rename(archive)


def _note(path: Path) -> Path:
    """Beside a file what is known of it."""
    return path.with_suffix(".json.note" if path.suffix == ".json" else ".json")


def cached(settings: Settings, artifact: Artifact) -> Ready | None:
    """The artifact in the cache, if it is what the recipe says and its bytes are still those that were recorded."""
    path = settings.cache / "artifacts" / artifact.file
    try:
        record = json.loads(_note(path).read_text(encoding="utf-8"))
        actual = sha256(path)
    except (OSError, ValueError):
        return None
    if record.get("sha256") != actual:
        return None
    source = record.get("source")
    if source == "conda":
        good = record.get("package") == artifact.conda
    elif source == "release":
        good = actual == artifact.sha256 and (settings.artifact_source != "build" or not artifact.module)
    else:
        wanted = settings.artifact_source != "release" or not artifact.url
        good = wanted and record.get("recipe") == recipe(recipe_files(artifact), build_script(artifact))
    return Ready(artifact, actual, source) if good else None


def _record(settings: Settings, artifact: Artifact, source: str) -> Ready:
    path = settings.cache / "artifacts" / artifact.file
    ready = Ready(artifact, sha256(path), source)
    record = {"sha256": ready.sha256, "source": source, "version": artifact.version}
    if source == "build":
        record["recipe"] = recipe(recipe_files(artifact), build_script(artifact))
    if source == "conda":
        record["package"] = artifact.conda
    _note(path).write_text(json.dumps(record, indent=2) + "\n", encoding="utf-8")
    return ready


def ensure(console: Console, settings: Settings, node_image: str, artifacts: Iterable[Artifact]) -> list[Ready]:
    (settings.cache / "artifacts").mkdir(parents=True, exist_ok=True)
    # Downloads wait for the network while builds use the CPU.
    with ThreadPoolExecutor(AT_ONCE) as pool:
        return list(pool.map(lambda artifact: _ensure(console, settings, node_image, artifact), artifacts))


def _ensure(console: Console, settings: Settings, node_image: str, artifact: Artifact) -> Ready:
    if artifact.download_only and settings.artifact_source == "build":
        raise LabError(
            f"LAB_ARTIFACTS=build cannot provide {artifact.name} {artifact.version}. {NOT_BUILT}",
            f"Unset LAB_ARTIFACTS to download the publisher's release, or {OTHER_VERSION}",
        )
    found = cached(settings, artifact)
    if found:
        console.note(f"{artifact.name} {artifact.version} from the cache ({found.source})")
        return found
    if artifact.conda:
        _pack_conda_package(console, settings, artifact)
        return _record(settings, artifact, "conda")
    if artifact.wheel:
        _download_wheel(console, settings, artifact)
        return _record(settings, artifact, "release")
    if artifact.url and (settings.artifact_source != "build" or not artifact.module):
        if _download(console, settings, artifact):
            return _record(settings, artifact, "release")
        if artifact.download_only:
            raise LabError(
                f"Downloading {artifact.url} failed. {NOT_BUILT}",
                f"Set HTTPS_PROXY if your network needs a proxy, or {OTHER_VERSION}",
            )
        if not artifact.module:
            raise LabError(
                f"Downloading {artifact.url} failed.",
                "Set HTTPS_PROXY if your network needs a proxy, or use LAB_MORE_HOSTS to omit the hosts that need this file.",
            )
        if settings.artifact_source == "release":
            raise LabError(
                f"Downloading {artifact.url} failed.", "Unset LAB_ARTIFACTS to build the program from source instead."
            )
    way = "from Maven jars (2 minutes, once)" if artifact.jars else "from source (5 to 10 minutes, once)"
    console.note(f"building {artifact.name} {artifact.version} {way}")
    _build(console, settings, node_image, artifact)
    return _record(settings, artifact, "build")


def _download(console: Console, settings: Settings, artifact: Artifact) -> bool:
    path = settings.cache / "artifacts" / artifact.file
    partial = path.with_suffix(".download")
    patience = CONNECT_SECONDS if artifact.module else ONLY_SOURCE_SECONDS
    console.doing(f"downloading {artifact.url}")
    try:
        # The address is one of artifacts.yml, which asks for https.
        response = urllib.request.urlopen(artifact.url, timeout=patience)  # noqa: S310
        with response, partial.open("wb") as out:
            while block := response.read(1 << 20):
                out.write(block)
    except (OSError, urllib.error.URLError) as error:
        partial.unlink(missing_ok=True)
        console.log(f"{artifact.url}: {error}")
        console.note(f"{artifact.name} {artifact.version}: the release could not be downloaded")
        return False
    if sha256(partial) != artifact.sha256:
        partial.unlink()
        raise LabError(
            f"The SHA-256 checksum of {artifact.url} does not match the pinned checksum.",
            "Check whether a proxy modifies downloads."
            + (" To build the program from source instead, set LAB_ARTIFACTS=build." if artifact.module else ""),
        )
    partial.rename(path)
    console.note(f"{artifact.name} {artifact.version}: release downloaded, checksum verified")
    return True


def _download_wheel(console: Console, settings: Settings, artifact: Artifact) -> None:
    """Through pip, which knows how this machine reaches PyPI."""
    path = settings.cache / "artifacts" / artifact.file
    # name-version-python-abi-platform.whl
    platform = artifact.file.removesuffix(".whl").rpartition("-")[2]
    with tempfile.TemporaryDirectory(dir=path.parent) as directory:
        command = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--only-binary=:all:"]
        for tag in platform.split("."):
            command += ["--platform", tag]
        command += ["--dest", directory, f"{artifact.wheel}=={artifact.version}"]
        run(
            console,
            command,
            failure=f"Downloading the wheel of {artifact.name} {artifact.version} failed.",
            way_out="Set PIP_INDEX_URL if your network needs a PyPI mirror, then run the same command again.",
        )
        wheel = Path(directory) / artifact.file
        if not wheel.is_file() or sha256(wheel) != artifact.sha256:
            raise LabError(
                f"The SHA-256 checksum of the wheel of {artifact.name} {artifact.version} does not match the pinned checksum.",
                "Check whether a proxy modifies downloads.",
            )
        wheel.rename(path)
    console.note(f"{artifact.name} {artifact.version}: wheel downloaded, checksum verified")


def _pack_conda_package(console: Console, settings: Settings, artifact: Artifact) -> None:
    """The program with its libraries, in the layout of the publisher's release."""
    path = settings.cache / "artifacts" / artifact.file

    def wanted(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
        return None if any(Path(entry.name).match(pattern) for pattern in artifact.omit) else entry

    with tempfile.TemporaryDirectory(dir=settings.cache) as directory:
        prefix, partial = Path(directory) / "prefix", Path(directory) / "archive"
        command = ["micromamba", "create", "--yes", "--quiet", "--prefix", str(prefix)]
        run(
            console,
            [*command, "--override-channels", "--channel", "conda-forge", artifact.conda],
            failure=f"micromamba could not install {artifact.conda}.",
            way_out="Check the connection to conda-forge, or remove micromamba from PATH to build the program from source.",
        )
        with tarfile.open(partial, "w:gz", compresslevel=1) as archive:
            for folder in ("bin", "lib"):
                archive.add(prefix / folder, folder, filter=wanted)
        shutil.move(partial, path)
    console.note(f"{artifact.name} {artifact.version}: downloaded from conda-forge")


def build_arguments(settings: Settings, node_image: str, artifact: Artifact, out: Path) -> list[str]:
    directories = {
        "/gomod": settings.cache / "go" / "mod",
        "/gocache": settings.cache / "go" / "build",
        "/root/.m2": settings.cache / "maven",
        "/out": out,
    }
    arguments = ["docker", "run", "--name", settings.container(f"build-{artifact.module.replace('.', '-')}")]
    arguments += nodes.labels(settings, "build", "", node_image)
    arguments += ["--network", settings.name, "--workdir", "/build"]
    arguments += ["--volume", f"{RECIPES / artifact.module}:/recipe:ro"]
    for inside, outside in directories.items():
        arguments += ["--volume", f"{outside}:{inside}"]
    variables = {
        "GOMODCACHE": "/gomod",
        "GOCACHE": "/gocache",
        "GOFLAGS": "-gcflags=all=-dwarf=false",  # the linker drops debug information anyway
        "GOTOOLCHAIN": artifact.toolchain,
        "CGO_ENABLED": "1" if artifact.prepare else "0",
        "PACKAGE": artifact.package,
        "MEMBER": artifact.member,
        "PACKAGE_PROXY": mirror.package_proxy(settings),
    }
    for name in PASSED_ON:
        for spelling in (name, name.lower()):
            if os.environ.get(spelling):
                variables[spelling] = os.environ[spelling]
    for name, value in variables.items():
        arguments += ["--env", f"{name}={value}"]
    return [*arguments, node_image, "bash", "-c", build_script(artifact)]


def _build(console: Console, settings: Settings, node_image: str, artifact: Artifact) -> None:
    out = settings.cache / "artifacts" / f".{artifact.module}"
    for directory in (out, settings.cache / "go" / "mod", settings.cache / "go" / "build", settings.cache / "maven"):
        directory.mkdir(parents=True, exist_ok=True)
    arguments = build_arguments(settings, node_image, artifact, out)
    container = arguments[arguments.index("--name") + 1]
    nodes.discard(console, container)
    try:
        run(
            console,
            arguments,
            failure=f"Building {artifact.name} {artifact.version} failed.",
            way_out="If Go modules could not be downloaded, set GOPROXY and GOSUMDB for your network. "
            "Downloads and compiled packages are cached, so the next run resumes the build.",
            heartbeat=True,
        )
    finally:
        nodes.discard(console, container)
    made, archive = out / artifact.member, settings.cache / "artifacts" / artifact.file
    if artifact.jars:
        made.rename(archive)
    else:
        pack(made, artifact.member, archive)
        made.unlink()
    out.rmdir()


def variables(ready: Iterable[Ready]) -> dict[str, object]:
    """Inventory variables: each component's default version, and the checksum of every file that the mirror serves."""
    result: dict[str, object] = {}
    checksums = {}
    for item in ready:
        checksums[item.artifact.file] = item.sha256
        if item.artifact.default:
            result[f"{item.artifact.name}_version"] = item.artifact.version
            result[f"{item.artifact.name}_artifact_sha256"] = item.sha256
            if not item.artifact.url:  # no release is called like this
                result[f"{item.artifact.name}_artifact_file"] = item.artifact.file
            if item.artifact.name in ("ollama", "llama_server"):  # the layout differs from the release archive's
                result[f"{item.artifact.name}_artifact_member"] = item.artifact.member
    result["lab_artifact_sha256"] = checksums
    return result
