#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Read the local state of clusters that may have lost their quorum."""

from __future__ import annotations

DOCUMENTATION = r"""
module: recovery_info
short_description: Read a host's state in clusters that may have lost their quorum
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Reads what P(sutazai.platform.recovery_plan#filter) needs from one host. None of the queries needs a quorum.
options:
  clusters:
    description: Inventory groups of the clusters to inspect.
    type: list
    elements: str
    choices: [consul_servers, postgresql, redis, application_redis, rabbitmq, swarm_managers]
    default: []
  marker:
    description: File that exists on a new machine while an unfinished recovery installs it. It lists that recovery's lost hosts.
    type: path
    required: true
extends_documentation_fragment: [sutazai.platform.recovery]
attributes:
  check_mode: {support: full, description: Only reads.}
"""

EXAMPLES = r"""
- name: Read this host's Consul state
  sutazai.platform.recovery_info:
    address: 10.0.0.1
    clusters: [consul_servers]
    marker: /var/lib/sutazai-recovering
"""

RETURN = r"""
installed:
  description: Whether the platform was ever installed on the host.
  returned: always
  type: bool
recovering:
  description: The hosts that O(marker) lists. Empty if the file does not exist.
  returned: always
  type: list
  elements: str
clusters:
  description: The host's state in each cluster, or the key C(error) if the state cannot be read.
  returned: always
  type: dict
"""

import os
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.clusters import ARGUMENTS, CLUSTERS, ERRORS

# Not the data directories, which a Debian image with the packages also has.
INSTALLATION = "/etc/sutazai"


def inspect(module: AnsibleModule, group: str) -> dict[str, Any]:
    try:
        return dict(CLUSTERS[group][1].inspect(module))
    except ERRORS as error:
        return {"error": str(error)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **ARGUMENTS,
            "clusters": {"type": "list", "elements": "str", "choices": list(CLUSTERS), "default": []},
            "marker": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    marker = Path(module.params["marker"])
    module.exit_json(
        changed=False,
        installed=os.path.exists(INSTALLATION),
        recovering=marker.read_text(encoding="utf-8").split() if marker.exists() else [],
        clusters={group: inspect(module, group) for group in module.params["clusters"]},
    )


if __name__ == "__main__":
    main()
