"""Where the agent's tasks are done: by Celery's workers, or in this process."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import json
import logging
import math
import threading
import time
from collections import OrderedDict
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractAsyncContextManager
from typing import Any, Protocol, TypeVar, cast

from celery import Celery
from opentelemetry.trace import SpanKind
from redis.exceptions import RedisError

from sutazai_runtime.agent.notifications import Notifications
from sutazai_runtime.clients.broker.app import CannotPublish
from sutazai_runtime.clients.broker.publisher import NotConfirmed, Publisher, Rejected
from sutazai_runtime.clients.erasure.marks import UNTIL
from sutazai_runtime.clients.inference import answered, failed
from sutazai_runtime.clients.results import delete_results, pieces_of, result_of, results_of, tenants_of
from sutazai_runtime.clients.state import PIECES, State
from sutazai_runtime.clients.streaming import Growing
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.core import tracing
from sutazai_runtime.core.errors import reason_of
from sutazai_runtime.core.routing import IN_ORDER, UNORDERED
from sutazai_runtime.schemas.task import Backend, TaskRequest

T = TypeVar("T")
Answer = Mapping[str, Any]

# One for all who wait for an answer, the others for those who ask for one.
READERS = 4
# Answers that local execution remembers.
REMEMBERED = 10_000
LONGEST_PAUSE_SECONDS = 1.0
# After which it is looked whether a text has grown without a word of it.
QUIET_SECONDS = 1.0
# Tasks whose answer was told before the broker's confirmation, or after who waited has gone. Longer answers aren't kept, but fetched.
EARLY, EARLY_CHARACTERS = 1_000, 4_096
# Nodes of the broker whose confirmation is waited for, one after another.
PATIENCE = 3

log = logging.getLogger(__name__)


class NotTaken(Exception):
    """The task isn't known to be taken; the client may ask again."""


class Overloaded(NotTaken):
    """This agent has enough to do, or the queue is full."""


class Service(Protocol):
    @property
    def name(self) -> str: ...

    @property
    def keeps_tasks(self) -> bool:
        """Whether a task that was taken outlives this process."""

    async def submit(self, task_id: str, request: TaskRequest, awaited: bool = True) -> None:
        """`awaited`: whether `wait` or `follow` comes next."""

    async def send(self, task: str, tenant: int, task_id: str, arguments: Mapping[str, Any]) -> None:
        """Queues a task of the platform by its name. `wait` returns its result."""

    async def wait(self, task_id: str, tenant: int, seconds: float) -> Answer | None: ...

    async def find(self, task_id: str, tenant: int) -> Answer | None: ...

    async def tenants(self, task_id: str) -> set[int]:
        """The tenants that may have a result with this ID."""

    async def forget(self, tenant: int, task_ids: Sequence[str]) -> None:
        """Deletes the tenant's results with these IDs."""

    def follow(self, task_id: str, request: TaskRequest, seconds: float) -> AsyncIterator[str | Answer]:
        """Yields the stream's new text ("" during a pause), and then the result. Gives up after `seconds` without new text."""

    def attending(self, task_id: str, request: TaskRequest, since: float) -> AbstractAsyncContextManager[None]:
        """Keeps a chat from being cancelled while its client waits. `since` is just before the submission, or 0 if the client resumes a stream."""
        return contextlib.nullcontext()

    async def is_generating(self, task_id: str, tenant: int) -> bool:
        """False if the task is known to still wait for a worker or a model server."""
        return True

    def discard(self, task_id: str, tenant: int) -> None:
        """Deletes a delivered result that no client can request again."""
        return

    def abandon(self, request: TaskRequest, occasion: str) -> None:
        """Notes that a request got no result, so that its client's retry can join the task."""
        return

    async def take_abandoned(self, request: TaskRequest) -> str:
        """The occasion that `abandon` has noted for an equal request, or an empty string. Only one caller gets it."""
        return ""

    async def new_tokens(self) -> Sequence[tuple[Sequence[str], int]]:
        """The tokens that no agent has counted yet, by consumer, model and type."""
        return ()

    def new_space_rejections(self) -> int:
        """The requests since the last call that were rejected because Redis had no space for their results."""
        return 0

    async def close(self) -> None: ...


