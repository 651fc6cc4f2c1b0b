"""The task that erases a tenant, an agent or a task from all stores, and reports what it did."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from celery import Celery, Task
from celery.exceptions import SoftTimeLimitExceeded
from celery.utils.log import get_task_logger

from sutazai_runtime.clients.erasure.dead_letters import erase_dead_letters
from sutazai_runtime.clients.erasure.marks import mark
from sutazai_runtime.clients.erasure.memory import Eraser, memory_eraser
from sutazai_runtime.clients.erasure.results import Unattributed, erase_results
from sutazai_runtime.clients.results import result_of
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.core.settings import BrokerSettings, HistorySettings, MemorySettings, RedisSettings
from sutazai_runtime.schemas.erasure import ERASE, CannotErase, Scope
from sutazai_runtime.worker.answers import Answer, write_one
from sutazai_runtime.worker.tasks import who_waits

if TYPE_CHECKING:
    from sutazai_runtime.clients.erasure.history import Rows

# The tolerated difference between the hosts' clocks.
CLOCK_SECONDS = 0.25
# A worker that read the marks just before they were set needs a moment to reject its failed task.
SETTLE_SECONDS = 0.5
# An erasure that waited longer is refused. So a flood of erasures blocks the queue for a limited time, and a forgotten one deletes no new data.
LATEST_START_SECONDS = 120

log = get_task_logger(__name__)


class Erasure:
    """One run. A store that the platform does not have is None."""

    def __init__(
        self,
        scope: Scope,
        state: State,
        erase_memory: Eraser | None,
        history: Rows | None,
        dead_letters: Callable[[Scope], int] | None,
    ) -> None:
        self._scope, self._state, self._erase_memory = scope, state, erase_memory
        self._history, self._dead_letters = history, dead_letters
        self._marked_at = 0.0

    def run(self) -> dict[str, dict[str, Any]]:
        """The outcome for each store. A failure ends the run, because a repetition needs the later stores to identify the data in the earlier ones."""
        steps = {"memory": self._memory, "redis": self._redis, "history": self._rows, "dead_letters": self._letters}
        stores: dict[str, dict[str, Any]] = {name: {"state": "skipped"} for name in steps}
        self._mark()
        for name, step in steps.items():
            try:
                deleted = step()
                stores[name] = {"state": "absent"} if deleted is None else {"state": "erased", "deleted": deleted}
            # Each store's client library has its own exceptions.
            except Exception as error:
                log.warning("cannot erase %r from the store %s: %r", self._scope, name, error.__cause__ or error)
                stores[name] = {"state": "failed", "reason": reason_of(error)}
                if not isinstance(error, Unattributed):
                    break
        return stores

    def _mark(self) -> None:
        at = time.time() + CLOCK_SECONDS
        mark(self._state, self._scope, at)
        self._marked_at = time.monotonic()
        time.sleep(max(0, at + CLOCK_SECONDS - time.time()))

    def _memory(self) -> int | None:
        if not self._erase_memory:
            return None
        result = self._result()
        deleted = self._erase_memory(self._scope, result)
        # A search that was submitted after the first mark may have copied a passage, and the rebalancer may have moved a collection.
        self._mark()
        return deleted + self._erase_memory(self._scope, result)

    def _result(self) -> Mapping[str, Any] | None:
        """The result of the task to erase, with its `agent` if that is known."""
        tenant, task_id = self._scope.tenant_id, self._scope.task
        if not task_id:
            return None
        recorded = self._history.result(tenant, task_id) if self._history else None
        return recorded or result_of(self._state, TaskKeys(task_id, tenant))

    def _redis(self) -> int:
        def agents_of(task_ids: Sequence[str]) -> Mapping[str, str]:
            return self._history.agents(self._scope.tenant_id, task_ids) if self._history else {}

        return erase_results(self._state, self._scope, agents_of)

    def _rows(self) -> int | None:
        return self._history.erase(self._scope) if self._history else None

    def _letters(self) -> int | None:
        if not self._dead_letters:
            return None
        time.sleep(max(0, self._marked_at + SETTLE_SECONDS - time.monotonic()))
        return self._dead_letters(self._scope)


def reason_of(error: Exception) -> str:
    if isinstance(error, CannotErase):
        return str(error)
    if isinstance(error, SoftTimeLimitExceeded):
        return "the erasure reached the workers' time limit. Repeat the request to continue"
    return "a server is unavailable or refused the request. See the log of the worker `health`, and repeat the request"


def report_of(stores: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    if reasons := [f"{name}: {store['reason']}" for name, store in stores.items() if "reason" in store]:
        return {"status": "failed", "complete": False, "reason": "; ".join(reasons), "stores": stores}
    return {"status": "done", "complete": True, "stores": stores}


def opened(history: HistorySettings) -> contextlib.AbstractContextManager[Rows | None]:
    if not history.nodes:
        return contextlib.nullcontext()
    # psycopg is an optional dependency, and only the worker that runs an erasure should spend memory on it.
    from sutazai_runtime.clients.erasure.history import Rows

    return contextlib.closing(Rows(history))


def register_erasure(app: Celery) -> None:
    redis, memory = RedisSettings.load(), MemorySettings.load()
    history, dead_letters = HistorySettings.load(), BrokerSettings.load().dead_letters

    def letters(scope: Scope) -> int:
        return erase_dead_letters(app, dead_letters, history.queue or "history", scope)

    @app.task(name=ERASE, bind=True, shared=False)  # type: ignore[untyped-decorator]  # Celery has no types
    def erase(task: Task, **arguments: Any) -> None:
        scope = Scope.model_validate(arguments)
        keys = TaskKeys.of(task.request.id, task.request, None)
        with contextlib.closing(connect(redis)) as client, opened(history) as rows:
            state = State(client)
            if result_of(state, keys):
                return  # a second delivery must not erase the tasks that came after the report
            if time.time() - (keys.submitted_at or 0) > LATEST_START_SECONDS:
                report = {"status": "failed", "complete": False, "reason": "no worker was free. Repeat the request"}
            else:
                with memory_eraser(memory) as eraser:
                    report = report_of(Erasure(scope, state, eraser, rows, letters if dead_letters else None).run())
            log.info("erasure of %r: %s", scope, report)
            owner = {"tenant": scope.tenant_id, "agent": ""}
            write_one(state, Answer(keys, report | owner, who_waits(task.request)))
