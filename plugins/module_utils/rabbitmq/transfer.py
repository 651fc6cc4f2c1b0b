"""Saves a cluster's definitions and messages to files, and loads the messages into another cluster.

RabbitMQ 4.0 can neither open the data of 3.10 nor run on the same host, so a shovel has no broker to connect to.
"""

from __future__ import annotations

import base64
import contextlib
import functools
import json
import secrets
import shutil
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, TextIO

from ..common import durable
from ..migration.rabbitmq_policies import matching
from . import definitions as model
from .api import CommandLine
from .cli_definitions import bring_in, live
from .routes import Queue, Routes

#: The temporary user, and the temporary exchange.
NAME = "sutazai-upgrade"
BATCH = 1000
SETTLE_SECONDS = 60
#: RabbitMQ's disk alarm, and the packages of Debian 13.
RESERVE_BYTES = 5 * 2**30

#: Opens a connection to a virtual host with a password of the temporary user.
Connect = Callable[[str, str], Any]


class TransferError(Exception):
    pass


class RawProperties:
    """Keeps a message's properties encoded, because pika's decoder rounds floats and changes the types of headers."""

    INDEX, NAME = 60, "BasicProperties"

    def __init__(self, encoded: bytes = b"") -> None:
        self.encoded = encoded

    def decode(self, encoded: bytes) -> None:
        self.encoded = bytes(encoded)

    def encode(self) -> list[bytes]:
        return [self.encoded]


@contextlib.contextmanager
def channels(tool: CommandLine, connect: Connect, vhosts: Sequence[str]) -> Iterator[dict[str, Any]]:
    """One channel for each virtual host. Only an impersonator may publish a message that has another user's ID."""
    import pika  # not at the top, because the host may get it after this file was first imported

    password, everything = secrets.token_hex(), dict.fromkeys(("configure", "write", "read"), ".*")
    user = {"name": NAME, "password": password, "tags": ["impersonator"]}
    bring_in(tool, {"users": [user], "permissions": [{"user": NAME, "vhost": each, **everything} for each in vhosts]})
    original, connections = pika.spec.props[RawProperties.INDEX], {}
    pika.spec.props[RawProperties.INDEX] = RawProperties  # type: ignore[assignment]  # pika uses only its members
    try:
        deadline = time.monotonic() + SETTLE_SECONDS
        while missing := [vhost for vhost in vhosts if vhost not in connections]:
            try:
                connections[missing[0]] = connect(missing[0], password)
            except pika.exceptions.AMQPConnectionError:  # the import is asynchronous
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.5)
        yield {vhost: connection.channel() for vhost, connection in connections.items()}
    finally:
        for connection in connections.values():
            with contextlib.suppress(pika.exceptions.AMQPError):
                connection.close()
        pika.spec.props[RawProperties.INDEX] = original
        tool.run("delete_user", NAME)


def queue_rows(tool: CommandLine, vhosts: Sequence[str]) -> dict[Queue, dict[str, Any]]:
    columns = ("name", "type", "messages", "messages_unacknowledged", "policy")
    return {(each, row["name"]): row for each in vhosts for row in tool.read("list_queues", "--vhost", each, *columns)}


def problems(tool: CommandLine) -> list[str]:
    """What RabbitMQ 4.0 would lose."""
    definitions = live(tool)
    found = [
        f"The RabbitMQ policy {policy['name']} in the virtual host {policy['vhost']} mirrors classic queues, which "
        "RabbitMQ 4.0 cannot do. Move its queues to quorum queues, and remove the policy."
        for policy in definitions.get("policies") or []
        if "ha-mode" in policy["definition"]
    ]
    streams = sorted({queue["vhost"] for queue in definitions.get("queues") or [] if queue.get("type") == "stream"})
    return found + [
        f"The RabbitMQ stream {name} in the virtual host {vhost} has messages, which would lose their offsets. Copy "
        "what you need, and delete the stream."
        for (vhost, name), row in queue_rows(tool, streams).items()
        if row["type"] == "stream" and row["messages"]
    ]


