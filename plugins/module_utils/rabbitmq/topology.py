# Apache License 2.0 (see LICENSE)
"""Exchanges, queues and bindings: what is declared, what differs, and which requests declare it. Pure functions."""

from __future__ import annotations

import re
from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import path
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.objects import Change, plan_policies

HASH = "x-consistent-hash"
LENGTH_LIMITS = ("x-max-length", "x-max-length-bytes")
PRIORITY_ARGUMENT, SINGLE_CONSUMER, QUEUE_TYPE = "x-max-priority", "x-single-active-consumer", "x-queue-type"
# The policies that are made here. Below those that people make, whose priority is 0 unless they say otherwise.
POLICIES = ("sutazai-quorum-queues", "sutazai-classic-queues", "sutazai-dead-letters", "sutazai-declared-queues")
POLICY_PRIORITY = -10
# Looking at a dead letter and putting it back counts as a delivery; it must not be what throws it away.
DEAD_LETTER_DELIVERY_LIMIT = 2_000_000_000
BACKLOG_QUEUES = 2
MOST_SHOWN = 10

Name = tuple[str, str]


@dataclass(frozen=True)
class Exchange:
    vhost: str
    name: str
    type: str = "topic"
    arguments: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Queue:
    vhost: str
    name: str
    type: str = "quorum"
    arguments: dict[str, Any] = field(default_factory=dict)
    priority: int | None = None


@dataclass(frozen=True)
class Binding:
    vhost: str
    source: str
    destination: str
    routing_key: str = ""
    arguments: dict[str, Any] = field(default_factory=dict)

    def says(self) -> str:
        return f"{self.source} to {self.destination} with the routing key {self.routing_key or 'empty'}"


@dataclass
class Topology:
    """What is declared. The order of the bindings is the order in which they are made."""

    exchanges: dict[Name, Exchange] = field(default_factory=dict)
    queues: dict[Name, Queue] = field(default_factory=dict)
    bindings: list[Binding] = field(default_factory=list)
    absent_exchanges: list[Name] = field(default_factory=list)
    absent_queues: list[Name] = field(default_factory=list)
    policies: list[dict[str, Any]] = field(default_factory=list)
    backlogs: set[Name] = field(default_factory=set)

    def is_hashed(self, binding: Binding) -> bool:
        exchange = self.exchanges.get((binding.vhost, binding.source))
        return exchange is not None and exchange.type == HASH


@dataclass
class Plan:
    """The requests to make; why nothing is requested at all; what is there without being declared.

    Of the requests, `refinements` are those without which everything works as it did with an earlier release of this collection.
    `after_emptiness` says whether one of them is right only while some queues are empty, and `put_back` undoes what is unbound.
    """

    changes: list[Change] = field(default_factory=list)
    refinements: list[str] = field(default_factory=list)
    put_back: list[Change] = field(default_factory=list)
    after_emptiness: bool = False
    conflicts: list[str] = field(default_factory=list)
    undeclared: list[str] = field(default_factory=list)


class CannotDeclare(Exception):
    """The declaration contradicts itself."""


# What is declared --------------------------------------------------------------------------------


def version_of(text: str) -> tuple[int, ...]:
    return tuple(int(number) for number in re.findall(r"\d+", text)[:3])


def partition_names(entry: dict[str, Any]) -> list[str]:
    """The queues of a partitioned exchange, in the order of their numbers."""
    pattern = entry.get("routing_key_pattern") or f"{entry['name']}.{{partition}}"
    if "{partition}" not in pattern:
        raise CannotDeclare(
            f"the routing_key_pattern {pattern!r} of the partitioned exchange {entry['name']} lacks "
            f"{{partition}}, so all its queues would have the same name. Add {{partition}} to the pattern"
        )
    return [pattern.replace("{partition}", str(number)) for number in range(entry["partitions"])]


def backlog_names(entry: dict[str, Any]) -> list[str]:
    """The queues to which workers move a tenant's backlog. Workers publish to them through the entry's `exchange`."""
    count = entry.get("backlog_queues", BACKLOG_QUEUES)
    if count is None or count < 0:
        raise CannotDeclare(
            f"backlog_queues of the partitioned exchange {entry['name']} is {count}. Set it to 0 or more"
        )
    partitions = partition_names(entry) if entry.get("exchange") else []
    return [f"{queue}.backlog.{number}" for queue in partitions for number in range(count)]


