"""The agents' own RabbitMQ and Redis users, with the roles' rules on real servers: an agent works, and can do nothing else."""

from __future__ import annotations

import contextlib
import uuid
from collections.abc import Iterator

import httpx
import pika
import pytest
import yaml
from redis import Redis
from redis.exceptions import ResponseError
from servers_here import CHECKOUT, agent, environment, wait_for, worker
from test_sentinel import running

from plugins.module_utils.rabbitmq.clients import users
from sutazai_runtime.clients import unrecorded
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.core.partitioning import partition_names
from sutazai_runtime.core.settings import BrokerSettings, RedisSettings
from tests.integration import redis_servers

ROLE = yaml.safe_load((CHECKOUT / "roles/redis/vars/main.yml").read_text())
PASSWORD = "password-of-the-agents"
RESULT = "task:{forged}:answer"
FORBIDDEN_IN_REDIS = [
    ("SET", RESULT, "{}"),
    ("RPUSH", "task:{forged}:pieces", "text"),
    ("SADD", "task:{forged}:tenants", "7"),
    ("EXPIRE", RESULT, "1"),
    ("ZADD", RESULT, "1", "member"),
    ("EVAL", "return redis.call('SET', KEYS[1], '{}')", "1", RESULT),
    ("SREM", "usage:stopped", "consumer a"),
    ("DEL", "usage:stopped"),
    ("GET", "agent:{a}:state"),
    ("DEL", "erased:{42}"),
    ("PUBLISH", "updates:answers:other", "forged"),
    ("SUBSCRIBE", "updates:agent:{a}:state"),
    ("PSUBSCRIBE", "updates:answers:*"),
    ("SCAN", "0"),
    ("KEYS", "*"),
    ("FLUSHALL",),
    ("CONFIG", "GET", "masterauth"),
]


@pytest.fixture(scope="module")
def login(tmp_path_factory) -> dict:
    file = tmp_path_factory.mktemp("agent") / "password"
    file.touch(0o600)
    file.write_text(PASSWORD)
    return {"username": "agent", "password_file": file}


@pytest.fixture(scope="module")
def publisher(topology, broker_settings, login) -> Iterator[BrokerSettings]:
    (user,) = users({"agent": {"name": "agent", "password": PASSWORD, "vhost": "/"}}, {}, [])
    topology.put("/users/agent", json={"password": PASSWORD, "tags": ",".join(user["tags"])}).raise_for_status()
    topology.put("/permissions/%2F/agent", json=user["permissions"][0]).raise_for_status()
    yield broker_settings.model_copy(update=login)
    topology.delete("/users/agent")


def server_rules(mode: str) -> list[str]:
    user = ROLE["__redis_agent"]
    commands = " ".join(ROLE["__redis_agent_commands"] + ROLE["__redis_agent_mode_commands"][mode])
    return [*(f"~{key}" for key in user["keys"]), *(f"&{name}" for name in user["channels"]), *commands.split()]


@pytest.fixture(params=["cluster", "sentinel"])
def redis(request, redis_settings, tmp_path) -> Iterator[tuple[RedisSettings, list[Redis]]]:
    """The workers' settings, and the administrator's connection to each server and sentinel."""
    with contextlib.ExitStack() as stack:
        settings, addresses = redis_settings, redis_settings.nodes
        if request.param == "sentinel":
            servers, settings = stack.enter_context(running(tmp_path, 3))
            for name in servers.members:  # no failover on a busy machine
                servers.call(name, "SENTINEL", "SET", "redis", "down-after-milliseconds", 60_000, sentinel=True)
            settings = settings.model_copy(update={"timeout_seconds": 30})
            addresses = [f"{address}:{servers.port}" for address in servers.addresses.values()]
        rules = dict.fromkeys(addresses, server_rules(request.param))
        rules |= dict.fromkeys(settings.sentinels, ROLE["__redis_agent"]["sentinel_rules"].split())
        tls = {"ssl_ca_certs": str(settings.ca_file), "decode_responses": True}
        admins = []
        for address, granted in rules.items():
            admin = Redis.from_url(f"rediss://admin:{redis_servers.PASSWORD}@{address}", **tls)
            admin.execute_command("ACL", "SETUSER", "agent", "reset", "on", f">{PASSWORD}", *granted)
            admins.append(stack.enter_context(admin))
        yield settings, admins


def denied(admins: list[Redis]) -> set[str]:
    """What Redis has refused the agent. redis-py introduces itself with optional CLIENT commands."""
    entries = [entry for admin in admins for entry in admin.acl_log(128) if entry["username"] == "agent"]
    return {entry["object"] for entry in entries if not entry["object"].startswith("client|")}


