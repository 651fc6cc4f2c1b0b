"""Reminders to commit the state directory inside the inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: state_reminders
short_description: Return what a fresh clone of the inventory would lack
version_added: "0.3.0"
author: SutazAI platform team (@sutazai)
description:
  - Runs C(git status) in C(platform_state_directory), and reports uncommitted state and secrets that Git ignores.
  - Returns nothing if that directory is not named C(.state).
"""

EXAMPLES = r"""
- name: Fail a CI job that has changed the state
  ansible.builtin.assert:
    that: query('sutazai.platform.state_reminders') | length == 0
"""

RETURN = r"""
_raw:
  description: One instruction for each problem.
  type: list
  elements: str
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_state


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[str]:
        directory = self._templar.template((variables or {}).get("platform_state_directory", ""))
        return inventory_state.reminders(Path(str(directory)).expanduser())
