# Apache License 2.0 (see LICENSE)
"""Which Celery workers run on which host, and what can't work. Pure functions.

The rules about queues, priorities and routes are those of the runtime package (sutazai_runtime.tasks.routing), which refuses to start with
what breaks them; here they are said before any host is touched. tests/integration/test_celery_role.py holds the two together.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any

from . import model_slots

HIGHEST_PRIORITY = 10
MOST_PARTITIONS = 1000
PLACEHOLDER = "{partition}"
NAME = re.compile(r"^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$")
# Goes into a command line and a unit's Environment=.
QUEUE = re.compile(r"^[A-Za-z0-9][A-Za-z0-9._-]*$")
#: What is planned with: the role's variables without celery_.
SETTINGS = (
    "queues",
    "routes",
    "pools",
    "partitions",
    "partition_pattern",
    "partition_priority",
    "partition_copies",
    "members",
    "include",
)
POOL_KEYS = {
    "name",
    "queues",
    "partitions",
    "together",
    "concurrency",
    "concurrency_max",
    "follow_model_slots",
    "memory_max_bytes",
    "memory_per_child_bytes",
    "cpu_weight",
}


@dataclass(frozen=True)
class Finding:
    what: str
    where: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.what} ({self.where}) {self.remedy}"


@dataclass(frozen=True)
class Worker:
    """One systemd instance."""

    name: str
    queues: tuple[str, ...]
    concurrency: int
    memory_max_bytes: int
    memory_per_child_bytes: int
    cpu_weight: int
    together: bool = False
    #: Tasks at once: within these bounds the autoscaler chooses. They are a host's own, or with `together` those of all hosts.
    tasks_least: int = 0
    tasks_most: int = 0


class CannotPlan(Exception):
    def __init__(self, findings: Sequence[Finding]) -> None:
        super().__init__("\n".join(map(str, findings)))
        self.findings = tuple(findings)


def partition_names(settings: Mapping[str, Any]) -> list[str]:
    """None for a number that is refused: there would be no end of them."""
    pattern, count = str(settings.get("partition_pattern", "")), _whole(settings.get("partitions")) or 0
    return [pattern.replace(PLACEHOLDER, str(number)) for number in range(count if count <= MOST_PARTITIONS else 0)]


def _whole(value: Any) -> int | None:
    """A whole number; text of one too, as templates make it."""
    if isinstance(value, bool):
        return None
    try:
        return int(value) if float(value) == int(float(value)) else None
    except (TypeError, ValueError, OverflowError):
        return None


def examine(settings: Mapping[str, Any]) -> list[Finding]:
    """Everything that is wrong."""
    findings, priorities = _queues(settings)
    findings += _routes(settings, priorities)
    findings += _pools(settings, priorities)
    return findings


def _queues(settings: Mapping[str, Any]) -> tuple[list[Finding], dict[str, int | None]]:
    """The declared queues' priorities, partitions included."""
    findings: list[Finding] = []
    priorities: dict[str, int | None] = {}
    wanted = []
    for number, entry in enumerate(_list(settings.get("queues"))):
        name = entry.get("name") if isinstance(entry, Mapping) else None
        if not isinstance(name, str) or not QUEUE.match(name) or not entry.get("routing_key"):
            findings.append(
                Finding(
                    f"Queue {number + 1} has an invalid name or no routing_key.",
                    f"celery_queues[{number}]",
                    "Use the form {name: inference, routing_key: ai.inference, priority: 10}.",
                )
            )
            continue
        wanted.append((name, entry.get("priority"), f"celery_queues[{name}]"))
    if not wanted:
        findings.append(
            Finding("No queue is declared.", "celery_queues", "List the task queues that rabbitmq_topology declares.")
        )
    partitions = _whole(settings.get("partitions"))
    if partitions is None or not 0 <= partitions <= MOST_PARTITIONS:
        findings.append(
            Finding(
                f"celery_partitions is {settings.get('partitions')!r}.",
                "celery_partitions",
                f"Use a number from 0 to {MOST_PARTITIONS}.",
            )
        )
    elif partitions and PLACEHOLDER not in str(settings.get("partition_pattern", "")):
        findings.append(
            Finding(
                f"celery_partition_pattern is {settings.get('partition_pattern')!r}, so all partitions would "
                "have the same name.",
                "celery_partition_pattern",
                f"Include {PLACEHOLDER}, as the routing_key_pattern in rabbitmq_topology does.",
            )
        )
    elif partitions:
        names = partition_names(settings)
        wanted += [(name, settings.get("partition_priority"), "celery_partition_priority") for name in names]
    for name, priority, where in wanted:
        if name in priorities:
            findings.append(Finding(f"The queue {name} is declared twice.", where, "Remove the duplicate."))
        value = _whole(priority)
        if value is None or not 0 <= value <= HIGHEST_PRIORITY:
            finding = Finding(
                f"The priority of the queue {name} is {priority!r}, which is out of range.",
                where,
                f"Use a number from 0 to {HIGHEST_PRIORITY}.",
            )
            if where != "celery_partition_priority" or not any(known.where == where for known in findings):
                findings.append(finding)
        priorities[name] = value
    return findings, priorities


