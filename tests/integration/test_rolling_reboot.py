"""playbooks/rolling_reboot.yml over roles that only note what they were asked for: who is rebooted, in what order, and who is left alone."""

from __future__ import annotations

import time

import pytest

from tests.integration.noting_roles import Platform

GROUPS = {
    "consul_servers": ["consul-1", "consul-2"],
    "redis": ["redis-1", "redis-2"],
    "gateways": ["gw-1", "gw-2"],
}
HOSTS = [host for hosts in GROUPS.values() for host in hosts]
LEADERS = ["consul-2", "redis-1"]
HEALTH = {
    "consul": {"__consul_info": {"is_leader": "{{ inventory_hostname == 'consul-2' }}"}},
    "redis": {"__redis_health": {"masters": ["redis-1"]}},
    "kong": {},
}
# What the test says of each host, in the controller's own process: nothing is installed or written here.
UPDATES = """
import json, os
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        host = task_vars["inventory_hostname"]
        with open(os.environ["STATE"]) as file:
            said = json.load(file).get(host, {})
        found = {"updates": [], "reboot_reasons": [], "booted": 1000.0, "machine": host, **said}
        found["found_paths"] = self._task.args.get("look_for", []) if said.get("away") else []
        return {**super().run(tmp, task_vars), **found}
"""


SILENCE = """
import os
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        given = self._task.args
        with open(os.environ["LOG"], "a") as file:
            file.write(f"{'shorten' if int(given['minutes']) == 1 else 'silence'} {given['host']} {' '.join(given['urls'])}\\n")
        return super().run(tmp, task_vars)
"""


@pytest.fixture
def platform(tmp_path):
    return reboots(tmp_path, GROUPS)


def reboots(directory, groups, **variables):
    made = Platform(directory, "rolling_reboot", groups, {}, **variables)
    made.write("plugins/action/host_updates.py", UPDATES)
    made.write("plugins/action/files.py", UPDATES)
    made.write("plugins/action/alert_silence.py", SILENCE)
    for role, health in HEALTH.items():
        made.write(f"roles/{role}/tasks/verify.yml", made.verify(health))
        made.write(f"roles/{role}/tasks/drain.yml", [made.note(f"drain {role} {{{{ inventory_hostname }}}}")])
    # Nothing is sent to this machine's own systemd.
    made.write("playbooks/parts/reboot/tasks/reboot.yml", made.step("{{ 'reboot' if reboot_whole else 'start' }}"))
    return made


def turns(log: list[str]) -> list[str]:
    return [line.split()[1] for line in log if line.startswith(("reboot ", "start "))]


def test_one_host_after_the_other_and_leaders_last(platform):
    done = platform.passes(rolling_reboot_when="always")
    log = platform.noted()
    order = turns(log)
    assert sorted(order) == sorted(HOSTS)
    assert sorted(order[-2:]) == LEADERS
    # Nobody is taken out of service before the one before it is back: each host's lines stand together, its reboot last.
    expected = []
    for host in order:
        role = "kong" if host.startswith("gw") else host.split("-")[0]
        expected += [f"drain {role} {host}"] * (role != "consul") + [f"drain consul {host}", f"reboot {host}"]
    assert log == expected
    assert "gw-1: 0 updates installed, rebooted" in done.stdout


def test_only_what_needs_it(platform):
    state = {"gw-2": {"reboot_reasons": ["the kernel 2 is installed, 1 runs"]}, "redis-2": {"updates": ["zip 1 -> 2"]}}
    platform.passes(state)
    assert sorted(line for line in platform.noted() if "drain" not in line) == ["reboot gw-2", "start redis-2"]
    assert "redis-2: 1 update" in platform.passes(state, "--check").stdout
    assert platform.noted() == []


def test_an_unhealthy_peer_without_a_reboot_stops_the_run(platform):
    state = {"gw-2": {"reboot_reasons": ["its libraries are old"]}}
    assert "inventory_hostname != unhealthy" in platform.fails(state, unhealthy="gw-1")
    assert platform.noted() == []


def test_a_second_run_goes_on_where_the_first_ended(platform):
    done = platform.run(rolling_reboot_when="always", lost=["gw-1"])
    assert done.returncode != 0
    rebooted = turns(platform.noted())
    assert rebooted[-1] == "gw-1"
    assert "The run stops here." in done.stdout
    # gw-1 was left out of service: it comes first, at any time of the day. The window is closed for the others.
    now = time.time()
    state = {host: {"booted": now} for host in rebooted[:-1]} | {"gw-1": {"away": True}}
    closed = (
        f"{time.strftime('%H:%M', time.localtime(now + 7200))}-{time.strftime('%H:%M', time.localtime(now + 10800))}"
    )
    options = {"rolling_reboot_when": "always", "rolling_reboot_before": int(now) - 60}
    done = platform.passes(state, rolling_reboot_window=closed, **options)
    assert turns(platform.noted()) == ["gw-1"]
    assert "consul-2: skipped outside the maintenance window" in done.stdout
    state["gw-1"] = {"booted": now}
    assert platform.run(state, **options).returncode == 0
    assert sorted(turns(platform.noted())) == sorted(set(HOSTS) - set(rebooted))


def test_nobody_is_told_of_a_host_meanwhile(tmp_path):
    groups = {"gateways": ["gw-1.example.com"], "monitoring": ["monitoring-1"]}
    platform = reboots(tmp_path, groups, platform_address="fd00::1")
    state = {"gw-1.example.com": {"reboot_reasons": ["its libraries are old"]}}
    told = "gw-1 https://[fd00::1]:9093"
    turn = [f"silence {told}", "drain kong gw-1.example.com", "reboot gw-1.example.com", f"shorten {told}"]
    platform.passes(state)
    assert platform.noted() == turn
    # Also when it doesn't come back, so that somebody hears of it.
    assert platform.run(state, lost=["gw-1.example.com"]).returncode != 0
    assert platform.noted() == turn


@pytest.mark.parametrize(
    ("variable", "value", "message"),
    [
        ("unhealthy", "redis-2", "inventory_hostname != unhealthy"),
        ("rolling_reboot_when", "sometimes", "rolling_reboot_when is 'sometimes'. Set"),
        ("rolling_reboot_updates", "most", "rolling_reboot_updates is 'most'. Set"),
        ("rolling_reboot_window", "22-04", "rolling_reboot_window is '22-04'. Set"),
        ("rolling_reboot_window", "22:00-22:00", "rolling_reboot_window is '22:00-22:00'. Set"),
        ("rolling_reboot_before", "yesterday", "rolling_reboot_before is 'yesterday'. Set"),
        ("rolling_reboot_timeout_seconds", "long", "rolling_reboot_timeout_seconds is 'long'. Set"),
    ],
)
def test_a_failed_check_reboots_nothing(platform, variable, value, message):
    assert message in platform.fails(**{"rolling_reboot_when": "always", variable: value})
    assert platform.noted() == []
