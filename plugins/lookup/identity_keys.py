"""The keys with which the load balancers sign a caller's identity."""

from __future__ import annotations

DOCUMENTATION = r"""
name: identity_keys
short_description: Return the keys that sign callers' identities
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Returns the list C(platform_identity_keys) if it is defined. The load balancers sign with the first key, and the agents accept all keys.
  - Otherwise, returns the lines of the file C(identity.keys) in C(platform_state_directory). If that file does not exist, the lookup creates it with
    one random key and mode 0600.
  - In check mode, the lookup does not create the file and returns a temporary key instead.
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

import contextlib
import os
import re
import secrets
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

VARIABLE = "platform_identity_keys"
KEY = re.compile(r"[!-~]{32,}")


def checked(keys: Any, source: str) -> list[str]:
    if not isinstance(keys, list) or not keys:
        raise AnsibleLookupError(f"{source} must list at least one key. Generate a key with openssl rand -hex 32.")
    for number, key in enumerate(keys, 1):
        if not isinstance(key, str) or not KEY.fullmatch(key):
            raise AnsibleLookupError(
                f"Key number {number} in {source} must be a string of at least 32 ASCII characters without spaces. "
                "Generate a key with openssl rand -hex 32."
            )
    return [str(key) for key in keys]


def create(path: Path) -> None:
    """Of several forks, the first one wins: a link never replaces a file, and appears with its whole content."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", dir=path.parent, prefix=f".{path.name}.") as file:
        file.write(f"{secrets.token_hex(32)}\n")
        file.flush()
        os.fsync(file.fileno())
        with contextlib.suppress(FileExistsError):
            os.link(file.name, path)


def stored(directory: str, check_mode: bool) -> list[str]:
    path = Path(directory).expanduser() / "identity.keys"
    try:
        if not path.exists():
            if check_mode:
                return [secrets.token_hex(32)]
            create(path)
        lines = [line.strip() for line in path.read_text(encoding="ascii", errors="replace").splitlines()]
    except OSError as error:
        raise AnsibleLookupError(f"Cannot use {path}: {error}. Fix its permissions, or set {VARIABLE}.") from error
    return checked([line for line in lines if line], str(path))


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[str]:
        known = variables or {}
        if VARIABLE in known:
            return checked(self._templar.template(known[VARIABLE]), VARIABLE)
        directory = self._templar.template(known.get("platform_state_directory"))
        if not directory:
            raise AnsibleLookupError(f"API consumers need a signing key. Set platform_state_directory or {VARIABLE}.")
        return stored(str(directory), bool(known.get("ansible_check_mode")))
