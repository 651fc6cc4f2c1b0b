"""The role chroma keeps an empty shard unavailable if the workers already use it."""

from __future__ import annotations

import json
import sys
from pathlib import Path

from tests.integration import chroma_servers
from tests.integration.modules import run_ansible

MARKER = "sutazai.awaiting-restore"


def test_only_a_replaced_shard_waits_for_a_restore_until_the_loss_is_accepted(tmp_path: Path) -> None:
    names = ("replaced", "added", "intact")
    settings = tmp_path / "settings.env"
    text = """SUTAZAI_MEMORY_SHARDS='{"intact": "https://a", "replaced": "https://b", "not-added": "https://c"}'\n"""
    settings.write_text(text)
    for name in names:
        (tmp_path / name).mkdir()
    (tmp_path / "intact/chroma.sqlite3").touch()

    def run(limit: str, *task_files: str, **variables: object) -> str:
        tasks = [{"include_role": {"name": "sutazai.platform.chroma", "tasks_from": name}} for name in task_files]
        tasks.append({"debug": {"msg": "status: {{ __chroma_backup_age.problems | default([]) | join }}"}})
        (tmp_path / "play.yml").write_text(json.dumps([{"hosts": limit, "gather_facts": False, "tasks": tasks}]))
        variables |= {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "chroma_data_directory": f"{tmp_path}/{{{{ inventory_hostname }}}}",
            "__chroma_local_port": "{{ chroma_test_port }}",
            "__chroma_backup_directory": str(tmp_path),
            "chroma_backup_max_age_hours": 0,
            "__chroma_worker_settings_file": str(settings),
        }
        options = (f"--inventory={tmp_path / 'hosts.json'}", f"--extra-vars={json.dumps(variables)}")
        done = run_ansible("ansible-playbook", *options, str(tmp_path / "play.yml"))
        assert done.returncode == 0, done.stdout[-3000:] + done.stderr
        return done.stdout

    with chroma_servers.imitated(3) as servers:
        hosts = {name: {"chroma_test_port": server.port} for name, server in zip(names, servers, strict=True)}
        (tmp_path / "hosts.json").write_text(json.dumps({"chroma": {"hosts": hosts}, "agents": {"hosts": {"w": {}}}}))
        output = run("chroma", "detect_loss", "await_restore", "backup_age")
        assert output.count("The Chroma shard replaced is unavailable until") == 2  # for site.yml and status.yml
        assert [bool(server.named(MARKER)) for server in servers] == [True, False, False]
        assert settings.read_text() == text and not (tmp_path / "replaced/lost").exists()
        run("replaced", "await_restore", chroma_accept_data_loss=True)
        assert not servers[0].collections
