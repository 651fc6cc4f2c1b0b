"""Locks the platform, and compares the inventory's revision and keys. The module of the same name is the documentation."""

from __future__ import annotations

import contextlib
import itertools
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
from ansible.template import trust_as_template
from ansible.utils.display import Display
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_revision, revoked_keys, run_lock
from ansible_collections.sutazai.platform.plugins.plugin_utils.run_lock import Holder, HostError, Lock

OPTIONS = {
    "step": {"type": "str", "choices": ["request", "hold"], "required": True},
    "requests": {"type": "list", "elements": "dict", "default": []},
    "last": {"type": "bool", "default": True},
    "recovery": {"type": "bool", "default": False},
    "defer": {"type": "bool", "default": False},
    "inherited": {"type": "dict", "default": {}},
    "restore_keys": {"type": "str", "default": ""},
    "record": {"type": "bool", "default": True},
    "take_lock": {"type": "str", "default": ""},
    "rollback": {"type": "str", "default": ""},
    "wait_seconds": {"type": "int", "default": 0},
    "root": {"type": "str", "default": ""},
}
TABLES = ("gateway_routes", "kong_routes", "envoy_gateway_routes", "haproxy_routes")
LOCKS = "/run/sutazai-runs"  # a full disk does not affect /run
REVISION = "/var/lib/sutazai-revision"
#: Not part of the revision, which the release 0.3.0 would rewrite without it.
STATE = "/var/lib/sutazai-guard"
FILES = {"applied": REVISION, "state": STATE}
RECORD = 'set -e; umask 077; mkdir -p "${1%/*}"; printf "%s\\n" "$2" >"$1.new"; sync "$1.new"; mv "$1.new" "$1"'