def ring_keys(partitions: int) -> list[str]:
    """The routing key of each partition's binding. Its value is the weight, which is 1: one place on the ring for each.

    The ring has the order in which the queues were bound. When all nodes have been down, RabbitMQ makes it anew, in the order of the routing
    keys and then of the queues' names, where 10 comes before 2. Zeros before the 1 keep the numbers in their order.
    """
    longest = len(str(partitions - 1))
    return ["1".zfill(1 + longest - len(str(number))) for number in range(partitions)]


def declared(wanted: dict[str, Any], version: tuple[int, ...]) -> Topology:
    """The module's options as objects. Raises CannotDeclare when they contradict each other."""
    topology, problems = Topology(), []
    default_type = "classic" if wanted["mirrored"] else "quorum"
    if wanted["mirrored"] and version >= (4,):
        raise CannotDeclare(
            f"rabbitmq_mirrored_queues is true, but RabbitMQ {'.'.join(map(str, version))} has no mirrored "
            "classic queues: they were removed in 4.0. Set rabbitmq_mirrored_queues to false to use quorum "
            "queues, which are replicated"
        )
    highest = max((queue["priority"] or 0 for queue in wanted["queues"]), default=0)

    def add_queue(queue: Queue) -> None:
        if (queue.vhost, queue.name) in topology.queues:
            problems.append(f"the queue {queue.name} in vhost {queue.vhost} is declared twice")
        topology.queues[queue.vhost, queue.name] = queue

    def add_exchange(exchange: Exchange) -> None:
        if (exchange.vhost, exchange.name) in topology.exchanges:
            problems.append(f"the exchange {exchange.name} in vhost {exchange.vhost} is declared twice")
        topology.exchanges[exchange.vhost, exchange.name] = exchange

    for entry in wanted["exchanges"]:
        if entry["state"] == "absent":
            topology.absent_exchanges.append((entry["vhost"], entry["name"]))
        else:
            add_exchange(Exchange(entry["vhost"], entry["name"], entry["type"], entry["arguments"] or {}))
    for entry in wanted["queues"]:
        if entry["state"] == "absent":
            topology.absent_queues.append((entry["vhost"], entry["name"]))
            continue
        kind = entry["type"] or default_type
        arguments = dict(entry["arguments"] or {})
        if entry["single_active_consumer"]:
            arguments[SINGLE_CONSUMER] = True
        if kind == "classic" and highest:
            arguments.setdefault(PRIORITY_ARGUMENT, highest)
        add_queue(Queue(entry["vhost"], entry["name"], kind, arguments, entry["priority"]))
        topology.bindings += [
            Binding(
                entry["vhost"],
                binding["exchange"],
                entry["name"],
                binding["routing_key"] or "",
                binding["arguments"] or {},
            )
            for binding in entry["bindings"]
        ]
    for entry in wanted["partitions"]:
        vhost, name = entry["vhost"], entry["name"]
        add_exchange(Exchange(vhost, name, HASH, {"hash-header": entry["partition_by"]}))
        for queue, key in zip(partition_names(entry), ring_keys(entry["partitions"]), strict=True):
            add_queue(Queue(vhost, queue, default_type, {SINGLE_CONSUMER: True}))
            topology.bindings.append(Binding(vhost, name, queue, key))
            if entry["exchange"]:
                topology.bindings.append(Binding(vhost, entry["exchange"], queue, queue))
        for queue in backlog_names(entry):
            add_queue(Queue(vhost, queue, default_type, {SINGLE_CONSUMER: True}))
            topology.bindings.append(Binding(vhost, entry["exchange"], queue, queue))
            topology.backlogs.add((vhost, queue))
    if wanted["dead_letters"]:
        for vhost in dict.fromkeys([*wanted["vhosts"], *(vhost for vhost, _queue in topology.queues)]):
            add_exchange(Exchange(vhost, wanted["dead_letters"], "fanout"))
            add_queue(Queue(vhost, wanted["dead_letters"], default_type))
            topology.bindings.append(Binding(vhost, wanted["dead_letters"], wanted["dead_letters"]))
    problems += [
        f"the queue {binding.destination} in vhost {binding.vhost} is bound to the exchange {binding.source}, "
        "which isn't declared"
        for binding in topology.bindings
        if (binding.vhost, binding.source) not in topology.exchanges and not binding.source.startswith("amq.")
    ]
    problems += [
        f"{'/'.join(name)} is declared both present and absent"
        for name in (
            *(name for name in topology.absent_queues if name in topology.queues),
            *(name for name in topology.absent_exchanges if name in topology.exchanges),
        )
    ]
    if problems:
        raise CannotDeclare(f"rabbitmq_topology is invalid: {'; '.join(problems)}")
    topology.policies = policies(topology, wanted, version)
    return topology


