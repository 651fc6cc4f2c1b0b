"""Checks the size of the inventory before Ansible loads its variable files."""

from __future__ import annotations

DOCUMENTATION = r"""
name: within_limits
short_description: Return the terms if the inventory is within the platform's limits
version_added: "0.4.0"
author: SutazAI platform team (@sutazai)
description:
  - Fails if the inventory has too many hosts, or a file that is too large or too deeply nested.
  - Use it in a play's C(hosts), which Ansible evaluates before it loads C(group_vars) and C(host_vars). Such a file can crash Ansible.
"""

EXAMPLES = r"""
- name: Check the inventory's size before Ansible loads its variables
  hosts: "{{ lookup('sutazai.platform.within_limits', 'all') }}"
"""

import itertools
import os
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError, AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible_collections.sutazai.platform.plugins.module_utils.common import limits
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import sources

#: Many plays of a run use this lookup, and Ansible evaluates their hosts in one process.
_checked: set[str] = set()


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[str]:
        known = variables or {}
        given = [str(source) for source in known.get("ansible_inventory_sources") or [] if os.path.exists(source)]
        extra = [each[1:] for each in context.CLIARGS.get("extra_vars", ()) if each.startswith("@")]
        files = [path for path in sources.inventory_files(given) if path.endswith((*sources.YAML_ENDINGS, ".ini"))]
        folders = {source if os.path.isdir(source) else os.path.dirname(source) for source in given}
        for folder, part in itertools.product({*folders, self._loader.get_basedir()}, ("group_vars", "host_vars")):
            for path in Path(folder, part).glob("*"):
                if not sources.IGNORED.search(path.name):
                    files += self._loader.find_vars_files(str(path.parent), path.name)
        try:
            if len(known.get("groups", {}).get("all", [])) > limits.HOSTS:
                raise limits.TooLarge(f"{', '.join(given) or 'The inventory'} has more than {limits.HOSTS:,} hosts.")
            for file in map(os.path.abspath, files + extra):
                if file in _checked:
                    continue
                with suppress(AnsibleError, OSError):  # Ansible reports a file that it needs and cannot decrypt or read
                    limits.check_yaml(limits.read(file) and bytes(self._loader._get_file_contents(file)[0]), file)
                _checked.add(file)
        except limits.TooLarge as error:
            raise AnsibleLookupError(f"{error} {limits.REMEDY}") from None
        return terms
