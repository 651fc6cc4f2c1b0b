#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Report the health of a Qdrant cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: qdrant_cluster_info
short_description: Report the health of a Qdrant cluster
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - A cluster is healthy if every member is ready, lists the expected peers and follows the same leader, and no replica
    is dead or recovering.
extends_documentation_fragment: [sutazai.platform.qdrant]
options:
  without:
    description: Name of a member that is about to stop. Only the other members and their replicas must be healthy.
    type: str
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: Returns no diff.}
"""

EXAMPLES = r"""
- name: Wait until the Qdrant cluster is healthy
  sutazai.platform.qdrant_cluster_info:
    members: [{name: vectors-1, url: "https://10.20.0.101:6333", peer_uri: "https://10.20.0.101:6335"}]
    api_key: "{{ qdrant_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
    wait_seconds: 120
"""

RETURN = r"""
problems:
  description: Why the cluster is unhealthy. Empty for a healthy cluster.
  returned: success
  type: list
  elements: str
accepting:
  description: Names of the members that respond and accept O(api_key).
  returned: success
  type: list
  elements: str
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant import decisions
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant.cluster import ARGUMENTS, members_of


def run(module: AnsibleModule) -> dict[str, Any]:
    members, without = members_of(module.params), module.params["without"] or ""
    if without and without not in members:
        raise Stopped(f"{without} is not one of the Qdrant members ({', '.join(members)}).")
    deadline = time.monotonic() + module.params["wait_seconds"]
    while True:
        views = [member.view() for member in members.values()]
        problems = decisions.problems(views, without)
        if not problems or time.monotonic() >= deadline:
            break
        time.sleep(1)
    if without and (shards := decisions.only_on(views, without)):
        module.warn(
            f"These shards have one replica, and are unavailable while {without} is down: {decisions.named(shards)}."
        )
    return {"changed": False, "problems": problems, "accepting": [view.name for view in views if view.peer_id]}


def main() -> None:
    module = AnsibleModule(argument_spec={**ARGUMENTS, "without": {"type": "str"}}, supports_check_mode=True)
    try:
        result = run(module)
    except Stopped as error:
        module.fail_json(msg=str(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
