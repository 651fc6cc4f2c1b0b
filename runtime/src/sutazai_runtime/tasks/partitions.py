"""Public import path for the partition worker: `python -m sutazai_runtime.tasks.partitions`."""

from sutazai_runtime.core.routing import HELD_SECONDS
from sutazai_runtime.worker.backlog import Partition
from sutazai_runtime.worker.delivery import Delivery, Headers, Outcome
from sutazai_runtime.worker.partitions import (
    REDIS_ERRORS,
    REDIS_RETRIES,
    REDIS_SECONDS,
    Settled,
    Worker,
    log,
    main,
    worker_of,
)

__all__ = [
    "HELD_SECONDS",
    "REDIS_ERRORS",
    "REDIS_RETRIES",
    "REDIS_SECONDS",
    "Delivery",
    "Headers",
    "Outcome",
    "Partition",
    "Settled",
    "Worker",
    "log",
    "main",
    "worker_of",
]

if __name__ == "__main__":
    main()
