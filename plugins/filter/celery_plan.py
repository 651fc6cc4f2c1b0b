"""The Celery workers of one host."""

from __future__ import annotations

DOCUMENTATION = r"""
name: celery_plan
short_description: List the Celery workers to run on a host
version_added: "0.1.0"
author: SutazAI platform team (@sutazai)
description:
  - Returns the Celery workers that a host must run, based on the worker pools configured for the C(celery) role.
  - If the queues, priorities, routes or pools are invalid, fails and lists all errors.
positional: host
options:
  _input:
    description: >-
      Settings of the C(celery) role, with the keys C(queues), C(routes), C(pools), C(partitions), C(partition_pattern),
      C(partition_priority), C(partition_copies), C(members) and C(include). The optional key C(model_slots) sizes
      the pools that set C(follow_model_slots). It has the keys C(total) (the number of slots, or 0 to count them), C(responses) (the
      response of each model host to C(/guard/slots)), C(deployed) (the concurrency to keep without a valid response, by pool) and
      C(maximum) (the highest concurrency). Its optional key C(models), from the lookup C(sutazai.platform.models), adds the models' pools, and
      C(by_url) has the response for each of their C(slot_urls).
    type: dict
    required: true
  host:
    description: Inventory name of the host.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Print this host's workers
  ansible.builtin.debug:
    msg: "{{ settings | sutazai.platform.celery_plan(inventory_hostname) }}"
"""

RETURN = r"""
_value:
  description: Name, queues, concurrency and limits of each worker.
  type: list
  elements: dict
"""

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.workers.celery_plan import CannotPlan, as_mappings, plan


def celery_plan(settings, host):
    try:
        return as_mappings(plan(settings, str(host)))
    except CannotPlan as problem:
        raise AnsibleFilterError(str(problem)) from problem


class FilterModule:
    def filters(self):
        return {"celery_plan": celery_plan}
