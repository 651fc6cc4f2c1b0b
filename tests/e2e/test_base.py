"""Every host: quiet updates, bounded journal, names, and nothing that listens without being meant to."""

from __future__ import annotations

import pytest

from tests.e2e.conftest import RABBITMQ_PORTS

# Program to the ports on which it may listen for other hosts; all of them speak TLS or, for the database, demand it.
EXPOSED = {
    "sshd": {22},
    "systemd-resolve": {5355},  # LLMNR, which Debian enables and the firewall blocks
    "consul": {8300, 8301, 8501, 8503, 8600},
    "beam.smp": RABBITMQ_PORTS,
    "epmd": {4369},
    "redis-server": {6379, 16379},
    "redis-sentinel": {26379},
    "redis-check-rdb": {*range(16400, 16528), *range(26400, 26528)},  # the applications' Redis and Sentinel
    "docker-registry": {5000},
    "postgres": {5432},
    "patroni": {8008},
    "python3": {8008, 8433},  # Patroni, and the server of the applications' backups
    "pgbouncer": {6432},
    "pgbackrest": {8432},
    "prometheus-node": {9100},
    "prometheus-redi": {9121},
    "prometheus-post": {9187},
    "prometheus-blac": {9115},
    "prometheus": {9090},
    "prometheus-aler": {9093, 9094},
    "victoria-metric": {8428},
    # For clients, gateways, Prometheus and its own members; and in front of the collector, Jaeger, model servers, the agents' memory and logs.
    "haproxy": {80, 443, 8404, 10000, 4318, 16686, 11435, 8020, 9428},
    "envoy-gateway": {8100, 8443},
    "nginx": {8100, 8443},  # Kong
    "fabio": {9998, 9999},
    "sutazai-autosca": {9107},
    "glusterfsd": {24011},
    "dockerd": {2377, 7946},
    "docker-proxy": set(range(32768, 61000)),  # agents' ports, which Docker chooses
}


def test_the_system_is_up_and_no_unit_failed(node):
    assert node.run("systemctl --failed --no-legend --plain").strip() == ""


def test_only_what_is_meant_to_be_reached_listens(node):
    # Ports from 32768 on are given out by the kernel; nothing of ours listens there.
    surprising = {
        (program, address, port)
        for program, address, port in node.public_listeners
        if port not in EXPOSED.get(program, set()) and program != "systemd"
    }
    assert surprising <= {("dnsmasq", "169.254.53.53", 53)}  # link-local, for this host's containers


def test_every_host_knows_the_others_by_name(node, platform):
    others = {other.name: other.address for other in platform.nodes.values()}
    found = node.run(
        f"for name in {' '.join(others)}; do getent ahostsv4 $name | awk '{{print $1}}' | sort -u | xargs; done"
    )
    assert dict(zip(others, found.splitlines(), strict=True)) == others


def test_the_systems_own_name_resolves(node):
    """Otherwise each sudo prints a warning."""
    assert node.run('getent ahostsv4 "$(hostname)"', check=False)


def test_clustered_daemons_are_neither_upgraded_nor_restarted_behind_our_back(node):
    configuration = node.run("apt-config dump")
    assert "Unattended-Upgrade::Package-Blacklist" in configuration
    restarts = node.run("cat /etc/needrestart/conf.d/*.conf", check=False)
    for daemon in ("consul", "patroni", "redis", "rabbitmq"):
        assert daemon in restarts


@pytest.mark.unit("systemd-journald")
def test_the_journal_is_bounded(node):
    assert "SystemMaxUse=" in node.run("cat /etc/systemd/journald.conf.d/*.conf")