def _routes(settings: Mapping[str, Any], priorities: Mapping[str, Any]) -> list[Finding]:
    routes = settings.get("routes")
    if not isinstance(routes, Mapping) or not routes:
        return [
            Finding(
                "No task route is defined.",
                "celery_routes",
                "Map task name patterns to queues, as in {ai.inference.*: inference}.",
            )
        ]
    return [
        Finding(
            f"Tasks that match {pattern} are routed to the queue {queue}, which is not declared.",
            f"celery_routes[{pattern}]",
            f"Use one of {_some(priorities)}, or declare the queue in celery_queues and rabbitmq_topology.",
        )
        for pattern, queue in routes.items()
        if str(queue) not in priorities
    ]


def _pools(settings: Mapping[str, Any], priorities: Mapping[str, int | None]) -> list[Finding]:
    if not isinstance(settings.get("pools"), (list, tuple)):
        return [
            Finding(
                f"celery_pools is {settings.get('pools')!r}, which is not a list.",
                "celery_pools",
                "Use a list, as in [{name: inference, queues: [inference]}].",
            )
        ]
    findings: list[Finding] = []
    owners: dict[str, str] = {}
    names: set[str] = set()
    partitions = partition_names(settings)
    for number, pool in enumerate(_list(settings.get("pools"))):
        where = f"celery_pools[{pool.get('name', number) if isinstance(pool, Mapping) else number}]"
        if not isinstance(pool, Mapping) or not NAME.match(str(pool.get("name", ""))):
            findings.append(
                Finding(
                    f"Pool {number + 1} has a missing or invalid name.",
                    where,
                    "Use only lower-case letters, digits and hyphens. The name becomes part of a systemd unit name.",
                )
            )
            continue
        name = str(pool["name"])
        apart = pool.get("partitions") and not together(pool, settings)
        made = [f"{name}-{index}" for index in range(len(partitions))] if apart else [name]
        if names & set(made):
            findings.append(
                Finding(
                    f"The pool {name} would create a worker name that is already in use.", where, "Rename the pool."
                )
            )
        names |= set(made)
        unknown = sorted(set(pool) - POOL_KEYS)
        if unknown:
            findings.append(
                Finding(
                    f"The pool {name} has unknown keys: {', '.join(unknown)}.",
                    where,
                    f"Valid keys are {', '.join(sorted(POOL_KEYS))}.",
                )
            )
        if bool(pool.get("partitions")) == bool(pool.get("queues")):
            findings.append(
                Finding(
                    f"The pool {name} sets both queues and partitions, or neither.",
                    where,
                    "Set exactly one of these keys.",
                )
            )
            continue
        queues = partitions if pool.get("partitions") else [str(queue) for queue in _list(pool.get("queues"))]
        for queue in queues:
            if queue not in priorities:
                findings.append(
                    Finding(
                        f"The pool {name} consumes the queue {queue}, which is not declared.",
                        where,
                        f"Use one of {_some(priorities)}.",
                    )
                )
            elif queue in owners:
                findings.append(
                    Finding(
                        f"The queue {queue} is in the pools {owners[queue]} and {name}.",
                        where,
                        "Assign the queue to only one pool, so that each pool serves one priority.",
                    )
                )
            owners.setdefault(queue, name)
        mixed = sorted({priorities[queue] for queue in queues if priorities.get(queue) is not None}, key=int)
        if len(mixed) > 1:
            findings.append(
                Finding(
                    f"The pool {name} mixes queues with the priorities {', '.join(map(str, mixed))}.",
                    where,
                    "Create one pool for each priority. Otherwise long low-priority tasks block high-priority tasks.",
                )
            )
        findings += _together(pool, settings, name, where)
        findings += _resources(pool, name, where)
    for queue in priorities:
        if queue not in owners and queue not in partitions:
            findings.append(
                Finding(
                    f"No pool consumes the queue {queue}.",
                    "celery_pools",
                    "Add the queue to a pool. Otherwise, the queue's tasks never run.",
                )
            )
    if partitions and not any(queue in owners for queue in partitions):
        findings.append(
            Finding(
                f"No pool consumes the {len(partitions)} partitions.",
                "celery_pools",
                "Add {name: partition, partitions: true}.",
            )
        )
    return findings


