"""The firewall rules that an inventory yields, with the real table of components and the roles' real defaults."""

from __future__ import annotations

import ipaddress
import re
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import lookup_loader
from ansible.template import Templar, trust_as_template
from ansible_collections.sutazai.platform.plugins.module_utils.common import components
from ansible_collections.sutazai.platform.plugins.module_utils.firewall import host as firewall_host
from ansible_collections.sutazai.platform.plugins.module_utils.firewall import policy, ruleset

#: One host for each group, named after it.
GROUPS = [*sorted(set(components.group_roles()) - {"all"}), "clients"]
ADDRESS = {name: f"10.0.0.{number}" for number, name in enumerate(GROUPS, 1)} | {"outsider": "203.0.113.9"}
LOADER = DataLoader()


class Hosts(dict):
    raw_get = dict.__getitem__


def lookup(host: str, *terms: str, **variables):
    hostvars = Hosts({name: {"platform_address": ADDRESS[name], **variables} for name in GROUPS})
    groups = {"all": GROUPS, **{name: [name] for name in GROUPS}, **variables.get("groups", {})}
    hostvars["old-db"] = {}
    own = {**hostvars[host], "inventory_hostname": host, "groups": groups, "hostvars": hostvars}
    plugin = lookup_loader.get("sutazai.platform.firewall_policy", loader=LOADER, templar=Templar(LOADER, own))
    return plugin.run(list(terms), own)[0]


def rules(host: str, **variables) -> str:
    return lookup(host, **variables)["ruleset"]


def allowed(text: str, port: int | None, chain: str = "input", protocol: str = "tcp") -> set[str]:
    """The hosts that the chain's rules accept for a port."""
    sets = dict(re.findall(r"set (\S+) \{[^{\n]*elements = \{ (.*?) \}", text))
    body = text.partition(f"chain {chain} {{")[2].partition("\n  }")[0]
    assert re.match(r" *counter (drop|reject)", body.splitlines()[-1]), f"the chain {chain} lets other packets pass"
    pattern = rf"l4proto {protocol}(?: (?:th dport|ct original proto-dst) (\d+)(?:-(\d+))?)? ip [sd]addr @(\S+) accept"
    networks = [
        ipaddress.ip_network(element)
        for first, last, name in re.findall(pattern, body)
        if name in sets and (port is None or int(first) <= port <= int(last or first))
        for element in sets[name].split(", ")
    ]
    return {name for name, address in ADDRESS.items() if any(ipaddress.ip_address(address) in one for one in networks)}


@pytest.mark.parametrize(
    ("host", "port", "sources"),
    [
        ("fabio", 9999, {"gateways", "fabio", "fabio_removed"}),
        ("fabio", 9998, set()),
        ("gateways", 8443, {"load_balancers"}),
        ("gateways", 8100, {"load_balancers", "gateways", "monitoring"}),
        ("load_balancers", 443, set(ADDRESS)),
        ("swarm_managers", 9107, {"monitoring"}),
        ("agents", 9107, set()),
        ("clients", 22, set(ADDRESS)),
        ("clients", 9100, {"monitoring"}),
        ("clients", 8301, set(GROUPS)),
        ("clients", 8500, set()),
        ("clients", 6379, set()),
        ("redis", 6379, set(GROUPS)),
        ("redis", 26379, set()),
        ("redis_removed", 16379, {"redis", "redis_removed"}),
        ("rabbitmq", 35680, {"rabbitmq", "rabbitmq_removed"}),
        ("chroma", 8020, {"agents", "agents_removed", "monitoring"}),
    ],
)
def test_a_port_is_open_only_to_its_sources(host, port, sources):
    assert allowed(rules(host), port) == sources


def test_vrrp_and_overlay_traffic_stay_within_their_groups():
    for name in ("platform_vip", "keepalived_virtual_address"):
        assert allowed(rules("load_balancers", **{name: "10.0.1.1"}), None, protocol="112") == {"load_balancers"}
    assert allowed(rules("load_balancers"), None, protocol="112") == set()
    nodes = {"agents", "agents_removed", "swarm_managers", "swarm_managers_removed"}
    assert allowed(rules("agents"), 4789, protocol="udp") == nodes


