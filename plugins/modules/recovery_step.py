#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Run one step of a recovery plan."""

from __future__ import annotations

DOCUMENTATION = r"""
module: recovery_step
short_description: Run one step of the plan that restores a lost quorum
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Runs one of the steps that P(sutazai.platform.recovery_plan#filter) returns, on the host that the step names.
  - The steps override the clusters' protection against split brain, and can lose data. Use C(sutazai.platform.recover), which checks the hosts first.
options:
  cluster:
    description: Inventory group of the cluster.
    type: str
    choices: [consul_servers, postgresql, redis, application_redis, rabbitmq, swarm_managers]
    required: true
  action:
    description: The step's action.
    type: str
    required: true
  arguments:
    description: The step's arguments.
    type: dict
    default: {}
extends_documentation_fragment: [sutazai.platform.recovery]
attributes:
  check_mode: {support: full, description: Reports a change without running the step.}
"""

EXAMPLES = r"""
- name: Remove a lost host from Consul
  sutazai.platform.recovery_step:
    address: 10.0.0.1
    consul_token: "{{ platform_consul_management_token }}"
    cluster: consul_servers
    action: forget
    arguments: {nodes: [node-2]}
"""

RETURN = r"""
deleted:
  description: One sentence for each object that the step had to delete.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.clusters import ARGUMENTS, CLUSTERS, ERRORS


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **ARGUMENTS,
            "cluster": {"type": "str", "choices": list(CLUSTERS), "required": True},
            "action": {"type": "str", "required": True},
            "arguments": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    title, code = CLUSTERS[module.params["cluster"]]
    action = module.params["action"]
    if action not in code.ACTIONS:
        module.fail_json(msg=f"action is {action}, which {title} does not have. Use one of {', '.join(code.ACTIONS)}.")
    try:
        deleted = None if module.check_mode else code.ACTIONS[action](module, **module.params["arguments"])
    except ERRORS as error:
        module.fail_json(msg=f"{title}, step {action}: {error}\nFix the cause, and run the playbook again.")
    module.exit_json(changed=True, deleted=deleted or [])


if __name__ == "__main__":
    main()
