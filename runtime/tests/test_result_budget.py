"""Task results stay within their share of Redis' memory, and stay readable. With real servers."""

from __future__ import annotations

import json
import os
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import Mock

import pytest
import redis
from servers_here import agent, environment, partition_worker, served, wait_for, worker
from slow_model import SlowModel
from test_history_servers import database, writer

from sutazai_runtime.clients.erasure.marks import mark
from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.clients.inference import EchoBackend, answered
from sutazai_runtime.clients.result_budget import GRACE_SECONDS, OVERHEAD_BYTES, BudgetSettings, ResultBudget
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.clients.unrecorded import count_commands
from sutazai_runtime.core.partitioning import partition_names
from sutazai_runtime.core.settings import HistorySettings
from sutazai_runtime.history.table import insert
from sutazai_runtime.history.writer import Batch, Writer
from sutazai_runtime.schemas.erasure import Scope
from sutazai_runtime.schemas.history import row_of
from sutazai_runtime.schemas.task import TaskRequest
from tests.integration import redis_servers

__all__ = ["database"]

MEMORY = 100_000_000  # of each of the three masters
EMBEDDED_TEXTS, BATCH = int(os.environ.get("SUTAZAI_TEST_EMBEDDED_TEXTS", 20_000)), 2000


@pytest.fixture
def state(redis_settings, request):
    def limit(size):
        for node in redis_settings.nodes:
            login = {"username": "admin", "password": redis_servers.PASSWORD, "ssl_ca_certs": redis_settings.ca_file}
            with redis.Redis(*node.split(":"), ssl=True, **login) as admin:
                admin.config_set("maxmemory", size)
                for key in admin.scan_iter("tenant:*:results"):
                    admin.delete(key)

    limit(getattr(request, "param", MEMORY))
    yield State(connect(redis_settings))
    limit(0)


def is_kept(state, keys):
    return state.client.ttl(keys.answer) > GRACE_SECONDS


