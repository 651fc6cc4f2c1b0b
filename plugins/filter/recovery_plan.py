"""The plan of recover.yml."""

from __future__ import annotations

DOCUMENTATION = r"""
name: recovery_plan
short_description: Plan the recovery of clusters that have permanently lost hosts
version_added: "0.2.0"
description:
  - Chooses the surviving member from which each cluster continues, and describes the data that is lost.
positional: lost, groups, addresses
options:
  _input:
    description: The result of M(sutazai.platform.recovery_info) by host name, including unreachable hosts.
    type: dict
    required: true
  lost:
    description: Names of the lost hosts.
    type: list
    elements: str
    required: true
  groups:
    description: The inventory's groups.
    type: dict
    required: true
  addresses:
    description: IP address by host name.
    type: dict
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Print the plan
  ansible.builtin.debug:
    msg: "{{ (found | sutazai.platform.recovery_plan(['node-1', 'node-2'], groups, addresses)).report }}"
"""

RETURN = r"""
_value:
  description: >-
    Dictionary with C(problem), which is empty if a recovery is possible. It then also has the lines of the C(report), the C(code) that confirms
    this report, the C(steps) for M(sutazai.platform.recovery_step), the lost hosts that are C(unreachable), and C(resumed), which is true if an
    earlier run has done the steps.
  type: dict
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.recovery import plan
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import Facts, RecoveryError


def recovery_plan(
    found: Mapping[str, Facts], lost: Sequence[str], groups: plan.Groups, addresses: Mapping[str, str]
) -> dict[str, Any]:
    try:
        return {"problem": "", **plan.recovery_plan(found, lost, groups, addresses)}
    except RecoveryError as error:
        return {"problem": str(error)}


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"recovery_plan": recovery_plan}
