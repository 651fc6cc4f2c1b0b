"""Kills and restarts each gateway while clients send tasks to the virtual IP address. Runs only by name."""

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.failover.edge import Client, RequestFailed

from tests.e2e.ledger import eventually
from tests.e2e.test_gateway import ENGINES, status
from tests.paced import Paced


@pytest.mark.hosts("gateways")
@pytest.mark.parametrize("action", ["kill --signal=KILL", "restart"])
def test_no_request_fails_twice_while_a_gateway_is_down(edge, node, action):
    client, retried = Client(edge, 1), []

    def submit(number):
        try:
            client.submit(number)
        except RequestFailed:
            retried.append(number)
            client.submit(number)

    with Paced(submit, 0.3, RequestFailed, clients=3) as paced:
        paced.wait_for(20)
        node.run(f"systemctl {action} {ENGINES[node.variables['gateway_engine']].unit}")
        eventually(lambda: status(node, "/status/ready") == "200", "the gateway")
        paced.wait_for(40)
    print(f"\n{node.name}, {action}: {len(paced.acknowledged)} requests, {len(retried)} retried")
    assert paced.errors == []
