"""Runs the module of the same name, and copies the host's agent image to the controller's build directory."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible_collections.sutazai.platform.plugins.module_utils.builds import catalog, image, store
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import sources


class ActionModule(ActionBase):
    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        name, directory = catalog.file_name(catalog.AGENT_IMAGE), self._task.args.get("build_directory")
        try:
            super().run(tmp, task_vars)
            arguments = {**self._task.args, "file": name}
            result: dict[str, Any] = self._execute_module(module_args=arguments, task_vars=task_vars)
            self._remove_tmp_path(self._connection._shell.tmpdir)
        except AnsibleConnectionFailure as error:
            if directory:
                raise
            return {"changed": False, "sha256": "", "msg": str(error)}
        if not directory or not result.get("sha256"):
            return result

        def fetch(target: Path) -> None:
            self._connection.fetch_file(result["path"], str(target))
            if store.sha256_of(target) != result["sha256"]:
                raise AnsibleActionFail(f"The copy of {result['path']} is damaged. Delete that file on its host.")

        path = sources.build_directory(directory) / name
        result["changed"] = store.recorded(path) != result["sha256"]
        if result["changed"] and not self._task.check_mode:
            store.checksum_file(path).unlink(missing_ok=True)
            store.ensure(path, image.file_name("*"), fetch)
        return result
