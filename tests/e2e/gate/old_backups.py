"""Restores the backups that the last release took, as docs/operate/backups.md describes."""

import json

import pytest

from tests.e2e.small_lab import HOSTS, leader, on_host, play

PATRONICTL = "patronictl -c /etc/patroni/config.yml"
HISTORY = ("tasks", "responses", "passages")


@pytest.fixture
def backups(idle_ledger):
    assert "released backups" in idle_ledger.notes, "This stage can only run before the rotation. Start a new gate."
    return idle_ledger.notes["released backups"]


def restore(playbook, component, backups, **options):
    options |= {"restore_component": component, "restore_replace_data": True, "restore_from": backups["taken"]}
    play(playbook, "-e", json.dumps(options))


def test_the_stores_and_the_application_return_from_the_bucket(idle_ledger, backups):
    ledger, stores = idle_ledger, ("rows", "keys", "app rows", "app keys", "app files")
    ledger.stop()
    later = ledger.notes.setdefault("after the backups", ledger.newest(*stores))
    on_host(HOSTS[0], "rabbitmqctl delete_vhost released")
    ledger.forget(backups["saved"], *stores, *HISTORY)
    restore("restore_from_bucket", "all", backups, restore_accept_data_loss=True)
    restore("restore_from_bucket", "applications", backups)
    ledger.check()
    assert ledger.holders(later) == []
    assert "released" in on_host(HOSTS[0], "rabbitmqctl list_vhosts")
    del ledger.notes["after the backups"]


def test_the_snapshot_of_consul_restores_and_keeps_the_database_leader(ledger, backups):
    former = leader("PostgreSQL")
    on_host(former, f"{PATRONICTL} switchover --force")
    ledger.wait_for_service()
    current = leader("PostgreSQL")
    with ledger.paused("consul"):
        later = ledger.newest("consul")
        ledger.forget(backups["saved"], "consul")
        on_host(current, f"{PATRONICTL} pause --wait")
        restore("restore", "consul", backups)
        on_host(current, f"{PATRONICTL} resume --wait")
        assert ledger.holders(later) == []
    assert former != current == leader("PostgreSQL")
    play("site")
