"""Runs the module of the same name, and confirms its new rules only if a new SSH connection works."""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader
from ansible.utils.display import Display


class ActionModule(ActionBase):
    _supports_check_mode = True

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        variables = task_vars or {}
        try:
            return {**super().run(tmp, task_vars), **self.apply(variables)}
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def step(self, name: str, variables: dict[str, Any]) -> dict[str, Any]:
        arguments = {**self._task.args, "step": name}
        return dict(self._execute_module("sutazai.platform.firewall", arguments, task_vars=variables))

    def apply(self, variables: dict[str, Any]) -> dict[str, Any]:
        if "step" in self._task.args:
            return self.step(self._task.args["step"], variables)
        result = self.step("try", variables)
        removed = self._task.args.get("state") == "absent"
        if result.get("failed") or not result["changed"] or removed or self._task.check_mode:
            return result
        if error := self.new_connection_error(variables):
            try:
                restored = not self.step("roll_back", variables).get("failed")
            except AnsibleError:
                restored = False
            outcome = "were restored" if restored else "will be restored by the host's timer"
            return {
                "failed": True,
                "msg": f"A new SSH connection failed with the new firewall rules: {error.rstrip('.')}. The previous rules "
                f"{outcome}. Add the address of the controller or its bastion to firewall_ssh_sources, and the port of "
                "sshd to firewall_ssh_ports.",
            }
        confirmed = self.step("confirm", variables)
        return confirmed if confirmed.get("failed") else result

    def new_connection_error(self, variables: dict[str, Any]) -> str:
        """Logs in with the host's SSH settings. An existing connection proves nothing, because the rules keep it open."""
        if not any(name in self._connection.transport for name in ("ssh", "paramiko")):
            Display().warning(
                f"SSH access to {variables['inventory_hostname']} was not tested with the new firewall rules, "
                f"because Ansible uses the connection {self._connection.transport}."
            )
            return ""
        if self._task.delegate_to:
            variables = variables["ansible_delegated_vars"][self._task.delegate_to]
        # Mitogen replaces only the short name `ssh` with its own connection.
        ssh = connection_loader.get("ansible.builtin.ssh", self._play_context)
        names = constants.config.get_plugin_vars("connection", ssh._load_name)
        context = self._play_context
        keywords = {"remote_user": context.remote_user, "port": context.port, "password": context.password}
        ssh.set_options(
            task_keys={"timeout": context.timeout, **{name: value for name, value in keywords.items() if value}},
            var_options={name: self._templar.template(variables[name]) for name in names if name in variables},
        )
        # -S overrides every ControlPath, so ssh does not use a shared connection.
        ssh.set_option("ssh_extra_args", f"{ssh.get_option('ssh_extra_args') or ''} -S none")
        ssh.set_option("reconnection_retries", 0)
        # A longer attempt would succeed as soon as the timer has restored the previous rules.
        ssh.set_option("timeout", min(ssh.get_option("timeout"), int(self._task.args.get("rollback_seconds", 60)) // 2))
        try:
            code, _output, error = ssh.exec_command("true", sudoable=False)
        except AnsibleError as failure:
            return " ".join(str(failure).split())
        return (error.decode(errors="replace").strip() or f"ssh exited with {code}") if code else ""
