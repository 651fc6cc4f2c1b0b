"""The state directory inside the inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: state_directory
short_description: Return the state directory inside the inventory
version_added: "0.3.0"
author: SutazAI platform team (@sutazai)
description:
  - Returns the absolute path of C(.state) in the inventory's directory. Unlike C(inventory_dir), the result is the same for all hosts and for localhost.
  - With several inventory sources, returns the one C(.state) that exists, or else that of the first source.
"""

EXAMPLES = r"""
- name: Show the value that new inventories give to platform_state_directory
  ansible.builtin.debug:
    msg: "{{ lookup('sutazai.platform.state_directory') }}"
"""

RETURN = r"""
_raw:
  description: The path.
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_state


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[str]:
        return [str(inventory_state.locate((variables or {}).get("ansible_inventory_sources") or []))]
