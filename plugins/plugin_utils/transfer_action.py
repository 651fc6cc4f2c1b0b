"""A base class for actions that send files from the controller to the module of the same name."""

from __future__ import annotations

import os
import tarfile
import tempfile
from collections.abc import Mapping
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import trees
from ansible_collections.sutazai.platform.plugins.plugin_utils import ssh_compression


class TransferAction(ActionBase):
    _supports_check_mode = True
    module = ""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        self.variables = task_vars or {}
        try:
            return {**super().run(tmp, task_vars), **self.apply(self._task.args)}
        except (trees.ContentError, OSError) as error:
            return {"failed": True, "msg": str(error)}
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def apply(self, given: Mapping[str, Any]) -> dict[str, Any]:
        raise NotImplementedError

    def call(self, **arguments: Any) -> dict[str, Any]:
        options = {key: value for key, value in self._task.args.items() if key != "applications"}
        result = dict(self._execute_module(self.module, {**options, **arguments}, task_vars=self.variables))
        if result.get("failed"):
            raise trees.ContentError(f"{result.get('msg')} {result.get('module_stderr', '')}".strip())
        return result

    def send(self, path: str) -> str:
        """Returns the path on the host, in a directory that only the login user and root can read."""
        directory = self._connection._shell.tmpdir or self._make_tmp_path()
        remote = os.path.join(directory, "transfer")
        with ssh_compression.suited_to(self._connection, path):
            self._transfer_file(path, remote)
        self._fixup_perms2((directory, remote))
        return remote

    def send_trees(self, contents: Mapping[str, trees.Tree]) -> str:
        """Sends one archive, in which each tree is below its key."""
        with tempfile.NamedTemporaryFile(dir=constants.DEFAULT_LOCAL_TMP) as file:
            with tarfile.open(file.name, "w:gz", compresslevel=1) as archive:
                for prefix, tree in contents.items():
                    trees.pack(archive, tree, prefix)
            return self.send(file.name)
