"""site.yml and the layers with --tags: the order of the restarts, and where tags are rejected."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common import components

from tests.integration.modules import run_ansible
from tests.integration.noting_roles import Platform, returning
from tests.quality.project import roles

# What a role registers: its daemon runs with older settings.
STALE = {"restart_needed": True}
REGISTERED = {
    "redis": {"__redis_service": STALE, "__redis_cluster": {"roles": {"redis-1": "master", "redis-2": "replica"}}},
    "haproxy": {"__haproxy_service": STALE},
    "keepalived": {"__keepalived_service": STALE},
}
GROUPS = {"redis": ["redis-1", "redis-2"], "postgresql": ["pg-1"], "load_balancers": ["lb-1"]}


@pytest.fixture(scope="module")
def tasks() -> list[tuple[str, set[str]]]:
    """The names and tags of the tasks of site.yml, without those that always run."""
    done = run_ansible("ansible-playbook", "--inventory=localhost,", "--list-tasks", "playbooks/site.yml")
    assert done.returncode == 0, done.stderr
    listed = re.findall(r"(?m)^ {6}(\S.*)\tTAGS: \[(.*)\]", done.stdout)
    return [(name, set(tags.split(", "))) for name, tags in listed if "always" not in tags]


def test_the_name_of_each_role_is_a_tag(tasks):
    used = {tag for _name, tags in tasks for tag in tags}
    assert set(roles()) - set(components.table().included) - used == set()


def test_a_failing_application_cannot_prevent_monitoring_and_backups(tasks):
    first = next(index for index, (name, _) in enumerate(tasks) if name.startswith("sutazai.platform.applications : "))
    last = {"application_services", "first_backup", "smoke_test"}  # the backups' timers are installed earlier
    assert [name for name, tags in tasks[first:] if not last & tags] == []


def noting(directory: Path, playbook: str) -> Platform:
    modules = ("preflight_inventory", "preflight_host", "preflight_verdict", "package_upgrade")
    made = Platform(directory, playbook, GROUPS, dict.fromkeys(modules, returning(plan={})), platform_vip="10.0.0.9")
    for role in roles():
        for entry in ("main", "restart", "verify", "register"):
            made.write(f"roles/{role}/tasks/{entry}.yml", [made.note(f"{role} {entry} {{{{ inventory_hostname }}}}")])
    for role, registered in REGISTERED.items():
        keep = {"name": "Keep what is registered", "ansible.builtin.set_fact": registered}
        made.write(f"roles/{role}/tasks/main.yml", [made.note(f"{role} main {{{{ inventory_hostname }}}}"), keep])
    return made


def test_the_tag_of_a_cluster_reaches_all_of_its_role(tmp_path):
    """Also what the role includes, and roles that it includes."""
    platform = noting(tmp_path, "site")
    main = platform.collection / "roles/redis/tasks/main.yml"
    platform.write("roles/redis/tasks/more.yml", "- include_role: {name: sutazai.platform.consul_service}\n")
    main.write_text(main.read_text() + "- include_tasks: more.yml\n")
    platform.passes(None, "--tags=redis")
    log = platform.noted()
    assert sorted(log[:2]) == ["redis main redis-1", "redis main redis-2"]
    assert sorted(log[2:4]) == ["consul_service main redis-1", "consul_service main redis-2"]
    assert log[4:6] == ["redis restart redis-2", "redis restart redis-1"]
    assert sorted(log[6:]) == ["redis verify redis-1", "redis verify redis-2"]


@pytest.mark.parametrize("playbook", ["rolling_restart", "rolling_upgrade"])
def test_where_tags_would_do_half_they_are_refused(tmp_path, playbook):
    platform = noting(tmp_path, playbook)
    assert f"-e {playbook}_component=" in platform.fails(None, "--tags=redis")
    assert platform.noted() == []


@pytest.mark.parametrize(
    ("playbook", "options"), [("site", []), ("site", ["--start-at-task=Use a fact"]), ("cache", [])]
)
def test_stock_ansible_gathers_facts_once(tmp_path, playbook, options):
    platform = noting(tmp_path, playbook)
    platform.gathering = "implicit"
    platform.write("plugins/modules/facts.py", returning(ansible_facts={"ansible_distribution": "Debian"}))
    use = {**platform.note("{{ ansible_facts['distribution'] }}"), "name": "Use a fact"}
    platform.write("roles/redis/tasks/main.yml", [use, {"set_fact": REGISTERED["redis"]}])
    done = platform.passes(
        None, "--tags=redis", "--limit=redis-1", *options, ansible_facts_modules=["sutazai.platform.facts"]
    )
    assert platform.noted()[0] == "Debian"
    assert done.stdout.count("TASK [Gathering Facts]") == 1


@pytest.mark.parametrize(("address", "release"), [("10.0.0.9", ["keepalived restart"]), ("", [])])
def test_a_virtual_address_leaves_before_haproxy_restarts(tmp_path, address, release):
    platform = noting(tmp_path, "gateway")
    platform.passes(None, "--tags=haproxy", platform_vip=address)
    steps = ["haproxy main", *release, "haproxy restart", "haproxy verify", "haproxy register"]
    assert platform.noted() == [f"{step} lb-1" for step in steps]
