"""Runs failover_test.yml with the faults that stop several hosts or fill a disk. It runs only when it is named: pytest -s tests/e2e/power_faults.py

The probe needs a host that no fault stops, so a fourth host is added to the three-host lab, and stays.
"""

from __future__ import annotations

import dataclasses
import json
import os
import subprocess
import sys
from collections.abc import Iterator

import pytest
import yaml

from tests.e2e.conftest import CHECKOUT, Platform
from tests.e2e.small_lab import LAB, play, wait_until_healthy

CLIENT, CLIENT_INDEX = "client-1", 110
MOVE_TO_TMPFS = """set -e; systemctl stop redis-server; cp -a /var/lib/redis /run/redis-data
mount -t tmpfs -o size=256m tmpfs /var/lib/redis; cp -a /run/redis-data/. /var/lib/redis; rm -r /run/redis-data; systemctl start redis-server"""
MOVE_TO_DISK = """set -e; systemctl stop redis-server; cp -a /var/lib/redis /run/redis-data; umount /var/lib/redis
find /var/lib/redis -mindepth 1 -delete; cp -a /run/redis-data/. /var/lib/redis; rm -r /run/redis-data; systemctl start redis-server"""


@pytest.fixture(scope="module", autouse=True)
def client_host() -> None:
    """The lab puts the inventory's first host into the group clients."""
    path = LAB.inventory / "hosts.yml"
    inventory = yaml.safe_load(path.read_text())
    inventory["all"]["hosts"] = {CLIENT: {"platform_address": LAB.address(CLIENT_INDEX)}} | inventory["all"]["hosts"]
    path.write_text(yaml.safe_dump(inventory, sort_keys=False))
    subprocess.run([sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, env=os.environ | {"SIZE": "small"}, check=True)
    play("site.yml", "--tags", "base,firewall,consul")


@pytest.fixture
def small_redis_disks(platform: Platform) -> Iterator[None]:
    """A container's file system is the lab machine's own, which the fault refuses to fill."""
    for node in platform.group("redis"):
        node.run(MOVE_TO_TMPFS)
    yield
    for node in platform.group("redis"):
        node.run(MOVE_TO_DISK)


def inject(component: str, fault: str, results) -> None:
    """The playbook fails if an acknowledged write is lost or the cluster does not recover."""
    wait_until_healthy()  # an earlier test waited only for its own cluster
    options = {"failover_component": component, "failover_fault": fault, "failover_results_directory": str(results)}
    # The probe is an asynchronous task, which never starts under Mitogen.
    play("failover_test.yml", "-e", json.dumps(options), lab=dataclasses.replace(LAB, strategy="linear"))
    (report,) = results.glob(f"{component}-{fault}-*.json")
    result = json.loads(report.read_text())
    print(f"\n{result['summary']}")
    assert result["passed"]


@pytest.mark.usefixtures("small_redis_disks")
def test_a_full_disk_loses_nothing(tmp_path):
    inject("redis", "fill_disk", tmp_path)


@pytest.mark.parametrize(
    ("component", "fault"), [("rabbitmq", "stop_failure_domain"), ("postgresql", "stop_all_hosts")]
)
def test_stopped_hosts_lose_nothing(component, fault, tmp_path):
    inject(component, fault, tmp_path)
