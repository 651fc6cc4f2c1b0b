"""A play's host pattern without the groups that do not exist."""

from __future__ import annotations

DOCUMENTATION = r"""
name: existing_groups
short_description: Remove nonexistent groups from a host pattern
version_added: "0.2.0"
description:
  - Removes undefined groups from a host pattern, to avoid Ansible's warning about them. The result selects the same
    hosts in the same order.
  - Use the filter for optional groups, and for groups that C(group_by) may not have created.
  - If the group C(platform_down) exists, the result excludes its hosts.
positional: groups
options:
  _input:
    description: Group or host names, as a list or separated by colons. A name may have a subscript, such as C(redis[0]).
    type: raw
    required: true
  groups:
    description: The inventory's groups.
    type: dict
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Restart replicas, then masters
  hosts: "{{ 'redis_restart_replica:redis_restart_master' | sutazai.platform.existing_groups(groups) }}"
"""

RETURN = r"""
_value:
  description: The names that exist in the inventory.
  type: list
  elements: str
"""

from collections.abc import Callable, Mapping, Sequence


def existing_groups(pattern: str | Sequence[str], groups: Mapping[str, Sequence[str]]) -> list[str]:
    names = pattern.split(":") if isinstance(pattern, str) else pattern
    known = {*groups, *groups.get("all", ())}
    found = [name for name in names if name.partition("[")[0] in known]
    # An exclusion alone would select all other hosts.
    return [*found, "!platform_down"] if found and "platform_down" in groups else found


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"existing_groups": existing_groups}
