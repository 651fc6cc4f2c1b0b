"""One request through every layer: virtual address, HAProxy, a gateway, Fabio, an agent in the Swarm, RabbitMQ, a worker, and back."""

from __future__ import annotations

import ast
import json
import shlex
import time
import uuid

import pytest

from tests.e2e.traces import found

GROUPS = ("load_balancers", "gateways", "fabio", "agents", "clients")
TASK = {"tenant_id": 42, "agent_id": "agent-1", "prompt": "What is the capital of France?"}


def is_response(output: str) -> bool:
    """From the model, or from the backend `echo` where the inventory has no model."""
    return "Paris" in output or output == TASK["prompt"]


@pytest.fixture
def ask(platform):
    """Asks as a client does; the status and the body. `ask.trace` is the answer's trace."""
    if missing := [group for group in GROUPS if not platform.group(group)]:
        pytest.skip(f"no {', '.join(missing)} in this inventory")
    client = platform.group("clients")[0]
    address = platform.group("load_balancers")[0].variables["platform_vip"]
    key = client.variables.get("gateway_api_key", "")

    def ask(path: str, body: str | None = None, key: str = key, **headers: str) -> tuple[int, dict]:
        command = ["curl", "--silent", "--max-time", "40", "--cacert", "/etc/sutazai/pki/ca.crt"]
        command += ["--write-out", "\n%{http_code} %header{x-trace-id}"]
        for name, value in headers.items():
            command += ["--header", f"{name.replace('_', '-')}: {value}"]
        if body is not None:
            command += ["--data-binary", "@-"]
        request = shlex.join([*command, f"https://{address}{path}"])
        login = ' --header "Authorization: Bearer $key"' if key else ""
        lines = client.run(f"read -r key; {request}{login}", f"{key}\n{body or ''}")
        text, _, end = lines.rpartition("\n")
        status, ask.trace = end.split(" ")
        return int(status), {"text": text} if status == "401" else json.loads(text)

    return ask


def test_a_task_is_answered(ask):
    status, answer = ask("/v1/tasks", json.dumps(TASK))
    assert (status, answer["status"]) == (200, "done")
    assert is_response(answer["output"])
    assert ask(f"/v1/tasks/{answer['task_id']}")[1] == answer


@pytest.mark.parametrize("key", ["", "x" * 40], ids=["no key", "wrong key"])
def test_a_request_without_a_valid_key_gets_401(ask, platform, key):
    if not platform.group("clients")[0].variables.get("gateway_api_key"):
        pytest.skip("no API keys in this inventory")
    assert ask("/v1/tasks", json.dumps(TASK), key=key)[0] == 401


def test_a_task_is_accepted_and_answered_later(ask):
    status, accepted = ask("/v1/tasks", json.dumps(TASK), Prefer="respond-async")
    assert status == 202
    deadline = time.monotonic() + 90
    while (answer := ask(accepted["url"])[1])["status"] != "done":
        assert time.monotonic() < deadline, answer
        time.sleep(0.2)
    assert is_response(answer["output"])


def test_the_same_task_again_has_the_same_answer(ask):
    task = json.dumps({**TASK, "task_id": str(uuid.uuid4())})
    first = ask("/v1/tasks", task)
    assert first[0] == 200
    assert ask("/v1/tasks", task) == first


def test_an_answered_task_is_in_its_tenants_history(ask, platform):
    if not platform.group("postgresql"):
        pytest.skip("no postgresql in this inventory")
    answer = ask("/v1/tasks", json.dumps(TASK))[1]
    deadline = time.monotonic() + 90
    while not (
        found := [
            task for task in ask("/v1/history?tenant_id=42&limit=9")[1]["tasks"] if task["task_id"] == answer["task_id"]
        ]
    ):
        assert time.monotonic() < deadline, "it isn't written"
        time.sleep(0.2)
    assert [{**task, "tenant_id": 42} for task in found] == [{**TASK, **answer}]


