"""Kills and restarts each gateway under load. It runs only when it is named."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.failover.edge import Client, RequestFailed

from tests.e2e.ledger import Edge, eventually
from tests.e2e.test_gateway import ENGINES, status
from tests.paced import Paced


@pytest.mark.hosts("gateways")
@pytest.mark.parametrize("action", ["kill --signal=KILL", "restart"])
def test_no_request_fails_twice(node, platform, action):
    address = node.variables.get("platform_vip") or node.variables["platform_edge_address"]
    ca_file = f"{node.variables['platform_state_directory']}/pki/ca.crt"
    client, retried = Client(Edge(address, ca_file, platform.secret("gateway_api_key"), 30), 1), []

    def submit(number):
        try:
            client.submit(number)
        except RequestFailed:
            retried.append(number)
            client.submit(number)

    with Paced(submit, 0.1, RequestFailed, clients=4) as paced:
        paced.wait_for(20)
        node.run(f"systemctl {action} {ENGINES[node.variables['gateway_engine']].unit}")
        eventually(lambda: status(node, "/status/ready") == "200", "the gateway")
        paced.wait_for(40)
    print(f"\n{node.name}, {action}: {len(paced.acknowledged)} requests, {len(retried)} retried")
    assert paced.errors == []
