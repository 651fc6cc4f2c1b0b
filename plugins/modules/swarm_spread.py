#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Spread a Swarm service's tasks over the nodes anew."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_spread
short_description: Rebalance the tasks of a Swarm service across the nodes
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Spreads the tasks of a Docker Swarm service evenly across the nodes.
  - Swarm never moves running tasks, so a new or recovered node stays empty. The next failure of another node then
    affects more tasks than necessary.
  - Rebalancing has two steps, so that you can check the new tasks in between. V(add) scales the service out, and Swarm
    places the new tasks on the least loaded nodes. V(remove) scales the service back in, and Swarm stops tasks on the
    most loaded nodes.
  - Run this module on a manager. If another client changes the replica count between the steps, V(remove) keeps that
    count.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  name:
    description: Name of a replicated service. If the service does not exist, the module does nothing.
    type: str
    required: true
  step:
    description: Step to perform. V(look) only reports the current distribution.
    type: str
    choices: [look, add, remove]
    default: look
  at_once:
    description: Maximum number of tasks to add in one step.
    type: int
    default: 1
  replicas:
    description: Replica count before the V(add) step. Required with O(step=remove).
    type: int
  added:
    description: Number of replicas that the V(add) step added. Required with O(step=remove).
    type: int
  wait_seconds:
    description: >-
      Time to wait in each step until the new tasks are running and the surplus tasks have stopped, in seconds.
    type: int
    default: 600
attributes:
  check_mode: {support: full, description: Reports whether tasks would be moved.}
"""

EXAMPLES = r"""
- name: Start agents on the least loaded nodes
  sutazai.platform.swarm_spread:
    name: ai-agent
    step: add
    at_once: 2
  register: __more

- name: Stop the surplus agents on the most loaded nodes
  sutazai.platform.swarm_spread:
    name: ai-agent
    step: remove
    replicas: "{{ __more.replicas }}"
    added: "{{ __more.added }}"
  when: __more.added > 0
"""

RETURN = r"""
moves:
  description: Number of tasks to move so that the nodes' task counts differ by at most one, as far as capacity allows.
  returned: always
  type: int
nodes:
  description: Number of running tasks on each eligible node, by host name.
  returned: when the service exists
  type: dict
replicas:
  description: Desired number of replicas, excluding the added replicas.
  returned: when the service exists
  type: int
added:
  description: Number of replicas that were added.
  returned: always
  type: int
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import plan
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as service_model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import spread as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    find_service,
    no_swarm_yet,
    resize,
    tasks_of,
)


class NotSpread(Exception):
    """The message is for people."""


class Spread:
    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.given = module, module.params
        # The newest language: an older one would hide fields of the specification, which then got lost.
        self.engine = Engine(self.given["socket"], newest=True, patient=True)
        self.result: dict[str, Any] = {"changed": False, "moves": 0, "added": 0}

    def look(self, service: dict[str, Any]) -> None:
        answers = self.engine.get("/nodes")
        nodes = plan.nodes_of(answers, self.engine.get("/tasks"), service["ID"])
        room = model.rooms(service["Spec"], nodes)
        present = model.counts(tasks_of(self.engine, service["ID"]), room)
        hostnames = [node.hostname for node in nodes]  # cloned hosts share one
        names = {n.id: n.hostname if hostnames.count(n.hostname) == 1 else f"{n.hostname} ({n.id})" for n in nodes}
        self.result.update(
            moves=model.moves(present, room),
            nodes={f"{names.get(node, node)}": number for node, number in sorted(present.items())},
            replicas=service_model.replicas_of(service["Spec"]),
        )

    def resize(self, service: dict[str, Any], replicas: int) -> None:
        resize(self.engine, service, replicas)
        self.result["changed"] = True
        self.wait(service["ID"], replicas)

    def wait(self, key: str, replicas: int) -> None:
        deadline = time.monotonic() + self.given["wait_seconds"]
        while True:
            tasks, nodes = tasks_of(self.engine, key), self.engine.get("/nodes")
            alive = [node["ID"] for node in nodes if (node.get("Status") or {}).get("State") == "ready"]
            run, end = len(model.running(tasks)), model.ending(tasks, alive)
            state = (self.engine.get(f"/services/{key}").get("UpdateStatus") or {}).get("State") or ""
            if run == replicas and not end and state not in service_model.UPDATING:
                return
            if time.monotonic() >= deadline:
                names = {node["ID"]: node["Description"]["Hostname"] for node in nodes}
                said = "\n".join(service_model.complaints(tasks, names))
                raise NotSpread(
                    f"Rebalancing {self.given['name']} timed out after {self.given['wait_seconds']} s: {run} "
                    f"of {replicas} tasks are running and {end} are still stopping. The other running tasks "
                    f"are not affected. Fix the cause and run the playbook again.\n{said}".strip()
                )
            time.sleep(1)

    def add(self, service: dict[str, Any]) -> None:
        if not self.module.check_mode:  # what others have begun ends first
            self.wait(service["ID"], self.result["replicas"])
            service = self.engine.get(f"/services/{service['ID']}")
            self.look(service)
        more = min(self.result["moves"], self.given["at_once"])
        self.result["changed"] = more > 0
        if more and not self.module.check_mode:
            self.resize(service, self.result["replicas"] + more)
            self.result["added"] = more

    def remove(self, service: dict[str, Any]) -> None:
        larger = self.given["replicas"] + self.given["added"]
        if service_model.replicas_of(service["Spec"]) == larger and not self.module.check_mode:
            self.resize(service, self.given["replicas"])
            self.look(self.engine.get(f"/services/{service['ID']}"))

    def do(self) -> None:
        service = find_service(self.engine, self.given["name"])
        if service is None or "Replicated" not in service["Spec"]["Mode"]:
            return
        self.look(service)
        if self.given["step"] == "remove":
            self.remove(service)
        elif self.given["step"] == "add" and self.result["moves"]:
            self.add(service)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "name": {"type": "str", "required": True},
            "step": {"type": "str", "choices": ["look", "add", "remove"], "default": "look"},
            "at_once": {"type": "int", "default": 1},
            "replicas": {"type": "int"},
            "added": {"type": "int"},
            "wait_seconds": {"type": "int", "default": 600},
        },
        supports_check_mode=True,
        required_if=[("step", "remove", ("replicas", "added"))],
    )
    spread = Spread(module)
    try:
        if not (module.check_mode and no_swarm_yet(spread.engine)):
            spread.do()
    except (NotSpread, plan.WrongConstraint, EngineRefused, EngineUnreachable) as failure:
        module.fail_json(msg=str(failure), **spread.result)
    module.exit_json(**spread.result)


if __name__ == "__main__":
    main()
