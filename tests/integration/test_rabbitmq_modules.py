"""The RabbitMQ modules against a real cluster.

Where one is reached is said by SUTAZAI_TEST_RABBITMQ_URL (https://host:15671), _USER, _PASSWORD and _CA_FILE. What the
tests make is in a virtual host of their own, and removed again.
"""

from __future__ import annotations

import os
from urllib.parse import quote

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import Api

from tests.integration.modules import run_module
from tests.integration.waiting import eventually

PREFIX = "SUTAZAI_TEST_RABBITMQ_"
URL = os.environ.get(f"{PREFIX}URL", "")
VHOST, USER = "sutazai-test", "sutazai-test"

pytestmark = pytest.mark.skipif(not URL, reason=f"no RabbitMQ to test with: {PREFIX}URL isn't set")


def connection():
    return {
        "url": URL,
        "username": os.environ.get(f"{PREFIX}USER", "admin"),
        "password": os.environ[f"{PREFIX}PASSWORD"],
        "ca_file": os.environ.get(f"{PREFIX}CA_FILE") or None,
    }


def run(name, check=False, **arguments):
    return run_module(name, {**connection(), **arguments}, check)


@pytest.fixture
def objects():
    everywhere = [{"vhost": VHOST}]
    yield {
        "vhosts": [{"name": VHOST}],
        "users": [{"name": USER, "password": "first-password-of-the-test", "permissions": everywhere}],
        "policies": [{"name": "length", "vhost": VHOST, "apply_to": "queues", "definition": {"max-length": 10}}],
    }
    run("rabbitmq_objects", vhosts=[{"name": VHOST, "state": "absent"}], absent_users=[USER])


def test_objects_are_made_once(objects):
    assert run("rabbitmq_objects", check=True, **objects)["changed"]
    first = run("rabbitmq_objects", **objects)
    assert len(first["changes"]) == 4
    assert not run("rabbitmq_objects", **objects)["changed"]
    assert not run("rabbitmq_objects", check=True, **objects)["changed"]


def test_a_changed_password_is_noticed(objects):
    run("rabbitmq_objects", **objects)
    objects["users"][0]["password"] = "second-password-of-the-test"
    assert run("rabbitmq_objects", **objects)["changes"] == [f"change the password of {USER}"]
    assert not run("rabbitmq_objects", **objects)["changed"]


@pytest.fixture
def topology(objects):
    # Without its policy, which sets no dead-letter exchange.
    run("rabbitmq_objects", **{**objects, "policies": []})
    return {
        "exchanges": [{"name": "tasks", "vhost": VHOST}],
        "queues": [
            {
                "name": "inference",
                "vhost": VHOST,
                "priority": 10,
                "bindings": [{"exchange": "tasks", "routing_key": "ai.inference"}],
            }
        ],
        "partitions": [
            {"name": "ai.tasks", "vhost": VHOST, "partitions": 4, "partition_by": "agent_id", "exchange": "tasks"}
        ],
        "vhosts": [VHOST],
        # What else is on this broker is not this test's.
        "ignore": ["^celery", "pidbox"],
    }


def api(method, path, body=None):
    """Ask the broker itself, through no module."""
    parameters = {**connection(), "other_urls": [], "timeout_seconds": 15}
    return Api.of_module(parameters).request(method, f"/api/{path}", body)


def queues():
    return {each["name"]: each for each in api("GET", f"queues/{VHOST}?disable_stats=true&enable_queue_totals=true")}


def publish(exchange, routing_key="", **headers):
    body = {
        "properties": {"headers": headers, "delivery_mode": 2},
        "routing_key": routing_key,
        "payload": "text",
        "payload_encoding": "string",
    }
    return api("POST", f"exchanges/{VHOST}/{exchange}/publish", body)["routed"]


def get(queue, ackmode="ack_requeue_false"):
    body = {"count": 100, "ackmode": ackmode, "encoding": "auto"}
    return api("POST", f"queues/{VHOST}/{queue}/get", body)


