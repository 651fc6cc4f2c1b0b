"""Which Neo4j host may take the lock."""

from __future__ import annotations

import runpy
from dataclasses import replace

import pytest

from tests.unit.roles.rendering import ROLES

DECISIONS = runpy.run_path(str(ROLES.parent / "programs/neo4j_standby/decisions.py"))
Member, Record, decide = (DECISIONS[name] for name in ("Member", "Record", "decide"))
PRIMARY, STANDBY = Member("a", "id-a", 3, has_data=True), Member("b", "id-b", 3, copy="3-x")
RECORD = Record("a", "id-a", 3, 15, copy="3-x", successor="id-b")
EMPTY_A, EMPTY_B = Member("a", "new-a"), Member("b", "new-b")


@pytest.mark.parametrize(
    ("me", "peer", "record", "silent", "claims"),
    [
        (STANDBY, None, RECORD, 19.9, False),
        (STANDBY, None, RECORD, 20, True),
        (STANDBY, None, replace(RECORD, lease_seconds=30), 39, False),
        (STANDBY, None, replace(RECORD, successor=""), 999, False),
        (STANDBY, None, replace(RECORD, copy="3-y"), 999, False),
        (STANDBY, None, None, 999, False),
        (STANDBY, EMPTY_A, None, 999, False),
        (EMPTY_A, STANDBY, None, 999, False),
        (EMPTY_A, STANDBY, RECORD, 999, False),
        (PRIMARY, None, RECORD, 0, True),
        (PRIMARY, STANDBY, None, 0, True),
        (replace(PRIMARY, has_data=False), None, RECORD, 999, False),
        (PRIMARY, None, Record("b", "id-b", 4, 15), 999, False),
        # Consul was restored to a snapshot from before the failover.
        (PRIMARY, Member("b", "id-b", 4, has_data=True), RECORD, 999, False),
        (Member("b", "id-b", 4, has_data=True), PRIMARY, RECORD, 0, False),
        (Member("b", "id-b", 4, has_data=True), PRIMARY, RECORD, 20, True),
        (replace(EMPTY_A, has_data=True), replace(EMPTY_B, has_data=True), None, 999, False),
        # The lock is from hosts that no longer exist.
        (replace(EMPTY_A, has_data=True), EMPTY_B, RECORD, 19, False),
        (replace(EMPTY_A, has_data=True), EMPTY_B, RECORD, 20, True),
        (replace(EMPTY_A, has_data=True), STANDBY, RECORD, 999, False),
        (EMPTY_A, EMPTY_B, RECORD, 999, False),
        (EMPTY_A, EMPTY_B, None, 0, True),
        (EMPTY_B, EMPTY_A, None, 999, False),
    ],
)
def test_only_a_host_with_the_current_data_claims_the_lock(me, peer, record, silent, claims):
    assert decide(me, peer, record, silent, 20, False).claim is claims


@pytest.mark.parametrize(("silent", "claims"), [(19, False), (20, True)])
def test_an_operator_cannot_take_a_valid_lock(silent, claims):
    assert decide(EMPTY_B, None, RECORD, silent, 20, True).claim is claims
