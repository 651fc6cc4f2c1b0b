"""Follows "Add a role" of CONTRIBUTING.md in a copy of the tree, and checks that each missing step is reported."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
import yaml

from tests.quality.project import CHECKOUT
from tests.quality.tree import Tree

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


TASKS = ("main", "verify", "restart", "backup", "restore")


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
    for entry in TASKS:
        write(root, f"roles/motd/tasks/{entry}.yml", "- ansible.builtin.meta: noop")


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


def test_a_role_that_is_gone_leaves_no_entry(tree):
    table(tree)
    assert NOT_THERE in Tree(tree).problems()
