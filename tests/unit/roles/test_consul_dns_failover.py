"""Which agent gets a host's .consul queries."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from roles.consul.files import consul_dns_failover as program
from roles.consul.files.consul_dns_failover import CURRENT, DOWN, LOCAL, ROUNDS_BEFORE_RETURN, STALE

HEALTHY, STOPPED = (CURRENT, CURRENT, CURRENT), (DOWN, CURRENT, CURRENT)
COURSES = {
    "the agent stops": ([STOPPED], ["b"]),
    "the agent loses the leader": ([(STALE, DOWN, CURRENT)], ["c"]),
    "the substitute loses the leader": ([STOPPED, (DOWN, STALE, CURRENT)], ["b", "c"]),
    "there is no leader": ([(STALE, STALE, DOWN)], []),
    "there is no leader and no local agent": ([(DOWN, DOWN, STALE)], ["c"]),
    "all agents are down": ([(DOWN, DOWN, DOWN)], []),
    "the agent has just started": ([STOPPED, HEALTHY], ["b"]),
    "the agent is back": ([STOPPED, *[HEALTHY] * ROUNDS_BEFORE_RETURN], ["b", LOCAL]),
}


@pytest.mark.parametrize(("course", "expected"), COURSES.values(), ids=COURSES)
def test_queries_go_to_an_agent_that_knows_a_leader(monkeypatch, course, expected):
    rounds, chosen = [HEALTHY, *course], []
    monkeypatch.setattr(program, "state_of", lambda address, _ca: rounds[0][[LOCAL, "b", "c"].index(address)])
    monkeypatch.setattr(program, "forward_to", lambda address, _file: chosen.append(address))
    monkeypatch.setattr(program, "time", SimpleNamespace(sleep=lambda _seconds: rounds.pop(0)))
    with pytest.raises(IndexError):
        program.main({"ca_file": "", "servers": ["b", "c"], "servers_file": ""})
    assert chosen == [LOCAL, *expected]
