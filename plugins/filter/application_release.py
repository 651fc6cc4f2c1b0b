"""Reduces the applications' plan to what one release deploys."""

from __future__ import annotations

DOCUMENTATION = r"""
name: application_release
short_description: Reduce the applications' plan to one application, or to some of its services
version_added: "0.3.0"
description:
  - Adds the jobs that the selected services wait for, so that new code does not start without its migration.
positional: name, services
options:
  _input:
    description: The result of the lookup P(sutazai.platform.applications#lookup).
    type: list
    elements: dict
    required: true
  name:
    description: Name of the application.
    type: str
    required: true
  services:
    description: Names of services, as a list or separated by commas. The default is all services.
    type: raw
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Select the API of the shop
  ansible.builtin.set_fact:
    release: "{{ query('sutazai.platform.applications') | sutazai.platform.application_release('shop', 'api') }}"
  no_log: true
"""

RETURN = r"""
_value:
  description: A plan with one application, whose C(other_services) are not selected.
  type: list
  elements: dict
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError


def application_release(
    plan: Sequence[Mapping[str, Any]], name: str, services: str | Sequence[str] | None = None
) -> list[dict[str, Any]]:
    present = {each["name"]: each for each in plan if each["state"] == "present"}
    if name not in present:
        raise AnsibleFilterError(f"application is {name!r}. Pass -e application=NAME with one of {sorted(present)}.")
    known = {each["name"]: each for each in present[name]["services"]}
    given = services.split(",") if isinstance(services, str) else services
    selected = list(known if given is None else given)
    if given is not None and not (selected and set(selected) <= set(known)):
        raise AnsibleFilterError(f"service is {services!r}. Pass -e service=A,B with names from {sorted(known)}.")
    for each in selected:  # grows, because a job can wait for another job
        selected += [job for job in known[each]["depends_on"] if known[job]["swarm"]["mode"] == "job"]
    own, others = ([known[each] for each in known if (each in selected) == side] for side in (True, False))
    return [{**present[name], "services": own, "other_services": others}]


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"application_release": application_release}
