"""The vault password of the current run."""

from __future__ import annotations

DOCUMENTATION = r"""
name: vault_password
short_description: Return the vault password of the current run
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Returns the password from C(--ask-vault-pass), C(--vault-password-file) or the first C(--vault-id).
  - The role C(offsite) encrypts the controller's files with this password. Set C(no_log=true) on every task that uses it.
"""

EXAMPLES = r"""
- name: Require a vault password
  ansible.builtin.assert:
    that: lookup('sutazai.platform.vault_password') | length > 0
"""

RETURN = r"""
_raw:
  description: The password, or an empty string if the run has no vault password.
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[str]:
        secrets = self._loader._vault.secrets
        return [secrets[0][1].bytes.decode() if secrets else ""]
