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

import hmac
from collections.abc import Callable


def key_fingerprint(key: str) -> str:
    return hmac.digest(key.encode(), b"fingerprint", "sha256").hex()


class FilterModule:
    def filters(self) -> dict[str, Callable[[str], str]]:
        return {"key_fingerprint": key_fingerprint}
