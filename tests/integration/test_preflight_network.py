"""Preflight's network test between two network namespaces. An nftables table on one host's link stands for the provider's firewall."""

from __future__ import annotations

import json
import shutil
import subprocess

import pytest

from tests.integration.modules import ROOT, run_ansible
from tests.integration.test_virtual_address import ADDRESSES, hosts  # noqa: F401 a fixture

pytestmark = pytest.mark.skipif(not shutil.which("nft"), reason="there is no nft: install nftables")
GROUPS = ("consul_servers", "rabbitmq", "postgresql", "swarm_managers", "load_balancers")
CLOSED = "tcp dport { 8300, 25672 } drop; udp dport 4789 drop; ip protocol { esp, vrrp } drop"


@pytest.fixture
def preflight(hosts, tmp_path):  # noqa: F811 the fixture
    def run(dropped, new=(), **variables):
        # lb-2's own firewall drops everything, as it does for a host that it does not know yet.
        tables = f"""flush ruleset
            table ip provider {{ chain out {{ type filter hook output priority 0; {dropped}; }}; }}
            table ip own {{ chain in {{ type filter hook input priority 0; policy drop; }}; }}"""
        subprocess.run([*hosts["lb-2"].inside, "nft", "-f", "-"], input=tables, text=True, check=True)
        members = {
            name: {**host.variables(tmp_path), "__preflight_host": {"state": {"apt_configured": name not in new}}}
            for name, host in hosts.items()
        }
        variables |= {"ansible_connection": "local", "ansible_become": False, "platform_vip": "10.20.0.70"}
        variables["__preflight_inventory"] = {"plan": {}, "members": ADDRESSES}
        inventory = {"all": {"vars": variables, "children": {group: {"hosts": members} for group in GROUPS}}}
        (tmp_path / "hosts.json").write_text(json.dumps(inventory))
        done = run_ansible(
            "ansible-playbook", f"-i{tmp_path}/hosts.json", "--check", f"{ROOT}/playbooks/parts/check_network.yml"
        )
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    return run


def test_one_run_names_all_blocked_ports_and_protocols(preflight):
    code, output = preflight(CLOSED, applications=[{"name": "shop"}])
    blocked = "ESP (IP protocol 50), TCP port 25672, TCP port 8300, UDP port 4789, VRRP (IP protocol 112)"
    assert code and output.count("The network blocks") == 1, output
    assert f"The network blocks {blocked} from lb-2 to lb-1." in output


@pytest.mark.parametrize("variables", [{}, {"applications": [{"name": "shop"}], "application_network_encrypted": "no"}])
def test_unused_and_accepted_traffic_may_be_blocked(preflight, variables):
    code, output = preflight("ip protocol esp drop; tcp dport 80 drop", preflight_accept_ports=[80], **variables)
    assert code == 0 and "Collect the recorded packets" in output, output


@pytest.mark.parametrize("new", [(), ("lb-1",), ("lb-2",)])
def test_other_playbooks_test_only_the_paths_of_new_hosts(preflight, new):
    code, output = preflight(CLOSED, new, __preflight_hosts="all")
    assert (bool(code), "TCP port 8300" in output) == (bool(new), bool(new)), output


def test_a_host_that_cannot_send_stops_all_hosts(preflight, hosts):  # noqa: F811 the fixture
    hosts["lb-1"].ip("address", "flush", "eth0")
    code, output = preflight("counter")
    assert code and "The network test failed on lb-1." in output, output