def policies(topology: Topology, wanted: dict[str, Any], version: tuple[int, ...]) -> list[dict[str, Any]]:
    """Dead-letter exchange, delivery limit and mirroring: by policy, so that they can be changed, and that clients that declare
    their queues themselves, as Celery does, needn't repeat them.

    Only one policy applies to a queue. Which queues one is for can be said by type from 3.12 on; before, by name.
    """
    letters, by_type = wanted["dead_letters"], version >= (3, 12)
    made = []

    def policy(
        name: str, vhost: str, apply_to: str, pattern: str, definition: dict[str, Any], priority: int = POLICY_PRIORITY
    ) -> None:
        made.append(
            {
                "name": name,
                "vhost": vhost,
                "pattern": pattern,
                "apply_to": apply_to if by_type else "queues",
                "priority": priority,
                "definition": definition,
                "state": "present",
            }
        )

    for vhost in dict.fromkeys([*wanted["vhosts"], *(vhost for vhost, _queue in topology.queues)]):
        names: dict[str, list[str]] = defaultdict(list)
        for queue in topology.queues.values():
            if queue.vhost == vhost and queue.name != letters:
                names[queue.type].append(queue.name)
        dead_letters = {"dead-letter-exchange": letters} if letters else {}
        mirroring = (
            {"ha-mode": "exactly", "ha-params": wanted["group_size"], "ha-sync-mode": "automatic"}
            if wanted["mirrored"]
            else {}
        )
        if by_type or names["quorum"]:
            all_but = f"^(?!{re.escape(letters)}$)" if letters else ".*"
            pattern = all_but if by_type else exactly(names["quorum"])
            policy(
                POLICIES[0],
                vhost,
                "quorum_queues",
                pattern,
                {"delivery-limit": wanted["delivery_limit"], **dead_letters},
            )
        kept = [name for name in names["quorum"] if refuses_when_full(topology.queues[vhost, name])]
        if kept and letters:
            # A dead letter stays in its queue until the other has it. That wants a queue that refuses what is too much, so those whose
            # oldest messages make way for new ones aren't among these; what others declare may be such a queue.
            certainly = {"dead-letter-strategy": "at-least-once", "overflow": "reject-publish"}
            policy(
                POLICIES[3],
                vhost,
                "quorum_queues",
                exactly(kept),
                {"delivery-limit": wanted["delivery_limit"], **dead_letters, **certainly},
                POLICY_PRIORITY + 1,
            )
        if names["classic"] and (dead_letters or mirroring):
            policy(POLICIES[1], vhost, "classic_queues", exactly(names["classic"]), {**dead_letters, **mirroring})
        if letters and wanted["mirrored"]:
            policy(POLICIES[2], vhost, "classic_queues", exactly([letters]), {**mirroring, **retention(wanted)})
        elif letters:
            limit = {"delivery-limit": max(DEAD_LETTER_DELIVERY_LIMIT, wanted["delivery_limit"])}
            policy(POLICIES[2], vhost, "quorum_queues", exactly([letters]), {**limit, **retention(wanted)})
    return made


def retention(wanted: dict[str, Any]) -> dict[str, Any]:
    """The policy keys that bound a dead-letter queue.

    The queue must drop its oldest messages. If it rejected new ones, at-least-once dead-lettering would keep them in their source queues.
    """
    limits = {
        "max-length": wanted["dead_letters_max_messages"],
        "max-length-bytes": wanted["dead_letters_max_bytes"],
        "message-ttl": wanted["dead_letters_expiry_seconds"] * 1000,
    }
    chosen = {key: value for key, value in limits.items() if value}
    return {**chosen, "overflow": "drop-head"} if chosen else {}


def refuses_when_full(queue: Queue) -> bool:
    """Or is never full."""
    overflow = queue.arguments.get("x-overflow")
    return overflow == "reject-publish" or (
        overflow is None and not any(queue.arguments.get(limit) is not None for limit in LENGTH_LIMITS)
    )


def exactly(names: list[str]) -> str:
    """A regular expression that matches these names and no others."""
    return f"^({'|'.join(re.escape(name) for name in sorted(names))})$"


