#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Manage the applications' Docker networks and their nftables table."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_network
short_description: Create the applications' Docker networks and isolate them
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Loads the table C(inet sutazai_applications), and saves it for C(sutazai-application-network.service), which Docker requires. Then creates the networks.
  - Fails before any change if a deployed application is not listed, if its subnets have changed, or if a subnet is in use.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  policy:
    description: The result of the lookup P(sutazai.platform.firewall_policy#lookup) with the term V(applications).
    type: dict
    required: true
  manager:
    description: Whether to also manage the networks of the whole Swarm. Set it on one manager.
    type: bool
    default: false
  encrypted:
    description: Whether the overlay networks use IPsec.
    type: bool
    default: true
  mtu:
    description: The MTU of the network between the hosts, for new networks.
    type: int
    default: 1500
    version_added: 0.4.0
  address:
    description: The host's address in the Swarm, for RV(mtu).
    type: str
    version_added: 0.4.0
  remove_absent:
    description: Whether to remove the networks of absent applications, and then their rules. Remove their services first.
    type: bool
    default: false
  verify:
    description: Whether to fail if the host differs from the wanted state, instead of changing the host.
    type: bool
    default: false
  wait_seconds:
    description: Time to wait for containers to release the networks that are removed.
    type: int
    default: 120
attributes:
  check_mode: {support: full, description: Reports the differences.}
  diff_mode: {support: full, description: Compares the loaded table with the new table.}
"""

EXAMPLES = r"""
- name: Create the applications' networks
  sutazai.platform.application_network:
    policy: "{{ lookup('sutazai.platform.firewall_policy', 'applications', query('sutazai.platform.applications', 'stores')) }}"
    manager: "{{ inventory_hostname == groups['swarm_managers'][0] }}"
"""

RETURN = r"""
differences:
  description: How the host differed from the wanted state before this task.
  returned: success
  type: list
  elements: str
mtu:
  description: The MTU of the interface with O(address), or 0.
  returned: success
  type: int
  version_added: 0.4.0
first_application:
  description: Whether O(manager) is set, and the Swarm is about to get its first application's networks.
  returned: success
  type: bool
  version_added: 0.4.0
"""

import time
from collections.abc import Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.application_network import host, networks, rules
from ansible_collections.sutazai.platform.plugins.module_utils.firewall.host import other_firewalls
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
)


def remove(module: AnsibleModule, engine: Engine, unwanted: Sequence[networks.Network]) -> None:
    """Docker keeps a network while a service, a container or another network uses it."""
    deadline = time.monotonic() + module.params["wait_seconds"]
    for network in sorted(unwanted, key=lambda one: bool(one.get("ConfigOnly"))):
        while True:
            try:
                engine.request("DELETE", f"/networks/{network['Id']}")
                break
            except EngineRefused as error:
                if error.status == 404:
                    break
                if network.get("ConfigOnly") and not networks.is_used(network, engine.get("/networks")):
                    module.warn(f"Docker keeps the unused network {network['Name']}, which has no effect: {error}")
                    break
                if time.monotonic() > deadline:
                    module.fail_json(
                        msg=f"Cannot remove the network {network['Name']}, so its application stays isolated: {error}. "
                        "Remove the services and containers that use the network, and run the playbook again."
                    )
                time.sleep(1)


def validate(module: AnsibleModule, machine: host.Host, existing: Sequence[networks.Network]) -> None:
    applications, encrypted = module.params["policy"]["applications"], module.params["encrypted"]
    problems = networks.problems(applications, encrypted, existing, machine.query("route"))
    deploys = any(one["state"] == "present" for one in applications)
    if encrypted and deploys and (lacking := host.missing_for_encryption()):
        problems.append(
            f"The kernel lacks {', '.join(lacking)}, so it cannot encrypt overlay networks. "
            "Install Debian's kernel, or set application_network_encrypted to false."
        )
    if problems:
        module.fail_json(msg=" ".join(problems))


def converge(module: AnsibleModule) -> dict[str, Any]:
    policy, manager, mtu = module.params["policy"], module.params["manager"], module.params["mtu"]
    engine, machine = Engine(module.params["socket"], patient=True), host.Host(module)
    listed = [] if module.check_mode and not engine.there() else engine.get("/networks")
    addresses = machine.addresses()
    existing = networks.without_leftovers(listed, addresses)
    validate(module, machine, existing)
    for warning in networks.oversized(existing, mtu) if manager and module.params["verify"] else ():
        module.warn(warning)

    wanted: list[dict[str, Any]] = []
    for one in policy["applications"]:
        if one["state"] == "present":
            wanted.append(networks.node_network(one, mtu))
            wanted += networks.swarm_networks(one, module.params["encrypted"], mtu) if manager else []
    missing = [one for one in wanted if one["Name"] not in {network["Name"] for network in listed}]
    absent = {one["name"] for one in policy["applications"] if one["state"] == "absent"}
    unwanted = [
        one
        for one in existing
        if module.params["remove_absent"] and networks.owner(one) in absent and (manager or one.get("ConfigOnly"))
    ]

    isolated = networks.isolated(policy["applications"], [one for one in existing if one not in unwanted])
    ruleset = rules.render(isolated, policy, host.check_users()) if isolated else ""
    gateways = [one["network"]["gateway"] for one in isolated]
    before, after = machine.loaded(), machine.normalized(ruleset)
    checks = {
        "the loaded rules differ from the inventory" if before else "no rules are loaded": before != after,
        "the rules for the next boot differ from the inventory": not machine.is_saved(ruleset, gateways),
        "the gateway addresses differ from the inventory": addresses != set(gateways),
    }
    differences = [text for text, differs in checks.items() if differs]
    if not (module.check_mode or module.params["verify"]):
        remove(module, engine, unwanted)
        if differences:
            for warning in other_firewalls():
                module.warn(warning)
            machine.apply(ruleset, gateways)
        for one in missing:
            engine.request("POST", "/networks/create", {**one, "CheckDuplicate": True})
    differences += [f"the network {one['Name']} is missing" for one in missing]
    differences += [f"the network {one['Name']} still exists" for one in unwanted]
    return {
        "changed": bool(differences),
        "differences": differences,
        "mtu": machine.mtu(module.params["address"]),
        "first_application": bool(manager and wanted) and not any(map(networks.is_overlay, existing)),
        **({"diff": {"before": before, "after": after}} if module._diff else {}),
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "policy": {"type": "dict", "required": True},
            "manager": {"type": "bool", "default": False},
            "encrypted": {"type": "bool", "default": True},
            "mtu": {"type": "int", "default": 1500},
            "address": {"type": "str"},
            "remove_absent": {"type": "bool", "default": False},
            "verify": {"type": "bool", "default": False},
            "wait_seconds": {"type": "int", "default": 120},
            **CONNECTION_ARGUMENTS,
        },
        supports_check_mode=True,
    )
    try:
        result = converge(module)
    except (EngineRefused, EngineUnreachable) as error:
        module.fail_json(msg=f"Cannot manage the applications' networks: {error}")
    if (differences := result["differences"]) and module.params["verify"]:
        module.fail_json(
            msg=f"The applications' networks are out of date: {'; '.join(differences)}. "
            "Run the playbook sutazai.platform.applications."
        )
    module.exit_json(**result)


if __name__ == "__main__":
    main()
