"""playbooks/preflight.yml as an operator runs it: the inventory tier refuses before any host is contacted, and everything after it."""

from __future__ import annotations

import importlib.util
import os
import pathlib
import subprocess
import sys

import pytest
import yaml

from tests.integration.modules import run_ansible
from tests.unit.plugins import test_applications_lookup as inputs

ROOT = pathlib.Path(__file__).resolve().parents[2]


def table():
    path = ROOT / "tests" / "unit" / "plugins" / "module_utils" / "preflight" / "test_preflight_messages.py"
    spec = importlib.util.spec_from_file_location("preflight_table", path)
    module = importlib.util.module_from_spec(spec)
    sys.modules[spec.name] = module
    spec.loader.exec_module(module)
    return module


@pytest.fixture
def inventory(tmp_path):
    """A sound inventory whose hosts tell when somebody tries to reach them."""
    module = table()
    files = module.sound()
    contacted = tmp_path / "contacted"
    files.variables["ansible_ssh_common_args"] = f"-o ProxyCommand='touch {contacted}; false' -o ControlMaster=no"
    directory = tmp_path / "inventory"
    directory.mkdir()

    def write(*titles: str) -> pathlib.Path:
        for title in titles:
            next(case for case in module.CASES if case.title == title).change(files)
        files.write(directory)
        return directory

    return write, contacted


def play(
    inventory: pathlib.Path, *arguments: str, playbook: str = "playbooks/preflight.yml"
) -> subprocess.CompletedProcess:
    command = [
        str(pathlib.Path(sys.executable).with_name("ansible-playbook")),
        "-i",
        str(inventory),
        playbook,
        *arguments,
    ]
    environment = {**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    return subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, timeout=900, check=False)


def test_a_sound_inventory_passes_without_contact(inventory):
    write, contacted = inventory
    done = play(write("an unknown group: rabitmq"), "--tags", "inventory")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "The group rabitmq is unknown to the platform. Did you mean 'rabbitmq'?" in " ".join(
        (done.stdout + done.stderr).split()
    )
    assert not contacted.exists()


@pytest.mark.parametrize(
    "arguments", [(), ("--limit", "redis-2"), ("--check", "--tags", "hosts")], ids=["all", "limit", "check"]
)
def test_all_problems_stop_the_run_before_any_host(inventory, tmp_path, arguments):
    write, contacted = inventory
    after = tmp_path / "site.yml"
    after.write_text(
        f"- import_playbook: {ROOT}/playbooks/preflight.yml\n"
        "- hosts: all\n  gather_facts: false\n  tags: always\n  tasks: [{debug: {msg: reached the hosts}}]\n"
    )
    directory = write("4 Consul servers", "2 RabbitMQ nodes", "a secret missing")
    done = play(directory, *arguments, playbook=str(after))
    text = done.stdout + done.stderr
    assert done.returncode == 2, text
    assert "The inventory can't be used: 3 problems. Nothing was changed on any host." in text
    for phrase in (
        "There are 4 Consul servers",
        "There are 2 RabbitMQ nodes",
        "The secret redis_admin_password is missing",
    ):
        assert text.count(phrase) == 1
    assert "reached the hosts" not in text
    assert not contacted.exists()


@pytest.mark.parametrize("file", ["group_vars/all/big.yml", "host_vars/a.example.com/big", "hosts.ini"])
def test_an_inventory_above_a_limit_is_named(tmp_path, file):
    texts = {"big.yml": inputs.OVERSIZED["nesting"], "big": inputs.ALIASES, "hosts.ini": "h[1:1001]"}
    inputs.write(tmp_path, {"hosts.ini": "a.example.com", file: texts[os.path.basename(file)]})
    done = play(tmp_path / "hosts.ini", "--tags", "inventory")
    assert done.returncode and f"{tmp_path / file} has more than" in done.stderr


def test_hosts_that_cannot_be_reached_are_reported_together(inventory, tmp_path):
    write, contacted = inventory
    after = tmp_path / "site.yml"
    after.write_text(
        f"- import_playbook: {ROOT}/playbooks/preflight.yml\n- hosts: all\n  gather_facts: false\n  tasks: "
        f"[{{debug: {{msg: reached the hosts}}}}]\n"
    )
    done = play(write(), "--limit", "redis-1,redis-2", playbook=str(after))
    text = done.stdout + done.stderr
    assert done.returncode == 2, text
    assert "The hosts do not meet the requirements: 2 problems" in text
    assert "redis-1 can't be reached" in text
    assert "redis-2 can't be reached" in text
    assert "reached the hosts" not in text
    assert contacted.exists()


