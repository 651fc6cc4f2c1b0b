"""Usage: python -m lab up|hosts|fresh|status|env|kill|start|down|image|new-secrets|forget-secrets

The lab targets of the Makefile run these commands. `make help` describes the targets, and docs/contribute/lab.md lists the settings.
"""

from __future__ import annotations

import dataclasses
import fcntl
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import yaml

from lab import (
    agent_image,
    bucket,
    builds,
    checks,
    combined,
    converge,
    engine,
    furnished,
    image,
    installed,
    inventory,
    mirror,
    network,
    nodes,
    power,
    runtime,
    shell,
    status,
    variables,
)
from lab import command as command_module
from lab import keys as ssh_keys
from lab.console import Console, count, duration
from lab.errors import LabError
from lab.inventory import Host
from lab.settings import Settings, load

CHECKOUT = Path(__file__).resolve().parent.parent
STEPS = {"up": 8, "fresh": 9, "hosts": 7, "image": 3} | dict.fromkeys(
    ("down", "status", "env", "kill", "start", "new-secrets", "forget-secrets"), 1
)


@contextmanager
def exclusive(settings: Settings) -> Iterator[None]:
    """One command at a time may change a lab: another one waits or is refused. The lock ends with the process, however it ends."""
    path = Path("/run/lock") if Path("/run/lock").is_dir() else Path("/run")
    with (path / f"{settings.name}.lock").open("a+") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | (0 if settings.wait else fcntl.LOCK_NB))
        except BlockingIOError:
            file.seek(0)
            raise LabError(
                f"Another lab command is running (process {file.read().strip() or 'unknown'}).",
                "Stop the other command with Ctrl-C, or set LAB_WAIT=1 to wait until it ends.",
            ) from None
        file.truncate(0)
        file.write(f"{os.getpid()}\n")
        file.flush()
        yield


@contextmanager
def ended_together() -> Iterator[None]:
    """When this thread fails or is interrupted, what runs beside it isn't waited for."""
    try:
        yield
    except BaseException:
        command_module.stop_all()
        raise


def free_bytes(path: Path) -> int:
    while not path.exists():
        path = path.parent
    return shutil.disk_usage(path).free


def check_machine(console: Console, settings: Settings, hosts: list[Host], build: bool) -> None:
    if shutil.which("ip") is None:
        raise LabError("The program `ip` is missing.", "Install the Debian package iproute2.")
    if shutil.which("ssh") is None or shutil.which("ssh-keygen") is None:
        raise LabError("The SSH client is missing.", "Install the Debian package openssh-client.")
    engine.check_host()
    here: set[str] = set()
    if engine.running():
        nodes.check_owner(settings)
        here = {c.host for c in nodes.containers(settings) if c.role == "host" and c.state == "running"}
    new = [host for host in hosts if host.name not in here]
    if new:
        needed = checks.memory_needed(new)
        checks.require_memory(checks.memory_available(Path("/proc/meminfo").read_text()), needed, len(new))
    for path, needed in zip((engine.root_directory(), settings.cache), checks.disk_needed(new, build), strict=True):
        checks.require_disk(str(path), free_bytes(path), needed)
    if not engine.running() or network.existing_subnet(settings.name) != str(settings.subnet):
        network.check_subnet(settings)
    console.note(
        f"{count(len(hosts), 'host')} ({len(here & {h.name for h in hosts})} already running), {os.cpu_count()} CPU cores"
    )


def announce(console: Console, settings: Settings, command: str, hosts: list[Host], build: bool) -> None:
    engine_disk, cache_disk = checks.disk_needed(hosts, build)
    estimate = "1 to 2 minutes" if command == "hosts" else "10 to 15 minutes" if len(hosts) > 20 else "about 10 minutes"
    if build:
        more = "10 minutes" if settings.installed else "half an hour"
        estimate += f", plus up to {more} for downloads and builds that are not cached yet"
    console.say(
        f"The lab has {count(len(hosts), 'Debian host')} in {settings.subnet}. Each host is a container on this machine, managed over SSH."
    )
    console.note(f"memory   {checks.gib(checks.memory_needed(hosts))}")
    console.note(
        f"disk     {checks.gib(engine_disk)} for hosts, {checks.gib(cache_disk)} for the cache {settings.cache}"
    )
    console.note(
        "network  this machine's Debian mirror, PyPI, the Go module proxy and Hugging Face (see docs/contribute/lab.md)"
    )
    console.note(f"time     {estimate}")
    console.note(f"log      {console.log_path}")


def versions_in_use(settings: Settings) -> dict[str, object]:
    """The generated variables of an existing lab, whose data a different default version might not open."""
    if not (settings.generated_file.exists() and combined.exists(settings)):
        return {}
    return dict(yaml.safe_load(settings.generated_file.read_text(encoding="utf-8")) or {})


