#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Delete the Docker volumes of removed applications on one node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_volumes
short_description: Delete the Docker volumes of removed applications on one node
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Deletes the volumes that this node created for the services of the given applications, with their data. Files on an
    NFS server are kept. Run the module on every node, after M(sutazai.platform.application_services) has removed the
    services.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  names:
    description: Names of the applications.
    type: list
    elements: str
    required: true
  wait_seconds:
    description: Time to wait until no container uses the volumes, in seconds.
    type: int
    default: 60
attributes:
  check_mode: {support: full, description: Reports the volumes without deleting them.}
  diff_mode: {support: full, description: Shows the names of the volumes.}
"""

EXAMPLES = r"""
- name: Delete the shop's volumes
  sutazai.platform.application_volumes:
    names: [shop]
"""

RETURN = r"""
removed:
  description: Names of the deleted volumes.
  returned: always
  type: list
  elements: str
"""

import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.service import APPLICATION

NOT_FOUND = 404
IN_USE = 409


def delete(engine: Engine, volume: str, deadline: float) -> None:
    """A node removes the containers of a deleted service a moment after they have stopped."""
    while True:
        try:
            engine.request("DELETE", f"/volumes/{volume}")
            return
        except EngineRefused as refused:
            if refused.status == NOT_FOUND:  # an anonymous volume is deleted with its container
                return
            if refused.status != IN_USE or time.monotonic() >= deadline:
                raise
        time.sleep(1)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "names": {"type": "list", "elements": "str", "required": True},
            "wait_seconds": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    engine, deadline = Engine(module.params["socket"]), time.monotonic() + module.params["wait_seconds"]
    removed: list[str] = []
    try:
        volumes = [] if module.check_mode and not engine.there() else engine.get("/volumes")["Volumes"] or []
        for volume in sorted(
            each["Name"] for each in volumes if (each.get("Labels") or {}).get(APPLICATION) in module.params["names"]
        ):
            if not module.check_mode:
                delete(engine, volume, deadline)
            removed.append(volume)
    except (EngineRefused, EngineUnreachable) as failure:
        module.fail_json(
            msg=f"Cannot delete the applications' volumes: {failure}", changed=bool(removed), removed=removed
        )
    module.exit_json(
        changed=bool(removed), removed=removed, diff={"before": {"volumes": removed}, "after": {"volumes": []}}
    )


if __name__ == "__main__":
    main()
