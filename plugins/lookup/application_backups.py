"""The backup settings of the applications in the inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: application_backups
short_description: Return the backup settings of the variable applications
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Derives the settings of the role C(application_backups) from the result of P(sutazai.platform.applications#lookup).
  - The result contains secrets, so use it only in tasks with C(no_log).
"""

EXAMPLES = r"""
- name: List the applications that have backups
  ansible.builtin.debug:
    msg: "{{ lookup('sutazai.platform.application_backups').applications | list }}"
"""

RETURN = r"""
_raw:
  description:
    - One dictionary. C(applications) has the schedule and the parts of each application with backups. C(disabled) lists the other
      applications, and C(deleted) those with C(delete_data). C(expire) has each application's C(backup.expire).
    - C(password) encrypts the repositories, and C(login) grants access to them. Both are derived from C(platform_applications_key).
  type: list
  elements: dict
"""

import hmac
from collections.abc import Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.lookup import applications
from ansible_collections.sutazai.platform.plugins.module_utils.applications import backups


class LookupModule(applications.LookupModule):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[Any]:
        known = variables or {}
        plan = super().run(["stores"], known)
        saved = {each["name"]: backups.policy(each) for each in plan if backups.parts(each)}
        result: dict[str, Any] = {
            "applications": saved,
            "disabled": [each["name"] for each in plan if each["name"] not in saved],
            "deleted": [each["name"] for each in plan if each["state"] == "absent" and each["delete_data"]],
            "expire": {each["name"]: (each["settings"].get("backup") or {}).get("expire", []) for each in plan},
        }
        if plan:
            directory = self.value(known, "platform_state_directory")
            key = self.key(self.value(known, applications.KEY_VARIABLE), directory, known).encode()
            for name in ("password", "login"):
                result[name] = hmac.new(key, f"/backups/{name}".encode(), "sha256").hexdigest()
        return [result]
