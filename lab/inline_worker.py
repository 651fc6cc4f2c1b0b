"""A worker of Ansible's that may do its task in the controller's own process: for many tasks the fork costs more than they do."""

from __future__ import annotations

from typing import Any

from ansible._internal._task import TaskContext
from ansible.executor.process.worker import WorkerProcess
from ansible.executor.task_executor import TaskExecutor
from ansible.executor.task_result import _RawTaskResult
from ansible.playbook.task import Task

# They ask no host and wait for nothing.
WITHOUT_HOST = frozenset(
    f"ansible.builtin.{name}"
    for name in (
        *("assert", "debug", "fail", "group_by", "include_role", "include_tasks", "include_vars", "set_fact"),
        "validate_argument_spec",
    )
) | {"sutazai.platform.check_rules"}


class NotSkipped(BaseException):
    """Not an Exception, which the executor would make the task's result."""


class InlineWorker(WorkerProcess):
    """Does every task here, so hosts have theirs one after the other. It has ended when start() returns."""

    def start(self) -> None:
        self.work(self._task.copy(exclude_tasks=True))

    def work(self, task: Task) -> None:
        """The executor writes into its task, its variables and its context, so it gets copies."""
        with TaskContext(task):
            result = TaskExecutor(
                *(self._host, task, dict(self._task_vars), self._play_context.copy()),
                *(self._loader, self._shared_loader_obj, self._final_q, self._variable_manager),
            ).run()
            self._final_q.send_task_result(
                _RawTaskResult(host=self._host, task=task, return_data=result, task_fields=task.dump_attrs())
            )


class ThriftyWorker(InlineWorker):
    """Is a process of its own only for a task that goes to a host. Those that are skipped or need none are half of all."""

    def start(self) -> None:
        if self._task.action in WITHOUT_HOST and not (self._task.until or self._task.retries):
            super().start()
        elif not self.skipped():
            WorkerProcess.start(self)

    def skipped(self) -> bool:
        """True if the task has its result, because its condition is false or wrong."""
        if not self._task.when or self._task.loop is not None or self._task.loop_with:
            return False
        task = self._task.copy(exclude_tasks=True)
        task.post_validate = not_skipped  # the executor's next step after the condition
        try:
            self.work(task)
        except NotSkipped:
            return False
        return True


def not_skipped(**_given: Any) -> None:
    raise NotSkipped
