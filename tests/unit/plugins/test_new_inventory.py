"""A new inventory: secrets of its own everywhere, and nothing that preflight refuses but what only its owner knows."""

from __future__ import annotations

import os
import pathlib
import shutil
import stat
import types

import pytest
import yaml
from ansible.errors import AnsibleActionFail
from ansible.parsing.dataloader import DataLoader
from ansible_collections.sutazai.platform.plugins.action.new_inventory import ActionModule
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import new_inventory
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import capacity, plan
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.inventory import check

from tests.unit.plugins.module_utils.preflight.test_preflight_messages import collected, examine

ROOT = pathlib.Path(__file__).resolve().parents[3]
EXAMPLE = ROOT / "examples" / "inventory"
SECRETS = (EXAMPLE / "group_vars/all/vault.example.yml").read_text()
KNOWN_TO_ITS_OWNER = {
    "alertmanager_receivers": [{"webhook": {"url": "https://people.example.com"}}],
    "alertmanager_watchdog": {"webhook": {"url": "https://watchdog.example.com"}},
}


@pytest.fixture
def inventory(tmp_path: pathlib.Path) -> pathlib.Path:
    shutil.copytree(EXAMPLE, tmp_path / "inventory")
    vault = tmp_path / "inventory/group_vars/all/vault.yml"
    vault.write_text(new_inventory.with_secrets(SECRETS))
    (vault.parent / "vault.example.yml").unlink()
    return tmp_path / "inventory"


def test_every_secret_is_another_one():
    first, second = (yaml.safe_load(new_inventory.with_secrets(SECRETS)) for _ in range(2))
    assert set(first) == set(second) == set(yaml.safe_load(SECRETS))
    assert len({*map(str, first.values()), *map(str, second.values())}) == 2 * len(first)
    assert not [value for value in first.values() if "change-me" in str(value)]


def test_the_vault_does_not_say_how_to_create_it():
    assert "vault.yml" not in new_inventory.with_secrets(SECRETS)


def test_it_has_the_platforms_name():
    text = new_inventory.named((EXAMPLE / "group_vars/all/main.yml").read_text(), "berlin-1")
    values = yaml.safe_load(text)
    assert (values["platform_name"], values["platform_domain"]) == ("berlin-1", "berlin-1.example.com")


@pytest.mark.parametrize("name", ["", "Berlin", "1st", "a b", "b/c", "a" * 32, "übung"])
def test_a_name_that_components_refuse_is_refused(name):
    assert "is not a valid platform name" in new_inventory.wrong_name(name)


def write(**arguments: str) -> dict:
    task = types.SimpleNamespace(args=arguments, check_mode=False, async_val=0, action="new_inventory")
    shell = types.SimpleNamespace(tmpdir="/nowhere")
    connection = types.SimpleNamespace(_shell=shell)
    return ActionModule(task, connection, None, DataLoader(), None, None).run()


def test_the_inventory_reaches_the_disk_before_it_gets_its_name(tmp_path, monkeypatch):
    path = tmp_path / "new" / "prod"
    flushed = set()
    monkeypatch.setattr(os, "fsync", lambda descriptor: flushed.add((os.fstat(descriptor).st_ino, path.exists())))
    write(path=str(path))
    assert flushed >= {(entry.stat().st_ino, False) for entry in (tmp_path, path, *path.rglob("*"))}
    assert (path.parent.stat().st_ino, True) in flushed


def test_it_is_never_written_over(tmp_path):
    path = tmp_path / "new" / "berlin"
    assert write(path=str(path))["encrypted"] is False
    vault = path / "group_vars/all/vault.yml"
    made = vault.read_text()
    assert (stat.S_IMODE(path.stat().st_mode), stat.S_IMODE(vault.stat().st_mode)) == (0o700, 0o600)
    with pytest.raises(AnsibleActionFail, match="berlin exists, and its secrets may be in use"):
        write(path=str(path))
    assert vault.read_text() == made
    assert [entry.name for entry in path.parent.iterdir()] == ["berlin"]


@pytest.mark.parametrize(
    ("path", "says"),
    [("", "Set the inventory's directory"), ("/proc/nowhere/berlin", "Nothing was written: .*No such file")],
)
def test_where_it_cannot_be_is_told(path, says):
    with pytest.raises(AnsibleActionFail, match=says):
        write(path=path)


def test_the_clusters_need_nothing_more(inventory):
    (inventory / "request_path.yml").unlink()
    (inventory / "observability.yml").unlink()
    problems, warnings = examine(inventory)
    assert (problems, warnings) == ([], [])


def test_the_large_example_needs_only_a_receiver_for_alerts(inventory):
    problems, warnings = examine(inventory)
    assert problems == []
    assert {warning.where for warning in warnings} == {"variable alertmanager_receivers"}


def test_with_that_it_is_sound(inventory):
    (inventory / "group_vars/all/built.yml").write_text(yaml.safe_dump(KNOWN_TO_ITS_OWNER))
    assert examine(inventory) == ([], [])


def hosts(count: int) -> str:
    return ",".join(f"host-{number}=10.1.2.{10 + number}" for number in range(count))


