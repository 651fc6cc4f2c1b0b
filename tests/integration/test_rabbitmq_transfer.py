"""Saves the messages of one real broker and loads them into another. The suite debian does this from RabbitMQ 3.10 to 4.0."""

from __future__ import annotations

import json
import struct
from decimal import Decimal

import pika
import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq import cli_definitions, definitions, transfer

from tests.integration.migration_brokers import Side, started
from tests.integration.rabbitmq_servers import ADMINISTRATOR, unavailable
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(bool(unavailable()), reason=unavailable())
QUORUM = {"x-queue-type": "quorum"}
#: Properties with one header, the double 1.5, which pika decodes as 1.
DOUBLE = struct.pack(">HI", 0x2000, 11) + b"\x01dd" + struct.pack(">d", 1.5)


class Tool:
    def __init__(self, node):
        self.node = node

    def run(self, *arguments, **_options):
        return self.node.ctl(*arguments)

    def read(self, *arguments):
        return json.loads(self.run(*arguments, "--formatter", "json"))

    def connect(self, vhost, password):
        return Side(self.node, vhost).connect(transfer.NAME, password)


@pytest.fixture(scope="module")
def nodes():
    with started() as found:
        yield found


def test_mirrored_queues_and_streams_with_messages_are_named(nodes):
    side = Side(nodes[0], "blocked")
    side.create()
    side.policy("mirror", "^old", {"ha-mode": "all"})
    side.channel.queue_declare("events", durable=True, arguments={"x-queue-type": "stream"})
    side.publish("", "events")
    eventually(lambda: len(transfer.problems(Tool(nodes[0]))) == 2, 60)
    side.connection.close()
    side.http("DELETE", "vhosts", "~")


def fill(side):
    side.create()
    queues = {"long": {**QUORUM, "x-single-active-consumer": True}, "left": QUORUM, "right": {"x-max-priority": 5}}
    side.channel.exchange_declare("events", "topic", durable=True)
    for name, arguments in queues.items():
        side.channel.queue_declare(name, durable=True, arguments=arguments)
        side.channel.queue_bind(name, "events", f"#.{name}.#")
    side.publish("events", "a.long", 25)
    side.publish("events", "left.right", user_id=ADMINISTRATOR, headers={"price": Decimal("1.25")})
    side.publish("", "left", headers={"CC": ["right"]})
    side.channel.basic_publish("", "right", b"\xff" * 300_000, transfer.RawProperties(DOUBLE))
    side.channel.basic_get("left")  # a consumer that is still at work


def test_every_message_returns_once_to_its_own_queue(nodes, tmp_path, monkeypatch):
    monkeypatch.setattr(transfer, "BATCH", 10)
    (old, new), (before, after) = map(Tool, nodes), (Side(node, "shop/é") for node in nodes)
    fill(before)
    with pytest.raises(transfer.TransferError, match="right in shop/é has a message of 300000 bytes"):
        transfer.save(old, old.connect, [old.node.name], tmp_path, 1000)
    before.policy("waits", "^long$", {"overflow": "reject-publish"})
    for kind in ("policies", "operator-policies"):
        overflow = {"overflow": "reject-publish"} if kind == "policies" else {}
        before.policy("short", "^long$", {"max-length": 24, **overflow}, priority=1, kind=kind)
        with pytest.raises(transfer.TransferError, match="long in shop/é exceeds its max-length"):
            transfer.save(old, old.connect, [old.node.name], tmp_path, 2**24)
        before.http("DELETE", kind, "~", "short")  # a failed save leaves the broker open

    assert transfer.save(old, old.connect, [old.node.name], tmp_path, 2**24) == 30
    with pytest.raises(pika.exceptions.AMQPConnectionError):
        before.connect()
    eventually(lambda: sum(row["messages"] for row in transfer.queue_rows(old, [before.vhost]).values()) == 30, 60)
    saved = cli_definitions.read(str(tmp_path / "definitions.json"))
    cli_definitions.bring_in(new, definitions.importable(saved, cli_definitions.live(new)))

    after.policy("full", "^right$", {"max-length": 1, "overflow": "reject-publish"})
    with pytest.raises(transfer.TransferError, match="right in shop/é rejected"):
        transfer.load(new, new.connect, tmp_path)
    after.http("DELETE", "policies", "~", "full")
    assert transfer.load(new, new.connect, tmp_path) == 30 and transfer.is_loaded(tmp_path)

    long, left = after.channel.consume("long"), after.take("left")
    messages = [next(long) for _ in range(25)]
    assert [(each.exchange, each.routing_key, int(body)) for each, _, body in messages] == [
        ("events", "a.long", number) for number in range(25)
    ]
    assert [each.routing_key for each, _, _ in left] == ["left.right", "left"]
    assert (left[0][1].user_id, left[0][1].headers["price"]) == (ADMINISTRATOR, Decimal("1.25"))
    monkeypatch.setitem(pika.spec.props, 60, transfer.RawProperties)
    right = after.take("right")
    assert len(right) == 3 and (right[2][1].encoded, right[2][2]) == (DOUBLE, b"\xff" * 300_000)
    assert after.count("long") == 0
    assert transfer.NAME not in after.names("users") | after.names("exchanges", "~") | {
        each["name"] for each in saved["users"]
    }
