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
  description:
    - The key C(all) lists the prefix of each application. The key C(own) lists the prefix of each service with its own authentication.
    - The key C(services) lists the settings of each entry in C(routes), with its C(prefix).
    - The key C(hosts) maps each value of C(certificate) to its host names.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.applications.routes import CERTIFICATES
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.applications import routed
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.routes import WrongTable


def application_paths(applications: Any) -> dict[str, Any]:
    try:
        found = routed(applications)
    except WrongTable as wrong:
        raise AnsibleFilterError(str(wrong)) from wrong
    services = [{**route, "prefix": f"{each.path}/{name}"} for each in found for name, route in each.services.items()]
    return {
        "all": [f"{application.path}/" for application in found],
        "own": [f"{application.path}/{service}/" for application in found for service in application.own],
        "services": services,
        "hosts": {
            source: sorted(host for each in services if each["certificate"] == source for host in each["hosts"])
            for source in CERTIFICATES
        },
    }


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"application_paths": application_paths}
