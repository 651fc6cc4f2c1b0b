"""Validate a role's variables against its rules."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: check_rules
short_description: Validate a role's variables against its rules
version_added: "0.3.0"
description:
  - Evaluates the list C(rules) in a role's C(meta/rules.yml) on the controller, and fails with the message of each rule that does not hold.
    A rule that cannot be evaluated also fails the task.
  - In a rule, C(holds) is one Jinja expression that returns a boolean, and C(otherwise) is the message. The file's optional C(vars) defines
    variables that only the rules use.
  - M(sutazai.platform.preflight_inventory) evaluates the same rules before any change, except those whose key C(needs) is V(facts) or V(results).
options:
  role:
    description: The name of a role in this collection, without the collection's name.
    type: str
    required: true
attributes:
  check_mode:
    description: Evaluates the same rules.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Validate the Fabio settings
  sutazai.platform.check_rules:
    role: fabio
"""

RETURN = r"""
"""
