"""Decides which unreachable hosts a routine run skips."""

from __future__ import annotations

DOCUMENTATION = r"""
name: down_hosts
short_description: Select the unreachable hosts that a run may skip
version_added: "0.3.0"
description:
  - Selects no host unless every reachable host is installed.
  - Selects only hosts of O(without_quorum) unless a majority of the Consul servers is reachable.
  - A host that rejects the login, or has an unknown host key or name, is not down. The run fails there.
positional: consul_servers, without_quorum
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
  without_quorum:
    description: The hosts that the run may skip without a majority.
    type: list
    elements: str
    default: []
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


def down_hosts(
    results: Sequence[Mapping[str, Any]], consul_servers: Sequence[str], without_quorum: Sequence[str] = ()
) -> list[str]:
    if any(each.get("rc") for each in results):
        return []
    installed = {each["item"] for each in results if each.get("rc") == 0}
    has_quorum = 2 * len(installed.intersection(consul_servers)) > len(consul_servers)
    unreachable = (each for each in results if each.get("unreachable"))
    down = sorted(each["item"] for each in unreachable if not WRONG_ACCESS.search(str(each.get("msg"))))
    return [host for host in down if has_quorum or host in without_quorum]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"down_hosts": down_hosts}
