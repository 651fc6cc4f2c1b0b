"""Runs `site` under load on a three-host lab that an earlier release installed. upgrade_three_hosts.py prepares the lab and runs this file."""

from __future__ import annotations

import uuid

from tests.e2e.application_faults import load
from tests.e2e.under_load import application_data, clients, play, wait_until_healthy


def test_the_upgrade_fails_no_request_and_keeps_the_data(platform):
    text = uuid.uuid4().hex
    stores = application_data(platform, text)
    assert stores
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger, load(pause_seconds=2) as requests:
        ledger.wait_for_service()
        play("site.yml")
        ledger.wait_for_service()
    print(f"\nupgrade: {ledger.figures()}; the application: {requests}")
    assert ledger.losses() == {}
    assert ledger.failed == requests.failed == []
    assert [store for store, seen in application_data(platform, "later").items() if text in seen] == list(stores)
    wait_until_healthy()
