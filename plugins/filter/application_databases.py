# Apache License 2.0 (see LICENSE)
"""The databases that the applications need."""

from __future__ import annotations

DOCUMENTATION = r"""
name: application_databases
short_description: List the PostgreSQL databases of the applications
version_added: 0.2.0
description:
  - Validates the applications' PostgreSQL settings, reads their init files, and returns the option C(databases) of
    M(sutazai.platform.application_databases). The result contains passwords.
positional: max_connections
options:
  _input:
    description: The result of the lookup C(sutazai.platform.applications).
    type: list
    elements: dict
    required: true
  max_connections:
    description: Number of connections that all applications together may open.
    type: int
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Create the applications' databases
  sutazai.platform.application_databases:
    databases: "{{ query('sutazai.platform.applications', 'stores') | sutazai.platform.application_databases(100) }}"
"""

RETURN = r"""
_value:
  description: One entry for each application whose databases are created or deleted.
  type: list
  elements: dict
"""

from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.application_settings import databases


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"application_databases": databases}
