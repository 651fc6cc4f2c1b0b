"""Consul: three servers that agree, a client on every host, ACLs that deny, names that resolve."""

from __future__ import annotations

import json
import time
from urllib.parse import urlsplit

import pytest

API = "http://127.0.0.1:8500/v1"
pytestmark = [pytest.mark.hosts("all"), pytest.mark.unit("consul")]


def api(node, path: str, check: bool = True):
    token = node.platform.secret("platform_consul_management_token")
    text = node.run(
        f"curl --silent --show-error --fail --config - {API}{path}", f'header = "X-Consul-Token: {token}"\n', check
    )
    return json.loads(text) if text else None


def test_the_agent_runs_and_starts_with_the_host(node):
    service = node.host.service("consul")
    assert service.is_running
    assert service.is_enabled


def test_plain_ports_are_on_loopback_only_except_the_servers_dns(node):
    server = "consul_servers" in node.groups
    assert {8500, 8502} | (set() if server else {8600}) <= node.loopback("consul")
    assert node.exposed("consul") == {8301, 8501, 8503} | ({8300, 8600} if server else set())


def test_https_shows_a_certificate_that_verifies(node):
    assert "Verification: OK" in node.certificate_for(8501, node.name)


def test_secrets_are_not_readable_to_others(node):
    listing = node.run("find /etc/consul.d -type f -perm /007")
    assert listing.strip() == ""
    assert node.host.file("/etc/consul.d").mode == 0o750


def test_nothing_is_allowed_without_a_token(node):
    assert node.run(f"curl --silent --output /dev/null --write-out '%{{http_code}}' {API}/kv/anything") in (
        "403",
        "404",
    )
    assert node.run(f"curl --silent --output /dev/null --write-out '%{{http_code}}' {API}/acl/tokens") == "403"
    # Before 1.17 DNS has no token of its own, and everybody may read what it may.
    nodes = json.loads(node.run(f"curl --silent {API}/catalog/nodes"))
    release = node.run("consul version").split()[1].removeprefix("v").split(".")
    assert bool(nodes) == (tuple(map(int, release[:2])) < (1, 17))


@pytest.mark.hosts("consul_servers")
def test_each_service_passes_its_checks_but_for_those_that_say_who_leads(node):
    """Its name would lead to nobody, however well it answers by its address. Others' tests restart some of them."""
    deadline = time.monotonic() + 60
    while True:
        failing = {
            (check["Node"], check["ServiceName"], check["Name"], check["Output"])
            for check in api(node, "/health/state/critical")
            if check["Notes"] != "no fault"
        }
        if not failing or time.monotonic() > deadline:
            break
        time.sleep(2)
    assert failing == set()


@pytest.mark.hosts("consul_servers")
def test_every_server_sees_all_servers_healthy(node, platform):
    health = api(node, "/operator/autopilot/health")
    servers = [server.short for server in platform.group("consul_servers")]
    assert health["Healthy"]
    assert sorted(server["Name"] for server in health["Servers"] if server["Voter"]) == sorted(servers)
    assert health["FailureTolerance"] == (len(servers) - 1) // 2
    assert sum(server["Leader"] for server in health["Servers"]) == 1


@pytest.mark.hosts("consul_servers")
def test_every_host_is_a_member_that_lives(member, platform):
    members = {entry["Name"]: entry["Status"] for entry in api(member, "/agent/members")}
    assert members == dict.fromkeys(members, 1)
    assert set(members) >= {
        node.short for node in platform.nodes.values() if ("consul", "127.0.0.1", 8500) in node.listeners
    }


@pytest.mark.hosts("consul_servers")
def test_no_check_is_critical(member):
    critical = [(check["Node"], check["Name"], check["Output"]) for check in api(member, "/health/state/critical")]
    # A replica isn't the leader: these services pass on the hosts that are what they name. Chroma is restarted by its own test.
    expected = ("postgresql", "patroni", "chroma", "redis is master")
    assert [check for check in critical if not any(name in check[1].lower() for name in expected)] == []


def test_gossip_is_encrypted(node):
    assert api(node, "/agent/self")["Stats"]["serf_lan"]["encrypted"] == "true"


def test_names_of_consul_resolve_through_the_hosts_resolver(node, platform):
    found = set(node.run("getent ahostsv4 consul.service.consul | cut -d' ' -f1").split())
    assert found == {server.address for server in platform.group("consul_servers")}


def test_names_of_consul_resolve_for_programs_that_read_only_resolv_conf(node):
    assert node.run("getent --service=dns ahostsv4 consul.service.consul").strip()


def test_other_names_still_resolve(node):
    mirror = urlsplit(node.run("apt-get indextargets --format '$(SITE)' | grep -m 1 ^http").strip()).hostname
    assert node.run(f"getent ahostsv4 {mirror}").strip()


@pytest.mark.hosts("consul_servers")
def test_a_backup_is_taken_and_nobody_else_reads_it(node):
    timer = node.host.service("consul-snapshot.timer")
    assert timer.is_running
    assert timer.is_enabled
    node.run("systemctl start consul-snapshot.service || ! journalctl --unit consul-snapshot --lines 20")
    newest = node.run("ls -1 /var/lib/consul-snapshots/*.snap | tail -n 1").strip()
    assert node.host.file("/var/lib/consul-snapshots").mode == 0o700
    assert node.host.file(newest).mode == 0o600
    about = json.loads(node.run(f"cat {newest}.about"))
    assert about["index"] > 0
    assert about["token_count"] > 0
