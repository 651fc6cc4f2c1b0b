"""Installs Debian 12 with applications, and upgrades it to 13 while clients write. The tests build on each other:

make lab-hosts LAB_RELEASE=bookworm LAB_APPLICATIONS=1; pytest -sx tests/e2e/debian_upgrade.py --inventory=.lab/small/inventory
"""

from __future__ import annotations

import json
import os
import signal
import ssl
import subprocess
import threading
import time
import uuid

import pika
import yaml

from lab import converge
from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import eventually
from tests.e2e.small_lab import LAB, clients, play, wait_until_healthy
from tests.e2e.test_applications import containers
from tests.e2e.under_load import application_data
from tests.paced import Paced
from tests.tools.e2e import RECAP, captured

CONFIRM = "-eupgrade_debian_confirm=lab"
QUEUES = {"debian.quorum": {"x-queue-type": "quorum"}, "debian.classic": {"x-queue-type": "classic"}}
RUNNING = "systemctl list-units --plain --no-legend --state=active --type=service,timer,path | cut -d ' ' -f 1"


def test_debian_12_runs_the_platform(platform):
    """Replicated volumes need Debian 13. Docker 20.10 must write the network settings of its containers, which a lab host cannot."""
    for node in platform.nodes.values():
        node.run("mount --bind /proc/sys/net /proc/sys/net && mount -o remount,bind,rw /proc/sys/net")
    hosts, listed = LAB.inventory / "hosts.yml", LAB.group_vars / "applications.yml"
    groups, applications = yaml.safe_load(hosts.read_text()), yaml.safe_load(listed.read_text())
    groups["all"]["children"].pop("volumes", None)
    applications["applications"][1].pop("replicate_volumes", None)
    hosts.write_text(yaml.safe_dump(groups, sort_keys=False))
    listed.write_text(yaml.safe_dump(applications, sort_keys=False))
    play("site.yml")


def on_the_leader(platform, statement: str) -> str:
    def psql(node, text: str) -> str:
        return node.run("runuser -u postgres -- psql -XqAt -v ON_ERROR_STOP=1 application", stdin=text).strip()

    (leader,) = (node for node in platform.group("postgresql") if psql(node, "SELECT pg_is_in_recovery()") == "f")
    return psql(leader, statement)


def refusal(playbook: str, *arguments: str) -> str:
    result = captured(playbook, *arguments)
    assert result.returncode and {changed for _host, changed, *_rest in RECAP.findall(result.stdout)} == {"0"}
    return " ".join((result.stdout + result.stderr).split())


def test_an_obstacle_is_named_before_any_change(platform):
    on_the_leader(platform, "CREATE TABLE rights (granted aclitem[])")
    try:
        assert "rights.granted of type aclitem[] in the database application" in refusal("upgrade_debian.yml", CONFIRM)
    finally:
        on_the_leader(platform, "DROP TABLE rights")


def connect(platform):
    login = pika.PlainCredentials("admin", platform.secret("rabbitmq_admin_password"))
    tls = pika.SSLOptions(ssl.create_default_context(cafile=LAB.state / "pki/ca.crt"))
    address = platform.group("rabbitmq")[1].address  # not the node that saves the messages
    opened = pika.BlockingConnection(pika.ConnectionParameters(address, 5671, "/", login, ssl_options=tls)).channel()
    opened.confirm_delivery()
    return opened


def received(platform, queue: str) -> list[tuple[str, str, int]]:
    found = []
    with connect(platform) as opened:
        opened.queue_declare(queue, durable=True, arguments=QUEUES[queue])  # fails if the type has changed
        while (message := opened.basic_get(queue, auto_ack=True))[0]:
            found.append((message[0].exchange, message[0].routing_key, int(message[2])))
    return found