class QueueService(Service):
    """Publishes to the agent's partition, and is told when there is an answer.

    It also looks for the answers in Redis, for all who wait at once: more and more seldom, as long as it finds none that it wasn't told of.
    """

    name = "queue"
    keeps_tasks = True

    def __init__(self, app: Celery, connect: Callable[[], State], poll_seconds: float, publish_seconds: float) -> None:
        self._app, self._connect, self._poll_seconds = app, connect, poll_seconds
        self._publisher, self._patience_seconds = Publisher(app, publish_seconds), PATIENCE * publish_seconds
        self._readers = ThreadPoolExecutor(READERS, "answers")
        self._state: State | None = None
        self._lock = threading.Lock()
        # With the time at which each began to wait.
        self._waiting: dict[TaskKeys, dict[asyncio.Future[Answer], float]] = {}
        # By the Redis keys that notifications name.
        self._early: OrderedDict[str, str] = OrderedDict()
        self._followed: dict[str, asyncio.Queue[tuple[str, int, str]]] = {}
        self._notifications: Notifications | None = None
        self._looking: set[asyncio.Task[int | None]] = set()  # asyncio itself forgets tasks that nobody holds
        self._poller: asyncio.Task[None] | None = None
        self._pause = poll_seconds  # between two looks; it outlasts the moments in which nobody waits

    def state(self) -> State:
        """Connected when first needed: tasks are taken while Redis is away, too."""
        with self._lock:
            if self._state is None:
                self._state = self._connect()
            return self._state

    async def submit(self, task_id: str, request: TaskRequest, awaited: bool = True) -> None:
        await self._submit(TaskKeys(task_id, request.tenant_id, submitted_at=time.time()), request, awaited)

    async def _submit(self, keys: TaskKeys, request: TaskRequest, awaited: bool) -> None:
        task = IN_ORDER if request.in_order else UNORDERED
        await self._publish(task, keys, request.model_dump(exclude={"task_id"}), awaited)

    async def send(self, task: str, tenant: int, task_id: str, arguments: Mapping[str, Any]) -> None:
        await self._publish(task, TaskKeys(task_id, tenant, submitted_at=time.time()), arguments, awaited=True)

    async def _publish(self, task: str, keys: TaskKeys, arguments: Mapping[str, Any], awaited: bool) -> None:
        task_id, notifications = keys.task_id, self._listen()
        # Word of an answer goes to every node of Redis, so there is none for nobody.
        channel = notifications.channel if awaited else ""
        # What was told of this id before may have been deleted since.
        self._early.pop(keys.answer, None)
        try:
            with tracing.span("publish", SpanKind.PRODUCER, task=task, id=task_id):
                await self._publisher.publish(task, task_id, arguments, channel, self._patience_seconds, keys.headers())
        except (CannotPublish, NotConfirmed) as error:
            log.warning("cannot publish a task to RabbitMQ: %r", error)
            if isinstance(error, Rejected):
                raise Overloaded(f"cannot queue the task: {error}") from error
            # Only the log has the other errors' text, which can name a broker's address.
            cause = "has no queue for it" if isinstance(error, CannotPublish) else "is unavailable"
            raise NotTaken(f"cannot queue the task: RabbitMQ {cause}") from error

    async def find(self, task_id: str, tenant: int) -> Answer | None:
        return await self._run(self._readers, lambda: result_of(self.state(), TaskKeys(task_id, tenant)))

    async def tenants(self, task_id: str) -> set[int]:
        return await self._run(self._readers, lambda: tenants_of(self.state(), task_id))

    async def forget(self, tenant: int, task_ids: Sequence[str]) -> None:
        tasks = [TaskKeys(task_id, tenant) for task_id in task_ids]
        await self._run(self._readers, lambda: delete_results(self.state(), tasks))

    def _listen(self) -> Notifications:
        if self._notifications is None:
            loop = asyncio.get_running_loop()

            def told(key: str, answer: str) -> None:
                loop.call_soon_threadsafe(self._told, key, answer)

            self._notifications = Notifications(self.state, told)
            self._notifications.start()
            self._publisher.start()
        return self._notifications

    def _told(self, key: str, answer: str) -> None:
        if key.endswith(f":{PIECES}"):
            if key in self._followed:
                attempt, number, text = answer.split(" ", 2)
                self._followed[key].put_nowait((attempt, int(number), text))
            return
        keys = TaskKeys.of_answer(key)
        if keys.tenant is None:
            # From a worker of version 0.1.0. The result can be any tenant's, so each waiting tenant reads its own.
            self._remember(key, "")
            self._look_soon([each for each in self._waiting if each.task_id == keys.task_id])
        elif keys not in self._waiting:
            self._remember(key, answer if len(answer) <= EARLY_CHARACTERS else "")
        elif answer:
            self._answer(keys, json.loads(answer))
        else:
            self._look_soon([keys])

    def _remember(self, key: str, answer: str) -> None:
        self._early[key] = answer
        if len(self._early) > EARLY:
            self._early.popitem(last=False)

    def _answer(self, keys: TaskKeys, answer: Answer) -> None:
        waiting = self._waiting.pop(keys, {})
        # The notice of an erased or cancelled task is not for a later submission with the same ID.
        if later := {future: since for future, since in waiting.items() if since > answer.get(UNTIL, math.inf)}:
            self._waiting[keys] = later
        for future in waiting:
            if future not in later and not future.done():
                future.set_result({name: value for name, value in answer.items() if name != UNTIL})

    async def wait(self, task_id: str, tenant: int, seconds: float | None, since: float | None = None) -> Answer | None:
        """`since` is the time of the first call, for a caller that waits repeatedly."""
        keys, future = TaskKeys(task_id, tenant), asyncio.get_running_loop().create_future()
        self._waiting.setdefault(keys, {})[future] = since or time.time()
        if keys.answer in self._early:
            # Not at once: the task that holds the request's leases is about to wait too.
            future.get_loop().call_soon(self._told, keys.answer, self._early.pop(keys.answer))
        elif keys.shared_answer in self._early:
            self._look_soon([keys])
        if self._poller is None or self._poller.done():
            # For all who wait, so in nobody's trace.
            self._poller = asyncio.create_task(self._poll(), context=contextvars.Context())
        try:
            return cast(Answer, await asyncio.wait_for(future, seconds))
        except TimeoutError:
            return None
        finally:
            # Who goes is looked for no more.
            others = self._waiting.get(keys, {})
            others.pop(future, None)
            if not others:
                self._waiting.pop(keys, None)

    async def follow(self, task_id: str, request: TaskRequest, seconds: float) -> AsyncIterator[str | Answer]:
        """Raises Diverged if what was passed on can't be gone on with."""
        keys, text = TaskKeys(task_id, request.tenant_id), Growing()
        # The shared key is for workers of version 0.1.0. `pieces_of` explains why it cannot have another tenant's text.
        told = self._followed[keys.pieces] = self._followed[keys.shared_pieces] = asyncio.Queue()
        whole, deadline = asyncio.create_task(self.wait(task_id, request.tenant_id, None)), time.monotonic() + seconds
        try:
            while not whole.done():
                if time.monotonic() > deadline:
                    return
                piece = asyncio.create_task(told.get())
                try:
                    await asyncio.wait({piece, whole}, timeout=QUIET_SECONDS, return_when=asyncio.FIRST_COMPLETED)
                finally:
                    quiet = piece.cancel()
                if quiet or not text.add(*piece.result()):
                    if whole.done():
                        break
                    # Something is missing, or it is so quiet that it may be.
                    with contextlib.suppress(RedisError, OSError):
                        text.replace(await self._run(self._readers, lambda: pieces_of(self.state(), keys)))
                if news := text.news():
                    deadline = time.monotonic() + seconds
                yield news
            answer = whole.result()
            if answer is not None:
                yield answer
        finally:
            for key in (keys.pieces, keys.shared_pieces):
                if self._followed.get(key) is told:  # a repeated request can have replaced it
                    del self._followed[key]
            whole.cancel()

    async def _poll(self) -> None:
        while self._waiting:
            await asyncio.sleep(self._pause)
            found = await self._look(list(self._waiting))
            # Workers of an earlier release don't tell, and a subscription may be lost.
            told = self._notifications is not None and self._notifications.listening
            self._pause = (
                self._poll_seconds
                if found or (found is not None and not told)
                else min(2 * self._pause, LONGEST_PAUSE_SECONDS)
            )

    def _look_soon(self, tasks: list[TaskKeys]) -> None:
        looking = asyncio.create_task(self._look(tasks), context=contextvars.Context())
        self._looking.add(looking)
        looking.add_done_callback(self._looking.discard)

    async def _look(self, tasks: list[TaskKeys]) -> int | None:
        """How many answers were found that nobody has told of meanwhile; None if Redis couldn't be asked."""
        if not tasks:
            return 0
        try:
            answers = await self._run(self._readers, lambda: results_of(self.state(), tasks))
        except (RedisError, OSError) as error:
            log.warning("cannot read task results from Redis: %r", error)
            return None
        untold = answers.keys() & self._waiting.keys()
        for keys in untold:
            self._answer(keys, answers[keys])
        return len(untold)

    async def _run(self, threads: ThreadPoolExecutor, call: Callable[[], T]) -> T:
        """With the caller's trace, which a thread of the pool doesn't know."""
        return await asyncio.get_running_loop().run_in_executor(threads, contextvars.copy_context().run, call)

    async def close(self) -> None:
        if self._poller:
            self._poller.cancel()
            with contextlib.suppress(asyncio.CancelledError):
                await self._poller
        if self._notifications:
            await asyncio.to_thread(self._notifications.stop)
            await asyncio.to_thread(self._publisher.close)
        self._readers.shutdown()
        self._app.close()
        if self._state:
            self._state.client.close()