def hosts_up(console: Console, settings: Settings, command: str) -> list[Host]:
    if settings.installed:
        installed.install_collection(console, settings)
        installed.ensure_inventory(console, settings)
    everyone = inventory.load(*settings.host_files)
    hosts = inventory.select(everyone, settings.hosts)
    known = builds.load() if command == "fresh" else builds.keeping(builds.load(), versions_in_use(settings))
    models = installed.models()
    artifacts = builds.choose(
        [*known, *builds.model_files(models)],
        settings.consul_versions,
        {group for host in everyone for group in host.groups},
    )
    build = not all(builds.cached(settings, artifact) for artifact in artifacts)
    announce(console, settings, command, hosts, build)

    with console.step("check", "Check this machine"):
        check_machine(console, settings, hosts, build)
    with console.step("engine", "Start Docker"):
        engine.ensure(console, settings.directory)
        nodes.check_owner(settings)
    if command == "fresh":
        with console.step("remove", "Remove the existing hosts"):
            removed = nodes.remove(console, settings, [host.name for host in hosts])
            forget_facts(settings)
            console.note(f"removed {count(len(removed), 'host')}; kept caches, keys and secrets")
    with console.step("image", "Prepare the host image"):
        releases = sorted({host.release or settings.release for host in hosts} | {settings.release, builds.RELEASE})
        images = {release: image.ensure(console, settings, release) for release in releases}
    with console.step("mirror", "Start the network and the package mirror"):
        network.ensure(console, settings)
        mirror.ensure(console, settings, images[settings.release])
        bucket.ensure(console, settings, images[settings.release])
        most = furnished.ensure(console, settings, images[settings.release])
    with ThreadPoolExecutor(1) as pool, ended_together():
        began = time.monotonic()
        getting = pool.submit(builds.ensure, console, settings, images[builds.RELEASE], artifacts)
        with console.step("hosts", f"Start {count(len(hosts), 'host')}"):
            ssh_keys.controller_key(settings)
            image_of = {
                host.name: most if furnished.suits(settings, host) else images[host.release or settings.release]
                for host in hosts
            }
            for host in hosts:
                if host.resolver:
                    image_of[host.name] = furnished.with_resolver(console, settings, image_of[host.name])
            nodes.ensure(console, settings, hosts, image_of)
            ssh_keys.write_known_hosts(settings, everyone)
            nodes.wait_for_ssh(console, settings, hosts)
        with console.step("artifacts_wait", "Download or build the third-party programs"):
            ready = getting.result()
            more: dict[str, object] = {"lab_models": models}
            if not settings.installed:  # there, site builds the runtime and the image
                # Of all hosts, also with HOSTS: the whole inventory is checked.
                on = {host.release or settings.release for host in everyone if runtime.groups() & set(host.groups)}
                more |= runtime.ensure(console, settings, on)
                more |= agent_image.ensure(console, settings, {group for host in everyone for group in host.groups})
    console.record("artifacts", time.monotonic() - began)
    with console.step("inventory", "Write the lab's inventory variables"):
        write_variables(console, settings, ready, more)
        combined.write(settings)
    return hosts


def write_variables(
    console: Console, settings: Settings, ready: list[builds.Ready], more: Mapping[str, object]
) -> None:
    if not settings.installed and variables.write_secrets(settings.secrets_file):
        console.note(f"generated secrets: {settings.secrets_file.relative_to(settings.checkout)}")
    settings.state.mkdir(mode=0o700, exist_ok=True)
    settings.api_key_file.parent.mkdir(mode=0o700, exist_ok=True)  # an inventory from the bucket lacks it
    settings.control_path_directory.mkdir(parents=True, exist_ok=True, mode=0o700)
    values = {
        **variables.overrides(),
        "lab_name": settings.name,
        "lab_directory": str(settings.directory),
        "lab_subnet": str(settings.subnet),
        # Plain text, because this is evaluated for every task of every host: a filter that has to be imported there costs more than the task.
        "lab_subnet_prefix": settings.gateway.rpartition(".")[0],
        "ansible_control_path_dir": str(settings.control_path_directory),
        "platform_package_proxy": mirror.package_proxy(settings),
        "platform_artifact_mirror": mirror.artifact_url(settings),
        **builds.variables(ready),
        **more,
    }
    if settings.kong_package:
        values |= {"kong_package_url": settings.kong_package, "kong_package_sha256": settings.kong_sha256}
    if not settings.state_in_inventory:
        values["platform_state_directory"] = str(settings.state)
        values["platform_api_key_file"] = str(settings.api_key_file)
    if settings.installed:
        installed.write_variables(settings, values)
    else:
        variables.write_example(settings.group_vars.parent, bool(settings.kong_package))
        variables.write_generated(settings.generated_file, values)


def up(console: Console, settings: Settings, command: str) -> None:
    hosts = hosts_up(console, settings, command)
    with console.step("converge", "Install the platform (ansible-playbook site.yml)"):
        progress = converge.site(console, settings)
    console.say(f"[{duration(console.elapsed):>5}] done")
    console.say()
    if settings.installed:  # site has verified each layer and sent a request
        (settings.project / "connect.txt").write_text("\n".join(progress.connection), encoding="utf-8")
        for line in (*progress.connection, *status.footer(settings, hosts)):
            console.say(line)
        return
    status.show(console, settings)
    for line in progress.connection:
        console.say(line)