def together(pool: Mapping[str, Any], settings: Mapping[str, Any]) -> bool:
    """Whether one process works on all of a host's partitions. It has no others that could be replaced, and knows the platform's own tasks only."""
    own_tasks_only = not settings.get("include") and not _whole(pool.get("memory_per_child_bytes", 0))
    return bool(pool.get("partitions")) and bool(pool.get("together", own_tasks_only))


def _together(pool: Mapping[str, Any], settings: Mapping[str, Any], name: str, where: str) -> list[Finding]:
    if not pool.get("together"):
        return []
    if not pool.get("partitions"):
        return [
            Finding(
                f"The pool {name} sets together but not partitions.",
                where,
                "Remove the key `together`, which applies only to partition pools.",
            )
        ]
    if settings.get("include"):
        return [
            Finding(
                f"The pool {name} sets `together`. A worker with that option cannot run the tasks in celery_include.",
                where,
                "Remove the key `together` from the pool.",
            )
        ]
    return []


def _resources(pool: Mapping[str, Any], name: str, where: str) -> list[Finding]:
    findings = []
    concurrency = _whole(pool.get("concurrency", 1))
    if concurrency is None or concurrency < 1:
        findings.append(
            Finding(
                f"The concurrency of the pool {name} is {pool.get('concurrency')!r}.", where, "Use 1 or more processes."
            )
        )
    elif pool.get("partitions") and concurrency != 1:
        findings.append(
            Finding(
                f"The pool {name} has {concurrency} processes for each partition.",
                where,
                "Set concurrency to 1. With more processes, tasks would run out of order.",
            )
        )
    if pool.get("partitions") and pool.get("follow_model_slots"):
        findings.append(
            Finding(
                f"The pool {name} sets both partitions and follow_model_slots.",
                where,
                "Remove the key `follow_model_slots`, which applies only to pools with queues.",
            )
        )
    most = _whole(pool.get("concurrency_max", concurrency))
    if concurrency is not None and (most is None or most < concurrency):
        findings.append(
            Finding(
                f"The concurrency_max of the pool {name} is {pool.get('concurrency_max')!r}, but its concurrency is {concurrency}.",
                where,
                "Set concurrency_max to the value of concurrency or higher. To disable scaling of the pool, omit "
                "concurrency_max.",
            )
        )
    limits = {}
    for key, least, highest in (
        ("memory_max_bytes", 0, None),
        ("memory_per_child_bytes", 0, None),
        ("cpu_weight", 1, 10000),
    ):
        value = _whole(pool.get(key, least))
        if value is None or value < least or (highest is not None and value > highest):
            findings.append(
                Finding(
                    f"{key} of the pool {name} is {pool.get(key)!r}.",
                    where,
                    f"Use an integer {f'from {least} to {highest}' if highest else f'of {least} or more'}.",
                )
            )
        limits[key] = value or 0
    room, child = limits["memory_max_bytes"], limits["memory_per_child_bytes"]
    if room and child and most and room <= child * most:
        findings.append(
            Finding(
                f"The pool {name} is limited to {room} bytes, but each of its {most} processes may grow to "
                f"{child} bytes.",
                where,
                f"Raise memory_max_bytes above {'concurrency_max' if most != concurrency else 'concurrency'} x "
                "memory_per_child_bytes. Otherwise the OOM killer terminates processes before Celery replaces "
                "them.",
            )
        )
    return findings


