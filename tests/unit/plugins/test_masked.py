"""A module's error can quote a password, and some playbooks write the error to a report."""

from __future__ import annotations

import json
import sys

from tests.integration.modules import run_ansible

SECRET = "a-token-in-an-error"


def test_a_stored_error_has_no_secret(tmp_path):
    # The module quotes the invalid value, which here is also its password.
    failing = {"ansible.builtin.uri": {"url": "http://127.0.0.1:1", "url_password": SECRET, "follow_redirects": SECRET}}
    report = {"dest": str(tmp_path / "report"), "content": "{{ ansible_failed_result.msg | sutazai.platform.masked }}"}
    task = {"block": [failing], "rescue": [{"ansible.builtin.copy": report}]}
    variables = {"ansible_python_interpreter": sys.executable}
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "vars": variables, "tasks": [task]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = run_ansible("ansible-playbook", "--inventory=localhost,", str(tmp_path / "play.yml"))
    assert done.returncode == 0, done.stdout + done.stderr
    stored = (tmp_path / "report").read_text()
    assert "$REDACTED$" in stored or "********" in stored
    assert SECRET not in stored