@pytest.mark.parametrize("count", [3, 4, 5, 6, 9])
def test_a_list_of_hosts_gets_monitoring_and_a_warning_about_the_receiver(tmp_path, count):
    assert len(write(path=str(tmp_path / "prod"), hosts=hosts(count))["groups"]["monitoring"]) == 2
    problems, (warning,) = examine(tmp_path / "prod")
    assert problems == []
    assert "No operator is notified of alerts;" in warning.what
    mode = yaml.safe_load((tmp_path / "prod/group_vars/redis.yml").read_text())["redis_mode"]
    assert mode == ("cluster" if count >= 6 else "sentinel")


def test_the_variables_of_a_host_in_example_com_are_not_example_values(tmp_path):
    write(path=str(tmp_path / "prod"), hosts="a.example.com=192.0.2.1")
    (tmp_path / "prod/host_vars").mkdir()
    own = {"redis_port": "{{ 6000 + 379 }}", "redis_admin_password": "k3JqZ81xWm" * 4}
    (tmp_path / "prod/host_vars/a.example.com.yml").write_text(yaml.safe_dump(own))
    assert examine(tmp_path / "prod")[0] == []


def test_one_host_gets_a_single_warning(tmp_path):
    assert "monitoring" not in write(path=str(tmp_path / "trial"), hosts=hosts(1))["groups"]
    problems, (warning,) = examine(tmp_path / "trial")
    assert problems == []
    assert "not highly available" in warning.what


def test_the_options_reach_the_inventory(tmp_path):
    webhook = "https://alerts.example.com/hook?token=secret"
    options = {"user": "no", "vip": "10.1.3.1", "alert_webhook": webhook}
    result = write(path=str(tmp_path / "prod"), hosts=hosts(3), **options)
    main = yaml.safe_load((tmp_path / "prod/group_vars/all/main.yml").read_text())
    assert (main["ansible_user"], main["platform_vip"], main["platform_subnet"]) == ("no", "10.1.3.1", "10.1.2.0/23")
    assert len(result["groups"]["monitoring"]) == 2
    assert [path.name for path in tmp_path.rglob("*.yml") if webhook in path.read_text()] == ["vault.yml"]
    problems, (warning,) = examine(tmp_path / "prod")
    assert (problems, warning.where) == ([], "variable alertmanager_watchdog")


def test_ssh_addresses_and_a_bastion_reach_the_inventory(tmp_path):
    ssh_hosts = "host-0=203.0.113.1,host-1=host.example:2222,host-2=admin@[2001:db8::1]"
    write(path=str(tmp_path / "prod"), hosts=hosts(4), ssh_hosts=ssh_hosts, bastion="jump@203.0.113.1:22")
    listed = list(yaml.safe_load((tmp_path / "prod/hosts.yml").read_text())["all"]["hosts"].values())
    assert [host.pop("platform_address") for host in listed] == [f"10.1.2.{last}" for last in range(10, 14)]
    assert listed == [
        {"ansible_host": "203.0.113.1", "ansible_ssh_common_args": ""},
        {"ansible_host": "host.example", "ansible_port": 2222, "firewall_ssh_ports": [22, 2222]},
        {"ansible_host": "2001:db8::1", "ansible_user": "admin"},
        {},
    ]
    main = yaml.safe_load((tmp_path / "prod/group_vars/all/main.yml").read_text())
    assert main["ansible_ssh_common_args"] == "-o ProxyJump=jump@203.0.113.1:22"
    assert examine(tmp_path / "prod")[0] == []


@pytest.mark.parametrize(("gateway", "role", "count"), [("", "envoy_gateway", 3), ("kong", "kong", 2)])
def test_each_gateway_fits_three_small_hosts_with_monitoring(tmp_path, gateway, role, count):
    write(path=str(tmp_path / "prod"), hosts=hosts(3), gateway=gateway)
    found = collected(tmp_path / "prod")
    assert check(found)[0] == []
    assert sum(role in host.roles for host in found.hosts.values()) == count
    plans = {name: plan.plan(found, host) for name, host in found.hosts.items()}
    state = {"cpus": 2, "memory_mb": 7600}  # the kernel reserves part of 8 GiB
    assert capacity.agents(plans, dict.fromkeys(plans, state)) == []
    for name, planned in plans.items():
        assert capacity.memory(name, planned, state) + capacity.cpus(name, planned, state) == []


def test_only_the_default_kong_package_needs_x86_64(tmp_path):
    write(path=str(tmp_path / "prod"), hosts=hosts(3), gateway="kong")
    (tmp_path / "prod/host_vars").mkdir()
    (tmp_path / "prod/host_vars/host-1.yml").write_text("kong_package_url: https://example.com/own.deb")
    found = collected(tmp_path / "prod")
    (problem,) = check(found)[0]
    assert "kong_package_sha256 has an invalid checksum for own.deb" in problem.what

    limited = [name for name, host in found.hosts.items() if "Kong" in str(plan.amd64_only(found, host))]
    assert limited == ["host-0"]


