"""What the role rabbitmq writes."""

from __future__ import annotations

import pytest

from tests.unit.roles import role_checks
from tests.unit.roles.rendering import Role, by_path

INVENTORY = {
    "inventory_hostname": "rabbitmq-1",
    "inventory_hostname_short": "rabbitmq-1",
    "groups": {"rabbitmq": ["rabbitmq-1", "rabbitmq-2", "rabbitmq-3"]},
    "platform_address": "10.20.0.21",
    "platform_name": "production",
    "__rabbitmq_packaged_version": "4.0",
}


def files(**variables) -> dict:
    return by_path(Role("rabbitmq", INVENTORY, **variables).value("__rabbitmq_files"))


def test_the_script_for_new_certificates_is_where_they_are_announced():
    """Not beside certificates of one's own, whose folder is nobody's to write into."""
    own = {f"platform_tls_{what}_file": f"/etc/company/{what}.pem" for what in ("ca", "cert", "key")}
    assert "/etc/sutazai/pki/reload.d/rabbitmq" in files(**own)
    assert "/srv/pki/reload.d/rabbitmq" in files(**own, platform_tls_directory="/srv/pki")


@pytest.mark.parametrize(("name", "written"), [("Müller & Söhne", True), ("Müller & Söhne #1 (prod)", False)])
def test_a_name_with_a_hash_is_not_cut_off(name, written):
    """RabbitMQ takes the rest of the line for a comment; such a name is set through the API."""
    lines = files(platform_name=name)["/etc/rabbitmq/rabbitmq.conf"]["content"].splitlines()
    assert (f"cluster_name = {name}" in lines) == written == any(line.startswith("cluster_name") for line in lines)


@pytest.mark.parametrize(
    ("groups", "watermark", "small_log"),
    [(["rabbitmq"], 0.6, False), (["rabbitmq", "redis", "postgresql"], 0.22, True)],
)
def test_the_watermark_and_the_write_ahead_log_follow_the_hosts_budget(groups, watermark, small_log):
    lines = files(group_names=groups)["/etc/rabbitmq/rabbitmq.conf"]["content"].splitlines()
    assert f"vm_memory_high_watermark.relative = {watermark}" in lines
    assert ("raft.wal_max_size_bytes = 64000000" in lines) is small_log


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"rabbitmq_mirrored_queues": True}, "rabbitmq_mirrored_queues is true"),
        ({"rabbitmq_policies": [{"name": "ha", "definition": {"ha-mode": "all"}}]}, "rabbitmq_policies sets ha-mode"),
    ],
)
def test_each_request_for_mirroring_has_its_own_message(variables: dict[str, object], expected: str) -> None:
    assert role_checks.errors(Role("rabbitmq", INVENTORY)) == []
    assert role_checks.errors(Role("rabbitmq", INVENTORY, **variables, rabbitmq_version="3.10")) == []
    (message,) = role_checks.errors(Role("rabbitmq", INVENTORY, **variables))
    assert expected in message
