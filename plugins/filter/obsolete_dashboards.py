"""The dashboard files that a host must not keep."""

from __future__ import annotations

DOCUMENTATION = r"""
name: obsolete_dashboards
short_description: List the file names of the platform's dashboards that are no longer used
version_added: "0.2.0"
description:
  - Lists the files that an earlier inventory or release may have left. The list has no names of your own dashboards.
options:
  _input:
    description: The files in use, from P(sutazai.platform.dashboards#filter).
    type: list
    elements: dict
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Print the file names to remove
  ansible.builtin.debug:
    msg: "{{ groups | sutazai.platform.dashboards('grafana') | sutazai.platform.obsolete_dashboards }}"
"""

RETURN = r"""
_value:
  description: File names without a directory.
  type: list
  elements: str
"""

from ansible_collections.sutazai.platform.plugins.module_utils.reports.dashboards import obsolete_dashboards


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"obsolete_dashboards": obsolete_dashboards}
