"""The schedule of a platform test, the conditions for its next fault, and the figures of each fault."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.failover import members, timeline
from ansible_collections.sutazai.platform.plugins.module_utils.failover.faults import Impossible
from ansible_collections.sutazai.platform.plugins.module_utils.failover.records import Records, Series, Write
from ansible_collections.sutazai.platform.plugins.module_utils.failover.report import page
from ansible_collections.sutazai.platform.plugins.module_utils.failover.schedule import schedule

HOSTS = {name: {"platform_address": f"10.0.0.{number}"} for number, name in enumerate("abcd", 1)}
GROUPS = {"postgresql": ["a", "b", "c"], "ollama": ["c"], "redis": ["d"]}
UNITS = {"postgresql": ["patroni", "pgbouncer"], "ollama": ["ollama"], "redis": ["redis-server"]}
LIMITS = {"grace_seconds": 30, "result_percent": 99, "row_gap_seconds": 40, "address_gap_seconds": 15}
FAULT = {"label": "<cut>", "names": ["node-1"], "injected_at": 1010, "undone_at": 1140}


def steps(**test):
    return schedule(test, HOSTS, GROUPS, UNITS, 30)


def test_a_seed_gives_the_same_schedule_and_spares_every_majority():
    drawn = steps(seed=1, count=200)
    assert drawn == steps(seed=1, count=200) != steps(seed=2, count=200)
    assert {step["fault"] for step in drawn} == {
        "cut_link",
        "one_way_loss",
        "isolate_host",
        "stop_unit",
        "pause_process",
    }
    assert {step.get(end, "a") for step in drawn for end in ("host", "peer")} == set("abc")  # d is the only Redis host
    assert 0 < sum("also" in step for step in drawn) < 100
    on_units = [step | step.get("also", {}) for step in drawn]
    assert {step["host"] for step in on_units if step.get("unit") == "ollama"} == {"c"}
    assert {step["fault"] for step in on_units if step.get("unit") == "patroni"} == {"stop_unit"}


def test_a_link_fault_has_one_peer_and_an_isolation_has_all():
    faults = [
        {"fault": "cut_link", "host": "a", "peer": "c", "hold_seconds": 5},
        {"fault": "isolate_host", "host": "b"},
    ]
    assert [
        (step["runs_on"], step["peers"], step["hold_seconds"]) for step in steps(faults=faults, hold_seconds=9)
    ] == [
        ("a", ["10.0.0.3"], 5),
        ("b", ["10.0.0.1", "10.0.0.3", "10.0.0.4"], 9),
    ]


@pytest.mark.parametrize(
    ("test", "message"),
    [
        ({"seed": 1, "fault": "none"}, "exactly one"),
        ({"faults": []}, "no faults"),
        ({"fault": "stop_all_hosts"}, "does not support"),
        ({"fault": "isolate_host"}, "host of isolate_host is empty"),
        ({"fault": "isolate_host", "host": "a", "peer": "b"}, "Remove peer"),
        ({"fault": "cut_link", "host": "a", "peer": "a"}, "other than a"),
        ({"fault": "freeze_host", "host": "a"}, "requires failover_freeze_command"),
        ({"faults": [{"fault": "none", "hold": 1}]}, "unknown key hold"),
    ],
)
def test_an_invalid_test_is_rejected(test, message):
    with pytest.raises(Impossible, match=message):
        steps(**test)


def records(tasks: str = "", rows: str = "", **notes) -> Records:
    """200 s of requests, written as strips. A space is an unfinished request."""
    series = []
    for name, strip in (("tasks", tasks), ("rows", rows)):
        marks = enumerate(strip.ljust(200, "."))
        writes = [Write(at, at, at, mark != "X", mark.strip(".")) for at, mark in marks if mark != " "]
        series.append(Series(name, writes=writes, found=[write.number for write in writes]))
    plan = {"rates": {"tasks": 1, "rows": 1}, "limits": LIMITS, "omitted": ["application"]}
    return Records("platform", 1000, 1, 12, series, 200, notes={"plan": [plan], "fault": [FAULT], **notes})


@pytest.mark.parametrize(
    ("tasks", "rows", "problem"),
    [
        ("." * 10 + "a" * 31, "." * 11 + "X" * 39, ""),
        ("." * 10 + "a" * 32, "", "98 of 100 requests"),
        ("." * 11 + "X" * 15, "", "accepted no request for 16"),
        ("", "." * 130 + "X" * 40, "No row was written for 41"),
    ],
    ids=["at the limits", "results", "address", "rows after the undo"],
)
def test_each_limit_fails_a_fault(tasks, rows, problem):
    result = timeline.judge_platform(records(tasks, rows, completed=[{}]))
    assert len(result["problems"]) == bool(problem) and problem in "".join(result["problems"])
    assert result["faults"][0]["strips"]["tasks"].startswith("[" + tasks[10:])


def test_only_new_alerts_of_the_affected_host_name_the_host():
    def names_host(at: int, host: str) -> bool | None:
        polls = [
            {"at": 20, "new": []},
            {"at": at, "new": [{"alertname": "HostDown", "prometheus": "node-1", "instance": f"{host}:9100"}]},
        ]
        return timeline.measure(records(alerts=polls), FAULT | {"label": "1/1 isolate_host on node-1"}, 200)[
            "alert_names_host"
        ]

    assert [names_host(50, "node-1"), names_host(50, "node-10"), names_host(5, "node-1")] == [True, False, False]
    assert timeline.measure(records(), FAULT, 200)["alert_names_host"] is None


@pytest.mark.parametrize(
    ("kind", "unit", "alert", "labels", "counts"),
    [
        ("stop_unit", "pgbouncer", "UnitStopped", {"name": "pgbouncer.service"}, True),
        ("stop_unit", "pgbouncer", "UnitRestarted", {"name": "rabbitmq-server.service"}, False),
        ("stop_unit", "pgbouncer", "AlertmanagerFailedToSendAlerts", {}, False),
        ("stop_unit", "haproxy.service", "ComponentDown", {"job": "edge"}, True),
        ("stop_unit", "sutazai-guard-ollama", "ComponentDown", {"job": "ollama"}, True),
        ("stop_unit", "redis-sentinel", "ServiceFails", {"service": "redis"}, False),
        ("stop_unit", "consul", "HostDown", {"job": "consul"}, False),
        ("pause_process", "docker", "UnitFrozen", {"name": "docker.service"}, True),
        ("pause_process", "docker", "UnitFrozen", {"name": "docker.service", "host": "b"}, False),
        ("pause_containers", "", "UnitFrozen", {"name": "container-0123456789ab"}, True),
        ("isolate_host", "", "ComponentDown", {"job": "edge"}, True),
        ("isolate_host", "", "HostOverloaded", {}, False),
    ],
)
def test_an_alert_counts_only_if_it_reports_the_fault(kind, unit, alert, labels, counts):
    def names_host(state: str, since: str) -> bool:
        sent = {"labels": {"alertname": alert, "host": "a", **labels}, "state": state}
        new = timeline.firing_alerts([sent | {"activeAt": f"1970-01-01T{since}.123456789Z"}])
        (step,) = steps(fault=kind, host="a", unit=unit)
        return timeline.measure(records(alerts=[{"at": 50, "new": new}]), FAULT | step, 200)["alert_names_host"]

    assert names_host("firing", "00:17:00") is counts
    assert not names_host("pending", "00:17:00")
    assert not names_host("firing", "00:16:30")  # pending before the fault


def test_a_killed_probe_gives_a_report_that_does_not_claim_zero_losses():
    killed = records()
    killed.ended = killed.series[0].found = None
    result = timeline.judge_platform(killed)
    assert result["lost"] is None and not result["passed"]
    html = page({"component": "platform", "fault": "seed 1"}, killed, result)
    assert "PASS &lt;cut&gt;" in html and "<cut>" not in html and "not tested: application" in html


@pytest.mark.parametrize(("at", "mark", "steady"), [(185, "X", True), (195, "a", False), (145, " ", False)])
def test_the_next_fault_waits_for_failed_and_unfinished_requests(at, mark, steady):
    assert timeline.is_steady(records(rows="." * at + mark), 140, 10) == steady


def test_the_next_fault_waits_for_members_but_not_for_the_old_leader():
    def check(node: str, name: str, status: str = "passing") -> dict[str, str]:
        return {"Node": node, "CheckID": f"service:{name}", "ServiceName": name.partition(":")[0], "Status": status}

    before = members.passing([check("a", "redis:1"), check("a", "rabbitmq"), check("a", "ai-agent-0123456789ab")])
    moved = [check("a", "redis:1", "critical"), check("b", "redis:1")]
    assert members.missing([*moved, check("a", "rabbitmq")], before) == []
    assert members.missing(moved, before) == ["rabbitmq has 0 of 1 passing checks"]
    assert members.missing([check("a", "rabbitmq", "critical")], {}) == ["service:rabbitmq is critical on a"]
    for name in ("redis:1", "postgresql-rw:1"):  # a baseline with two leaders could never be reached again
        problem = f"the leader's check service:{name} passes on 2 hosts"
        assert members.missing([check("a", name), check("b", name)], {}) == [problem]
