"""Task names, and the queue and priority of each task. Pure functions.

The queues are declared by the collection's rabbitmq_topology; a route to one that isn't there would lose tasks, so it is refused when the
app is made. Priorities tell RabbitMQ 4 which of a queue's messages come first; that training never holds up inference comes from the
queues and from workers of their own for each.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from pydantic import BaseModel, ConfigDict, Field
from pydantic_settings import SettingsConfigDict

from sutazai_runtime.core import partitioning
from sutazai_runtime.core.settings import CannotStart, Settings

EXCHANGE = "tasks"
# Tasks with this prefix go to the partition of their argument `agent_id`.
PARTITIONED = "ai.tasks."
HIGHEST_PRIORITY = 10
# RabbitMQ's own default for its consumer timeout is 1800.
HELD_SECONDS = 1700

# In the partition of the agent: one after another, if its workers have one process each.
IN_ORDER = "ai.tasks.infer"
# In the queue that all agents share.
UNORDERED = "ai.inference.generate"
HEALTH = "system.health.check"
# A task that forgets needs no model, so it does not wait behind chats either.
MEMORY_AND_EMBEDDING_ARGUMENTS = ("texts", "passages", "limit", "forget")


class QueueSettings(BaseModel):
    """A queue of rabbitmq_topology.queues that is bound to the exchange `tasks`."""

    model_config = ConfigDict(extra="forbid", frozen=True)

    name: str
    routing_key: str
    priority: int


QUEUES = (
    QueueSettings(name="inference", routing_key="ai.inference", priority=10),
    QueueSettings(name="health", routing_key="system.health", priority=8),
    QueueSettings(name="processing", routing_key="data.proc", priority=5),
    QueueSettings(name="training", routing_key="ai.training", priority=3),
)
ROUTES = {
    "ai.inference.*": "inference",
    "ai.training.*": "training",
    "data.processing.*": "processing",
    "system.health.*": "health",
}


class TaskSettings(Settings):
    """Lists and mappings are JSON."""

    model_config = SettingsConfigDict(env_prefix="SUTAZAI_TASKS_")

    queues: tuple[QueueSettings, ...] = QUEUES
    routes: dict[str, str] = Field(ROUTES, description="maps task name patterns to queues")
    model_queues: dict[str, str] = Field(
        {}, description="maps model names to their own queues, whose routing keys equal their names"
    )
    embedding_model: str = Field("", description="the key in `model_queues` for memory tasks and default embeddings")
    partitions: int = Field(
        partitioning.PARTITIONS, ge=0, description="number of partition queues; 0 disables partitions"
    )
    partition_pattern: str = partitioning.ROUTING_KEY_PATTERN
    partition_priority: int = HIGHEST_PRIORITY
    include: tuple[str, ...] = Field((), description="modules that define more tasks")
    time_limit_seconds: int = Field(
        300, gt=0, description="time limit of a task; it is stopped 15 s later at the latest"
    )
    held_seconds: int = Field(
        HELD_SECONDS,
        gt=0,
        description="how long a task may stay unacknowledged, and a stream may run; below RabbitMQ's consumer timeout",
    )
    publish_timeout_seconds: float = Field(
        8,
        gt=0,
        description="how long to wait for a publisher confirm before trying the next node",
    )
    retries: int = Field(5, ge=0)
    deliveries: int = Field(
        10,
        gt=0,
        description="deliveries without a result after which a task fails; keep it below RabbitMQ's delivery limit (20)",
    )
    longest_pause_seconds: int = Field(60, gt=0, description="longest backoff between retries")


@dataclass(frozen=True)
class Destination:
    queue: str
    routing_key: str
    priority: int


class CannotRoute(Exception):
    """The task goes nowhere."""


def checked(settings: TaskSettings) -> dict[str, Destination]:
    """The declared queues by name. Everything that is wrong is said at once."""
    problems: list[str] = []
    found: dict[str, Destination] = {}
    names = partitioning.partition_names(settings.partitions, settings.partition_pattern) if settings.partitions else []
    wanted = [Destination(queue.name, queue.routing_key, queue.priority) for queue in settings.queues]
    wanted += [Destination(name, name, settings.partition_priority) for name in names]
    wanted += [Destination(name, name, HIGHEST_PRIORITY) for name in settings.model_queues.values()]
    for queue in wanted:
        if queue.queue in found:
            problems.append(f"the queue {queue.queue} is declared twice")
        if not 0 <= queue.priority <= HIGHEST_PRIORITY:
            problems.append(
                f"the queue {queue.queue} has the priority {queue.priority}, which must be from 0 to {HIGHEST_PRIORITY}"
            )
        found[queue.queue] = queue
    for pattern, name in settings.routes.items():
        if name not in found:
            problems.append(
                f"tasks {pattern} are routed to the queue {name}, which is not declared: "
                f"SUTAZAI_TASKS_QUEUES has {', '.join(sorted(queue.name for queue in settings.queues)) or 'none'}"
            )
    if problems:
        raise CannotStart(
            f"invalid task routes: {'; '.join(problems)}. Set SUTAZAI_TASKS_ROUTES and SUTAZAI_TASKS_QUEUES to match "
            "rabbitmq_topology"
        )
    return found


def _model_of(arguments: Mapping[str, object], settings: TaskSettings) -> str:
    """The model of a task that is not ordered. Empty for the default chat model."""
    if isinstance(chat := arguments.get("chat"), Mapping):
        return str(chat.get("model", ""))
    embeds = any(name in arguments for name in MEMORY_AND_EMBEDDING_ARGUMENTS)
    return str(arguments.get("model") or settings.embedding_model) if embeds else ""


def destination(
    task: str, arguments: Mapping[str, object], settings: TaskSettings, queues: Mapping[str, Destination]
) -> Destination:
    """The queue of the task's partition or model, or else that of the first route that matches."""
    if task == UNORDERED and (own := settings.model_queues.get(_model_of(arguments, settings))):
        return queues[own]
    if task.startswith(PARTITIONED):
        agent_id = arguments.get("agent_id")
        if not isinstance(agent_id, str) or not agent_id:
            raise CannotRoute(f"the task {task} needs the keyword argument agent_id, which selects the partition")
        if not settings.partitions:
            raise CannotRoute(f"the task {task} goes to a partition, but SUTAZAI_TASKS_PARTITIONS is 0")
        return queues[partitioning.routing_key_of(agent_id, settings.partitions, settings.partition_pattern)]
    for pattern, name in settings.routes.items():
        if fnmatchcase(task, pattern):
            return queues[name]
    raise CannotRoute(
        f"no route matches the task {task}. Rename the task to match a pattern such as {next(iter(settings.routes), 'ai.inference.*')}, or add its "
        "pattern to SUTAZAI_TASKS_ROUTES"
    )


def unrouted(tasks: Sequence[str], settings: TaskSettings, queues: Mapping[str, Destination]) -> list[str]:
    """Tasks of the app that could never be published. Celery's own are not sent by this platform."""
    missing = []
    for task in tasks:
        if task.startswith("celery."):
            continue
        try:
            destination(task, {"agent_id": "any"}, settings, queues)
        except CannotRoute as problem:
            missing.append(str(problem))
    return missing