def test_hosts_that_cannot_be_examined_are_one_finding_each(inventory):
    """A module that fails, here for want of Python, doesn't end the play before the verdict on all hosts."""
    write, _contacted = inventory
    done = play(
        write(),
        "-e",
        "ansible_connection=local ansible_become=false ansible_python_interpreter=/usr/bin/there-is-no-python",
    )
    assert done.returncode == 2, done.stdout + done.stderr
    assert "Report the problems of all hosts" in done.stdout
    said = " ".join(done.stdout.split())
    assert "consul-1 can't be inspected:" in said and "consul-3 can't be inspected:" in said


@pytest.mark.parametrize("playbook", ["rebuild", "recover"])
def test_only_the_stores_rules_stop_the_restore_of_data(tmp_path: pathlib.Path, playbook: str) -> None:
    files = table().sound()
    files.groups["tracing"] = {"traces": {"platform_address": "10.20.0.91"}}
    files.variables |= {
        "ansible_connection": "local",
        "jaeger_password": "p1k7Qm2XvT9pLzR4bWc8Nf5H",
        "otel_collector_password": "p2k7Qm2XvT9pLzR4bWc8Nf5H",
        "jaeger_page_directory": str(tmp_path / "missing"),
        "jaeger_artifact_url": "",
        "applications": [{"name": "shop", "compose_file": "files/lost.yml"}],
    }
    files.write(tmp_path / "inventory")
    plays = yaml.safe_load((ROOT / f"playbooks/{playbook}.yml").read_text())
    # A recovery's clusters get their new members from site.yml, which starts with preflight.
    names = ["preflight.yml", "site.yml"] if playbook == "recover" else ["preflight.yml"]
    checks = [
        {"import_playbook": f"{ROOT}/playbooks/preflight.yml", "vars": each["vars"]}
        for each in plays
        if each.get("ansible.builtin.import_playbook") in names
    ]
    downloads = "__preflight_inventory.plan.traces.download_roles"
    expected = {"assert": {"that": f"{downloads} is superset(['base', 'consul']) and 'jaeger' not in {downloads}"}}
    last = {"hosts": "traces", "gather_facts": False, "tags": "inventory", "tasks": [expected]}
    (tmp_path / "checks.yml").write_text(yaml.safe_dump([*checks, last]))
    command = ("ansible-playbook", f"--inventory={tmp_path}/inventory", "--tags=inventory", f"{tmp_path}/checks.yml")
    done = run_ansible(*command)
    assert done.returncode == 0, done.stdout + done.stderr
    assert all(name in done.stderr for name in ("jaeger_page_directory", "jaeger_artifact_url", "application shop"))
    done = run_ansible(*command, "--extra-vars=patroni_locale=de_DE")
    assert done.returncode != 0 and "patroni_locale is de_DE" in done.stdout + done.stderr


@pytest.mark.parametrize(
    ("restoring", "variables", "where"),
    [
        (True, {"consul_artifact_url": ""}, "consul_artifact_url"),
        (True, {"platform_artifact_directory": "/nonexistent"}, "platform_artifact_directory"),
        (False, {"applications": [{"name": "shop", "compose_file": "files/lost.yml"}]}, "application shop"),
    ],
)
def test_missing_files_that_stop_a_run(
    tmp_path: pathlib.Path, restoring: bool, variables: dict[str, object], where: str
) -> None:
    module = table()
    files = module.sound()
    files.variables |= variables
    files.write(tmp_path)
    assert any(where in problem.where for problem in module.collector_of(tmp_path).examine(restoring)[1])


@pytest.mark.parametrize("lost", ["a", "c"])
def test_a_recovery_needs_compose_files_only_for_the_applications_redis(tmp_path: pathlib.Path, lost: str) -> None:
    plays = yaml.safe_load((ROOT / "playbooks/recover.yml").read_text())
    play = next(each for each in plays if each["name"] == "Plan the recovery")
    play |= {"become": False, "connection": "local", "tasks": play["tasks"][:1]}
    play["vars"] |= {
        "recover_lost_hosts": lost,
        "platform_address": "127.0.0.1",
        "platform_applications_key": "k" * 32,
        "applications": [{"name": "shop", "compose_file": "files/lost.yml"}],
    }
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    (tmp_path / "hosts").write_text("[application_redis]\na\nb\n[agents]\nc\n")
    done = run_ansible("ansible-playbook", f"--inventory={tmp_path}/hosts", f"{tmp_path}/play.yml")
    assert (done.returncode != 0) == ("application shop" in done.stdout) == (lost == "a"), done.stdout
