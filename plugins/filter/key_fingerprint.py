"""Identifies a signing key without revealing it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: key_fingerprint
short_description: Return the fingerprint of a signing key
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Returns the HMAC-SHA256 of the text C(fingerprint). The load balancers publish this value for the key that they sign with.
options:
  _input:
    description: The key.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the fingerprints of the signing keys
  ansible.builtin.debug:
    msg: "{{ query('sutazai.platform.identity_keys') | map('sutazai.platform.key_fingerprint') }}"
"""

RETURN = r"""
_value:
  description: 64 hexadecimal digits.
  type: str
"""

from collections.abc import Callable

from ansible_collections.sutazai.platform.plugins.module_utils.common.keys import key_fingerprint


class FilterModule:
    def filters(self) -> dict[str, Callable[[str], str]]:
        return {"key_fingerprint": key_fingerprint}