class ActionModule(ActionBase):
    _connection: Any

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.options = self.validate_argument_spec(OPTIONS)[1]
        self.variables = task_vars or {}
        self.use_own_connection()
        playbooks = ", ".join(Path(name).name for name in context.CLIARGS.get("args", ()))
        run = run_lock.this_run(self.options["recovery"], playbooks)
        lock = Lock(self.execute, self.options["root"] + LOCKS, run)
        try:
            if self.options["step"] == "request":
                return {"changed": False, **self.request(lock)}
            return {"changed": False, **self.hold(lock)}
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

    def read(self, name: str) -> dict[str, Any]:
        path = shlex.quote(self.options["root"] + name)
        output = self.execute(f"[ ! -e {path} ] || cat {path}")
        with contextlib.suppress(ValueError):  # a damaged record must not block every run
            return dict(json.loads(output[output.index("{") :]))
        return {}

    def write(self, name: str, record: Mapping[str, Any]) -> None:
        self.execute(shlex.join(["sh", "-c", RECORD, "sh", self.options["root"] + name, json.dumps(record)]))

    def request(self, lock: Lock) -> dict[str, Any]:
        result = {"refusal": ""} if self._task.check_mode else self.wait_for(lock)
        return result | {key: record for key, name in FILES.items() if (record := self.read(name))}

    def may_evict(self, holder: Holder) -> bool:
        return holder["id"] == self.options["take_lock"] or (self.options["recovery"] and not holder["recovery"])

    def wait_for(self, lock: Lock) -> dict[str, Any]:
        """Takes a provisional lock. Another run's lock is final only once it is renewed, so a killed run's lock expires."""
        evicted: dict[str, bool] = {}
        seen: dict[str, int] = {}
        deadline = time.monotonic() + self.options["wait_seconds"]
        while holders := lock.take(evicted):
            holder = holders[0]
            if run_lock.has_started(holder, lock.run):
                return {"refusal": "", "nested": True}
            if self.options["defer"] and self.may_evict(holder) and not run_lock.has_exited(holder):
                return {"refusal": "", "deferred": True}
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

    def hold(self, lock: Lock) -> dict[str, Any]:
        requests, inherited = self.options["requests"], self.options["inherited"]
        applied, last = newest(requests, "applied"), newest(requests, "state")
        counters = revoked_keys.merged(
            each.get("state", {}).get("keys", {}) for each in [*requests, {"state": inherited}]
        )
        problem = next((each["refusal"] for each in requests if each["refusal"]), "")
        revision, older, problem = (None, "", problem) if problem else self.compare(applied, lock.run)
        if not problem:
            counters, problem = self.compare_keys(counters, self.options["record"] and not older)
        if self._task.check_mode:
            return {"refusal": problem, "older": older}
        if problem or any(each.get("deferred") for each in requests):
            lock.release()
            return {"refusal": problem, "older": older}
        nested = any(each.get("nested") for each in requests)
        state = {
            "id": inherited.get("id") or last.get("id") or lock.run["id"].removeprefix("run-"),
            "number": last.get("number", 0) + (not nested),
            "run": last.get("run") if nested else lock.run["id"],
            "operator": lock.run["operator"],
            "keys": counters,
        }
        if nested:
            lock.release()
        elif problem := self.keep(lock, state["number"]):
            return {"refusal": problem}
        if revision is not None and (revision or applied):
            now = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime())
            number = applied.get("number", 0) + 1
            self.write(REVISION, {**revision, "number": number, "operator": lock.run["operator"], "time": now})
        if not (last or self.options["record"]):  # uninstall must leave no file on a host without the platform
            return {"refusal": "", "older": older, "held": True}
        self.write(STATE, state)
        revoked = any(count % 2 == 0 for count in counters.values())
        return {"refusal": "", "older": older, "held": True, "state": state, "revoked": revoked}

    def operator_after(self, number: int, run: Holder) -> str:
        """Returns the operator of the host's last run if that is another run with a higher number, or else ""."""
        last = self.read(STATE)
        return str(last["operator"]) if last.get("number", 0) > number and last.get("run") != run["id"] else ""

    def keep(self, lock: Lock, number: int) -> str:
        """Makes the lock final, or returns the refusal."""
        evicted = {name: alive for each in self.options["requests"] for name, alive in each.get("evicted", {}).items()}
        if holders := lock.renew(evicted):
            return refusal(holders[0])
        if name := self.operator_after(number - 1, lock.run):  # this run was suspended after its request
            lock.release()
            return f"{name} has started a later run. Pull, and repeat the command."
        lock.keep_in_background(lambda: self.operator_after(number, lock.run))
        if self.options["last"] and any(evicted.values()):
            Display().warning("This run has taken the lock of another run, and waits until that run has stopped.")
            time.sleep(2 * run_lock.RENEW_SECONDS)
        return ""

    def compare(self, applied: Mapping[str, Any], run: Holder) -> tuple[dict[str, Any] | None, str, str]:
        """Returns the revision to record or None, the warning about an older inventory, and the refusal."""
        sources = self.variables["ansible_inventory_sources"]
        try:
            revision, lacking = inventory_revision.compare(sources, applied, run_lock.start_time(run))
        except AnsibleError as error:
            return (None, str(error), "") if self.options["recovery"] else (None, "", str(error))
        if not lacking or self.options["rollback"] == inventory_revision.code(applied):
            if not self.options["record"]:
                return None, "", ""
            if revision.get("changes") and not self._task.check_mode:
                Display().warning(f"Commit and push {', '.join(revision['changes'])}. Other clones need these changes.")
            return revision, "", ""
        older = (
            f"This inventory is older than the one that {applied['operator']} applied at {applied['time']}, and could "
            f"restore revoked keys or passwords. It lacks {lacking}."
        )
        if self.options["recovery"] or self._task.check_mode:
            Display().warning(older)
            return None, older, ""
        return (
            None,
            "",
            f"{older} To roll back on purpose, add -e platform_rollback={inventory_revision.code(applied)}.",
        )

    def inventory_keys(self, hosts: list[str]) -> revoked_keys.Keys | None:
        """Returns the keys that the edge's hosts would get, or None if they have no routing table."""
        hostvars = self.variables["hostvars"]
        tables: list[Any] = []
        signing: list[Any] = []
        for host in dict.fromkeys(hosts):
            own = hostvars.raw_get(host)  # hostvars[host] cannot evaluate a value that uses hostvars
            templar = self._templar.copy_with_new_env(available_variables={**own, "hostvars": hostvars})
            for name in filter(own.__contains__, TABLES):
                tables.append(
                    templar.evaluate_expression(trust_as_template(f"({name} or {{}}).get('consumers') or []"))
                )
            signing += templar.template(own.get("platform_identity_keys")) or []
        return revoked_keys.of_inventory(itertools.chain(*tables), signing) if tables else None

    def compare_keys(self, counters: dict[str, int], revoke: bool) -> tuple[dict[str, int], str]:
        """Returns the keys' counters after this run, and the refusal."""
        balancers = self.variables["groups"].get("load_balancers", [])
        try:
            keys = self.inventory_keys([*balancers, *self.variables["groups"].get("gateways", [])])
        except (AnsibleError, AttributeError, TypeError) as error:
            problem = f"The consumers in gateway_routes cannot be checked for revoked keys. Fix them: {error}"
            if self.options["record"] and not self.options["recovery"]:
                return counters, problem
            Display().warning(problem)  # the stores' backups and recovery need no consumer
            return counters, ""
        if keys is None:
            return counters, ""
        served = [self.variables.get("__pki_keys", {}).get("served", {}).get(host, []) for host in balancers]
        problem = revoked_keys.refusal(counters, keys, served, self.options["restore_keys"])
        if problem and self._task.check_mode:
            Display().warning(problem)
            return counters, ""
        return revoked_keys.updated(counters, keys, served) if revoke else counters, problem


def newest(requests: list[dict[str, Any]], kind: str) -> dict[str, Any]:
    records: list[dict[str, Any]] = [each.get(kind, {}) for each in requests]
    return max(records, key=lambda record: record.get("number", 0), default={})


def refusal(holder: Holder) -> str:
    return (
        f"The platform is locked: {run_lock.describe(holder)}. Wait for that run, for example with "
        f"-e platform_lock_wait_seconds=1800. To stop that run instead, add -e platform_take_lock={holder['id']}."
    )
