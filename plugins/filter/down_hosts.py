"""Decides which unreachable hosts a routine run skips."""

from __future__ import annotations

DOCUMENTATION = r"""
name: down_hosts
short_description: Select the unreachable hosts that a run may skip
version_added: "0.3.0"
description:
  - Selects no host unless a majority of the Consul servers is reachable, and every reachable host is installed.
  - A host that rejects the login, or has an unknown host key or name, is not down. The run fails there.
positional: consul_servers
options:
  _input:
    description: The loop results of a command that succeeds on an installed host. Each C(item) is a host name.
    type: list
    elements: dict
    required: true
  consul_servers:
    description: The Consul servers.
    type: list
    elements: str
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Print the hosts that are down
  ansible.builtin.debug:
    msg: "{{ probes.results | sutazai.platform.down_hosts(groups['consul_servers']) }}"
"""

RETURN = r"""
_value:
  description: The sorted host names.
  type: list
  elements: str
"""

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

WRONG_ACCESS = re.compile(r"permission denied|host key|authentication|password|could not resolve", re.IGNORECASE)


def down_hosts(results: Sequence[Mapping[str, Any]], consul_servers: Sequence[str]) -> list[str]:
    installed = {each["item"] for each in results if each.get("rc") == 0}
    if 2 * len(installed.intersection(consul_servers)) <= len(consul_servers) or any(
        each.get("rc") for each in results
    ):
        return []
    unreachable = (each for each in results if each.get("unreachable"))
    return sorted(each["item"] for each in unreachable if not WRONG_ACCESS.search(str(each.get("msg"))))


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"down_hosts": down_hosts}
