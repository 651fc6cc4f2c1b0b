"""The applications' networks and rules that an inventory yields, and the changes that are rejected."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible_collections.sutazai.platform.plugins.module_utils.application_network import host, networks, rules
from ansible_collections.sutazai.platform.plugins.modules import application_network

from tests.unit.plugins.test_firewall_policy import ADDRESS, lookup


def application(name="shop", slot=0, state="present", stores=None, **settings):
    network = {
        "overlay": f"{name}_default",
        "overlay_subnet": f"172.28.{4 * slot + 2}.0/23",
        "bridge": f"{name}_bridge",
        "interface": f"app-{slot}",
        "bridge_subnet": f"172.28.{4 * slot}.0/23",
        "gateway": f"172.28.{4 * slot}.1",
    }
    return {"name": name, "state": state, "network": network, "stores": stores or {}, "settings": settings}


def deployed(one, encrypted=True):
    swarm = [{**network, "Scope": "swarm"} for network in networks.swarm_networks(one, encrypted)]
    return [networks.node_network(one), *swarm]


def chain(name, *applications, host="agents"):
    policy = lookup(host, "applications", applications)
    text = rules.render(policy["applications"], policy, [0, 105])
    return [line.strip() for line in text.partition(f"chain {name} {{\n")[2].partition("\n  }")[0].splitlines()]


def test_an_application_reaches_only_the_ports_of_its_own_stores_and_dns():
    shop = application(stores={"qdrant": {"port": 6333, "grpc_port": 6334}})
    blog = application("blog", 1, stores={"redis": {"port": 6379, "server_port": 6401}})
    allowed = [line.split() for line in chain("input", shop, blog) if line.endswith(rules.ALLOW)]
    assert {(words[1], words[7], words[-9]) for words in allowed} == {
        ('"app-0"', "172.28.0.1", "6333"),
        ('"app-0"', "172.28.0.1", "6334"),
        ('"app-0"', "169.254.53.53", "53"),
        ('"app-1"', "172.28.4.1", "6379"),
        ('"app-1"', "169.254.53.53", "53"),
    }


def test_traffic_that_no_rule_allows_is_rejected():
    both = application(), application("blog", 1)
    bridges, subnets = '{ "app-0", "app-1" }', "{ 172.28.0.0/23, 172.28.4.0/23 }"
    assert chain("forward", *both)[-1] == f"oifname {bridges} {rules.REJECT}"
    assert chain("input", *both)[-2:] == [f"ip daddr {subnets} {rules.REJECT}", f"iifname {bridges} goto egress"]
    assert chain("output", *both)[-1] == f"ip daddr {subnets} {rules.REJECT}"


def test_the_policy_contains_no_passwords():
    shop = application(stores={"redis": {"port": 6379, "password": "hidden"}}, variables={"KEY": "hidden"})
    assert "hidden" not in str(lookup("agents", "applications", [shop]))


def test_egress_resolves_groups_and_never_opens_published_ports_or_the_overlays():
    lines = chain("egress", application(egress=[{"ports": ["1-65535"], "destinations": ["monitoring"]}]))
    assert "32768-60999" in lines[1] and lines[1].endswith(rules.REJECT)
    assert lines[2].endswith(f"udp dport 4789 {rules.REJECT}")
    assert f"ip daddr {{ {ADDRESS['monitoring']}/32 }} tcp dport 1-65535" in lines[3]
    assert lines[4:] == [rules.REJECT]


@pytest.mark.parametrize("destination", ["::/0", "example.com", 7])
def test_an_unusable_destination_is_rejected(destination):
    with pytest.raises(AnsibleError, match=r"applications\[shop\].egress\[0\].destinations contains"):
        chain("egress", application(egress=[{"ports": [443], "destinations": [destination]}]))


def test_published_ports_are_open_to_fabio_monitoring_and_local_checks():
    policy = lookup("agents", "applications", [application()])
    assert set(policy["clients"]) == {f"{ADDRESS[name]}/32" for name in ("fabio", "fabio_removed", "monitoring")}
    assert "ip daddr { 172.28.0.0/23 } ct status dnat meta skuid { 0, 105 } accept" in chain("output", application())
    assert "ip daddr { 172.28.0.0/23 } ct status dnat accept" in chain("output", application(), host="fabio")


def test_the_host_firewall_changes_only_with_applications():
    assert "application" not in lookup("agents")["ruleset"]
    assert "application" not in lookup("application_redis", applications=[])["ruleset"]
    assert lookup("agents", applications=[{"name": "shop"}])["ruleset"].count('"app-*" meta mark') == 2


@pytest.mark.parametrize(
    ("wanted", "existing", "message"),
    [
        ([application("blog", 1)], deployed(application()), "shop is deployed, but"),
        ([application(slot=1)], deployed(application())[:1], "slot or platform_applications_subnet"),
        ([application()], deployed(application(), encrypted=False), "application_network_encrypted has changed"),
        ([application()], [{"Name": "shop_default"}], "does not belong to the application shop"),
        ([application("blog"), application(slot=9, state="absent")], deployed(application()), "overlaps the Docker"),
    ],
)
def test_a_conflict_with_the_existing_networks_is_reported(wanted, existing, message):
    assert message in " ".join(networks.problems(wanted, True, existing, []))


def test_only_a_route_into_the_subnet_is_a_conflict():
    routes = [{"dst": "default"}, {"dst": "172.16.0.0/12", "gateway": "10.0.0.1"}]
    routes.append({"dst": "172.28.0.0/23", "dev": "app-0"})
    assert networks.problems([application()], True, deployed(application()), routes) == []
    assert networks.problems([application()], True, [], [{"dst": "172.28.0.0/16", "dev": "eth0"}])


def test_an_absent_application_stays_isolated_while_its_network_exists():
    absent = [application(slot=9, state="absent")]
    (kept,) = networks.isolated(absent, deployed(application()))
    assert (kept["network"]["interface"], kept["ports"], kept["egress"]) == ("app-0", {}, [])
    assert networks.isolated(absent, []) == []


def test_a_network_that_docker_cannot_release_does_not_count_as_deployed():
    config, _overlay, bridge = deployed(application())
    assert networks.without_leftovers([config], set()) == []
    assert networks.without_leftovers([config], {"172.28.0.1"}) == [config]
    assert networks.without_leftovers([config, bridge], set()) == [config, bridge]


@pytest.fixture
def simulated_host(tmp_path, monkeypatch):
    """A module whose commands are only recorded, on a host whose files are in a temporary directory."""
    for name in ("SAVED", "UNIT", "DROP_IN"):
        monkeypatch.setattr(host, name, tmp_path / getattr(host, name).name)
    monkeypatch.setattr(host, "LINKS", [])
    commands = []

    def run_command(command, data=None):
        commands.append(command)
        return 0, "[]" if "-json" in command else "", ""

    return SimpleNamespace(run_command=run_command, commands=commands, check_mode=False, _diff=False)


def test_the_rules_return_after_nftables_service_deletes_them(simulated_host):
    machine = host.Host(simulated_host)
    machine.apply("rules", ["172.28.0.1"])
    assert machine.is_saved("rules", ["172.28.0.1"])
    keys = [line.partition("=")[0] for line in host.DROP_IN.read_text().splitlines() if "nft -f" in line]
    assert keys == ["ExecStartPost", "ExecReload", "ExecStopPost"]
    machine.apply("", [])
    assert list(host.SAVED.parent.iterdir()) == []


def test_verifying_reports_the_differences_and_changes_nothing(simulated_host, monkeypatch):
    monkeypatch.setattr(application_network, "Engine", lambda *_, **__: SimpleNamespace(get=lambda path: []))
    options = {"manager": True, "encrypted": False, "remove_absent": False, "verify": True, "socket": ""}
    options |= {"mtu": 1500, "address": None}
    simulated_host.params = {"policy": lookup("agents", "applications", [application()]), **options}
    assert "the network shop_default is missing" in application_network.converge(simulated_host)["differences"]
    assert not host.SAVED.exists()
    assert not [command for command in simulated_host.commands if "replace" in command or "systemctl" in command]


def test_an_overlay_that_is_too_large_for_the_hosts_network_gets_a_warning():
    small = networks.swarm_networks(application(), True, 1450)
    assert networks.oversized(small, 1450) == networks.oversized(deployed(application()), 1500) == []
    (warning,) = networks.oversized(deployed(application()), 1450)
    assert "application shop has an MTU above 1450" in warning
