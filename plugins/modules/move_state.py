"""Move the controller's state into the inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: move_state
short_description: Move the controller's state into the inventory
version_added: "0.3.0"
description:
  - Copies C(platform_state_directory) to C(.state) in the inventory, and leaves the old directory unchanged.
  - Adds C(identity.keys) and C(applications.key) to the vault, as C(platform_identity_keys) and C(platform_applications_key).
  - Last, changes C(platform_state_directory), which must be set in the inventory's C(group_vars/all). An interrupted move is safe to repeat.
  - Runs on the controller, and connects to no host.
attributes:
  check_mode:
    description: Validates the move and writes nothing.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Move the state into the inventory
  sutazai.platform.move_state:
  run_once: true
"""

RETURN = r"""
lines:
  description: The changes and the next steps, for the operator.
  type: list
  elements: str
  returned: success
"""
