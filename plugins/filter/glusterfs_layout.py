"""The hosts of the GlusterFS volume's copies."""

from __future__ import annotations

DOCUMENTATION = r"""
name: glusterfs_layout
short_description: Assign the copies of the GlusterFS volume to hosts
version_added: "0.3.0"
description:
  - Keeps each host at its recorded position, and rejects changes that could lose or mix data.
positional: found, run, new_disks
options:
  _input: {description: The hosts that must hold a copy., type: list, elements: str, required: true}
  found: {description: The results of M(sutazai.platform.glusterfs_brick) by host., type: dict, required: true}
  run: {description: The hosts that this run changes., type: list, elements: str, required: true}
  new_disks: {description: The hosts whose copies are known to be lost., type: list, elements: str, required: true}
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Assign the copies
  ansible.builtin.set_fact:
    layout: "{{ groups['volumes'] | sutazai.platform.glusterfs_layout(found, ansible_play_hosts, []) }}"
"""

RETURN = r"""
_value:
  description: >-
    C(problem) is a message, or empty. Without a problem, C(order) has the hosts by position, C(sources) those with a copy, and C(empty)
    those that need one.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.volumes.members import layout


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"glusterfs_layout": layout}
