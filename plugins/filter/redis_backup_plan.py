"""Which backups together restore a Redis Cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
name: redis_backup_plan
short_description: Select the backups needed to restore a Redis Cluster
version_added: "0.1.0"
description:
  - >-
    Selects the newest backup of each hash slot from the backups of all nodes, as returned by
    M(sutazai.platform.backup_files_info). Fails if no backup covers a slot, or if all selected backups are empty.
positional: wanted, members, staging
options:
  _input:
    description: The available backups.
    type: list
    elements: dict
    required: true
  wanted:
    description: >-
      A timestamp such as C(20261124T220000Z). Newer backups are ignored. If empty, the newest backups are used.
    type: str
    required: true
  members:
    description: The cluster nodes that can load the backups.
    type: list
    elements: str
    required: true
  staging:
    description: >-
      Directory on the nodes to which backups from the controller are uploaded. Leave empty if the backups are already
      on the nodes.
    type: str
    default: ""
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Select the newest backup of each slot
  ansible.builtin.set_fact:
    __plan: "{{ backups | sutazai.platform.redis_backup_plan('', groups['redis']) }}"
"""

RETURN = r"""
_value:
  description: >-
    The selected backups. Each has C(host), C(name), C(time), C(size_bytes), C(key_count), C(memory_bytes), the C(slots)
    to restore, the node that loads the file (C(on)), the file's C(path) on that node and its original path (C(source)).
    C(total_slots) is the number of slots in the file.
  type: list
  elements: dict
"""

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.common.backup_files import Problem
from ansible_collections.sutazai.platform.plugins.module_utils.redis.backup import plan


def redis_backup_plan(backups, wanted, members, staging=""):
    try:
        return plan(backups, wanted, members, staging)
    except Problem as problem:
        raise AnsibleFilterError(str(problem)) from problem


class FilterModule:
    def filters(self):
        return {"redis_backup_plan": redis_backup_plan}
