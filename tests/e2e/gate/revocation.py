"""Revokes a key while one host is off, while one is frozen, and while two are off. Ends with a cold start."""

import contextlib
import time

from tests.e2e.gate.application import SETTINGS, SHOP, new_release, served
from tests.e2e.gate.life import BUNDLE
from tests.e2e.gate.team import replace_key, status, statuses
from tests.e2e.ledger import Edge, eventually
from tests.e2e.small_lab import (
    GATEWAY_UNIT,
    HOSTS,
    address_of,
    docker,
    killed,
    leader,
    on_host,
    play,
    refused,
    wait_until_healthy,
    wait_until_settled,
)
from tests.paced import Paced

#: Ansible's default. The lab would wait 120 s for a host that does not respond.
TIMEOUT = ("-eansible_timeout=10", "-eansible_ssh_timeout=10")


@contextlib.contextmanager
def never_accepted(host, key):
    seen = []
    with Paced(lambda _number: seen.append(status(host, key)), 0.5):
        yield
    assert 401 in seen and 200 not in seen


def wait_for_the_fence(host):
    state = f"systemctl show -P SubState haproxy {GATEWAY_UNIT}"
    eventually(lambda: on_host(host, state).split() == ["start-pre"] * 2, "the fence")
    eventually(lambda: ":8300" in on_host(host, "curl -s 127.0.0.1:8500/v1/status/leader"), "Consul")


def test_a_revocation_and_a_release_while_a_host_is_off(ledger):
    down, *others = HOSTS
    with contextlib.ExitStack() as stack:
        with killed(down):
            ledger.wait_for_service()
            leaked, new = replace_key()
            assert f"skips the hosts that are down: {down}." in play("gateway", *TIMEOUT)
            assert (statuses(others, leaked), statuses(others, new)) == ({401}, {200})
            stack.enter_context(never_accepted(down, leaked))
            release = new_release()
            play("application_release", SHOP, *TIMEOUT)
            eventually(lambda: served(ledger.edge) == {release}, "the release")
            kept = SETTINGS.read_text()
            try:
                SETTINGS.write_text(kept.replace("uploads", "renamed"))
                refused("applications", "shop/volumes/uploads", *TIMEOUT)
            finally:
                SETTINGS.write_text(kept)
        wait_for_the_fence(down)
        play("gateway")
        play("applications")
        eventually(lambda: statuses(HOSTS, new) == {200} and served(ledger.edge) == {release}, "all three hosts")
        time.sleep(1)
    wait_until_settled()
    replicas = on_host(down, "docker service ps --filter=desired-state=running --format={{.Node}} shop_api")
    assert len(set(replicas.split())) == 2


def test_a_frozen_host_never_accepts_the_revoked_key(ledger):
    down = leader("PostgreSQL")  # the ledger's searches must not see its outdated rows
    with contextlib.ExitStack() as stack:
        docker("pause", down)
        try:
            leaked, new = replace_key()
            play("gateway", *TIMEOUT)
            stack.enter_context(never_accepted(down, leaked))
            time.sleep(1)  # so that a request is already waiting
        finally:
            docker("unpause", down)
        wait_for_the_fence(down)
        play("gateway")
        eventually(lambda: statuses([down], new) == {200}, "the host that has returned")
        time.sleep(1)
    wait_until_settled()


def test_the_last_host_gets_a_new_key_and_all_return_from_a_cold_start(ledger):
    *others, survivor = HOSTS
    with killed(*others):
        leaked, new = replace_key()
        assert "This run's hosts are updated" in play("gateway", f"--limit={survivor}", *TIMEOUT, fails=True)
        assert statuses([survivor], leaked) == {401}
        # Without a quorum, Fabio keeps the dead hosts' routes. Each attempt at one takes 1 s, and all can fail.
        patient = Edge(address_of(survivor), str(BUNDLE), new, 30)
        assert not {patient.request("GET", "/v1/models")[0] for _gateway in HOSTS} & {0, 401}
        docker("kill", survivor)
    docker("start", survivor)
    eventually(lambda: 200 in statuses([survivor], new), "the quorum", 600)
    play("gateway")  # as the warning asks: without a quorum, the other hosts were not marked as outdated
    assert (statuses(HOSTS, leaked), statuses(HOSTS, new)) == ({401}, {200})
    wait_until_settled()


def test_status_finds_no_problem(ledger):
    wait_until_healthy()
