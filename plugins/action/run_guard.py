"""Locks the platform and compares the inventory's revision. The module of the same name is the documentation."""

from __future__ import annotations

import contextlib
import json
import shlex
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader
from ansible.utils.display import Display
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_revision, run_lock
from ansible_collections.sutazai.platform.plugins.plugin_utils.run_lock import Holder, HostError, Lock

OPTIONS = {
    "step": {"type": "str", "choices": ["request", "hold"], "required": True},
    "requests": {"type": "list", "elements": "dict", "default": []},
    "last": {"type": "bool", "default": True},
    "recovery": {"type": "bool", "default": False},
    "record": {"type": "bool", "default": True},
    "take_lock": {"type": "str", "default": ""},
    "rollback": {"type": "str", "default": ""},
    "wait_seconds": {"type": "int", "default": 0},
    "root": {"type": "str", "default": ""},
}
LOCKS = "/run/sutazai-runs"  # a full disk does not affect /run
REVISION = "/var/lib/sutazai-revision"
RECORD = 'set -e; umask 077; mkdir -p "${1%/*}"; printf "%s\\n" "$2" >"$1.new"; sync "$1.new"; mv "$1.new" "$1"'


class ActionModule(ActionBase):
    _connection: Any

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.options = self.validate_argument_spec(OPTIONS)[1]
        self.revision_file = self.options["root"] + REVISION
        self.use_own_connection()
        playbooks = ", ".join(Path(name).name for name in context.CLIARGS.get("args", ()))
        run = run_lock.this_run(self.options["recovery"], playbooks)
        lock = Lock(self.execute, self.options["root"] + LOCKS, run)
        try:
            if self.options["step"] == "request":
                return {"changed": False, **self.request(lock)}
            return {"changed": False, **self.hold(lock, (task_vars or {})["ansible_inventory_sources"])}
        except HostError as error:
            Display().warning(f"{self._task.delegate_to} cannot store this run's lock and revision: {error}")
            return {"changed": False, "refusal": "", "unavailable": True}

    def use_own_connection(self) -> None:
        """The lock outlives this task, but a strategy such as Mitogen ends its connections with the worker."""
        given = self._connection
        if given.transport in ("ssh", "local"):
            self._connection = connection_loader.get(f"ansible.builtin.{given.transport}", self._play_context)
            self._connection.set_options()
            for name, value in given.get_options().items():
                if self._connection.has_option(name) and value is not None:
                    self._connection.set_option(name, value)
            self._connection.set_become_plugin(given.become)

    def execute(self, command: str) -> str:
        try:
            result = ActionBase._low_level_execute_command(self, command)
        except (AnsibleError, OSError) as error:
            raise HostError(str(error).strip()) from error
        if result["rc"]:
            raise HostError(f"{result['stdout']} {result['stderr']}".strip())
        return str(result["stdout"])

    def request(self, lock: Lock) -> dict[str, Any]:
        result = {"refusal": ""} if self._task.check_mode else self.wait_for(lock)
        output = self.execute(f"[ ! -e {shlex.quote(self.revision_file)} ] || cat {shlex.quote(self.revision_file)}")
        with contextlib.suppress(ValueError):  # a damaged record must not block every run
            return {**result, "applied": json.loads(output[output.index("{") :])}
        return result

    def may_evict(self, holder: Holder) -> bool:
        return holder["id"] == self.options["take_lock"] or (self.options["recovery"] and not holder["recovery"])

    def wait_for(self, lock: Lock) -> dict[str, Any]:
        """Another run's lock is final only after that run has renewed it. A killed run's lock expires instead."""
        evicted: dict[str, bool] = {}
        seen: dict[str, int] = {}
        deadline = time.monotonic() + self.options["wait_seconds"]
        while holders := lock.take(evicted):
            holder = holders[0]
            if run_lock.has_started(holder, lock.run):
                return {"refusal": "", "nested": True}
            if run_lock.has_exited(holder) or self.may_evict(holder):
                evicted[holder["id"]] = not run_lock.has_exited(holder)
                continue
            if holder["id"] not in seen:
                Display().display(f"Waiting for the platform's lock: {run_lock.describe(holder)}.")
            alive = seen.setdefault(holder["id"], holder["renewals"]) != holder["renewals"]
            # After a backward step of the host's clock, the lock would not expire.
            if time.monotonic() > deadline + (0 if alive else 3 * run_lock.EXPIRY_SECONDS):
                return {"refusal": refusal(holder)}
            time.sleep(2)
        return {"refusal": "", "evicted": evicted}

    def hold(self, lock: Lock, sources: list[str]) -> dict[str, Any]:
        requests = self.options["requests"]
        records = [each["applied"] for each in requests if each.get("applied")]
        applied: dict[str, Any] = max(records, key=lambda record: record["number"], default={})
        evicted = {name: alive for each in requests for name, alive in each.get("evicted", {}).items()}
        problem = next((each["refusal"] for each in requests if each["refusal"]), "")
        try:
            revision, problem = (None, problem) if problem else self.compare(sources, applied, lock.run)
        except AnsibleError as error:
            revision, problem = None, "" if self.options["recovery"] else str(error)
        if self._task.check_mode:
            return {"refusal": problem}
        if problem or any(each.get("nested") for each in requests):
            lock.release()
        elif holders := lock.renew(evicted):
            problem = refusal(holders[0])
        else:
            lock.keep_in_background()
            if self.options["last"] and any(evicted.values()):
                Display().warning("This run has taken the lock of another run, and waits until that run has stopped.")
                time.sleep(2 * run_lock.RENEW_SECONDS)
        if revision is not None and (revision or applied) and not problem:
            now = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime())
            record = {**revision, "number": applied.get("number", 0) + 1, "operator": lock.run["operator"], "time": now}
            self.execute(shlex.join(["sh", "-c", RECORD, "sh", self.revision_file, json.dumps(record)]))
        return {"refusal": problem}

    def compare(self, sources: list[str], applied: Mapping[str, Any], run: Holder) -> tuple[dict[str, Any] | None, str]:
        """The revision to record, or None to keep the applied one, and the refusal."""
        revision, lacking = inventory_revision.compare(sources, applied, run_lock.start_time(run))
        if not lacking or self.options["rollback"] == inventory_revision.code(applied):
            if not self.options["record"]:
                return None, ""
            if revision.get("changes") and not self._task.check_mode:
                Display().warning(f"Commit and push {', '.join(revision['changes'])}. Other clones need these changes.")
            return revision, ""
        problem = (
            f"This inventory is older than the one that {applied['operator']} applied at {applied['time']}, and could "
            f"restore revoked keys. It lacks {lacking}."
        )
        if self.options["recovery"] or self._task.check_mode:
            Display().warning(problem)
            return None, ""
        return None, f"{problem} To roll back on purpose, add -e platform_rollback={inventory_revision.code(applied)}."


def refusal(holder: Holder) -> str:
    return (
        f"The platform is locked: {run_lock.describe(holder)}. Wait for that run, for example with "
        f"-e platform_lock_wait_seconds=1800. To stop that run instead, add -e platform_take_lock={holder['id']}."
    )
