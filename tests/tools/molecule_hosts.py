"""Creates and removes a Molecule scenario's hosts. They share the lab's network and mirror, and leave a lab running.

python -m tests.tools.molecule_hosts STEP    reads the scenario's platforms as JSON from stdin
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import sys
from pathlib import Path

from lab import agent_image, builds, engine, furnished, image, keys, mirror, network, nodes, runtime, variables
from lab.__main__ import exclusive
from lab.command import output
from lab.console import Console
from lab.errors import LabError
from lab.inventory import Host
from lab.settings import Settings, load
from tests.tools.run import CHECKOUT

RELEASES = {"13": "trixie", "12": "bookworm"}
GROUP_VARS = CHECKOUT / ".config/molecule/inventory/group_vars/all"
FIRST_INDEX = 200  # the lab's hosts have lower addresses
PREFIX = "molecule-"


class MoleculeSettings(Settings):
    """The lab's network and caches, with separate keys, logs and SSH connections."""

    @property
    def directory(self) -> Path:
        return CHECKOUT / ".cache" / "molecule"

    @property
    def control_path_directory(self) -> Path:
        return Path.home() / ".ansible" / "cp" / f"{self.name}-molecule"


def lab_settings() -> Settings:
    return MoleculeSettings(**{**vars(load(CHECKOUT)), "size": ""})


def start_docker(console: Console, settings: Settings, hosts: list[Host]) -> None:
    engine.ensure(console, settings.directory)
    own = {(host.name, str(settings.checkout)) for host in hosts}
    for other in nodes.containers(settings):
        if other.host.startswith(PREFIX) and (other.host, other.checkout) not in own:
            scenario = other.host.removeprefix(PREFIX).rpartition("-")[0].replace("-", "_")
            raise LabError(
                f"The container {other.name} belongs to another scenario, and all scenarios use the same addresses.",
                f"Run `molecule destroy -s {scenario}` in {other.checkout}, or remove its containers with `docker rm -fv`.",
            )


def build_images(console: Console, settings: Settings, hosts: list[Host]) -> None:
    for release in sorted({settings.release, hosts[0].release}):
        image.ensure(console, settings, release)


def start_mirror(console: Console, settings: Settings, _hosts: list[Host]) -> None:
    if network.existing_subnet(settings.name) != str(settings.subnet):
        network.check_subnet(settings)
    network.ensure(console, settings)
    # mirror.ensure would replace a lab's mirror that has another image.
    if not any(each.role == "mirror" and each.state == "running" for each in nodes.containers(settings)):
        mirror.ensure(console, settings, image.ensure(console, settings, settings.release))
    mirror.add_kong(settings)


def provide_artifacts(console: Console, settings: Settings, hosts: list[Host]) -> None:
    """Puts the programs on the mirror, and writes the inventory's variables, which include their checksums."""
    groups = {group for host in hosts for group in host.groups}
    chosen = builds.choose([*builds.load(), *builds.model_files()], settings.consul_versions, groups)
    needed = [each for each in chosen if each.name != "consul" or "consul_servers" in groups]
    ready = builds.ensure(console, settings, image.ensure(console, settings, builds.RELEASE), needed)
    values = {
        "molecule_addresses": {host.name: settings.address(host.index) for host in hosts},
        "molecule_directory": str(settings.directory),
        "platform_package_proxy": mirror.package_proxy(settings),
        "platform_artifact_mirror": mirror.artifact_url(settings),
        "platform_subnet": str(settings.subnet),
        "lab_artifact_directory": str(settings.cache / "artifacts"),
        "lab_models": builds.models(),
        **builds.variables(ready),
        **runtime.ensure(console, settings, [hosts[0].release] if runtime.groups() & groups else []),
        **agent_image.ensure(console, settings, groups),
    }
    variables.write_secrets(GROUP_VARS / "secrets.yml")
    variables.write_generated(GROUP_VARS / "generated.yml", values)


def start_hosts(console: Console, settings: Settings, hosts: list[Host]) -> None:
    plain = image.ensure(console, settings, hosts[0].release)
    images = {host.name: plain for host in hosts}
    for host in hosts:
        # This image has the packages of base, consul and exporter, so it must not be used to test those roles.
        if "prepare_consul" in host.groups and "monitoring" not in host.groups and furnished.suits(settings, host):
            images[host.name] = furnished.ensure(console, settings, plain)
    # An interrupted run may have left hosts, and the CA that they trust.
    nodes.remove(console, settings, list(images))
    state = settings.directory / "state"
    if state.exists():
        shutil.rmtree(state)
    state.mkdir(mode=0o700)
    nodes.ensure(console, settings, hosts, images)
    keys.write_known_hosts(settings, hosts)
    nodes.wait_for_ssh(console, settings, hosts)
    for host in hosts:  # Debian 12's Docker must write the network settings of its containers
        if (host.release or settings.release) == "bookworm" and nodes.ENGINE_GROUPS & set(host.groups):
            remount = "mount --bind /proc/sys/net /proc/sys/net && mount -o remount,bind,rw /proc/sys/net"
            output(["docker", "exec", settings.container(host.name), "sh", "-c", remount])


def destroy(console: Console, settings: Settings, hosts: list[Host]) -> None:
    """Removes the hosts, and also the mirror and the network if nothing else uses them."""
    if not engine.running():
        return
    checkout = str(settings.checkout)
    own = {each.host for each in nodes.containers(settings) if each.checkout == checkout}
    nodes.remove(console, settings, own & {host.name for host in hosts})
    # A lab command that holds the lock needs the mirror.
    with contextlib.suppress(LabError), exclusive(settings):
        if [(each.role, each.checkout) for each in nodes.containers(settings)] == [("mirror", checkout)]:
            nodes.discard(console, settings.container(mirror.HOST))
            network.remove(console, settings)


STEPS = {
    "docker": start_docker,
    "image": build_images,
    "mirror": start_mirror,
    "artifacts": provide_artifacts,
    "hosts": start_hosts,
    "destroy": destroy,
}


def parse_hosts(platforms: str, debian: str) -> list[Host]:
    if debian not in RELEASES:
        raise LabError(f"DEBIAN={debian} is not supported.", f"Use {' or '.join(RELEASES)}.")
    hosts = [
        Host(
            platform["name"],
            index,
            tuple(platform.get("groups", ())),
            RELEASES[debian],
            like_server="like_server" in platform.get("groups", ()),
        )
        for index, platform in enumerate(json.loads(platforms), FIRST_INDEX)
    ]
    for host in hosts:
        if not host.name.startswith(PREFIX):
            raise LabError(f"The name {host.name} could belong to a lab's host.", f"Use {PREFIX}<scenario>-<number>.")
    return hosts


def main(arguments: list[str]) -> int:
    if len(arguments) != 1 or arguments[0] not in STEPS:
        print(__doc__, file=sys.stderr)
        return 2
    (step,) = arguments
    try:
        hosts, settings = parse_hosts(sys.stdin.read(), os.environ.get("DEBIAN") or "13"), lab_settings()
        if os.geteuid() != 0:
            raise LabError("The hosts need containers, a bridge and a route.", "Run Molecule as root.")
        with contextlib.nullcontext() if step == "destroy" else exclusive(settings):
            STEPS[step](Console(settings.directory, step, 1), settings, hosts)
    except LabError as error:
        print(error.problem, *error.tail, error.way_out, sep="\n", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
