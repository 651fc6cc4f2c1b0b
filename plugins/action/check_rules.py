"""Evaluates a role's rules on the controller; the module of the same name is its documentation."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.sutazai.platform.plugins.plugin_utils import role_rules


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec({"role": {"type": "str", "required": True}})
        if found := role_rules.check(arguments["role"], task_vars or {}, self._loader):
            result.update(failed=True, msg="\n".join(failure.message for failure in found.values()))
        return {**result, "changed": False}
