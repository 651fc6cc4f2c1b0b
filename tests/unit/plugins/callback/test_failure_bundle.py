"""The callback in real runs against the controller itself: when it writes, what it writes, and that it never leaks."""

from __future__ import annotations

import json
import stat
import sys
import types

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.callback.failure_bundle import DOCUMENTATION, CallbackModule

from tests.integration.modules import run_ansible

SECRET = "Tr0ub4dor-and-3-horses"
PEPPER = "with-an-unusual-name"
FAILS = f"""
- hosts: localhost
  connection: local
  gather_facts: false
  vars:
    app_password: {SECRET}
    app_tokens: ["{{{{ app_password | reverse }}}}"]
    applications: [{{name: shop, variables: {{PEPPER: {PEPPER}}}}}]
  tasks:
    - name: Say too much
      ansible.builtin.command:
        argv: [sh, -c, "echo error {{{{ app_password }}}} {{{{ app_tokens[0] }}}} {PEPPER}; exit 4"]
"""
HARMLESS = """
- hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - block:
        - ansible.builtin.command: "false"
      rescue:
        - ansible.builtin.debug:
            msg: rescued
    - ansible.builtin.command: "false"
      ignore_errors: true
"""


def run(tmp_path, text, **environment):
    playbook = tmp_path / "play.yml"
    playbook.write_text(text)
    settings = {
        "ANSIBLE_CALLBACKS_ENABLED": "sutazai.platform.failure_bundle",
        "PLATFORM_FAILURE_BUNDLE": "1",
        "PLATFORM_FAILURE_DIR": str(tmp_path / "failures"),
    }
    python = f"--extra-vars=ansible_python_interpreter={sys.executable}"
    return run_ansible("ansible-playbook", "-i", "localhost,", python, str(playbook), **settings | environment)


def test_a_failure_is_explained_without_its_secrets(tmp_path):
    answer = run(tmp_path, FAILS)
    assert answer.returncode == 2
    (bundle,) = (tmp_path / "failures").iterdir()
    assert stat.S_IMODE(bundle.stat().st_mode) == 0o700
    names = sorted(path.name for path in bundle.iterdir())
    assert names == ["failure.json", "summary.txt"]
    for path in bundle.iterdir():
        assert stat.S_IMODE(path.stat().st_mode) == 0o600
        text = path.read_text()
        assert SECRET not in text and SECRET[::-1] not in text and PEPPER not in text
    told = json.loads((bundle / "failure.json").read_text())
    assert told["failures"][0]["task"] == "Say too much"
    assert told["failures"][0]["result"]["rc"] == 4
    assert told["failures"][0]["arguments"]["argv"][:2] == ["sh", "-c"]
    assert "{{" not in told["failures"][0]["arguments"]["argv"][2]
    assert "removed from ansible-core" not in answer.stderr
    assert "WHY IT FAILED" in answer.stdout and bundle.name in answer.stdout
    assert SECRET not in answer.stdout.split("WHY IT FAILED")[1]


def test_a_refusal_is_shown_whole_and_without_other_advice(tmp_path):
    message = "Nothing was changed.\nRun the playbook again with -e recover_confirm=recover-1a2b3c4d"
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"ansible.builtin.fail": {"msg": message}}]}
    summary = run(tmp_path, json.dumps([play])).stdout.split("WHY IT FAILED")[1]
    assert message in summary and "same command" not in summary
    logs = {"a": "### journal consul\nerror: connection refused"}
    shown = [CallbackModule()._telling([{"host": "a", "result": {"msg": text}}], logs) for text in (message, "Timeout")]
    assert shown == [[], [("a journal consul", "error: connection refused")]]


def test_bundles_are_enabled_by_default() -> None:
    assert yaml.safe_load(DOCUMENTATION)["options"]["enabled"]["default"] is True


def test_rescued_and_ignored_failures_are_none(tmp_path):
    answer = run(tmp_path, HARMLESS)
    assert answer.returncode == 0
    assert not (tmp_path / "failures").exists()


@pytest.mark.parametrize("how", [{"PLATFORM_FAILURE_BUNDLE": "0"}, {"PLATFORM_FAILURE_DIR": "/proc/nowhere"}])
def test_the_end_of_the_run_stays_the_same(tmp_path, how):
    answer = run(tmp_path, FAILS, **how)
    assert answer.returncode == 2
    assert not (tmp_path / "failures").exists()
    assert "Traceback" not in answer.stderr


def test_a_failure_that_cannot_be_recorded_is_told(monkeypatch):
    """As would happen if another version of Ansible had other results."""
    callback = CallbackModule()
    warnings = []
    monkeypatch.setattr(callback, "get_option", lambda name: True)
    monkeypatch.setattr(callback, "_display", types.SimpleNamespace(warning=warnings.append))
    callback.v2_runner_on_failed(types.SimpleNamespace(host="redis-1", task=None))
    callback.v2_playbook_on_stats(None)
    (warning,) = warnings
    assert warning.startswith("No failure bundle was written. A failure could not be recorded: AttributeError")


def test_a_secret_of_several_lines_in_a_files_content_is_redacted(tmp_path):
    content = "port: 80\npassword: |\n  correct horse\n  battery staple\nuser: ann\n"
    task = {"ansible.builtin.copy": {"content": content, "dest": str(tmp_path / "missing" / "file")}}
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "tasks": [task]}
    assert run(tmp_path, json.dumps([play])).returncode == 2
    (bundle,) = (tmp_path / "failures").iterdir()
    text = "".join(path.read_text() for path in bundle.iterdir())
    assert "user: ann" in text
    assert "horse" not in text and "staple" not in text


def test_a_result_with_a_secret_name_keeps_its_error_message(tmp_path):
    task = {"ansible.builtin.fail": {"msg": "The key {{ app_password }} is wrong"}, "register": "keys"}
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"app_password": SECRET}, "tasks": [task]}
    assert "failed: The key [redacted] is wrong" in run(tmp_path, json.dumps([play])).stdout.split("WHY IT FAILED")[1]
