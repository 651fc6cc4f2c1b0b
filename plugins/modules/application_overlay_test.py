#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Test an overlay network between the Swarm's nodes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_overlay_test
short_description: Send packets through a temporary overlay network
version_added: 0.4.0
author: SutazAI platform team (@sutazai)
description:
  - Runs one step of the test with which the role C(application_network) checks the nodes before the first application.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  step:
    description:
      - V(prepare) removes the remains of an interrupted test, and adds an empty image. V(start) starts a container on each node; run it on one manager.
      - V(send) fails unless a small and a full-size packet reach each of O(containers). V(remove) removes everything.
    type: str
    choices: [prepare, start, send, remove]
    required: true
  manager:
    description: Whether this host removes the service and the network. Set it on one manager.
    type: bool
    default: false
  nodes:
    description: The names of the hosts that take part, by address.
    type: dict
    default: {}
  containers:
    description: The result of the step V(start).
    type: dict
    default: {}
  encrypted:
    description: Whether the network uses IPsec.
    type: bool
    default: true
  mtu:
    description: The MTU of the network between the hosts.
    type: int
    default: 1500
  wait_seconds:
    description: Timeout of the step.
    type: int
    default: 60
attributes:
  check_mode: {support: none, description: The task is skipped.}
  diff_mode: {support: none, description: Leaves no change.}
"""

EXAMPLES = r"""
- name: Start the test containers
  sutazai.platform.application_overlay_test:
    step: start
    nodes: {10.0.0.1: a, 10.0.0.2: b}
"""

RETURN = r"""
containers:
  description: The address of each node's container, by host name.
  returned: for the step V(start)
  type: dict
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.application_network import networks, overlay_test
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
)


def problem(silent: Mapping[str, Sequence[str]], encrypted: bool, mtu: int) -> str:
    if silent["all"]:
        return f"No packet passes through an overlay network to {', '.join(silent['all'])}. Allow " + (
            "ESP (IP protocol 50) and TCP and UDP port 7946 between the hosts. If the network cannot pass ESP, set "
            "application_network_encrypted to false."
            if encrypted
            else "swarm_data_port (UDP) and TCP and UDP port 7946 between the hosts."
        )
    if silent["large"]:
        return (
            f"Small packets pass through an overlay network to {', '.join(silent['large'])}, but full-size packets do "
            f"not. Set application_network_mtu to the MTU of the network between the hosts, which is less than {mtu}."
        )
    return ""


def run(given: Mapping[str, Any]) -> dict[str, Any]:
    engine, seconds = Engine(given["socket"], patient=True), given["wait_seconds"]
    if given["step"] == "start":
        options = networks.overlay_options(given["encrypted"], given["mtu"])
        return {"changed": True, "containers": overlay_test.start(engine, options, given["nodes"], seconds)}
    if given["step"] == "send":
        found = problem(
            overlay_test.unreachable(engine, given["containers"], seconds), given["encrypted"], given["mtu"]
        )
        return {"failed": True, "msg": f"{found} No application was changed."} if found else {"changed": False}
    overlay_test.remove(engine, given["manager"], seconds)
    (overlay_test.add_image if given["step"] == "prepare" else overlay_test.remove_image)(engine)
    return {"changed": True}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": ["prepare", "start", "send", "remove"], "required": True},
            "manager": {"type": "bool", "default": False},
            "nodes": {"type": "dict", "default": {}},
            "containers": {"type": "dict", "default": {}},
            "encrypted": {"type": "bool", "default": True},
            "mtu": {"type": "int", "default": 1500},
            "wait_seconds": {"type": "int", "default": 60},
            **CONNECTION_ARGUMENTS,
        }
    )
    try:
        result = run(module.params)
    except (EngineRefused, EngineUnreachable, OSError) as error:
        module.fail_json(msg=f"Cannot test the overlay network: {error}")
    (module.fail_json if result.get("failed") else module.exit_json)(**result)


if __name__ == "__main__":
    main()