def down(console: Console, settings: Settings) -> None:
    with console.step("down", "Remove the lab"):
        if engine.running() or shutil.which("dockerd"):
            engine.ensure(console, settings.directory)  # a stopped Docker still has the hosts and their data
            removed = nodes.remove(console, settings)
            network.remove(console, settings)
            forget_facts(settings)
            console.note(f"removed {count(len(removed), 'container')} and the network")
        else:
            console.note("Docker is not installed, so there are no hosts to remove")
        combined.remove(settings)
        installed.remove(settings)
        if settings.purge:
            purge(console, settings)
        elif engine.running():
            console.note(f"kept: images, {settings.cache}, SSH keys, the full lab's secrets (PURGE=1 removes them)")
            console.note(f"kept until the next reboot: the `unreachable` route for {settings.subnet}")


def forget_facts(settings: Settings) -> None:
    """What Ansible remembers of hosts that are gone would be wrong of the next ones with their names."""
    shutil.rmtree(settings.checkout / ".cache" / "facts", ignore_errors=True)


def purge(console: Console, settings: Settings) -> None:
    if engine.running():
        image.remove_all(console)
        if engine.stop_own(console, settings.directory):
            console.note("stopped the Docker daemon that the lab had started")
    network.remove_fallback(console, settings.subnet)
    forget_facts(settings)
    shutil.rmtree(settings.cache, ignore_errors=True)
    for name in ("generated.yml", "secrets.yml"):
        (dataclasses.replace(settings, size="full").group_vars / name).unlink(missing_ok=True)
    console.note(f"removed the images, {settings.cache}, secrets and keys")
    for path in settings.directory.iterdir():
        if path.name != "log":
            shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()


def change_secrets(console: Console, settings: Settings, command: str) -> None:
    """For playbooks/rotate_secrets.yml, which brings the hosts to what the inventory has."""
    path = settings.secrets_file
    if not path.exists():
        raise LabError("The lab has no secrets yet.", "Run `make lab` first.")
    change = variables.renewed_secrets if command == "new-secrets" else variables.without_previous
    with console.step("secrets", "Update the secrets in the inventory"):
        if variables.write_secrets(path, lambda existing: change(existing, settings.secrets)):
            console.note(f"changed: {path.relative_to(settings.checkout)}")
            console.note(
                "next: ansible-playbook -i .lab/inventory playbooks/rotate_secrets.yml -e "
                f"rotate_secrets_component={settings.secrets}"
            )
        else:
            console.note("nothing to change")


def build_image(console: Console, settings: Settings) -> None:
    release = os.environ.get("RELEASE") or settings.release
    with console.step("check", "Check this machine"):
        engine.check_host()
    with console.step("engine", "Start Docker"):
        engine.ensure(console, settings.directory)
    with console.step("image", f"Prepare the host image for Debian {release}"):
        image.ensure(console, settings, release)
        console.note(f"tagged as {image.REPOSITORY}:{release}")


def main(arguments: list[str]) -> int:
    if len(arguments) != 1 or arguments[0] not in STEPS:
        print(__doc__, file=sys.stderr)
        return 2
    command = arguments[0]
    console = None
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        settings = combined.sized(load(CHECKOUT))
        if command == "env":
            print("\n".join(shell.exports(combined.as_made(settings))))
            return 0
        if os.geteuid() != 0:
            raise LabError(
                "The lab needs root privileges to create containers, a bridge and a route.",
                f"Run `sudo make lab{'' if command == 'up' else '-' + command}`.",
            )
        settings.directory.mkdir(mode=0o755, exist_ok=True)
        console = Console(settings.directory, command, STEPS[command])
        if command == "status":
            return 0 if status.show(console, combined.as_made(settings)) else 1
        settings = combined.as_made(settings) if command in ("kill", "start") else combined.for_parts(settings)
        with exclusive(settings):
            if command == "down":
                down(console, settings)
            elif command in ("new-secrets", "forget-secrets"):
                change_secrets(console, settings, command)
            elif command == "kill":
                power.kill(console, settings)
            elif command == "start":
                power.start(console, settings)
            elif command == "image":
                build_image(console, settings)
            elif command == "hosts":
                hosts_up(console, settings, command)
                console.say(f"[{duration(console.elapsed):>5}] The hosts are up.")
                site = f"ansible-playbook -i {settings.made_inventory.relative_to(CHECKOUT)} site.yml"
                console.note(f"To install the platform, run: {site}")
            else:
                up(console, settings, command)
    except LabError as error:
        if console:
            console.failed(error)
        else:
            print(f"FAILED: {error.problem}\n  Fix: {error.way_out}", file=sys.stderr)
        return 1
    except (OSError, subprocess.SubprocessError) as error:
        said = (getattr(error, "stderr", None) or "").splitlines()[-8:]
        failure = LabError(f"{error}", "See the full log for details.", said)
        if not console:
            raise
        console.failed(failure)
        return 1
    except KeyboardInterrupt:
        if console:
            console.say("\nInterrupted. Run the same command to resume, or `make lab-down` to remove the lab.")
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
