"""Kills each host, and then injects one partial fault of each kind with failover_test.yml."""

import dataclasses
import json

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.failover.timeline import describe

from tests.e2e.gate.life import DIRECTORY
from tests.e2e.small_lab import HOSTS, LAB, address_of, killed, leader, on_host, play, wait_until_settled

HOLD_SECONDS = 40
#: If one of these reloads reached Patroni at the start of a former leader's pg_rewind, the member would not return.
RELOAD_WHILE_STARTING = "timeout 100 sh -c 'until pg_isready -q; do systemctl reload patroni; sleep 0.5; done'"


@pytest.mark.parametrize("host", HOSTS)
def test_two_hosts_have_every_acknowledged_write(ledger, host):
    ledger.wait_for_service()
    with killed(host):
        ledger.wait_for_service()
        ledger.check()  # the third host's disk may never come back
    on_host(host, RELOAD_WHILE_STARTING)
    wait_until_settled()
    for service, role in (("redis", "Redis"), ("postgresql-rw", "PostgreSQL")):
        resolved = on_host(host, f"getent ahostsv4 {service}.service.consul")
        assert {line.split()[0] for line in resolved.splitlines()} == {address_of(leader(role))}


def test_partial_faults_lose_nothing(ledger):
    """Gaps depend on the machine, so they are reported and not judged. The probe never starts under Mitogen."""
    database, address = leader("PostgreSQL"), leader("address")
    other, third = [host for host in HOSTS if host != database]
    # Swarm moves no API server back to a host that has returned.
    serving = next(host for host in HOSTS if on_host(host, "docker ps --quiet --filter=name=ai-agent").strip())
    faults = [
        {"fault": "stop_unit", "host": address, "unit": "haproxy"},
        {"fault": "pause_process", "host": leader("Redis"), "unit": "redis-server"},
        {"fault": "kill_process", "host": other, "unit": "rabbitmq-server", "hold_seconds": 10},
        {"fault": "pause_containers", "host": serving, "hold_seconds": 20},
        {"fault": "cut_link", "host": database, "peer": other},
        {"fault": "one_way_loss", "host": other, "peer": third},
        {"fault": "isolate_host", "host": database},
        {"fault": "freeze_host", "host": third},
    ]
    options = {
        "failover_tests": [{"component": "platform", "hold_seconds": HOLD_SECONDS, "faults": faults}],
        "failover_results_directory": str(DIRECTORY / "faults"),
        "failover_rates": {"tasks": 0.5, "streams": 0.1},
        "failover_limits": {"result_percent": 50, "row_gap_seconds": 300, "address_gap_seconds": 300},
    }
    play("failover_test", "-e", json.dumps(options), lab=dataclasses.replace(LAB, strategy="linear"))
    result = json.loads(max((DIRECTORY / "faults").glob("*.json")).read_text())
    lines = [result["summary"], *(describe(fault)[0] for fault in result["faults"])]
    (DIRECTORY / "faults.txt").write_text("\n".join(lines))  # for the report
    assert (result["passed"], result["lost"], len(result["faults"])) == (True, 0, len(faults))
