#!/usr/bin/python
"""Manage the directories of the applications' replicated volumes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_directories
short_description: Manage the directories of replicated volumes
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Creates and deletes the directories, and moves local volumes into them. Fails if the replicated file system is not mounted.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  step:
    description:
      - V(inspect) lists this node's Docker volumes and the missing directories.
      - V(stop), on a manager, rejects changes of storage that would lose data, and removes the services of the volumes that move.
      - V(copy) copies this node's local volumes, and keeps the originals. V(unpin), on a manager, then removes their node labels.
      - V(create) creates the missing directories, with their first content from the controller.
      - V(delete) deletes all directories of the applications in O(names).
    type: str
    required: true
    choices: [inspect, stop, copy, unpin, create, delete]
  applications:
    description: The result of the lookup P(sutazai.platform.applications#lookup), as the source of O(volumes). The value stays on the controller.
    type: list
    elements: dict
  volumes: {description: "The planned volumes, each with the key C(application).", type: list, elements: dict, default: []}
  names: {description: The applications whose volumes may be moved or deleted., type: list, elements: str, default: []}
  abandon: {description: The names of the data that may lose its users., type: list, elements: str, default: [], version_added: 0.4.0}
  local: {description: RV(local) by the address of each node in the run., type: dict, default: {}}
  root: {description: The mount point of the replicated file system., type: path, default: /srv/sutazai-volumes}
  protected_directory: {description: A directory on the controller that must never be copied., type: str}
  transfer: {description: An archive with first content. The action plugin sets this option., type: path}
  wait_seconds: {description: "Time to wait until the containers have stopped, in seconds.", type: int, default: 600}
attributes:
  check_mode: {support: full, description: Reports the changes without making them.}
  diff_mode: {support: full, description: Lists the new or deleted directories.}
"""

EXAMPLES = r"""
- name: Create the directories of the replicated volumes
  sutazai.platform.application_directories:
    step: create
    applications: "{{ query('sutazai.platform.applications') }}"
"""

RETURN = r"""
local: {description: Whether each Docker volume on this node has driver options., returned: for V(inspect), type: dict}
missing: {description: The directories that do not exist., returned: for V(inspect), type: list, elements: str}
moves: {description: "The volumes that move, each with its node's C(address).", returned: for V(stop), type: list, elements: dict}
"""

import json
import os
import subprocess
import tarfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import daemon
from ansible_collections.sutazai.platform.plugins.module_utils.applications.names import NAME
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import pins
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    no_swarm_yet,
    update_spec,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Cluster, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.volumes import directories, moves


def stop(engine: Engine, given: Mapping[str, Any], check_mode: bool) -> list[dict[str, Any]]:
    if check_mode and no_swarm_yet(engine):
        return []
    cluster, services = Cluster(engine), engine.get("/services")
    specs = [each["Spec"]["TaskTemplate"].get("ContainerSpec", {}) for each in services]
    used = {mount.get("Source") for spec in specs for mount in spec.get("Mounts") or ()}
    # The replicated data of these volumes is abandoned, by this run or by an earlier one.
    volumes = [
        each
        for each in given["volumes"]
        if each["storage"] == "replicated"
        or not (each["docker_name"] in used or f"{each['application']}/volumes/{each['name']}" in given["abandon"])
    ]
    moving: list[dict[str, Any]] = moves.planned(
        volumes, Path(given["root"]), cluster.nodes, given["local"], given["names"]
    )
    if moving and not check_mode:
        labels = {pins.label(each["application"], each["docker_name"]) for each in moving}
        users = [each for each in services if labels & pins.labels_of(each["Spec"])]
        cluster.remove_services(users, given["wait_seconds"])
    return moving


def copy(engine: Engine, volume: directories.Volume) -> None:
    name = volume["docker_name"]
    if engine.get(f"/containers/json?filters={quote(json.dumps({'volume': [name]}))}"):
        raise moves.MoveError(f"A container still uses {name}. Stop that container, and run the playbook again.")
    directories.copy(engine.get(f"/volumes/{name}")["Mountpoint"], volume)


def unpin(engine: Engine, volume: directories.Volume) -> None:
    for node in moves.holders(volume, engine.get("/nodes")):
        labels = dict(node["Spec"]["Labels"])
        del labels[pins.label(volume["application"], volume["docker_name"])]
        update_spec(engine, f"/nodes/{node['ID']}", node, {**node["Spec"], "Labels": labels})


def run(given: Mapping[str, Any], check_mode: bool) -> dict[str, Any]:
    engine, step = Engine(given["socket"], patient=True), given["step"]
    replicated = [each for each in given["volumes"] if each["storage"] == "replicated"]
    if not check_mode and not os.path.ismount(given["root"]):
        raise OSError(f"{given['root']} is not mounted. Run `sutazai-volumes health`, or the playbook site.")
    if step == "inspect":
        found = [] if check_mode and not engine.there() else engine.get("/volumes")["Volumes"] or []
        local = {each["Name"]: bool(each.get("Options")) for each in found}
        return {"local": local, "missing": directories.missing(replicated)}
    if step == "stop":
        moving = stop(engine, given, check_mode)
        return {"changed": bool(moving), "moves": moving}
    if step == "delete":
        deleted = directories.delete([Path(given["root"], name) for name in given["names"]], check_mode)
        return {"changed": bool(deleted), "diff": {"before": "".join(f"{path}\n" for path in deleted), "after": ""}}
    for volume in () if check_mode else replicated:
        if step == "create":
            directories.create(volume, given["transfer"])
        else:
            (copy if step == "copy" else unpin)(engine, volume)
    return {"changed": bool(replicated)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "step": {"required": True, "choices": ["inspect", "stop", "copy", "unpin", "create", "delete"]},
            "applications": {"type": "list", "elements": "dict"},
            "volumes": {"type": "list", "elements": "dict", "default": []},
            "names": {"type": "list", "elements": "str", "default": []},
            "abandon": {"type": "list", "elements": "str", "default": []},
            "local": {"type": "dict", "default": {}},
            "root": {"type": "path", "default": "/srv/sutazai-volumes"},
            "protected_directory": {"type": "str"},
            "transfer": {"type": "path"},
            "wait_seconds": {"type": "int", "default": 600},
        },
        supports_check_mode=True,
    )
    if invalid := [name for name in module.params["names"] if not NAME.fullmatch(name)]:
        module.fail_json(msg=f"{invalid[0]!r} is not the name of an application.")
    os.umask(0o022)
    try:
        result = run(module.params, module.check_mode)
    except (*daemon.FAILURES, ServiceError, moves.MoveError, tarfile.TarError, subprocess.SubprocessError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
