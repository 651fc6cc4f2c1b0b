"""Rotates the CA, the tokens and all passwords in one run, and then withdraws the previous ones."""

import pytest

from lab import variables
from tests.e2e.small_lab import HOSTS, LAB, address_of, on_host, play, refused, secrets

CA = LAB.state / "pki/ca.crt"
BUNDLES = (
    "docker ps -qf label=com.docker.swarm.service.name=ai-agent | xargs -I% docker exec % cat /etc/sutazai/pki/ca.crt"
)


def test_the_inventory_gets_new_secrets(ledger):
    ledger.notes.pop("released backups", None)
    ledger.notes |= {"previous secrets": [secrets()], "previous CA": CA.read_text()}
    variables.write_secrets(LAB.secrets_file, lambda old: variables.renewed_secrets(old, "all"))
    ledger.secrets.insert(0, secrets())


def test_the_tokens_alone_are_refused_while_the_passwords_are_new(ledger):
    refused("rotate_secrets", "Rotate postgresql first", "-erotate_secrets_component=consul_tokens")


def test_the_rotation_fails_no_request(ledger):
    with ledger.serving():
        play("rotate_secrets", "-erotate_secrets_component=all")
    assert CA.read_text() != ledger.notes["previous CA"]
    assert {line for host in HOSTS for line in on_host(host, BUNDLES).split()} == set(CA.read_text().split())


def test_withdrawing_the_previous_secrets_fails_no_request(ledger):
    variables.write_secrets(LAB.secrets_file, lambda old: variables.without_previous(old, "all"))
    with ledger.serving():
        play("rotate_secrets", "-erotate_secrets_component=redis")


def test_only_the_new_secrets_work(ledger):
    ledger.stop()
    new, (old,) = secrets(), ledger.notes["previous secrets"]
    refusals = {
        ledger.database: "authentication failed",
        ledger.redis: "AuthenticationError",  # from the sentinels
        lambda: ledger.redis(server=(address_of(HOSTS[0]), 6379)): "invalid username-password",
        ledger.broker: "ACCESS_REFUSED",
        ledger.consul: "403",
    }
    try:
        for connect, message in refusals.items():
            ledger.secrets = [new]
            connect().close()
            ledger.secrets = [old]
            with pytest.raises(Exception, match=message):
                connect()
    finally:
        ledger.secrets = [new]
    del ledger.notes["previous secrets"]
