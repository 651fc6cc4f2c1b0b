"""The recovery of Redis on real servers, followed by the module that site.yml runs on the new machines."""

from __future__ import annotations

import re
import shutil

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.plan import recovery_plan
from ansible_collections.sutazai.platform.plugins.module_utils.redis.applications import instances
from ansible_collections.sutazai.platform.plugins.module_utils.redis.state import slots_text

from tests.integration.module_process import ModuleProcess
from tests.integration.noting_roles import Platform
from tests.integration.redis_servers import BINARY, PASSWORD, SentinelServers, Servers
from tests.integration.test_redis_sentinel import form
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(
    not BINARY, reason="no redis-server on PATH: install it, or set REDIS_SERVER to its path"
)


@pytest.fixture
def start(tmp_path):
    started = []

    def start(kind, *arguments):
        started.append(kind(tmp_path, *arguments))
        return started[0]

    yield start
    for servers in started:
        for name in list(servers.processes):
            servers.stop(name)


def destroy(servers, *names):
    for name in names:
        servers.stop(name)
        shutil.rmtree(servers.directory / name)


def recover(servers, lost) -> str:
    """Plans and runs the steps as recover.yml does, and returns the printed plan."""
    nodes = {node["name"]: node for node in servers.nodes()}

    def run(module, name, **arguments):
        files = {"ca_file": "ca.crt", "cert_file": "host.crt", "key_file": "host.key"}
        arguments |= {option: str(servers.directory / file) for option, file in files.items()}
        arguments |= {"address": nodes[name]["host"], "redis_port": nodes[name]["port"], "redis_password": PASSWORD}
        result = ModuleProcess(module, {**arguments, "redis_sentinel_port": SentinelServers.sentinel_port}).result()
        assert not result.get("failed"), result
        return result

    found = {
        name: {"installed": False, "recovering": False}
        if name in lost
        else run("recovery_info", name, clusters=["redis"], marker="/nonexistent") | {"installed": True}
        for name in nodes
    }
    plan = recovery_plan(found, lost, {"redis": list(nodes)}, {name: node["host"] for name, node in nodes.items()})
    for step in plan["steps"]:
        run("recovery_step", step["host"], cluster="redis", action=step["action"], arguments=step["arguments"])
    return "\n".join(plan["report"])


def test_the_last_replica_becomes_the_master_and_keeps_its_keys(start):
    servers = start(SentinelServers, 3, "127.0.14")
    assert list(form(servers)["layout"]) == ["redis-1"]
    servers.call("redis-1", "SET", "kept", "yes")
    eventually(lambda: servers.call("redis-3", "GET", "kept") == "yes")
    lost = ["redis-1", "redis-2"]
    destroy(servers, "redis-1-sentinel", "redis-2-sentinel", *lost)

    assert "redis-3 is promoted to master" in recover(servers, lost)
    assert "Lost: nothing" in recover(servers, lost)
    for name in lost:
        servers.start(name)
        servers.start_sentinel(name)
    assert form(servers)["layout"] == {"redis-3": {"slots": "", "replicas": lost}}
    assert servers.call("redis-1", "GET", "kept") == "yes"


def test_a_cluster_without_a_shard_and_without_a_majority_loses_only_the_announced_slots(start):
    servers = start(Servers)
    layout = servers.run("redis_cluster", timeout_seconds=90)["layout"]
    gone, replaced, _intact = layout
    client = pytest.importorskip("redis.cluster")

    def connect(name):
        return client.RedisCluster(host="127.0.0.1", port=servers.ports[name], **servers.sign_in("admin"))

    keys = [f"key-{number}" for number in range(200)]
    with connect(gone) as writer:
        for key in keys:
            writer.set(key, "value")
        slots = {key: writer.keyslot(key) for key in keys}
    (replica,) = layout[replaced]["replicas"]
    eventually(lambda: servers.call(replica, "DBSIZE") == servers.call(replaced, "DBSIZE"))
    lost = [gone, *layout[gone]["replicas"], replaced]
    destroy(servers, *lost)

    report = recover(servers, lost)
    first, last = map(int, layout[gone]["slots"].split("-"))
    assert f"ALL keys in the slots {slots_text(((first, last),))}." in report
    assert f"{replica} takes over" in report
    for name in lost:
        servers.start(name)
    rebuilt = servers.run("redis_cluster", timeout_seconds=180)
    assert not rebuilt.get("failed"), rebuilt
    health = servers.run("redis_cluster_info", wait_seconds=90)
    assert health["healthy"], health["problems"]
    with connect(replica) as reader:
        assert {key for key in keys if not reader.get(key)} == {key for key in keys if first <= slots[key] <= last}


