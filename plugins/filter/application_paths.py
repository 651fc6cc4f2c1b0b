"""The paths that the load balancers treat as those of applications."""

from __future__ import annotations

DOCUMENTATION = r"""
name: application_paths
short_description: List the path prefixes of applications at the edge
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description: Validates the names and routes of the applications, and returns their path prefixes. Absent applications have none.
options:
  _input:
    description: The variable C(applications).
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the paths that need no API key
  ansible.builtin.debug:
    msg: "{{ (applications | sutazai.platform.application_paths).own }}"
"""

RETURN = r"""
_value:
  description: The key C(all) lists the prefix of each application. The key C(own) lists the prefix of each service with its own authentication.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.applications import routed
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.routes import WrongTable


def application_paths(applications: Any) -> dict[str, list[str]]:
    try:
        found = routed(applications)
    except WrongTable as wrong:
        raise AnsibleFilterError(str(wrong)) from wrong
    return {
        "all": [f"{application.path}/" for application in found],
        "own": [f"{application.path}/{service}/" for application in found for service in application.own],
    }


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"application_paths": application_paths}
