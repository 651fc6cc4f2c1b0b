#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Give the nodes of a Docker Swarm their roles, availability and labels."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_nodes
short_description: Set the role, availability and labels of Swarm nodes
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Sets the role (manager or worker), availability and labels of each Docker Swarm node. Run the module on one manager.
    Skips hosts that have not joined yet.
  - Manages only labels that start with O(label_prefix), and removes such labels if they are not listed. Other labels
    are preserved.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  nodes:
    description: Desired state of the nodes.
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
      role:
        description: Swarm role of the node.
        type: str
        choices: [manager, worker]
        required: true
      availability:
        description: >-
          Availability of the node. V(pause) stops new tasks from being scheduled. V(drain) also moves the running tasks
          to other nodes.
        type: str
        choices: [active, pause, drain]
        default: active
      labels:
        description: Node labels, for use in placement constraints.
        type: dict
        default: {}
  heartbeat_seconds:
    description: Interval between the heartbeats of every node, in seconds. V(0) keeps the current interval.
    type: int
    default: 0
    version_added: 0.3.0
  label_prefix:
    description: Prefix of the labels that this module manages.
    type: str
    default: sutazai.
  settle_seconds:
    description:
      - Time to wait until the tasks of drained nodes run on other nodes, in seconds. V(0) disables waiting.
      - If other nodes have enough capacity, the replacement tasks start before the old tasks stop.
      - The module does not wait for an application's task whose placement rules or GPUs exclude all other nodes.
    type: int
    default: 0
  known_seconds:
    description: >-
      Delay between starting the replacement tasks and stopping the old tasks, in seconds. The delay lets clients
      discover the new tasks.
    type: int
    default: 0
  require_all_replicas:
    description: >-
      Whether draining waits for all replicas. With V(false), replicas that fit on no other node may stay pending,
      provided that one replica of the service is running.
    type: bool
    default: true
attributes:
  check_mode: {support: full, description: Reports the changes without applying them.}
"""

EXAMPLES = r"""
- name: Set the roles and labels of the nodes
  sutazai.platform.swarm_nodes:
    nodes:
      - {hostname: swarm-1, address: 10.0.0.61, role: manager, availability: drain}
      - {hostname: agent-1, address: 10.0.0.71, role: worker, labels: {sutazai.agents: "true"}}
  run_once: true
"""

RETURN = r"""
updates:
  description: Changes that were made, or would be made in check mode.
  returned: always
  type: list
  elements: str
"""

from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import ahead
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import state as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.drain import NotSettled, running_on, settle
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    update_spec,
)


def set_heartbeat(engine: Engine, seconds: int, check_mode: bool) -> list[str]:
    swarm = engine.get("/swarm")
    current = swarm["Spec"]["Dispatcher"]["HeartbeatPeriod"] / 10**9
    if current == seconds:
        return []
    if not check_mode:
        # Docker replaces the whole spec, so the request repeats all other settings.
        spec = {**swarm["Spec"], "Dispatcher": {"HeartbeatPeriod": seconds * 10**9}}
        update_spec(engine, "/swarm", swarm, spec)
    return [f"the heartbeat interval changes from {current:g} s to {seconds} s"]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "nodes": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "hostname": {"type": "str", "required": True},
                    "address": {"type": "str", "required": True},
                    "role": {"type": "str", "choices": ["manager", "worker"], "required": True},
                    "availability": {"type": "str", "choices": ["active", "pause", "drain"], "default": "active"},
                    "labels": {"type": "dict", "default": {}},
                },
            },
            "heartbeat_seconds": {"type": "int", "default": 0},
            "label_prefix": {"type": "str", "default": "sutazai."},
            "settle_seconds": {"type": "int", "default": 0},
            "known_seconds": {"type": "int", "default": 0},
            "require_all_replicas": {"type": "bool", "default": True},
        },
        supports_check_mode=True,
    )
    # The newest language: an older one would hide fields of services, which then got lost.
    engine = Engine(module.params["socket"], newest=True, patient=True)
    wanted = [
        model.Wanted(**{**node, "labels": {key: str(value) for key, value in node["labels"].items()}})
        for node in module.params["nodes"]
    ]
    result: dict[str, Any] = {"changed": False, "updates": []}

    def update(to: list[model.Wanted]) -> list[str]:
        seen = {answer["ID"]: answer for answer in engine.get("/nodes")}
        updates = model.plan_updates(list(map(model.node_of, seen.values())), to, module.params["label_prefix"])
        for each in updates if not module.check_mode else ():
            update_spec(engine, f"/nodes/{each.node.id}", seen[each.node.id], each.spec)
        return [each.why for each in updates]

    try:
        seconds = module.params["settle_seconds"] if not module.check_mode else 0
        drained = model.drained([model.node_of(answer) for answer in engine.get("/nodes")], wanted) if seconds else []
        watched, grown = running_on(engine, drained), []
        if moving := ahead.to_move(engine, [node.id for node in drained if node.state == "ready"]):
            update([replace(each, availability="pause") if each.availability == "drain" else each for each in wanted])
            grown = ahead.start(engine, moving, seconds, module.params["known_seconds"])
        try:
            result["updates"] = update(wanted)
            result["changed"] = bool(result["updates"])
        finally:
            ahead.end(engine, grown)
        if heartbeat := module.params["heartbeat_seconds"]:
            result["updates"] += set_heartbeat(engine, heartbeat, module.check_mode)
            result["changed"] = bool(result["updates"])
        if drained:
            settle(engine, drained, watched, seconds, module.params["require_all_replicas"], returning=True)
    except (EngineRefused, EngineUnreachable, NotSettled) as failure:
        module.fail_json(msg=str(failure), **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