def test_the_oldest_results_expire_beyond_a_tenants_share_and_beyond_the_total(state):
    def add(tenant, count):
        tasks = [TaskKeys(str(uuid.uuid4()), tenant) for _ in range(count)]
        for keys in tasks:
            state.first(keys.answer, {"status": "done"})
        budget.add(dict.fromkeys(tasks, 3 * MEMORY // 100 - OVERHEAD_BYTES))
        return tasks

    budget = ResultBudget(state, BudgetSettings(memory_percent=5, tenant_memory_percent=3))
    quiet, flood = add(1, 2), add(2, 3)
    assert all(is_kept(state, keys) for keys in quiet + flood)
    for _ in range(4):
        flood += add(2, 1)
    assert [is_kept(state, keys) for keys in quiet + flood] == [True] * 2 + [False] * 4 + [True] * 3
    third = add(3, 3)
    assert sum(is_kept(state, keys) for keys in quiet + flood + third) == 5 and all(
        is_kept(state, each) for each in third
    )


def test_an_old_result_beyond_the_budget_gets_no_new_grace_period(state):
    keys = TaskKeys(str(uuid.uuid4()), 4)
    state.first(keys.answer, {"status": "done"}, ttl_seconds=80_000)
    ResultBudget(state, BudgetSettings()).add({keys: 3 * MEMORY})
    assert state.client.ttl(keys.answer) <= 2


def test_results_beyond_the_budget_are_read_and_repeated_from_the_history(
    state, database, topology, broker_settings, redis_settings, tmp_path
):
    def expire(task_id):
        keys = TaskKeys(task_id, 1)
        wait_for(lambda: not is_kept(state, keys), "the result stays in Redis")
        state.delete(keys.answer)

    model = SlowModel()
    model.may_finish.set()
    settings = {"INFERENCE_BACKEND": "http", "INFERENCE_URL": model.url, "INFERENCE_MODEL": "slow"}
    settings |= {"RESULTS_TENANT_MEMORY_PERCENT": "0.0001"}
    variables = environment(
        broker_settings, redis_settings, **database.settings, **{f"SUTAZAI_{k}": v for k, v in settings.items()}
    )
    task = {"url": "/v1/tasks", "json": {"tenant_id": 1, "agent_id": "a", "prompt": "Hi", "task_id": str(uuid.uuid4())}}
    chat = {"url": "/v1/chat/completions", "json": {"messages": [{"role": "user", "content": "Hi"}], "max_tokens": 2}}
    chat["headers"] = embedding_key = {"Idempotency-Key": str(uuid.uuid4())}
    with (
        served(model.server),
        worker(tmp_path, variables, "inference"),
        partition_worker(tmp_path, variables, *partition_names()),
        agent(tmp_path, variables) as running,
    ):
        first = [running.http.post(**request).json() for request in (task, chat)]
        ids = [first[0]["task_id"], first[1]["id"].removeprefix("chatcmpl-")]
        assert all(is_kept(state, TaskKeys(each, 1)) for each in ids), "Redis has the only copy"
        with writer(tmp_path, variables):
            for each in ids:
                expire(each)
            assert running.http.get(f"/v1/tasks/{ids[0]}").json() == first[0]
            assert [running.http.post(**request).json() for request in (task, chat)] == first
        assert len(model.requests) == 2
        # An erasure finds a result's owner at its end.
        assert list(json.loads(state.client.get(TaskKeys(ids[0], 1).answer)))[-2:] in (
            ["agent", "tenant"],
            ["tenant", "agent"],
        )

        def vectors():
            keys = state.client.scan_iter("task:*:answer", _type="string")
            return [key for key in keys if "vectors" in (state.client.get(key) or "")]

        before, listed = set(vectors()), state.client.zrange("tenant:{all}:results", 0, -1)
        assert running.http.post("/v1/embeddings", json={"input": "a"}).is_success
        wait_for(lambda: set(vectors()) <= before, "delivered vectors stay in Redis")
        assert state.client.zrange("tenant:{all}:results", 0, -1) == listed
        assert running.http.post("/v1/embeddings", json={"input": "a"}, headers=embedding_key).is_success
        (key,) = set(vectors()) - before
        wait_for(lambda: state.client.ttl(key) <= GRACE_SECONDS, "vectors do not count toward the budget")


def test_a_result_is_not_listed_if_the_history_has_another_one_with_its_id(state, database, monkeypatch):
    for name, value in database.settings.items():
        monkeypatch.setenv(name, value)
    connection, budget, task_id = Database(HistorySettings.load(), 60), Mock(), str(uuid.uuid4())
    request = TaskRequest(tenant_id=1, agent_id="a", prompt="Hi")
    first, later = (row_of(task_id, request, answered(EchoBackend(), request)) for _ in range(2))
    for row in (first, later, first):
        assert insert(connection, state, [f"[{row}]"], budget) == {}
    assert [len(each.args[0]) for each in budget.add.call_args_list] == [1, 0, 1]


@pytest.mark.parametrize(("tenant", "event"), [(34, "Redis error"), (35, "redelivery"), (36, "erasure")])
def test_a_row_counts_as_recorded_without_a_new_insertion(state, database, monkeypatch, tenant, event):
    for name, value in database.settings.items():
        monkeypatch.setenv(name, value)
    request = TaskRequest(tenant_id=tenant, agent_id="a", prompt="Hi")
    result = answered(EchoBackend(), request)
    state.run_all(count_commands([result], 1))
    history = Database(HistorySettings.load(), 60)
    running = Writer(Mock(), "writer", "history", history, lambda: state)
    body = f"[{row_of(str(uuid.uuid4()), request, result)}]"
    if event == "Redis error":
        monkeypatch.setattr(ResultBudget, "add", Mock(side_effect=[redis.ConnectionError(), None, None]))
    elif event == "redelivery":
        insert(history, state, [body])
    else:
        mark(state, Scope(tenant_id=tenant), time.time() + 1)
    running._insert(Batch([Mock(delivery_info={"redelivered": event == "redelivery"})], [body]))
    assert state.client.hvals(f"task:{{tenant-{tenant}}}:unrecorded") == ["0"]
    if event != "erasure":  # a worker can publish a row twice
        running._insert(Batch([], [body]))
        assert state.client.hvals(f"task:{{tenant-{tenant}}}:unrecorded") == ["0"]


@pytest.mark.parametrize("state", [MEMORY // 5], indirect=True)
def test_a_tenant_cannot_fill_redis_while_the_history_records_nothing(
    state, database, topology, broker_settings, redis_settings, tmp_path
):
    def post(tenant, characters):
        return running.http.post("/v1/tasks", json={"tenant_id": tenant, "agent_id": "a", "prompt": "x" * characters})

    variables = environment(broker_settings, redis_settings, SUTAZAI_INFERENCE_BACKEND="echo", **database.settings)
    with partition_worker(tmp_path, variables, *partition_names()), agent(tmp_path, variables) as running:
        accepted = []
        while (response := post(31, 120_000)).is_success and len(accepted) < 500:
            accepted.append(TaskKeys(response.json()["task_id"], 31))
            time.sleep(0.05)  # an agent checks once a second, and this Redis is small
        assert (response.status_code, response.json()["code"]) == (429, "result_storage_full")
        assert "sutazai_agent_result_storage_rejections_total 1.0" in running.http.get("/metrics").text
        assert len(accepted) > 100 and all(is_kept(state, keys) for keys in accepted)
        assert [post(32, 100).status_code for _ in range(3)] == [200] * 3
        with writer(tmp_path, variables):
            wait_for(lambda: all(database.written([keys.task_id for keys in accepted])), "rows are missing")
            wait_for(lambda: set(state.client.hvals("task:{tenant-31}:unrecorded")) == {"0"}, "rows still count")
            wait_for(lambda: post(31, 100).is_success, "the tenant stays rejected")
    for keys in accepted:
        state.delete(keys.answer)


@pytest.mark.timeout(600 + EMBEDDED_TEXTS / 200)
@pytest.mark.parametrize("state", [2 * MEMORY], indirect=True)
def test_one_tenants_embeddings_leave_space_for_another_tenants_chats(
    state, database, topology, broker_settings, redis_settings, tmp_path
):
    """Redis has as much memory as on a shared host of 8 GiB. The second half of the batches has idempotency keys."""

    def embed():
        for start in range(0, EMBEDDED_TEXTS, BATCH):
            key = {"Idempotency-Key": str(uuid.uuid4())} if start >= EMBEDDED_TEXTS / 2 else {}
            body = {"input": [f"Text {start + number}" for number in range(BATCH)], "encoding_format": "base64"}
            response = running.http.post("/v1/embeddings", json=body, headers={"X-Tenant-Id": "33", **key})
            assert response.content.count(b'"index"') == BATCH, response.text[:200]

    model, shares = SlowModel(), []
    model.dimensions = 1024
    settings = {"BACKEND": "http", "URL": model.url, "MODEL": "slow"}
    variables = environment(
        broker_settings,
        redis_settings,
        **database.settings,
        **{f"SUTAZAI_INFERENCE_{k}": v for k, v in settings.items()},
    )
    chat = {"messages": [{"role": "user", "content": "Hi"}], "max_tokens": 2}
    with (
        served(model.server),
        worker(tmp_path, variables, "inference"),
        writer(tmp_path, variables),
        agent(tmp_path, variables) as running,
        ThreadPoolExecutor() as threads,
    ):
        embedding = threads.submit(embed)
        while not embedding.done():
            running.http.post("/v1/chat/completions", json=chat).raise_for_status()
            masters = state.client.info("memory", target_nodes="primaries").values()
            shares.append(max(each["used_memory"] / each["maxmemory"] for each in masters))
            time.sleep(0.2)
        embedding.result()
    for key in state.client.scan_iter("task:*:33:answer"):
        state.delete(key)
    print(f"{EMBEDDED_TEXTS} texts, {len(shares)} chats, at most {max(shares):.0%} of a master's memory")
    assert max(shares) < 0.8
