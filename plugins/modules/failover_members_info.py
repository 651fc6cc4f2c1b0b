#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Wait until all members pass their Consul checks again."""

from __future__ import annotations

DOCUMENTATION = r"""
module: failover_members_info
short_description: Wait until Consul has as many passing checks as before a fault
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Counts the passing checks of each service, because the check for a leader is always critical on the replicas, and a stopped member may deregister.
  - Also waits while a Consul agent or a member of PostgreSQL, Redis or RabbitMQ is critical, or while Consul lists two leaders.
  - Containers do not count, because their number can change.
options:
  url: {description: URL of a Consul agent., type: str, required: true}
  token: {description: Consul ACL token that may read all nodes and services., type: str, required: true}
  expected: {description: An earlier value of RV(members)., type: dict, default: {}}
  wait_seconds: {description: Time after which the module fails., type: int, default: 300}
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Wait for 3 RabbitMQ nodes
  sutazai.platform.failover_members_info:
    url: http://127.0.0.1:8500
    token: "{{ platform_consul_management_token }}"
    expected: {rabbitmq: 3}
"""

RETURN = r"""
members:
  description: The number of passing checks for each service.
  returned: success
  type: dict
"""

import time
from http.client import HTTPException

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send
from ansible_collections.sutazai.platform.plugins.module_utils.failover.members import missing, passing


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "url": {"type": "str", "required": True},
            "token": {"type": "str", "required": True, "no_log": True},
            "expected": {"type": "dict", "default": {}},
            "wait_seconds": {"type": "int", "default": 300},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    deadline = time.monotonic() + wanted["wait_seconds"]
    while True:
        try:
            checks = send(f"{wanted['url']}/v1/health/state/any", headers={"X-Consul-Token": wanted["token"]}).json()
            problems = missing(checks, wanted["expected"])
        except (OSError, HTTPException) as error:
            problems = [f"the query to Consul failed ({error})"]
        if not problems:
            module.exit_json(changed=False, members=passing(checks))
        if time.monotonic() >= deadline:
            module.fail_json(
                msg=f"Another fault is not safe. After {wanted['wait_seconds']} s, {', '.join(problems)}. "
                "Check the platform with sutazai.platform.status."
            )
        time.sleep(1)


if __name__ == "__main__":
    main()