def message_priority(queue: Queue, version: tuple[int, ...]) -> dict[str, Any]:
    """What a queue's priority means to the version that there is: the priority that its messages are to be published with.

    A broker has no priorities between queues: whoever consumes decides that. Within a queue it depends on the type.
    """
    if queue.type == "classic" and queue.arguments.get(PRIORITY_ARGUMENT):
        levels = queue.arguments[PRIORITY_ARGUMENT] + 1
    elif queue.type == "quorum" and version >= (4, 3):
        levels = 32
    elif queue.type == "quorum" and version >= (4,):
        levels = 2  # up to 4, and above
    else:
        levels = 1
    return {"priority": queue.priority, "levels": levels, "publish_with": queue.priority if levels > 1 else None}


# What differs ------------------------------------------------------------------------------------


def plan(live: dict[str, list[dict[str, Any]]], topology: Topology, ignore: list[str]) -> Plan:
    """The requests that declare what is missing, in an order in which each can succeed."""
    found = Plan()
    exchanges = {(each["vhost"], each["name"]): each for each in live["exchanges"]}
    queues = {(each["vhost"], each["name"]): each for each in live["queues"]}
    found.conflicts += exchange_conflicts(exchanges, topology)
    found.conflicts += queue_conflicts(queues, topology)
    found.conflicts += shadowed(queues, live["policies"], topology)
    missing = [binding for binding in topology.bindings if not any(same(each, binding) for each in live["bindings"])]
    found.conflicts += hash_conflicts(live["bindings"], queues, topology)
    found.changes += [
        Change(
            f"create the {each.type} exchange {each.name} in vhost {each.vhost}",
            "PUT",
            path("exchanges", *name),
            {
                "type": each.type,
                "durable": True,
                "auto_delete": False,
                "internal": False,
                "arguments": each.arguments,
            },
        )
        for name, each in topology.exchanges.items()
        if name not in exchanges
    ]
    found.changes += [create(each) for name, each in topology.queues.items() if name not in queues]
    found.changes += [bind(binding) for binding in missing]
    on_rings = {(each["vhost"], each["source"], each["destination"]) for each in live["bindings"]}
    hashed = [binding for binding in missing if topology.is_hashed(binding)]
    placed = [each for each in hashed if (each.vhost, each.source, each.destination) in on_rings]
    found.after_emptiness = any(
        binding not in placed and any((binding.vhost, binding.source) == ring[:2] for ring in on_rings)
        for binding in hashed
    )
    # After the exchange that they name: what is dead-lettered to nowhere is lost.
    found.changes += plan_policies(live["policies"], topology.policies)
    optional = [
        *map(bind, placed),
        *(create(topology.queues[name]) for name in sorted(topology.backlogs) if name not in queues),
        *(bind(each) for each in missing if (each.vhost, each.destination) in topology.backlogs),
        *plan_policies(live["policies"], refining_policies(live["policies"], topology)),
    ]
    found.refinements = [change.says for change in optional]
    removals, refused = plan_removals(live, exchanges, queues, topology)
    found.changes += removals
    found.conflicts += refused
    found.after_emptiness |= any(map(removes_queue, removals))
    found.put_back = [
        bind(
            Binding(
                each["vhost"], each["source"], each["destination"], each["routing_key"], each.get("arguments") or {}
            )
        )
        for each in live["bindings"]
        if each["source"] and each["destination_type"] == "queue" and unbind(each) in removals
    ]
    found.undeclared = undeclared(live, topology, ignore)
    return found


def refining_policies(live: list[dict[str, Any]], topology: Topology) -> list[dict[str, Any]]:
    """The policies whose present state, as an earlier release left it, works too."""
    definitions = {(policy["vhost"], policy["name"]): policy["definition"] for policy in live}

    def refines(policy: dict[str, Any]) -> bool:
        vhost, name = policy["vhost"], policy["name"]
        if name == POLICIES[3]:
            return (vhost, POLICIES[0]) in definitions
        if name == POLICIES[2]:
            return (vhost, name) in definitions
        # A pattern that lists queues by name grows with the backlog queues.
        return bool(topology.backlogs) and definitions.get((vhost, name)) == policy["definition"]

    return list(filter(refines, topology.policies))


def create(queue: Queue) -> Change:
    return Change(
        f"create the {queue.type} queue {queue.name} in vhost {queue.vhost}",
        "PUT",
        path("queues", queue.vhost, queue.name),
        {"durable": True, "auto_delete": False, "arguments": {QUEUE_TYPE: queue.type, **queue.arguments}},
    )


def removes_queue(change: Change) -> bool:
    return change.method == "DELETE" and change.path.startswith("/api/queues/")


def bind(binding: Binding) -> Change:
    return Change(
        f"bind {binding.says()} in vhost {binding.vhost}",
        "POST",
        path("bindings", binding.vhost, "e", binding.source, "q", binding.destination),
        {"routing_key": binding.routing_key, "arguments": binding.arguments},
    )


