"""Documents the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: check_keys
short_description: Fail if the controller lacks a key that the hosts use
version_added: "0.3.0"
description:
  - Compares the CA, C(identity.keys) and C(applications.key) on the controller with the hosts' fingerprints. The role C(pki) runs this action.
  - Reads the variables C(platform_state_directory) and C(pki_ca_passphrase).
  - If C(platform_identity_keys) or C(platform_applications_key) is set, compares that variable instead of the file.
  - Fails if a host has recorded another name than C(platform_name) or C(platform_previous_name).
  - Also fails if the load balancers would switch to a signing key that a running agent lacks.
options:
  hosts:
    description: The result of M(sutazai.platform.deployed_keys_info) for each host.
    type: dict
    required: true
  ca_directory:
    description: The CA's directory on the controller.
    type: path
    required: true
  replace_ca:
    description: The code from the error message, which accepts a missing or different CA.
    type: str
    default: ""
  replace_keys:
    description: The codes from the error message, separated by commas, which accept changed keys in the inventory, or unreadable agents.
    type: str
    default: ""
  installing:
    description:
      - Whether the role C(pki) installs its CA next. Otherwise, certificates that the role did not install may have any CA.
      - If the platform is new, the action then also creates C(identity.keys) and C(applications.key).
    type: bool
    default: false
attributes:
  check_mode:
    description: Creates no key.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Compare the controller's keys with one host's keys
  sutazai.platform.check_keys:
    hosts: {node-1: "{{ fingerprints }}"}
    ca_directory: "{{ platform_state_directory }}/pki"
"""

RETURN = r"""
ca_accepted:
  description: Whether the role C(pki) may install the controller's CA, or create the first CA.
  type: bool
  returned: success
served:
  description: For each load balancer, the fingerprints of the consumers' keys that it accepts.
  type: dict
  returned: success
unused:
  description: The key files that no host depends on, and that may therefore be created.
  type: list
  elements: str
  returned: success
"""
