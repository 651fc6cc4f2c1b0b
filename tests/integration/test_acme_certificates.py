"""ACME certificates with the real HAProxy, lego, Consul and Pebble, on loopback. The CA reaches only the first load balancer."""

from __future__ import annotations

import contextlib
import json
import os
import runpy
import shutil
import socket
import ssl
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.integration.access_chain import HOST, Listener, running, wait_until_healthy
from tests.integration.ports import free_ports
from tests.integration.redis_servers import certificates
from tests.integration.test_fabio_role import CONSUL, HAPROXY, TOKEN, Consul
from tests.integration.waiting import eventually
from tests.unit.roles.rendering import ROLES, Role

pytestmark = pytest.mark.skipif(
    not (CONSUL and HAPROXY and shutil.which("lego") and shutil.which("pebble") and os.geteuid() == 0),
    reason="needs root, CONSUL_BIN, haproxy, lego and pebble",
)
PROGRAM = runpy.run_path(str(ROLES / "haproxy/files/acme_certificates.py"))
NAME, REJECTED, DAY = "shop.example.test", "rejected.example.test", 86400


class Servers:
    def __init__(self, directory: Path, stack: contextlib.ExitStack) -> None:
        self.directory, self.stack = directory, stack
        certificates(directory, f",DNS:{NAME}")  # the ACME certificate must take precedence
        self.consul = Consul("acme", directory, None)
        stack.enter_context(self.consul.process)
        stack.callback(self.consul.process.kill)
        self.port, self.http_port, management, dns, dns_management = free_ports(5)
        settings = {
            "listenAddress": f"{HOST}:{self.port}",
            "managementListenAddress": f"{HOST}:{management}",
            "certificate": str(directory / "host.crt"),
            "privateKey": str(directory / "host.key"),
            "httpPort": self.http_port,
            "certificateValidityPeriod": 90 * DAY,
            "domainBlocklist": [REJECTED],
        }
        (directory / "pebble.json").write_text(json.dumps({"pebble": settings}))
        unused = [f"-{option}=" for option in ("http01", "https01", "tlsalpn01", "defaultIPv6")]
        resolver = ["pebble-challtestsrv", f"-dns01={HOST}:{dns}", f"-management={HOST}:{dns_management}", *unused]
        stack.enter_context(running(directory / "dns.log", resolver))
        command = ["pebble", f"-config={directory / 'pebble.json'}", f"-dnsserver={HOST}:{dns}"]
        steady = {"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "100"}
        stack.enter_context(running(directory / "pebble.log", command, steady))
        roots = Listener(management, stack, ssl.create_default_context(cafile=directory / "ca.crt"))
        eventually(lambda: roots.send("GET", "/roots/0")[0] == 200)
        self.trust = ssl.create_default_context(cadata=roots.send("GET", "/roots/0")[1])

    def orders(self) -> tuple[int, int]:
        """The numbers of issued certificates and of failed orders."""
        log = (self.directory / "pebble.log").read_text()
        issued = log.count("Issued certificate serial")
        return issued, log.count("POST /order-plz") - issued


class Balancer:
    def __init__(self, servers: Servers, name: str, http_port: int = 0) -> None:
        self.servers, self.directory = servers, servers.directory / name
        self.port, status_port, peers_port, other_port, closed = free_ports(5)
        role = Role(
            "haproxy",
            {"inventory_hostname": name, "platform_address": HOST, "hostvars": {"g": {"platform_address": HOST}}},
            groups={"load_balancers": [name], "gateways": ["g"]},
            applications=[{"name": "shop", "routes": {"web": {"hosts": [NAME], "certificate": "acme"}}}],
            platform_tls_ca_file=str(servers.directory / "ca.crt"),
            platform_tls_cert_file=str(servers.directory / "host.crt"),
            haproxy_routes={},
            haproxy_address=HOST,
            haproxy_port=self.port,
            haproxy_redirect_port=http_port or other_port,
            haproxy_status_port=status_port,
            haproxy_peers_port=peers_port,
            haproxy_gateways_port=closed,
            haproxy_connections_maximum=100,
            haproxy_acme_names=[REJECTED],
            haproxy_acme_directory_url=f"https://{HOST}:{servers.port}/dir",
            haproxy_acme_email="operator@example.test",
            haproxy_acme_environment={"LEGO_CA_CERTIFICATES": str(servers.directory / "ca.crt")},
            __haproxy_acme_directory=str(self.directory),
            __haproxy_consul_url=f"http://{HOST}:{servers.consul.port}",
            __haproxy_configuration=str(self.directory / "haproxy.cfg"),
            __haproxy_socket=f"abns@acme-{self.port}",
        )
        (self.directory / "certificates").mkdir(parents=True)
        (self.directory / "account.map").touch()
        (self.directory / "token").write_text(TOKEN)
        (self.directory / "certificates.list").write_text(role.value("__haproxy_certificate_list")["content"])
        (self.directory / "haproxy.cfg").write_text(role.value("__haproxy_rendered"))
        log = self.directory / "log"
        process = servers.stack.enter_context(running(log, [HAPROXY, "-W", "-f", self.directory / "haproxy.cfg"]))
        wait_until_healthy(process, Listener(status_port, servers.stack), log)
        local = {"user": "root", "reload": ["kill", "-USR2", str(process.pid)], "metrics_file": f"{log}.prom"}
        (self.directory / "settings.json").write_text(json.dumps(role.value("__haproxy_acme_settings") | local))
        self.run("--fetch")

    def run(self, *arguments: str) -> None:
        PROGRAM["main"]([f"--directory={self.directory}", *arguments])

    def certificate(self) -> bytes | None:
        """What a client gets that trusts only the ACME CA."""
        with self.servers.trust.wrap_socket(socket.create_connection((HOST, self.port)), server_hostname=NAME) as tls:
            return tls.getpeercert(binary_form=True)

    def renewal(self, name: str) -> float:
        samples = dict(line.split() for line in (self.directory / "log.prom").read_text().splitlines())
        return float(samples[f'sutazai_acme_renewal_timestamp_seconds{{name="{name}"}}'])


@pytest.fixture
def servers(tmp_path: Path) -> Iterator[Servers]:
    with contextlib.ExitStack() as stack:
        yield Servers(tmp_path, stack)


def test_load_balancers_share_one_certificate_throughout_its_life(
    servers: Servers, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    first, second, third = Balancer(servers, "a", servers.http_port), Balancer(servers, "b"), Balancer(servers, "c")

    # Two hosts start at once, and another one responds to the challenge. A rejected name does not affect the other.
    with ThreadPoolExecutor() as hosts:
        list(hosts.map(Balancer.run, (second, third)))
    for balancer in (first, second, third):
        balancer.run()
    original = first.certificate()
    assert (second.certificate(), third.certificate(), servers.orders()) == (original, original, (1, 1))
    assert (round((first.renewal(NAME) - time.time()) / DAY), first.renewal(REJECTED)) == (60, 0)

    capsys.readouterr()
    first.run("--retry")
    (line,) = capsys.readouterr().out.splitlines()
    assert line.startswith(f"Warning: the certificate of {REJECTED}")
    assert ("rejectedIdentifier" in line, servers.orders()) == (True, (1, 2))

    # Neither Consul's lost data nor a new host costs an order.
    assert servers.consul.ask("DELETE", "/v1/kv/sutazai?recurse")[0] == 200
    second.run()
    assert (Balancer(servers, "new").certificate(), servers.orders()[0]) == (original, 1)

    # The host that ordered is not needed for the renewal, and its old copy does not return.
    now = time.time()
    for days, issued in ((59, 1), (61, 2)):
        with monkeypatch.context() as clock:
            clock.setattr(time, "time", lambda days=days: now + days * DAY)
            first.run()
        assert servers.orders()[0] == issued
    second.run()
    renewed = first.certificate()
    assert original != renewed == second.certificate()

    # The last order has a time in the future now, as after a wrong clock.
    second.run(f"--replace={NAME}")
    replaced = second.certificate()
    assert replaced != renewed
    with pytest.raises(SystemExit, match="was not replaced"):
        second.run(f"--replace={REJECTED}")

    servers.consul.process.kill()
    with pytest.raises(OSError, match="Consul"):
        second.run()
    assert (second.certificate(), servers.orders()[0]) == (replaced, 3)