def same(live: dict[str, Any], binding: Binding) -> bool:
    return (
        live["destination_type"] == "queue"
        and (live["vhost"], live["source"], live["destination"])
        == (
            binding.vhost,
            binding.source,
            binding.destination,
        )
        and live["routing_key"] == binding.routing_key
        and (live.get("arguments") or {}) == binding.arguments
    )


def queue_type(queue: dict[str, Any]) -> str:
    return queue.get("type") or (queue.get("arguments") or {}).get(QUEUE_TYPE) or "classic"


def arguments_of(queue: dict[str, Any]) -> dict[str, Any]:
    """A queue's arguments without its type, which is compared by itself."""
    return {key: value for key, value in (queue.get("arguments") or {}).items() if key != QUEUE_TYPE}


def differing(live: dict[str, Any], wanted: dict[str, Any]) -> list[str]:
    return [
        f"{key} is {live.get(key, 'not set')} instead of {wanted.get(key, 'not set')}"
        for key in sorted({*live, *wanted})
        if live.get(key) != wanted.get(key)
    ]


def queue_conflicts(live: dict[Name, dict[str, Any]], topology: Topology) -> list[str]:
    conflicts = []
    for name, queue in topology.queues.items():
        there = live.get(name)
        if there is None:
            continue
        differences = []
        if queue_type(there) != queue.type:
            differences.append(f"its type is {queue_type(there)} instead of {queue.type}")
        differences += differing(arguments_of(there), queue.arguments)
        differences += [
            f"it is {word}"
            for word, is_so in (
                ("transient", not there.get("durable", True)),
                ("auto-delete", there.get("auto_delete")),
                ("exclusive", there.get("exclusive")),
            )
            if is_so
        ]
        if differences:
            conflicts.append(
                f"the queue {queue.name} in vhost {queue.vhost} exists, but {', '.join(differences)}. RabbitMQ cannot "
                f"change an existing queue. The queue holds {_messages(there)}. To migrate, declare a queue with a "
                "new name and the same bindings in rabbitmq_topology. Next, move the messages with a shovel (plugin "
                "rabbitmq_shovel, `rabbitmqctl set_parameter shovel` with src-delete-after=queue-length). Then "
                "switch the consumers to the new queue. To keep the queue's name instead, stop the publishers and "
                "drain the queue. Then delete it with state: absent, and declare it again"
            )
    return conflicts


def exchange_conflicts(live: dict[Name, dict[str, Any]], topology: Topology) -> list[str]:
    conflicts = []
    for name, exchange in topology.exchanges.items():
        there = live.get(name)
        if there is None:
            continue
        differences = []
        if there["type"] != exchange.type:
            differences.append(f"its type is {there['type']} instead of {exchange.type}")
        differences += differing(there.get("arguments") or {}, exchange.arguments)
        differences += [
            f"it is {word}"
            for word, is_so in (
                ("transient", not there.get("durable", True)),
                ("auto-delete", there.get("auto_delete")),
                ("internal", there.get("internal")),
            )
            if is_so
        ]
        if differences:
            conflicts.append(
                f"the exchange {exchange.name} in vhost {exchange.vhost} exists, but {', '.join(differences)}. "
                "RabbitMQ cannot change an existing exchange. To migrate, declare an exchange with a new name in "
                "rabbitmq_topology. Bind the queues to both exchanges, then switch the publishers to the new "
                "exchange. Finally, delete the old exchange with state: absent. Queued messages are not affected"
            )
    return conflicts


def weight(routing_key: str) -> int | str:
    """Of a hash exchange's binding. What is no number is refused by RabbitMQ."""
    return int(routing_key) if routing_key.isdecimal() else routing_key


