"""Report Debian releases that cannot work together."""

from __future__ import annotations

DOCUMENTATION = r"""
name: release_problems
short_description: Report Debian releases that cannot work together
version_added: "0.3.0"
description:
  - Compares each host's Debian release with its clusters, its own data and the backups.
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
  results:
    description: The results of M(sutazai.platform.release_info), by host. Hosts without a result are not compared.
    type: dict
    required: true
  pinned:
    description: The variable C(rabbitmq_version), by host.
    type: dict
  backups:
    description: The versions that wrote the backups in the bucket, with the keys C(postgresql) and C(redis).
    type: dict
  accepted:
    description: Groups that may mix releases.
    type: list
    elements: str
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Show the problems of the current host
  ansible.builtin.debug:
    msg: "{{ [inventory_hostname] | sutazai.platform.release_problems(groups=groups, results={inventory_hostname: found}) }}"
"""

RETURN = r"""
_value:
  description: All problems as one text, or an empty string.
  type: str
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ..module_utils.common.problems import message
from ..module_utils.preflight import releases
from ..module_utils.preflight.model import as_setting


def release_problems(
    play: Sequence[str],
    groups: releases.Groups,
    results: Mapping[str, Mapping[str, Any]],
    pinned: Mapping[str, object] | None = None,
    backups: Mapping[str, str] | None = None,
    accepted: Sequence[str] = (),
) -> str:
    states = {host: result["state"] for host, result in results.items() if "state" in result}
    versions = {host: str(version or "") for host, version in (pinned or {}).items()}
    accepted = as_setting("preflight_accept_mixed_releases", accepted or [])
    problems = releases.check(releases.Platform(groups, set(play), states, versions, backups or {}, accepted))
    return message(problems, "The hosts' Debian releases cannot work") if problems else ""


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"release_problems": release_problems}
