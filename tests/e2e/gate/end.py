"""Follows each stage."""

from tests.e2e.small_lab import wait_until_healthy, wait_until_settled


def test_the_platform_is_healthy_and_has_every_acknowledged_write(ledger):
    ledger.wait_for_service()
    wait_until_settled()
    wait_until_healthy()
    ledger.check()