def test_an_address_and_its_load_balancer_reach_the_inventory(tmp_path):
    write(
        path=str(tmp_path / "prod"), hosts=hosts(3), address="API.example.com", proxy_protocol="10.1.2.200,10.1.3.0/24"
    )
    found = collected(tmp_path / "prod")
    host = found.hosts["host-0"]
    assert check(found)[0] == []
    assert host.get("platform_edge_address") == "api.example.com"
    assert host.get("haproxy_proxy_protocol_sources") == ["10.1.2.200", "10.1.3.0/24"]
    assert 8405 in [one["port"] for one in plan.plan(found, host)["ports"]]


@pytest.mark.parametrize(
    "options", [{"address": "https://a.example"}, {"address": "*.example"}, {"proxy_protocol": "lb"}]
)
def test_an_invalid_address_writes_nothing(tmp_path, options):
    with pytest.raises(Exception, match=f"new_inventory_{next(iter(options))}"):
        write(path=str(tmp_path / "prod"), hosts=hosts(3), **options)
    assert not (tmp_path / "prod").exists()


def test_host_names_that_yaml_reads_as_booleans_stay_names(tmp_path):
    write(path=str(tmp_path / "prod"), hosts={"no": "10.0.0.1", "on": "10.0.0.2", "c.example.com": "10.0.0.3"})
    listed = yaml.safe_load((tmp_path / "prod/hosts.yml").read_text())["all"]
    assert list(listed["hosts"]) == list(listed["children"]["redis"]["hosts"]) == ["no", "on", "c.example.com"]


@pytest.mark.parametrize(
    ("options", "says"),
    [
        ({"hosts": ""}, "empty entry"),
        ({"hosts": "a=10.0.0.1,"}, "empty entry"),
        ({"hosts": hosts(2)}, "2 hosts were given"),
        ({"hosts": "10.0.0.1"}, "not of the form name=address"),
        ({"hosts": "Web_1=10.0.0.1"}, "can't be a host name"),
        ({"hosts": "redis=10.0.0.1"}, "can't be a host name"),
        ({"hosts": "a=a.example.com"}, "not an IPv4 address"),
        ({"hosts": "a=127.0.0.1"}, "that other hosts can reach"),
        ({"hosts": "a=10.0.0.1,b=10.0.0.1,c=10.0.0.3"}, "same address"),
        ({"hosts": "a.x=10.0.0.1,a.y=10.0.0.2,c=10.0.0.3"}, "same short name"),
        ({"hosts": "a=10.0.0.1,b=10.0.0.2,c=192.168.0.3"}, "new_inventory_subnet"),
        ({"hosts": hosts(3), "subnet": "10.9.0.0/24"}, "does not contain 10.1.2.10"),
        ({"hosts": hosts(3), "subnet": "10.1.2.3/24"}, "not an IPv4 network"),
        ({"hosts": hosts(3), "vip": "10.1.2.10"}, "the address of host-0"),
        ({"hosts": hosts(3), "alert_webhook": "alerts.example.com"}, "not an http"),
        ({"hosts": hosts(3), "ssh_hosts": "d=203.0.113.1"}, "unknown host 'd'"),
        ({"hosts": hosts(3), "ssh_hosts": "203.0.113.1"}, "Example: -e new_inventory_ssh_hosts"),
        ({"hosts": hosts(3), "ssh_hosts": "host-0=x,host-0=y"}, "host-0 twice"),
        ({"hosts": hosts(3), "ssh_hosts": "host-0=x,host-1=X:22"}, "same SSH address"),
        ({"hosts": hosts(3), "ssh_hosts": "host-0=10.1.2.11"}, "same SSH address"),
        ({"hosts": hosts(3), "ssh_hosts": "host-0=x:0"}, "port from 1 to 65535"),
        ({"hosts": hosts(3), "ssh_hosts": "host-0=203.0.113"}, "valid IP address"),
        ({"hosts": hosts(3), "bastion": "jump -p 2222"}, "new_inventory_bastion is 'jump -p 2222'"),
        ({"ssh_hosts": "a=203.0.113.1"}, "new_inventory_ssh_hosts needs a list of hosts"),
        ({"hosts": hosts(3), "gateway": "nginx"}, "Use envoy or kong"),
        ({"vip": "10.1.2.1"}, "new_inventory_vip needs a list of hosts"),
    ],
)
def test_wrong_input_is_refused_and_nothing_is_written(tmp_path, options, says):
    with pytest.raises(AnsibleActionFail, match=says):
        write(path=str(tmp_path / "prod"), **options)
    assert list(tmp_path.iterdir()) == []


def test_preflight_refuses_a_model_that_the_new_inventory_does_not_serve(tmp_path):
    write(path=str(tmp_path / "prod"), hosts="a=192.0.2.1")
    assert examine(tmp_path / "prod")[0] == []
    path = tmp_path / "prod/group_vars/all/request_path.yml"
    path.write_text(path.read_text().replace("celery_inference_model: smollm2", "celery_inference_model: llama3"))
    (problem,) = examine(tmp_path / "prod")[0]
    assert problem.what == "celery_inference_model is 'llama3', but ollama_models has only smollm2, minilm."
