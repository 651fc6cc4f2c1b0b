"""Settings whose loss no health check notices, because the server still serves every legitimate client."""

from __future__ import annotations

import re

import pytest

from tests.unit.roles import test_database_roles as database
from tests.unit.roles import test_rabbitmq_role as rabbitmq
from tests.unit.roles.test_host_names import SHORT, rendered, role


def test_consul_needs_a_token_from_clients_and_a_certificate_from_agents() -> None:
    text = rendered(role("consul", SHORT, "consul_servers"), "consul.hcl.j2")
    blocks = {
        name: dict(re.findall(r'(\w+) += "?([\w-]+)', body)) for name, body in re.findall(r"(\w+) \{([^{}]*)\}", text)
    }
    acl, rpc = blocks["acl"], blocks["internal_rpc"]
    assert (acl["enabled"], acl["default_policy"]) == ("true", "deny") and acl["down_policy"] != "allow"
    assert rpc["verify_incoming"] == rpc["verify_server_hostname"] == blocks["defaults"]["verify_outgoing"] == "true"


@pytest.mark.parametrize("name", ["registrar", "fabio", "autoscaler"])
def test_a_consul_token_cannot_take_over_a_stores_name_or_patronis_lock(name: str) -> None:
    policy = rendered(role(name, SHORT, "swarm_managers", applications=[{"name": "shop"}]), "policy.hcl.j2")
    writable = re.findall(r'(service|key)(?:_prefix)? "(.*)" \{ policy = "write"', policy)
    protected = {"service": ["redis", "rabbitmq", "pgbouncer"], "key": ["service/test/leader"]}
    assert writable
    assert [each for kind, prefix in writable for each in protected[kind] if each.startswith(prefix)] == []


def test_rabbitmq_needs_tls_from_clients_and_a_certificate_from_nodes() -> None:
    files = {path.rpartition("/")[2]: file.get("content") for path, file in rabbitmq.files().items()}
    assert re.findall(r"(?m)^listeners\.tcp\S* = (.*)", files["rabbitmq.conf"]) == ["none"]
    server, client = files["inter_node_tls.config"].split("{client,")
    assert "verify_peer" in server and "verify_peer" in client and "{fail_if_no_peer_cert, true}" in server


@pytest.mark.parametrize(("nodes", "pauses"), [(1, False), (2, False), (3, True), (5, True)])
def test_a_rabbitmq_minority_pauses_if_a_majority_can_remain(nodes: int, pauses: bool) -> None:
    files = rabbitmq.files(rabbitmq_members=[f"rabbitmq-{number + 1}" for number in range(nodes)])
    assert (
        "\ncluster_partition_handling = pause_minority" in files["/etc/rabbitmq/rabbitmq.conf"]["content"]
    ) == pauses


def test_database_passwords_are_sent_only_over_tls() -> None:
    verified = {"verify-ca", "verify-full"}
    pooler = database.settings("pgbouncer", "pgbouncer.ini.j2")["pgbouncer"]
    assert pooler["auth_type"] == "scram-sha-256"
    assert pooler["client_tls_sslmode"] in {"require", *verified}
    logins = database.patroni()["postgresql"]["authentication"]
    assert {pooler["server_tls_sslmode"], logins["replication"]["sslmode"], logins["rewind"]["sslmode"]} <= verified