def test_a_topology_is_declared_once(topology):
    assert run("rabbitmq_topology", check=True, **topology)["changed"]
    assert queues() == {}
    first = run("rabbitmq_topology", **topology)
    assert not first.get("failed"), first
    found = queues()
    partitions = {f"ai.tasks.{number}{suffix}" for number in range(4) for suffix in ("", ".backlog.0", ".backlog.1")}
    assert set(found) == {"inference", "dead-letters", *partitions}
    assert {queue["type"] for queue in found.values()} == {"quorum"}
    again = run("rabbitmq_topology", **topology)
    assert (again["changed"], again["conflicts"]) == (False, [])
    mine = [each for each in again["topology"]["partitions"] if each.get("vhost") == VHOST]
    assert mine == topology["partitions"]


def test_every_queue_dead_letters(topology):
    run("rabbitmq_topology", **topology)
    assert publish("tasks", "ai.inference")
    eventually(lambda: get("inference", "reject_requeue_false"))
    (dead,) = eventually(lambda: get("dead-letters"))
    assert dead["properties"]["headers"]["x-first-death-queue"] == "inference"


def partition_sizes():
    found = queues()
    return [found[f"ai.tasks.{number}"]["messages"] for number in range(4)]


def test_an_agents_tasks_go_to_one_partition(topology):
    run("rabbitmq_topology", **topology)

    def publish_all():
        for agent in range(40):
            assert publish("ai.tasks", agent_id=f"agent-{agent}")

    publish_all()
    eventually(lambda: sum(partition_sizes()) == 40)
    once = partition_sizes()
    assert all(once), "every partition has its share"
    publish_all()
    eventually(lambda: sum(partition_sizes()) == 80)
    assert partition_sizes() == [2 * size for size in once]
    for _ in range(5):
        assert publish("ai.tasks", agent_id="agent-1")
    eventually(lambda: sum(partition_sizes()) == 85)
    assert sorted(now - 2 * before for now, before in zip(partition_sizes(), once, strict=True)) == [0, 0, 0, 5]


def test_a_policy_that_takes_dead_letters_away_is_refused(topology, objects):
    run("rabbitmq_topology", **topology)
    run("rabbitmq_objects", **objects, accept_message_loss=list(queues()))
    # A policy's change reaches a queue a moment later.
    answer = eventually(lambda: (said := run("rabbitmq_topology", **topology)).get("failed") and said)
    assert "the policy length in vhost sutazai-test overrides" in answer["msg"]


def test_a_new_limit_deletes_dead_letters_only_with_consent(topology):
    topology["partitions"] = []
    run("rabbitmq_topology", **topology)
    for _ in range(5):
        assert publish("dead-letters")
    eventually(lambda: queues()["dead-letters"]["messages"] == 5)
    policies = api("GET", f"policies/{VHOST}")
    topology["dead_letters_max_messages"] = 2
    own = {"policies": [{"name": "own", "vhost": VHOST, "pattern": "^dead", "definition": {"max-length": 2}}]}
    error = f"dead-letters in vhost {VHOST} holds 5 messages and would get a new or lower limit: max-length 2."
    for module, arguments in (("rabbitmq_topology", topology), ("rabbitmq_objects", own)):
        assert error in run(module, **arguments)["msg"]
        checked = run(module, check=True, **arguments)
        assert not checked.get("failed")
        assert error in str(checked["warnings"])
    assert api("GET", f"policies/{VHOST}") == policies

    assert run("rabbitmq_topology", **topology, accept_message_loss="other,dead-letters")["changed"]
    eventually(lambda: queues()["dead-letters"]["messages"] == 2)
    assert run("rabbitmq_topology", **topology | {"dead_letters_max_messages": 3})["changed"]


def test_a_queue_of_another_type_is_refused(topology):
    api("PUT", f"queues/{VHOST}/inference", {"durable": True, "arguments": {"x-queue-type": "classic"}})
    answer = run("rabbitmq_topology", **topology)
    assert answer["failed"]
    assert "its type is classic instead of quorum" in answer["msg"]
    assert set(queues()) == {"inference"}


def test_a_queue_that_holds_something_is_not_removed(topology):
    run("rabbitmq_topology", **topology)
    assert publish("tasks", "ai.inference")
    eventually(lambda: queues()["inference"]["messages"])
    topology["queues"][0] = {"name": "inference", "vhost": VHOST, "state": "absent"}
    answer = run("rabbitmq_topology", **topology)
    assert "is declared absent, but has 1 message" in answer["msg"]
    get("inference")
    eventually(lambda: queues()["inference"]["messages"] == 0)
    assert run("rabbitmq_topology", **topology)["changed"]
    assert "inference" not in queues()


