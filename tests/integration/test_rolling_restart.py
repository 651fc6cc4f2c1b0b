"""playbooks/rolling_restart.yml with stub roles: the order of the hosts, and where a run stops."""

from __future__ import annotations

import time
from itertools import islice

import pytest

from tests.integration.noting_roles import Platform

#: Each letter is a host.
GROUPS = {
    **dict.fromkeys(("consul_servers", "redis", "swarm_managers"), "abc"),
    **dict.fromkeys(("rabbitmq", "postgresql", "load_balancers"), "ab"),
    "agents": "d",
}
MEMBERS = [{"name": host, "postgresql_start_time": f"{{{{ started_{host} | default(1000.0) }}}}"} for host in "ab"]
#: What each role's verify registers. The first host leads everything, and Redis has a second master.
HEALTH = {
    "consul": {"__consul_info": {"is_leader": "{{ inventory_hostname == 'a' }}"}},
    "redis": {"__redis_health": {"masters": ["a", "b"]}},
    "patroni": {"__patroni_health": {"leader": "a", "members": MEMBERS}},
    "keepalived": {
        "__keepalived_everywhere": {"results": [{"item": "a", "stdout": "eth0 UP"}, {"item": "b", "stdout": ""}]}
    },
    "swarm": {"__swarm_health": {"nodes": [{"hostname": host, "leader": host == "a"} for host in "abc"]}},
    "autoscaler": {
        "__autoscaler_metrics": {
            "content": "# TYPE\nsutazai_autoscaler_leader {{ '1.0' if inventory_hostname == 'a' else '0.0' }}\n"
        }
    },
    **{role: {} for role in ("rabbitmq", "pgbouncer", "haproxy", "docker", "runtime", "celery", "kong", "fabio")},
}
VARIABLES = {
    "platform_vip": "10.0.0.9",
    "consul_servers": ["a", "b", "c"],
    "consul_restart_alone": True,
    "__celery_names": ["inference", "training"],
    "__autoscaler_units": ["sutazai-autoscaler"],
}
# Says since when the unit runs, as the test wants it: long ago if it says nothing.
# Without check mode, the real module starts a stopped unit, and fails for a pattern that matches no unit.
SERVICE = """
import json, os, sys
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"name": {"type": "str"}}, supports_check_mode=True)
with open(os.environ["STATE"]) as file:
    started = json.load(file)
module.exit_json(failed=not module.check_mode, start_time=started.get(module.params["name"], 1000.0))
"""


@pytest.fixture
def platform(tmp_path):
    modules = {"clustered_service": SERVICE}
    made = Platform(tmp_path, "rolling_restart", {**GROUPS, "gateways": "ab", "fabio": "ab"}, modules, **VARIABLES)
    for role, health in HEALTH.items():
        made.write(f"roles/{role}/tasks/verify.yml", made.verify(health))
        made.write(f"roles/{role}/tasks/restart.yml", made.step(role))
    made.write("roles/rabbitmq/tasks/rebalance.yml", made.step("rebalance"))
    made.write("roles/agent/tasks/spread.yml", [{**made.note("spread a"), "run_once": True}])
    return made


def assert_order(log: list[str], order: str) -> None:
    """`redis:c redis:ab` means that the step redis runs on c, and then on a and b in any order."""
    turns = [[f"{step} {host}" for host in hosts] for step, hosts in (turn.split(":") for turn in order.split())]
    lines = iter(log)
    assert ([sorted(islice(lines, len(turn))) for turn in turns], list(lines)) == (turns, [])


def test_leaders_restart_last(platform):
    platform.passes()
    assert_order(
        platform.noted(),
        "consul:bc consul:a consul:d rabbitmq:ab rebalance:ab redis:c redis:ab patroni:b patroni:a pgbouncer:ab "
        "kong:ab fabio:ab keepalived:b haproxy:b keepalived:a haproxy:a swarm:bcd swarm:a spread:a "
        "celery:d autoscaler:bcd autoscaler:a",
    )


@pytest.mark.parametrize("playbook", ["rolling_restart", "agents"])
def test_agents_serve_again_before_the_next_engine_is_restarted(platform, playbook):
    replicas = {"__swarm_replicas": {"services": {"ai-agent": {"running": 3, "desired": 3}}}}
    stale = {"__docker_service": {"restart_needed": True}}
    for role in ("docker", "swarm", "runtime", "registrar", "agent"):
        platform.write(f"roles/{role}/tasks/main.yml", [{"ansible.builtin.set_fact": stale | replicas}])
    for role in ("registrar", "agent"):
        platform.write(f"roles/{role}/tasks/verify.yml", [])
    platform.write("roles/swarm/tasks/restart.yml", [*platform.step("swarm"), {"ansible.builtin.set_fact": replicas}])
    platform.write("roles/agent/tasks/healthy.yml", [platform.note("served")])
    platform.playbook = platform.playbook.with_stem(playbook)
    platform.passes(rolling_restart_component="swarm")
    assert platform.noted()[1:8:2] == ["served"] * 4
    assert platform.noted()[6] == "swarm a"


@pytest.mark.parametrize(
    ("component", "lost", "restarted"), [("redis", "ab", 2), ("load_balancers", "b", 1), ("fabio", "ab", 1)]
)
def test_the_run_stops_at_the_first_host_that_does_not_come_back(platform, component, lost, restarted):
    output = platform.fails(rolling_restart_component=component, lost=list(lost))
    assert "run it again with -e rolling_restart_before=" in output
    assert len(platform.noted()) == restarted and platform.noted()[-1][-1] in lost


@pytest.mark.parametrize(
    ("component", "order"),
    [("redis", ""), ("load_balancers", ""), ("postgresql", "patroni:a pgbouncer:ab"), ("workers", "celery:d")],
)
def test_a_second_run_restarts_only_what_is_older_than_the_first(platform, component, order):
    """Patroni is new everywhere, but PostgreSQL only on b. Of several units, the oldest counts."""
    moment = int(time.time())
    new = dict.fromkeys(("redis-server", "patroni", "keepalived", "haproxy", "celery-worker@inference"), moment + 5)
    platform.passes(new, rolling_restart_component=component, rolling_restart_before=moment, started_b=moment + 5)
    assert_order(platform.noted(), order)


@pytest.mark.parametrize("component", ["redis", "gateways", "fabio", "load_balancers", "swarm"])
def test_an_unhealthy_component_is_not_touched(platform, component):
    assert "inventory_hostname != unhealthy" in platform.fails(rolling_restart_component=component, unhealthy="b")
    assert platform.noted() == []


@pytest.mark.parametrize(("option", "value"), [("component", "kafka"), ("before", "yesterday")])
def test_an_invalid_option_is_rejected(platform, option, value):
    output = platform.fails(**{f"rolling_restart_{option}": value})
    assert "Nothing was restarted." in output and value in output
    assert platform.noted() == []