def portable(definitions: Mapping[str, Any]) -> dict[str, Any]:
    """Without the temporary user, and with every queue type spelled out, because the new cluster has another default."""

    def with_default(vhost: Mapping[str, Any]) -> dict[str, Any]:
        metadata = vhost.get("metadata") or {}
        default = metadata.get("default_queue_type")
        return {
            **vhost,
            "metadata": {**metadata, "default_queue_type": "classic" if default in (None, "undefined") else default},
        }

    return {
        **definitions,
        "users": [user for user in definitions["users"] if user["name"] != NAME],
        "permissions": [each for each in definitions.get("permissions") or [] if each["user"] != NAME],
        "vhosts": [with_default(vhost) for vhost in definitions["vhosts"]],
        "queues": [
            {**queue, "arguments": {"x-queue-type": queue["type"], **queue["arguments"]}}
            for queue in definitions.get("queues") or []
        ],
    }


def disconnect_clients(tool: CommandLine, nodes: Sequence[str]) -> None:
    for node in nodes:
        tool.run("suspend_listeners", node=node)
    deadline = time.monotonic() + SETTLE_SECONDS
    while users := {row["user"] for row in tool.read("list_connections", "user")} - {NAME}:
        if time.monotonic() > deadline:
            raise TransferError(f"RabbitMQ did not close the connections of {', '.join(sorted(users))}.")
        for user in users:
            tool.run("close_all_user_connections", user, "The cluster is being upgraded.")


@contextlib.contextmanager
def requeued() -> Iterator[list[tuple[Any, int]]]:
    """Collects each batch's channel and last delivery tag. If a channel just closed, a quorum queue would mix up the batches."""
    import pika

    batches: list[tuple[Any, int]] = []
    try:
        yield batches
    finally:
        with contextlib.suppress(pika.exceptions.AMQPError):
            for channel, tag in batches:
                channel.basic_nack(tag, multiple=True)


def copy_ready(channel: Any, queue: Queue, file: TextIO, batches: list[tuple[Any, int]]) -> int:
    """Copies one batch without acknowledging it, so the old cluster keeps every message. Returns the number of messages."""
    wanted, count = min(BATCH, channel.queue_declare(queue[1], passive=True).method.message_count), 0
    if not wanted:
        return 0
    channel.basic_qos(prefetch_count=wanted)
    batch = len(batches)
    for method, properties, body in channel.consume(queue[1], inactivity_timeout=5):
        if method is None:  # the others have expired
            break
        batches[batch:] = [(channel, method.delivery_tag)]
        key = method.routing_key  # bytes unless it is valid UTF-8
        parts = (key.encode() if isinstance(key, str) else key, properties.encoded, body)
        file.write(json.dumps([*queue, method.exchange, *(base64.b64encode(part).decode() for part in parts)]) + "\n")
        if (count := count + 1) == wanted:
            break
    channel.cancel()
    return count


def copy_all(
    tool: CommandLine, opened: Mapping[str, Any], queues: Sequence[Queue], copy: Callable[[Any, Queue], int]
) -> int:
    """Repeats until RabbitMQ's counts match, because an expired message can move to a queue that was copied before."""
    saved: Counter[Queue] = Counter()
    deadline = time.monotonic() + SETTLE_SECONDS
    while True:
        rows, before = queue_rows(tool, list(opened)), saved.total()
        for queue in queues:
            while count := copy(opened[queue[0]], queue):
                saved[queue] += count
        differing = [
            f"{name} in {vhost}"
            for vhost, name in queues
            if any(rows[vhost, name][each] != saved[vhost, name] for each in ("messages", "messages_unacknowledged"))
        ]
        if saved.total() > before:
            deadline = time.monotonic() + SETTLE_SECONDS
        elif not differing:
            return saved.total()
        elif time.monotonic() > deadline:
            raise TransferError(
                f"These queues have messages that cannot be read: {model.some(differing)}. Stop their shovels and "
                "federation links, and check that their dead letters can be delivered."
            )


