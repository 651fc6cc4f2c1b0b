"""What a run of the lab is told: the environment, the checkout, and the paths that follow from them."""

from __future__ import annotations

import ipaddress
import os
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from lab.errors import LabError

LABEL = "sutazai.lab"
DEFAULT_NAME = "sutazai-lab"
DEFAULT_SUBNET = "10.203.0.0/24"
STRATEGIES = ("linear", "mitogen")
SIZES = ("small", "trial", "full")
ARTIFACT_SOURCES = ("auto", "release", "build")
BRIDGE_NAME_LENGTH = 15  # what the kernel allows for an interface
#: What the lab has beside the four clusters, unless LAB_MORE_HOSTS says otherwise.
WHOLE = tuple(f"tests/e2e/{part}_hosts.yml" for part in ("platform", "monitoring", "model", "memory"))


@dataclass(frozen=True)
class Settings:
    checkout: Path
    name: str
    subnet: ipaddress.IPv4Network
    cache: Path
    release: str
    strategy: str
    more_hosts: tuple[str, ...] = ()
    told_hosts: bool = False  # whether somebody has said so
    hosts: tuple[str, ...] = ()
    host: str = ""
    limit: str = ""
    ansible_arguments: str = ""
    consul_versions: tuple[str, ...] = ()
    artifact_source: str = "auto"
    debian_mirror: str = ""
    security_mirror: str = ""
    purge: bool = False
    wait: bool = False
    applications: bool = False
    bucket: bool = False
    load_balancer: bool = False  # an external one replaces the virtual IP address
    compose_platform: str = "0"
    secrets: str = ""
    kong_package: str = ""  # a URL; the gateways then run Kong
    kong_sha256: str = ""
    commit: str = ""  # of the collection to install, in place of the checkout
    size: str = ""  # empty until lab.combined.sized has chosen one

    @property
    def directory(self) -> Path:
        return self.checkout / ".lab"

    @property
    def installed(self) -> bool:
        """Whether the lab is made from an installed collection: lab/installed.py."""
        return self.size in ("small", "trial")

    @property
    def project(self) -> Path:
        """The folder that a user would work in."""
        return self.directory / self.size

    @property
    def inventory(self) -> Path:
        return self.project / "inventory" if self.installed else self.checkout / "inventories" / "lab"

    @property
    def state(self) -> Path:
        if self.state_in_inventory:
            return self.inventory / ".state"
        return (self.project if self.installed else self.directory) / "state"

    @property
    def state_in_inventory(self) -> bool:
        """An inventory from an earlier release keeps its state directory."""
        main = self.group_vars / "main.yml"
        return self.installed and (not main.exists() or "sutazai.platform.state_directory" in main.read_text("utf-8"))

    @property
    def api_key_file(self) -> Path:
        return self.state / ("local/api-key" if self.state_in_inventory else "api-key")

    @property
    def secrets_file(self) -> Path:
        return self.group_vars / ("vault.yml" if self.installed else "secrets.yml")

    @property
    def generated_file(self) -> Path:
        return self.group_vars / ("zz_lab.yml" if self.installed else "generated.yml")

    @property
    def host_files(self) -> tuple[Path, ...]:
        if self.installed:
            return (self.inventory / "hosts.yml", self.inventory / "lab.yml", *self.project.glob("old_hosts.yml"))
        return (self.inventory / "hosts.yml", *(self.checkout / name for name in self.more_hosts))

    @property
    def made_inventory(self) -> Path:
        """Of the lab as it was made last: lab/combined.py."""
        return self.directory / "inventory"

    @property
    def group_vars(self) -> Path:
        return self.inventory / "group_vars" / "all"

    @property
    def bridge(self) -> str:
        return self.name[:BRIDGE_NAME_LENGTH]

    @property
    def gateway(self) -> str:
        return self.address(1)

    @property
    def mirror_address(self) -> str:
        return self.address(2)

    @property
    def package_cache(self) -> Path:
        # Two package caches can't share a directory.
        return self.cache / ("apt" if self.name == DEFAULT_NAME else f"apt-{self.name}")

    @property
    def control_path_directory(self) -> Path:
        # Not under .lab: a socket's whole path may have 107 characters, and a checkout's may be long.
        return Path.home() / ".ansible" / "cp" / self.name

    def address(self, index: int) -> str:
        return str(self.subnet.network_address + index)

    def container(self, host: str) -> str:
        return f"{self.name}-{host}"


