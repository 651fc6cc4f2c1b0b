"""The real playbooks and the role pki, from a controller without the platform's keys. Directories stand in for the hosts."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.filter.key_fingerprint import key_fingerprint
from ansible_collections.sutazai.platform.plugins.plugin_utils.key_comparison import password_digest

from tests.integration.modules import ROOT, run_ansible
from tests.integration.noting_roles import STAND_IN, Platform

DOWN = """
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.connection.local import DOCUMENTATION, Connection as Local
class Connection(Local):
    def exec_command(self, *arguments, **options):
        raise AnsibleConnectionFailure("the host is down")
"""
UNINSTALL = """
import os
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({name: {"type": "raw"} for name in ("roles", "delete_data", "only_stop")}, supports_check_mode=True)
if not (module.check_mode or module.params["only_stop"]):
    print("uninstall", file=open(os.environ["LOG"], "a"), flush=True)
module.exit_json(units=[], packages=[], data=["/var/lib/postgresql"], deletes_data=False)
"""
COMPARISON = "TASK [sutazai.platform.pki : Fail if the controller lacks"


@pytest.fixture
def platform(tmp_path: Path) -> Platform:
    made = Platform(
        tmp_path,
        "base",
        {"nodes": ["down", "installed", "new"]},
        {},
        parts=("roles/pki", "plugins/modules", "plugins/action"),
        **dict.fromkeys(("platform_name", "platform_domain", "platform_datacenter", "pki_ca_passphrase"), "test"),
        platform_address="127.0.0.1",
        platform_state_directory=str(tmp_path / "second"),
        platform_tls_directory=f"{tmp_path}/{{{{ inventory_hostname }}}}",
    )
    made.write("plugins/connection/down.py", DOWN)
    for name in ("base/tasks/main", "pki/tasks/configure", "pki/tasks/service", "pki/tasks/verify"):
        made.write(f"roles/{name}.yml", [made.note(name)])
    made.write("playbooks/role.yml", [{"hosts": "new", "roles": ["sutazai.platform.pki"]}])
    for name in ("first/pki", "installed/reload.d", "host_vars"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "host_vars/down.yml").write_text("ansible_connection: sutazai.platform.down")
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=own -passout pass:test"
    command = ["openssl", *request.split(), "-keyout", "ca.key", "-out", "ca.crt"]
    subprocess.run(command, cwd=tmp_path / "first/pki", check=True, capture_output=True)
    shutil.copy(tmp_path / "first/pki/ca.crt", tmp_path / "installed")
    (tmp_path / "installed/reload.d/00-system-trust").touch()
    return made


def rejected(platform: Platform, playbook: str, *options: str) -> str:
    platform.playbook = platform.playbook.with_stem(playbook)
    done = platform.run(None, *options)
    output = " ".join((done.stdout + done.stderr).split())
    assert done.returncode and "already have a CA: installed." in output, output
    assert "Copy platform_state_directory" in output
    assert platform.noted() == []
    assert not (platform.directory / "second").exists()
    return output


@pytest.mark.parametrize(
    ("playbook", "option"), [("base", "--tags=base"), ("base", "--limit=new"), ("role", "--tags=pki_certificate")]
)
def test_a_controller_without_the_ca_changes_nothing(platform: Platform, playbook: str, option: str) -> None:
    rejected(platform, playbook, option)


def test_a_copied_inventory_changes_and_uninstalls_no_host_of_the_original(platform: Platform) -> None:
    def run(playbook: str, name: str, host: str = "installed", **more: str) -> str:
        platform.playbook = platform.playbook.with_stem(playbook)
        done = platform.run(None, f"--limit={host}", platform_name=name, uninstall_confirm=name, **more)
        return " ".join(done.stdout.split()) if done.returncode and not platform.noted() else str(platform.noted())

    shutil.copytree(platform.directory / "first", platform.directory / "second")
    platform.write("roles/pki/tasks/certificate.yml", [])
    platform.write("plugins/modules/uninstall.py", UNINSTALL)
    platform.write("plugins/action/uninstall.py", STAND_IN)
    (platform.directory / "installed/platform").write_text("prod")
    for playbook in ("base", "uninstall"):
        assert "belong to the platform prod: installed" in run(playbook, "staging")
    assert "new has no record of the platform prod" in run("uninstall", "prod", "installed,new")
    assert run("uninstall", "prod") == "['uninstall']"
    assert "pki/tasks/configure" in run("base", "staging", platform_previous_name="prod")


def test_the_role_replaces_a_lost_ca_only_with_consent(platform: Platform) -> None:
    code = re.findall(r"pki_replace_ca=([\w-]+)", rejected(platform, "role"))[0]
    done = platform.run(None, "--tags=pki_authority", pki_replace_ca=code)
    assert done.returncode == 0, done.stdout + done.stderr
    assert (platform.directory / "second/pki/ca.key").exists()


def test_a_rotation_replaces_a_lost_ca_while_the_hosts_still_trust_it(platform: Platform) -> None:
    inventory, state = platform.directory / "hosts.yml", platform.directory / "second/pki"
    inventory.write_text(re.sub(r" +(down|new): null\n", "", inventory.read_text()))
    for name in ("preflight", "smoke_test"):
        platform.write(f"playbooks/{name}.yml", [{"hosts": "all", "tasks": []}])
    platform.write("roles/pki/tasks/configure.yml", [platform.note("{{ __pki_trusted | length }} trusted")])
    platform.write("roles/pki/tasks/certificate.yml", [platform.note("certificate")])
    code = re.findall(r"pki_replace_ca=([\w-]+)", rejected(platform, "rotate_secrets", "-erotate_secrets_component=ca"))
    state.mkdir(parents=True)
    shutil.copy(platform.directory / "installed/ca.crt", state / "previous-ca.crt")
    done = platform.run(rotate_secrets_component="ca", pki_replace_ca=code[0])
    assert done.returncode == 0, done.stdout + done.stderr
    steps = [line for line in platform.noted() if "/" not in line]
    assert steps == ["2 trusted", "2 trusted", "certificate", "1 trusted"]
    assert sorted(path.name for path in state.iterdir()) == ["ca.crt", "ca.key"]


def test_the_right_controller_is_checked_once_while_a_host_is_down(platform: Platform) -> None:
    state = shutil.copytree(platform.directory / "first", platform.directory / "second")
    check = {"import_playbook": "parts/check_keys.yml"}
    use = {"hosts": "new", "tasks": [platform.note("{{ lookup('sutazai.platform.identity_keys') }}")]}
    platform.write("playbooks/base.yml", [{**check, "when": False}, check, check, use])
    done = platform.run()
    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.count(COMPARISON) == 1
    assert "The keys of down were not compared" in done.stderr
    assert platform.noted() == (state / "identity.keys").read_text().split()


def test_the_inventorys_keys_change_only_in_a_rotation_or_with_consent(tmp_path: Path) -> None:
    old, new = "o" * 32, "n" * 32
    deployed = {"trusted": [], "issued": [], "managed": False, "identity": [key_fingerprint(old)]}
    deployed["passwords"] = {"shop/redis": password_digest("shop/redis", old)}
    check = {"hosts": {"a": {"deployed": deployed}}, "ca_directory": str(tmp_path), "replace_keys": "{{ consent }}"}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"sutazai.platform.check_keys": check}]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))

    def error(identity: list[str], applications: str, consent: str = "") -> str:
        host = {"platform_identity_keys": "{{ vault }}", "vault": identity, "platform_applications_key": applications}
        groups = {group: {"hosts": {"a": host}} for group in ("load_balancers", "agents")}
        (tmp_path / "hosts.yml").write_text(json.dumps(groups))
        done = run_ansible(
            "ansible-playbook", f"-i{tmp_path}/hosts.yml", f"-econsent={consent}", f"{tmp_path}/play.yml"
        )
        assert new not in done.stdout + done.stderr
        return done.stdout + done.stderr if done.returncode else ""

    assert not error([new, old], old)
    consent = ""
    for variable in ("platform_identity_keys", "platform_applications_key"):
        message = error([new], new, consent)
        assert f"{variable} lacks the key that these hosts use: a." in message
        consent = re.findall(r"pki_replace_keys=([\w,-]+)", message)[0]
    assert not error([new], new, consent)
    assert error([new], "x" * 32, consent)


@pytest.mark.parametrize("in_inventory", [True, False])
def test_the_signing_key_changes_only_after_all_agents_have_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, in_inventory: bool
) -> None:
    old, new = "o" * 32, "n" * 32
    module = (ROOT / "plugins/modules/deployed_keys_info.py").read_text()
    platform = Platform(
        tmp_path,
        "parts/check_keys",
        {"load_balancers": ["edge"], "swarm_managers": ["node"]},
        {"deployed_keys_info": re.sub(r'"/(etc|proc)"', f'"{tmp_path}"', module)},
        parts=("roles/pki", "plugins/modules", "plugins/action"),
        platform_state_directory=str(tmp_path),
        platform_tls_directory=str(tmp_path),
        agent_name="own",
        **({"platform_identity_keys": [new, old]} if in_inventory else {}),
    )
    files = {
        "identity.keys": old if in_inventory else f"{new}\n{old}",
        "haproxy/haproxy.cfg": f"{key_fingerprint(old)} if {{ path /identity }}",
        "1/root/run/secrets/identity.keys": f"{old}\n{new}",
        "2/root/run/secrets/identity.keys": old,
        "docker": '#!/bin/sh\ncase "$*" in ps*name=own) echo a b c ;; inspect*"a b c") echo 1 2 0 ;; esac',
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    (tmp_path / "docker").chmod(0o755)
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/none")
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    done = platform.run(None, "--limit=edge", "--check", "-v")
    output = " ".join((done.stdout + done.stderr).split())
    assert done.returncode and "agents on these hosts lack that key: node." in output, output
    assert old not in output and new not in output
    if in_inventory:
        (tmp_path / "2/root/run/secrets/identity.keys").unlink()
        done = platform.run()
        assert done.returncode and "could not be read: node (" in " ".join((done.stdout + done.stderr).split())
        code = re.findall(r"pki_replace_keys=([\w-]+)", done.stdout + done.stderr)[0]
        assert platform.run(pki_replace_keys=code).returncode == 0
        return
    (tmp_path / "2/root/run/secrets/identity.keys").write_text(f"{old}\n{new}")
    done = platform.run()
    assert done.returncode == 0, done.stdout + done.stderr
