"""The labs of one and three hosts, which are made as users make a platform: from an installed collection, with new_inventory."""

from __future__ import annotations

import ipaddress
import shutil
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from lab import applications, builds, compose_platform, converge, variables
from lab.command import run
from lab.console import Console
from lab.errors import LabError
from lab.settings import Settings

#: Host names and address indexes, by size.
HOSTS = {"small": {"node-1": 101, "node-2": 102, "node-3": 103}, "trial": {"trial-1": 111}}
VIP_INDEX = 100
MEMORY_MB = 8192
RESPONSE_TOKENS = 7
#: Set up like a server from Debian's installer: no preinstalled packages, two addresses, data disks.
LIKE_SERVER = "node-2"
#: The layout of systemd-resolved (lab/cloud.py) and the index of the SSH address. Other hosts have neither.
CLOUD = {"node-1": ("stub", 181), "node-2": ("uplink", 182), "node-3": ("global", 183)}
#: Where tests/e2e/test_alertmanager.py listens.
ALERT_WEBHOOK = "http://127.0.0.1:9999/people"


def _ansible(console: Console, settings: Settings, program: str, *arguments: str, failure: str) -> None:
    command = [str(Path(sys.executable).parent / program), *arguments]
    run(console, command, failure=failure, environment=converge.plain_environment(settings), cwd=settings.project)


def install_collection(console: Console, settings: Settings) -> None:
    """Builds the tarball of the checkout, or of LAB_COMMIT, and installs it in place of the previous one."""
    settings.project.mkdir(parents=True, exist_ok=True)
    (settings.project / converge.EMPTY_CONFIGURATION).write_text("# Ansible's defaults.\n", encoding="utf-8")
    with tempfile.TemporaryDirectory(dir=settings.project) as scratch:
        source = f"{scratch}/source" if settings.commit else str(settings.checkout)
        if settings.commit:
            missing = f"The checkout lacks the commit {settings.commit}. Fetch the whole history."
            run(console, ["git", "clone", "--shared", "--no-checkout", str(settings.checkout), source], failure=missing)
            run(console, ["git", "-C", source, "checkout", settings.commit], failure=missing)
        build = ("collection", "build", "--output-path", scratch, source)
        _ansible(console, settings, "ansible-galaxy", *build, failure="Building the collection failed.")
        (tarball,) = Path(scratch).glob("*.tar.gz")
        install = ("collection", "install", "--force", "--offline", str(tarball))
        _ansible(console, settings, "ansible-galaxy", *install, failure="Installing the collection failed.")
    console.note(f"installed {tarball.name} into {settings.project.relative_to(settings.checkout)}/collections")


def new_inventory_arguments(settings: Settings) -> list[str]:
    hosts = ",".join(f"{name}={settings.address(index)}" for name, index in HOSTS[settings.size].items())
    values = {"": "inventory", "_name": "lab", "_hosts": hosts, "_user": "root", "_subnet": str(settings.subnet)}
    if settings.size == "small":  # the trial keeps the default options
        ssh_hosts = ",".join(f"{name}={settings.address(index)}" for name, (_layout, index) in CLOUD.items())
        values |= {"_user": "deploy", "_ssh_hosts": ssh_hosts}
        addresses = ("_address", "_proxy_protocol") if settings.load_balancer else ("_vip",)
        values |= {**dict.fromkeys(addresses, settings.address(VIP_INDEX)), "_alert_webhook": ALERT_WEBHOOK}
    if settings.kong_package:
        values["_gateway"] = "kong"
    return [word for suffix, value in values.items() for word in ("-e", f"new_inventory{suffix}={value}")]


def ensure_inventory(console: Console, settings: Settings) -> None:
    """An inventory that exists is kept with its edits, so the lab grows as a platform does."""
    if not settings.inventory.exists():
        arguments = ("sutazai.platform.new_inventory", *new_inventory_arguments(settings))
        _ansible(console, settings, "ansible-playbook", *arguments, failure="new_inventory failed.")
        if settings.size == "small":
            variables.add_consumers(settings.inventory / "group_vars" / "gateways.yml")
            if settings.applications:
                applications.add(console, settings, HOSTS["small"])
            if settings.compose_platform != "0":
                compose_platform.add(settings, HOSTS["small"])
        console.note(f"new_inventory wrote {settings.inventory.relative_to(settings.checkout)}")
    listed, containers, *_ = settings.host_files
    try:
        addresses = yaml.safe_load(listed.read_text(encoding="utf-8"))["all"]["hosts"]
        content = container_settings(settings, {name: host["platform_address"] for name, host in addresses.items()})
    except (OSError, yaml.YAMLError, KeyError, TypeError, AttributeError, ValueError) as error:
        raise LabError(
            f"Cannot read the hosts in {listed}: {error!r}.",
            f"List each host below all.hosts, with a platform_address in {settings.subnet}.",
        ) from None
    variables.write_generated(containers, content)


def container_settings(settings: Settings, addresses: Mapping[str, str]) -> dict[str, Any]:
    """An inventory file with what the lab needs to create each host's container."""
    hosts: dict[str, dict[str, object]] = {}
    for name, text in addresses.items():
        address = ipaddress.IPv4Address(text)
        if address not in settings.subnet:
            raise ValueError(f"{name} has the address {address}")
        hosts[name] = {
            "lab_address_index": int(address) - int(settings.subnet.network_address),
            "lab_memory_mb": MEMORY_MB,
            "ollama_models": "{{ lab_models }}",  # a host variable, to override group_vars/ollama.yml
            "ollama_allow_cpu": True,  # the lab's build has no GPU libraries
            **({"lab_like_server": True} if name == LIKE_SERVER else {}),
        }
        if name in CLOUD:
            layout, index = CLOUD[name]
            hosts[name] |= {"lab_resolver": layout, "lab_ssh_address": settings.address(index)}
    # The end-to-end tests run their clients on the first host.
    return {"all": {"hosts": hosts, "children": {"clients": {"hosts": {next(iter(hosts)): None}}}}}


def models() -> list[dict[str, Any]]:
    """The models of a new inventory with short responses: on two shared cores, a long one takes 20 seconds."""
    chat, embedding = builds.models()
    return [
        {**chat, "parameters": {**chat["parameters"], "num_predict": RESPONSE_TOKENS}},
        {**embedding, "kind": "embedding"},
    ]


def write_variables(settings: Settings, generated: Mapping[str, object]) -> None:
    """Ansible reads the files of group_vars/all in alphabetical order, so this one overrides those of new_inventory."""
    values = {
        **{name: value for name, value in generated.items() if name != "platform_artifact_mirror"},
        "platform_artifact_directory": str(settings.cache / "artifacts"),
        "platform_build_directory": str(settings.cache / "builds"),
    }
    variables.write_generated(settings.generated_file, values)


def remove(settings: Settings) -> None:
    """Their secrets and CA belong to the hosts, and go with them."""
    for size in HOSTS:
        if (settings.directory / size).exists():
            shutil.rmtree(settings.directory / size)
