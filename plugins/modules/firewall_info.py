#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Report which hosts the loaded firewall rules lack."""

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall_info
short_description: Check that a host's firewall allows the given members of inventory groups
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Compares addresses with the groups in the loaded table C(inet sutazai_firewall). Groups that the host's rules do not use are ignored.
options:
  members:
    description: Lists of IP addresses, by inventory group.
    type: dict
    required: true
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Check that the firewall allows a new Redis host
  sutazai.platform.firewall_info:
    members: {all: [192.0.2.17], redis: [192.0.2.17]}
"""

RETURN = r"""
missing:
  description: The addresses that at least one of their groups lacks. Empty if the host has no firewall.
  returned: success
  type: list
  elements: str
"""

import json

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.firewall import host, ruleset


def main() -> None:
    module = AnsibleModule(argument_spec={"members": {"type": "dict", "required": True}}, supports_check_mode=True)
    listing = host.Firewall(module).loaded("--json")
    missing = ruleset.missing_members(json.loads(listing), module.params["members"]) if listing else []
    module.exit_json(changed=False, missing=missing)


if __name__ == "__main__":
    main()
