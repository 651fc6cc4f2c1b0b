"""Follows "Add a role" of CONTRIBUTING.md in a copy of the tree, for a role with a restart, a backup, a restore and a metric."""

from __future__ import annotations

import json
import os
import runpy
import shutil
import sys
import time
from pathlib import Path

import pytest
import yaml

from tests.integration.noting_roles import Platform
from tests.integration.test_rolling_restart import SERVICE
from tests.quality.project import CHECKOUT
from tests.quality.tree import Tree
from tests.unit.roles.rendering import Role

pytestmark = pytest.mark.slow

ENTRY = """\
  - name: motd
    title: Message of the day
    groups: [messages]
    speaks: each
    alone: true
    roles:
      motd: {memory_mb: 8, units: [motd], metrics: [motd]}

"""
IMPORT = """
- name: Deploy the message of the day
  ansible.builtin.import_playbook: parts/converge.yml
  vars: {converge_role: motd, converge_layer: observability, converge_group: messages}
"""
#: The role's data is the file `motd` in motd_directory. Only systemd and Consul are stubs.
TASKS = {
    "main": """
- sutazai.platform.clustered_service: {name: motd}
  register: __motd_service
- ansible.builtin.set_fact: {__motd_service: {restart_needed: true}}
- ansible.builtin.include_role: {name: sutazai.platform.consul_service}
  vars: {consul_service_name: motd, consul_service_meta: {metrics_port: "9199"}}
""",
    "verify": "- sutazai.platform.note: {line: verify}",
    "restart": "- sutazai.platform.note: {line: restart}",
    "backup": """
- ansible.builtin.include_role:
    name: sutazai.platform.backups
    tasks_from: run
    apply: {environment: {PATH: "{{ motd_directory }}:{{ motd_path }}"}}
  vars: {backups_name: motd, backups_directory: "{{ motd_directory }}"}
""",
    "restore": """
- sutazai.platform.backup_files_info: {component: motd, directory: "{{ motd_directory }}"}
  register: __motd_backups
- ansible.builtin.copy:
    src: "{{ (__motd_backups.backups | sutazai.platform.backup_choice(motd_restore_from)).path }}"
    dest: "{{ motd_directory }}/motd"
    force: "{{ motd_restore_replace_data }}"
""",
}
TAKE_BACKUP = """\
import shutil, sys
import backup_files

def make(path):
    shutil.copy(sys.argv[1] + "/motd", path)
    return {}

print(backup_files.main("motd", make, suffix="txt"))
"""


def write(root, name, text=""):
    path = root / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")


def change(root, name, old, new):
    text = (root / name).read_text(encoding="utf-8")
    assert text.count(old) == 1
    (root / name).write_text(text.replace(old, new), encoding="utf-8")


def append(root: Path, name: str, text: str) -> None:
    write(root, name, (root / name).read_text(encoding="utf-8") + text)


def folder(root):
    specs = {entry: {"short_description": entry} for entry in TASKS}
    write(root, "roles/motd/meta/argument_specs.yml", yaml.safe_dump({"argument_specs": specs}))
    write(root, "roles/motd/files/take-backup", TAKE_BACKUP)
    for entry, tasks in TASKS.items():
        write(root, f"roles/motd/tasks/{entry}.yml", tasks)


def table(root):
    change(root, "meta/components.yml", "  - name: flower\n", f"{ENTRY}  - name: flower\n")


def playbook(root):
    append(root, "playbooks/observability.yml", IMPORT)


def inventory(root):
    change(root, "examples/inventory/observability.yml", "    flower:", "    messages:\n    flower:")


NOT_THERE = "meta/components.yml has motd, but there is no roles/motd."
NOT_IN_THE_TABLE = "roles/motd isn't in meta/components.yml."
NO_PLAYBOOK = "No playbook runs motd: add it to that of its layer."
NO_RESTART = "No playbook asks for roles/motd/tasks/restart.yml."
NO_GROUP = "No example inventory has the group messages."