class ApplicationServers(SentinelServers):
    sentinel_port = SentinelServers.port + 10000


def platform_with_an_application(servers, directory) -> Platform:
    """The real recover.yml, modules and role. Only preflight, site and the hosts' two paths are replaced."""
    store = {"server_port": servers.port, "password": "derived", "client_password": "", "arguments": []}
    shop = [{"name": "shop", "state": "present", "settings": {}, "stores": {"redis": store}}]
    password = instances(shop, 1 << 28)["present"]["shop"]["admin_password"]
    for name in servers.members:
        for sentinel in (False, True):
            servers.call(name, "ACL", "SETUSER", "admin", f">{password}", sentinel=sentinel)
    files = {"ca_file": "ca.crt", "cert_file": "host.crt", "key_file": "host.key"}
    platform = Platform(
        directory,
        "recover",
        dict.fromkeys(("application_redis", "agents"), servers.members),
        {},
        ["plugins/modules", "roles/application_redis"],
        applications=[{"name": "shop", "services": {"api": {"image": "api:1"}, "redis": {"image": "redis:7"}}}],
        platform_applications_key="0123456789abcdef" * 4,
        application_redis_applications=shop,
        addresses=servers.addresses,
        platform_address="{{ addresses[inventory_hostname] }}",
        **{f"platform_tls_{option}": str(servers.directory / file) for option, file in files.items()},
    )
    for name, old, new in (
        ("playbooks/recover.yml", "/var/lib/sutazai-recovering", f'"{directory}/{{{{ inventory_hostname }}}}"'),
        ("plugins/modules/recovery_info.py", "os.path.exists(INSTALLATION)", 'bool(module.params["clusters"])'),
    ):
        assert old in (content := (platform.collection / name).read_text())
        platform.write(name, content.replace(old, new))
    suitable = {"ansible.builtin.assert": {"that": "unsuitable is not defined"}}
    platform.write("playbooks/preflight.yml", [{"hosts": "{{ __preflight_hosts }}", "tasks": [suitable]}])
    platform.write("playbooks/site.yml", [{"hosts": "all", "tasks": [platform.note("{{ qdrant_replace_member }}.")]}])
    spare = {"include_role": {"name": "sutazai.platform.application_redis", "tasks_from": "spare"}}
    platform.write("playbooks/spare.yml", [{"hosts": "redis-3", "tasks": [spare]}])
    return platform


def test_the_playbook_recovers_an_applications_redis(start, tmp_path):
    def spare(seconds):
        platform.playbook = platform.playbook.with_stem("spare")
        return platform.run(application_redis_spared_member="redis-2", application_redis_verify_wait_seconds=seconds)

    servers = start(ApplicationServers, 3, "127.0.114")
    assert list(form(servers, master_name="shop")["layout"]) == ["redis-1"]
    platform = platform_with_an_application(servers, tmp_path / "controller")
    servers.call("redis-1", "SET", "kept", "yes")
    eventually(lambda: servers.call("redis-3", "GET", "kept") == "yes")
    lost = ["redis-1", "redis-2"]
    destroy(servers, "redis-2-sentinel", "redis-2")
    assert (done := spare(60)).returncode == 0, done.stdout
    destroy(servers, "redis-1-sentinel", "redis-1")
    assert "The Redis of shop is not fully available" in spare(0).stdout

    platform.playbook = platform.playbook.with_stem("recover")
    plan = platform.run(recover_lost_hosts=",".join(lost)).stdout
    assert "For shop, redis-3 is promoted to master." in plan, plan
    confirmed = {"recover_lost_hosts": ",".join(lost), "recover_confirm": re.findall(r"=(recover-\w{8})", plan)[0]}
    assert "unsuitable is not defined" in platform.run(unsuitable=True, **confirmed).stdout
    assert servers.call("redis-3", "ROLE")[0] == "slave"
    assert (done := platform.run(**confirmed)).returncode == 0, done.stdout
    assert sorted(platform.noted()) == [".", "redis-1.", "redis-2."]
    for name in lost:
        servers.start(name)
        servers.start_sentinel(name)
    assert form(servers, master_name="shop")["layout"] == {"redis-3": {"slots": "", "replicas": lost}}
    assert servers.call("redis-1", "GET", "kept") == "yes"
