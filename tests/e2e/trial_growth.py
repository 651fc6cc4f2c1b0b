"""Installs a trial with an application, grows it to three hosts while clients write, and uninstalls it. The tests build on each other:

make lab-hosts SIZE=trial; pytest -sx tests/e2e/trial_growth.py --inventory=.lab/trial/inventory
"""

from __future__ import annotations

import dataclasses
import json
import subprocess
import sys

import yaml

from lab import applications, installed
from lab.console import Console
from tests.e2e import small_lab
from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import Edge, Ledger, eventually
from tests.tools.e2e import RECAP, captured

LAB = dataclasses.replace(small_lab.LAB, size="trial")
FIRST, NEW_HOSTS = "trial-1", {"trial-2": 112, "trial-3": 113}
ADDRESSES = [LAB.address(index) for index in (installed.HOSTS["trial"][FIRST], *NEW_HOSTS.values())]
STORES = ("/apps/shop/api/redis_client", "/apps/shop/api/psycopg_client")


def edit(name: str, change) -> None:
    path = LAB.inventory / name
    content = yaml.safe_load(path.read_text())
    change(content)
    path.write_text(yaml.safe_dump(content, sort_keys=False))


def clients(*addresses: str) -> Ledger:
    secrets = yaml.safe_load(LAB.secrets_file.read_text())
    edge = Edge(addresses[0], str(LAB.state / "pki/ca.crt"), secrets["gateway_api_key"], 60)
    return Ledger(edge, list(addresses), secrets)


def stored_texts(edge: Edge, text: str) -> list[list[str]]:
    """Writes the text to the application's Redis and database, and returns what each holds."""
    found = []

    def responds(path: str) -> bool:
        code, body = edge.request("GET", f"{path}/{text}")
        found.extend([json.loads(body)["seen"]] if code == 200 else [])
        return code == 200

    for path in STORES:
        eventually(lambda path=path: responds(path), f"a response from {path}", 180)
    return found


def test_a_trial_runs_an_application():
    applications.add(Console(LAB.directory, "trial-growth", 1), LAB, [FIRST])
    edit("hosts.yml", lambda hosts: hosts["all"]["children"].pop("volumes"))  # replication needs three hosts
    edit("group_vars/all/applications.yml", lambda listed: listed["applications"].pop())
    small_lab.play("site.yml", lab=LAB)
    assert stored_texts(clients(ADDRESSES[0]).edge, "trial") == [["trial"], ["trial"]]


def add_hosts(hosts: dict) -> None:
    for name, index in NEW_HOSTS.items():
        hosts["all"]["hosts"][name] = {"platform_address": LAB.address(index)}
        for group in hosts["all"]["children"].values():
            group["hosts"][name] = None
    hosts["all"]["children"]["monitoring"] = {"hosts": dict.fromkeys(NEW_HOSTS)}


def test_the_trial_grows_to_three_hosts_with_its_data():
    """The steps of docs/operate/scaling.md#grow-a-trial."""
    edit("hosts.yml", add_hosts)
    three = {"platform_high_availability": True, "agent_replicas": 3, "agent_minimum_replicas": 3}
    edit("group_vars/all/shared_hosts.yml", lambda settings: settings.update(three, agent_maximum_replicas=12))
    edit("group_vars/all/main.yml", lambda settings: settings.update(platform_vip=LAB.address(installed.VIP_INDEX)))
    subprocess.run(["env", "SIZE=trial", sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, check=True)
    with clients(*ADDRESSES) as ledger:
        ledger.wait_for_service()
        small_lab.play("site.yml", lab=LAB)
        ledger.wait_for_service()
    print(f"\ngrowth to three hosts: {ledger.figures()}")
    assert ledger.losses() == {}

    # The new hosts alone must have everything.
    small_lab.docker("kill", FIRST)
    try:
        survivors = clients(*ADDRESSES[1:])
        assert all("trial" in texts for texts in stored_texts(survivors.edge, "grown"))
        with survivors:
            survivors.wait_for_service()
        ledger.client.edge = survivors.edge
        assert ledger.losses() == {}
    finally:
        small_lab.docker("start", FIRST)


def on_every_host(command: str) -> set[str]:
    prefixes = (["docker", "exec", LAB.container(host), "sh", "-c"] for host in (FIRST, *NEW_HOSTS))
    return {line for prefix in prefixes for line in subprocess.check_output([*prefix, command], text=True).splitlines()}


def uninstall(*variables: str) -> set[str]:
    """Returns the hosts' numbers of changes."""
    result = captured("uninstall.yml", "-euninstall_confirm=lab", *variables)
    assert result.returncode == 0, result.stdout[-4000:]
    return {changed for _host, changed, *_rest in RECAP.findall(result.stdout)}


LEFT_RUNNING = """ss -Hltnp | grep -v -e sshd -e systemd -e 127.0.0.11:; nft list tables | grep sutazai
    systemctl list-units --plain --no-legend --state=failed,not-found | grep -v ' inactive '
    grep -rls 'Ansible managed' /etc/systemd /etc/sysctl.d /etc/apt /usr/local; ls /etc/ssl/certs | grep sutazai
    grep -i -e consul -e sutazai /etc/hosts /etc/resolv.conf; true"""
# Docker's shutdown sometimes leaves the record of a bridge in its database.
LEAVE_A_BRIDGE = """cd /var/lib/docker/network/files && ip -brief link | grep -q ^app- && cp local-kv.db /tmp &&
    systemctl stop docker.socket docker.service && cp /tmp/local-kv.db . && echo left"""


def test_an_uninstallation_keeps_the_data_for_the_next_installation():
    stored_texts(clients(ADDRESSES[0]).edge, "kept")
    with clients(*ADDRESSES) as ledger:
        ledger.wait_for_service()
    refused = captured("uninstall.yml")
    assert refused.returncode and "Keep this data:" in refused.stdout
    assert small_lab.on_host(FIRST, LEAVE_A_BRIDGE) == "left\n"
    assert uninstall() != {"0"}
    assert on_every_host(LEFT_RUNNING) == set()
    assert uninstall() == {"0"}
    assert on_every_host("ls -L /etc/systemd/system/docker.service.requires") == {"sutazai-application-network.service"}
    small_lab.play("site.yml", lab=LAB)
    assert all({"trial", "kept"} <= set(texts) for texts in stored_texts(ledger.edge, "again"))
    assert ledger.losses() == {}


def test_an_uninstallation_deletes_the_data_on_request():
    """RabbitMQ's purge script deletes its directories, which may be mount points."""
    on_every_host("mount -t tmpfs disk /var/log/rabbitmq")
    uninstall("-euninstall_delete_data=true")
    assert on_every_host("mountpoint /var/log/rabbitmq") == {"/var/log/rabbitmq is a mountpoint"}
    assert on_every_host(LEFT_RUNNING) == set()
    names = "-name '*sutazai*' -o -name PG_VERSION -o -name '*.aof' -o -name '*.rdb' -o -name mnesia -o -name raft"
    assert on_every_host(f"find /etc /opt /usr/local /var/lib /var/backups -xdev {names}") == set()
