"""Writes a new inventory on the controller; the module of the same name is its documentation."""

from __future__ import annotations

import json
import os
import re
import shutil
import tempfile
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import new_inventory, topology
from ansible_collections.sutazai.platform.plugins.module_utils.common import directories, durable
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_state

COLLECTION = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
EXAMPLE = os.path.join(COLLECTION, "examples", "inventory")
SHARED_HOSTS = os.path.join(COLLECTION, "examples", "shared_hosts.yml")
SECRETS = os.path.join("group_vars", "all", "vault.example.yml")
TEXT_OPTIONS = ("user", "bastion", "subnet", "vip", "address", "proxy_protocol", "gateway", "alert_webhook")


class ActionModule(ActionBase):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        given = str(self._task.args.get("path") or "")
        if not given:
            raise AnsibleActionFail(
                "Nothing was written. Set the inventory's directory: -e new_inventory=inventories/production"
            )
        path = os.path.abspath(os.path.expanduser(given))
        name = str(self._task.args.get("name") or os.path.basename(path))
        if wrong := new_inventory.wrong_name(name):
            raise AnsibleActionFail(f"Nothing was written. {wrong}")
        if os.path.exists(path) and not (os.path.isdir(path) and not os.listdir(path)):
            raise AnsibleActionFail(
                f"Nothing was written: {path} exists, and its secrets may be in use. Choose another directory."
            )
        try:
            files, planned = self._files(name)
            if not self._task.check_mode:
                self._write(path, files)
        except (OSError, topology.InvalidTopology) as error:
            raise AnsibleActionFail(f"Nothing was written: {error}") from None
        groups = planned.groups if planned else {}
        result.update(changed=True, path=path, encrypted=bool(self._loader._vault.secrets), groups=groups)
        return result

    def _files(self, name: str) -> tuple[dict[str, str], topology.Topology | None]:
        """The inventory's files by relative path, and its topology if hosts were given."""
        files = {}
        for folder, _folders, names in os.walk(EXAMPLE):
            for file in names:
                with open(os.path.join(folder, file), encoding="utf-8") as handle:
                    files[os.path.relpath(handle.name, EXAMPLE)] = new_inventory.named(handle.read(), name)
        options = {key: str(self._task.args.get(key) or "") for key in TEXT_OPTIONS}
        hosts = self._task.args.get("hosts")
        if hosts is None:
            if given := [f"new_inventory_{key}" for key in (*TEXT_OPTIONS, "ssh_hosts") if self._task.args.get(key)]:
                raise topology.InvalidTopology(f"{given[0]} needs a list of hosts: {topology.SYNTAX}")
            return files, None
        webhook = options["alert_webhook"]
        if webhook and not re.fullmatch(r"https?://[^\s{}]+", webhook):
            raise topology.InvalidTopology("new_inventory_alert_webhook is not an http:// or https:// URL.")
        planned = topology.plan(
            hosts, options["subnet"], options["vip"], monitoring=bool(webhook), gateway=options["gateway"]
        )
        with open(SHARED_HOSTS, encoding="utf-8") as handle:
            files = new_inventory.for_topology(files, handle.read(), planned, options, self._task.args.get("ssh_hosts"))
        if webhook:
            files[SECRETS] += f"vault_alert_webhook: {json.dumps(webhook)}\n"
        return files, planned

    def _write(self, path: str, files: dict[str, str]) -> None:
        """Renames a temporary directory, so that a power cut leaves a complete inventory or none."""
        directories.make_directories(os.path.dirname(path))
        work = tempfile.mkdtemp(prefix=f".{os.path.basename(path)}.", dir=os.path.dirname(path))  # the owner's alone
        try:
            for source, text in files.items():
                if source == SECRETS:
                    self._put(os.path.join(work, os.path.dirname(source), "vault.yml"), self._vault(text), 0o600)
                else:
                    self._put(os.path.join(work, source), text.encode(), 0o644)
            state = os.path.join(work, inventory_state.NAME)
            self._put(os.path.join(state, ".gitignore"), inventory_state.GITIGNORE.encode(), 0o644)
            os.mkdir(os.path.join(state, inventory_state.LOCAL), 0o700)
            if not self._loader._vault.secrets:
                ignore = os.path.join(work, inventory_state.VAULT.with_name(".gitignore"))
                self._put(ignore, inventory_state.VAULT_GITIGNORE.encode(), 0o644)
            durable.replace(work, path)
        finally:
            shutil.rmtree(work, ignore_errors=True)

    def _vault(self, example: str) -> bytes:
        """With the run's own vault password, if it has one."""
        text = new_inventory.with_secrets(example)
        return self._loader._vault.encrypt(text) if self._loader._vault.secrets else text.encode()

    @staticmethod
    def _put(path: str, content: bytes, mode: int) -> None:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with os.fdopen(os.open(path, os.O_CREAT | os.O_EXCL | os.O_WRONLY, mode), "wb") as handle:
            handle.write(content)
