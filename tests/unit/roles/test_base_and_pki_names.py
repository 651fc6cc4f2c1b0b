"""Names of hosts in /etc/hosts and in certificates."""

from __future__ import annotations

from base64 import b64encode

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors
from tests.unit.roles.role_tasks import written


def hosts_file(before: str, *hosts: str) -> str:
    addresses = {host: {"platform_address": f"10.20.0.{number}"} for number, host in enumerate(hosts, 21)}
    inventory = {"groups": {"all": list(hosts)}, "hostvars": addresses, "platform_domain": "platform.internal"}
    role = Role(
        "base",
        inventory,
        ansible_facts={"virtualization_role": "host"},
        __base_hosts_file={"content": b64encode(before.encode()).decode()},
    )
    return written(role, "/etc/hosts")["content"]


def test_only_the_marked_lines_are_replaced():
    marker = "sutazai.platform: the hosts of the inventory"
    text = f"# Büro {{{{ x }}}}\n\n# BEGIN {marker}\n%s\n# END {marker}\n10.0.0.1\tgateway\n"
    assert hosts_file(text % "10.0.0.2 removed", "a") == text % "10.20.0.21 a.platform.internal a"
    assert "gateway" in hosts_file(hosts_file(text.replace("# END", "#"), "a"), "a")


def test_every_host_has_its_full_and_its_short_name():
    text = hosts_file("", "rabbitmq-1", "rabbitmq-2.example.com", "rabbitmq-3.platform.internal")
    assert text.splitlines()[1:-1] == [
        "10.20.0.21 rabbitmq-1.platform.internal rabbitmq-1",
        "10.20.0.22 rabbitmq-2.example.com rabbitmq-2",
        "10.20.0.23 rabbitmq-3.platform.internal rabbitmq-3",
    ]


@pytest.mark.parametrize(
    ("line", "left"),
    [
        ("127.0.1.1 rabbitmq-3.example.com rabbitmq-3\n", ""),
        ("127.0.1.1\trabbitmq-3\n", ""),
        ("127.0.1.1 RabbitMQ-3", ""),
        ("127.0.0.1 localhost rabbitmq-3 # ours\n", "127.0.0.1 localhost # ours\n"),
        ("127.0.0.1 localhost rabbitmq-3.example.com rabbitmq-3\n", "127.0.0.1 localhost\n"),
        ("::1 localhost ip6-localhost ip6-loopback rabbitmq-1\n", "::1 localhost ip6-localhost ip6-loopback\n"),
        ("127.0.0.1 localhost\n", "127.0.0.1 localhost\n"),
        ("127.0.1.1 template rabbitmq-30 my-rabbitmq-3\n", "127.0.1.1 template rabbitmq-30 my-rabbitmq-3\n"),
        (
            "10.20.0.23 rabbitmq-3.platform.internal rabbitmq-3\n",
            "10.20.0.23 rabbitmq-3.platform.internal rabbitmq-3\n",
        ),
    ],
)
def test_no_host_is_found_at_a_loopback_address(line, left):
    hosts = ("rabbitmq-1", "rabbitmq-3.example.com", "localhost")
    around = "# hosts\n{}\n10.0.0.1 gateway\n" if line.endswith("\n") else "# hosts\n{}"
    once = hosts_file(around.format(line), *hosts)
    assert once.partition("# BEGIN")[0] == around.format(left)
    assert hosts_file(once, *hosts) == once


def pki(name: str) -> Role:
    values = {"inventory_hostname": name, "platform_domain": "platform.internal", "platform_datacenter": "main"}
    return Role("pki", {**values, "platform_address": "10.20.0.21", "group_names": []})


