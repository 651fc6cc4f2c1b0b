#!/usr/bin/python
"""Inspect or create a GlusterFS brick, or mark the other bricks that need its files."""

from __future__ import annotations

DOCUMENTATION = r"""
module: glusterfs_brick
short_description: Inspect or prepare this host's copy of the GlusterFS volume
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Without O(members), only reads the host's state.
  - On a host with a brick, marks the bricks in O(empty) for a full self-heal, as C(gluster volume replace-brick) does. Run this step before
    those bricks start. On any other host, creates the brick.
options:
  directory: {description: The directory that contains the brick and the list of members., type: path, required: true}
  members: {description: The names of the hosts by position., type: list, elements: str}
  addresses: {description: The addresses of O(members)., type: list, elements: str}
  empty: {description: The members that have no files yet., type: list, elements: str, default: []}
  volume_id: {description: The volume's UUID., type: str}
  port: {description: The port of the bricks., type: int, default: 24011}
  volume_file: {description: The configuration of this host's client., type: path, default: /etc/sutazai/glusterfs/client.vol}
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: There is no diff.}
"""

EXAMPLES = r"""
- name: Read the state of the brick
  sutazai.platform.glusterfs_brick:
    directory: /var/lib/sutazai-volumes
"""

RETURN = r"""
members: {description: "The recorded hosts by position, or an empty list without a brick.", returned: success, type: list, elements: str}
has_fuse: {description: Whether the host has the FUSE device., returned: success, type: bool}
served_before: {description: Whether the brick's unit is installed., returned: success, type: bool}
mounted_before: {description: Whether the mount's unit is installed., returned: success, type: bool}
"""

import json
import os
import socket
import subprocess
import tempfile
import uuid
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable

UNITS = Path("/etc/systemd/system")
# GlusterFS accepts trusted.replace-brick only from this process ID, GF_CLIENT_PID_ADD_REPLICA_MOUNT.
REPLACING_CLIENT = "--client-pid=-12"


def require_stopped(name: str, address: str, port: int) -> None:
    """Writes to the former brick would count as delivered, so the new brick would never receive them."""
    try:
        socket.create_connection((address, port), 3).close()
    except OSError:
        return
    raise OSError(
        f"{name} still serves its former copy at {address}. Run `systemctl disable --now sutazai-volumes-brick "
        "sutazai-volumes-heal` there."
    )


def mark(brick: Path, volume_file: str, positions: list[int]) -> None:
    """The private mount needs no quorum, because this brick may be the only survivor."""
    mount = tempfile.mkdtemp(prefix="sutazai-volumes-", dir="/run")
    options = [REPLACING_CLIENT, "--xlator-option=replicate.quorum-type=none", "--log-file=/var/log/glusterfs/mark.log"]
    try:
        subprocess.run(["glusterfs", f"--volfile={volume_file}", *options, mount], check=True, timeout=180)
        for position in positions:
            os.setxattr(mount, "trusted.replace-brick", f"copy-{position}".encode())
            key = f"trusted.afr.copy-{position}"
            if key not in os.listxattr(brick) or not any(os.getxattr(brick, key)):
                raise OSError("This host's brick did not receive the mark. Start sutazai-volumes-brick.")
        durable.sync(brick)
    finally:
        subprocess.run(["umount", "--lazy", mount], check=False, capture_output=True)
        os.rmdir(mount)


def create(brick: Path, volume_id: str) -> None:
    brick.parent.mkdir(parents=True, exist_ok=True)
    brick.parent.chmod(0o700)
    brick.mkdir(exist_ok=True)
    if set(os.listdir(brick)) - {".glusterfs"}:
        raise OSError(f"{brick} has files, but no members.json is next to it. Move that directory away.")
    (brick / ".glusterfs").mkdir(mode=0o700, exist_ok=True)
    os.setxattr(brick, "trusted.glusterfs.volume-id", uuid.UUID(volume_id).bytes)
    durable.sync(brick)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "directory": {"type": "path", "required": True},
            "members": {"type": "list", "elements": "str"},
            "addresses": {"type": "list", "elements": "str"},
            "empty": {"type": "list", "elements": "str", "default": []},
            "volume_id": {"type": "str"},
            "port": {"type": "int", "default": 24011},
            "volume_file": {"type": "path", "default": "/etc/sutazai/glusterfs/client.vol"},
        },
        required_together=[("members", "addresses", "volume_id")],
        supports_check_mode=True,
    )
    given = module.params
    brick, record = Path(given["directory"], "brick"), Path(given["directory"], "members.json")
    try:
        recorded = json.loads(record.read_bytes()) if record.exists() and (brick / ".glusterfs").is_dir() else []
        if given["members"] and not module.check_mode:
            positions = [given["members"].index(name) for name in given["empty"]]
            if not recorded:
                create(brick, given["volume_id"])
            elif "trusted.gfid" in os.listxattr(brick):  # otherwise the first installation was interrupted
                for position in positions:
                    name, address = recorded[position]
                    require_stopped(name, address, given["port"])
                mark(brick, given["volume_file"], positions)
            durable.write(record, json.dumps(list(zip(given["members"], given["addresses"], strict=True))).encode())
    except (OSError, ValueError, subprocess.SubprocessError) as error:
        module.fail_json(msg=f"Cannot prepare the copy of the volumes in {given['directory']}: {error}")
    module.exit_json(
        changed=bool(given["members"]),
        members=[name for name, _address in recorded],
        has_fuse=os.path.exists("/dev/fuse"),
        served_before=(UNITS / "sutazai-volumes-brick.service").exists(),
        mounted_before=(UNITS / "sutazai-volumes.service").exists(),
    )


if __name__ == "__main__":
    main()
