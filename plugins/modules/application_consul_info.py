#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Wait until services have a passing instance in Consul."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_consul_info
short_description: Wait until each service has a passing instance in Consul
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Fails if a service has no instance that passes all of its health checks within O(wait_seconds).
extends_documentation_fragment: [sutazai.platform.consul]
options:
  services:
    description: Names of the services in Consul.
    type: list
    elements: str
    required: true
  wait_seconds:
    description: Time to wait for all services, in seconds.
    type: int
    default: 0
attributes:
  check_mode: {support: full, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Wait for the shop's API in Consul
  sutazai.platform.application_consul_info:
    services: [app-shop-api]
    token: "{{ platform_consul_management_token }}"
    wait_seconds: 60
"""

RETURN = r"""
missing:
  description: The services without a passing instance.
  returned: always
  type: list
  elements: str
"""

import time
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    CONNECTION_ARGUMENTS,
    ConsulApi,
    Refused,
    Unreachable,
    patiently,
)


def passes(consul: ConsulApi, service: str, deadline: float) -> bool:
    path = f"/v1/health/service/{quote(service)}?passing=true"
    response = patiently(lambda: consul.get(path), deadline - time.monotonic())
    return not response.retriable and bool(consul.demand(response, f"Cannot read the health of {service}").data)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "services": {"type": "list", "elements": "str", "required": True},
            "wait_seconds": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    consul, missing = ConsulApi(module.params), module.params["services"]
    deadline = time.monotonic() + module.params["wait_seconds"]
    try:
        while missing := [service for service in missing if not passes(consul, service, deadline)]:
            if time.monotonic() >= deadline:
                module.fail_json(
                    msg=f"These services have no passing instance in Consul, so their routes do not work: "
                    f"{', '.join(missing)}. Check each route's port and check_path, and the registrar's journal.",
                    missing=missing,
                )
            time.sleep(2)
    except (Refused, Unreachable) as error:
        module.fail_json(msg=str(error), missing=missing)
    module.exit_json(changed=False, missing=[])


if __name__ == "__main__":
    main()