def hash_conflicts(
    live: list[dict[str, Any]],
    queues: dict[Name, dict[str, Any]],
    topology: Topology,
) -> list[str]:
    """A key's queue, and so the order of its messages, holds only while a hash exchange's bindings stay as they are."""
    conflicts = []
    for (vhost, name), exchange in topology.exchanges.items():
        if exchange.type != HASH:
            continue
        wanted = [binding for binding in topology.bindings if (binding.vhost, binding.source) == (vhost, name)]
        bound = [each for each in live if (each["vhost"], each["source"]) == (vhost, name)]
        weights = {binding.destination: weight(binding.routing_key) for binding in wanted}
        # A second binding of a queue with the same weight changes nothing (ring_keys).
        strange = [each for each in bound if weights.get(each["destination"]) != weight(each["routing_key"])]
        if strange:
            shown = ", ".join(f"{each['destination']} (weight {each['routing_key']})" for each in strange[:MOST_SHOWN])
            conflicts.append(
                f"the hash exchange {name} in vhost {vhost} has bindings that aren't declared: {shown}. These "
                "bindings receive some of the messages. Remove the bindings when their queues are empty, or set "
                "`partitions` to the existing number of queues"
            )
        # A partition's oldest tasks can be in its backlog queues.
        waiting = sorted(
            queue
            for (its_vhost, queue), found in queues.items()
            if its_vhost == vhost
            and found.get("messages")
            and (queue in weights or re.sub(r"\.backlog\.\d+$", "", queue) in weights)
        )
        if bound and waiting and weights.keys() - {each["destination"] for each in bound}:
            conflicts.append(
                f"the hash exchange {name} in vhost {vhost} needs new bindings, but there are still messages in "
                f"{', '.join(waiting[:MOST_SHOWN])}. New bindings route many keys to other queues, so messages "
                "could be processed out of order. Stop the publishers, wait until these queues are empty, and "
                "run again"
            )
    return conflicts


def shadowed(live: dict[Name, dict[str, Any]], policies_there: list[dict[str, Any]], topology: Topology) -> list[str]:
    """Queues to which another policy applies, and that so have no dead-letter exchange."""
    definitions = {(policy["vhost"], policy["name"]): policy["definition"] for policy in policies_there}
    own = {(policy["vhost"], policy["name"]): policy for policy in topology.policies}
    promised = {vhost for (vhost, _pattern), policy in own.items() if "dead-letter-exchange" in policy["definition"]}
    conflicts: dict[Name, list[str]] = defaultdict(list)
    for (vhost, name), queue in topology.queues.items():
        applied = (vhost, (live.get((vhost, name)) or {}).get("policy") or "")
        if vhost not in promised or applied in own or applied not in definitions:
            continue
        if "dead-letter-exchange" not in definitions[applied] and "x-dead-letter-exchange" not in queue.arguments:
            conflicts[applied].append(name)
    return [
        f"the policy {policy} in vhost {vhost} overrides the collection's policy for {', '.join(names[:MOST_SHOWN])} "
        "and sets no dead-letter-exchange, so failed messages would be discarded. RabbitMQ applies only one policy "
        "to each queue. Add dead-letter-exchange and delivery-limit to the policy's definition in rabbitmq_policies, "
        "or narrow its pattern"
        for (vhost, policy), names in conflicts.items()
    ]


def overridden_limits(live: dict[str, list[dict[str, Any]]], topology: Topology) -> list[str]:
    """Warnings about dead-letter queues whose limits are lost because another policy applies."""
    definitions = {(policy["vhost"], policy["name"]): policy["definition"] for policy in live["policies"]}
    own = {policy["vhost"]: policy for policy in topology.policies if policy["name"] == POLICIES[2]}
    warnings = []
    for queue in live["queues"]:
        vhost, applied = queue["vhost"], queue.get("policy")
        if vhost not in own or own[vhost]["pattern"] != exactly([queue["name"]]):
            continue
        if applied in POLICIES or (vhost, applied) not in definitions:
            continue
        lost = [
            key
            for key in ("max-length", "max-length-bytes", "message-ttl")
            if key in own[vhost]["definition"] and key not in definitions[vhost, applied]
        ]
        if lost:
            warnings.append(
                f"The queue {queue['name']} in vhost {vhost} lacks {', '.join(lost)}, because the policy "
                f"{applied} overrides the collection's policy. Exclude the queue from the pattern of that policy."
            )
    return warnings


def is_used(queue: dict[str, Any]) -> bool:
    return bool(queue.get("leaderless") or queue.get("messages") or queue.get("consumers"))


def in_use(queues: list[dict[str, Any]], topology: Topology) -> list[str]:
    """Why queues that are declared absent stay."""
    return [
        f"the queue {queue['name']} in vhost {queue['vhost']} is declared absent, but has {_messages(queue)} and "
        f"{_count(queue.get('consumers') or 0, 'consumer')}. Drain the queue or purge it (`rabbitmqctl "
        "purge_queue`), stop its consumers, and run again"
        for queue in queues
        if (queue["vhost"], queue["name"]) in topology.absent_queues and is_used(queue)
    ]


