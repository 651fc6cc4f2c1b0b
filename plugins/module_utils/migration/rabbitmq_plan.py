# Apache License 2.0 (see LICENSE)
"""Compares the snapshots of both brokers: which objects are moved, left behind or blocking, and what each side lacks. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration import rabbitmq_policies as policies
from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry, Status
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_objects import (
    Additions,
    Choices,
    Row,
    Snapshot,
    arguments_of,
    binding_id,
    binding_name,
    is_built_in,
    is_own,
)
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.definitions import some

#: Each Celery worker declares these queues for itself.
CELERY_CONTROL = re.compile(r"\.celery\.pidbox$|^celeryev\.")
#: Arguments that only describe how a broker stores a queue.
STORAGE = re.compile(
    r"^x-(queue-(type|mode|version|master-locator|leader-locator)|ha-policy|quorum-.*|max-in-memory-.*)$"
)
QUORUM_ONLY = {"x-delivery-limit", "x-dead-letter-strategy"}
#: The management API takes these names for parts of the path.
UNADDRESSABLE = (".", "..")
LEAVE = "To exclude the queue, add it to migration_rabbitmq_leave."
LEAVE_NEW = "To keep the queue on the new broker only, add it to migration_rabbitmq_leave_new."
EXHAUSTED = (
    "has a delivery limit and rejects messages when it is full. A shovel retries a rejected message until the delivery limit "
    f"discards it. Set delivery-limit to {policies.NO_DELIVERY_LIMIT} in the queue's policy on the old broker. If the limit is a queue "
    "argument, add x-delivery-limit and the length limit to migration_rabbitmq_without, and delete the queue on the new broker."
)


@dataclass
class Plan:
    #: The objects of the old broker.
    entries: list[Entry] = field(default_factory=list)
    #: The objects that only the new broker has, and other reasons against a rollback.
    back: list[Entry] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    #: The queues that get a shovel, and whether each is durable.
    queues: dict[str, bool] = field(default_factory=dict)
    expiring: set[str] = field(default_factory=set)
    exchanges: set[str] = field(default_factory=set)
    bindings: set[str] = field(default_factory=set)
    to_new: Additions = field(default_factory=Additions)
    to_old: Additions = field(default_factory=Additions)
    policies: dict[str, Row] = field(default_factory=dict)


def is_temporary(queue: Row) -> bool:
    """Whether the queue belongs to its clients' connections. A shovel cannot read it, or would keep it from being deleted."""
    return bool(queue.get("exclusive") or queue.get("auto_delete") or queue["name"].startswith("amq."))


def behaviour(queue: Row, without: frozenset[str]) -> Row:
    """The arguments that decide what happens to a queue's messages."""
    return {key: value for key, value in arguments_of(queue).items() if not STORAGE.search(key) and key not in without}


def exhausts(source: Row, kind: str, target: Row, default: int = -1) -> bool:
    """Whether a shovel would lose messages: it requeues what a full target rejects, and a quorum queue counts that as a delivery."""
    limited = kind == "quorum" and policies.delivery_limit(source, default) < policies.NO_DELIVERY_LIMIT
    return limited and policies.rejects_when_full(target)


def staying(queue: Row) -> str:
    return f"stays on the new broker with {queue.get('messages', 'an unknown number of')} messages."


def exchange_body(exchange: Row) -> Row:
    flags = {name: bool(exchange.get(name)) for name in ("durable", "auto_delete", "internal")}
    return {"type": exchange["type"], **flags, "arguments": arguments_of(exchange)}


def only_on_new(old: Snapshot, new: Snapshot, record: Mapping[str, Any]) -> dict[str, list[str]]:
    """The new platform's own queues, exchanges and policies: those that the new virtual host had before the migration."""
    if "platform_queues" in record or record.get("vhosts"):
        return {
            key: list(record.get(key, [])) for key in ("platform_queues", "platform_exchanges", "platform_policies")
        }
    known = {*old.queues, *record.get("queues", [])}
    return {
        "platform_queues": sorted(
            name for name, each in new.queues.items() if name not in known and not is_temporary(each)
        ),
        "platform_exchanges": sorted(new.exchanges.keys() - old.exchanges.keys() - set(record.get("exchanges", []))),
        "platform_policies": sorted(filter(is_own, new.policies)),
    }


