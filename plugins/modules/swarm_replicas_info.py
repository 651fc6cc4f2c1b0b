#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Count the running replicas of a Swarm's services, and wait for them after an engine's restart."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_replicas_info
short_description: Count the running replicas of a Swarm's services, and wait for them after a restart
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Counts the running replicas of each service. Run this module on a manager.
  - With O(expected), waits until each service has as many running replicas as an earlier call reported. Fails on
    timeout.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  address:
    description: IP address of the node whose tasks are returned in RV(node_tasks).
    type: str
    default: ""
  expected:
    description: Value of RV(services) from an earlier call.
    type: dict
    default: {}
  ended_tasks:
    description: >-
      IDs of tasks to ignore because their Docker daemon was restarted. Pass RV(node_tasks) from an earlier call.
    type: list
    elements: str
    default: []
  wait_seconds:
    description: Time to wait for the replica counts in O(expected), in seconds.
    type: int
    default: 0
attributes:
  check_mode: {support: full, description: The module is read-only.}
"""

EXAMPLES = r"""
- name: Count the replicas before the restart
  sutazai.platform.swarm_replicas_info:
    address: 10.0.0.71
  register: before

- name: Wait for the replicas after the restart
  sutazai.platform.swarm_replicas_info:
    expected: "{{ before.services }}"
    ended_tasks: "{{ before.node_tasks }}"
    wait_seconds: 300
"""

RETURN = r"""
services:
  description: Number of C(running) and C(desired) tasks, by service name.
  returned: success
  type: dict
node_tasks:
  description: The IDs of the tasks that run on the node with O(address).
  returned: success
  type: list
  elements: str
"""

import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import recovery, spread
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import node_of


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "address": {"type": "str", "default": ""},
            "expected": {"type": "dict", "default": {}},
            "ended_tasks": {"type": "list", "elements": "str", "default": []},
            "wait_seconds": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    given = module.params
    engine = Engine(given["socket"], newest=True)
    deadline = time.monotonic() + given["wait_seconds"]
    while True:
        try:
            tasks = engine.get("/tasks")
            services = recovery.replicas(engine.get("/services?status=true"), tasks, given["ended_tasks"])
            nodes = {node.id for node in map(node_of, engine.get("/nodes")) if node.address == given["address"]}
            problems = recovery.shortfalls(given["expected"], services)
        except (EngineRefused, EngineUnreachable) as failure:  # for example during a leader election
            problems = [str(failure)]
        if not problems:
            here = [task["ID"] for task in spread.running(tasks) if task.get("NodeID") in nodes]
            module.exit_json(changed=False, services=services, node_tasks=here)
        if time.monotonic() >= deadline:
            module.fail_json(
                msg=f"The Swarm's services are not ready after {given['wait_seconds']} s: {'; '.join(problems)}. "
                "Run `docker service ps --no-trunc SERVICE` on a manager to see why."
            )
        time.sleep(1)


if __name__ == "__main__":
    main()