def plan_removals(
    live: dict[str, list[dict[str, Any]]],
    exchanges: dict[Name, dict[str, Any]],
    queues: dict[Name, dict[str, Any]],
    topology: Topology,
) -> tuple[list[Change], list[str]]:
    """What is declared absent: only if it is empty and unused. First what leads to the queues, so that nothing arrives in them any more."""
    refused = in_use(live["queues"], topology)
    going = [name for name in topology.absent_queues if name in queues and not is_used(queues[name])]
    changes = [
        unbind(each)
        for each in live["bindings"]
        if each["source"] and (each["vhost"], each["destination"]) in going and each["destination_type"] == "queue"
    ]
    for name in going:
        # Only of a classic queue does RabbitMQ itself see to it.
        only = "?if-empty=true&if-unused=true" if queue_type(queues[name]) == "classic" else ""
        changes.append(Change(f"remove the queue {name[1]} in vhost {name[0]}", "DELETE", path("queues", *name) + only))
    for name in topology.absent_exchanges:
        if name not in exchanges:
            continue
        used = [
            each
            for each in live["bindings"]
            if (each["vhost"], each["source"]) == name
            and (each["vhost"], each["destination"]) not in topology.absent_queues
        ]
        if used:
            refused.append(
                f"the exchange {name[1]} in vhost {name[0]} is declared absent, but still has bindings to "
                f"{', '.join(each['destination'] for each in used[:MOST_SHOWN])}. Declare these queues absent or "
                "remove their bindings, and run again"
            )
            continue
        changes.append(
            Change(
                f"remove the exchange {name[1]} in vhost {name[0]}",
                "DELETE",
                f"{path('exchanges', *name)}?if-unused=true",
            )
        )
    return changes, refused


def unbind(live: dict[str, Any]) -> Change:
    kind = "q" if live["destination_type"] == "queue" else "e"
    where = path("bindings", live["vhost"], "e", live["source"], kind, live["destination"], live["properties_key"])
    return Change(f"unbind {live['destination']} from {live['source']} in vhost {live['vhost']}", "DELETE", where)


def kept(live: list[dict[str, Any]], ignore: list[str]) -> list[dict[str, Any]]:
    """Those that outlive who made them, and that nobody else looks after."""
    patterns = [re.compile(pattern) for pattern in (r"^$", r"^amq\.", *ignore)]
    return [
        each
        for each in live
        if each.get("durable", True)
        and not each.get("auto_delete")
        and not each.get("exclusive")
        and not any(pattern.search(each["name"]) for pattern in patterns)
    ]


def undeclared(live: dict[str, list[dict[str, Any]]], topology: Topology, ignore: list[str]) -> list[str]:
    """What is there without being declared. Nothing of it is touched."""
    known = {*topology.absent_exchanges, *topology.absent_queues}
    found = [
        f"the {each['type']} exchange {each['name']} in vhost {each['vhost']}"
        for each in kept(live["exchanges"], ignore)
        if (each["vhost"], each["name"]) not in topology.exchanges and (each["vhost"], each["name"]) not in known
    ]
    found += [
        f"the {queue_type(each)} queue {each['name']} in vhost {each['vhost']}, which holds {_messages(each)}"
        for each in kept(live["queues"], ignore)
        if (each["vhost"], each["name"]) not in topology.queues and (each["vhost"], each["name"]) not in known
    ]
    patterns = [re.compile(pattern) for pattern in ignore]
    for each in live["bindings"]:
        if not each["source"] or any(pattern.search(each["source"]) for pattern in patterns):
            continue
        source, destination = (each["vhost"], each["source"]), (each["vhost"], each["destination"])
        if source not in topology.exchanges or destination not in topology.queues:
            continue
        # A strange binding of a hash exchange is a conflict.
        if topology.exchanges[source].type != HASH and not any(same(each, one) for one in topology.bindings):
            found.append(
                f"a binding in vhost {each['vhost']}: {each['source']} to {each['destination']} with the routing "
                f"key {each['routing_key']!r}"
            )
    return found


# The live topology as variables ------------------------------------------------------------------


