"""The module migration_dns with a real primary and a real secondary server of a zone."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.integration.modules import ROOT, run_ansible, run_module
from tests.integration.ports import free_ports
from tests.integration.waiting import eventually

BINARY = shutil.which("knotd", path="/usr/sbin:/usr/bin")
pytestmark = pytest.mark.skipif(
    not BINARY, reason="there is no Knot DNS (apt-get install --no-install-recommends knot)"
)
SECRET = "c3V0YXphaS10ZXN0LW9ubHktbm90LWEtc2VjcmV0ISE="
ZONE = """\
$TTL 3600
@     SOA ns.example.test. hostmaster.example.test. 1 3600 600 86400 5
@     NS  ns
ns    A   127.0.0.1
api   A   10.0.0.7
shop  300 A 192.0.2.1
shop  300 A 192.0.2.2
shop  900 AAAA 2001:db8::1
www   CNAME api
"""
CONFIGURATION = """\
server:
    listen: 127.0.0.1@{port}
    rundir: {directory}
    user: root:root
database:
    storage: {directory}
key:
  - id: migration
    algorithm: hmac-sha256
    secret: {secret}
remote:
  - id: other
    address: 127.0.0.1@{other}
acl:
  - id: changes
    key: migration
    action: update
  - id: copies
    address: 127.0.0.1
    action: [transfer, notify]
zone:
  - domain: example.test
    storage: {directory}
    file: example.test.zone
    {role}
"""


class Zone:
    def __init__(self, directory: Path) -> None:
        self.ports = free_ports(2)
        roles = ("acl: [changes, copies]\n    notify: other", "acl: copies\n    master: other")
        self.processes = []
        for number, role in enumerate(roles):
            own = directory / str(number)
            own.mkdir()
            if not number:
                (own / "example.test.zone").write_text(ZONE)
            given = {"port": self.ports[number], "other": self.ports[1 - number], "role": role, "secret": SECRET}
            (own / "knot.conf").write_text(CONFIGURATION.format(directory=own, **given))
            self.processes.append(subprocess.Popen([str(BINARY), "-c", str(own / "knot.conf")]))

    def module(self, check: bool = False, **given: Any) -> dict[str, Any]:
        own = {
            "name": "api.example.test",
            "servers": [f"127.0.0.1:{port}" for port in self.ports],
            "addresses": ["10.20.0.60"],
        }
        key = {"key_name": "migration", "key_secret": SECRET}
        return run_module("migration_dns", {**own, **key, **given}, check)


@pytest.fixture(scope="module")
def zone(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Zone]:
    found = Zone(tmp_path_factory.mktemp("knot"))
    try:
        eventually(lambda: found.module(check=True).get("evidence"), 15)
        yield found
    finally:
        for process in found.processes:
            process.terminate()
            process.wait(30)


def test_a_name_leads_elsewhere_on_every_server_and_back(zone: Zone) -> None:
    assert "failed" not in zone.module(only_try=True)
    assert zone.module(check=True)["changed"]
    moved = zone.module(addresses=["10.20.0.60", "fd00::60"])
    assert moved["evidence"] == {"before": ["10.0.0.7"], "after": ["10.20.0.60", "fd00::60"]}
    assert not zone.module(addresses=["fd00::60", "10.20.0.60"])["changed"]
    back = zone.module(addresses=["10.0.0.7"])
    assert (back["changed"], back["evidence"]["after"]) == (True, ["10.0.0.7"])


def test_what_stands_against_it_is_said_beforehand(zone: Zone) -> None:
    for given, said in (
        (
            {"key_name": None, "key_secret": None},
            "rejected the update of api.example.test. in the zone example.test.: NOTAUTH",
        ),
        ({"key_secret": "bm90IHRoZSBrZXk="}, "rejected the TSIG key"),
        ({"name": "www.example.test"}, "is a CNAME for api.example.test."),
        ({"name": "api.example.org"}, "returned REFUSED for api.example.org."),
        ({"zone": "example.org"}, "api.example.test is not in the zone example.org."),
        ({"servers": [f"127.0.0.1:{free_ports(1)[0]}"]}, "The request to the DNS server 127.0.0.1:"),
    ):
        refused = zone.module(only_try=True, **given)
        assert refused.get("failed"), given
        assert said in refused["msg"]
    assert zone.module(check=True)["evidence"]["before"] == ["10.0.0.7"]


def test_a_rollback_restores_the_previous_records_after_a_repeated_change(zone: Zone, tmp_path: Path) -> None:
    migrate = ROOT / "playbooks/parts/migrate"
    gateway = {
        "ansible_host": "10.0.0.7",  # behind NAT, so the name never had this address
        "migration_dns_name": "shop.example.test",
        "migration_dns_servers": [f"127.0.0.1:{port}" for port in zone.ports],
        "migration_dns_key_name": "migration",
        "migration_dns_key_secret": SECRET,
    }
    inventory = {
        "legacy_gateway": {"hosts": {"old-1": gateway}},
        "load_balancers": {"hosts": {"lb-1": {"platform_address": "10.20.0.9", "platform_edge_address": "10.20.0.60"}}},
    }
    (tmp_path / "hosts.json").write_text(json.dumps(inventory))
    own = {
        "__migration_traffic_directory": str(tmp_path),
        "migration_step": {"id": "traffic.name", "name": "name"},
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
    }

    def records_after(back: bool) -> dict[str, Any]:
        step = "name_restore" if back else "name_update"
        defaults = {key: f"{{{{ __migration_dns.{key} }}}}" for key in ("name", "servers", "key_name", "key_secret")}
        play = {
            "hosts": "lb-1",
            "gather_facts": False,
            "vars_files": [str(migrate / "vars/traffic.yml")],
            "module_defaults": {"sutazai.platform.migration_dns": defaults},
            "tasks": [{"ansible.builtin.include_tasks": str(migrate / f"tasks/traffic/{step}.yml")}],
        }
        (tmp_path / "play.yml").write_text(json.dumps([play]))
        options = (f"--inventory={tmp_path}/hosts.json", f"--extra-vars={json.dumps(own)}")
        done = run_ansible("ansible-playbook", *options, str(tmp_path / "play.yml"))
        assert done.returncode == 0, done.stdout[-3000:]
        return zone.module(check=True, name="shop.example.test")["previous"]

    for _ in range(2):
        assert records_after(back=False) == {"addresses": ["10.20.0.60"], "ttl": 60}
    assert records_after(back=True) == {
        "addresses": ["192.0.2.1", "192.0.2.2", "2001:db8::1"],
        "ttl": 300,
        "ipv6_ttl": 900,
    }
    assert not (tmp_path / "previous-dns.json").exists()


def test_a_name_instead_of_an_address_fails_the_trial(zone: Zone) -> None:
    assert "migration_dns_addresses" in zone.module(addresses=["lb.example.com"], only_try=True)["msg"]
