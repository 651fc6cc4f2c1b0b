"""The roles that a host runs and that can be asked for something."""

from __future__ import annotations

DOCUMENTATION = r"""
name: roles_with
short_description: List a host's roles that have a given entry point
version_added: "0.2.0"
description:
  - Returns the roles of a host that have the given entry point, so that a playbook can call that entry point in each
    role.
  - A host's groups determine its roles, as defined in C(meta/components.yml). A role has an entry point if it has the
    task file, such as C(tasks/rotate_token.yml). The result is in the order of C(meta/components.yml).
  - A role that depends on a variable is omitted if the host does not set the variable, such as C(keepalived) without a virtual IP.
positional: entry, host, chosen
options:
  _input:
    description: The inventory's groups.
    type: dict
    required: true
  entry:
    description: The entry point, as in C(tasks_from).
    type: str
    required: true
  host:
    description: The host name. If empty, all roles are listed, regardless of the inventory.
    type: str
    required: true
  chosen:
    description: The role to use for a component with alternatives, such as the value of C(gateway_engine). If empty, the first alternative is used.
    type: str
    default: ""
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Verify every service on this host
  ansible.builtin.include_role:
    name: "sutazai.platform.{{ item.role }}"
    tasks_from: verify
  loop: "{{ groups | sutazai.platform.roles_with('verify', inventory_hostname, gateway_engine | default('')) }}"
"""

RETURN = r"""
_value:
  description:
    - One dictionary per role, with the C(role), its C(component), the C(group) whose hosts hold its data, and its first systemd C(unit).
    - C(shows_certificate) is true if the component serves the host certificate. C(speaks) is empty unless the role reports the component's status.
    - C(backup_name) is the role's value for C(backup_component). C(own_backup_plays) is true if the role has its own backup and restore plays.
    - C(meta/components.yml) explains C(speaks), C(alone), C(operated_as), C(drain_steps), C(after_reboot), C(loads_ca),
      C(token_at_start) and C(checked_by_https).
  type: list
  elements: dict
"""

from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common.components import Groups, roles_with
from jinja2 import pass_context
from jinja2.runtime import Context


@pass_context
def roles_of_host(context: Context, groups: Groups, entry: str, host: str, chosen: str = "") -> list[dict[str, Any]]:
    return roles_with(groups, entry, host, chosen, context.get("hostvars") or None)


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"roles_with": roles_of_host}