def exported(live: dict[str, list[dict[str, Any]]], dead_letters: str, ignore: list[str]) -> dict[str, Any]:
    """The live topology as `rabbitmq_topology`. What is a default isn't said, except that nothing leads to a queue.

    Priorities of quorum queues can't be read back.
    """
    hidden = [*ignore, *([f"^{re.escape(dead_letters)}$"] if dead_letters else [])]
    exchanges = {(each["vhost"], each["name"]): each for each in kept(live["exchanges"], hidden)}
    queues = {(each["vhost"], each["name"]): each for each in kept(live["queues"], hidden)}
    bindings: dict[Name, list[dict[str, Any]]] = defaultdict(list)
    # Celery's delayed delivery binds its own exchange to ours with "#.<routing key>", and ours to the queue with the same key.
    delayed = {
        (each["vhost"], each["destination"], each["routing_key"])
        for each in live["bindings"]
        if each["destination_type"] == "exchange"
        and each["routing_key"].startswith("#.")
        and any(re.search(pattern, each["source"]) for pattern in ignore)
    }
    for each in live["bindings"]:
        if (each["vhost"], each["source"], each["routing_key"]) in delayed:
            continue
        if each["destination_type"] == "queue" and each["source"]:
            bindings[each["vhost"], each["destination"]].append(each)
    partitions = [
        entry
        for name in sorted(exchanges)
        if exchanges[name]["type"] == HASH and (entry := _partitioned(name, exchanges[name], queues, bindings))
    ]
    folded = {
        (entry.get("vhost", "/"), queue)
        for entry in partitions
        for queue in (*partition_names(entry), *backlog_names(entry))
    }
    whole = {(entry.get("vhost", "/"), entry["name"]) for entry in partitions}
    patterns = [re.compile(pattern) for pattern in hidden]
    return {
        "exchanges": [
            {
                **_named(name),
                "type": each["type"],
                **({"arguments": each["arguments"]} if each.get("arguments") else {}),
            }
            for name, each in sorted(exchanges.items())
            if name not in whole
        ],
        "queues": [
            {
                **_named(name),
                "type": queue_type(each),
                **_exported_arguments(each),
                **_exported_bindings(bindings[name], patterns),
            }
            for name, each in sorted(queues.items())
            if name not in folded
        ],
        "partitions": partitions,
    }


def _partitioned(
    name: Name,
    exchange: dict[str, Any],
    queues: dict[Name, dict[str, Any]],
    bindings: dict[Name, list[dict[str, Any]]],
) -> dict[str, Any] | None:
    """A hash exchange as one entry, if its queues are numbered as one would make them."""
    vhost, title = name
    by = (exchange.get("arguments") or {}).get("hash-header")
    bound = [
        queue for queue in queues if any(each["source"] == title and each["vhost"] == vhost for each in bindings[queue])
    ]
    prefixes = {re.sub(r"\d+$", "", queue[1]) for queue in bound}
    if not by or len(prefixes) != 1:
        return None
    prefix = prefixes.pop()
    entry = {**_named(name), "partitions": len(bound), "partition_by": by}
    if prefix != f"{title}.":
        entry["routing_key_pattern"] = f"{prefix}{{partition}}"
    if sorted(queue for _vhost, queue in bound) != sorted(partition_names(entry)):
        return None
    others = {each["source"] for queue in bound for each in bindings[queue] if each["routing_key"] == queue[1]}
    if len(others) == 1:
        entry["exchange"] = others.pop()
        backlogs = 0
        while all((vhost, f"{queue}.backlog.{backlogs}") in queues for _vhost, queue in bound):
            backlogs += 1
        if backlogs != BACKLOG_QUEUES:
            entry["backlog_queues"] = backlogs
    return entry


def _named(name: Name) -> dict[str, str]:
    return {"name": name[1], **({} if name[0] == "/" else {"vhost": name[0]})}


def _exported_arguments(queue: dict[str, Any]) -> dict[str, Any]:
    arguments = arguments_of(queue)
    # Comes from the priorities.
    arguments.pop(PRIORITY_ARGUMENT, None)
    single = {"single_active_consumer": True} if arguments.pop(SINGLE_CONSUMER, False) else {}
    return {**single, **({"arguments": arguments} if arguments else {})}


def _exported_bindings(live: list[dict[str, Any]], hidden: list[re.Pattern[str]]) -> dict[str, Any]:
    bindings = [
        {
            "exchange": each["source"],
            **({"routing_key": each["routing_key"]} if each["routing_key"] else {}),
            **({"arguments": each["arguments"]} if each.get("arguments") else {}),
        }
        for each in sorted(live, key=lambda each: (each["source"], each["routing_key"]))
        if not any(pattern.search(each["source"]) for pattern in hidden)
    ]
    return {"bindings": bindings}


# Words -------------------------------------------------------------------------------------------


def _messages(queue: dict[str, Any]) -> str:
    if queue.get("leaderless"):
        return "an unknown number of messages (no leader)"
    return _count(queue.get("messages") or 0, "message")


def _count(number: int, noun: str) -> str:
    return f"{number} {noun}{'' if number == 1 else 's'}"
