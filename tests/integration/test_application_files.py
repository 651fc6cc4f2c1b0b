"""The role applications copies mounted files to a local host. The plan has no image archives, so no Docker daemon is needed."""

from __future__ import annotations

import json
import sys

from tests.integration.modules import run_ansible


def test_only_a_changed_folder_is_copied_and_check_mode_copies_nothing(tmp_path):
    source, node = tmp_path / "source", tmp_path / "node"
    source.mkdir()
    (source / "main.py").write_text("first")
    service = {
        "name": "api",
        "build": None,
        "files": [{"source": str(source), "target": "/app"}],
        "swarm": {"image": "python"},
    }
    plan = [
        {"name": "shop", "state": "present", "warnings": ["one node only"], "image_archives": [], "services": [service]}
    ]
    copy = {"sutazai.platform.application_files": {"applications": plan, "directory": str(node)}}
    tasks = [
        {**copy, "check_mode": True, "register": "checked"},
        {**copy, "register": "first"},
        {**copy, "register": "second"},
        {"ansible.builtin.copy": {"content": "second", "dest": str(source / "main.py")}},
        {**copy, "register": "third"},
        {
            "ansible.builtin.assert": {
                "that": "checked is changed and first is changed and second is not changed and third is changed"
            }
        },
    ]
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars": {"ansible_python_interpreter": sys.executable},
        "tasks": tasks,
    }
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    result = run_ansible("ansible-playbook", "-i", "localhost,", "-c", "local", str(tmp_path / "play.yml"))
    assert result.returncode == 0, result.stdout + result.stderr
    assert "shop: one node only" in result.stdout + result.stderr
    assert sorted(path.read_text() for path in node.glob("shop/*/main.py")) == ["first", "second"]
