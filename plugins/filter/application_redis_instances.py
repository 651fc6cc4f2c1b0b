"""The Redis servers that the applications need."""

from __future__ import annotations

DOCUMENTATION = r"""
name: application_redis_instances
short_description: List the Redis servers that the applications need
version_added: "0.1.0"
description:
  - Validates each application's Redis command and C(redis) settings, and returns the ports, options and passwords of its server.
  - The result contains secrets. Problems are returned instead of raised, so that a task without C(no_log) can show them.
positional: maxmemory_bytes
options:
  _input:
    description: The result of P(sutazai.platform.applications#lookup).
    type: list
    elements: dict
    required: true
  maxmemory_bytes:
    description: Memory limit of an application that sets none.
    type: int
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: List the applications' Redis servers
  ansible.builtin.set_fact:
    __servers: "{{ query('sutazai.platform.applications', 'stores') | sutazai.platform.application_redis_instances(268435456) }}"
  no_log: true
"""

RETURN = r"""
_value:
  description: >-
    C(present) has the settings of each server by application name. C(stopped) names the applications that need no server, and C(deleted)
    those whose data is to be deleted. C(problems) has a message for each application with invalid settings.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.redis.applications import instances


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"application_redis_instances": instances}
