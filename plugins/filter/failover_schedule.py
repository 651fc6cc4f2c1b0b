"""The faults of a platform test."""

from __future__ import annotations

DOCUMENTATION = r"""
name: failover_schedule
short_description: List the faults of a failover test of the whole platform
version_added: "0.3.0"
description: Validates a test's faults, or derives them from its seed. The same seed and inventory give the same faults.
positional: hosts, hostvars, groups, units, hold_seconds
options:
  _input: {description: An entry of C(failover_tests)., type: dict, required: true}
  hosts: {description: The names of the platform's hosts., type: list, elements: str, required: true}
  hostvars: {description: The variables of all hosts., type: dict, required: true}
  groups: {description: The inventory's groups., type: dict, required: true}
  units: {description: The systemd units that a seeded schedule may target in each group., type: dict, required: true}
  hold_seconds: {description: The default duration of a fault., type: float, required: true}
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Print a schedule of 5 faults
  ansible.builtin.debug:
    msg: "{{ {'seed': 1, 'count': 5} | sutazai.platform.failover_schedule(groups['all'], hostvars, groups, {'all': ['consul']}, 150) }}"
"""

RETURN = r"""
_value:
  description: For each fault, the options of M(sutazai.platform.failover_fault), a C(label), and the module's host in C(runs_on).
  type: list
  elements: dict
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.failover.faults import Impossible
from ansible_collections.sutazai.platform.plugins.module_utils.failover.schedule import Groups, Hosts, schedule


def failover_schedule(
    test: Mapping[str, Any], hosts: Sequence[str], hostvars: Hosts, groups: Groups, units: Groups, hold_seconds: float
) -> list[dict[str, Any]]:
    try:
        return schedule(test, {host: hostvars[host] for host in hosts}, groups, units, hold_seconds)
    except Impossible as error:
        raise AnsibleFilterError(str(error)) from None


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"failover_schedule": failover_schedule}
