"""The roles' own restore tasks with stub modules: nothing changes before the checks of all hosts have passed."""

from __future__ import annotations

import tarfile

import pytest

from tests.integration.noting_roles import Platform

CHANGE = """
import os
from ansible.module_utils.basic import AnsibleModule, _load_params
module = AnsibleModule({name: {"type": "raw"} for name in _load_params() if name[0] != "_"}, supports_check_mode=True)
if module.params.get("path") == "/damaged":
    module.fail_json(msg="The backup is damaged")
if not module.check_mode:
    with open(os.environ["LOG"], "a") as file:
        file.write("change\\n")
module.exit_json(collection_count=1, record_count=1)
"""
INFO = """
import json, os
from ansible.module_utils.basic import AnsibleModule, _load_params
module = AnsibleModule({name: {"type": "raw"} for name in _load_params() if name[0] != "_"})
with open(os.environ["STATE"]) as file:
    host = module.params.get("host")
    path = json.load(file).get(host, "/valid")
about = {"slots": "0-99" if host == "a" else "100-16383", "key_count": 1, "role": "master", "memory_bytes": 1}
backup = {"host": host, "name": "backup", "path": path, "time": "20261124T220000Z", "size_bytes": 1, "about": about}
module.exit_json(backups=[backup], healthy=True)
"""
PATRONI_INFO = """
from ansible.module_utils.basic import AnsibleModule, _load_params
module = AnsibleModule({name: {"type": "raw"} for name in _load_params() if name[0] != "_"})
host = module.params["ca_file"]
module.exit_json(data_present=host == "data", leader="other" if host == "leader" else "", system_identifier="1")
"""
MODULES = {
    **dict.fromkeys(("backup_files_info", "rabbitmq_cluster_info", "files"), INFO),
    **dict.fromkeys(("redis_restore", "clustered_service", "rabbitmq_definitions", "rabbitmq_objects"), CHANGE),
    "chroma_restore": CHANGE.replace("not module.check_mode", 'not module.check_mode and "path" in module.params'),
}


def platform_with(tmp_path, role, hosts, **variables):
    variables |= {f"{role}_admin_password": "secret", "platform_address": "127.0.0.1", "platform_domain": "test"}
    parts = [f"roles/{role}/{folder}" for folder in ("tasks", "vars", "defaults")]
    made = Platform(tmp_path, "parts/restore", {role: hosts}, MODULES, parts, **variables)
    made.write(f"roles/{role}/tasks/verify.yml", [{"fail": {"msg": "Reached verify"}}])
    return made


@pytest.mark.parametrize("role", ["redis", "chroma", "rabbitmq"])
def test_a_store_changes_only_after_its_checks(tmp_path, monkeypatch, role):
    monkeypatch.setenv("ANSIBLE_ANY_ERRORS_FATAL", "false")  # Ansible's default
    platform = platform_with(tmp_path, role, ["a", "b"])
    done = platform.run(__restore_only=role, __restore_check_only=True)
    assert (done.returncode, platform.noted()) == (0, []), done.stdout + done.stderr
    if role != "rabbitmq":  # it imports one file, in one step
        assert "is damaged" in platform.run({"b": "/damaged"}, __restore_only=role).stdout
        assert platform.noted() == []
    if role == "redis":
        assert "this run lacks b" in platform.run(None, "--limit=a", __restore_only=role).stdout
    done = platform.run(__restore_only=role)
    assert "change" in platform.noted()
    assert done.returncode == 0 or "Reached verify" in done.stdout, done.stdout


def test_postgresql_needs_consent_if_it_has_data_or_a_leader(tmp_path):
    modules = dict.fromkeys(("patroni_cluster_info", "patroni_host_info"), PATRONI_INFO)
    hosts = {"postgresql": ["empty", "data", "leader"]}
    platform = Platform(
        tmp_path,
        "check",
        hosts,
        modules,
        ["roles/patroni/tasks", "roles/patroni/vars", "roles/patroni/defaults"],
        platform_address="127.0.0.1",
        platform_name="test",
    )
    # The next task queries Consul. This URL makes it fail without a connection.
    variables = {"patroni_tls_ca_file": "{{ inventory_hostname }}", "patroni_consul_url": "none"}
    check = {
        "block": [{"include_role": {"name": "sutazai.platform.patroni", "tasks_from": "restore_check"}}],
        "rescue": [platform.note("{{ inventory_hostname }} {{ 'To confirm' in ansible_failed_result.msg }}")],
    }
    facts = {"set_fact": {"distribution_major_version": "12", "cacheable": True}}
    platform.write(
        "playbooks/check.yml", [{"hosts": "all", "any_errors_fatal": False, "vars": variables, "tasks": [facts, check]}]
    )
    done = platform.run()
    assert sorted(platform.noted()) == ["data True", "empty False", "leader True"], done.stdout + done.stderr


def test_neo4j_needs_consent_and_both_databases(tmp_path):
    platform = platform_with(tmp_path, "neo4j", ["a"], neo4j_data_directory=str(tmp_path))
    backup = {"a": str(tmp_path / "backup.tar")}
    options = {"__restore_only": "neo4j", "__restore_check_only": True, "__neo4j_user": tmp_path.owner()}
    assert "Reached verify" in platform.run(backup, **options, restore_replace_data="false").stdout
    for name, complete in (("neo4j.dump", False), ("system.dump", True)):
        with tarfile.open(backup["a"], "a") as archive:
            archive.add(__file__, name)
        done = platform.run(backup, **options, restore_replace_data="true")
        assert done.returncode == 0 if complete else "lacks the database" in done.stdout, done.stdout
