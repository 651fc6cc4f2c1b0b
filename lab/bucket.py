"""The lab's bucket for off-site backups (LAB_BUCKET=1): SeaweedFS in a container that outlives the hosts."""

from __future__ import annotations

import secrets
import shutil
from pathlib import Path

import yaml

from lab import nodes, seaweedfs
from lab.command import run
from lab.console import Console
from lab.errors import LabError
from lab.settings import Settings

HOST = "bucket"
ADDRESS_INDEX = 250
PORTS = range(8333, 8333 + seaweedfs.PORT_COUNT)


def variables_file(settings: Settings) -> Path:
    return settings.group_vars / "bucket.yml"


def ensure(console: Console, settings: Settings, image: str) -> None:
    """An inventory that has the bucket keeps it in later runs."""
    if not (settings.bucket or variables_file(settings).exists()):
        return
    if not settings.installed:
        raise LabError("LAB_BUCKET does not work with the full lab.", "Set SIZE=small.")
    if not shutil.which("restic"):
        raise LabError("The program `restic` is missing.", "Install the Debian package restic.")
    directory, address = settings.project / HOST, settings.address(ADDRESS_INDEX)
    if not variables_file(settings).exists():
        values = {
            "platform_backup_bucket": f"https://{address}:{PORTS[0]}/backups/lab",
            "offsite_ca_file": str(directory / "ca.crt"),
            "offsite_access_key_id": "lab",
            # The lab's vault is not encrypted, so offsite_controller_password stands in for the vault password.
            **{f"offsite_{name}": secrets.token_hex(20) for name in ("secret_key", "password", "controller_password")},
        }
        nodes.discard(console, settings.container(HOST))
        seaweedfs.configure(directory, address, values["offsite_access_key_id"], values["offsite_secret_key"])
        variables_file(settings).touch(mode=0o600)
        variables_file(settings).write_text("---\n" + yaml.safe_dump(values, sort_keys=False), encoding="utf-8")
    if any(container.role == HOST for container in nodes.containers(settings)):
        run(console, ["docker", "start", settings.container(HOST)], failure="Docker could not start the bucket.")
    else:
        _create(console, settings, image, directory)
    if not seaweedfs.wait(address, PORTS[0], directory / "ca.crt"):
        raise LabError("The bucket does not respond.", f"See `docker logs {settings.container(HOST)}`.")
    console.note(f"bucket: https://{address}:{PORTS[0]}")


def _create(console: Console, settings: Settings, image: str, directory: Path) -> None:
    if not seaweedfs.PROGRAM:
        raise LabError("The lab's bucket needs the program `weed`.", seaweedfs.MISSING)
    shutil.copy(seaweedfs.PROGRAM, directory / "weed")
    address, mounted = settings.address(ADDRESS_INDEX), Path("/etc/bucket")
    arguments = ["docker", "run", "--detach", "--init", "--name", settings.container(HOST), "--hostname", HOST]
    arguments += [*nodes.labels(settings, HOST, HOST, image), "--network", settings.name, "--ip", address]
    arguments += ["--volume", f"{directory}:{mounted}:ro", "--volume", "/data", "--entrypoint", f"{mounted}/weed"]
    arguments += [image, *seaweedfs.arguments(mounted, Path("/data"), address, PORTS)]
    run(console, arguments, failure="Docker could not start the bucket.")
