# Apache License 2.0 (see LICENSE)
"""The steps that move virtual hosts from an old broker to a new one and back.

Each step takes a fresh inventory of both brokers, and runs the checks of all virtual hosts before it changes any of them.
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import ExitStack
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration import rabbitmq_fences as fences
from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry, refuse_blockers, result
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_broker import (
    Broker,
    wait,
    wait_for_counts,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_objects import (
    OWN,
    REHEARSAL,
    Choices,
    inlet_of,
    is_built_in,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_plan import CELERY_CONTROL
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_policies import above, exactly
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_shovels import runs_back
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_vhost import (
    Inventory,
    VirtualHost,
    clients_of,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import path
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.definitions import some

REHEARSED = 20
QUIET_SECONDS = 10.0
RELEASE = "Run sutazai.platform.migrate.release, then run this again."

Found = list[tuple[VirtualHost, Inventory]]


def virtual_hosts(given: Mapping[str, Any]) -> list[VirtualHost]:
    # A forced rollback never connects to the new broker.
    old, new = given["old"], given.get("new") or given["old"]
    listed = given.get("vhosts") or [{"name": old["vhost"], "new_name": new["vhost"], "leave": given["leave"]}]
    if given.get("vhosts") and given["leave"]:
        raise Stopped(
            "migration_rabbitmq_leave does not apply to migration_rabbitmq_vhosts. Set leave in the entry of each virtual host."
        )
    names = ("without", "leave_new", "leave_users", "leave_parameters")
    shared: dict[str, Any] = {name: frozenset(given.get(name) or ()) for name in names}
    found = []
    for each in listed:
        target = each.get("new_name") or each["name"]
        choices = Choices(
            leave=frozenset(each.get("leave") or ()), leave_temporary=bool(given.get("leave_temporary")), **shared
        )
        found.append(
            VirtualHost({**old, "vhost": each["name"]}, {**new, "vhost": target}, choices, target == new["vhost"])
        )
    if len({each.old.vhost for each in found}) < len(found) or len({each.new.vhost for each in found}) < len(found):
        raise Stopped(
            "migration_rabbitmq_vhosts uses a name or new_name twice. Give each virtual host its own entry and target."
        )
    return found


class Move:
    """With `dry`, a step runs its checks and changes nothing."""

    def __init__(self, given: Mapping[str, Any], dry: bool = False) -> None:
        self.given, self.dry, self.vhosts = given, dry, virtual_hosts(given)
        self.old, self.new = self.vhosts[0].old, self.vhosts[0].new

    @property
    def changed(self) -> bool:
        return any(each.old.changed or each.new.changed for each in self.vhosts)

    # Inventory ------------------------------------------------------------------------------------

    def inventories(self) -> Found:
        for side in (self.old, self.new):
            require_administrator(side)
        return [(each, each.inventory()) for each in self.vhosts]

    def entries(self, found: Found) -> list[Entry]:
        """Everything on the old broker."""
        # A virtual host that is being deleted is listed without a name.
        listed = self.old.api.get("/api/vhosts?disable_stats=true")
        entries = [self.vhost_entry(each["name"]) for each in listed if "name" in each]
        if self.new.find("/api/shovels") is None:
            reason = (
                "The shovel plugins are not enabled on the new broker. Add rabbitmq_shovel and "
                "rabbitmq_shovel_management to rabbitmq_plugins, and run `sutazai.platform.site --tags rabbitmq`."
            )
            entries.append(Entry("plugin", "rabbitmq_shovel", "blocking", reason))
        return [*entries, *(entry for _vhost, inventory in found for entry in inventory.entries)]

    def vhost_entry(self, name: str) -> Entry:
        subject = f"The virtual host {name!r}"
        for each in self.vhosts:
            if each.old.vhost == name:
                return Entry("virtual host", repr(name), "moved", f"{subject} is {each.new.vhost!r} on the new broker.")
        if name in (self.given.get("leave_vhosts") or ()):
            return Entry("virtual host", repr(name), "left", f"{subject} is in migration_rabbitmq_leave_vhosts.")
        other = Broker("old", {**self.old.given, "vhost": name})
        queues = other.named("queues", "?disable_stats=true")
        if (
            not queues
            and all(map(is_built_in, other.named("exchanges", "?disable_stats=true")))
            and not other.clients()
        ):
            return Entry("virtual host", repr(name), "left", f"{subject} has no queues, exchanges or clients.")
        reason = (
            f"{subject} is in use on the old broker, with {len(queues)} queues. Add it to migration_rabbitmq_vhosts "
            "to move it, or to migration_rabbitmq_leave_vhosts to leave it behind."
        )
        return Entry("virtual host", repr(name), "blocking", reason)

    def report(self) -> dict[str, Any]:
        return result(self.entries(self.inventories()))

    def examine(self) -> dict[str, Any]:
        found = self.inventories()
        entries = self.entries(found)
        refuse_blockers(entries)
        number = len(queue_names(found))
        if not number:
            raise Stopped(
                "The old broker has no queue to migrate. Check migration_rabbitmq_vhost and migration_rabbitmq_vhosts."
            )
        says = [f"{counted(number)} can be migrated."]
        says += [each.reason for each in entries if each.reason and each.kind in ("queue", "user", "virtual host")]
        return {"says": [*says, *(note for _vhost, inventory in found for note in inventory.plan.notes)]}

    # Declarations ---------------------------------------------------------------------------------

    def declare(self) -> dict[str, Any]:
        found = self.inventories()
        refuse_blockers(self.entries(found))
        if self.dry:
            return {}
        for vhost, inventory in found:
            vhost.declare(inventory)
        self.verify(both_sides=False)
        queues = queue_names(found)
        return {
            "says": [f"Declared {counted(len(queues))} on the new broker."] if self.changed else [],
            "evidence": {"queues": queues},
        }

    def verify(self, both_sides: bool) -> None:
        """Reads both brokers again after a change."""
        if not self.changed:
            return
        for vhost in self.vhosts:
            found = vhost.inventory()
            refuse_blockers(found.entries)
            if found.wrong_policies():  # A queue that was just declared on the old broker has a policy there.
                vhost.set_policies(found)
                found = vhost.inventory()
            if lacking := [*found.lacking(), *(found.plan.to_old.names() if both_sides else [])]:
                raise Stopped(
                    f"The brokers still differ in the virtual host {vhost.old.vhost!r}: {some(lacking)}. Run this again."
                )

    def undeclare(self) -> dict[str, Any]:
        if any(each.record() for each in self.vhosts):
            wait_for_counts()
        for each in self.vhosts:
            each.check_undeclare()
        if not self.dry:
            for action in (VirtualHost.undeclare, VirtualHost.remove_users, VirtualHost.forget):
                for each in self.vhosts:
                    action(each)
        return {}

    # Messages -------------------------------------------------------------------------------------

    def rehearse(self) -> dict[str, Any]:
        """Shovels test messages there and back through a separate queue."""
        self.refuse_after_force()
        self.declare()
        if self.dry:
            return {}
        for each in self.vhosts:
            self.rehearse_in(each)
        return {
            "says": [f"{REHEARSED} test messages were shoveled to the new broker and back."],
            "evidence": {"messages": REHEARSED},
        }

    def rehearse_in(self, vhost: VirtualHost) -> None:
        sides, seconds = (vhost.old, vhost.new), self.given["wait_seconds"]

        def clean() -> None:
            vhost.new.delete(vhost.shovels.where(REHEARSAL))
            for side in sides:
                for kind, name in (("queues", REHEARSAL), ("exchanges", inlet_of(REHEARSAL)), ("policies", REHEARSAL)):
                    side.delete(path(kind, side.vhost, name))

        clean()
        try:
            for side, kind in zip(sides, ("classic", "quorum")):
                # This policy keeps a catch-all policy from expiring the test messages.
                policy = {"pattern": exactly([REHEARSAL]), "apply-to": "queues", "definition": {"max-length": 1000}}
                side.put(path("policies", side.vhost, REHEARSAL), {**policy, "priority": above(side.named("policies"))})
                side.put(path("queues", side.vhost, REHEARSAL), {"durable": True, "arguments": {"x-queue-type": kind}})
            for number in range(REHEARSED):
                vhost.old.publish(REHEARSAL, str(number))
            for back in (False, True):
                vhost.shovels.carry({REHEARSAL: True}, back)
                vhost.shovels.wait_until_running([REHEARSAL])
                wait_for_rehearsed(sides[not back], seconds)
        finally:
            clean()

    def refuse_after_force(self) -> None:
        if any(each.shovels.is_locked_out() and each.shovels.forward() for each in self.vhosts):
            raise Stopped(
                "A forced rollback has locked the shovels out of the old broker. Run sutazai.platform.migrate.rollback first."
            )

    def check_shovels(self, found: Found, back: bool) -> None:
        """A rollback is refused only for objects that would lose messages which are published on the new broker."""
        entries = [entry for _vhost, inventory in found for entry in inventory.plan.back]
        if not back:
            self.refuse_after_force()
            entries += self.entries(found)
        for vhost, inventory in found:
            source, target = (vhost.new, vhost.old) if back else (vhost.old, vhost.new)
            turned = {name for name, each in inventory.shovels.items() if runs_back(each) == back}
            pending = inventory.plan.queues.keys() - turned
            if not pending or (back and not inventory.new.exists):
                continue
            # A queue that expires is deleted with its messages while it has no consumer.
            unread = set(self.given["unread"]) - inventory.plan.expiring
            needed = (source.readers() & pending) - unread
            if alone := sorted(needed - (target.readers() if needed and inventory.new.exists else set())):
                reason = (
                    f"These queues have consumers only on the {source.name} broker: {some(alone)}. Start consumers on the "
                    f"{target.name} broker first, in the virtual host {target.vhost!r}. If the messages can wait and the queues "
                    "do not expire, add the queues to migration_rabbitmq_unread."
                )
                entries.append(Entry("queue", some(alone), "blocking", reason))
        refuse_blockers(entries)

    def switch(self, back: bool = False) -> dict[str, Any]:
        """From now on, shovels move every message to the other broker, for as long as clients publish to this one."""
        found = self.inventories()
        if back:
            found = [(vhost, inventory) for vhost, inventory in found if inventory.new.exists]
        return self.shovel(found, back)

    def shovel(self, found: Found, back: bool) -> dict[str, Any]:
        self.check_shovels(found, back)
        if self.dry:
            return {}
        for vhost, inventory in found:
            # The policies of blocked queues are unknown, so a rollback with blockers keeps the present policies.
            vhost.declare(
                inventory, both_sides=True, policies=all(each.status != "blocking" for each in inventory.plan.entries)
            )
        if not back:
            self.verify(both_sides=True)
        for vhost, inventory in found:
            vhost.shovels.remove(keep=inventory.plan.queues)
            vhost.shovels.carry(inventory.plan.queues, back)
        for vhost, inventory in found:
            vhost.shovels.wait_until_running(inventory.plan.queues)
        if self.changed:
            wait_for_counts()
        seconds = self.given["wait_seconds"] / max(len(found), 1)
        waiting = sum(vhost.shovels.drain(inventory.plan.queues, back, seconds) for vhost, inventory in found)
        queues, (source, target) = queue_names(found), ("new", "old") if back else ("old", "new")
        says = [f"Messages of {counted(len(queues))} are shoveled to the {target} broker."]
        says += [f"{waiting} messages are still on the {source} broker."] if waiting else []
        for _vhost, inventory in found:
            left = inventory.plan.back if back else inventory.plan.entries
            says += [each.reason for each in left if each.kind == "queue" and each.status == "left" and each.reason]
        return {"done": not waiting, "says": says, "evidence": {"queues": queues}}

    def release(self) -> dict[str, Any]:
        """Carries what was declared since the last step, in the direction in which the shovels run."""
        found = self.inventories()
        directions = {
            runs_back(each)
            for _vhost, inventory in found
            for name, each in inventory.shovels.items()
            if name != REHEARSAL
        }
        if len(directions) > 1:
            raise Stopped(
                "The shovels run in both directions, because a switch or rollback was interrupted. Repeat that playbook first."
            )
        if directions:
            return self.shovel(found, directions.pop())
        if any(inventory.record for _vhost, inventory in found):
            return self.declare()
        return {"says": ["No RabbitMQ migration is in progress."]}

    # The end of a migration -----------------------------------------------------------------------

    def end(self) -> dict[str, Any]:
        """Closes the old virtual hosts and removes the shovels."""
        found = self.inventories()
        if any(inventory.record for _vhost, inventory in found):
            self.refuse_after_force()
            refuse_blockers(self.entries(found))
        for vhost, inventory in found:
            if any(runs_back(each) for each in inventory.shovels.values()):
                raise Stopped(
                    "The shovels run from the new broker to the old broker. Run phase 2 again before you finish."
                )
            if inventory.record and (lacking := inventory.lacking()):
                raise Stopped(
                    f"The new broker lacks {some(lacking)} of the virtual host {vhost.old.vhost!r}. {RELEASE}"
                )
        wait(self.refuse_use, QUIET_SECONDS)
        if self.dry:
            return {}
        with ExitStack() as stack:
            for each in self.vhosts:
                stack.enter_context(fences.closing(each.old))
            wait_for_counts()
            self.refuse_use()
        for each in self.vhosts:
            each.shovels.remove()
            each.shovels.revoke()
            each.forget()
        return {
            "says": ["The shovels are removed, and the moved virtual hosts of the old broker reject new connections."]
        }

    def refuse_use(self) -> bool:
        """Raises an error if an old virtual host is in use. Returns False, so that `wait` repeats the check."""
        for vhost in self.vhosts:
            if clients := vhost.old.clients():
                raise Stopped(
                    f"The old broker still has clients: {clients_of(clients)}. Move them to the new broker, then run this again."
                )
            queues = vhost.old.queues()
            left = {*vhost.choices.leave, REHEARSAL, *filter(CELERY_CONTROL.search, queues)}
            if full := sorted(name for name, each in queues.items() if name not in left and each.get("messages") != 0):
                raise Stopped(
                    f"These queues of the virtual host {vhost.old.vhost!r} on the old broker are not empty: {some(full)}. Read or "
                    f"delete the temporary queues among them. If a queue was declared during the migration, it has no shovel yet. {RELEASE}"
                )
        return False

    def force(self) -> dict[str, Any]:
        """The rollback while the new cluster is down. The old broker never stopped accepting clients, so only the shovels need a fence."""
        require_administrator(self.old)
        says, queues = [], []
        for vhost in self.vhosts:
            old = vhost.old
            if fences.connection_limit(old) == 0:
                raise Stopped(f"Cannot roll back: the virtual host {old.vhost!r} of the old broker was retired.")
            queues += sorted(old.queues().keys() - vhost.choices.leave)
        for vhost in self.vhosts:
            old = vhost.old
            if not old.find(path("permissions", old.vhost, OWN)):
                says.append(
                    f"WARNING: The virtual host {old.vhost!r} has no shovel user to lock out. If an earlier release ran phase 2, its "
                    f"shovels log in as {old.api.username!r} and take messages from the old broker again when the new cluster returns. "
                    "Change the password of that user before then."
                )
            elif self.dry:
                says.append(f"A forced rollback would lock the shovels out of the virtual host {old.vhost!r}.")
            else:
                fences.lock_out_shovels(old)
                says.append(f"The shovels can no longer read from the virtual host {old.vhost!r}.")
        says.append(
            f"Messages that wait on the new cluster are missing on the old broker. These queues may be affected: {some(queues, 50)}. "
            "Move all clients to the old broker. When the new cluster is back, sutazai.platform.migrate.rollback -e migration_back_to=1 "
            "shovels the missing messages back."
        )
        return {"says": says, "evidence": {"queues": queues}}


def require_administrator(side: Broker) -> None:
    if not side.api.is_administrator():
        raise Stopped(f"The user {side.api.username} is not an administrator on the {side.name} broker.")


def counted(queues: int) -> str:
    return f"{queues} queue{'s' if queues != 1 else ''}"


def queue_names(found: Found) -> list[str]:
    return sorted(name for _vhost, inventory in found for name in inventory.plan.queues)


def wait_for_rehearsed(side: Broker, seconds: int) -> None:
    if not wait(lambda: side.queues()[REHEARSAL].get("messages", 0) >= REHEARSED, seconds):
        raise Stopped(f"Not all of the {REHEARSED} test messages reached the {side.name} broker within {seconds} s.")
