"""Runs modules as they run on a host, in a process of their own with arguments in JSON, and what needs Ansible around it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from tests.integration.module_process import COLLECTIONS, MODULES, ModuleProcess
from tests.integration.warm_ansible import WarmAnsible

ROOT = Path(__file__).resolve().parents[2]


def run_module(name: str, arguments: dict, check: bool = False, through: Sequence[str] = ()) -> dict:
    """What the module returns; `through` is a command that the module's own is appended to."""
    given = {**arguments, "_ansible_check_mode": check}
    if not through:
        return ModuleProcess(name, given).result()
    payload = {"ANSIBLE_MODULE_ARGS": {**given, "_ansible_remote_tmp": "/tmp"}}
    done = subprocess.run(
        [*through, sys.executable, "-m", f"{MODULES}.{name}"],
        input=json.dumps(payload),
        capture_output=True,
        text=True,
        check=False,
        timeout=900,
        env={**os.environ, "PYTHONPATH": str(COLLECTIONS)},
    )
    assert done.stdout.strip(), done.stderr
    return json.loads(done.stdout.strip().splitlines()[-1])


def run_ansible(program: str, *arguments: str, **environment: str) -> subprocess.CompletedProcess:
    """Runs an Ansible program with the checkout's settings, without caching facts or writing a failure bundle."""
    settings = {
        **os.environ,
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "ANSIBLE_CACHE_PLUGIN": "ansible.builtin.memory",
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        "PLATFORM_FAILURE_BUNDLE": "0",
        **environment,
    }
    # WarmAnsible uses the internals of the pinned version, so another version runs unchanged.
    other = os.environ.get("SUTAZAI_TEST_ANSIBLE")
    if program == "ansible-playbook" and not other:
        return WarmAnsible.of(settings).run(arguments, settings)
    command = [str(Path(other or Path(sys.executable).parent, program)), *arguments]
    return subprocess.run(command, cwd=ROOT, env=settings, capture_output=True, text=True, timeout=900, check=False)


RESTART = """
- hosts: {host}
  connection: local
  gather_facts: false
  tasks:
    - name: Take the host for a Debian
      ansible.builtin.set_fact:
        distribution_major_version: "{debian}"
        cacheable: true
    - name: Restart this member
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: restart
"""


def restart_by_role(
    directory: Path,
    members: dict[str, str],
    hosts: Sequence[str],
    port: int,
    debian: int = 13,
    over: dict[str, object] | None = None,
    **variables: object,
) -> subprocess.CompletedProcess:
    """The restart tasks of the role patroni, on one host after the other in the order given. Nothing is sent to a service manager.
    `over` holds variables that go before the role's own."""
    variables = {
        "ansible_python_interpreter": sys.executable,
        "patroni_rest_port": port,
        "patroni_tls_ca_file": "",
        "patroni_tls_cert_file": "",
        "patroni_tls_key_file": "",
        **variables,
    }
    inventory = {name: {"platform_address": address} for name, address in members.items()}
    (directory / "hosts.json").write_text(json.dumps({"postgresql": {"hosts": inventory, "vars": variables}}))
    (directory / "restart.yml").write_text("".join(RESTART.format(host=host, debian=debian) for host in hosts))
    options = [f"--inventory={directory / 'hosts.json'}", f"--extra-vars={json.dumps(over or {})}"]
    return run_ansible("ansible-playbook", *options, str(directory / "restart.yml"))
