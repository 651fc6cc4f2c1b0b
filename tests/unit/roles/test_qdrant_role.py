"""What the role qdrant writes, rendered as Ansible does it from its defaults and an inventory's variables. The server itself isn't to be had here."""

from __future__ import annotations

import shutil

import pytest
import yaml

from tests.unit.roles.rendering import Role, by_path, complaints
from tests.unit.roles.role_checks import errors

MEMBERS = ["vectors-1", "vectors-2", "vectors-3"]
PASSWORD = "of-those-who-ask"
INVENTORY = {
    "inventory_hostname": "vectors-2",
    "groups": {"qdrant": MEMBERS, "consul_servers": ["consul-1"]},
    "hostvars": {name: {"platform_address": f"10.20.0.10{name[-1]}"} for name in MEMBERS},
    "platform_address": "10.20.0.102",
    "qdrant_password": PASSWORD,
    "qdrant_artifact_sha256": "0" * 64,
}
SETTINGS, UNIT = "/etc/sutazai/qdrant/qdrant.yaml", "/etc/systemd/system/qdrant.service"


def role(**variables) -> Role:
    return Role("qdrant", {**INVENTORY, **variables})


def written(**variables) -> dict:
    return by_path(role(**variables).value("__qdrant_files"))


def test_clients_and_members_need_tls_and_the_password():
    settings = yaml.safe_load(written()[SETTINGS]["content"])
    service, cluster = settings["service"], settings["cluster"]
    assert (service["enable_tls"], service["api_key"], service["enforce_internal_auth"]) == (True, PASSWORD, True)
    assert service["enable_snapshot_url_recovery"] is False and settings["telemetry_disabled"] is True
    assert cluster == {"enabled": True, "p2p": {"port": 6335, "enable_tls": True}}
    assert settings["storage"]["collection"] == {"replication_factor": 2, "write_consistency_factor": 1}
    assert {type(service[name]) for name in ("http_port", "grpc_port")} == {int}


def test_only_qdrant_reads_the_password():
    files = written()
    holders = {name: entry for name, entry in files.items() if PASSWORD in entry.get("content", "")}
    assert list(holders) == [SETTINGS]
    assert (holders[SETTINGS]["group"], holders[SETTINGS]["mode"]) == ("qdrant", "0640")


def test_the_unit_does_not_depend_on_the_bootstrap_peer():
    unit = written()[UNIT]["content"]
    assert f"{SETTINGS} --uri https://10.20.0.102:6335\n" in unit
    assert unit == written(qdrant_founder="vectors-3")[UNIT]["content"]


def test_a_second_password_and_a_write_quorum_are_configured():
    chosen = {"qdrant_alternate_password": "n" * 16, "qdrant_replicas": 3, "qdrant_write_consistency_factor": 2}
    settings = yaml.safe_load(written(**chosen)[SETTINGS]["content"])
    assert settings["service"]["alt_api_key"] == "n" * 16
    assert settings["storage"]["collection"] == {"replication_factor": 3, "write_consistency_factor": 2}
    assert yaml.safe_load(written()[SETTINGS]["content"])["service"]["alt_api_key"] is None


def test_the_defaults_pass():
    assert errors(role()) == []
    assert errors(role(qdrant_members=["vectors-2"])) == []


@pytest.mark.parametrize(
    "wrong",
    [
        {"qdrant_artifact_sha256": "missing"},
        {"qdrant_password": "short"},
        {"qdrant_members": MEMBERS[:2]},
        {"qdrant_founder": "vectors-9"},
        {"qdrant_replicas": 4},
        {"qdrant_write_consistency_factor": 3},
        {"qdrant_alternate_password": "short"},
    ],
)
def test_what_cannot_work_is_refused(wrong):
    assert errors(role(**wrong))


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="there is no systemd-analyze")
def test_systemd_understands_the_unit(tmp_path):
    unit = written()[UNIT]["content"].replace("/usr/local/bin/qdrant", "/usr/bin/env")
    assert complaints(tmp_path, {"qdrant.service": unit}, ["qdrant.service"]) == ""
