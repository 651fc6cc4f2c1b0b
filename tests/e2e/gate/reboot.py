"""Reboots all hosts, one at a time."""

from tests.e2e.small_lab import HOSTS, on_host, play


def test_a_rolling_reboot_fails_no_request(ledger):
    started = "systemctl show -P ActiveEnterTimestampMonotonic sysinit.target"
    before = {host: int(on_host(host, started)) for host in HOSTS}
    with ledger.serving():
        play("rolling_reboot", "-erolling_reboot_when=always", "-erolling_reboot_updates=none")
    assert [host for host in HOSTS if int(on_host(host, started)) == before[host]] == []
