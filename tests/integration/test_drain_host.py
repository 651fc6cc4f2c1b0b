"""playbooks/drain_host.yml over roles that only note what they were asked for: what is taken out of service, and in what order."""

from __future__ import annotations

import pytest

from tests.integration.noting_roles import Platform, returning

GROUPS = {
    "consul_servers": ["consul-1", "consul-2", "consul-3"],
    "postgresql": ["pg-1", "pg-2", "pg-3"],
    "load_balancers": ["lb-1", "lb-2"],
    **dict.fromkeys(("fabio", "registry", "agents"), ("agent-1", "agent-2")),
    "swarm_managers": ["manager-1"],
}
DRAINED = {
    "pg-1": ["patroni step_down", "pgbouncer", "patroni", "consul"],
    "lb-1": ["keepalived", "haproxy", "consul"],
    "agent-1": ["fabio", "celery", "autoscaler", "swarm", "registrar", "registry", "consul"],
}
ROLES = {word.split()[0] for words in DRAINED.values() for word in words}


@pytest.fixture
def platform(tmp_path):
    modules = {"swarm_info": returning(healthy=True, problems=[])}
    made = Platform(tmp_path, "drain_host", GROUPS, modules, platform_vip="10.0.0.9", platform_address="10.0.0.1")
    for role in ROLES:
        made.write(f"roles/{role}/tasks/drain.yml", [made.note(f"{role} {{{{ inventory_hostname }}}}")])
        made.write(f"roles/{role}/tasks/step_down.yml", [made.note(f"{role} step_down {{{{ inventory_hostname }}}}")])
        for entry in ("verify", "spare"):
            made.write(f"roles/{role}/tasks/{entry}.yml", made.verify({}))
    return made


@pytest.mark.parametrize("host", DRAINED)
def test_each_component_of_the_host_and_of_no_other(platform, host):
    done = platform.passes(drain_host=host, unhealthy="agent-2" if host == "lb-1" else "lb-1")
    assert platform.noted() == [f"{words} {host}" for words in DRAINED[host]]
    assert f"{host} can be switched off" in done.stdout


@pytest.mark.parametrize(
    ("host", "unhealthy"), [("pg-1", "pg-2"), ("lb-1", "consul-2"), ("lb-1", "lb-2"), ("agent-1", "agent-2")]
)
def test_a_cluster_that_does_not_serve_without_it_keeps_it(platform, host, unhealthy):
    assert platform.run(drain_host=host, unhealthy=unhealthy).returncode != 0
    assert platform.noted() == []


def test_an_unhealthy_swarm_stops_the_drain_before_any_service(platform):
    platform.write("plugins/modules/swarm_info.py", returning(healthy=False, problems=["agent-2 is down."]))
    assert "agent-2 is down." in platform.fails(drain_host="agent-1")
    assert platform.noted() == []
