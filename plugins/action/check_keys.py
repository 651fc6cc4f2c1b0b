"""Compares the controller's keys with the hosts' keys. The module of the same name is the documentation."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible_collections.sutazai.platform.plugins.plugin_utils.key_comparison import Comparison, lacks
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import (
    APPLICATIONS,
    IDENTITY,
    REMEDY,
    KeyFile,
    checked,
    create,
    read,
)

OPTIONS = {
    "hosts": {"type": "dict", "required": True},
    "ca_directory": {"type": "path", "required": True},
    "replace_ca": {"type": "str", "default": ""},
    "replace_keys": {"type": "str", "default": ""},
    "installing": {"type": "bool", "default": False},
}


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        variables, options = task_vars or {}, self.validate_argument_spec(OPTIONS)[1]
        reports, ca_directory = options["hosts"].items(), Path(options["ca_directory"])
        comparison = Comparison(
            hosts={name: each["deployed"] for name, each in reports if "deployed" in each},
            unread={name: str(each.get("msg")).strip() for name, each in reports if "deployed" not in each},
        )
        passphrase, name, previous = (
            str(self._templar.template(variables.get(variable, "")))
            for variable in ("pki_ca_passphrase", "platform_name", "platform_previous_name")
        )
        if problem := comparison.other_platform(name, previous):
            return {"failed": True, "msg": problem}
        try:
            accepted = comparison.accepts_ca(ca_directory, passphrase, options["replace_ca"], options["installing"])
            unused = self.compare_files(comparison, variables)
        except OSError as error:
            raise AnsibleActionFail(f"Cannot read {error.filename} on the controller. Fix its permissions.") from error
        if comparison.problems:
            heading = f"This controller lacks the platform's keys. {REMEDY}"
            return {"failed": True, "msg": "\n- ".join([heading, *comparison.problems])}
        for file in (IDENTITY, APPLICATIONS):
            keys = self.inventory_keys(file, comparison, variables)
            if problem := comparison.replaced(file, keys, options["replace_keys"]):
                return {"failed": True, "msg": problem}
        if problem := self.check_rotation(comparison, variables, options["replace_keys"]):
            return {"failed": True, "msg": problem}
        for name, reason in comparison.unread.items():
            Display().warning(f"The keys of {name} were not compared: {reason}")
        # Other roles that are applied alone, in a later run, cannot check the hosts before they need a key.
        new = unused if options["installing"] and not (ca_directory / "ca.key").exists() else []
        if not self._task.check_mode:
            for path in new:
                create(path)
        served = {name: host["served"] for name, host in comparison.hosts.items() if host.get("served")}
        return {
            "changed": bool(new),
            "ca_accepted": accepted,
            "unused": [path.name for path in unused],
            "served": served,
        }

    def check_rotation(self, comparison: Comparison, variables: dict[str, Any], consent: str) -> str:
        """The error, or "", if the load balancers could get a new signing key before the agents."""
        keys = self.inventory_keys(IDENTITY, comparison, variables)
        if not keys and (given := self._templar.template(variables.get("platform_state_directory"))):
            path = Path(str(given)).expanduser() / IDENTITY.name
            keys = {name: read(path) for name, host in comparison.hosts.items() if host["identity"] and path.exists()}
        changes = comparison.signing_changes(keys)
        nodes = [host for group in ("swarm_managers", "agents") for host in variables["groups"].get(group, [])]
        return comparison.unprepared_agents(changes) or comparison.unread_agents(changes, nodes, consent)

    def inventory_keys(self, file: KeyFile, comparison: Comparison, variables: dict[str, Any]) -> dict[str, list[str]]:
        """The value of the file's variable for each host that uses such a key."""
        keys = {}
        for name, host in comparison.hosts.items():
            if lacks(file, [], host) and any(name in variables["groups"].get(group, []) for group in file.groups):
                scope = variables["hostvars"][name]
                value = self._templar.template((scope if file.variable in scope else variables).get(file.variable))
                if value is not None:
                    keys[name] = checked(value if file == IDENTITY else [value], file.variable)
        return keys

    def compare_files(self, comparison: Comparison, variables: dict[str, Any]) -> list[Path]:
        """Returns the files that may be created."""
        if not (given := self._templar.template(variables.get("platform_state_directory"))):
            return []
        directory, unused = Path(str(given)).expanduser(), []
        for file in (IDENTITY, APPLICATIONS):
            holders = {host for group in file.groups for host in variables["groups"].get(group, [])}
            scopes = [variables, *map(variables["hostvars"].raw_get, holders)]
            if all(scope.get(file.variable) is None for scope in scopes):
                needed = file == APPLICATIONS and any(scope.get("applications") for scope in scopes)
                if comparison.is_unused(directory, file, holders, needed):
                    unused.append(directory / file.name)
        return unused
