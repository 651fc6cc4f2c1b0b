"""List the cluster members outside the play whose Debian release matters."""

from __future__ import annotations

DOCUMENTATION = r"""
name: release_peers
short_description: List the cluster members outside the play whose Debian release matters
version_added: "0.3.0"
description:
  - Returns up to 3 other hosts from each group of a data store that has a host in the play.
options:
  _input:
    description: The hosts of the play.
    type: list
    elements: str
    required: true
  groups:
    description: The inventory's groups.
    type: dict
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Show the members that --limit excludes
  ansible.builtin.debug:
    msg: "{{ ansible_play_hosts_all | sutazai.platform.release_peers(groups) }}"
"""

RETURN = r"""
_value:
  description: Host names.
  type: list
  elements: str
"""

from collections.abc import Sequence

from ..module_utils.preflight import releases


def release_peers(play: Sequence[str], groups: releases.Groups) -> list[str]:
    return releases.peers(groups, set(play))


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"release_peers": release_peers}