def interrupt_the_installation(platform) -> None:
    command = [*converge.command(LAB, "upgrade_debian.yml"), CONFIRM]
    log, environment = LAB.directory / "log/debian-interrupted.log", os.environ | converge.environment(LAB)
    unpacks = "grep -l ^Unpacking /var/lib/sutazai-debian-upgrade/apt.log"
    with log.open("w") as output:
        options = {"cwd": CHECKOUT, "env": environment, "stdin": subprocess.DEVNULL, "start_new_session": True}
        with subprocess.Popen(command, stdout=output, stderr=output, **options) as run:
            node = platform.group("postgresql")[0]
            eventually(lambda: run.poll() is not None or node.run(unpacks, check=False), "apt", 1800)
            assert run.poll() is None, log.read_text()[-4000:]
            os.killpg(run.pid, signal.SIGKILL)


def signal_apt(platform, name: str) -> None:
    for node in platform.nodes.values():
        node.run(f"pkill -{name} -x 'apt-get|dpkg'; test $? -le 1")


def test_the_upgrade_loses_no_acknowledged_write(platform):
    text, nodes = uuid.uuid4().hex, platform.nodes.values()
    stores = application_data(platform, text)
    node, container = containers(platform, "blog_api")[0]
    node.run(f"docker exec {container} sh -c 'echo {text} > /var/tmp/kept'")
    units = {node.name: set(node.run(RUNNING).split()) for node in nodes}
    with connect(platform) as opened:
        opened.exchange_declare("debian", "topic", durable=True)
        for queue, arguments in QUEUES.items():
            opened.queue_declare(queue, durable=True, arguments=arguments)
            opened.queue_bind(queue, "debian", f"{queue}.#")

    def publish(number: int, opened) -> None:
        for queue in QUEUES:
            opened.basic_publish("debian", f"{queue}.key", str(number), pika.BasicProperties(delivery_mode=2), True)

    # This client ignores the edge, so it publishes until the broker disconnects it.
    publisher = Paced(
        publish, 0.1, pika.exceptions.AMQPError, OSError, connect=lambda: connect(platform), pause_after_error=5
    )
    started = time.monotonic()
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        publisher.start()
        try:
            ledger.wait_for_service()
            interrupt_the_installation(platform)
            signal_apt(platform, "STOP")  # so that it replaces Python and its libraries during the repeated run
            assert "The upgrade to Debian 13 has not finished" in refusal("cache.yml")
            threading.Timer(15, signal_apt, [platform, "CONT"]).start()
            play("upgrade_debian.yml", CONFIRM)
            ledger.wait_for_service()
        finally:
            publisher.stop()
    print(f"\nDebian 12 to 13 in {time.monotonic() - started:.0f} s: {ledger.figures()}")
    print(f"messages acknowledged for each of {len(QUEUES)} queues: {len(publisher.acknowledged)}")

    assert {node.run("cut -d . -f 1 /etc/debian_version").strip() for node in nodes} == {"13"}
    assert on_the_leader(platform, "SHOW server_version").startswith("17.")
    assert ledger.losses() == {}
    for queue in QUEUES:
        expected = [("debian", f"{queue}.key", number) for number in sorted(publisher.acknowledged)]
        assert [each for each in received(platform, queue) if each[2] in publisher.acknowledged] == expected != []
    assert [store for store, seen in application_data(platform, "later").items() if text in seen] == list(stores) != []
    node, container = containers(platform, "blog_api")[0]
    assert node.run(f"docker exec {container} cat /var/tmp/kept").strip() == text
    for node in nodes:
        stopped = {
            unit for unit in units[node.name] - set(node.run(RUNNING).split()) if not unit.startswith("systemd-")
        }
        assert (stopped, node.run("systemctl --failed --no-legend --plain").strip()) == (set(), "")
        assert node.run("find /usr/sbin -name sendmail") == "", "the upgrade installed a mail server"


def test_the_upgraded_platform_is_healthy_and_its_backup_restores(platform):
    wait_until_healthy()
    again = captured("upgrade_debian.yml", CONFIRM)
    assert again.returncode == 0, again.stdout[-4000:]
    assert [task for task in again.stdout.split("\nTASK ") if "\nchanged: " in task] == []
    on_the_leader(platform, "CREATE TABLE upgraded AS SELECT 13 AS release")
    play("backup.yml")
    play("restore.yml", "-e", json.dumps({"restore_component": "postgresql", "restore_replace_data": True}))
    assert on_the_leader(platform, "TABLE upgraded") == "13"
