"""playbooks/scale_agents.yml as it is, over roles that only note what they were asked for: who is taken out, by whom, in what order."""

from __future__ import annotations

import pytest

from tests.integration.noting_roles import Platform

STAYING = {"swarm_managers": ["m-1", "m-2", "m-3"], "agents": ["a-1", "m-4"]}
# m-4 was a manager and stays as an agent; m-1 was an agent, too; m-5 and a-2 go. f-1 had Flower and stays a host.
LEAVING = {"swarm_managers_removed": ["m-4", "m-5"], "agents_removed": ["a-2", "m-1"], "flower_removed": ["f-1"]}
STAY_AS_WELL = {"flower": ["m-2"]}
APPLICATION_ROLES = ("applications", "application_proxy", "application_postgresql", "glusterfs", "application_backups")


def platform_of(directory, groups):
    made = Platform(
        directory, "scale_agents", groups, {"preflight_inventory": ""}
    )  # these inventories have no applications
    parts = ("network", "proxy", "postgresql", "redis", "backups")
    for role in ("applications", "glusterfs", *(f"application_{part}" for part in parts)):
        made.write(f"roles/{role}/tasks/main.yml", [])
    for name in ("remove", "forget"):  # one host does it for all
        made.write(f"roles/swarm/tasks/{name}.yml", [{**made.note(name), "run_once": True}])
    made.write("roles/swarm/tasks/leave.yml", [made.note("leave {{ inventory_hostname }}")])
    made.write("roles/swarm/tasks/main.yml", [made.note("join {{ inventory_hostname }}")])
    made.write("roles/swarm/tasks/verify.yml", [])
    for role in ("firewall", "registry", "docker", "runtime", "registrar", "agent", "autoscaler", "flower"):
        made.write(f"roles/{role}/tasks/main.yml", [])
    made.write("roles/celery/tasks/main.yml", [made.note("work {{ inventory_hostname }}")])
    for role in ("registrar", "agent", "runtime", "celery", "autoscaler", "flower", "application_backups"):
        made.write(f"roles/{role}/tasks/verify.yml", [])
    for role in ("registrar", "celery", "autoscaler", "flower", *APPLICATION_ROLES):
        part = "leave" if role in APPLICATION_ROLES else "retire"
        made.write(f"roles/{role}/tasks/{part}.yml", [made.note(f"retire {role} {{{{ inventory_hostname }}}}")])
    made.write("roles/docker/vars/main.yml", {"__docker_service": {"restart_needed": False}})
    made.write("roles/celery/vars/main.yml", {"__celery_service": {"restart_needed": False}})
    return made


@pytest.fixture
def platform(tmp_path):
    return platform_of(tmp_path, {**STAYING, **LEAVING, **STAY_AS_WELL})


def retired(platform, role):
    return sorted(line.split()[-1] for line in platform.noted() if line.startswith(f"retire {role} "))


@pytest.mark.parametrize("gone", [[], ["m-5"]])
def test_work_moves_before_a_host_leaves_and_its_access_ends_afterwards(platform, gone):
    platform.take_down(*gone)
    platform.passes()
    log = platform.noted()
    for order in (
        ["work a-1", "remove", "retire celery a-2"],
        ["work m-4", "remove", "leave a-2"],
        ["retire autoscaler a-2", "leave a-2", "retire registrar a-2", "forget"],
    ):
        assert [line for line in log if line in order] == order
    leaving = sorted({"a-2", "m-5"} - set(gone))
    assert sorted(line.split()[1] for line in log if line.startswith("leave")) == leaving
    assert (retired(platform, "celery"), retired(platform, "flower")) == (["a-2", "m-1"], ["f-1"])
    for role in APPLICATION_ROLES:
        assert retired(platform, role) == leaving
        assert log.index("leave a-2") < log.index(f"retire {role} a-2")


def test_a_removed_node_keeps_what_its_other_groups_need(tmp_path):
    made = platform_of(tmp_path, {**STAYING, **LEAVING, "volumes": ["a-2"], "postgresql": ["m-5"]})
    made.write("roles/glusterfs/tasks/verify.yml", [])
    made.write("roles/glusterfs/vars/main.yml", {"__glusterfs_service": {"restart_needed": False}})
    made.passes()
    assert (retired(made, "glusterfs"), retired(made, "application_backups")) == (["m-5"], ["a-2"])
    assert retired(made, "application_proxy") == ["a-2", "m-5"]


def test_a_refusal_ends_the_run_before_anybody_leaves(platform):
    platform.write("roles/swarm/tasks/remove.yml", [{"name": "Refuse", "ansible.builtin.fail": {"msg": "no majority"}}])
    assert "no majority" in platform.fails()
    assert [line for line in platform.noted() if not line.startswith(("join", "work"))] == []