class LocalService(Service):
    """Does tasks itself, so many at a time and in the order in which they came. What it has is lost with it."""

    name = "local"
    keeps_tasks = False

    def __init__(self, backend: Backend, concurrency: int, max_waiting: int) -> None:
        self._backend, self._most = backend, concurrency + max_waiting
        self._threads = ThreadPoolExecutor(concurrency, "inference")
        self._tasks: OrderedDict[tuple[str, int], asyncio.Future[Answer]] = OrderedDict()
        self._unfinished = 0

    async def submit(self, task_id: str, request: TaskRequest, awaited: bool = True) -> None:
        if (task_id, request.tenant_id) in self._tasks:
            return
        if self._unfinished >= self._most:
            raise Overloaded(f"this agent is at its limit of {self._unfinished} unfinished tasks")
        self._unfinished += 1
        self._tasks[task_id, request.tenant_id] = asyncio.ensure_future(self._work(request))
        while len(self._tasks) > REMEMBERED and next(iter(self._tasks.values())).done():
            self._tasks.popitem(last=False)

    async def send(self, task: str, tenant: int, task_id: str, arguments: Mapping[str, Any]) -> None:
        raise NotTaken(f"the task {task} needs workers, but SUTAZAI_AGENT_EXECUTION is local")

    async def _work(self, request: TaskRequest) -> Answer:
        loop = asyncio.get_running_loop()
        try:
            here = contextvars.copy_context()  # with the request's trace, which a thread of the pool doesn't know
            return await loop.run_in_executor(self._threads, here.run, answered, self._backend, request)
        # Whatever a backend raises is this task's failure and nobody else's.
        except Exception as error:
            log.warning("a task failed: %r", error)
            return failed(request, reason_of(error))
        finally:
            self._unfinished -= 1

    async def wait(self, task_id: str, tenant: int, seconds: float) -> Answer | None:
        task = self._tasks.get((task_id, tenant))
        if task is None:
            return None
        try:
            # The task goes on when who waits for it goes.
            return await asyncio.wait_for(asyncio.shield(cast("Awaitable[Answer]", task)), seconds)
        except TimeoutError:
            return None

    async def find(self, task_id: str, tenant: int) -> Answer | None:
        task = self._tasks.get((task_id, tenant))
        return task.result() if task is not None and task.done() else None

    async def tenants(self, task_id: str) -> set[int]:
        return {tenant for each, tenant in self._tasks if each == task_id}

    async def forget(self, tenant: int, task_ids: Sequence[str]) -> None:
        for task_id in task_ids:
            self._tasks.pop((task_id, tenant), None)

    async def follow(self, task_id: str, request: TaskRequest, seconds: float) -> AsyncIterator[str | Answer]:
        """In one piece: this process doesn't tell how far it is."""
        answer = await self.wait(task_id, request.tenant_id, seconds)
        if answer is not None:
            yield answer

    async def close(self) -> None:
        self._threads.shutdown(wait=False, cancel_futures=True)
