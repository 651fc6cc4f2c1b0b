"""The lab's workers give each task the result that Ansible's own give it."""

import json
import os
import subprocess
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[3]
PLAY = """
- hosts: all
  gather_facts: false
  tasks:
    - {name: keep, ansible.builtin.set_fact: {mine: "{{ inventory_hostname }}"}, register: kept}
    - {name: own, ansible.builtin.assert: {that: [mine == inventory_hostname, kept is success]}}
    - {name: loop, ansible.builtin.debug: {msg: "{{ mine }}{{ item }}"}, loop: [1, 2], when: item > 1}
    - {name: leak, ansible.builtin.assert: {that: item is undefined}}
    - {name: some, ansible.builtin.command: "echo {{ mine }}", when: mine == "a", register: said}
    - {name: told, ansible.builtin.debug: {msg: "{{ said.stdout | default('nothing') }}"}}
    - block:
        - {name: wrong, ansible.builtin.command: "true", when: unknown > 1}
      rescue:
        - {name: why, ansible.builtin.assert: {that: "'unknown' in ansible_failed_result.msg"}}
    - {name: end, ansible.builtin.fail: {msg: "{{ mine }} fails"}, when: mine == "b"}
"""
RUN = """
import sys
from ansible.cli.playbook import main
from ansible.plugins import strategy
from lab import inline_worker

strategy.WorkerProcess = getattr(inline_worker, sys.argv.pop())
main(["ansible-playbook", *sys.argv[1:]])
"""


def played(directory, worker):
    """Its exit code, and what it said of hosts, in no order."""
    options = ["-i", "a,b,", "-c", "local", "-e", json.dumps({"ansible_python_interpreter": sys.executable})]
    (directory / "ansible.cfg").write_text("[connection]\npipelining = true\n")
    done = subprocess.run(
        [sys.executable, "-c", RUN, *options, str(directory / "play.yml"), worker],
        cwd=CHECKOUT,
        env={**os.environ, "ANSIBLE_CONFIG": str(directory / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    return done.returncode, sorted(done.stdout.splitlines())


def test_results_are_those_of_ansibles_own_workers(tmp_path):
    (tmp_path / "play.yml").write_text(PLAY)
    code, said = own = played(tmp_path, "WorkerProcess")
    assert code == 2
    assert {"changed: [a]", "skipping: [b]", '    "msg": "b2"', '    "msg": "nothing"'} <= set(said)
    assert sum("rescued=1" in line for line in said) == 2
    assert played(tmp_path, "ThriftyWorker") == own
    assert played(tmp_path, "InlineWorker") == own
