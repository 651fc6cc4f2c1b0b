"""Keeps the active side writable and the inactive side fenced, also after a restart or a forced rollback."""

from __future__ import annotations

import logging

from sutazai_runtime.redis_copier.acl import CantClose
from sutazai_runtime.redis_copier.gates import Gate, NewGate, OldGate
from sutazai_runtime.redis_copier.state import SideName, State

log = logging.getLogger("sutazai_runtime.redis_copier")

LOST_STATE = (
    "A copier has fenced the old server, but this host records no switchover. The new Redis may have the only current "
    "data, so do not delete its keys. See 'Replace the copier's host' in docs/migrate/stores.md#redis"
)


class Gates:
    def __init__(self, state: State, old: OldGate, new: NewGate) -> None:
        self.state = state
        self.old = old
        self.of: dict[SideName, Gate] = {"old": old, "new": new}
        #: When the old server last had every change of the new side, in seconds since 1970. A forced rollback reports it.
        self.in_step_at = 0
        self._first = True

    def close(self, side: SideName) -> None:
        """Saves the users' rules first, so that the next run can undo a run that is killed here."""
        gate = self.of[side]
        saved = self.state.closed.get(side, {})
        if side == "old" and not saved:
            # On a replaced host, only the old server still knows its users' rules from before the fence.
            saved = self.old.notes().get("rules", {})
        current = gate.rules()
        if side == "new" and (dropped := {user: saved[user] for user in saved.keys() - current.keys()}):
            gate.open(dropped)
            saved = {user: rules for user, rules in saved.items() if user in current}
        if self.state.closed.get(side) != current | saved:
            self.state.closed[side] = current | saved
            self.state.save()
        gate.close(self.state.closed[side])
        gate.prove()

    def open(self, side: SideName) -> None:
        """Keeps the saved rules while a server is unreachable, because that server may return with its fence."""
        if side in self.state.closed and self.of[side].open(self.state.closed[side]):
            del self.state.closed[side]
            self.state.save()

    def ensure(self) -> None:
        state = self.state
        if state.side == "old" and "old" not in state.closed and self.old.has_copiers_fence():
            raise CantClose(LOST_STATE)
        self.open(state.side)
        if state.side == "new" and not self.old.is_forced():
            self._restore("old")
            self.old.prepare(rules=state.closed["old"], **({"in_step_at": self.in_step_at} if self.in_step_at else {}))
        # A second look: the forced rollback may have started meanwhile.
        if state.side == "new" and self.old.is_forced():
            log.warning("A forced rollback has opened the old server. Copying is suspended.")
            state.side, state.suspended, self._first = "old", True, True
            state.save()
            self.open("old")
        if state.side == "old":
            self._restore("new")
            if self.old.is_forced():
                self.old.clear_forced()

    def _restore(self, side: SideName) -> None:
        """Closes the inactive side if necessary, and records whether clients may have written to it."""
        state, gate = self.state, self.of[side]
        unfenced = gate.unfenced()
        if not unfenced and not self._first:
            return
        # A replica rejects writes, unless it was the master while the copier did not run.
        exposed = [node for node in unfenced if node.is_master or (self._first and node.may_have_been_master())]
        suspect = bool(exposed) and state.copied != [] and not state.unchecked
        if suspect:
            log.warning("The write fence was missing on %s.", ", ".join(node.name for node in exposed))
            state.unchecked = True
            state.save()
        self.close(side)
        gate.send_away()
        self._first = False
        if suspect and not any(node.has_run_writes() for node in exposed):
            state.unchecked = False
            state.save()