def check_limits(tool: CommandLine, definitions: Mapping[str, Any], file: Path, max_message_bytes: int) -> None:
    """A queue's limit does not count unacknowledged messages, so the saved ones may not fit into the new queue."""
    sizes: dict[Queue, Counter[str]] = {}
    with file.open(encoding="ascii") as lines:
        for vhost, name, *_others, body in map(json.loads, lines):
            if (size := len(base64.b64decode(body))) > max_message_bytes:
                raise TransferError(
                    f"The queue {name} in {vhost} has a message of {size} bytes, which RabbitMQ 4.0 would reject. Raise "
                    "max_message_size in rabbitmq_extra_settings."
                )
            sizes.setdefault((vhost, name), Counter()).update({"max-length": 1, "max-length-bytes": size})
    policies = {(each["vhost"], each["name"]): each["definition"] for each in definitions.get("policies") or []}
    arguments = {(queue["vhost"], queue["name"]): queue["arguments"] for queue in definitions["queues"]}
    for (vhost, name), row in queue_rows(tool, sorted({vhost for vhost, _name in sizes})).items():
        operator_policies = {
            each["name"]: each["value"]
            for each in definitions.get("parameters") or []
            if (each["component"], each["vhost"]) == ("operator_policy", vhost)
        }
        applied = [each["definition"] for each in matching(operator_policies, name, row["type"])]
        applied.append(policies.get((vhost, row["policy"] or ""), {}))
        for limit, used in sizes.get((vhost, name), Counter()).items():
            if used > min(arguments[vhost, name].get(f"x-{limit}", used), *(each.get(limit, used) for each in applied)):
                raise TransferError(f"The queue {name} in {vhost} exceeds its {limit}. Let its consumers catch up.")
    if shutil.disk_usage(file).free < (needed := file.stat().st_size + RESERVE_BYTES):
        raise TransferError(
            f"The new queues need {needed >> 20} MiB of free disk space. Free space, or drain the queues."
        )


def save(tool: CommandLine, connect: Connect, nodes: Sequence[str], directory: Path, max_message_bytes: int) -> int:
    """Returns the number of messages. After a success, the nodes accept no clients until they restart."""
    try:
        with channels(tool, connect, [vhost["name"] for vhost in live(tool)["vhosts"]]) as opened:
            disconnect_clients(tool, nodes)
            definitions = portable(live(tool))
            queues = [
                (queue["vhost"], queue["name"])
                for queue in model.lasting(definitions, definitions)["queues"]
                if queue["type"] != "stream" and not queue["name"].startswith("amq.")
            ]
            (directory / "loaded").unlink(missing_ok=True)
            with (directory / "messages.partial").open("w", encoding="ascii") as file, requeued() as batches:
                count = copy_all(tool, opened, queues, functools.partial(copy_ready, file=file, batches=batches))
        check_limits(tool, definitions, directory / "messages.partial", max_message_bytes)
        durable.write(directory / "definitions.json", json.dumps(definitions), 0o600)
        durable.replace(directory / "messages.partial", directory / "messages.jsonl")
    except BaseException:
        (directory / "messages.partial").unlink(missing_ok=True)
        for node in nodes:
            tool.run("resume_listeners", node=node)
        raise
    return count


def is_loaded(directory: Path) -> bool:
    return (directory / "loaded").exists() and (directory / "loaded").read_text("ascii") == "all"


def load(tool: CommandLine, connect: Connect, directory: Path) -> int:
    """Publishes each message to its queue alone, and returns their number. An interrupted load can repeat one message."""
    import pika

    progress, definitions, count = directory / "loaded", live(tool), 0
    done = int(progress.read_text("ascii") or 0) if progress.exists() else 0
    routes, bound = Routes(definitions), None
    with (
        channels(tool, connect, [vhost["name"] for vhost in definitions["vhosts"]]) as opened,
        (directory / "messages.jsonl").open(encoding="ascii") as file,
        progress.open("r+" if progress.exists() else "w", encoding="ascii") as position,
    ):
        for channel in opened.values():
            channel.confirm_delivery()
        for count, line in enumerate(file, 1):
            if count <= done:
                continue
            vhost, name, exchange, *parts = json.loads(line)
            (key, properties, body), channel = map(base64.b64decode, parts), opened[vhost]
            route = routes.choose((vhost, name), exchange, text := key.decode(errors="replace"))
            if (
                route and b"\x02CC" not in properties
            ):  # the header CC adds routing keys, which a fanout exchange ignores
                exchange, key = route[0], key if route[1] == text else route[1].encode()
            else:
                exchange = NAME
                if bound != (vhost, name):
                    channel.exchange_delete(NAME)
                    channel.exchange_declare(NAME, "fanout")
                    channel.queue_bind(name, NAME)
                    bound = (vhost, name)
            try:
                channel.basic_publish(exchange, key, body, RawProperties(properties), mandatory=True)
            except (pika.exceptions.NackError, pika.exceptions.UnroutableError) as error:
                raise TransferError(
                    f"The queue {name} in {vhost} rejected a saved message. Check its length limit and its replicas."
                ) from error
            position.seek(0)
            position.write(str(count))
            position.flush()
        for channel in opened.values():
            channel.exchange_delete(NAME)
    durable.write(progress, "all")
    return count
