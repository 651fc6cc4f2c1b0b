"""The check of the Debian releases in the real playbooks. A stand-in gives each host's release."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

from tests.integration.modules import ROOT, run_ansible
from tests.integration.noting_roles import Platform, returning

CHECK = "playbooks/parts/check_releases.yml"
INFO = """
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        release = task_vars["releases"][self._task.delegate_to or task_vars["inventory_hostname"]]
        if not release:
            raise AnsibleConnectionFailure("The host is down.")
        return {"state": {"release": release, "packages": {}, "postgresql": [], "rabbitmq_3_10_data": False}}
"""


def run(directory: Path, last: str, caller: dict[str, object], *arguments: str) -> tuple[str, list[str]]:
    modules = {f"preflight_{name}": returning(plan={}) for name in ("inventory", "host", "verdict")}
    groups = {"postgresql": ["a", "b", "c"], "rabbitmq": ["a", "b", "c"], "gateways": ["g"]}
    platform = Platform(directory, "caller", groups, modules, releases={"a": "", "b": "12", "c": last, "g": "13"})
    platform.write(CHECK, (ROOT / CHECK).read_text())
    platform.write("plugins/action/release_info.py", INFO)
    for role in ("firewall", "patroni", "pgbouncer", "pgbackrest"):
        platform.write(f"roles/{role}/tasks/main.yml", [platform.note(role)])
    change = {"hosts": "all", "gather_facts": False, "tags": "always", "tasks": [platform.note("changed")]}
    platform.write("playbooks/caller.yml", [caller, change])
    done = platform.run(None, *arguments)
    return done.stdout + done.stderr if done.returncode else "", platform.noted()


@pytest.mark.parametrize(
    ("caller", "arguments"),
    [
        ({"import_playbook": "preflight.yml"}, ()),
        ({"import_playbook": "preflight.yml"}, ("--limit=c,g",)),
        ({"import_playbook": "preflight.yml", "vars": {"__preflight_hosts": "{{ ['c'] }}"}}, ()),
        ({"import_playbook": "scale_database.yml"}, ()),
    ],
    ids=["site", "limit", "recover", "scale"],
)
def test_a_mixed_cluster_stops_all_hosts(tmp_path: Path, caller: dict[str, object], arguments: tuple[str, ...]) -> None:
    failure, notes = run(tmp_path, "13", caller, *arguments)
    assert "Debian 12 with PostgreSQL 15 on b; Debian 13 with PostgreSQL 17 on c" in failure, failure
    assert notes == []


@pytest.mark.parametrize(
    ("release", "variables", "arguments"),
    [("12", {}, ("--limit=c,g",)), ("13", {}, ("--tags=inventory",)), ("13", {"__preflight_hosts": []}, ())],
    ids=["a member is down", "tag inventory", "no hosts"],
)
def test_runs_that_continue(
    tmp_path: Path, release: str, variables: dict[str, object], arguments: tuple[str, ...]
) -> None:
    failure, notes = run(tmp_path, release, {"import_playbook": "preflight.yml", "vars": variables}, *arguments)
    assert failure == "" and notes


def test_the_real_module_reads_the_configured_data_directory(tmp_path: Path) -> None:
    (tmp_path / "data/global").mkdir(parents=True)
    (tmp_path / "data/PG_VERSION").write_text("13\n")
    (tmp_path / "data/patroni.dynamic.json").touch()
    settings = f"ansible_connection=local ansible_become=false ansible_python_interpreter={sys.executable}"
    hosts = f"[postgresql]\na {settings} patroni_data_directory={tmp_path}/data\nb {settings}\n"
    (tmp_path / "hosts").write_text(hosts)
    done = run_ansible("ansible-playbook", f"--inventory={tmp_path}/hosts", "--limit=a", "--check", str(ROOT / CHECK))
    assert done.returncode != 0 and "but the host's data is from PostgreSQL 13" in done.stdout, done.stdout
