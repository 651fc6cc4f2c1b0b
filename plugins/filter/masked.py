# Apache License 2.0 (see LICENSE)
"""Removes secrets from a text that a playbook stores."""

from __future__ import annotations

DOCUMENTATION = r"""
name: masked
short_description: Replace the secrets that Ansible knows in a text
version_added: 0.4.0
description:
  - Use it for a report that quotes the results or errors of modules. Since ansible-core 2.22, only the output is masked, not a module's result.
  - With earlier versions, it returns the text unchanged, because modules mask their own results.
options:
  _input:
    description: The text.
    type: str
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Keep the error for the report
  ansible.builtin.set_fact:
    reason: "{{ ansible_failed_result.msg | sutazai.platform.masked }}"
"""

RETURN = r"""
_value:
  description: The text without the secrets.
  type: str
"""

try:
    from ansible.module_utils.secrets import mask_secrets
except ImportError:  # before ansible-core 2.22
    mask_secrets = str


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"masked": lambda text: mask_secrets(str(text))}
