"""Runs real task files in which a step fails, with stubs in place of the servers."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.integration.noting_roles import Platform

pytestmark = pytest.mark.slow

STUB = """
import os
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        with open(os.environ["LOG"], "a") as file:
            for user in self._task.args.get("users", []):
                print(user["name"], user["password"], file=file)
        return {result!r}
"""


def one_host(directory: Path, role: str, entry: str, groups: dict[str, list[str]], **variables: Any) -> Platform:
    parts = [f"roles/{role}/{part}" for part in ("tasks", "defaults", "vars")]
    platform = Platform(directory, "test", {role: ["a"], **groups}, {}, parts, **variables)
    include = {"ansible.builtin.include_role": {"name": f"sutazai.platform.{role}", "tasks_from": entry}}
    play = {"hosts": "a", "any_errors_fatal": True, "tasks": [include, platform.note("finished")]}
    platform.write("playbooks/test.yml", [play])
    return platform


def test_an_unreachable_load_balancer_does_not_block_an_update_of_the_agents(tmp_path: Path) -> None:
    platform = one_host(tmp_path, "agent", "signers", {"load_balancers": ["dead"]}, platform_identity_keys=["k" * 32])
    ssh = tmp_path / "ssh"
    ssh.write_text("#!/bin/sh\necho 'No route to host' >&2\nexit 255\n")
    ssh.chmod(0o755)
    platform.write("playbooks/host_vars/dead.yml", {"ansible_connection": "ssh", "ansible_ssh_executable": str(ssh)})
    done = platform.run()
    assert "UNREACHABLE" in done.stdout
    assert (done.returncode, platform.noted()) == (0, ["finished"]), done.stdout


def test_a_failed_rabbitmq_import_still_resets_the_administrators_password(tmp_path: Path) -> None:
    """The partial import may have set the password from the backup."""
    platform = one_host(tmp_path, "rabbitmq", "restore", {}, platform_address="127.0.0.1", platform_domain="test")
    results = {
        "backup_files_info": {"backups": [{"name": "backup.json", "path": "backup.json", "host": "a", "time": ""}]},
        "files": {},
        "rabbitmq_cluster_info": {"healthy": True},
        "rabbitmq_definitions": {"failed": True, "msg": "The import was interrupted"},
        "rabbitmq_objects": {},
    }
    for module, result in results.items():
        platform.write(f"plugins/action/{module}.py", STUB.format(result=result))
    done = platform.run(rabbitmq_restore_from="backup.json", rabbitmq_admin_user="admin", rabbitmq_admin_password="new")
    assert done.returncode != 0 and "The import was interrupted" in done.stdout, done.stdout
    assert platform.noted() == ["admin new"]


@pytest.mark.parametrize(("unhealthy", "steps"), [("", ["probe", "fault", "heal", "report"]), ("b", [])])
def test_a_failover_test_injects_no_fault_into_an_unhealthy_cluster(tmp_path, monkeypatch, unhealthy, steps) -> None:
    """The client takes no part in the health check, and by default continues after other hosts have failed."""
    monkeypatch.setenv("ANSIBLE_ANY_ERRORS_FATAL", "false")
    parts = [f"roles/failover/{part}" for part in ("tasks", "defaults", "vars")]
    platform = Platform(tmp_path, "failover_test", {"clients": ["client"], "postgresql": ["a", "b"]}, {}, parts)
    platform.write("playbooks/parts/check_keys.yml", [{"hosts": "client", "tasks": []}])
    platform.write("roles/patroni/tasks/verify.yml", platform.verify({}))
    for module in ("check_rules", "packages", "failover_probe"):
        platform.write(f"plugins/action/{module}.py", STUB.format(result={}))
    for step in ("probe", "fault", "heal", "report"):
        platform.write(f"roles/failover/tasks/{step}.yml", [platform.note(step) | {"run_once": True}])
    pauses = {"failover_before_seconds": 1, "failover_after_seconds": 1}
    done = platform.run(unhealthy=unhealthy, failover_allowed=True, platform_name="test", **pauses)
    assert (bool(done.returncode), platform.noted()) == (bool(unhealthy), steps), done.stdout
