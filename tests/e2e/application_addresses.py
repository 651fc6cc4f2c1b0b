"""Virtual IP addresses behind a real nginx, on Debian's kernel (lab/vm.py). The tests build on each other, and run only by name:

    pytest -s tests/e2e/application_addresses.py

Emulation is slow, so application_services runs on this host, against the guest's Docker socket.
"""

from __future__ import annotations

import shlex
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.filter.application_deployment import setup
from ansible_collections.sutazai.platform.plugins.module_utils.applications import plan

from lab import vm
from lab.console import Console
from tests.e2e import nginx_application
from tests.e2e.ledger import eventually
from tests.e2e.virtual_machine import LAB, Guest
from tests.integration.modules import run_module

CLIENT = """
import sys, time, urllib.request
def get():
    try:
        return urllib.request.urlopen(sys.argv[1], timeout=30).read().decode().strip()
    except OSError:
        return ""
while True:
    print(get() or ("retried" if get() else "failed"), flush=True)
    time.sleep(0.2)
"""
PROXY = "$(docker ps -qf name=web_proxy)"
URL = f"http://{vm.ADDRESS}:$(docker port {PROXY} 80 | head -1 | cut -d: -f2)/"


class Node(Guest):
    def planned(self, release: str) -> dict[str, Any]:
        entry: dict[str, Any] = {"name": "web", "services": nginx_application.services({"image": "web:1"}, release)}
        entry["services"]["api"]["healthcheck"]["interval"] = "60s"  # each check is expensive under emulation
        (application,), problems = plan.build(
            [entry], plan.Platform(self.directory, None, plan.DEFAULT_SUBNET, {"agents": True})
        )
        assert not problems
        for service in application["services"]:  # an ID, so that Docker queries no registry
            service["swarm"]["image"] = self.image
        return application

    def prepare(self) -> None:
        self.shell(f"""
            usermod -aG docker deploy
            systemctl start docker
            docker swarm init --advertise-addr {vm.ADDRESS} --dispatcher-heartbeat 60s
            docker node update --label-add sutazai.agents=true vm
        """)
        with nginx_application.root_file_system(self.directory).open("rb") as archive:
            self.image = subprocess.check_output([*self.ssh, "docker import -"], stdin=archive, text=True).strip()
        own = {"name": "web", "state": "present", "network": self.planned("1")["network"], "ports": {}, "egress": []}
        policy = {"applications": [own], "clients": [], "is_client": True, "nodes": [vm.ADDRESS], "resolver": ""}
        files = {"applications": [], "directory": "/var/lib/sutazai-applications"}
        self.play(
            {"sutazai.platform.application_network": {"policy": policy, "manager": True}},
            {"sutazai.platform.application_files": files, "register": "found", "failed_when": "not found.ipvs"},
        )

    def deploy(self, text: str, **options: object) -> dict[str, Any]:
        application = self.planned(text)
        given = {"name": "web", "services": application["services"], "setup": setup(application)}
        given |= {"nodes": [vm.ADDRESS], "ipvs": {vm.ADDRESS: True}, "endpoint_mode": "auto"}
        result = run_module("application_services", {**given, "socket": f"{self.directory}/socket", **options})
        assert not result.get("failed"), result
        return result

    def responses(self) -> set[str]:
        return set(
            self.shell(f"url={URL}; for n in 1 2 3 4; do busybox wget -qO- $url || echo failed; done").split("\n")
        )


@pytest.fixture(scope="module")
def guest(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    directory = tmp_path_factory.mktemp("vm")
    console = Console(directory, "vm", 1)
    guest = Node(console, vm.ensure_image(console, LAB), directory)
    try:
        guest.boot()
        guest.prepare()
        with subprocess.Popen([*guest.ssh, "-NL", f"{directory}/socket:/run/docker.sock"]) as tunnel:
            try:
                eventually((directory / "socket").exists, "the tunnel")
                yield guest
            finally:
                tunnel.kill()
    finally:
        guest.cut_power()


def test_deployed_services_get_virtual_addresses_only_on_request(guest: Node) -> None:
    guest.deploy("one", endpoint_mode="dnsrr")
    assert not guest.deploy("one")["changed"]
    guest.deploy("one", endpoint_mode="vip")
    assert guest.responses() == {"one 1", "one 2"}
    assert not guest.deploy("one")["changed"]


def test_a_release_and_its_rollback_fail_no_request(guest: Node) -> None:
    guest.shell(f"systemd-run -u client -p StandardOutput=file:/run/seen python3 -c {shlex.quote(CLIENT)} {URL}")
    guest.wait_until("test -s /run/seen")
    assert guest.deploy("two", release=True)["restarted"] == []
    assert guest.responses() == {"two 1", "two 2"}
    guest.deploy("two", state="previous")
    assert guest.responses() == {"one 1", "one 2"}
    seen = guest.shell("systemctl stop client; cat /run/seen").splitlines()
    print(f"\n{len(seen)} requests, {seen.count('retried')} retried, {seen.count('failed')} failed")
    assert "failed" not in seen and "two 1" in seen


def test_nginx_recovers_from_a_crash_of_all_replicas_without_a_restart(guest: Node) -> None:
    proxy = guest.shell(f"echo {PROXY}")
    guest.shell("docker kill $(docker ps -qf name=web_api)")
    eventually(lambda: guest.responses() == {"one 1", "one 2"}, "both new replicas", 300)
    assert guest.shell(f"echo {PROXY}") == proxy


def test_a_container_stays_isolated_and_sends_keepalives_in_time(guest: Node) -> None:
    targets = f"'api 8000' '{vm.ADDRESS} 22' '{guest.planned('one')['network']['gateway']} 22'"
    script = f"for to in {targets}; do nc -w 5 $to -e true && echo $to; done; sysctl -n net.ipv4.tcp_keepalive_time"
    assert guest.shell(f"docker exec {PROXY} sh -c {shlex.quote(script)}") == "api 8000\n600"
