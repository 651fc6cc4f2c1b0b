"""Documentation of the action plugin of the same name; there is nothing to run on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: preflight_verdict
short_description: Check that the hosts meet the requirements of their roles
version_added: "0.1.0"
description:
  - Compares the results of M(sutazai.platform.preflight_host) from all hosts in the play with the requirements of their roles. Reports all problems
    in one message, including hosts that could not be reached or inspected.
  - Runs on the controller. Use it with C(run_once).
author: SutazAI platform team (@sutazai)
attributes:
  check_mode: {support: full, description: Reads only.}
  diff_mode: {support: none, description: Changes nothing.}
options:
  inventory:
    description: Result of M(sutazai.platform.preflight_inventory).
    type: dict
    required: true
  results:
    description: Name of the variable that the hosts' results were registered in.
    type: str
    required: true
  network:
    description: Whether O(results) names the results of M(sutazai.platform.preflight_network) instead.
    type: bool
    default: false
    version_added: 0.4.0
  print_problems:
    description:
      - Print the problems and return only their summary in C(msg). Otherwise Ansible's default callback shows the whole message twice.
      - Has no effect with another stdout callback.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Check the requirements of all hosts
  sutazai.platform.preflight_verdict:
    inventory: "{{ preflight }}"
    results: found
  run_once: true
"""

RETURN = r"""
msg:
  description: All problems as one text, or a success message.
  returned: always
  type: str
problem_count:
  description: Number of problems.
  returned: always
  type: int
warning_count:
  description: Number of warnings.
  returned: always
  type: int
"""
