"""The virtual address: one holder, and another as soon as it can't hold it any more."""

from __future__ import annotations

import contextlib
import http.client
import ssl
import time

import pytest

from tests.integration.waiting import eventually

pytestmark = [pytest.mark.hosts("load_balancers"), pytest.mark.unit("keepalived", "haproxy")]


@pytest.fixture(autouse=True)
def _load_balancers(platform):
    if not platform.group("load_balancers"):
        pytest.skip("no load balancers in this inventory")


def holders(platform):
    address = platform.group("load_balancers")[0].variables["platform_vip"]
    return [
        node.name
        for node in platform.group("load_balancers")
        if node.run(f"ip -brief address show to {address}").strip()
    ]


def test_it_runs_and_starts_with_the_host(node):
    service = node.host.service("keepalived")
    assert service.is_running
    assert service.is_enabled


def holder(platform, other_than=""):
    """The only one. For a moment nobody holds it while it moves, and who is asked before and after that may both say yes."""
    (name,) = eventually(lambda: (found := holders(platform)) not in ([], [other_than]) and len(found) == 1 and found)
    return name


def test_exactly_one_holds_the_address(platform):
    assert holder(platform)


def test_every_member_reaches_the_load_balancer_at_the_address(node):
    address = node.variables["platform_vip"]
    assert node.run(f"curl -sk -o /dev/null -w '%{{http_code}}' http://{address}/") == "308"


@pytest.mark.disruptive
def test_a_load_balancer_that_is_killed_loses_the_address_at_once(platform):
    before = holder(platform)
    node = platform.nodes[before]
    cursor = (
        node.run("journalctl --unit=keepalived --lines=1 --show-cursor --quiet").rpartition("-- cursor: ")[2].strip()
    )

    def said() -> str:
        return node.run(f"journalctl --unit=keepalived --after-cursor='{cursor}' --output=cat --quiet")

    node.run("systemctl kill --signal=KILL haproxy")
    after = holder(platform, other_than=before)
    # By the word of HAProxy's unit: the check of its answers would have had to fail twice first.
    text = eventually(lambda: "Entering FAULT STATE" in (found := said()) and found)
    assert "VRRP_Script(load_balancer_answers) failed" not in text.partition("Entering FAULT STATE")[0]
    # And it doesn't go back when the first one is up again: each move costs its clients their connections.
    eventually(lambda: "Entering BACKUP STATE" in said())
    time.sleep(5)  # who wanted it back would take it after three announcements
    assert holders(platform) == [after]


@pytest.mark.disruptive
def test_a_waiting_client_gets_its_response_after_the_address_has_moved(platform):
    """A paused HAProxy delays the response and loses the address."""
    node = platform.nodes[holder(platform)]
    context = ssl.create_default_context(cafile=f"{node.variables['platform_state_directory']}/pki/ca.crt")
    connection = http.client.HTTPSConnection(node.variables["platform_vip"], timeout=60, context=context)
    with contextlib.closing(connection):
        connection.connect()
        node.run("systemctl kill --signal=STOP haproxy")
        try:
            connection.request("GET", "/%2e%2e/")
            holder(platform, other_than=node.name)
        finally:
            node.run("systemctl kill --signal=CONT haproxy")
        assert connection.getresponse().status == 400
