"""Takes backups with the last release, for the stage old-backups, and then upgrades to the checkout."""

import time

from tests.e2e.gate.life import DIRECTORY
from tests.e2e.small_lab import HOSTS, make_hosts, on_host, play


def test_the_last_release_takes_backups(ledger):
    on_host(HOSTS[0], "rabbitmqctl add_vhost released")
    ledger.wait_for_service()
    saved = ledger.check()
    with ledger.serving():
        play("backup")
    ledger.notes["released backups"] = {"saved": saved, "taken": time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())}


def test_the_upgrade_fails_no_request(ledger):
    make_hosts()
    (DIRECTORY / "upgraded").touch()
    with ledger.serving():
        play("site")