def plan(settings: Mapping[str, Any], host: str) -> list[Worker]:
    """This host's workers. A partition has a few hosts; the broker lets one of them at a time work on it, in order."""
    findings = examine(settings)
    members = [str(member) for member in _list(settings.get("members"))]
    copies = _whole(settings.get("partition_copies", 2)) or 0
    if host not in members:
        findings.append(
            Finding(
                f"{host} is not a worker host.",
                "celery_members",
                "Add the host to celery_members, or apply the role only to those hosts.",
            )
        )
    if copies < 1:
        findings.append(
            Finding(
                f"celery_partition_copies is {settings.get('partition_copies')!r}.",
                "celery_partition_copies",
                "Use 1 or more copies. With 2 copies, each partition survives the loss of a host.",
            )
        )
    if findings:
        raise CannotPlan(findings)
    workers = []
    for pool in settings["pools"]:
        name = str(pool["name"])
        if not pool.get("partitions"):
            for each in model_slots.pools(pool, settings.get("model_slots") or {}, len(members)):
                workers.append(_worker(each, str(each["name"]), tuple(map(str, each["queues"]))))
            continue
        mine = {
            number: queue
            for number, queue in enumerate(partition_names(settings))
            if host in holders(members, number, copies)
        }
        if mine and together(pool, settings):
            worker, all_partitions = _worker(pool, name, tuple(mine.values())), len(partition_names(settings))
            least, most = worker.tasks_least * all_partitions, worker.tasks_most * all_partitions
            workers.append(replace(worker, together=True, tasks_least=least, tasks_most=most))
        elif mine:
            # Each does one task at a time, whatever concurrency_max says: Celery doesn't know whose tasks are whose.
            apart = {**pool, "concurrency_max": 1}
            workers += [_worker(apart, f"{name}-{number}", (queue,)) for number, queue in mine.items()]
    return workers


def holders(members: Sequence[str], number: int, copies: int) -> list[str]:
    """Neighbours in the list, so that each host has as many."""
    return [members[(number + step) % len(members)] for step in range(min(copies, len(members)))]


def most_queues(pools: Any) -> tuple[str, int]:
    """The pool whose workers have the most queues, and how many. Partitions don't wait for each other."""
    counted = [
        (str(pool.get("name")), 1 if pool.get("partitions") else len(_list(pool.get("queues"))))
        for pool in _list(pools)
        if isinstance(pool, Mapping)
    ]
    return max(counted, key=lambda pool: pool[1], default=("", 0))


def _worker(pool: Mapping[str, Any], name: str, queues: tuple[str, ...]) -> Worker:
    numbers = {key: int(pool.get(key, 0)) for key in ("memory_max_bytes", "memory_per_child_bytes")}
    least = int(pool.get("concurrency", 1))
    numbers |= {"tasks_least": least, "tasks_most": int(pool.get("concurrency_max", least))}
    return Worker(name, queues, least, cpu_weight=int(pool.get("cpu_weight", 100)), **numbers)


def as_mappings(workers: Sequence[Worker]) -> list[dict[str, Any]]:
    return [{**asdict(worker), "queues": list(worker.queues)} for worker in workers]


def undeclared(settings: Mapping[str, Any], topology: Any) -> list[Finding]:
    """What the workers expect and rabbitmq_topology doesn't declare, or otherwise."""
    if not isinstance(topology, Mapping):
        return []
    findings = []
    declared = {
        str(queue.get("name")): queue
        for queue in _list(topology.get("queues"))
        if isinstance(queue, Mapping) and queue.get("state") != "absent"
    }
    for entry in _list(settings.get("queues")):
        if not isinstance(entry, Mapping):
            continue
        queue = declared.get(str(entry.get("name")))
        where = f"celery_queues[{entry.get('name')}]"
        if queue is None:
            findings.append(
                Finding(
                    f"The queue {entry.get('name')} is not declared in rabbitmq_topology.",
                    where,
                    f"Declared queues: {_some(declared)}.",
                )
            )
            continue
        keys = {
            str(binding.get("routing_key")) for binding in _list(queue.get("bindings")) if isinstance(binding, Mapping)
        }
        if str(entry.get("routing_key")) not in keys:
            findings.append(
                Finding(
                    f"No binding of the queue {entry.get('name')} has the routing key {entry.get('routing_key')}.",
                    where,
                    f"rabbitmq_topology binds the queue with {_some(keys)}.",
                )
            )
    names = set()
    for entry in _list(topology.get("partitions")):
        if isinstance(entry, Mapping):
            pattern = str(entry.get("routing_key_pattern") or f"{entry.get('name')}.{PLACEHOLDER}")
            names |= {
                pattern.replace(PLACEHOLDER, str(number)) for number in range(_whole(entry.get("partitions")) or 0)
            }
    lacking = [name for name in partition_names(settings) if name not in names]
    if lacking:
        findings.append(
            Finding(
                f"The partitions {_some(lacking)} are not declared in rabbitmq_topology.",
                "celery_partitions, celery_partition_pattern",
                f"Declared partitions: {_some(sorted(names))}.",
            )
        )
    return findings


def _list(value: Any) -> list[Any]:
    return list(value) if isinstance(value, (list, tuple)) else []


def _some(names: Any, most: int = 6) -> str:
    shown = [str(name) for name in names]
    return ", ".join(shown[:most]) + (f" and {len(shown) - most} more" if len(shown) > most else "") or "none"
