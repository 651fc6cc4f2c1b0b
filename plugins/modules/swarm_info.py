#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Say what this host's engine knows of its Docker Swarm, and whether the Swarm is healthy."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_info
short_description: Get the membership and health of a Docker Swarm
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Reports whether this host is a member of a Docker Swarm. Queries the local Docker daemon through its socket. Needs
    no additional packages and runs no commands.
  - With O(members), also checks the health of the Swarm. The health check must run on a manager.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  members:
    description: Expected nodes of the Swarm. If empty, only this host's membership is returned.
    type: list
    elements: dict
    default: []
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
  applications:
    description: Names of the inventory's applications. With O(members), the module warns about each deployed application that is not listed.
    type: list
    elements: str
    version_added: 0.2.0
  join_tokens:
    description: Whether to return the join tokens. Set C(no_log=true) on the task if you enable this option.
    type: bool
    default: false
  wait_seconds:
    description: Time to wait for this host to leave the state C(pending), and for the Swarm to become healthy, in seconds.
    type: int
    default: 0
attributes:
  check_mode: {support: full, description: The module is read-only.}
"""

EXAMPLES = r"""
- name: Check the Swarm's health
  sutazai.platform.swarm_info:
    members:
      - {hostname: swarm-1, address: 10.0.0.61, role: manager}
      - {hostname: agent-1, address: 10.0.0.71, role: worker}
    wait_seconds: 60
  register: __swarm_health
"""

RETURN = r"""
running:
  description: Whether a Docker daemon responds on the socket. False in check mode on a host that has no Docker yet.
  returned: always
  type: bool
local:
  description: >-
    Swarm membership of this host, with the keys C(state), C(node_id), C(address), C(control), C(cluster_id),
    C(managers) and C(error).
  returned: always
  type: dict
ipvs:
  description: >-
    Whether the kernel supports IPVS, built in or as a module. Virtual service IPs and C(ingress) ports need IPVS.
    Without IPVS, M(sutazai.platform.swarm_service) rejects both.
  returned: always
  type: bool
nodes:
  description: >-
    Swarm nodes as reported by the managers. For nodes that match an entry of O(members), C(hostname) is the name from
    that entry.
  returned: when O(members) is given
  type: list
  elements: dict
problems:
  description: Health problems. Empty if the Swarm is healthy.
  returned: when O(members) is given
  type: list
  elements: str
healthy:
  description: Whether the Swarm is healthy.
  returned: when O(members) is given
  type: bool
unlisted:
  description: One message for each deployed application that O(applications) does not list. The Swarm is still healthy.
  returned: when O(members) and O(applications) are given
  type: list
  elements: str
tokens:
  description: Join tokens, by node role.
  returned: with O(join_tokens)
  type: dict
"""

import time
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import state as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    has_ipvs,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.prepared import unlisted


def health(engine: Engine, members: list[dict[str, Any]]) -> tuple[list[dict[str, Any]], list[str]]:
    wanted = [model.Wanted(member["hostname"], member["address"], member["role"]) for member in members]
    try:
        nodes = [model.node_of(answer) for answer in engine.get("/nodes")]
    except (EngineRefused, EngineUnreachable) as failure:
        return [], [str(failure)]
    return [asdict(node) for node in model.named(nodes, wanted)], model.problems(nodes, wanted)


def daemon_info(engine: Engine, deadline: float) -> dict[str, Any]:
    while True:
        try:
            info = dict(engine.get("/info")) if engine.there() else {}
            if model.local_of(info).state != "pending" or time.monotonic() >= deadline:
                return info
        except (EngineRefused, EngineUnreachable):
            if time.monotonic() >= deadline:
                raise
        time.sleep(1)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "members": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "hostname": {"type": "str", "required": True},
                    "address": {"type": "str", "required": True},
                    "role": {"type": "str", "choices": ["manager", "worker"], "required": True},
                },
            },
            "applications": {"type": "list", "elements": "str"},
            "join_tokens": {"type": "bool", "default": False, "no_log": False},
            "wait_seconds": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    engine = Engine(wanted["socket"])
    result: dict[str, Any] = {"changed": False, "ipvs": has_ipvs()}
    deadline = time.monotonic() + wanted["wait_seconds"]
    try:
        local = model.local_of(daemon_info(engine, deadline))
        result.update(running=engine.there(), local=asdict(local))
        if wanted["join_tokens"]:
            tokens = engine.get("/swarm")["JoinTokens"]
            result["tokens"] = {"manager": tokens["Manager"], "worker": tokens["Worker"]}
    except (EngineRefused, EngineUnreachable) as failure:
        module.fail_json(msg=str(failure), **result)
    if wanted["members"]:
        while True:
            nodes, problems = health(engine, wanted["members"])
            if not problems or time.monotonic() >= deadline:
                break
            time.sleep(1)
        result.update(nodes=nodes, problems=problems, healthy=not problems)
        if wanted["applications"] is not None:
            result["unlisted"] = unlisted((node["labels"] for node in nodes), wanted["applications"])
            for message in result["unlisted"]:
                module.warn(message)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
