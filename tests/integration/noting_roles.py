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


def returning(**result: object) -> str:
    """A module that accepts any option and returns a fixed result."""
    return f"""
from ansible.module_utils.basic import AnsibleModule, _load_params
options = {{name: {{"type": "raw"}} for name in _load_params() if name[0] != "_"}}
AnsibleModule(options, supports_check_mode=True).exit_json(**{result!r})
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
        for check in ("check_network", "check_releases", "applications/check_data", "applications/check_routes"):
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

    def step(self, name: str) -> list[dict]:
        """Notes the name and the host, and then fails on the hosts in `lost`."""
        lost = {"name": "Fail", "ansible.builtin.fail": {}, "when": "inventory_hostname in lost | default([])"}
        return [self.note(f"{name} {{{{ inventory_hostname }}}}"), lost]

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

    def passes(self, state: object = None, *options: str, **variables: object) -> subprocess.CompletedProcess:
        done = self.run(state, *options, **variables)
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr
        return done

    def fails(self, state: object = None, *options: str, **variables: object) -> str:
        """Returns the output of the failed run in one line."""
        done = self.run(state, *options, **variables)
        assert done.returncode != 0, done.stdout[-4000:]
        return " ".join((done.stdout + done.stderr).split())

    def take_down(self, *hosts: str) -> None:
        unreachable = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1}
        for host in hosts:
            self.write(f"playbooks/host_vars/{host}.yml", unreachable)

    def noted(self) -> list[str]:
        return self.log.read_text().splitlines()
