"""The data stores' part of the host's memory budget."""

from __future__ import annotations

DOCUMENTATION = r"""
name: stores_memory_percent
short_description: Return the percentage of the host's memory that its data stores may use
version_added: "0.3.0"
description:
  - Adds the percentages of the data stores on a shared host, with their overhead.
  - Uses a store's percentage variable, such as C(redis_memory_percent), or its default. Limits in bytes are not considered.
options:
  _input:
    description: The host's groups.
    type: list
    elements: str
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Show how much of the host's memory the stores may use
  ansible.builtin.debug:
    msg: "{{ group_names | sutazai.platform.stores_memory_percent }} %"
"""

RETURN = r"""
_value:
  description: The percentage, which is 0 on a host without a data store.
  type: int
"""

from collections.abc import Callable, Sequence

from jinja2 import pass_context
from jinja2.runtime import Context

from ..module_utils.common import budget


@pass_context
def stores_memory_percent(context: Context, groups: Sequence[str]) -> int:
    return budget.stores_percent(list(groups), str(context.get("gateway_engine", "")), context.get)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., int]]:
        return {"stores_memory_percent": stores_memory_percent}
