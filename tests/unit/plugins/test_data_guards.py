"""Refusals whose tests with real servers run only in a suite. Here, mocks stand in for the servers."""

from __future__ import annotations

import importlib
import sys
from dataclasses import replace
from unittest.mock import MagicMock, Mock

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import rabbitmq_move, vector_move
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant import cluster, decisions, joining

from tests.quality.project import CHECKOUT

PEERS = {1: "a", 2: "b"}
LEADER = cluster.View("a", "a", ready=True, peer_id=1, leader=1, is_voter=True, consensus="working", peers=PEERS)
LEADER = replace(LEADER, unreachable={"b"}, replicas={("c", 0): {1: "Active", 2: "Dead"}})


@pytest.fixture
def program(monkeypatch):
    monkeypatch.syspath_prepend(CHECKOUT / "programs")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return importlib.import_module


def test_a_qdrant_peer_is_removed_only_with_consent_if_it_is_dead_and_its_shards_survive(tmp_path):
    def prepare(consent=True, check_mode=False, **change):
        other.view.return_value = replace(LEADER, **change)
        joining.Joining({"a": other, "b": Mock(uri="b")}, "b", tmp_path / "pending", check_mode).prepare(0, consent)

    other, last_copy = Mock(uri="a"), {("c", 0): {1: "Dead", 2: "Active"}}
    for change in (
        {"consent": False},
        {"rejects_key": True},
        {"leader": 0},
        {"unreachable": set()},
        {"replicas": last_copy},
    ):
        with pytest.raises(Stopped):
            prepare(**change)
    prepare(check_mode=True)
    prepare()
    other.remove_peer.assert_called_once_with(2)
    assert not decisions.problems([LEADER, cluster.View("b", "b", error="down")], without="b")
    for change in ({"replicas": last_copy}, {"replicas": {("c", 0): {1: "Listener"}}}, {"ready": False}, {"leader": 0}):
        assert decisions.problems([replace(LEADER, **change), cluster.View("b", "b")], without="b"), change


def test_a_migration_does_not_abandon_a_broker_or_a_collection_that_is_in_use():
    def refused(message, step, *arguments):
        with pytest.raises(Stopped, match=message):
            step(*arguments)

    vhost = Mock(
        **{"choices.leave": [], "old.clients.return_value": [], "old.queues.return_value": {"q": {"messages": 0}}}
    )
    move = Mock(vhosts=[vhost])
    assert not rabbitmq_move.Move.refuse_use(move)
    for queue in ({"messages": 1}, {}):  # the broker may not have counted yet
        vhost.old.queues.return_value = {"q": queue}
        refused("not empty", rabbitmq_move.Move.refuse_use, move)
    vhost.old.clients.return_value = [{"user": "shop", "peer_host": "b"}]
    refused("still has clients", rabbitmq_move.Move.refuse_use, move)
    refused("forced rollback", rabbitmq_move.Move.refuse_after_force, move)
    refused("lacks the collection", vector_move.require_fenced, Mock(names=list))
    refused(
        "executed the write", vector_move.require_fenced, Mock(names=lambda: [vector_move.MARKER, vector_move.PROBE])
    )
    refused("records no switch", vector_move.Move.end, MagicMock(switched=False))
    refused("forced rollback", vector_move.Move._movable, Mock(given={"forced": True}))


def test_only_the_neo4j_primary_pauses_or_leaves_and_an_empty_host_is_not_promoted(program, monkeypatch, tmp_path):
    main, store = program("neo4j_standby.__main__"), Mock(**{"member.return_value": Mock(has_data=False, copy="")})
    lock = Mock(**{"read.return_value": (Mock(holder="other"), 1)})
    monkeypatch.setattr(main, "status", lambda _settings: {"holds_lock": False})
    monkeypatch.setattr(main, "Lock", lambda _settings: lock)
    for command, *arguments in ((main.pause, store, []), (main.promote, store, False), (main.leave, Mock())):
        with pytest.raises(SystemExit, match=r"not the primary|has no databases"):
            command(Mock(), *arguments)
    lock.delete.assert_not_called()
    with pytest.raises(ValueError, match="is outside"):
        program("neo4j_standby.peer").below(tmp_path / "copy", "../data")


def test_the_bucket_and_the_live_repository_are_not_replaced_by_foreign_or_partial_files(
    program, monkeypatch, tmp_path
):
    controller = program("sutazai_offsite.controller")
    bucket = Mock(**{"claim.return_value": "held", "snapshots.return_value": [Mock(tags={"content": "other"})]})
    monkeypatch.setattr(controller, "Repository", lambda *_arguments: bucket)
    with pytest.raises(controller.Problem, match="Nothing was uploaded"):
        controller.upload({"state_directory": tmp_path, "take_over": ["redis"]})
    assert bucket.claim.call_args.args[1] is False
    with pytest.raises(controller.Problem, match="differ from"):
        controller.download(bucket, tmp_path)
    (tmp_path / "archive").mkdir()
    with pytest.raises(controller.Problem, match="no complete download"):
        program("sutazai_offsite.stores").PostgreSQL.activate(Mock(staged=tmp_path))
