#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Give RabbitMQ's quorum queues their members on the right nodes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rabbitmq_queue_members
short_description: Add and remove members of RabbitMQ quorum queues
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Spreads the replicas of quorum queues across the RabbitMQ nodes, for example after scaling.
  - A quorum queue keeps the members (replicas) that it got when it was declared. It has no member on nodes that were
    down or joined later. This module adds members until each queue has O(group_size), and removes members from
    O(leaving_nodes).
  - The module also moves members to underused nodes, such as new nodes. A node is underused if it has less than half
    the average number of members.
  - >-
    A new member catches up before an old member is removed. If the plan would lose messages or a queue's majority, the
    module fails before changing anything. The next run completes an interrupted run.
  - Rebalances the queue leaders after any change.
  - Run the module on one node. If the management API rejects a change, as in RabbitMQ 3.10, the module uses C(rabbitmq-queues).
options:
  url: {required: true}
  username: {required: true}
  password: {required: true}
  nodes:
    description: The names of all nodes that remain in the cluster, such as C(rabbit@rabbitmq-1).
    type: list
    elements: str
    required: true
  leaving_nodes:
    description: The names of running or stopped nodes from which to remove all queue members.
    type: list
    elements: str
    default: []
  group_size:
    description: >-
      Target number of members of each quorum queue. A queue with more members keeps them, except on O(leaving_nodes).
    type: int
    default: 3
  accept_loss:
    description: >-
      Whether to proceed even if O(leaving_nodes) have a stream's replica or a classic queue's only copy. Messages that
      exist only there are lost when the nodes are removed.
    type: bool
    default: false
  catch_up_timeout_seconds:
    description: Timeout for a new queue member to catch up with the leader, in seconds.
    type: int
    default: 300
extends_documentation_fragment: [sutazai.platform.rabbitmq]
attributes:
  check_mode: {support: full, description: Reports the planned steps and the same errors as a real run.}
  diff_mode: {support: full, description: Lists the steps.}
"""

EXAMPLES = r"""
- name: Grow every quorum queue to three members
  sutazai.platform.rabbitmq_queue_members:
    url: https://10.0.0.21:15671
    username: admin
    password: "{{ rabbitmq_admin_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
    nodes: [rabbit@rabbitmq-1, rabbit@rabbitmq-2, rabbit@rabbitmq-3]
  run_once: true

- name: Move all queue members off two nodes
  sutazai.platform.rabbitmq_queue_members:
    url: https://10.0.0.21:15671
    username: admin
    password: "{{ rabbitmq_admin_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
    nodes: [rabbit@rabbitmq-1, rabbit@rabbitmq-2, rabbit@rabbitmq-3]
    leaving_nodes: [rabbit@rabbitmq-4, rabbit@rabbitmq-5]
  run_once: true
"""

RETURN = r"""
changes:
  description: One message for each step taken.
  returned: always
  type: list
  elements: str
refused:
  description: One message for each reason why nothing was changed.
  returned: always
  type: list
  elements: str
nodes_running:
  description: The running nodes.
  returned: when the API could be read
  type: list
  elements: str
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq import members as model
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import (
    CONNECTION_ARGUMENTS,
    Api,
    ApiRefused,
    ApiUnreachable,
    CommandFailed,
    CommandLine,
    path,
)
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.online import all_queues, correct_members

REQUESTS = {model.ADD: ("POST", "add"), model.REMOVE: ("DELETE", "delete")}


class Members:
    """Changes queues' members through the API, or through the command line, which takes seconds for each call.

    RabbitMQ 3.10 lacks these requests, and RabbitMQ 4 rejects a change during one of its own. Each step is safe to repeat.
    """

    def __init__(self, module: AnsibleModule, api: Api) -> None:
        self.api = api
        self.cli = CommandLine(module, tool="rabbitmq-queues")
        self.timeout = module.params["catch_up_timeout_seconds"]
        self.done: list[str] = []

    def status(self, step: model.Step) -> list[dict[str, Any]]:
        try:
            return self.api.get(path("queues", "quorum", step.vhost, step.queue, "status"))
        except (ApiRefused, ApiUnreachable):
            return self.cli.read("quorum_status", "--vhost", step.vhost, step.queue)

    def apply(self, step: model.Step) -> None:
        """Waits until a new member has caught up, so that the next step can remove another one."""
        method, verb = REQUESTS[step.action]
        resource = path("queues", "quorum", step.vhost, step.queue, "replicas", verb)
        try:
            self.api.request(method, resource, {"node": step.node})
        except (ApiRefused, ApiUnreachable):
            self.cli.run(step.action, "--vhost", step.vhost, step.queue, step.node, timeout=self.timeout)
        self.done.append(step.says())
        if step.action == model.ADD:
            self.wait_for(step)

    def wait_for(self, step: model.Step) -> None:
        deadline = time.monotonic() + self.timeout
        status = self.status(step)
        goal = model.committed(status)
        while model.behind(status, [step.node], goal):
            if time.monotonic() >= deadline:
                raise CommandFailed(
                    f"the new member of {step.vhost}:{step.queue} on {step.node} did not catch up within "
                    f"{self.timeout} s and is still syncing. Run again later, or raise catch_up_timeout_seconds"
                )
            time.sleep(0.2)
            status = self.status(step)


def read(api: Api, leaving: list[str]) -> list[dict[str, Any]]:
    """All queues. Where a classic queue is and has its mirrors, only the statistics tell; a quorum queue's members they tell too late."""
    queues = all_queues(api)
    if not leaving:
        return queues
    return [queue for queue in queues if queue.get("type") == "quorum"] + [
        queue for queue in api.get("/api/queues") if queue.get("type") != "quorum"
    ]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "url": {"type": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
            "nodes": {"type": "list", "elements": "str", "required": True},
            "leaving_nodes": {"type": "list", "elements": "str", "default": []},
            "group_size": {"type": "int", "default": 3},
            "accept_loss": {"type": "bool", "default": False},
            "catch_up_timeout_seconds": {"type": "int", "default": 300},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    api = Api.of_module(wanted)
    members = Members(module, api)
    result: dict[str, Any] = {"changes": members.done, "refused": []}
    try:
        known = {node["name"]: bool(node.get("running")) for node in api.get("/api/nodes")}
        result["nodes_running"] = sorted(node for node, running in known.items() if running)
        # A node that has left already needs nothing, and is in nobody's way.
        leaving = [node for node in wanted["leaving_nodes"] if node in known]
        queues = read(api, leaving)
        if all(known.values()):
            correct_members(api, queues)
        plan = model.plan(
            queues,
            wanted["nodes"],
            result["nodes_running"],
            leaving,
            wanted["group_size"],
            wanted["accept_loss"],
        )
        if plan.refused:
            result["refused"] = plan.refused
            module.fail_json(msg="\n".join(plan.refused), **result)
        if not module.check_mode:
            for step in plan.steps:
                members.apply(step)
            if plan.steps:
                api.request("POST", "/api/rebalance/queues")
    except (ApiRefused, ApiUnreachable, CommandFailed) as error:
        module.fail_json(msg=str(error), changed=bool(members.done), **result)
    result.update(changed=bool(plan.steps), changes=[step.says() for step in plan.steps])
    if module._diff and plan.steps:
        result["diff"] = {"prepared": "".join(f"* {step.says()}\n" for step in plan.steps)}
    module.exit_json(**result)


if __name__ == "__main__":
    main()