def test_ports_follow_the_inventory():
    text = rules("redis", redis_port=trust_as_template("{{ 7000 + 1 }}"), ansible_port=2222)
    assert [bool(allowed(text, port)) for port in (7001, 17001, 2222, 6379, 22)] == [True, True, True, False, False]
    assert allowed(rules("postgresql", platform_patroni_port=8009), 8009)
    assert allowed(rules("redis", redis_mode="sentinel"), 26379) == set(GROUPS)
    assert allowed(rules("gateways", gateway_engine="envoy_gateway", envoy_gateway_port=8444), 8444)
    assert allowed(rules("load_balancers", haproxy_tcp_frontends=[{"port": 5433}]), 5433) == set(ADDRESS)
    mesh = rules("mesh", envoy_sidecars=[{"service": "a"}, {"service": "b", "sidecar_port": 22000}])
    assert [allowed(mesh, port) for port in (21000, 21001, 22000)] == [{"mesh"}, set(), {"mesh"}]


@pytest.mark.parametrize("empty", [[], None])
def test_an_empty_list_allows_nothing(empty):
    text = rules(
        "load_balancers", firewall_edge_clients=empty, firewall_extra_rules=[{"ports": [81], "sources": empty}]
    )
    assert allowed(text, 443) == set(GROUPS)
    assert allowed(text, 81) == set()


def test_sources_are_networks_hosts_or_groups():
    text = rules("monitoring", firewall_operators=["203.0.113.0/24", "203.0.113.9", "clients"])
    assert allowed(text, 9090) == {"monitoring", "grafana", "clients", "outsider"}
    assert "outsider" not in allowed(text, 9094)


def test_published_ports_are_closed_except_to_their_sources():
    extra = [{"ports": ["8000-8010"], "sources": ["203.0.113.9"]}]
    text = rules("agents", firewall_extra_rules=extra)
    assert allowed(text, 8080, "published") == {"fabio", "fabio_removed", "monitoring"}
    assert allowed(text, 9090, "published") == set()
    assert allowed(text, 8005, "published") == allowed(text, 8005) == {"outsider"}


@pytest.mark.parametrize(
    ("hook", "matching", "verdict"),
    [
        ("forward", ["ct status dnat", 'oifname "docker0"'], "goto published"),
        ("forward", ["ct status dnat"], "goto published"),
        ("forward", ['oifname "docker0"'], "counter drop"),
        ("forward", ["ct status dnat", 'iifname "docker0"'], "goto agent_egress"),
        ("input", ['iifname "docker0"'], "goto agent_egress"),
    ],
)
def test_a_containers_new_connection_reaches_the_chain_that_filters_it(hook, matching, verdict):
    body = rules("agents").partition(f"hook {hook} ")[2].partition("\n  }")[0]
    verdicts = re.findall(rf"(?m)^ *(?:{'|'.join(matching)})? (accept|goto \w+|counter drop)$", body)
    assert verdicts[:1] == [verdict]


def test_agents_reach_only_their_servers():
    text = rules("agents")
    assert allowed(text, 6379, "agent_egress") == {"redis", "redis_removed"}
    services = {"rabbitmq", "redis", "postgresql"}
    assert allowed(text, None, "agent_egress") == {"tracing", *services, *(f"{name}_removed" for name in services)}
    assert "agent_egress" not in rules("redis")


def test_agents_reach_the_servers_that_the_inventory_gives_them():
    environment = {"SUTAZAI_INFERENCE_URL": "https://ollama.service.consul:11435"}
    text = rules("agents", agent_environment=environment, agent_redis_nodes=["203.0.113.9:7000"])
    assert allowed(text, 11435, "agent_egress") == {"ollama"}
    assert allowed(text, 7000, "agent_egress") == {"outsider"}
    egress = [{"ports": [443], "destinations": ["203.0.113.0/24"]}]
    text = rules("agents", agent_tracing_urls=["https://traces.example.com"], firewall_agent_egress=egress)
    assert allowed(text, 443, "agent_egress") == {"outsider"}


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("firewall_ssh_sources", []),
        ("firewall_ssh_ports", []),
        ("firewall_ssh_ports", [70000]),
        ("firewall_operators", "10.0.0.1"),
        ("firewall_operators", ["10.0.0.1/8"]),
        ("firewall_operators", ["no_such_group"]),
        ("firewall_operators", [7]),
        ("firewall_trusted_sources", [""]),
        ("firewall_host_addresses", ["10.0.0.0/24"]),
        ("firewall_extra_rules", [{"ports": [80]}]),
        ("firewall_extra_rules", [{"ports": [], "sources": ["all"]}]),
        ("firewall_extra_rules", [{"ports": ["90-80"], "sources": ["all"]}]),
        ("firewall_extra_rules", [{"ports": ["80 accept"], "sources": ["all"]}]),
        ("firewall_agent_egress", [{"ports": [80], "destinations": ["all"], "protocol": "icmp"}]),
        ("agent_tracing_urls", ["https://traces.example.com"]),
        ("platform_address", "db.example.com"),
    ],
)
def test_a_wrong_setting_is_named(name, value):
    with pytest.raises(AnsibleError, match=name):
        rules("agents", **{name: value})