def test_the_names_in_a_certificate():
    """Those of a short name are what they were: a certificate with others would be replaced."""
    assert sorted(pki("redis-1").value("__pki_host_names")) == [
        "DNS:localhost",
        "DNS:redis-1",
        "DNS:redis-1.node.consul",
        "DNS:redis-1.node.main.consul",
        "DNS:redis-1.platform.internal",
        "IP:10.20.0.21",
        "IP:127.0.0.1",
    ]
    full = pki("redis-1.example.com").value("__pki_host_names")
    assert {"DNS:redis-1", "DNS:redis-1.example.com", "DNS:redis-1.example.com.node.consul"} < set(full)
    assert not [name for name in full if "example.com.platform.internal" in name]


def test_the_common_name_fits_into_a_certificate():
    long = "redis-1.europe-west3-a.c.example-company-production-123456.internal"
    assert pki("redis-1.example.com").value("__pki_common_name") == "redis-1.example.com"
    assert len(long) > 64 and pki(long).value("__pki_common_name") == "redis-1"
    assert "DNS:" + long in pki(long).value("__pki_host_names")


def edge_names(**variables: object) -> list[str]:
    values = {"inventory_hostname": "a", "platform_domain": "p.internal", "platform_datacenter": "main"}
    values |= {"platform_address": "10.20.0.21", "group_names": ["load_balancers"], "groups": {}}
    return Role("pki", values, **variables).value("pki_subject_alt_names")


def test_the_edge_certificate_without_a_virtual_address():
    names = edge_names(pki_edge_names=["API.example.com", "203.0.113.7", "10.20.0.21"])
    assert {"DNS:edge.p.internal", "DNS:api.example.com", "IP:203.0.113.7"} < set(names)
    assert names.count("IP:10.20.0.21") == 1


def test_only_load_balancers_get_the_edge_names():
    assert edge_names(platform_vip="10.20.0.60")[-2:] == ["DNS:edge.p.internal", "IP:10.20.0.60"]
    assert "DNS:api.example.com" not in edge_names(group_names=[], pki_edge_names=["api.example.com"])


@pytest.mark.parametrize("name", ["https://api.example.com", "api.example.com:443", "10.0.0.256", "a b", ""])
def test_an_invalid_edge_name_is_refused(name):
    with pytest.raises(Exception, match="pki_edge_names"):
        errors(Role("pki", {}, pki_edge_names=[name]))


@pytest.mark.parametrize(("name", "value"), [("pki_renew_before_days", 365), ("pki_certificate_validity_days", 3650)])
def test_each_invalid_validity_period_has_its_own_message(name: str, value: int) -> None:
    assert errors(Role("pki", {})) == []
    (message,) = errors(Role("pki", {name: value}))
    assert message.startswith(f"{name} is {value},")


ARTIFACT = {
    "artifact_name": "tool",
    "artifact_version": "1.0",
    "artifact_url": "https://example.com/tool.zip",
    "artifact_file": "tool.zip",
    "artifact_sha256": "a" * 64,
    "artifact_destination": "/usr/local/bin/tool",
}


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        ("artifact_sha256", "abc", "artifact_sha256 of tool 1.0 is 'abc'."),
        ("artifact_sha256", "", "artifact_sha256 of tool 1.0 is ''."),
        ("artifact_file", "a/b.zip", "artifact_file of tool is 'a/b.zip'."),
        ("artifact_destination", "bin/tool", "artifact_destination of tool is 'bin/tool'."),
        ("artifact_url", "", "tool 1.0 has no download source."),
        ("artifact_bundle", "/missing.tar", "platform_artifact_bundle (artifact_bundle) is /missing.tar,"),
        ("artifact_keep_versions", 0, "artifact_keep_versions is 0."),
    ],
)
def test_each_invalid_artifact_setting_has_its_own_message(name: str, value: object, expected: str) -> None:
    # The role has no vars/main.yml, which Role expects, so its directory is set afterwards.
    role = Role("pki", {})
    role.directory = role.directory.with_name("artifact")
    defaults = role.loader.load_from_file(str(role.directory / "defaults/main.yml"), trusted_as_template=True)
    role.variables = {**defaults, **ARTIFACT}
    assert errors(role) == []
    role.variables = {**defaults, **ARTIFACT, name: value}
    (message,) = errors(role)
    assert message.startswith(expected)
