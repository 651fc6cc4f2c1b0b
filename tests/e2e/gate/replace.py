"""Destroys the host that leads the Swarm, and replaces it with a new machine."""

from tests.e2e.small_lab import HOSTS, docker, make_hosts, on_host, play


def test_a_destroyed_host_takes_no_write_with_it(ledger):
    is_leader = "docker node inspect --format={{.ManagerStatus.Leader}} self"
    (ledger.notes["lost"],) = [host for host in HOSTS if "true" in on_host(host, is_leader)]
    ledger.wait_for_service()
    docker("rm --force --volumes", ledger.notes["lost"])
    ledger.wait_for_service()
    ledger.check()


def test_a_new_machine_replaces_the_host(ledger):
    make_hosts()
    with ledger.serving():
        play("replace_host", f"-ereplace_host={ledger.notes['lost']}")
    assert on_host(ledger.notes["lost"], "docker node ls --format={{.Status}}").split() == ["Ready"] * len(HOSTS)
