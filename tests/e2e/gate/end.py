"""Follows each stage."""

from tests.e2e.small_lab import wait_until_settled


def test_the_platform_is_complete_and_has_every_acknowledged_write(ledger):
    ledger.wait_for_service()
    wait_until_settled()
    ledger.check()
