"""The worker of the partitions, with a real broker and a real Redis Cluster."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import time
import uuid

import pytest
from servers_here import environment, messages_in, partition_worker, wait_for

from sutazai_runtime.clients.broker.app import create_app, publish
from sutazai_runtime.clients.erasure.marks import mark
from sutazai_runtime.clients.state import State, agent_state, connect, task_answer
from sutazai_runtime.core.partitioning import backlog_name, partition_names, routing_key_of
from sutazai_runtime.core.routing import IN_ORDER, TaskSettings
from sutazai_runtime.schemas.erasure import Scope


@pytest.fixture(scope="module")
def app(topology, broker_settings):
    app = create_app(TaskSettings(), broker_settings)
    yield app
    app.close()


@pytest.fixture(scope="module")
def state(redis_settings):
    client = connect(redis_settings)
    yield State(client)
    client.close()


def send(app, agent_id="agent-1", prompt="Why?", task_id=None, tenant=42):
    task_id = task_id or str(uuid.uuid4())
    publish(app, IN_ORDER, task_id, {"tenant_id": tenant, "agent_id": agent_id, "prompt": prompt}, 10)
    return task_id


def answered(state, *tasks):
    wait_for(lambda: all(state.first_of(task_answer(task)) for task in tasks), f"no answer to one of {tasks}")
    return [state.first_of(task_answer(task)) for task in tasks]


@pytest.fixture
def variables(broker_settings, redis_settings):
    return environment(broker_settings, redis_settings, SUTAZAI_INFERENCE_BACKEND="echo")


def test_tasks_are_answered_once(app, state, variables, topology, broker_settings, tmp_path):
    topology.delete("/queues/%2F/dead-letters/contents")
    agents = [f"agent-{uuid.uuid4()}" for _ in range(12)]
    tasks = [send(app, agent, f"{number}") for number, agent in enumerate(agents)]
    with partition_worker(tmp_path, variables, *partition_names()) as process:
        assert [answer["output"] for answer in answered(state, *tasks)] == [str(number) for number in range(12)]
        first = answered(state, tasks[0])
        # The same id once more, with another prompt: the first answer stays.
        send(app, agents[0], "other", tasks[0])
        last = send(app, agents[0])
        answered(state, last)
        assert answered(state, tasks[0]) == first
        noted = agent_state(agents[0], 42)
        wait_for(lambda: state.first_of(noted) == {"last_task": last}, "the agent's state is old")
        process.terminate()
        assert process.wait(60) == 0
    assert not any(messages_in(broker_settings, queue) for queue in (*partition_names(), "dead-letters"))


def test_the_tasks_of_an_agent_are_done_in_order_while_workers_die(app, state, variables, model_server, tmp_path):
    tasks = [send(app, "agent-2", f"{number}") for number in range(12)]
    slow = {**variables, **model_server.variables}
    for number in (3, 7):
        with partition_worker(tmp_path, slow, *partition_names()) as process:
            wait_for(lambda number=number: f"{number}" in model_server.prompts, "the worker does nothing")
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
    with partition_worker(tmp_path, slow, *partition_names()):
        answered(state, *tasks)
    # What a worker was at when it died is done again.
    assert list(dict.fromkeys(model_server.prompts)) == [f"{number}" for number in range(12)]


@pytest.fixture
def pool(tmp_path):
    """Settings of a pool with so many places, all of which are wanted."""

    def settings(places):
        wanted = tmp_path / "workers.json"
        wanted.write_text(json.dumps({"partition": {"tasks": places, "of": places}}))
        names = {"NAME": "partition", "LEAST": "10", "MOST": f"{places}", "WANTED_FILE": f"{wanted}"}
        return {f"SUTAZAI_POOL_{name}": value for name, value in names.items()}

    return settings


def test_an_agents_tasks_are_done_one_after_another_while_workers_come_and_go(app, state, variables, pool, tmp_path):
    seconds, agents = 0.2, [f"agent-{uuid.uuid4()}" for _ in range(8)]
    tasks = {agent: [] for agent in agents}
    for number in range(6):
        for agent in agents:
            tasks[agent].append(send(app, agent, f"{number}"))
    slow = {**variables, "SUTAZAI_INFERENCE_SERVICE_SECONDS": f"{seconds}", **pool(50)}
    with partition_worker(tmp_path, slow, *partition_names()) as first:
        answered(state, *(each[0] for each in tasks.values()))
        with partition_worker(tmp_path, slow, *partition_names()) as second:
            # What it has begun it ends; meanwhile the other one may begin nothing that comes after it.
            first.terminate()
            assert first.wait(60) == 0
            answered(state, *(each[2] for each in tasks.values()))
            with partition_worker(tmp_path, slow, *partition_names()):
                second.terminate()
                assert second.wait(60) == 0
                done = {agent: [each["answered_at"] for each in answered(state, *tasks[agent])] for agent in agents}
    for times in done.values():
        assert all(after - before >= seconds for before, after in zip(times, times[1:])), times


def test_the_agents_of_a_partition_do_not_wait_for_each_other_where_there_are_places(
    app, state, variables, model_server, pool, tmp_path
):
    names = (f"agent-{number}" for number in range(1000))
    agents = [name for name in names if routing_key_of(name) == "ai.tasks.0"][:4]
    model_server.may_answer.clear()
    tasks = [send(app, agent, f"{agent}, {number}") for agent in agents[:3] for number in range(2)]
    with partition_worker(tmp_path, {**variables, **model_server.variables, **pool(60)}, *partition_names()):
        wait_for(lambda: len(model_server.prompts) == 3, "they wait for each other")
        assert sorted(model_server.prompts) == sorted(f"{agent}, 0" for agent in agents[:3])
        model_server.may_answer.set()
        answered(state, *tasks)


def test_another_tenant_passes_a_backlog_which_keeps_its_order_after_a_crash(
    app, state, variables, model_server, broker_settings, tmp_path
):
    model_server.may_answer.clear()
    prompts, partition = [f"{number}" for number in range(20)], routing_key_of("concierge")
    backlog = [send(app, "concierge", prompt, tenant=7) for prompt in prompts]
    other = send(app, "concierge", "other")
    erased = send(app, "concierge", "erased", tenant=7)
    mark(state, Scope(tenant_id=7, task_id=erased), time.time())
    backlog.append(send(app, "concierge", "last", tenant=7))
    with partition_worker(tmp_path, {**variables, **model_server.variables}, partition):
        wait_for(lambda: len(model_server.prompts) == 2, "the other tenant waits for the backlog")
        assert model_server.prompts == ["0", "other"]
        wait_for(lambda: not messages_in(broker_settings, partition), "the backlog stays in the partition queue")
    model_server.may_answer.set()
    with partition_worker(tmp_path, {**variables, **model_server.variables}, partition):
        assert {answer["status"] for answer in answered(state, other, *backlog)} == {"done"}
    assert [prompt for prompt in model_server.prompts[2:] if prompt != "other"] == [*prompts, "last"]
    assert state.first_of(task_answer(erased)) is None


@pytest.mark.parametrize(
    "restriction", [{"read": r"^ai\.tasks\.\d+$|pidbox"}, {"write": "pidbox"}], ids=["read", "write"]
)
def test_tasks_run_without_permission_for_the_backlog_queues(
    app, state, variables, topology, broker_settings, tmp_path, restriction
):
    password = broker_settings.password_file.read_text()
    topology.put("/users/narrow", json={"password": password, "tags": ""}).raise_for_status()
    permissions = {"configure": ".*", "read": ".*", "write": ".*", **restriction}
    topology.put("/permissions/%2F/narrow", json=permissions).raise_for_status()
    tasks = [send(app, f"agent-{number}") for number in range(20)]
    narrow = {"SUTAZAI_RABBITMQ_USERNAME": "narrow", "SUTAZAI_TASKS_DELIVERIES": "2"}
    with partition_worker(tmp_path, {**variables, **narrow}, *partition_names()):
        assert {answer["status"] for answer in answered(state, *tasks)} == {"done"}


def test_a_worker_that_is_told_to_stop_finishes_what_it_has_begun(
    app, state, variables, model_server, broker_settings, tmp_path
):
    model_server.may_answer.clear()
    # Of two partitions; the third task is in the first one's.
    tasks = [send(app, agent) for agent in ("agent-1", "agent-3", "agent-1")]
    with partition_worker(tmp_path, {**variables, **model_server.variables}, *partition_names()) as process:
        wait_for(lambda: len(model_server.prompts) == 2, "not both partitions are worked on at the same time")
        process.terminate()
        with pytest.raises(subprocess.TimeoutExpired):
            process.wait(1)
        model_server.may_answer.set()
        assert process.wait(60) == 0
    assert [answer["status"] for answer in answered(state, *tasks[:2])] == ["done", "done"]
    assert state.first_of(task_answer(tasks[2])) is None
    queues = (routing_key_of("agent-1"), backlog_name(routing_key_of("agent-1"), 0))
    wait_for(lambda: any(messages_in(broker_settings, queue) for queue in queues), "the task that was behind is lost")
    with partition_worker(tmp_path, variables, *partition_names()):
        answered(state, tasks[2])


def test_attempts_are_repeated_and_what_fails_for_good_is_a_dead_letter(
    app, state, variables, model_server, topology, broker_settings, tmp_path
):
    topology.delete("/queues/%2F/dead-letters/contents")
    limits = {"SUTAZAI_TASKS_LONGEST_PAUSE_SECONDS": "2", "SUTAZAI_TASKS_RETRIES": "2"}
    with partition_worker(tmp_path, {**variables, **model_server.variables, **limits}, *partition_names()):
        model_server.statuses[:] = [503, 503]
        assert answered(state, send(app))[0]["output"] == "Because."
        model_server.statuses[:] = [404]
        (refused,) = answered(state, send(app))
        assert refused["status"] == "failed" and "the model server returned 404" in refused["reason"]
        model_server.statuses[:] = [503] * 3
        (failed,) = answered(state, send(app))
        assert failed["status"] == "failed" and "503" in failed["reason"]
        # A client's mistake leaves no dead letter.
        model_server.context = 10
        assert answered(state, send(app, prompt="Why? " * 3))[0]["reason"].startswith("TooLong: ")
        # What it doesn't know, and what is no task at all.
        for task, arguments in (("ai.tasks.other", {"agent_id": "agent-1"}), (IN_ORDER, {"agent_id": "agent-1"})):
            publish(app, task, str(uuid.uuid4()), arguments, 10)
        wait_for(lambda: messages_in(broker_settings, "dead-letters") == 4, "failed tasks are no dead letters")
        assert answered(state, send(app))[0]["status"] == "done"


def test_a_task_that_takes_too_long_holds_its_partition_up_no_longer(app, state, variables, model_server, tmp_path):
    model_server.may_answer.clear()
    limited = {**variables, **model_server.variables, "SUTAZAI_TASKS_TIME_LIMIT_SECONDS": "1"}
    with partition_worker(tmp_path, limited, *partition_names()):
        (late,) = answered(state, send(app))
        assert late["status"] == "failed" and "TimeLimitExceeded" in late["reason"]
        model_server.may_answer.set()
        assert answered(state, send(app))[0]["status"] == "done"


def test_a_lost_connection_loses_no_task(app, state, variables, topology, tmp_path):
    with partition_worker(tmp_path, variables, *partition_names()):
        tasks = []
        for _ in range(5):
            tasks += [send(app, f"agent-{number}", f"{number}") for number in range(20)]
            for connection in topology.get("/connections").json():
                topology.delete(f"/connections/{connection['name']}")
        assert {answer["status"] for answer in answered(state, *tasks)} == {"done"}
        wait_for(lambda: app.control.ping(timeout=2), "it doesn't say that it is there")


def test_answers_wait_for_redis(app, state, variables, tmp_path):
    servers = [said["process_id"] for said in state.client.info("server", target_nodes="all").values()]
    with partition_worker(tmp_path, variables, *partition_names()):
        answered(state, send(app))
        for process in servers:
            os.kill(process, signal.SIGSTOP)
        try:
            tasks = [send(app, f"agent-{number}") for number in range(5)]
            time.sleep(6)  # longer than the worker waits for Redis
        finally:
            for process in servers:
                os.kill(process, signal.SIGCONT)
        assert {answer["status"] for answer in answered(state, *tasks)} == {"done"}


def test_what_redis_never_takes_holds_nobody_up(app, state, variables, topology, broker_settings, tmp_path):
    topology.delete("/queues/%2F/dead-letters/contents")
    strange, agent = str(uuid.uuid4()), f"agent-{uuid.uuid4()}"
    state.client.rpush(task_answer(strange), "a list")
    state.client.rpush(agent_state(agent, 42), "another")
    with partition_worker(tmp_path, variables, *partition_names()):
        send(app, "agent-1", task_id=strange)
        assert answered(state, send(app, agent), send(app, "agent-1"))
        wait_for(lambda: messages_in(broker_settings, "dead-letters") == 1, "it isn't among the dead letters")
        send(app, "agent-1", task_id="{no name}")
        assert answered(state, send(app, "agent-1"))
        wait_for(lambda: messages_in(broker_settings, "dead-letters") == 2, "nor is one without a proper id")
