"""When a real HAProxy fails the check of keepalived. The test sets the results of HAProxy's own checks."""

from __future__ import annotations

import http.client
import shutil
import socket
import subprocess
import time

import jinja2
import pytest

from tests.integration.ports import free_ports
from tests.unit.roles.rendering import ROLES

pytestmark = pytest.mark.skipif(not shutil.which("haproxy"), reason="no HAProxy: install Debian's package")
GATEWAYS, LINKS, CONSUL, SUCCESSORS = "gateways", "check-links-load-balancers", "check-links-consul", "check-successors"
HEAD = """global
    stats socket {directory}/admin level admin
defaults
    mode http
backend gateways
    server a 127.0.0.1:1
    server b 127.0.0.1:1
    server c 127.0.0.1:1
"""


class Balancer:
    def __init__(self, directory):
        self.directory, (self.port,) = directory, free_ports(1)

    def configuration(self):
        text = (ROLES / "haproxy/templates/haproxy.cfg.j2").read_text()
        template = jinja2.Template(text[text.index("{% set has_peers") : text.index("    # A reload that fails")])
        hosts = {name: {"platform_address": "127.0.0.1"} for name in "abc"}
        variables = {"hostvars": hosts, "groups": {"consul_servers": hosts}, "inventory_hostname": "a"}
        variables |= {"haproxy_members": hosts, "haproxy_gateways": hosts, "haproxy_status_port": self.port}
        rendered = template.render({**variables, "__haproxy_host": "127.0.0.2", "haproxy_health_port": 0})
        return HEAD.format(directory=self.directory) + rendered.replace(" check inter", " inter") + "\n"

    def command(self, text):
        with socket.socket(socket.AF_UNIX) as admin:
            admin.connect(str(self.directory / "admin"))
            admin.sendall(f"experimental-mode on; {text}\n".encode())
            assert not admin.makefile().read().strip()

    def status(self, path, **headers):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        connection.request("GET", path, headers={"Connection": "close", **headers})
        with connection.getresponse() as response:
            return response.status


@pytest.fixture
def balancer(tmp_path_factory):
    made = Balancer(tmp_path_factory.mktemp("lb"))
    (made.directory / "cfg").write_text(made.configuration())
    with subprocess.Popen(["haproxy", "-f", made.directory / "cfg"]) as process:
        try:
            while process.poll() is None:
                with socket.socket() as probe:
                    if not probe.connect_ex(("127.0.0.1", made.port)):
                        break
                time.sleep(0.05)
            assert made.status("/health") == 200
            yield made
        finally:
            process.kill()


FAULTS = {
    "a dead host": ({GATEWAYS: "b", LINKS: "b", CONSUL: "b", SUCCESSORS: "bc"}, 200),
    "a broken link": ({GATEWAYS: "b", LINKS: "b", CONSUL: "b", SUCCESSORS: "b"}, 503),
    "isolation": (dict.fromkeys((GATEWAYS, LINKS, CONSUL, SUCCESSORS), "bc"), 503),
    "no Consul and no gateway anywhere": ({GATEWAYS: "abc", CONSUL: "abc"}, 200),
    "the last load balancer": ({LINKS: "bc", SUCCESSORS: "bc"}, 200),
}


@pytest.mark.parametrize(("down", "status"), FAULTS.values(), ids=FAULTS)
def test_only_a_lasting_fault_of_this_host_releases_the_address(balancer, down, status):
    servers = [f"{backend}/{name}" for backend, names in down.items() for name in names]
    balancer.command(";".join(f"disable server {server}" for server in servers))
    assert balancer.status("/health") == 200
    balancer.command("set var proc.problem_since int(1)")
    assert balancer.status("/health") == status
    balancer.command(";".join(f"enable server {server}" for server in servers))
    assert balancer.status("/health") == 200


def test_a_successor_needs_keepalived_and_all_links(balancer):
    def is_successor():
        balancer.status("/health", **{"User-Agent": "keepalived"})
        return balancer.status("/successor") == 200

    assert balancer.status("/successor") == 404
    assert any(is_successor() for _ in range(5))
    balancer.command("set var proc.keepalived_at int(1)")
    assert balancer.status("/successor") == 404
    balancer.command(f"disable server {LINKS}/b")
    assert not is_successor()
