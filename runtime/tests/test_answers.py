"""Answers that are written in one round, on real clusters."""

from __future__ import annotations

import uuid

import pytest
from servers_here import wait_for

from sutazai_runtime.clients.results import delete_results, result_of, results_of, tenants_of
from sutazai_runtime.clients.state import State, agent_state, connect, task_answer
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.core.settings import RedisSettings
from sutazai_runtime.worker.answers import Answer, Answers, Written, write_one
from tests.integration import redis_servers

DONE = {"status": "done"}


@pytest.fixture
def state(redis_settings):
    with connect(redis_settings) as client:
        yield State(client)


@pytest.fixture
def master_and_replica(tmp_path):
    if not redis_servers.BINARY:
        pytest.skip("no redis-server: install Debian's or set REDIS_SERVER to the path of one")
    servers = redis_servers.Servers(tmp_path, 2)
    master, replica = servers.ports
    try:
        wait_for(lambda: all(servers.call(name, "PING") for name in servers.ports), "Redis doesn't start")
        servers.call(master, "CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        servers.call(replica, "CLUSTER", "MEET", "127.0.0.1", servers.ports[master])
        known_as = servers.call(master, "CLUSTER", "MYID")
        wait_for(lambda: servers.call(replica, "CLUSTER", "REPLICATE", known_as), "they don't meet")
        wait_for(
            lambda: all("cluster_state:ok" in str(servers.call(name, "CLUSTER", "INFO")) for name in servers.ports),
            "the cluster doesn't form",
        )
        yield servers
    finally:
        for name in list(servers.processes):
            servers.stop(name)


def test_an_agents_state_belongs_to_its_tenant_and_expires(state):
    agent = f"agent-{uuid.uuid4()}"
    state.put(agent_state(agent), {"mood": "calm"}, 0)
    tasks = [TaskKeys(str(uuid.uuid4()), tenant, agent) for tenant in (42, 7, 42)]
    Answers(state).write([Answer(keys, DONE, "", is_last_task=True) for keys in tasks])
    for keys in tasks[1:]:
        assert state.first_of(f"agent:{{{agent}}}:{keys.tenant}:state") == {"last_task": keys.task_id}
        assert all(0 < state.client.ttl(key) <= 86_400 for key in (keys.agent_state, keys.answer, keys.tenants))
    assert state.read(agent_state(agent)).value == {"mood": "calm"}


def test_tenants_with_the_same_task_id_keep_their_own_results(state):
    check_tenants_with_the_same_task_id(state)


def check_tenants_with_the_same_task_id(state):
    """Tenants 1 and 2 publish without the tenant header, so they compete for the shared key. test_sentinel.py runs this too."""
    task_id = str(uuid.uuid4())
    tasks = [TaskKeys(task_id, tenant, scoped=tenant > 2) for tenant in (1, 2, 3, 4)]
    first = {keys: {"tenant": keys.tenant, "output": "first"} for keys in tasks}
    assert Answers(state).write([Answer(keys, first[keys], "updates:x") for keys in tasks]) == Written(set(), {})
    for keys in tasks:
        assert write_one(state, Answer(keys, {"tenant": keys.tenant, "output": "second"}, "")) == first[keys]
    stranger = TaskKeys(task_id, 5)
    assert results_of(state, [*tasks, stranger]) == first
    assert [result_of(state, keys) for keys in (*tasks, stranger)] == [*first.values(), None]
    assert tenants_of(state, task_id) == {1, 2, 3, 4}

    for tenant in (None, 3):
        state.add_piece(task_id, "attempt", 1, "text", "", tenant)
    delete_results(state, [stranger, tasks[1], tasks[2]])
    assert results_of(state, tasks).keys() == {tasks[0], tasks[3]}
    assert (state.pieces(task_id), state.pieces(task_id, 3)) == (["attempt", "text"], [])
    delete_results(state, [tasks[0]])
    assert (results_of(state, tasks).keys(), state.pieces(task_id)) == ({tasks[3]}, [])


def test_nobody_is_asked_where_an_answer_belongs(state):
    def questions():
        of_nodes = state.client.info("commandstats", target_nodes="primaries").values()
        return sum(counts.get("cmdstat_command|getkeys", {"calls": 0})["calls"] for counts in of_nodes)

    before, tasks = questions(), [str(uuid.uuid4()) for _ in range(10)]
    Answers(state).write([Answer(TaskKeys(task, 42, f"agent-{task}"), DONE, "", True) for task in tasks])
    assert questions() == before
    assert [state.first_of(task_answer(task, 42)) for task in tasks] == [DONE] * 10


def test_answers_go_to_the_heir_of_a_master_that_stays_away(master_and_replica, tmp_path):
    servers, (master, replica) = master_and_replica, master_and_replica.ports
    password = tmp_path / "password"
    password.touch(0o600)
    password.write_text(redis_servers.PASSWORD, encoding="utf-8")
    nodes = [f"127.0.0.1:{port}" for port in servers.ports.values()]
    with connect(RedisSettings(nodes=nodes, password_file=password, ca_file=tmp_path / "ca.crt", retries=1)) as client:
        answers = Answers(State(client))
        answers.write([Answer(TaskKeys("before", 42), DONE, "")])
        servers.stop(master)
        servers.call(replica, "CLUSTER", "FAILOVER", "TAKEOVER")
        # As the worker does, which keeps what it couldn't write.
        wait_for(
            lambda: answers.write([Answer(TaskKeys("after", 42), DONE, "")]), "the dead master is asked for ever", 30
        )
    assert servers.call(replica, "EXISTS", task_answer("after", 42))
