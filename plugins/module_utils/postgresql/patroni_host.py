# Apache License 2.0 (see LICENSE)
"""What a host holds before Patroni is set up on it: data directories and other clusters. Reads files only."""

from __future__ import annotations

import glob
import os
import re
import struct

from ansible_collections.sutazai.platform.plugins.module_utils.common.host import text

# Keeps Patroni from starting on a member whose restore was begun and isn't finished (tasks/stop.yml of the role).
RESTORING = "/etc/systemd/system/patroni.service.d/restoring.conf"


def data_directory(path: str) -> dict:
    """Whether there is a database cluster, of which version, and its system identifier (the first 8 bytes of pg_control)."""
    version = text(os.path.join(path, "PG_VERSION")).strip()
    identifier = ""
    try:
        with open(os.path.join(path, "global", "pg_control"), "rb") as handle:
            identifier = str(struct.unpack("<Q", handle.read(8))[0])
    except (OSError, struct.error):
        pass
    return {"present": bool(version), "version": version, "system_identifier": identifier if identifier != "0" else ""}


def watchdog(root: str = "/") -> bool:
    """Whether there is a watchdog device, or the kernel has one that Patroni's unit loads."""
    module = os.path.join(root, "lib/modules", os.uname().release, "kernel/drivers/watchdog/softdog.ko*")
    return os.path.exists(os.path.join(root, "dev/watchdog")) or bool(glob.glob(module))


def debian_clusters(root: str, ours: str) -> list[str]:
    """Clusters that Debian's own tools manage beside ours, as version/name."""
    found = []
    for file in sorted(glob.glob(os.path.join(root, "*", "*", "postgresql.conf"))):
        if f"data_directory = '{ours}'" not in text(file).replace('"', "'"):
            found.append("/".join(file.split(os.sep)[-3:-1]))
    return found


def problems(
    path: str,
    data: dict,
    wanted_version: str,
    others: list[str],
    initialize: str,
    peers: dict[str, str],
    restoring: bool = False,
) -> list[str]:
    """Why Patroni must not be started on this host. `peers` are the system identifiers that running members report."""
    found = []
    if restoring:
        found.append(
            "A database restore was started on this host and did not finish. Run sutazai.platform.restore again "
            f"with the same options. To keep the current data instead, delete {RESTORING} and run `systemctl "
            "daemon-reload`."
        )
    if others:
        found.append(
            f"This host has the Debian-managed PostgreSQL cluster {', '.join(others)}, which would use the same port. "
            "That cluster was not changed. Move its data elsewhere, then drop the cluster with pg_dropcluster. "
            "Alternatively, remove this host from the group postgresql."
        )
    if not data["present"]:
        if os.path.isdir(os.path.join(path, "lost+found")):
            found.append(
                f"{path} is a mount point (it contains lost+found), but PostgreSQL needs an empty data "
                "directory. Set patroni_data_directory to a subdirectory, such as "
                f"{os.path.join(path, 'data')}."
            )
        return found
    if data["version"] != wanted_version:
        found.append(
            f"{path} contains data of PostgreSQL {data['version']}, but this role installs PostgreSQL "
            f"{wanted_version}. The role does not perform major upgrades. Set patroni_data_directory to another path, "
            "or remove this host from the group postgresql."
        )
    mine = data["system_identifier"]
    for whom, identifier in ([("Consul (the cluster's initialize key)", initialize)] if initialize else []) + sorted(
        peers.items()
    ):
        if mine and identifier and identifier != mine:
            found.append(
                f"{path} contains another cluster's data: its system identifier is {mine}, but {whom} has "
                f"{identifier}. The data was not changed. To run a separate cluster, change "
                "patroni_data_directory or patroni_scope. If the data is not needed, move it out of the "
                "directory."
            )
            break
    return found


def consul_token(configuration: str) -> str:
    """Patroni's token, from its configuration."""
    token = re.search(r"^  token: ['\"]?([0-9a-fA-F-]{36})", configuration, re.MULTILINE)
    return token.group(1) if token else ""


def forgotten(keys: list[str], prefix: str) -> list[str]:
    """What Consul has to forget of a cluster so that it can be founded anew: all but its settings."""
    return sorted(key for key in keys if key.startswith(prefix) and key != f"{prefix}config")
