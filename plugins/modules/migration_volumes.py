#!/usr/bin/python
"""Copy volumes between the old Docker host and this node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: migration_volumes
short_description: Copy volumes between the old Docker host and this node
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Runs one step of the migration's component C(volumes) on a Swarm node, with rsync over SSH.
  - The old host records which side of each volume is in use. A volume that is already on the side O(to) is left unchanged.
  - Before the module overwrites files with which the application has run, it copies them to another directory on their host.
requirements: [rsync 3.2.4 or later on both hosts, ssh]
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  step:
    description:
      - V(key) creates the node's SSH key.
      - V(copy) copies while the source is in use. V(compare) does the same, and reads every file on both sides. Before a move, both rehearse a rollback.
      - V(catch_up) copies the changes since V(compare). V(switch) also compares them, and no container may use the volumes meanwhile.
      - V(end) checks that the old copies are unchanged, and deletes the node's records. V(remove) deletes the node's copies.
    type: str
    required: true
    choices: [key, copy, compare, catch_up, switch, end, remove]
  to:
    description: The side that gets the files.
    type: str
    choices: [old, new]
    default: new
  directory:
    description: Directory of the node's SSH key.
    type: path
    required: true
  application:
    description: Name of the application that owns the volumes.
    type: str
    default: ""
  volumes:
    description: This node's entries of RV(sutazai.platform.migration_containers_info#module:volumes).
    type: list
    elements: dict
    default: []
  address:
    description: Address of the volume server on the old host.
    type: str
    default: ""
  port:
    description: Port of the volume server.
    type: int
    default: 7022
  host_key:
    description: Public SSH key of the volume server.
    type: str
    default: ""
  accept_loss:
    description: Whether to continue if the old copy has changed since the switch, or if the node's directory is another one.
    type: bool
    default: false
  keep_files:
    description: Whether to keep a copy of the files that a rollback or a repeated move overwrites.
    version_added: 0.4.0
    type: bool
    default: true
  root:
    description: Mount point of the replicated volumes.
    type: path
    default: /srv/sutazai-volumes
attributes:
  check_mode: {support: full, description: "Runs the step's checks, if the node has its key."}
  diff_mode: {support: none, description: The module shows no diff.}
"""

EXAMPLES = r"""
- name: Copy the volumes while the old containers run
  sutazai.platform.migration_volumes:
    step: copy
    directory: /var/lib/sutazai-migration-volumes
    application: shop
    address: 10.0.0.5
    host_key: "{{ server.public_key }}"
    volumes: "{{ containers.volumes }}"
"""

RETURN = r"""
public_key:
  description: The public key in O(directory).
  returned: for the step V(key)
  type: str
says:
  description: Messages for the operator.
  returned: always
  type: list
  elements: str
"""

import os
import subprocess
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, TypeVar

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.migration import volume_manifest
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.migration.volume_link import Link, public_key
from ansible_collections.sutazai.platform.plugins.module_utils.migration.volume_move import HOST, Volume, rehearse
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.service import APPLICATION

AT_ONCE = 4
RESERVE = 0.05
Result = TypeVar("Result")


def directories(given: Mapping[str, Any], pair: Mapping[str, str], check_mode: bool) -> tuple[Path, Path]:
    """The volume's directory, and that of the migration's records. Both are deleted with the application's data."""
    if pair["path"]:
        root, path = Path(given["root"]), Path(pair["path"])
        if not os.path.ismount(root):
            raise Stopped(f"{root} is not mounted. Run `sutazai-volumes health`, or the playbook site.")
        if path.resolve() != root.resolve() / path.relative_to(root):
            raise Stopped(f"{path} has a symbolic link. Replace the link with a directory.")
        return path, root / given["application"] / ".migration" / pair["key"]
    # A volume does not exist before its service's first task. Creating an existing volume returns that volume.
    engine, spec = Engine(given["socket"]), {"Name": pair["volume"], "Labels": {APPLICATION: given["application"]}}
    found = engine.get(f"/volumes/{pair['volume']}") if check_mode else engine.request("POST", "/volumes/create", spec)
    return Path(found["Mountpoint"]), Path(found["Mountpoint"]).with_name("migration")


def each(work: Callable[[Volume], Result], volumes: Sequence[Volume]) -> list[Result]:
    with ThreadPoolExecutor(AT_ONCE) as pool:
        return list(pool.map(work, volumes))