#: The page's steps that Tree checks, and what is still missing after each.
STEPS = (
    (folder, {NOT_IN_THE_TABLE, NO_PLAYBOOK, NO_RESTART}),
    (table, {NO_PLAYBOOK, NO_GROUP}),
    (playbook, {NO_GROUP}),
    (inventory, set()),
)


@pytest.fixture
def tree(tmp_path):
    for part in ("meta", "playbooks", "examples/inventory", "roles"):
        shutil.copytree(CHECKOUT / part, tmp_path / part, ignore=shutil.ignore_patterns("__pycache__"))
    return tmp_path


def test_each_step_is_asked_for_until_it_is_done(tree):
    before = set(Tree(tree).problems())
    for step, missing in STEPS:
        step(tree)
        assert set(Tree(tree).problems()) - before == missing, step.__name__


@pytest.fixture
def platform(tmp_path: Path) -> Platform:
    """The real playbooks and the real role backups, with the new role on one host."""
    data = tmp_path / "data"
    parts = ("roles/backups", "plugins/modules")
    variables = {"motd_directory": str(data), "motd_path": os.environ["PATH"]}
    made = Platform(tmp_path, "site", {"messages": ["a"]}, {"clustered_service": SERVICE}, parts, **variables)
    for step in (folder, table, playbook):
        step(made.collection)
    for role in Tree(CHECKOUT).tasks.keys() - {"backups"}:
        made.write(f"roles/{role}/tasks/main.yml", [])
    registration = "{{ {'ServiceName': consul_service_name, 'ServiceMeta': consul_service_meta} | to_json }}"
    made.write("roles/consul_service/tasks/main.yml", [made.note(registration)])
    library, program = made.collection / "plugins/module_utils/common", made.collection / "roles/motd/files/take-backup"
    write(data, "systemctl", f"#!/bin/sh\nPYTHONPATH={library} exec {sys.executable} -B {program} {data} 3\n")
    (data / "systemctl").chmod(0o755)
    return made


def run(platform: Platform, name: str, *options: str, **variables: object) -> list[str]:
    platform.playbook = platform.collection / f"playbooks/{name}.yml"
    done = platform.run(None, *options, **variables)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    return platform.noted()


def test_the_role_is_deployed_and_prometheus_scrapes_it(platform: Platform) -> None:
    registration, *rest = run(platform, "observability", "--tags=motd")
    assert rest == ["restart", "verify"]

    targets = runpy.run_path(str(CHECKOUT / "roles/prometheus/files/consul_targets.py"))["targets"]
    [target] = targets([{"Node": "a", "Address": "10.0.0.1", "ServiceAddress": "", **json.loads(registration)}])
    assert (target["targets"], target["labels"]["job"]) == (["10.0.0.1:9199"], "motd")
    prometheus = Role("prometheus", {})
    job = "(__prometheus_jobs | selectattr('job_name', 'equalto', 'services') | first)"
    assert prometheus.expression(f"{{{{ {job}.file_sd_configs[0].files }}}}") == [
        prometheus.value("__prometheus_targets_file")
    ]
    assert prometheus.expression(f"{{{{ 'relabel_configs' not in {job} }}}}")


def test_a_rolling_restart_reaches_the_role(platform: Platform) -> None:
    options = {"rolling_restart_component": "motd", "rolling_restart_before": int(time.time())}
    assert run(platform, "rolling_restart", **options) == ["verify", "restart"]


def test_backup_and_restore_reach_the_role(platform: Platform) -> None:
    data = platform.directory / "data"
    write(data, "motd", "Hello")
    run(platform, "backup")
    assert [path.read_text() for path in data.glob("motd-*.txt")] == ["Hello"]
    write(data, "motd", "Damaged")
    run(platform, "restore", restore_component="motd", restore_replace_data=True)
    assert (data / "motd").read_text() == "Hello"


def test_a_role_that_is_gone_leaves_no_entry(tree):
    table(tree)
    assert NOT_THERE in Tree(tree).problems()
