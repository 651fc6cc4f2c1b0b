"""A playbook as it is, over roles that only note what they were asked for: who is touched, and in what order."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

import yaml

from tests.integration.modules import ROOT, run_ansible

# What the test says is on the host; an upgrade that was noted is seen afterwards, as on a real one.
UPGRADE_INFO = """
import json, os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"role": {}, "host": {}, "component": {}}, supports_check_mode=True)
role, host = module.params["role"], module.params["host"]
with open(os.environ["STATE"]) as file:
    state = {**{"from": "1.0-1", "to": "1.0-1", "active": True, "restart_due": False}, **json.load(file).get(f"{role} {host}", {})}
with open(os.environ["LOG"]) as file:
    if f"{role} {host}" in file.read().splitlines():
        state.update({"from": state["to"], "active": True, "restart_due": False})
changes = [{"name": role, "from": state["from"], "to": state["to"]}] if state["from"] != state["to"] else []
module.exit_json(
    changed=False, component=module.params["component"], unit=role, active=state["active"], installed=state["from"],
    running=state["from"], wanted=state["to"], changes=changes, also=[], removed=state.get("removed", []), held=[],
    targets=[f"{role}={state['to']}"] if changes and role != "consul" else [], restart_due=state["restart_due"],
    upgrade_due=bool(changes), due=bool(changes) or state["restart_due"] or not state["active"],
)
"""
PACKAGE_UPGRADE = """
import os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"name": {"type": "list"}, "state": {}}, supports_check_mode=True)
with open(os.environ["LOG"], "a") as file:
    file.write(f"download {module.params['name'][0]}\\n")
if "unavailable" in module.params["name"][0]:
    module.fail_json(msg="it can't be had")
module.exit_json(changed=True)
"""
# In the controller's own process: a module would be started anew for each line.
NOTE = """
import os
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        result = super().run(tmp, task_vars)
        if self._task.check_mode:
            return {**result, "skipped": True}
        with open(os.environ["LOG"], "a") as file:
            file.write(self._task.args["line"] + "\\n")
        return {**result, "changed": True}
"""
# A module that stands in for a real one, run in that process, too.
STAND_IN = """
import contextlib, pathlib
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args
from ansible.plugins.action import ActionBase

FILE = pathlib.Path(__file__)
CODE = compile((FILE.parents[1] / "modules" / FILE.name).read_text(), FILE.name, "exec")


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        result = super().run(tmp, task_vars)
        # Ansible's hook for modules within its process. Not what is printed: another thread may print at the same time.
        AnsibleModule._record_module_result = lambda self, answer: result.update(answer)
        given = {**self._task.args, "_ansible_check_mode": self._task.check_mode}
        with patch_module_args(given), contextlib.suppress(SystemExit):
            exec(CODE, {"__name__": "__main__"})
        return result
"""


class Platform:
    """The collection with the real playbooks and with roles that write into a log.

    Modules that stand in for real ones find the log in LOG, and what the test says about the hosts in STATE.
    """

    def __init__(
        self,
        directory: Path,
        playbook: str,
        groups: Mapping[str, Sequence[str]],
        modules: Mapping[str, str],
        parts: Sequence[str] = (),
        **variables: object,
    ) -> None:
        self.directory, self.log, self.state = directory, directory / "log", directory / "state.json"
        self.collection = directory / "ansible_collections" / "sutazai" / "platform"
        self.gathering = "explicit"
        # What playbooks know of components, the filters by which they ask for it, and what renders templates.
        known = ("meta", "plugins/filter", "plugins/lookup", "plugins/module_utils", "plugins/plugin_utils")
        for part in dict.fromkeys(("playbooks", *known, *parts)):
            shutil.copytree(ROOT / part, self.collection / part, ignore=shutil.ignore_patterns("__pycache__"))
        self.write("plugins/action/note.py", NOTE)
        for check in ("check_releases", "applications/check_data", "applications/check_routes"):
            self.write(f"playbooks/parts/{check}.yml", [{"hosts": "{{ [] }}", "gather_facts": False}])
        self.write("plugins/action/display_text.py", (ROOT / "plugins/action/display_text.py").read_text())
        self.playbook = self.collection / "playbooks" / f"{playbook}.yml"
        for name, text in modules.items():
            self.write(f"plugins/modules/{name}.py", text)
            self.write(f"plugins/action/{name}.py", STAND_IN)
        given = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "ansible_become": False,
            "__guard_root": str(directory),
            **variables,
        }
        hosts = {group: {"hosts": dict.fromkeys(names)} for group, names in groups.items()}
        (directory / "hosts.yml").write_text(
            yaml.safe_dump({"all": {"children": hosts, "vars": given}}, sort_keys=False)
        )

    def write(self, name: str, content: object) -> None:
        """A file of the collection."""
        path = self.collection / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else yaml.safe_dump(content))

    def note(self, line: str) -> dict:
        return {"name": "Note it", "sutazai.platform.note": {"line": line}}

    def verify(self, health: Mapping[str, object]) -> list[dict]:
        """Healthy, except on the host that the test names; what a role registers when it is asked."""
        return [
            {
                "name": "Refuse an unhealthy cluster",
                "ansible.builtin.assert": {"that": "inventory_hostname != unhealthy | default('')"},
            },
            {"name": "Keep it", "ansible.builtin.set_fact": {"__asked": True, **health}},
        ]

    def run(self, state: object = None, *options: str, **variables: object) -> subprocess.CompletedProcess:
        self.log.write_text("")
        self.state.write_text(json.dumps(state or {}))
        return run_ansible(
            "ansible-playbook",
            f"--inventory={self.directory / 'hosts.yml'}",
            f"--extra-vars={json.dumps(variables)}",
            *options,
            str(self.playbook),
            ANSIBLE_COLLECTIONS_PATH=str(self.directory),
            ANSIBLE_GATHERING=self.gathering,
            ANSIBLE_CALLBACKS_ENABLED="ansible.builtin.default",
            ANSIBLE_PIPELINING="1",
            STATE=str(self.state),
            LOG=str(self.log),
        )

    def noted(self) -> list[str]:
        return self.log.read_text().splitlines()


def rolling_upgrade(
    directory: Path,
    groups: Mapping[str, Sequence[str]],
    health: Mapping[str, Mapping[str, object]],
    components: Mapping[str, str],
    noted_as: Mapping[str, str] | None = None,
) -> Platform:
    """playbooks/rolling_upgrade.yml, over roles that are asked for their health (what verify registers), then for what is due, then upgraded.

    A role that isn't among the components is one by itself.
    """
    made = Platform(
        directory,
        "rolling_upgrade",
        groups,
        {"upgrade_info": UPGRADE_INFO, "package_upgrade": PACKAGE_UPGRADE},
        parts=("plugins/filter", "plugins/module_utils"),
    )
    for role, said in health.items():
        look = {"role": role, "host": "{{ inventory_hostname }}", "component": components.get(role, role)}
        tasks = {
            "verify": made.verify(said),
            "upgrade_plan": [
                {"name": "Look", "sutazai.platform.upgrade_info": look, "register": f"__{role}_upgrade"},
            ],
            "upgrade": [
                {"name": "Fail", "ansible.builtin.fail": {}, "when": "inventory_hostname in lost | default([])"},
                made.note(f"{(noted_as or {}).get(role, role)} {{{{ inventory_hostname }}}}"),
            ],
        }
        for name, content in tasks.items():
            made.write(f"roles/{role}/tasks/{name}.yml", content)
    return made
