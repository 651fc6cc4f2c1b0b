"""What containers skip, on one virtual machine (lab/vm.py). The tests build on each other, and run only by name:

    pytest -s tests/e2e/virtual_machine.py

Run them as root, while the machine is otherwise idle.
"""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from lab import converge, settings, vm
from lab.console import Console

CHECKOUT = Path(__file__).resolve().parents[2]
LAB = settings.load(CHECKOUT)
TIME_SERVER = "127.0.0.123"
# Serves the guest's own clock at stratum 1.
NTP = f"""
import socket, time
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("{TIME_SERVER}", 123))
while True:
    request, client = server.recvfrom(512)
    now = int((time.time() + 2208988800) * 2**32).to_bytes(8)
    server.sendto(bytes([36, 1, 4, 236]) + bytes(8) + b"TEST" + now + request[40:48] + now + now, client)
"""
# Replaces Patroni in its unit, because a cluster is too slow under emulation. Only a leader opens the watchdog.
MEMBER = """
import os, time
from patroni.watchdog.linux import LinuxWatchdogDevice
while not os.path.exists("/run/leader"):
    time.sleep(1)
device = LinuxWatchdogDevice("/dev/watchdog")
device.open()
device.set_timeout(30)
while True:
    device.keepalive()
    time.sleep(1)
"""
MEMBER_UNIT = "[Unit]\nConditionPathExists=\n[Service]\nType=simple\nExecStart=\nExecStart=python3 /run/member.py"
SYSCTLS = "sysctl -n vm.overcommit_memory vm.swappiness net.ipv4.tcp_retries2 | xargs"
PROFILE = "docker run --rm busybox /busybox cat /proc/self/attr/current"


class Guest(vm.Machine):
    def play(
        self, *tasks: dict[str, Any], check: bool = False, fails: bool = False, groups=None, **variables: object
    ) -> str:
        """Run the tasks through sudo, and return Ansible's output. `groups` has other hosts on this machine."""
        host = {
            "ansible_host": "127.0.0.1",
            "ansible_port": self.port,
            "ansible_user": "deploy",
            "ansible_ssh_common_args": shlex.join(self.ssh_options),
            "platform_name": "vm",
            "platform_domain": "vm.test",
            "platform_datacenter": "vm",
            "platform_address": vm.ADDRESS,
            "platform_subnet": "10.0.2.0/24",
            "platform_state_directory": str(self.directory / "state"),
            "base_time_servers": [TIME_SERVER],
            **variables,
        }
        inventory, playbook, log = (self.directory / name for name in ("hosts.json", "play.yml", "play.log"))
        children = {name: {"hosts": hosts} for name, hosts in (groups or {"application_redis": {"vm": {}}}).items()}
        inventory.write_text(json.dumps({"all": {"vars": host, "children": children}}))
        playbook.write_text(
            json.dumps([{"hosts": "all", "become": True, "gather_subset": ["!all", "virtual"], "tasks": tasks}])
        )
        environment = {
            **os.environ,
            **converge.environment(LAB),
            "ANSIBLE_TIMEOUT": str(vm.TIMEOUT_SECONDS),
            "ANSIBLE_SSH_ARGS": "-o ControlMaster=no",
            "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(self.directory / "facts"),
            "ANSIBLE_CALLBACKS_ENABLED": "sutazai.platform.warm_workers",
        }
        command = [sys.executable, "-m", "ansible", "playbook", "-i", str(inventory), str(playbook)]
        command += ["--check"] if check else []
        with log.open("w") as sink:
            code = subprocess.call(command, env=environment, stdin=subprocess.DEVNULL, stdout=sink, stderr=sink)
        assert bool(code) == fails, log.read_text()[-4000:]
        return " ".join(log.read_text().split())

    def wait_until(self, condition: str) -> None:
        self.shell(f"until {condition}; do sleep 5; done")

    def wait_for_reset(self) -> None:
        assert self.process
        self.process.wait(vm.TIMEOUT_SECONDS)

    def open_ports(self) -> list[str]:
        """Which of two listening ports a client in another network namespace reaches."""
        return self.shell("""
            if [ ! -e /run/netns/client ]; then
                ip netns add client
                ip link add client type veth peer eth0 netns client
                ip address add 192.0.2.1/24 dev client
                ip link set client up
                ip -n client address add 192.0.2.2/24 dev eth0
                ip -n client link set eth0 up
                systemd-run --quiet --socket-property=ListenStream=0.0.0.0:7777 sleep infinity
            fi
            for port in 22 7777; do
                if ip netns exec client busybox nc -w 10 192.0.2.1 $port -e true; then echo $port; fi
            done
        """).split()


def role(name: str, tasks_from: str = "main") -> dict[str, Any]:
    return {"ansible.builtin.import_role": {"name": f"sutazai.platform.{name}", "tasks_from": tasks_from}}


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Guest]:
    directory = tmp_path_factory.mktemp("vm")
    console = Console(directory, "vm", 1)
    created = Guest(console, vm.ensure_image(console, LAB), directory)
    yield created
    created.cut_power()


@pytest.fixture
def guest(machine: Guest, request: pytest.FixtureRequest) -> Iterator[Guest]:
    started = time.monotonic()
    machine.boot()
    yield machine
    print(f" {request.node.name}: {time.monotonic() - started:.0f} s, load average {os.getloadavg()[0]:.1f}")


