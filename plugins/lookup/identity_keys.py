"""The keys with which the load balancers sign a caller's identity."""

from __future__ import annotations

DOCUMENTATION = r"""
name: identity_keys
short_description: Return the keys that sign callers' identities
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Returns the list C(platform_identity_keys) if it is defined. The load balancers sign with the first key, and the agents accept all keys.
  - Otherwise, returns the lines of the file C(identity.keys) in C(platform_state_directory).
  - The lookup creates a missing file, with mode 0600, only if the key check of the role C(pki) has found, in the same run, that no host uses the key.
  - In check mode, the lookup does not create the file and returns a temporary key instead.
options:
  unused:
    description: In a run without that check, states that no host uses a signing key, so that the lookup may create the file.
    type: bool
    version_added: "0.3.0"
    default: false
"""

EXAMPLES = r"""
- name: Write the signing key for a trusted program
  ansible.builtin.copy:
    content: "{{ query('sutazai.platform.identity_keys') | first }}"
    dest: /etc/billing/identity.key
    mode: "0600"
  no_log: true
"""

RETURN = r"""
_raw:
  description: The keys.
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import IDENTITY, checked, stored

VARIABLE = IDENTITY.variable


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[str]:
        known = variables or {}
        if VARIABLE in known:
            return checked(self._templar.template(known[VARIABLE]), VARIABLE)
        directory = self._templar.template(known.get("platform_state_directory"))
        if not directory:
            raise AnsibleLookupError(f"API consumers need a signing key. Set platform_state_directory or {VARIABLE}.")
        return stored(str(directory), IDENTITY, known, options.get("unused") is True)