def require_space(volumes: Sequence[Volume], elsewhere: int, check_mode: bool) -> None:
    """Raises if a disk is too small. `elsewhere` is the size of the other nodes' volumes, which a rollback also keeps."""
    try:
        needs = [need for found in each(Volume.needs, volumes) for need in found]
    except Stopped as error:
        if check_mode and "is unknown" in str(error):  # check mode has not updated an earlier release's server
            return
        raise
    needed: Counter[tuple[str, int]] = Counter()
    for side, (place, device, free, total), size in [*needs, *((*need[:2], elsewhere) for need in needs[-1:])]:
        needed[side, device] += size
        if size and needed[side, device] > free - RESERVE * total:
            raise Stopped(
                f"The volumes and their copies for a rollback need at least {needed[side, device] / 1e9:.1f} GB more "
                f"in {place} on the {HOST[side]}. That disk has {free / 1e9:.1f} GB free, and must keep {RESERVE:.0%}. "
                "Enlarge that disk, or mount another one. To keep no such copies, set migration_volumes_keep_files to false."
            )


def run(given: Mapping[str, Any], check_mode: bool) -> dict[str, Any]:
    step, directory, began = given["step"], Path(given["directory"]), time.monotonic()
    had_key, keeps = (directory / "key").exists(), given.get("keep_files", True)
    if check_mode and not had_key:
        return {"changed": True, "says": ["The volumes were not checked, because this node has no key yet."]}
    if step == "key":
        return {"changed": not had_key, "public_key": public_key(directory), "says": []}
    link = Link(directory, given["address"], given["port"], given["host_key"])
    states = link.states()
    volumes = [
        Volume(link, pair["key"], pair["name"], *directories(given, pair, check_mode), states.get(pair["key"], {}))
        for pair in given["volumes"]
        if pair["key"] in states or not check_mode  # the server does not know a new volume yet
    ]
    for volume in volumes:
        volume.keeps = keeps
    pending = volumes if step in ("end", "remove") else [volume for volume in volumes if volume.side != given["to"]]
    if step not in ("catch_up", "switch"):
        each(lambda volume: volume.check(given["accept_loss"], retiring=step == "end"), pending)
    if step == "end" and (unmoved := [volume.name for volume in volumes if volume.side == "old"]):
        raise Stopped(
            f"The old host has the current files of {', '.join(unmoved)}. Roll back to phase 1, and migrate again."
        )
    if step in ("copy", "compare"):
        others = states.keys() - {volume.key for volume in pending} if given["to"] == "new" and keeps else set()
        require_space(pending, sum(states[key].get("bytes", 0) for key in others), check_mode)
    says = [
        f"{volume.path} has files from before the forced rollback, which were not copied back to {volume.name}."
        for volume in volumes
        if (step, given["to"]) == ("compare", "old") and volume.side == "old" and volume.token and not volume.is_copy
    ]
    if check_mode and step == "compare":
        says += [line for volume in pending if volume.side == "new" for line in volume.deletions(volume.scan("new"))]
    if check_mode or not pending:
        return {"changed": bool(pending), "says": says}
    if step == "end":
        each(Volume.end, pending)
    elif step == "remove":
        says += [line for lines in each(Volume.remove, pending) for line in lines]
    elif step in ("catch_up", "switch"):
        if unclaimed := [volume.name for volume in pending if volume.side == "old" and not volume.is_copy]:
            raise Stopped(f"{', '.join(unclaimed)} has no copy on this node. Run this again.")
        if step == "catch_up":
            each(Volume.catch_up, pending)
        else:
            counts, messages = zip(*each(Volume.switch, pending), strict=True)
            says.append(f"Copied and compared {sum(counts)} changed files in {time.monotonic() - began:.1f} s.")
            says += [line for lines in messages for line in lines]
    else:
        if given["to"] == "new":
            rehearse(link, directory)
        says += [line for volume in pending for line in volume.claim()]
        found = each(lambda volume: volume.copy_ahead(compare=step == "compare"), pending)
        says.append(
            f"{'Compared' if step == 'compare' else 'Copied'} {', '.join(volume.name for volume in pending)}: "
            f"{sum(map(volume_manifest.size, found)) / 1e6:.0f} MB in {sum(map(len, found))} files, in {time.monotonic() - began:.1f} s."
        )
        says += [line for volume, latest in zip(pending, found, strict=True) for line in volume.deletions(latest)]
    return {"changed": True, "says": says}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "step": {"required": True, "choices": ["key", "copy", "compare", "catch_up", "switch", "end", "remove"]},
            "to": {"choices": ["old", "new"], "default": "new"},
            "directory": {"type": "path", "required": True},
            "application": {"type": "str", "default": ""},
            "volumes": {"type": "list", "elements": "dict", "default": []},
            "address": {"type": "str", "default": ""},
            "port": {"type": "int", "default": 7022},
            "host_key": {"type": "str", "default": "", "no_log": False},
            "accept_loss": {"type": "bool", "default": False},
            "keep_files": {"type": "bool", "default": True},
            "root": {"type": "path", "default": "/srv/sutazai-volumes"},
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**run(module.params, module.check_mode))
    except (Stopped, OSError, EngineRefused, EngineUnreachable, subprocess.SubprocessError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
