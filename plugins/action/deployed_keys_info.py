"""Runs the module of the same name. A host that is down or broken must not stop a recovery, so its error is only reported."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        if self._task.delegate_to in (task_vars or {}).get("groups", {}).get("platform_down", ()):
            return {"changed": False, "msg": "The host is down."}
        try:
            super().run(tmp, task_vars)
            result: dict[str, Any] = self._execute_module(task_vars=task_vars)
            self._remove_tmp_path(self._connection._shell.tmpdir)
        except AnsibleError as error:
            result = {"msg": str(error)}
        return result if "deployed" in result else {"changed": False, "msg": result.get("msg", "")}
