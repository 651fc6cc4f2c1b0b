#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Ask a Docker Swarm how a service is, and whether it has room for it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_service_info
short_description: Get the state of a Swarm service and check that the nodes have capacity for it
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Returns the state and settings of a service. Run this read-only module on one manager.
  - With O(demand), checks whether the planned service fits on the nodes, and reports the reasons if it does not. Swarm
    itself would accept a service that does not fit and leave its tasks pending.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  name:
    description: Name of the service.
    type: str
    required: true
  demand:
    description: Planned size and placement of the service, to check against the Swarm's capacity.
    type: dict
    suboptions:
      replicas:
        description: >-
          Number of replicas. V(-1) means the current replica count, or O(demand.initial_replicas) if the service does
          not exist.
        type: int
        required: true
      initial_replicas:
        description: Number of replicas of a new service if O(demand.replicas=-1).
        type: int
        default: 1
      maximum_replicas:
        description: Maximum allowed number of replicas. V(0) means no limit.
        type: int
        default: 0
      constraints:
        description: Placement constraints.
        type: list
        elements: str
        default: []
      max_replicas_per_node:
        description: Maximum number of replicas on one node. V(0) means no limit.
        type: int
        default: 0
      reservation_cpus:
        description: CPU reservation of each task, in cores.
        type: float
        default: 0
      reservation_memory_bytes:
        description: Memory reservation of each task, in bytes.
        type: int
        default: 0
      limit_cpus:
        description: CPU limit of each task, in cores. V(0) means no limit.
        type: float
        default: 0
      limit_memory_bytes:
        description: Memory limit of each task, in bytes. V(0) means no limit.
        type: int
        default: 0
      update_parallelism:
        description: Number of additional tasks that a start-first update runs. Use V(0) for stop-first updates.
        type: int
        default: 0
  variable_prefix:
    description: Prefix for the option names in error messages, so that the messages name your inventory variables.
    type: str
    default: ""
  wait_seconds:
    description: Time to wait until all tasks are running, in seconds. Ignored with O(demand).
    type: int
    default: 0
attributes:
  check_mode: {support: full, description: The module is read-only. A host without Docker or a Swarm reports no service and no problems.}
"""

EXAMPLES = r"""
- name: Check the Swarm's capacity for the agents
  sutazai.platform.swarm_service_info:
    name: ai-agent
    demand: {replicas: 10, constraints: [node.role == worker], reservation_cpus: 1, reservation_memory_bytes: 2147483648}
    variable_prefix: agent_
"""

RETURN = r"""
exists:
  description: Whether the service exists.
  returned: always
  type: bool
image:
  description: Image of the service.
  returned: when the service exists
  type: str
replicas:
  description: Desired number of replicas.
  returned: when the service exists
  type: int
running:
  description: Number of tasks that run with the current specification.
  returned: when the service exists
  type: int
settings:
  description: >-
    Current settings, with the names and units of M(sutazai.platform.swarm_service). The keys are C(replicas),
    C(constraints), C(max_replicas_per_node), C(limits), C(reservations), C(stop_grace_seconds), C(restart_policy),
    C(process_limit), C(update) and C(rollback).
  returned: when the service exists
  type: dict
update_state:
  description: State of the last update, as reported by Docker. Empty if the service was never updated.
  returned: when the service exists
  type: str
problems:
  description: >-
    With O(demand), the reasons why the service could not be scheduled. Otherwise, the reasons why some tasks are not
    running.
  returned: always
  type: list
  elements: str
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import plan
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    find_service,
    no_swarm_yet,
    tasks_of,
)

DEMAND = {
    "replicas": {"type": "int", "required": True},
    "initial_replicas": {"type": "int", "default": 1},
    "maximum_replicas": {"type": "int", "default": 0},
    "constraints": {"type": "list", "elements": "str", "default": []},
    "max_replicas_per_node": {"type": "int", "default": 0},
    "reservation_cpus": {"type": "float", "default": 0},
    "reservation_memory_bytes": {"type": "int", "default": 0},
    "limit_cpus": {"type": "float", "default": 0},
    "limit_memory_bytes": {"type": "int", "default": 0},
    "update_parallelism": {"type": "int", "default": 0},
}


def demand_of(given: dict[str, Any], present: dict[str, Any] | None) -> plan.Demand:
    return plan.Demand(
        replicas=model.wanted_replicas(given["replicas"], given["initial_replicas"], present and present["Spec"]),
        reservation=plan.Resources(model.nano_cpus(given["reservation_cpus"]), given["reservation_memory_bytes"]),
        limit=plan.Resources(model.nano_cpus(given["limit_cpus"]), given["limit_memory_bytes"]),
        constraints=tuple(given["constraints"]),
        max_per_node=given["max_replicas_per_node"],
        maximum=given["maximum_replicas"],
        extra=given["update_parallelism"],
    )


def state_of(engine: Engine, present: dict[str, Any]) -> tuple[dict[str, Any], list[str]]:
    tasks = tasks_of(engine, present["ID"])
    now = model.progress(present, tasks, updated=False)
    found = {
        "image": present["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"],
        "replicas": now.wanted,
        "running": now.running,
        "settings": model.settings(present["Spec"]),
        "update_state": (present.get("UpdateStatus") or {}).get("State") or "",
    }
    if now.state == "done":
        return found, []
    hostnames = {node["ID"]: node["Description"]["Hostname"] for node in engine.get("/nodes")}
    name = present["Spec"]["Name"]
    what = f"{now.running} of {now.wanted} tasks of {name} are running and up to date" + (
        f" ({now.message})" if now.message else ""
    )
    return found, [what, *model.complaints(tasks, hostnames)]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "name": {"type": "str", "required": True},
            "demand": {"type": "dict", "options": DEMAND},
            "variable_prefix": {"type": "str", "default": ""},
            "wait_seconds": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    given, engine = module.params, Engine(module.params["socket"])
    deadline = time.monotonic() + given["wait_seconds"]
    result: dict[str, Any] = {"changed": False, "problems": [], "exists": False}
    if module.check_mode and no_swarm_yet(engine):
        module.exit_json(**result)
    try:
        while True:
            try:
                present = find_service(engine, given["name"])
                result["exists"] = present is not None
                state, problems = (
                    state_of(engine, present) if present else ({}, [f"The service {given['name']} does not exist."])
                )
            except (EngineRefused, EngineUnreachable):  # for example during a leader election
                if time.monotonic() >= deadline:
                    raise
                time.sleep(1)
                continue
            result.update(state)
            if given["demand"] or not problems or time.monotonic() >= deadline:
                break
            time.sleep(1)
        if given["demand"]:
            demand = demand_of(given["demand"], present)
            names = plan.Settings(*(f"{given['variable_prefix']}{name}" for name in plan.NAMES))
            nodes = plan.nodes_of(engine.get("/nodes"), engine.get("/tasks"), present["ID"] if present else "")
            problems = plan.problems(demand, nodes, names)
    except (EngineRefused, EngineUnreachable) as failure:
        module.fail_json(msg=str(failure), **result)
    module.exit_json(**{**result, "problems": problems})


if __name__ == "__main__":
    main()
