"""Decides which host may run Neo4j. No I/O."""

from __future__ import annotations

from dataclasses import dataclass

#: The standby waits this many leases. The excess covers clock drift and the time that the kernel needs to kill Neo4j.
TAKEOVER_LEASES = 4 / 3


@dataclass(frozen=True)
class Record:
    """The value of the lock in Consul."""

    primary: str
    #: The identity of the primary's data directory. A reinstalled host has the same name, but another identity.
    holder: str
    #: Increases with each promotion.
    epoch: int
    lease_seconds: float
    #: Changes with each renewal.
    renewal: str = ""
    #: The base copy that the standby must have. Empty until the primary has created one.
    copy: str = ""
    serving: bool = False
    #: The identity of the standby, if the standby may be promoted automatically.
    successor: str = ""
    #: Neo4j is stopped, and the successor has all transactions.
    complete: bool = False
    #: The epoch that ended without a lost transaction, or 0.
    complete_epoch: int = 0


@dataclass(frozen=True)
class Member:
    """What a host has on its disk."""

    name: str
    identity: str
    epoch: int = 0
    #: The host has databases that Neo4j ran on.
    has_data: bool = False
    #: The standby's complete copy of the primary's databases, or empty.
    copy: str = ""
    #: The copy failed its consistency check.
    damaged: bool = False


@dataclass(frozen=True)
class Decision:
    claim: bool
    reason: str


def decide(
    me: Member, peer: Member | None, record: Record | None, silent_seconds: float, patience: float, forced: bool
) -> Decision:
    """`silent_seconds`: how long this host has seen the lock without a renewal. `patience`: the minimum before a failover."""
    expired = record is not None and silent_seconds >= record.lease_seconds * TAKEOVER_LEASES
    if forced:
        if expired or (record is None and silent_seconds >= patience):
            return Decision(True, "an operator requested the promotion")
        return Decision(False, "the lock has not expired")
    if record is None:
        return without_record(me, peer)
    if record.epoch < max(me.epoch, peer.epoch if peer else 0):
        if expired and me.has_data:
            return without_record(me, peer)
        return Decision(False, "the lock is older than the data, as after a restore of Consul")
    if record.holder == me.identity:
        if me.has_data or me.copy or not record.copy:
            return Decision(True, "this host holds the lock")
        return Decision(False, "this host holds the lock, but its databases are missing")
    if not expired:
        return Decision(False, f"{record.primary} holds the lock")
    if me.has_data and peer and record.holder != peer.identity and not (peer.copy and peer.copy == record.copy):
        return without_record(me, peer)  # the lock is from earlier hosts, as after a rebuild and a restore of Consul
    if obstacle := promotion_obstacle(me, record):
        return Decision(False, f"the lock of {record.primary} has expired, but {obstacle}")
    if silent_seconds < patience and not record.complete:
        return Decision(False, f"{record.primary} may still be starting")
    return Decision(True, f"the lock of {record.primary} has expired")


def promotion_obstacle(me: Member, record: Record) -> str:
    if not me.copy or me.copy != record.copy:
        return "this host has no current base copy"
    if me.damaged:
        return "the copy on this host failed its consistency check"
    if record.successor != me.identity:
        return "this host is too far behind"
    return ""


def without_record(me: Member, peer: Member | None) -> Decision:
    """A new pair, or a new Consul cluster. Only a comparison of both hosts shows where the data is."""
    if peer is None:
        return Decision(False, "there is no lock, and the other host is unreachable")
    if me.has_data and peer.has_data:
        if me.epoch and peer.epoch and me.epoch != peer.epoch:
            return Decision(me.epoch > peer.epoch, "the host that was promoted last has the newest data")
        return Decision(False, "both hosts have databases of their own")
    if me.has_data or peer.has_data:
        return Decision(me.has_data, f"only {me.name if me.has_data else peer.name} has databases")
    if me.copy or peer.copy:
        return Decision(False, "there is no lock, and the age of the standby's copy is unknown")
    return Decision(me.name < peer.name, "both hosts are empty, so the first one creates the databases")