def test_every_source_in_the_table_is_known():
    known = {*components.group_roles(), *policy.VARIABLE_SOURCES, policy.AGENT_CONTAINERS, policy.APPLICATION_HOSTS}
    entries = [entry for role in components.table().roles().values() for entry in role.ports if entry.sources]
    assert {source for entry in entries for source in entry.sources if not source.endswith("_groups")} <= known
    assert all(entry.purpose for entry in entries)


def test_a_joining_host_is_missing_only_from_groups_that_the_table_uses():
    listing = {
        "nftables": [{"set": {"name": "group_all_v4", "elem": ["10.0.0.1"]}}, {"set": {"name": "group_fabio_v4"}}]
    }
    assert ruleset.missing_members(listing, {"all": ["10.0.0.1"], "redis": ["10.0.0.1"]}) == []
    assert ruleset.missing_members(listing, {"all": ["fd00::1"], "fabio": ["10.0.0.1"]}) == ["10.0.0.1", "fd00::1"]
    members = lookup("redis", "members", ansible_play_hosts_all=["redis_removed"])
    assert (members["redis"], members["fabio"]) == ([ADDRESS["redis_removed"]], [])


def test_ipv6_sources_get_their_own_sets():
    text = rules("agents", firewall_host_addresses=["fd00::1"], firewall_trusted_sources=["fd00::/64", "fd00::2"])
    assert "set firewall_trusted_sources_v6 { type ipv6_addr; flags interval; elements = { fd00::/64 }; }" in text
    assert "th dport 8301 ip6 saddr @group_all_v6 accept" in text


def test_a_load_balancer_may_connect_from_the_virtual_address():
    assert allowed(rules("gateways", platform_vip=ADDRESS["outsider"]), 8443) == {"load_balancers", "outsider"}


def test_gateways_without_load_balancers_need_a_rule_for_their_clients():
    groups = {"load_balancers": []}
    with pytest.raises(AnsibleError, match="would block the gateway's port 8443"):
        rules("gateways", groups=groups, firewall_extra_rules=[{"ports": [8443], "sources": []}])
    extra = [{"ports": [8443], "sources": [ADDRESS["outsider"]]}]
    assert allowed(rules("gateways", groups=groups, firewall_extra_rules=extra), 8443) == {"outsider"}


def test_only_the_urls_of_the_agents_environment_are_evaluated():
    environment = {
        "SSL_CERT_FILE": trust_as_template("{{ ansible_facts['missing'] }}"),
        "SUTAZAI_INFERENCE_URL": trust_as_template("http://203.0.113.9:{{ agent_replicas }}"),
    }
    assert allowed(rules("agents", agent_environment=environment), 10, "agent_egress") == {"outsider"}


def test_an_egress_rule_for_another_port_does_not_cover_an_unknown_server():
    egress = [{"ports": [25], "destinations": ["203.0.113.9"]}]
    with pytest.raises(AnsibleError, match="agent_tracing_urls"):
        rules("agents", agent_tracing_urls=["https://traces.example.com"], firewall_agent_egress=egress)


def test_the_old_servers_of_a_migration_need_no_address():
    assert rules("redis", groups={"all": [*GROUPS, "old-db"], "legacy_postgresql": ["old-db"]}) == rules("redis")


def test_no_range_of_ports_is_open_to_new_ipv6_connections():
    lines = rules("agents", firewall_host_addresses=["fd00::1"]).splitlines()
    assert all("== ack" in line for line in lines if ruleset.EPHEMERAL_PORTS in line)


def test_the_ports_of_sshd_are_read_from_its_configuration(monkeypatch):
    output = "port 22\nlistenaddress [::]:2222\nlistenaddress 0.0.0.0:2222\n"
    monkeypatch.setattr(firewall_host, "SSHD", __file__)
    assert firewall_host.Firewall(SimpleNamespace(run_command=lambda _: (0, output, ""))).sshd_ports() == {2222}


def test_only_a_load_balancer_drops_the_refusals_of_the_virtual_address():
    drop = "ip saddr 10.0.0.200 tcp flags & (rst | ack) == rst | ack tcp sequence 0 counter drop"
    assert drop in rules("load_balancers", platform_vip="10.0.0.200").partition("chain output {")[2]
    assert "chain output" not in rules("gateways", platform_vip="10.0.0.200")
