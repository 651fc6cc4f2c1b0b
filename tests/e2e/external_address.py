"""The three-host lab behind a TCP load balancer that is not in the inventory. Needs LAB_LOAD_BALANCER=1, and runs only by name:

    pytest -s tests/e2e/external_address.py --inventory=.lab/small/inventory

Durations depend on the machine, so they are only printed.
"""

from __future__ import annotations

import itertools
import subprocess
import time

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.failover.edge import Client, RequestFailed

from lab import installed
from tests.e2e.ledger import Edge
from tests.e2e.small_lab import HOSTS, LAB, address_of, killed, on_host, play, secrets, wait_until_settled
from tests.paced import Paced

ADDRESS = LAB.address(installed.VIP_INDEX)
NAMESPACE = f"{LAB.name}-provider"
# Like a provider's, it needs 10 to 15 s to notice a response, 13 to 18 s to notice silence, and tries no second host.
SETTINGS = """defaults
    mode tcp
    retries 0
    timeout connect 1s
    timeout check 1s
    timeout client 1m
    timeout server 1m
listen platform
    bind :443
    option httpchk GET /health
    default-server send-proxy-v2 check port 8405 inter 5s fall 3 rise 3
""" + "".join(f"    server {host} {address_of(host)}:443\n" for host in HOSTS)


@pytest.fixture(scope="module")
def balancer(tmp_path_factory):
    settings = tmp_path_factory.mktemp("provider") / "haproxy.cfg"
    settings.write_text(SETTINGS)
    script = f"""ip netns add {NAMESPACE}
        ip link add to-provider master {LAB.bridge} up type veth peer eth0 netns {NAMESPACE}
        ip -n {NAMESPACE} address add {ADDRESS}/{LAB.subnet.prefixlen} dev eth0
        ip -n {NAMESPACE} link set eth0 up"""
    try:
        subprocess.run(["sh", "-ec", script], check=True)
        with subprocess.Popen(["ip", "netns", "exec", NAMESPACE, "haproxy", "-f", settings]) as process:
            yield
            process.kill()
    finally:
        subprocess.run(["ip", "netns", "delete", NAMESPACE], check=True)


def requests(send, seconds: float) -> Paced:
    edge = Edge(ADDRESS, str(LAB.state / "pki/ca.crt"), secrets()["gateway_api_key"], seconds)
    client = Client(edge, 1)
    return Paced(lambda number: send(client, number), 0.3, RequestFailed, clients=3)


def test_site_says_that_the_address_does_not_work_yet():
    assert f"To do: https://{ADDRESS} does not work from this controller" in play("smoke_test.yml")


def test_site_prints_the_working_address_and_the_audit_log_has_the_client(balancer):
    assert f"Address: https://{ADDRESS} " in play("smoke_test.yml")
    with requests(Client.submit, 30) as paced:
        paced.wait_for(9)
    for host in HOSTS:
        audit = on_host(host, "journalctl -u haproxy -o cat | grep '\"audit\"'")
        assert f'"client":"{LAB.gateway}"' in audit and f'"client":"{ADDRESS}"' not in audit


def test_a_rolling_restart_fails_no_request(balancer):
    with requests(Client.submit, 30) as paced:
        play("rolling_restart.yml", "-e", "rolling_restart_component=load_balancers")
        paced.wait_for(9)
    print(f"{len(paced.acknowledged)} requests, {len(paced.errors)} failed")
    assert paced.errors == []


@pytest.mark.parametrize("host", HOSTS)
def test_the_address_survives_a_killed_host(balancer, host):
    with (
        requests(lambda client, _number: client.edge.require("GET", "/v1/models"), 3) as models,
        requests(Client.submit, 15) as tasks,
    ):
        tasks.wait_for(9)
        with killed(host):
            began = time.monotonic()
            time.sleep(60)
            ended = time.monotonic()
            for paced in (models, tasks):
                paced.stop()
    for name, paced in (("model lists", models), ("tasks", tasks)):
        failed = [write.began - began for write in paced.series.writes if write.error]
        times = sorted([began, ended, *(one for one in paced.acknowledged.values() if one > began)])
        gap = max(later - earlier for earlier, later in itertools.pairwise(times))
        print(
            f"{host}, {name}: {len(failed)} failed, the last sent after {max(failed, default=0):.0f} s; longest gap {gap:.0f} s"
        )
        assert not any(write.error for write in paced.series.writes[-9:])
    wait_until_settled()
    time.sleep(20)  # the load balancer's checks