def check_requests(http: httpx.Client) -> None:
    task = {"tenant_id": 42, "agent_id": f"agent-{uuid.uuid4()}", "prompt": "Why?"}
    done = http.post("/v1/tasks", json=task)
    assert (done.status_code, done.json().get("output")) == (200, "Why?"), done.text
    assert http.get(f"/v1/tasks/{done.json()['task_id']}").json()["status"] == "done"
    assert http.get(f"/v1/tasks/{uuid.uuid4()}", params={"tenant_id": 42}).json()["status"] == "pending"
    chat = {"model": "default", "messages": [{"role": "user", "content": "Streamed"}], "stream": True}
    streamed = http.post("/v1/chat/completions", json=chat, headers={"X-Tenant-Id": "42"})
    assert "Streamed" in streamed.text and "[DONE]" in streamed.text
    assert 'sutazai_model_tokens_total{consumer="anonymous"' in http.get("/metrics").text


def test_an_agent_works_with_its_own_users_and_cannot_write_results(broker_settings, publisher, redis, login, tmp_path):
    settings, admins = redis
    more = {"SUTAZAI_REDIS_SENTINELS": ",".join(settings.sentinels), "SUTAZAI_INFERENCE_BACKEND": "echo"}
    more["SUTAZAI_USAGE_CONSUMERS"] = '[{"name": "anonymous", "token_budget": 1000000, "max_concurrent_requests": 9}]'
    own = settings.model_copy(update=login)
    with (
        worker(tmp_path, environment(broker_settings, settings, **more), "inference", *partition_names()),
        agent(tmp_path, environment(publisher, own, SUTAZAI_REDIS_USERNAME="agent", **more)) as started,
    ):
        check_requests(started.http)
        servers = admins[: len(admins) - len(settings.sentinels)]
        wait_for(lambda: any(admin.pubsub_channels("updates:answers:*") for admin in servers), "no subscription")
    with connect(own) as client:
        # Only a quiet stream and the deletion of history use these two.
        assert State(client).pieces("unknown", 42) == []
        assert client.delete(RESULT) == 0
        assert State(client).run(unrecorded.is_full_command(42)) == 0
    assert denied(admins) == set()

    with connect(own) as client:
        for command in FORBIDDEN_IN_REDIS:
            # Redis words a refusal inside a script differently in each version.
            with pytest.raises(
                ResponseError, match=r"no permissions|No permissions|ACL failure|can't run this command"
            ):
                client.execute_command(*command)
    for sentinel in admins[len(servers) :]:
        assert "no permissions" in sentinel.acl_dryrun("agent", "SENTINEL", "FAILOVER", "redis")


FORBIDDEN_IN_RABBITMQ = {
    "consume history": lambda channel: channel.basic_consume("history", print),
    "read a dead letter": lambda channel: channel.basic_get("dead-letters"),
    "declare a queue": lambda channel: channel.queue_declare("mine", durable=True),
    "declare a temporary queue": lambda channel: channel.queue_declare("", exclusive=True),
    "declare an exchange": lambda channel: channel.exchange_declare("mine"),
    "bind a queue": lambda channel: channel.queue_bind("health", "tasks", "#"),
    "purge a queue": lambda channel: channel.queue_purge("inference"),
    "delete a queue": lambda channel: channel.queue_delete("inference"),
    "delete the exchange": lambda channel: channel.exchange_delete("tasks"),
    "control the workers": lambda channel: channel.basic_publish("celery.pidbox", "", b"{}"),
    "publish to a queue directly": lambda channel: channel.basic_publish("", "history", b"{}"),
    "publish a dead letter": lambda channel: channel.basic_publish("dead-letters", "", b"{}"),
}


def test_rabbitmq_refuses_everything_except_publishing_tasks(broker, publisher):
    parameters = pika.ConnectionParameters(
        "127.0.0.1", broker.amqp, credentials=pika.PlainCredentials("agent", PASSWORD)
    )
    codes = {}
    with pika.BlockingConnection(parameters) as connection:
        for name, attempt in FORBIDDEN_IN_RABBITMQ.items():
            channel = connection.channel()
            channel.confirm_delivery()
            try:
                attempt(channel)
            except pika.exceptions.ChannelClosedByBroker as refusal:
                codes[name] = refusal.reply_code
    assert codes == dict.fromkeys(FORBIDDEN_IN_RABBITMQ, 403)
    assert httpx.get(f"{broker.url}/api/queues", auth=("agent", PASSWORD), trust_env=False).status_code == 401