def _words(value: str) -> tuple[str, ...]:
    return tuple(word for word in value.replace(",", " ").split() if word)


def _files(value: str | None) -> tuple[str, ...]:
    """An empty value means none."""
    return WHOLE if value is None else tuple(name.strip() for name in value.split(",") if name.strip())


def _choice(environment: Mapping[str, str], name: str, default: str, choices: tuple[str, ...]) -> str:
    value = environment.get(name) or default
    if value not in choices:
        raise LabError(f"{name}={value} is not a valid value.", f"Use one of: {', '.join(choices)}.")
    return value


def load(checkout: Path, environment: Mapping[str, str] = os.environ) -> Settings:
    name = environment.get("LAB_NAME") or DEFAULT_NAME
    if not name.replace("-", "").isalnum() or not name.isascii() or not name.islower():
        raise LabError(f"LAB_NAME={name} is not a valid name.", "Use lower-case letters, digits and dashes.")
    given = environment.get("LAB_SUBNET") or DEFAULT_SUBNET
    try:
        subnet = ipaddress.IPv4Network(given)
    except ValueError as error:
        raise LabError(
            f"LAB_SUBNET={given} is not a network: {error}.", "Use CIDR notation, such as 10.77.0.0/24."
        ) from None
    if subnet.prefixlen > 24 or not subnet.is_private:
        raise LabError(
            f"LAB_SUBNET={given} is {'too small' if subnet.is_private else 'not a private network'}.",
            "Use a private network of /24 or larger, such as 10.77.0.0/24.",
        )
    cache = environment.get("LAB_CACHE") or str(Path.home() / ".cache" / "sutazai-lab")
    size = _choice(environment, "SIZE", "", SIZES) if environment.get("SIZE") else ""
    if size in ("small", "trial") and "LAB_MORE_HOSTS" in environment:
        raise LabError(
            f"LAB_MORE_HOSTS adds hosts to the full lab, but SIZE is {size}.",
            f"Unset LAB_MORE_HOSTS or SIZE. To add hosts to the {size} lab, edit .lab/{size}/inventory/hosts.yml.",
        )
    return Settings(
        size=size,
        checkout=checkout,
        name=name,
        subnet=subnet,
        cache=Path(cache).expanduser().absolute(),
        release=_choice(environment, "LAB_RELEASE", "trixie", ("trixie", "bookworm")),
        strategy=_choice(environment, "LAB_STRATEGY", "mitogen", STRATEGIES),
        more_hosts=_files(environment.get("LAB_MORE_HOSTS")),
        told_hosts="LAB_MORE_HOSTS" in environment,
        hosts=_words(environment.get("HOSTS", "")),
        host=environment.get("HOST", ""),
        limit=environment.get("LIMIT", ""),
        ansible_arguments=environment.get("ARGS", ""),
        consul_versions=_words(environment.get("LAB_CONSUL_VERSIONS", "")),
        artifact_source=_choice(environment, "LAB_ARTIFACTS", "auto", ARTIFACT_SOURCES),
        debian_mirror=environment.get("LAB_DEBIAN_MIRROR", ""),
        security_mirror=environment.get("LAB_DEBIAN_SECURITY_MIRROR", ""),
        secrets=environment.get("SECRETS", ""),
        kong_package=environment.get("KONG_PACKAGE_URL", ""),
        kong_sha256=environment.get("KONG_PACKAGE_SHA256", ""),
        commit=environment.get("LAB_COMMIT", ""),
        purge=environment.get("PURGE", "") not in ("", "0"),
        applications=environment.get("LAB_APPLICATIONS", "") not in ("", "0"),
        bucket=environment.get("LAB_BUCKET", "") not in ("", "0"),
        load_balancer=environment.get("LAB_LOAD_BALANCER", "") not in ("", "0"),
        compose_platform=_choice(environment, "LAB_COMPOSE_PLATFORM", "0", ("0", "1", "redis-cluster")),
        wait=environment.get("LAB_WAIT", "") not in ("", "0"),
    )
