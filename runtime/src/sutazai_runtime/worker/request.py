"""The time limits of a delivery. A task that reaches the hard limit becomes a dead letter once its failure is reported.

Celery can only acknowledge such a task, which forgets it, or put it back into its queue, where it holds up a worker again and again.
"""

from __future__ import annotations

from typing import Any

from billiard.einfo import ExceptionWithTraceback
from billiard.exceptions import TimeLimitExceeded
from celery.utils.log import get_logger
from celery.worker import state
from celery.worker.request import Request as CeleryRequest

from sutazai_runtime.clients.broker.app import GRACE_SECONDS, HELD
from sutazai_runtime.core.routing import UNORDERED

NAME = f"{__name__}:Request"
logger = get_logger(__name__)


class Request(CeleryRequest):  # type: ignore[misc]  # celery has no types
    timed_out = False

    def __init__(self, *arguments: Any, **options: Any) -> None:
        """A stream gets more time than other tasks, because its agent cancels it when the output stops."""
        super().__init__(*arguments, **options)
        chat = self.kwargs.get("chat") if self.name == UNORDERED and isinstance(self.kwargs, dict) else None
        if isinstance(chat, dict) and chat.get("stream"):
            # A worker prefetches tasks from each of its queues, and their wait counts toward RabbitMQ's timeout.
            share = self.app.conf[HELD] // len(self.app.amqp.queues.consume_from)
            hard = max(share, self.app.conf.task_time_limit)
            self.time_limits = (hard, hard - GRACE_SECONDS)

    def on_failure(self, exc_info: Any, send_failed_event: bool = True, return_ok: bool = False) -> None:
        """Of a task that timed out, `on_timeout` follows at once, and does all of it once more."""
        error = exc_info.exception
        if not isinstance(error.exc if isinstance(error, ExceptionWithTraceback) else error, TimeLimitExceeded):
            super().on_failure(exc_info, send_failed_event, return_ok)

    def on_timeout(self, soft: bool, timeout: float) -> None:
        # A worker that has to end at once ends its tasks in this way, too: those aren't to blame.
        self.timed_out = not soft and not state.should_terminate
        # Celery calls the task's hooks without its request. They need the message's headers and reply channel.
        self.task.push_request(self.request_dict)
        try:
            super().on_timeout(soft, timeout)
        except Exception:
            # The hook that writes the answer; it runs here because the task's process has ended.
            logger.exception("Cannot store the result of the timed-out task %s, so the task is requeued", self.id)
            self.timed_out = False
            self.reject(requeue=True)
        finally:
            self.task.pop_request()

    def reject(self, requeue: bool = False) -> None:
        if self.timed_out and self.task.request.get("erased"):
            self.acknowledge()
        else:
            super().reject(requeue=requeue and not self.timed_out)