def test_mirrored_queues_are_made_where_there_are_any(topology):
    answer = run("rabbitmq_topology", **topology, mirrored=True)
    if int(api("GET", "overview")["rabbitmq_version"].split(".")[0]) >= 4:
        assert "use quorum queues, which are replicated" in answer["msg"]
        return
    found = queues()
    assert {queue["type"] for queue in found.values()} == {"classic"}
    mirrored = eventually(lambda: all(queue.get("policy", "").startswith("sutazai-") for queue in queues().values()))
    assert mirrored, queues()
    again = run("rabbitmq_topology", **topology, mirrored=True)
    assert (again["changed"], again["conflicts"]) == (False, [])
    assert "its type is classic instead of quorum" in run("rabbitmq_topology", **topology)["msg"]


def test_members_are_where_they_are_to_be(topology):
    run("rabbitmq_topology", **topology)
    nodes = [node["name"] for node in api("GET", "nodes")]
    answer = run("rabbitmq_queue_members", check=True, nodes=nodes, group_size=min(3, len(nodes)))
    assert (answer["changed"], answer["refused"]) == (False, [])


def test_queues_with_one_member_grow_and_keep_their_messages(topology):
    """This machine's command line cannot reach the cluster, so every change must use the API."""
    if api("GET", "overview")["rabbitmq_version"].startswith("3."):
        pytest.skip("RabbitMQ 3.10 has no API for members; test_rabbitmq_scaling.py tests its command line")
    nodes, names = sorted(node["name"] for node in api("GET", "nodes")), [f"grows {number}" for number in range(5)]
    arguments = {"x-queue-type": "quorum", "x-quorum-initial-group-size": 1}
    for name in names:
        api("PUT", f"queues/{VHOST}/{quote(name)}", {"durable": True, "arguments": arguments})
        message = {"properties": {}, "routing_key": name, "payload": name, "payload_encoding": "string"}
        assert api("POST", f"exchanges/{VHOST}/amq.default/publish", message)["routed"]
    result = run("rabbitmq_queue_members", nodes=nodes)
    assert not result.get("failed"), result
    for name in names:
        status = api("GET", f"queues/quorum/{VHOST}/{quote(name)}/status")
        assert [member["Membership"] for member in status] == ["voter"] * 3
        request = {"count": 2, "ackmode": "ack_requeue_false", "encoding": "auto"}
        assert [each["payload"] for each in api("POST", f"queues/{VHOST}/{quote(name)}/get", request)] == [name]


def test_the_majority_does_not_leave():
    nodes = [node["name"] for node in api("GET", "nodes")]
    answer = run("rabbitmq_queue_members", check=True, nodes=nodes[:1], leaving_nodes=nodes[1:] or nodes)
    assert answer["failed"]
    assert "1 node would remain" in answer["msg"]


def test_wrong_credentials_are_said():
    answer = run("rabbitmq_objects", password="not the password")
    assert answer["failed"]
    assert "rejected the user" in answer["msg"]


def test_the_cluster_is_described():
    answer = run("rabbitmq_cluster_info", node="rabbit@nowhere", gather=["cluster"])
    assert answer["source"] == "api"
    assert answer["nodes_running"] == answer["members"]
    assert set(answer["versions"]) == set(answer["nodes_running"])
    assert answer["healthy"], answer["problems"]


def test_a_missing_member_is_a_problem():
    answer = run("rabbitmq_cluster_info", node="rabbit@nowhere", gather=["cluster"], nodes=["rabbit@nowhere"])
    assert not answer["healthy"]
    assert any("rabbit@nowhere is not in the cluster" in problem for problem in answer["problems"])


def test_an_api_that_does_not_answer_is_a_problem():
    answer = run("rabbitmq_cluster_info", node="rabbit@nowhere", gather=["cluster"], url="https://127.0.0.1:1")
    assert not answer["healthy"]
    assert "the management API request failed" in answer["problems"][0]
