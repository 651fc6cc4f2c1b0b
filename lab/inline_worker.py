"""A worker of Ansible's that may do its task in the controller's own process: for many tasks the fork costs more than they do."""

from __future__ import annotations

from typing import Any

from ansible._internal._task import TaskContext
from ansible.executor.process.worker import WorkerProcess
from ansible.executor.task_executor import TaskExecutor
from ansible.playbook.task import Task

# They ask no host and wait for nothing.
WITHOUT_HOST = frozenset(
    f"ansible.builtin.{name}"
    for name in (
        *("assert", "debug", "fail", "include_role", "include_tasks", "include_vars", "set_fact"),
        "validate_argument_spec",
    )
) | {"sutazai.platform.check_rules"}
# They wait for a reply from the controller, so they cannot run in its process.
CALL_CONTROLLER = frozenset({"ansible.builtin.add_host", "ansible.builtin.group_by"})


class NotSkipped(BaseException):
    """Not an Exception, which the executor would make the task's result."""


class InlineWorker(WorkerProcess):
    """Runs tasks in this process, one host after the other, except those in CALL_CONTROLLER."""

    def start(self) -> None:
        if self._task.resolved_action in CALL_CONTROLLER:
            super().start()
        else:
            self.work(self._task.copy(exclude_tasks=True))

    def work(self, task: Task) -> None:
        """Runs the task and sends its result. The executor changes its task, variables and context, so it gets copies."""
        with TaskContext.create(task=task, task_vars=dict(self._task_vars), host_name=self._host.name):
            task.squash()
            result = TaskExecutor(
                *(self._host, self._play_context.copy(), self._loader),
                *(self._shared_loader_obj, self._final_q, self._variable_manager),
            ).run()
            result.finalize_registered_values()
            task.ignore_errors, task.ignore_unreachable = result.ignore_errors, result.ignore_unreachable
            self._final_q.send_task_result(self._host, task, result)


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
