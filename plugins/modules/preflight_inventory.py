"""Documentation of the action plugin of the same name; there is nothing to run on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: preflight_inventory
short_description: Validate the inventory without connecting to any host
version_added: "0.1.0"
description:
  - Validates the inventory files and the variables of all hosts. Reports all problems in one message, each with its location and the fix.
  - Runs on the controller, also in check mode, and always validates the whole inventory, regardless of C(--limit). Use it with C(run_once).
  - C(docs/start/install.md#preflight-checks) lists the settings.
  - Evaluates the rules of each host's roles that need no facts; see M(sutazai.platform.check_rules).
author: SutazAI platform team (@sutazai)
attributes:
  check_mode: {support: full, description: Reads only.}
  diff_mode: {support: none, description: Changes nothing.}
options:
  roles_directory:
    description: Directory of the roles whose argument specs are used for validation. Defaults to the collection's roles.
    type: path
  details:
    description: Whether to also return the problems and warnings as structured data.
    type: bool
    default: false
  print_problems:
    description:
      - Print the problems and return only their summary in C(msg). Otherwise Ansible's default callback shows the whole message twice.
      - Has no effect with another stdout callback.
    type: bool
    default: false
  restoring:
    description:
      - Only warn about the failed rules and missing files of roles that a restore of the stores does not need, and omit their downloads from the plan.
      - Each of those roles still fails when it runs.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Check the whole inventory
  sutazai.platform.preflight_inventory:
  run_once: true
  register: preflight
"""

RETURN = r"""
msg:
  description: All problems as one text, or a success message.
  returned: always
  type: str
hosts:
  description: Number of hosts that were checked.
  returned: always
  type: int
problem_count:
  description: Number of problems.
  returned: always
  type: int
warning_count:
  description: Number of warnings.
  returned: always
  type: int
problems:
  description: The problems as structured data.
  returned: with O(details)
  type: list
  elements: dict
cautions:
  description: The warnings as structured data.
  returned: with O(details)
  type: list
  elements: dict
plan:
  description: The requirements of each host, for M(sutazai.platform.preflight_host) and M(sutazai.platform.preflight_verdict).
  returned: when there are no problems
  type: dict
members:
  description: Address of each host.
  returned: when there are no problems
  type: dict
clock_skew_limit_seconds:
  description: Maximum clock skew between hosts, in seconds.
  returned: when there are no problems
  type: float
"""