def test_an_agent_remembers_what_it_was_told(ask, platform):
    if not platform.has_memory:
        pytest.skip("no memory in this inventory")
    agent = {"tenant_id": 42, "agent_id": "e2e-memory"}
    told, question = "The pool opens at 7.", {"prompt": "The pool opens at 7."}
    status, stored = ask(
        "/v1/memory/passages", json.dumps({**agent, "passages": [{"text": told}, {"text": "It snows."}]})
    )
    assert status == 200, stored
    nearest = ask("/v1/memory/search", json.dumps({**agent, **question, "limit": 1}))[1]["passages"]
    assert [(each["id"], each["text"]) for each in nearest] == [(stored["ids"][0], told)]
    assert ask("/v1/memory/search", json.dumps({**agent, **question, "tenant_id": 43}))[1]["passages"] == []
    answer = ask("/v1/tasks", json.dumps({**agent, **question, "recall": 1}))[1]
    assert answer["recalled"] == stored["ids"][:1]
    assert answer["backend"] != "echo" or told in answer["output"].removesuffix(question["prompt"])

    assert ask("/v1/memory/forget", json.dumps(agent))[0] == 200
    assert ask("/v1/memory/search", json.dumps({**agent, **question}))[1]["passages"] == []


def test_one_trace_has_every_part_of_the_way(ask, platform):
    if not platform.group("tracing"):
        pytest.skip("no tracing in this inventory")
    assert ask("/v1/tasks", json.dumps(TASK))[0] == 200
    for host in platform.group("tracing"):
        spans = found(host, ask.trace, "gateway", "agent", "worker", "history")
        parts = {(span["service"], span["operationName"]) for span in spans}
        assert parts >= {
            *(("gateway", "ingress"), ("agent", "POST /v1/tasks"), ("agent", "publish")),
            *(("worker", "work"), ("worker", "model"), ("worker", "redis")),
            ("history", "postgresql"),
        }


# Run where the package is installed; the name's SRV records have the ports at which the Swarm publishes the agents.
BY_GRPC = f"""\
import asyncio, uuid
from sutazai_runtime.agent import client, tasks_pb2, tasks_pb2_grpc

async def main():
    signer = client.Signer(KEY, "e2e", "42") if KEY else None
    async with client.Agents("ai-agent-grpc.service.consul", signer=signer) as agents:
        tasks = tasks_pb2_grpc.TasksStub(agents)
        for _ in range(20):
            request = tasks_pb2.SubmitRequest(**{TASK}, task_id=str(uuid.uuid4()))
            print(repr((await tasks.Submit(request, timeout=60, wait_for_ready=True)).output))

asyncio.run(main())
"""


@pytest.mark.hosts("agents")
def test_agents_are_reached_by_grpc_at_the_ports_that_consul_names(member, platform):
    if not platform.group("rabbitmq"):
        pytest.skip("no rabbitmq in this inventory")
    outputs = member.run(
        "/opt/sutazai-runtime/current/bin/python -", f"KEY = {member.identity_key!r}\n{BY_GRPC}"
    ).splitlines()
    assert [is_response(ast.literal_eval(output)) for output in outputs] == [True] * 20


@pytest.mark.parametrize(
    ("body", "status", "said"),
    [
        ("tenant_id=42", 400, "not valid JSON"),
        (json.dumps({**TASK, "tenant_id": -1}), 422, "tenant_id"),
        (json.dumps({"tenant_id": 42, "prompt": "Why?"}), 422, "agent_id"),
        (json.dumps({**TASK, "prompt": "x" * 1_100_000}), 422, "characters"),
        (json.dumps({**TASK, "prompt": [0] * 50_000}), 413, "JSON values"),
    ],
    ids=["not JSON", "negative tenant", "no agent", "too long", "too large"],
)
def test_what_is_wrong_is_refused_and_says_why(ask, body, status, said):
    got, problem = ask("/v1/tasks", body)
    assert (got, problem["status"]) == (status, status)
    assert said in problem["detail"]