def reachable(side: Snapshot, start: str, key: str | None) -> set[str]:
    """The queues to which the exchange may route a message."""
    if not start:
        return {key} if key else set()
    queues: set[str] = set()
    seen, pending = {start}, [start]
    while pending:
        name = pending.pop()
        exchange = side.exchanges.get(name, {})
        alternate = arguments_of(exchange).get("alternate-exchange") or policies.effective(side, exchange).get(
            "alternate-exchange"
        )
        following = {alternate} if alternate else set()
        for each in side.bindings:
            if each["source"] == name and (exchange.get("type") != "direct" or key in (None, each["routing_key"])):
                (queues if each["destination_type"] == "queue" else following).add(each["destination"])
        pending += following - seen
        seen |= following
    return queues


class Planner:
    """`record` is what the migration has noted on the new broker. `switched` says whether shovels exist."""

    def __init__(
        self, old: Snapshot, new: Snapshot, choices: Choices, record: Mapping[str, Any], switched: bool
    ) -> None:
        self.old, self.new, self.choices, self.record, self.switched = old, new, choices, record, switched
        self.platform = only_on_new(old, new, record)
        self.foreign = policies.foreign(new, {**record, **self.platform})
        self.definitions: dict[str, Row] = {}
        self.found = Plan()

    def plan(self) -> Plan:
        found = self.found
        for name, queue in self.old.queues.items():
            status, reason = self.old_queue(queue)
            self.add(found.entries, "queue", name, status, reason)
            if (
                status == "blocking" and name not in found.queues
            ):  # Publishers on the new broker cannot reach the queue.
                self.add(found.back, "queue", name, status, reason)
            elif status == "left" and name in self.new.queues and not CELERY_CONTROL.search(name):
                self.add(found.back, "queue", name, "left", staying(self.new.queues[name]))
        for name in sorted(self.new.queues.keys() - self.old.queues.keys()):
            self.add(found.back, "queue", name, *self.new_queue(self.new.queues[name]))
        for name in sorted(self.choices.leave - self.old.queues.keys()):
            reason = "is in migration_rabbitmq_leave, but does not exist on the old broker. Correct the list."
            self.add(found.entries, "queue", name, "left" if self.record else "blocking", reason)
        self.exchanges()
        self.bindings()
        self.dead_letters()
        self.policies_and_parameters()
        idle = [
            name
            for name, each in self.old.queues.items()
            if name in found.queues and each.get("messages") and each.get("consumers") == 0
        ]
        if idle:
            found.notes.append(f"These queues have messages but no consumers: {some(idle)}.")
        return found

    def add(self, entries: list[Entry], kind: str, name: str, status: Status, reason: str = "") -> None:
        label = name if kind == "binding" else repr(name)
        subject = f"The {kind} {'of ' if kind == 'binding' else ''}{label} in the virtual host {self.old.vhost!r}"
        entries.append(Entry(kind, f"{label} in {self.old.vhost!r}", status, f"{subject} {reason}" if reason else ""))

    def temporary(self, side: Snapshot, queue: Row) -> tuple[Status, str]:
        sources = sorted(
            {
                each["source"]
                for each in side.bindings
                if (each["destination_type"], each["destination"]) == ("queue", queue["name"])
            }
        )
        bound = f", bound to {some([repr(name) for name in sources])}" if sources else ""
        what = f"is a temporary queue on the {'old' if side is self.old else 'new'} broker{bound}."
        if self.choices.leave_temporary:
            return "left", f"{what} Its clients must change brokers together with the clients that publish to it."
        return "blocking", (
            f"{what} It cannot be shoveled, so RPC replies and broadcasts from the other broker would not reach it. Plan to "
            "move its clients together with the clients that publish to it, then set migration_rabbitmq_leave_temporary to true."
        )

    def old_queue(self, queue: Row) -> tuple[Status, str]:
        name, there, found = queue["name"], self.new.queues.get(queue["name"]), self.found
        if name in self.choices.leave:
            return "left", "is in migration_rabbitmq_leave."
        if CELERY_CONTROL.search(name):
            return "left", "is a control queue that each Celery client declares for itself."
        if is_temporary(queue):
            return self.temporary(self.old, queue)
        if queue["type"] not in ("classic", "quorum"):
            return "blocking", f"is a {queue['type']}. A shovel cannot preserve its offsets. {LEAVE}"
        if name in UNADDRESSABLE:
            return "blocking", f"has a name that the management API cannot address. {LEAVE}"
        arguments = behaviour(queue, self.choices.without)
        wanted = policies.effective(self.old, queue, self.choices.without)
        classic = self.new.default_queue_type == "classic" and queue["type"] == "classic"
        kind = there["type"] if there else "classic" if classic or not queue["durable"] else "quorum"
        if there and kind != "stream" and not is_temporary(there):
            # A rollback empties the queue of the new broker even if the two queues differ.
            found.queues[name] = bool(queue["durable"] and there["durable"])
            if any(
                arguments.get(f"x-{key}") not in (None, arguments_of(there).get(f"x-{key}"))
                for key in policies.DISCARDING
            ):
                reason = f"has limits on the old broker that would discard messages of the new broker. {LEAVE}"
                self.add(found.back, "queue", name, "blocking", reason)
        on_old = policies.with_arguments(policies.effective(self.old, queue), arguments_of(queue))
        on_new = policies.with_arguments(wanted, arguments_of(there) if there else arguments)
        exhausts_on_rollback = exhausts(on_new, kind, on_old)
        if name in found.queues and exhausts_on_rollback:
            self.add(found.back, "queue", name, "blocking", f"{EXHAUSTED} {LEAVE}")
        if exhausts(on_old, queue["type"], on_new, self.old.default_delivery_limit) or exhausts_on_rollback:
            return "blocking", f"{EXHAUSTED} {LEAVE}"
        if problem := self.conflict(queue, there, classic) or self.unsupported(queue, kind, arguments, wanted):
            return "blocking", f"{problem} {LEAVE}"
        if not there:
            found.queues[name] = bool(queue["durable"])
            found.to_new.queues[name] = {"durable": queue["durable"], "arguments": {**arguments, "x-queue-type": kind}}
        if "x-expires" in arguments or "expires" in wanted:
            found.expiring.add(name)
        present = policies.matching(self.foreign, name, kind)
        self.definitions[name] = policies.for_queue(wanted, on_old, kind, present)
        says = f"is a {'' if queue['durable'] else 'non-durable '}{kind} queue on the new broker"
        if present and not self.definitions[name]:
            return "moved", f"{says}, under that broker's policy {present[0]['name']!r}: {present[0]['definition']}."
        limit = policies.delivery_limit(on_new)
        limited = kind == "quorum" and limit < policies.NO_DELIVERY_LIMIT
        return "moved", f"{says}, {f'with a delivery limit of {limit}' if limited else 'without a delivery limit'}."

    def conflict(self, queue: Row, there: Row | None, classic: bool) -> str:
        if not there:
            return ""
        redeclare = "Delete the queue on the new broker, or declare it there with the same settings."
        if there["type"] == "stream" or is_temporary(there) or there["durable"] != queue["durable"]:
            return f"exists on the new broker with another type or durability. {redeclare}"
        if queue["durable"] and there["type"] != "quorum" and not (classic or self.switched):
            return f"exists on the new broker and is not a quorum queue. {redeclare}"
        here, other = (behaviour(each, self.choices.without) for each in (queue, there))
        if here != other:
            return f"has the arguments {here} on the old broker and {other} on the new broker. {redeclare}"
        return ""

    def unsupported(self, queue: Row, kind: str, arguments: Row, wanted: Row) -> str:
        drop = "To drop the setting, add {} to migration_rabbitmq_without, and remove it from the clients that declare the queue."
        if kind == "quorum" and "x-max-priority" in arguments:
            return f"has x-max-priority, which quorum queues do not support. {drop.format('x-max-priority')}"
        if kind == "quorum" and "reject-publish-dlx" in (arguments.get("x-overflow"), wanted.get("overflow")):
            return f"has x-overflow=reject-publish-dlx, which quorum queues do not support. {drop.format('x-overflow')}"
        if not policies.is_known(self.old, queue):
            return "has a policy that the old broker does not report. Enable the statistics of its management plugin."
        settings = policies.with_arguments(wanted, arguments)
        limits = policies.matching(self.new.operator_policies, queue["name"], kind)
        lower = [
            each["name"]
            for each in limits
            if policies.delivery_limit(each["definition"]) < policies.delivery_limit(settings)
        ]
        if names := [*policies.discarding(limits, settings), *lower]:
            return f"would lose messages to the new broker's operator policy {names[0]!r}. Narrow the pattern of that policy."
        return ""

    def new_queue(self, queue: Row) -> tuple[Status, str]:
        name, stays = queue["name"], staying(queue)
        if name in (*self.choices.leave_new, *self.choices.leave, *self.platform["platform_queues"]):
            return "left", stays
        if CELERY_CONTROL.search(name):
            return "left", ""
        if is_temporary(queue):
            private = set(self.platform["platform_exchanges"]) - self.old.exchanges.keys()
            subscribed = any(
                each["destination"] == name and each["source"] not in private for each in self.new.bindings
            )
            return (
                self.temporary(self.new, queue)
                if subscribed or not self.platform["platform_queues"]
                else ("left", stays)
            )
        if (
            name in self.record.get("queues", [])
            and queue.get("messages") == 0
            and not (queue.get("consumers") or self.switched)
        ):
            return "left", "was deleted on the old broker, and is unused on the new broker."
        declare = f"To move its messages, declare the queue on the old broker too. {LEAVE_NEW}"
        if queue["type"] == "stream" or name in UNADDRESSABLE:
            return "blocking", f"exists only on the new broker, and cannot be shoveled. {LEAVE_NEW}"
        arguments = behaviour(queue, frozenset())
        quorum = queue["type"] == "quorum" and (
            bool(QUORUM_ONLY & arguments.keys()) or any(each["type"] == "quorum" for each in self.old.queues.values())
        )
        kind = "quorum" if quorum else "classic"
        own = policies.matching(self.foreign, name, queue["type"])
        other = [
            each
            for side in (self.old.policies, self.old.operator_policies)
            for each in policies.matching(side, name, kind)
        ]
        if names := policies.discarding([*own, *other], {}):
            reason = (
                f"exists only on the new broker, and the policy {names[0]!r} would apply on one broker only. {declare}"
            )
            if policies.discarding(
                other, {}
            ):  # The queue would also stay without the old broker's limits after the migration.
                self.add(self.found.entries, "queue", name, "blocking", reason)
            return "blocking", reason
        if self.platform["platform_queues"] and name not in self.record.get("queues", []):
            return "blocking", f"exists only on the new broker, where it may belong to the new platform. {declare}"
        settings = policies.with_arguments({}, arguments)
        if exhausts(settings, kind, settings, self.old.default_delivery_limit):
            return (
                "blocking",
                f"exists only on the new broker, and a full queue would use up its delivery limit. {LEAVE_NEW}",
            )
        self.found.queues[name] = bool(queue["durable"])
        self.found.to_old.queues[name] = {"durable": queue["durable"], "arguments": {**arguments, "x-queue-type": kind}}
        self.definitions[name] = policies.for_queue({}, settings, queue["type"], own)
        if "x-expires" in arguments:
            self.found.expiring.add(name)
        return "moved", ""

    def exchanges(self) -> None:
        found = self.found
        for name, exchange in self.old.exchanges.items():
            body, there, problem = exchange_body(exchange), self.new.exchanges.get(name), ""
            if name in UNADDRESSABLE or is_own(name):
                problem = "has a name that the management API cannot address or that the migration reserves. Rename the exchange."
            elif body["type"] not in self.new.exchange_types:
                problem = f"has the type {body['type']}, which the new broker does not support. Add the plugin for this type to rabbitmq_plugins."
            elif there and exchange_body(there) != body:
                problem = (
                    f"is {body} on the old broker and {exchange_body(there)} on the new broker. Delete the exchange on the "
                    "new broker, or set migration_rabbitmq_new_vhost to another virtual host."
                )
            else:
                found.exchanges.add(name)
                if not there:
                    found.to_new.exchanges[name] = body
            self.add(found.entries, "exchange", name, "blocking" if problem else "moved", problem)
            if problem and not there:
                self.add(found.back, "exchange", name, "blocking", problem)
        dead = {arguments_of(self.new.queues[name]).get("x-dead-letter-exchange") for name in found.to_old.queues}
        for name in sorted(self.new.exchanges.keys() - self.old.exchanges.keys()):
            body = exchange_body(self.new.exchanges[name])
            # An exchange of the new platform is copied only if a moved queue uses it. Any later exchange may be the application's.
            if name not in dead and not reachable(self.new, name, None) & found.queues.keys():
                unknown = self.platform["platform_queues"] and body["type"] not in self.old.exchange_types
                if unknown or name in self.platform["platform_exchanges"]:
                    continue
            if name in UNADDRESSABLE or is_own(name):
                self.add(found.back, "exchange", name, "blocking", "has a reserved name. Rename the exchange.")
                continue
            if body["type"] not in self.old.exchange_types:
                reason = f"cannot be declared on the old broker. Enable the plugin for the type {body['type']} there, or delete the exchange."
                self.add(found.back, "exchange", name, "blocking", reason)
                continue
            found.exchanges.add(name)
            found.to_old.exchanges[name] = body

    def bindings(self) -> None:
        found = self.found
        for side, other, lacking in ((self.old, self.new, found.to_new), (self.new, self.old, found.to_old)):
            there = {binding_id(each) for each in other.bindings}
            entries = found.entries if side is self.old else found.back
            for each in side.bindings:
                key, name = binding_id(each), binding_name(each)
                exchanges = [each["source"], *([each["destination"]] if each["destination_type"] == "exchange" else [])]
                queues = [each["destination"]] if each["destination_type"] == "queue" else []
                if not found.queues.keys() >= set(queues) or any(
                    not is_built_in(x) and x not in found.exchanges for x in exchanges
                ):
                    if side is self.old:
                        self.add(entries, "binding", name, "left", "has a source or destination that is not moved.")
                    continue
                recreated = lacking.queues.keys() & set(queues) or lacking.exchanges.keys() & set(exchanges)
                if key not in there and key in self.record.get("bindings", []) and not recreated:
                    sides = ("new", "old") if side is self.old else ("old", "new")
                    reason = "was removed on the {} broker only. Remove it on the {} broker too, or add it again."
                    self.add(entries, "binding", name, "blocking", reason.format(*sides))
                    found.bindings.add(key)
                    continue
                found.bindings.add(key)
                if key not in there:
                    lacking.bindings.append(each)
                if side is self.old:
                    self.add(entries, "binding", name, "moved")

    def dead_letters(self) -> None:
        """The new broker discards a dead letter whose destination was left behind."""
        for name in sorted(self.found.queues.keys() & self.old.queues.keys()):
            queue = self.old.queues[name]
            without = self.choices.without
            settings = policies.with_arguments(policies.effective(self.old, queue, without), behaviour(queue, without))
            if "dead-letter-exchange" not in settings:
                continue
            reached = reachable(self.old, settings["dead-letter-exchange"], settings.get("dead-letter-routing-key"))
            if left := sorted((reached & self.choices.leave & self.old.queues.keys()) - self.new.queues.keys()):
                reason = (
                    f"dead-letters to {some([repr(each) for each in left])}, which migration_rabbitmq_leave excludes. The new "
                    "broker would discard these messages. Move both queues or exclude both."
                )
                self.add(self.found.entries, "queue", name, "blocking", reason)

    def policies_and_parameters(self) -> None:
        found, priority = self.found, policies.above(self.foreign)
        exchanges = {
            **self.old.built_in,
            **{name: each for name, each in self.old.exchanges.items() if name in found.exchanges},
        }
        alternates = {
            name: {
                key: value for key, value in policies.effective(self.old, each).items() if key == "alternate-exchange"
            }
            for name, each in exchanges.items()
        }
        found.policies = policies.grouped(self.definitions, "queues", priority) | policies.grouped(
            alternates, "exchanges", priority
        )
        for kind, listed in (("policy", self.old.policies), ("operator policy", self.old.operator_policies)):
            for name, each in listed.items():
                if all(policies.NOT_COPIED.search(key) for key in each["definition"]):
                    self.add(found.entries, kind, name, "left", "only sets mirroring, storage or federation.")
                else:
                    self.add(
                        found.entries,
                        kind,
                        name,
                        "moved",
                        "is applied to the moved queues and exchanges that it covers now.",
                    )
        for each in self.old.parameters:
            kind = f"{each['component']} parameter"
            if each["name"] in self.choices.leave_parameters:
                self.add(found.entries, kind, each["name"], "left", "is in migration_rabbitmq_leave_parameters.")
            elif each["component"] == "vhost-limits":
                self.add(found.entries, kind, each["name"], "left", "limits the old broker's connections or queues.")
            else:
                reason = (
                    "is not copied, because it would run twice. Plan to create it on the new broker yourself, then add its "
                    "name to migration_rabbitmq_leave_parameters."
                )
                self.add(found.entries, kind, each["name"], "blocking", reason)
