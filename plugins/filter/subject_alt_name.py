"""A DNS name or IP address as a certificate's subject alternative name."""

from __future__ import annotations

DOCUMENTATION = r"""
name: subject_alt_name
short_description: Format a DNS name or IP address as a subject alternative name (SAN)
version_added: "0.2.0"
description:
  - Converts a DNS name or IP address from C(pki_edge_names) to a subject alternative name (SAN) for a TLS certificate.
    Fails for other input, such as a URL or a name with a port.
options:
  _input:
    description: A DNS name, which may start with C(*.), or an IP address.
    type: str
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Show DNS:api.example.com
  ansible.builtin.debug:
    msg: "{{ 'api.example.com' | sutazai.platform.subject_alt_name }}"
"""

RETURN = r"""
_value:
  description: C(DNS:<name>) or C(IP:<address>), in canonical form.
  type: str
"""

from collections.abc import Callable

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.common import names


def subject_alt_name(value: object) -> str:
    if name := names.subject_alt_name(value):
        return name
    raise AnsibleFilterError(
        f"pki_edge_names contains '{value}', which is neither a DNS name nor an IP address. Write it without a "
        "scheme or port, such as api.example.com."
    )


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"subject_alt_name": subject_alt_name}
