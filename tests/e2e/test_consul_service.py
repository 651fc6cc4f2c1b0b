"""What is registered in Consul can be found on every host, by its name alone."""

from __future__ import annotations

import json
import re

import pytest

from tests.e2e.conftest import CHECKOUT
from tests.e2e.test_consul import api

SERVICES = {"rabbitmq": "rabbitmq", "redis": "redis", "postgresql": "postgresql"}
CHECKS = """
import glob, json
services = [json.load(open(path))["service"] for path in glob.glob("/etc/consul.d/service-*.json")]
print(json.dumps([check for service in services for check in service.get("checks", [])]))
"""
# Consul's tcp_use_tls with tls_skip_verify: a handshake with TLS 1.2 or later, and without a client certificate.
HANDSHAKE = """
import socket, ssl, sys
context = ssl._create_unverified_context()
context.minimum_version = ssl.TLSVersion.TLSv1_2
for address in sys.argv[1:]:
    host, _, port = address.rpartition(":")
    print(address, context.wrap_socket(socket.create_connection((host.strip("[]"), port), 10)).version())
"""


@pytest.mark.unit("consul")
def test_the_tls_checks_of_newer_consul_versions_pass(node):
    """The lab's Consul gets these checks without TLS."""
    tasks = "".join(path.read_text() for path in CHECKOUT.glob("roles/*/tasks/**/register.yml"))
    names = re.findall(r"- name: (.+)\n +tcp: .+\n(?: +#.+\n)* +tcp_use_tls", tasks)
    assert len(names) == tasks.count("tcp_use_tls")
    found = json.loads(node.run("python3 -", stdin=CHECKS))
    addresses = [check["tcp"] for check in found if check.get("name") in names and "tcp" in check]
    passed = node.run(f"runuser -u consul -- python3 - {' '.join(addresses)}", stdin=HANDSHAKE)
    print(node.name, passed)
    assert passed.count("TLSv1.") == len(addresses)


@pytest.mark.unit("consul")
def test_services_resolve_to_their_hosts(node, platform):
    if not platform.has_consul:
        pytest.skip("no Consul in this inventory")
    for group, service in SERVICES.items():
        expected = {member.address for member in platform.group(group)}
        if not expected or not registered(node, service):
            continue
        found = set(node.run(f"getent ahostsv4 {service}.service.consul | cut -d' ' -f1").split())
        assert found, f"{service}.service.consul doesn't resolve"
        assert found <= expected, f"{service}.service.consul"


def registered(node, service):
    """In the lab every group's service must be there; a scenario has only what it converges."""
    return node.platform.groups.get("clients") or api(
        node.platform.group("consul_servers")[0], f"/catalog/service/{service}"
    )


@pytest.mark.hosts("converge")
@pytest.mark.unit("consul")
def test_the_scenarios_service_passes_and_has_a_token_of_its_own(node, platform):
    entries = api(platform.group("consul_servers")[0], "/health/service/web?passing")
    assert [entry["Node"]["Node"] for entry in entries] == [node.short]
    assert entries[0]["Service"]["Tags"] == ["primary"]
    definition = node.host.file("/etc/consul.d/service-web.json")
    assert (definition.user, definition.group, definition.mode) == ("root", "consul", 0o640)
    assert platform.secret("platform_consul_management_token") not in definition.content_string