def test_base_keeps_the_time_service_and_rejects_an_unsynchronized_clock(guest: Guest) -> None:
    guest.shell("echo vm.overcommit_memory=0 > /etc/sysctl.d/90-sutazai.conf")  # as release 0.1.0 leaves it
    guest.play(role("base"), check=True)
    output = guest.play(role("base"), fails=True, base_time_servers=[], base_time_sync_timeout_seconds=1)
    assert "systemd-timesyncd did not synchronise the clock" in output
    guest.shell("test ! -e /usr/sbin/chronyd")


def test_both_time_services_use_the_given_server(guest: Guest) -> None:
    guest.shell(f"systemd-run python3 -c {shlex.quote(NTP)}")
    guest.wait_until(f"ss -lnu | grep -q {TIME_SERVER}")
    guest.play(role("base"))
    assert guest.shell("timedatectl show-timesync --property=ServerName --value") == TIME_SERVER
    # Without the package's public pool.
    guest.shell("mkdir -p /etc/chrony; echo sourcedir /etc/chrony/sources.d > /etc/chrony/chrony.conf")
    guest.play(role("base"), base_time_service="chrony")
    guest.wait_until(f"chronyc -n tracking | grep -q {TIME_SERVER}")


def test_a_second_run_of_base_keeps_the_kernel_parameter_of_redis(guest: Guest) -> None:
    guest.play(role("application_redis", "install"))
    assert "changed=0" in guest.play(role("base"))
    assert guest.shell(SYSCTLS) == "1 1 8"


def test_an_unconfined_docker_gets_apparmor(guest: Guest) -> None:
    guest.play(role("docker", "configure"))
    guest.shell("systemctl daemon-reload; systemctl start docker; tar -cC /usr/bin busybox | docker import - busybox")
    assert guest.shell(PROFILE) == "unconfined"
    guest.play(role("docker"), {"ansible.builtin.assert": {"that": "__docker_service.restart_needed"}})
    guest.shell("systemctl restart docker")
    assert guest.shell(PROFILE) == "docker-default (enforce)"


def test_the_firewall_closes_other_ports(guest: Guest) -> None:
    assert guest.open_ports() == ["22", "7777"]
    guest.play(role("firewall"), firewall_enabled=True, firewall_ssh_ports=[22], firewall_rollback_seconds=600)
    assert guest.open_ports() == ["22"]


def test_the_settings_survive_a_reboot(guest: Guest) -> None:
    guest.shell("systemd-run --on-active=5 --timer-property=AccuracySec=1s systemctl reboot")
    guest.wait_for_reset()
    guest.boot()
    guest.wait_until("systemctl is-active docker && systemctl is-active chrony")
    assert guest.shell(SYSCTLS) == "1 1 8"
    assert guest.open_ports() == ["22"]
    assert guest.shell(PROFILE) == "docker-default (enforce)"


def test_written_files_survive_a_power_cut(guest: Guest) -> None:
    # Writeback waits for an hour, so the result does not depend on the time until the power cut. An interval of 0 would start the
    # flusher as soon as a file changes.
    guest.shell("""
        cd /srv
        echo old | tee replaced in-place removed
        sysctl vm.dirty_writeback_centisecs=360000 vm.dirty_expire_centisecs=360000
        mount -o remount,commit=3600,noauto_da_alloc /
        sync
        echo new > unflushed
    """)
    files = [
        {"path": "/srv/a/b", "state": "directory", "mode": "0755"},
        {"path": "/srv/a/b/created", "content": "new", "owner": "deploy", "mode": "0600"},
        {"path": "/srv/replaced", "content": "new"},
        {"path": "/srv/in-place", "content": "new", "in_place": True},
        {"path": "/srv/removed", "state": "absent"},
    ]
    guest.play({"sutazai.platform.files": {"files": files}})
    guest.cut_power()
    guest.boot()
    found = guest.shell("cd /srv; grep -s . a/b/created replaced in-place removed unflushed | xargs")
    assert found == "a/b/created:new replaced:new in-place:new"
    assert guest.shell("stat -c '%U %a' /srv/a/b/created") == "deploy 600"


def test_the_watchdog_resets_a_frozen_leader_but_not_in_a_failover_test(guest: Guest) -> None:
    drop_ins, template = "/run/systemd/system/patroni.service.d", CHECKOUT / "roles/patroni/templates/unit.conf.j2"
    files = [
        {"path": drop_ins, "state": "directory", "mode": "0755"},
        {"path": f"{drop_ins}/role.conf", "content": f"{{{{ lookup('sutazai.platform.template', '{template}') }}}}"},
        {"path": f"{drop_ins}/test.conf", "content": MEMBER_UNIT},
        {"path": "/run/member.py", "content": MEMBER},
    ]
    state = "/sys/class/watchdog/watchdog0/state"
    lead = f"touch /run/leader; timeout 600 sh -c 'until grep -x active {state}; do sleep 2; done' && rm /run/leader"
    pause, kill = (
        {"sutazai.platform.failover_fault": {"fault": fault, "unit": "patroni"}}
        for fault in ("pause_process", "kill_process")
    )
    output = guest.play(
        {"ansible.builtin.include_vars": str(CHECKOUT / "roles/patroni/defaults/main.yml")},
        {"sutazai.platform.files": {"files": files}},
        {"ansible.builtin.shell": f"systemctl daemon-reload; systemctl start patroni; {lead}"},
        {"block": [pause], "rescue": [kill]},
    )
    assert "would reset this host" in output
    assert guest.shell(f"cat {state}") == "inactive"
    guest.shell(f"{lead}; systemctl kill --signal=SIGSTOP patroni")
    guest.wait_for_reset()
    assert "softdog: Initiating system reboot" in guest.serial_log.read_text(errors="replace")
