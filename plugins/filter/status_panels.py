"""The panels of the status page."""

from __future__ import annotations

DOCUMENTATION = r"""
name: status_panels
short_description: Generate the panel definitions of the status page
version_added: "0.2.0"
description:
  - Returns the queries, units and colours of the status page. Omits the components that are not in the inventory.
options:
  _input:
    description: Inventory groups, as in the C(groups) variable.
    type: dict
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Print the titles of the status page's tables
  ansible.builtin.debug:
    msg: "{{ (groups | sutazai.platform.status_panels).tables | map(attribute='title') }}"
"""

RETURN = r"""
_value:
  description: The definitions, with the keys C(stats), C(components) and C(tables).
  type: dict
"""

from ansible_collections.sutazai.platform.plugins.module_utils.reports.status_panels import for_page


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"status_panels": for_page}
