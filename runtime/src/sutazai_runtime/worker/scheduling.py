"""Decides which waiting tasks the partition worker starts. Pure functions.

1. The tasks of one tenant's agent run one at a time, in the order of their arrival.
2. A free place goes to the tenant with the fewest running tasks. A single tenant can use all places.
3. A running task cannot be interrupted. While all places are in use, a tenant below its equal share therefore gets a spare place.
4. The oldest task of a queue starts regardless of the places once it is overdue, so that RabbitMQ's consumer timeout never expires.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TypeVar

Key = tuple[int, str]


@dataclass(eq=False, kw_only=True)
class Task:
    tenant: int = 0
    agent: str = ""
    queue: str
    received_at: float

    @property
    def key(self) -> Key:
        """Tasks with the same key run in order."""
        return self.tenant, self.agent


T = TypeVar("T", bound=Task)


def spare_places(places: int) -> int:
    return max(2, places // 2)


def to_start(
    waiting: Sequence[T], running: Collection[Task], blocked: Collection[Key], places: int, overdue_before: float
) -> list[T]:
    """`waiting` lists the tasks of each queue in their order. `blocked` are the keys of started tasks whose results are not stored yet."""
    first: dict[Key, T] = {}
    for task in waiting:
        first.setdefault(task.key, task)
    candidates = sorted((task for key, task in first.items() if key not in blocked), key=lambda task: task.received_at)
    chosen = [task for task in candidates if task.received_at < overdue_before and _is_oldest(task, waiting, running)]
    candidates = [task for task in candidates if task not in chosen]
    load = Counter(task.tenant for task in running) + Counter(task.tenant for task in chosen)
    share = max(1, places // max(1, len({*load, *(tenant for tenant, _ in first)})))
    while candidates:
        task = min(candidates, key=lambda task: load[task.tenant])
        if load.total() >= places + (spare_places(places) if load[task.tenant] < share else 0):
            break
        candidates.remove(task)
        chosen.append(task)
        load[task.tenant] += 1
    return chosen


def _is_oldest(task: Task, waiting: Sequence[Task], running: Collection[Task]) -> bool:
    return task is min(
        (each for each in (*running, *waiting) if each.queue == task.queue), key=lambda each: each.received_at
    )
