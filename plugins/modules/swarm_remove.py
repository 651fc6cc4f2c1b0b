#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Take hosts out of a Docker Swarm."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_remove
short_description: Remove nodes from a Docker Swarm
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Drains nodes and removes them from a Docker Swarm.
  - Run this module twice on a remaining manager, once for each O(stage). Between the stages, run
    M(sutazai.platform.swarm_member) with C(state=absent) on each removed host that is still reachable.
  - Fails before any change if the Swarm would lose quorum, its last manager or its last node that can run containers.
  - Also removes hosts that are permanently lost. Both stages are idempotent.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  leaving:
    description: Hosts to remove.
    type: list
    elements: dict
    required: true
    suboptions:
      hostname:
        description: Host name of the node.
        type: str
        required: true
      address:
        description: Advertised IP address of the node.
        type: str
        required: true
  staying:
    description: >-
      IP addresses of the remaining hosts. These nodes are never removed, even if they have the same host name as a host
      in O(leaving).
    type: list
    elements: str
    default: []
  stage:
    description:
      - V(emptied) drains the nodes and waits until their tasks run elsewhere. It then demotes managers to workers one
        at a time, the leader last.
      - V(removed) waits until each node is down, then deletes the node from the Swarm.
    type: str
    choices: [emptied, removed]
    required: true
  settle_seconds:
    description: Time to wait until the tasks of drained nodes run on other nodes, in seconds.
    type: int
    default: 300
  wait_seconds:
    description: Time to wait for a demotion, and for a node that has left to be reported as down, in seconds.
    type: int
    default: 60
attributes:
  check_mode: {support: full, description: Reports the changes without applying them.}
"""

EXAMPLES = r"""
- name: Drain and demote the nodes
  sutazai.platform.swarm_remove:
    leaving: [{hostname: agent-4, address: 10.0.0.74}]
    stage: emptied

- name: Delete the nodes from the Swarm
  sutazai.platform.swarm_remove:
    leaving: [{hostname: agent-4, address: 10.0.0.74}]
    stage: removed
"""

RETURN = r"""
did:
  description: Steps that were performed, or would be performed in check mode. One line for each step.
  returned: always
  type: list
  elements: str
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import removal
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import state as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.drain import NotSettled, running_on, settle
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    update_spec,
)


class CannotLeave(Exception):
    """A node isn't as it has to be for the next step, and didn't become so in time."""


class Removal:
    """The steps, each noted in `did`; with `act` false they are only noted."""

    def __init__(self, engine: Engine, act: bool, wait_seconds: int) -> None:
        self.engine, self.act, self.wait_seconds = engine, act, wait_seconds
        self.did: list[str] = []

    def note(self, line: str) -> bool:
        self.did.append(line)
        return self.act

    def node(self, node_id: str) -> model.Node:
        return model.node_of(self.engine.get(f"/nodes/{node_id}"))

    def update(self, node: model.Node, **changes: str) -> None:
        seen = self.engine.get(f"/nodes/{node.id}")
        update_spec(self.engine, f"/nodes/{node.id}", seen, {**seen["Spec"], **changes})

    def empty(self, leaving: list[model.Node], settle_seconds: int) -> None:
        busy = [node for node in leaving if node.availability != "drain"]
        watched = running_on(self.engine, leaving)
        for node in busy:
            if self.note(f"{node.hostname}: drained"):
                self.update(node, Availability="drain")
        if self.act and leaving:
            settle(self.engine, leaving, watched, settle_seconds)
        for node in leaving:
            if node.role == "manager" and self.note(f"{node.hostname}: manager becomes worker"):
                self.update(node, Role="worker")
                self.wait(node, lambda now: now.role == "worker" and not now.reachability, "is still a manager")

    def forget(self, leaving: list[model.Node]) -> None:
        for node in leaving:
            if node.role == "manager":
                raise CannotLeave(f"{node.hostname} is still a manager. Run the stage `emptied` first.")
            if self.note(f"{node.hostname}: removed"):
                self.wait(
                    node,
                    lambda now: now.state == "down",
                    "is still up. Run `docker swarm leave` on that host, or stop its docker.service",
                )
                self.engine.request("DELETE", f"/nodes/{node.id}")

    def wait(self, node: model.Node, ready: Any, otherwise: str) -> None:
        deadline = time.monotonic() + self.wait_seconds
        while not ready(self.node(node.id)):
            if time.monotonic() >= deadline:
                raise CannotLeave(f"After {self.wait_seconds} s, {node.hostname} {otherwise}.")
            time.sleep(0.5)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "leaving": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "hostname": {"type": "str", "required": True},
                    "address": {"type": "str", "required": True},
                },
            },
            "staying": {"type": "list", "elements": "str", "default": []},
            "stage": {"type": "str", "choices": ["emptied", "removed"], "required": True},
            "settle_seconds": {"type": "int", "default": 300},
            "wait_seconds": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    steps = Removal(Engine(wanted["socket"], patient=True), not module.check_mode, wanted["wait_seconds"])
    try:
        nodes = [model.node_of(answer) for answer in steps.engine.get("/nodes")]
        leaving = removal.leaving_nodes(nodes, wanted["leaving"], wanted["staying"])
        if wanted["stage"] == "emptied":
            if problems := removal.removal_problems(nodes, leaving):
                module.fail_json(msg="Nothing was changed. " + " ".join(problems), changed=False, did=[])
            steps.empty(leaving, wanted["settle_seconds"])
        else:
            steps.forget(leaving)
    except (EngineRefused, EngineUnreachable, NotSettled, CannotLeave) as failure:
        module.fail_json(msg=str(failure), changed=bool(steps.did) and steps.act, did=steps.did)
    module.exit_json(changed=bool(steps.did), did=steps.did)


if __name__ == "__main__":
    main()
