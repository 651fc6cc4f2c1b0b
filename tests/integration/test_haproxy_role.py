"""The role haproxy's own tasks with real HAProxys: two load balancers before gateways, each at an address of loopback."""

from __future__ import annotations

import base64
import datetime
import grp
import hashlib
import hmac
import http.client
import json
import os
import re
import shlex
import shutil
import signal
import socket
import socketserver
import ssl
import subprocess
import sys
import threading
import time
import uuid
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature

from tests.integration.envoy_gateway import Backend
from tests.integration.modules import run_ansible
from tests.integration.ports import free_ports
from tests.integration.redis_servers import certificates
from tests.unit.roles.test_gateway_roles import Role, settings_of

BINARY = shutil.which("haproxy", path=os.environ.get("PATH", "") + ":/usr/sbin")


def has_group(name: str) -> bool:
    return name in {group.gr_name for group in grp.getgrall()}


pytestmark = [
    pytest.mark.skipif(
        not (BINARY and has_group("haproxy")),
        reason="there is no haproxy (apt-get install --no-install-recommends haproxy)",
    ),
    pytest.mark.skipif(os.getuid() != 0, reason="the role's files are root's"),
]

START_SECONDS = 90
UNIT = Path(__file__).parents[2] / "roles/haproxy/templates/unit.conf.j2"
BALANCERS, GATEWAYS = ("lb-1", "lb-2"), ("gateway-1", "gateway-2", "impostor")
ADDRESSES = {name: f"127.0.0.{number}" for number, name in enumerate((*BALANCERS, *GATEWAYS), 2)}
PLAYBOOK = """
- hosts: load_balancers
  connection: local
  gather_facts: false
  any_errors_fatal: false
  tasks:
    - ansible.builtin.include_role: {name: sutazai.platform.haproxy, tasks_from: "{{ item }}"}
      loop: "{{ apply }}"
"""


class Balancer:
    """A HAProxy as Debian's unit runs it: a master, whose workers are replaced when it is told to reload."""

    def __init__(self, name: str, directory: Path) -> None:
        self.name, self.address, self.directory = name, ADDRESSES[name], directory / name
        self.directory.mkdir()
        ports = free_ports(4, addresses=(self.address, "127.0.0.1"))
        self.port, self.redirect_port, self.status_port, self.tcp_port = ports
        self.authority = directory / "ca.crt"
        self.process: subprocess.Popen | None = None

    def start(self) -> None:
        log = (self.directory / "log").open("w")
        command = [str(BINARY), "-W", "-f", str(self.directory / "haproxy.cfg"), "-p", str(self.directory / "pid")]
        self.process = subprocess.Popen(command, stdout=log, stderr=subprocess.STDOUT)
        self.until(lambda: "UP" in self.states().values())

    def stop(self) -> None:
        if self.process and self.process.poll() is None:
            self.process.terminate()
            self.process.wait(timeout=60)

    def drain(self) -> None:
        """As `systemctl stop` begins it: the unit's signal goes to the master alone (KillMode=mixed in Debian's unit)."""
        assert self.process
        self.process.send_signal(signal.Signals[re.search(r"^KillSignal=(\w+)$", UNIT.read_text(), re.MULTILINE)[1]])

    def reload(self) -> None:
        """Until a new worker answers, and it alone: the former ones listen a moment longer."""
        assert self.process
        before = self.workers()
        self.process.send_signal(signal.SIGUSR2)
        self.until(lambda: self.workers() - before and not any(map(listens, before)) and self.status("/health"))

    def workers(self) -> set[str]:
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children") if self.process else Path("/")
        return set(children.read_text().split())

    def until(self, holds) -> None:
        until = time.monotonic() + START_SECONDS
        while not holds():
            assert self.process and self.process.poll() is None, (self.directory / "log").read_text()
            assert time.monotonic() < until, (self.directory / "log").read_text()
            time.sleep(0.05)

    def status(self, path: str) -> str:
        connection = http.client.HTTPConnection(self.address, self.status_port, timeout=60)
        try:
            connection.request("GET", path)
            return connection.getresponse().read().decode()
        except OSError:
            return ""
        finally:
            connection.close()

    def states(self, backend: str = "gateways") -> dict[str, str]:
        """Of each of its servers, as the statistics have it."""
        rows = [line.split(",") for line in self.status("/stats;csv").splitlines()]
        return {
            row[1]: row[17].split()[0] for row in rows if row[0] == backend and row[1] not in ("FRONTEND", "BACKEND")
        }

    def connect(self, **settings: object) -> http.client.HTTPSConnection:
        """To what the certificate is for, whichever address it has here."""
        context = ssl.create_default_context(cafile=str(self.authority))
        context.check_hostname = False
        return http.client.HTTPSConnection(self.address, self.port, context=context, timeout=60, **settings)

    def request(self, source: str = "127.0.0.1", **headers: str) -> tuple[int, dict, dict]:
        connection = self.connect(source_address=(source, 0))
        try:
            connection.request("GET", "/x", headers={name.replace("_", "-"): value for name, value in headers.items()})
            answer = connection.getresponse()
            body = answer.read()
            return answer.status, {name.lower(): value for name, value in answer.getheaders()}, json.loads(body)
        finally:
            connection.close()


def listens(pid: str) -> bool:
    """Whether the process has a socket that takes connections."""
    listening = {line.split()[9] for line in Path("/proc/net/tcp").read_text().splitlines() if line.split()[3] == "0A"}
    try:
        opened = {os.readlink(path) for path in Path(f"/proc/{pid}/fd").iterdir()}
    except FileNotFoundError:  # it has ended, or closed one meanwhile
        return Path(f"/proc/{pid}/fd").exists()
    return any(f"socket:[{inode}]" in opened for inode in listening)


class Names(socketserver.ThreadingTCPServer):
    """Says its name, then sends back what it gets until the client has said all: nothing that a proxy of HTTP would pass on."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, name: str, address: str, port: int) -> None:
        class Handler(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                self.request.sendall(name.encode() + b"\0")
                while received := self.request.recv(65536):
                    self.request.sendall(received)

        super().__init__((address, port), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def stop(self) -> None:
        self.shutdown()
        self.server_close()


class Edge:
    def __init__(self, directory: Path) -> None:
        certificates(directory, "".join(f",DNS:{name}" for name in ADDRESSES if name != "impostor"))
        directory.chmod(0o755)
        self.directory = directory
        ports = free_ports(3, addresses=tuple(ADDRESSES[name] for name in GATEWAYS))
        port, status_port, self.tcp_port = ports
        self.gateways = {name: Backend(name, directory, ADDRESSES[name], port) for name in GATEWAYS}
        self.statuses = {name: Backend(name, None, ADDRESSES[name], status_port) for name in GATEWAYS}
        self.names = {name: Names(name, ADDRESSES[name], self.tcp_port) for name in ("gateway-1", "gateway-2")}
        self.balancers = {name: Balancer(name, directory) for name in BALANCERS}
        tcp_servers = [{"name": name, "address": ADDRESSES[name], "port": self.tcp_port} for name in self.names]
        (directory / "play.yml").write_text(PLAYBOOK)
        self.variables = {
            "ansible_python_interpreter": sys.executable,
            "platform_state_directory": f"{directory}/state",
            "haproxy_address": "{{ platform_address }}",
            "haproxy_peers_port": free_ports(1, addresses=tuple(ADDRESSES[name] for name in BALANCERS))[0],
            "haproxy_gateways": ["gateway-1", "gateway-2"],
            "haproxy_gateways_port": port,
            "haproxy_gateways_status_port": status_port,
            "haproxy_tcp_frontends": [{"name": "names", "port": "{{ tcp_port }}", "servers": tcp_servers}],
            "haproxy_platform_ca_file": f"{directory}/ca.crt",
            "haproxy_platform_cert_file": f"{directory}/host.crt",
            "haproxy_tls_cert_file": f"{directory}/host.crt",
            "haproxy_tls_reload_directory": str(directory),
            "haproxy_client_requests_per_second": 100_000,  # what the tests send isn't limited but where they say so
            "haproxy_connections_maximum": 500,
            "haproxy_register_service": False,
            "haproxy_wait_seconds": 60,
        }

    def role(
        self,
        *tasks: str,
        of: dict[str, dict] | None = None,
        gateways: dict[str, object] | None = None,
        check: bool = False,
        diff: bool = False,
        **variables: object,
    ):
        hosts = {
            name: {
                "platform_address": ADDRESSES[name],
                "haproxy_port": balancer.port,
                "haproxy_redirect_port": balancer.redirect_port,
                "haproxy_status_port": balancer.status_port,
                "tcp_port": balancer.tcp_port,
                **((of or {}).get(name, {})),
            }
            for name, balancer in self.balancers.items()
        }
        inventory = {
            "load_balancers": {"hosts": hosts, "vars": {**self.variables, **variables}},
            "gateways": {
                "hosts": {name: {"platform_address": ADDRESSES[name]} for name in GATEWAYS},
                "vars": gateways or {},
            },
        }
        (self.directory / "hosts.json").write_text(json.dumps(inventory))
        # What the role keeps to itself goes in as extra variables, which stand before a role's own.
        own = f"{self.directory}/{{{{ inventory_hostname }}}}"
        private = {"__haproxy_configuration": f"{own}/haproxy.cfg", "__haproxy_socket": f"{own}/admin.sock"}
        return run_ansible(
            "ansible-playbook",
            f"--inventory={self.directory}/hosts.json",
            f"--extra-vars={json.dumps({'apply': tasks, **private})}",
            *(["--check"] if check else []),
            *(["--diff"] if diff else []),
            f"{self.directory}/play.yml",
        )

    def stop(self) -> None:
        for balancer in self.balancers.values():
            balancer.stop()
        for backend in (*self.gateways.values(), *self.statuses.values(), *self.names.values()):
            backend.stop()


def succeeded(done) -> str:
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def edge(tmp_path_factory):
    edge = Edge(tmp_path_factory.mktemp("edge"))
    try:
        succeeded(edge.role("preflight", "configure"))
        for balancer in edge.balancers.values():
            balancer.start()
        yield edge
    finally:
        edge.stop()


def test_what_the_role_has_written_is_in_force_and_written_once(edge):
    assert "changed=0" in succeeded(edge.role("preflight", "configure", "verify"))


def test_a_configuration_that_has_not_been_read_is_noticed(edge):
    done = edge.role("verify", haproxy_client_timeout_seconds=61, haproxy_wait_seconds=1)
    assert done.returncode != 0
    assert "runs an outdated configuration" in done.stdout


def test_only_the_edge_says_who_the_client_is(edge):
    given = {"X_Forwarded_For": "10.0.0.1", "X_Forwarded_Proto": "http", "X_Edge_Request_Id": "mine"}
    status, headers, seen = edge.balancers["lb-1"].request(**given)
    assert (status, seen["x-forwarded-for"], seen["x-forwarded-proto"]) == (200, "127.0.0.1", "https")
    assert str(uuid.UUID(seen["x-edge-request-id"])) == seen["x-edge-request-id"]
    assert headers["strict-transport-security"].startswith("max-age=")


def test_a_proxy_speaks_for_its_clients_and_others_for_themselves(edge):
    balancer = edge.balancers["lb-2"]
    succeeded(edge.role("configure", haproxy_proxies=["127.0.0.40/30"]))
    balancer.reload()
    try:
        proxy = balancer.connect(source_address=("127.0.0.41", 0))
        # Its connection is used for many clients. What they say themselves comes before what it adds.
        for given, wanted in (("10.0.0.1", "10.0.0.1"), ("6.6.6.6, 10.0.0.2", "10.0.0.2"), ("", "127.0.0.41")):
            proxy.request("GET", "/x", headers={"X-Forwarded-For": given} if given else {})
            assert json.loads(proxy.getresponse().read())["x-forwarded-for"] == wanted
        proxy.close()
        assert balancer.request("127.0.0.50", X_Forwarded_For="10.0.0.1")[2]["x-forwarded-for"] == "127.0.0.50"
    finally:
        succeeded(edge.role("configure"))
        balancer.reload()


def exchange(port: int, source: str, header: bytes, path: str, tls: ssl.SSLContext | None = None) -> bytes:
    with socket.create_connection((ADDRESSES["lb-2"], port), 60, (source, 0)) as plain:
        plain.sendall(header)
        with tls.wrap_socket(plain) if tls else plain as connection:
            connection.sendall(f"GET {path} HTTP/1.1\r\nHost: edge\r\nConnection: close\r\n\r\n".encode())
            return connection.makefile("rb").read()


def test_an_external_load_balancer_names_its_clients_and_is_warned_of_a_stop(edge):
    balancer, (health,) = edge.balancers["lb-2"], free_ports(1, addresses=(ADDRESSES["lb-2"],))
    settings = {"haproxy_proxy_protocol_sources": ["127.0.0.0/27"], "haproxy_health_port": health}
    succeeded(edge.role("configure", of={"lb-2": settings}))
    balancer.reload()
    tls = ssl.create_default_context(cafile=str(balancer.authority))
    tls.check_hostname = False
    first = b"PROXY TCP4 203.0.113.7 127.0.0.3 1 2\r\n"
    second = bytes.fromhex("0d0a0d0a000d0a515549540a 2111000c cb007107 7f000003 00010002")
    try:
        for header in (first, second):
            assert b'"x-forwarded-for": "203.0.113.7"' in exchange(balancer.port, "127.0.0.20", header, "/x", tls)
            assert b" 308 " in exchange(balancer.redirect_port, "127.0.0.20", header, "/x")
        # A listed address without the header, and a header from an unlisted address or from a host of the platform.
        for source, header in (("127.0.0.20", b""), ("127.0.0.50", first), (ADDRESSES["gateway-1"], first)):
            with pytest.raises((ssl.SSLError, ConnectionError)):
                exchange(balancer.port, source, header, "/x", tls)
        assert balancer.request(ADDRESSES["gateway-1"])[2]["x-forwarded-for"] == ADDRESSES["gateway-1"]

        def statuses(path: str) -> set[bytes]:
            local = first.replace(b"203.0.113.7", b"127.0.0.1")
            return {exchange(health, "127.0.0.20", header, path).split()[1] for header in (b"", local, second)}

        balancer.reload()  # the new worker takes over the internal sockets
        assert statuses("/health") == {b"200"}
        assert statuses("/stats") == statuses("/metrics") == statuses("/configuration") == {b"403"}
        role = Role("haproxy", haproxy_health_notice_seconds=1, __haproxy_socket=f"{balancer.directory}/admin.sock")
        stop = settings_of(role.file("unit.conf.j2"))["ExecStop"]
        subprocess.run(shlex.split(stop.removeprefix("-")), check=True)
        assert statuses("/health") == {b"503"}
        assert balancer.request("127.0.0.50")[0] == 200
    finally:
        succeeded(edge.role("configure"))
        balancer.reload()


def test_a_requests_trace_has_its_id_whatever_the_client_says(edge):
    theirs = {"traceparent": f"00-{'1' * 32}-{'2' * 16}-00", "tracestate": "a=b", "baggage": "c=d"}
    seen = edge.balancers["lb-1"].request(**theirs)[2]
    trace = re.fullmatch("00-([0-9a-f]{32})-[0-9a-f]{16}-01", seen["traceparent"])
    assert trace[1] == seen["x-edge-request-id"].replace("-", "")
    assert not {"tracestate", "baggage"} & set(seen)


def test_a_part_of_the_requests_is_traced(edge):
    parts = {"lb-1": {"haproxy_traced_percent": 0}, "lb-2": {"haproxy_traced_percent": "50"}}
    succeeded(edge.role("configure", of=parts, haproxy_rate_limits_enabled=False))
    try:
        for name, wanted in (("lb-1", {"00"}), ("lb-2", {"00", "01"})):
            edge.balancers[name].reload()
            seen = [edge.balancers[name].request()[2]["traceparent"] for _ in range(40)]
            assert {re.fullmatch("00-[0-9a-f]{32}-[0-9a-f]{16}-(..)", each)[1] for each in seen} == wanted
    finally:
        succeeded(edge.role("configure"))
        for balancer in edge.balancers.values():
            balancer.reload()


def until_refused(balancer: Balancer, keys: tuple[str, str]) -> tuple[int, int, tuple[int, dict, dict]]:
    """How many requests got through, in how many of the clock's minutes, and what the first one was told that didn't."""
    begun = time.time() // 60
    for number in range(100):
        answer = balancer.request(Authorization=f"Bearer {keys[number % 2]}")
        if answer[0] == 429:
            return number, int(time.time() // 60 - begun) + 1, answer
    raise AssertionError("nobody was refused")


def test_gateways_get_a_keys_digest_and_never_the_key(edge):
    balancer, secret = edge.balancers["lb-2"], hashlib.sha256(b"secret").hexdigest()
    assert balancer.request(Authorization="Bearer secret")[2]["authorization"] == "Bearer secret"
    # As an inventory has it, with a table that names other hosts.
    address = "{{ hostvars['gateway-1'].platform_address }}"
    billing = {"name": "billing", "keys": ["secret"], "requests_per_minute": 1000}
    portal = {"name": "portal", "keys": ["old", "new"], "requests_per_minute": 3}
    table = {"upstreams": [{"hosts": [{"address": address}]}], "consumers": [billing, portal]}
    succeeded(edge.role("configure", gateways={"gateway_routes": table}))
    balancer.reload()
    try:
        forged = {"X_Key_Digest": secret, "X_Consumer_Custom_ID": "billing;1"}
        for given, wanted in (
            ({"Authorization": "Bearer secret"}, secret),
            ({"Authorization": "BEARER secret", **forged}, secret),
            ({"X_API_Key": "secret"}, secret),
        ):
            seen = balancer.request(**given)[2]
            assert seen["x-key-digest"] == wanted, given
            assert {seen[name] for name in ("authorization", "x-api-key", "x-consumer-custom-id")} == {None}
        assert balancer.request(**forged)[0] == 401

        # A caller's limit is for all of its keys, and for nobody else.
        passed, minutes, (_, headers, problem) = until_refused(balancer, ("old", "new"))
        assert 3 <= passed <= 3 * minutes
        assert 1 <= int(headers["retry-after"]) <= 60
        assert (problem["status"], problem["error"]["message"]) == (429, problem["detail"])
        assert balancer.request(Authorization="Bearer secret")[0] == 200
    finally:
        succeeded(edge.role("configure"))
        balancer.reload()


def test_gateways_see_the_hosts_name_in_lower_case(edge):
    balancer = edge.balancers["lb-1"]
    assert balancer.request(Host="API.Example.ORG:8443")[2]["host"] == "api.example.org:8443"
    address = f"https://API.Example.ORG:{balancer.port}/"
    command = ["curl", "--http2", "--insecure", "--silent", "--connect-to", f"::{balancer.address}:", address]
    done = subprocess.run(command, capture_output=True, text=True, check=True, timeout=20)
    assert json.loads(done.stdout)["host"] == f"api.example.org:{balancer.port}"


def test_http_leads_to_https(edge):
    balancer = edge.balancers["lb-1"]
    connection = http.client.HTTPConnection(balancer.address, balancer.redirect_port, timeout=60)
    connection.request("GET", "/v1/x?y=1", headers={"Host": "edge.example.org"})
    answer = connection.getresponse()
    assert (answer.status, answer.getheader("location")) == (308, "https://edge.example.org/v1/x?y=1")
    connection.close()


def test_http_2_is_offered(edge):
    balancer = edge.balancers["lb-1"]
    command = ["openssl", "s_client", "-connect", f"{balancer.address}:{balancer.port}", "-alpn", "h2,http/1.1"]
    done = subprocess.run(command, input="", capture_output=True, text=True, check=False, timeout=90)
    assert "ALPN protocol: h2" in done.stdout


def test_a_body_that_is_too_large_is_not_waited_for(edge):
    connection = edge.balancers["lb-1"].connect()
    connection.putrequest("POST", "/v1/x")
    connection.putheader("Content-Length", str(20 * 1024 * 1024))
    connection.endheaders()
    answer = connection.getresponse()
    assert (answer.status, answer.getheader("content-type")) == (413, "application/problem+json")
    body = json.loads(answer.read())
    assert (body["status"], body["error"]["code"], body["error"]["param"]) == (413, "request_too_large", None)
    connection.close()


def test_a_gateway_that_closes_the_connection_causes_an_error_in_openais_format(edge):
    status, problem = send(edge.balancers["lb-1"], "/v1/drop")
    assert (status, problem["status"]) == (502, 502)
    assert problem["error"] == {
        "message": problem["detail"],
        "type": "server_error",
        "param": None,
        "code": "bad_gateway",
    }


def test_a_disconnect_before_the_response_reaches_the_gateway(edge):
    balancer, gateways = edge.balancers["lb-1"], edge.gateways.values()
    connection = balancer.connect()
    # In one TLS record: HAProxy then stops reading before it has chosen a backend.
    connection.send(b"POST /v1/hold HTTP/1.1\r\nHost: edge\r\nContent-Length: 2\r\n\r\n{}")
    balancer.until(lambda: any("/v1/hold" in gateway.asked for gateway in gateways))
    connection.close()
    balancer.until(lambda: any(gateway.abandoned.is_set() for gateway in gateways))


def test_a_gateway_that_is_not_ready_is_left_out(edge):
    """At once, also when it doesn't close the check's connection, as Envoy does that drains."""
    balancer, status = edge.balancers["lb-1"], edge.statuses["gateway-2"]
    # The first check after a start decides alone; later ones have to agree.
    balancer.until(lambda: balancer.status("/stats;csv").count(",L7OK,") == len(balancer.states()))
    status.status, status.lingers_seconds = 503, 3.5
    try:
        # By what it answered (L7RSP), not because the check's time was up (L7TOUT).
        balancer.until(
            lambda: re.search("^check-gateways,gateway-2,.*,DOWN,.*,L7RSP,", balancer.status("/stats;csv"), re.M)
        )
        assert balancer.states()["gateway-1"] == "UP"
    finally:
        status.status, status.lingers_seconds = 200, 0.0
    balancer.until(lambda: balancer.states().get("gateway-2") == "UP")


def test_gateways_that_all_fail_their_checks_are_asked_nevertheless(edge):
    """It is the checks that are likelier wrong then."""
    balancer = edge.balancers["lb-1"]
    for status in edge.statuses.values():
        status.status = 503
    try:
        balancer.until(lambda: set(balancer.states().values()) == {"DOWN"})
        assert {balancer.request()[0] for _ in range(10)} == {200}
    finally:
        for status in edge.statuses.values():
            status.status = 200
    balancer.until(lambda: set(balancer.states().values()) == {"UP"})


def named(balancer: Balancer, sent: bytes = b"x") -> tuple[str, bytes]:
    """Who answers on the TCP frontend, and what comes back when all has been sent."""
    with socket.create_connection((balancer.address, balancer.tcp_port), timeout=60) as connection:
        threading.Thread(target=lambda: (connection.sendall(sent), connection.shutdown(socket.SHUT_WR))).start()
        received = b"".join(iter(lambda: connection.recv(65536), b""))
    name, _, rest = received.partition(b"\0")
    return name.decode(), rest


def test_tcp_is_passed_on_as_it_is(edge):
    """To all servers in turn, byte for byte, in both directions, also after one side has said all."""
    balancer = edge.balancers["lb-1"]
    sent = bytes(range(256)) * 4096
    answers = [named(balancer, sent) for _ in range(4)]
    assert {name for name, _received in answers} == {"gateway-1", "gateway-2"}
    assert all(received == sent for _name, received in answers)


def test_a_tcp_server_that_is_gone_is_left_out(edge):
    """At once: a connection that it refuses goes to another one, before the checks have noticed."""
    balancer = edge.balancers["lb-1"]
    edge.names["gateway-2"].stop()
    try:
        assert {named(balancer) for _ in range(4)} == {("gateway-1", b"x")}
        balancer.until(lambda: balancer.states("tcp-names") == {"gateway-1": "UP", "gateway-2": "DOWN"})
        assert {named(balancer) for _ in range(4)} == {("gateway-1", b"x")}
    finally:
        edge.names["gateway-2"] = Names("gateway-2", ADDRESSES["gateway-2"], edge.tcp_port)
    balancer.until(lambda: set(balancer.states("tcp-names").values()) == {"UP"})
    assert {named(balancer)[0] for _ in range(10)} == {"gateway-1", "gateway-2"}


class Client(threading.Thread):
    """Requests over a connection that is kept, with pauses. It doesn't try again: whatever isn't a 200 is a failure."""

    def __init__(self, balancer: Balancer, pause: float) -> None:
        super().__init__(daemon=True)
        self.balancer, self.pause = balancer, pause
        self.answered, self.failures = 0, []
        self.ended = threading.Event()

    def run(self) -> None:
        connection = self.balancer.connect()
        while not self.ended.is_set():
            try:
                connection.request("GET", "/x")
                answer = connection.getresponse()
                answer.read()
                if answer.status != 200:
                    self.failures.append(answer.status)
                self.answered += 1
            except (OSError, http.client.HTTPException) as error:
                self.failures.append(repr(error))
                connection.close()
            self.ended.wait(self.pause)
        connection.close()


def test_a_reload_fails_no_request(edge):
    """Neither one that is being answered, nor the next one on a connection that was idle when the worker was told to end."""
    balancer = edge.balancers["lb-1"]
    clients = [Client(balancer, pause) for pause in (0.0, 0.01, 0.02, 0.1, 0.3, 0.5)]
    for client in clients:
        client.start()
    for _ in range(4):
        balancer.reload()
        before = {client: client.answered for client in clients}
        balancer.until(lambda before=before: all(client.answered > number + 1 for client, number in before.items()))
    for client in clients:
        client.ended.set()
    for client in clients:
        client.join(timeout=90)
    assert [client.failures for client in clients] == [[] for _client in clients]


def test_a_stop_waits_for_what_is_open_and_takes_nothing_new(edge):
    """A request and a TCP connection go on to their end, and HAProxy ends with them."""
    balancer = edge.balancers["lb-1"]
    gateways = edge.gateways.values()
    asked = sum(len(gateway.asked) for gateway in gateways)
    request, tcp = balancer.connect(), socket.create_connection((balancer.address, balancer.tcp_port), timeout=60)
    try:
        assert tcp.recv(100).startswith(b"gateway-")
        for gateway in gateways:
            gateway.answers.clear()
        request.request("GET", "/x")
        balancer.until(lambda: sum(len(gateway.asked) for gateway in gateways) > asked)

        balancer.drain()
        for port in (balancer.port, balancer.redirect_port, balancer.tcp_port):
            balancer.until(lambda port=port: refused(balancer.address, port))
        tcp.sendall(b"still here")
        assert tcp.recv(100) == b"still here"
        assert balancer.process.poll() is None
        for gateway in gateways:
            gateway.answers.set()
        answer = request.getresponse()
        assert (answer.status, json.loads(answer.read())["path"], answer.getheader("connection")) == (
            200,
            "/x",
            "close",
        )
        tcp.shutdown(socket.SHUT_WR)
        assert tcp.recv(100) == b""
        balancer.process.wait(timeout=60)
    finally:
        for gateway in gateways:
            gateway.answers.set()
        request.close()
        tcp.close()
        balancer.stop()
        balancer.start()


def refused(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=60).close()
    except ConnectionRefusedError:
        return True
    except ConnectionResetError:  # The listener closed with this connection in its backlog. The next one is refused.
        return False
    return False


def test_a_client_that_sends_too_much_is_refused_by_both(edge):
    """By its address or by its key: the counts go from one to the other."""
    one, other = edge.balancers["lb-1"], edge.balancers["lb-2"]
    succeeded(edge.role("configure", haproxy_client_requests_per_second=5, haproxy_key_requests_per_second=2))
    one.reload()
    other.reload()

    def passed(source: str, key: str = "") -> int:
        """How many get through before one is refused; 50 are, which count too. On one connection: what counts are the last 10 s."""
        connection, answers = one.connect(source_address=(source, 0)), []
        while answers.count(429) < 50 and len(answers) < 1000:
            connection.request("GET", "/x", headers={"X-API-Key": key} if key else {})
            answer = connection.getresponse()
            answer.read()
            answers.append(answer.status)
        connection.close()
        return answers.index(429)

    def told(by: str, key: str = "", **request: str) -> bool:
        """Within fewer requests than it would need to find out by itself."""
        for _ in range(15):
            passed(by, key)
            if other.request(**request)[0] == 429:
                return True
            time.sleep(1)  # the two may still be looking for each other
        return False

    # The longer they take, the more get through.
    assert 20 <= passed("127.0.1.1", "a") < 40
    status, headers, problem = one.request(source="127.0.1.2", X_API_Key="a")
    assert (status, headers["content-type"]) == (429, "application/problem+json")
    assert (headers["retry-after"], problem["status"], problem["title"]) == ("1", 429, "Too Many Requests")
    assert one.request(source="127.0.1.2", X_API_Key="b")[0] == 200
    assert told("127.0.1.1", "a", source="127.0.1.2", X_API_Key="a")

    assert 50 <= passed("127.0.1.3") < 100
    assert told("127.0.1.3", source="127.0.1.3")
    assert other.request(source="127.0.1.4")[0] == 200

    succeeded(edge.role("configure"))  # later tests would exceed the low limits
    one.reload()
    other.reload()


def test_a_gateway_with_another_ones_certificate_is_left_out(edge):
    """It says that it is ready, but a request to it would fail."""
    balancer = edge.balancers["lb-2"]
    succeeded(edge.role("configure", haproxy_gateways=list(GATEWAYS)))
    balancer.reload()
    balancer.until(lambda: balancer.states() == {"gateway-1": "UP", "gateway-2": "UP", "impostor": "DOWN"})
    answers = [balancer.request() for _ in range(20)]
    assert {status for status, _headers, _seen in answers} == {200}
    assert {seen["name"] for _status, _headers, seen in answers} == {"gateway-1", "gateway-2"}
    assert edge.gateways["impostor"].asked == []


def expired(directory: Path) -> Path:
    """The host's certificate, but over since yesterday."""
    key = serialization.load_pem_private_key((directory / "host.key").read_bytes(), None)
    authority = serialization.load_pem_private_key((directory / "ca.key").read_bytes(), None)
    sound = x509.load_pem_x509_certificate((directory / "host.crt").read_bytes())
    now = datetime.datetime.now(datetime.UTC)
    made = (
        x509.CertificateBuilder()
        .subject_name(sound.subject)
        .issuer_name(sound.issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - datetime.timedelta(days=9))
        .not_valid_after(now - datetime.timedelta(days=1))
        .sign(authority, hashes.SHA256())
    )
    (directory / "expired.crt").write_bytes(made.public_bytes(serialization.Encoding.PEM))
    shutil.copy(directory / "host.key", directory / "expired.key")
    return directory / "expired.crt"


def test_wrong_certificates_are_refused_before_anything_changes(edge, tmp_path):
    certificates(tmp_path)
    shutil.copy(edge.directory / "host.crt", tmp_path / "mixed.crt")
    shutil.copy(tmp_path / "host.key", tmp_path / "mixed.key")
    before = [(balancer.directory / "haproxy.cfg").read_text() for balancer in edge.balancers.values()]
    wrong = {
        "lb-1": {"haproxy_tls_cert_file": f"{tmp_path}/mixed.crt"},
        "lb-2": {"haproxy_tls_cert_file": str(expired(edge.directory))},
    }
    done = edge.role("preflight", "configure", of=wrong, haproxy_client_timeout_seconds=62)
    assert done.returncode != 0
    assert (
        f"mixed.crt (haproxy_tls_cert_file) on lb-1 does not match the private key {tmp_path}/mixed.key" in done.stdout
    )
    assert "expired.crt (haproxy_tls_cert_file) on lb-2 has expired" in done.stdout
    assert [(balancer.directory / "haproxy.cfg").read_text() for balancer in edge.balancers.values()] == before


def test_a_rate_of_nothing_is_refused(edge):
    done = edge.role("preflight", haproxy_client_requests_per_second=0)
    assert done.returncode != 0
    assert "haproxy_client_requests_per_second must be greater than 0, but is 0." in done.stdout.replace("\\n", " ")


def token(key: object, algorithm: str = "RS256", **claims: object) -> str:
    """Signed as an issuer does it (RFC 7515)."""

    def encoded(value: bytes) -> bytes:
        return base64.urlsafe_b64encode(value).rstrip(b"=")

    said = {"iss": "https://login.example.com", "aud": "sutazai", "exp": int(time.time()) + 600, **claims}
    text = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": algorithm, "typ": "JWT"}, said))
    if isinstance(key, bytes):
        signature = hmac.digest(key, text, "sha256")
    elif isinstance(key, ec.EllipticCurvePrivateKey):
        numbers = decode_dss_signature(key.sign(text, ec.ECDSA(hashes.SHA256())))
        signature = b"".join(number.to_bytes(32, "big") for number in numbers)
    else:
        signature = key.sign(text, padding.PKCS1v15(), hashes.SHA256())
    return f"{text.decode()}.{encoded(signature).decode()}"


def public(key: rsa.RSAPrivateKey | ec.EllipticCurvePrivateKey) -> str:
    encoding = serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo
    return key.public_key().public_bytes(*encoding).decode()


def test_a_token_stands_for_its_callers_key(edge):
    balancer, digest = edge.balancers["lb-2"], hashlib.sha256(b"of-the-shop").hexdigest()
    signer, other = (rsa.generate_private_key(65537, 2048) for _ in range(2))
    second = ec.generate_private_key(ec.SECP256R1())
    issuer = {
        "name": "https://login.example.com",
        "audience": "sutazai",
        "public_keys": [public(signer), public(second)],
    }
    table = {
        "consumers": [{"name": "first", "keys": ["x"]}, {"name": "shop", "keys": ["of-the-shop"], "issuer": issuer}]
    }
    succeeded(edge.role("configure", gateways={"gateway_routes": table}))
    assert "changed=0" in succeeded(edge.role("configure", gateways={"gateway_routes": table}))
    balancer.reload()
    try:
        (file,) = (path for path in balancer.directory.glob("issuer-*.pem") if path.read_text() == public(signer))
        for good in (
            token(signer),
            token(second, "ES256"),
            token(signer, aud=["others", "sutazai"], nbf=int(time.time()) - 5),
        ):
            seen = balancer.request(Authorization=f"Bearer {good}")[2]
            assert (seen["x-key-digest"], seen["authorization"]) == (digest, None)
        for bad in (
            token(other),
            token(signer, iss="https://elsewhere.example.com"),
            token(signer, aud="sutazai-elsewhere"),
            token(signer, exp=int(time.time()) - 1),
            token(signer, exp=None),
            token(signer, nbf=int(time.time()) + 600),
            token(public(signer).encode(), "HS256"),
            token(str(file).encode(), "HS256"),
            token(signer, "none"),
            token(signer).rpartition(".")[0] + ".",
            "not.a.token",
        ):
            assert balancer.request(Authorization=f"Bearer {bad}")[0] == 401
    finally:
        succeeded(edge.role("configure"))


def send(balancer: Balancer, path: str, *headers: tuple[str, str]) -> tuple[int, dict]:
    """Unlike `Balancer.request`, keeps underscores and duplicate headers."""
    connection = balancer.connect()
    try:
        connection.putrequest("GET", path)
        for header in headers:
            connection.putheader(*header)
        connection.endheaders()
        response = connection.getresponse()
        return response.status, json.loads(response.read())
    finally:
        connection.close()


def test_only_the_prefix_with_its_own_authentication_needs_no_key_and_no_application_gets_a_signature(edge):
    balancer, key = edge.balancers["lb-2"], ("Authorization", "Bearer secret")
    applications = [{"name": "shop", "routes": {"api": {"authentication": "own"}}}]
    table = {"consumers": [{"name": "billing", "keys": ["secret"]}]}
    succeeded(edge.role("configure", gateways={"gateway_routes": table}, applications=applications))
    balancer.reload()
    try:
        own = ("Authorization", "Bearer own"), ("X-API-Key", "mine"), ("X-Sutazai-Identity", "forged")
        status, seen = send(balancer, "/apps/shop/api?a=1", *own)
        assert (status, seen["path"]) == (200, "/apps/shop/api/?a=1")
        assert (seen["authorization"], seen["x-api-key"]) == ("Bearer own", "mine")
        assert seen["x-key-digest"] is seen["x-sutazai-identity"] is None
        for path in ("/apps/shop/api-admin/", "/apps/shop/", "/apps/shop/API/", "/v1/apps/shop/api/"):
            assert send(balancer, path, *own)[0] == 401, path
        assert send(balancer, "/apps/shop/api/../admin/")[0] == 400
        for path in ("/apps/shop/admin/", "//%61pps//shop/admin/"):
            status, seen = send(balancer, path, key)
            assert (status, seen["authorization"], seen["x-sutazai-identity"]) == (200, None, None), path
        assert send(balancer, "/v1/tasks", key)[1]["x-sutazai-identity"]
    finally:
        succeeded(edge.role("configure"))
        balancer.reload()


AMBIGUOUS = "%2Fb %2fb %5Cb \\b %252Fb %25252fb %252e /../b /./b /.. /%2e%2E/b /.%2e /..;/b %0A %00 %7F %%32%46 %z %"


@pytest.mark.parametrize("end", AMBIGUOUS.split())
def test_an_ambiguous_path_is_rejected(edge, end):
    status, problem = send(edge.balancers["lb-1"], f"/a{end}")
    assert (status, problem["error"]["code"]) == (400, "invalid_path")


@pytest.mark.parametrize("path", ["/a%20b/%C3%A4", "/.well-known/a..b%2Etxt", "/100%25", "/a;v=1", "/a?b=%2F..//%0A"])
def test_an_ordinary_path_is_forwarded_unchanged(edge, path):
    assert send(edge.balancers["lb-1"], path)[1]["path"] == path


@pytest.mark.parametrize(
    ("given", "forwarded"), [("X-Consumer-Custom-ID", None), ("X-Sutazai-Identity, Upgrade", "upgrade")]
)
def test_a_client_cannot_name_headers_in_connection(edge, given, forwarded):
    seen = send(edge.balancers["lb-1"], "/x", ("Connection", given), ("Upgrade", "example"))[1]
    assert (seen["connection"] or "").lower() == (forwarded or "")


class TestWithConsumers:
    KEY = ("X-API-Key", "of-billing")
    ORIGIN = "https://chat.example.com"
    ISSUER = ec.generate_private_key(ec.SECP256R1())

    @pytest.fixture(scope="class")
    @classmethod
    def balancer(cls, edge):
        issuer = {"name": "https://login.example.com", "audience": "sutazai", "public_keys": [public(cls.ISSUER)]}
        consumers = [
            {"name": "billing", "keys": ["of-billing"], "tenants": [42, "100-199"]},
            {"name": "shop", "keys": ["of-shop"], "issuer": issuer},
            {"name": "m" * 63, "keys": ["of-many"], "tenants": [*range(1000, 1399), 10000]},  # 2000 characters
            {"name": "empty", "keys": ["of-empty"], "tenants": []},
            {"name": "disabled", "keys": [], "requests_per_minute": 1},
        ]
        gateways = {"gateway_routes": {"consumers": consumers}}
        output = succeeded(edge.role("configure", gateways=gateways, diff=True, haproxy_cors_origins=[cls.ORIGIN]))
        edge.balancers["lb-2"].reload()
        yield edge.balancers["lb-2"]
        output += succeeded(edge.role("configure", diff=True))
        edge.balancers["lb-2"].reload()
        key = base64.b64encode((edge.directory / "state/identity.keys").read_bytes().strip()).decode()
        assert key not in output and hashlib.sha256(b"of-shop").hexdigest() not in output

    @pytest.mark.parametrize(
        ("method", "path", "origin", "has_key", "status", "allowed"),
        [
            ("OPTIONS", "/v1/responses", ORIGIN, False, 204, True),
            ("OPTIONS", "/v1/responses", f"{ORIGIN}.example.org", False, 401, False),
            ("OPTIONS", "/other", ORIGIN, False, 401, False),
            ("GET", "/v1/models", ORIGIN, False, 401, True),
            ("GET", "/v1/models", ORIGIN, True, 200, True),
            ("GET", "/v1/models", "null", True, 200, False),
        ],
    )
    def test_only_a_listed_origin_can_use_the_api(self, balancer, method, path, origin, has_key, status, allowed):
        connection = balancer.connect()
        connection.request(method, path, headers={"Origin": origin, **dict([self.KEY] if has_key else [])})
        response = connection.getresponse()
        connection.close()
        assert (response.status, response.getheader("Access-Control-Allow-Origin")) == (
            status,
            origin if allowed else None,
        )

    def identity(self, balancer: Balancer, seen: dict) -> list[str]:
        key = (balancer.directory.parent / "state/identity.keys").read_text().strip()
        text, _, signature = seen["x-sutazai-identity"].rpartition(" ")
        assert signature == hmac.digest(key.encode(), text.encode(), "sha256").hex()
        return text.split(" ")

    def audit_line(self, balancer: Balancer, action: str) -> dict:
        def found() -> list[dict]:
            lines = (balancer.directory / "log").read_text().split("\n")[:-1]
            return [each for line in lines if line.startswith("{") and (each := json.loads(line))["action"] == action]

        balancer.until(found)
        (line,) = found()
        return line

    def test_the_identity_is_signed_and_replaces_the_clients(self, balancer):
        names = ("X-Sutazai-Identity", "x-sutazai-identity", "X_Sutazai_Identity", "X_Consumer_Custom_ID")
        seen = send(balancer, "//a//b?c=1", self.KEY, *((name, "forged") for name in names))[1]
        version, seconds, *fields = self.identity(balancer, seen)
        assert (version, seconds.isdigit(), seen["path"]) == ("v1", True, "/a/b?c=1")
        assert fields == [seen["x-edge-request-id"], "GET", "/a/b", "billing", "42,100-199", "-"]
        assert "forged" not in json.dumps(seen)

    def test_only_a_missing_list_of_tenants_means_all(self, balancer):
        for key, tenants in (("of-shop", "*"), ("of-empty", "none")):
            assert self.identity(balancer, send(balancer, "/x", ("X-API-Key", key))[1])[6] == tenants

    @pytest.mark.parametrize(
        ("claims", "recorded"),
        [
            *(({"sub": text}, text) for text in ('a b;"}\n%[src]', "s" * 255, "12345678901", "corp\\user")),
            *(({"sub": other}, "-") for other in ("s" * 256, "jos\u00e9", '\u674e"x', 12345678901, True)),
            ({"act": {"sub": "admin"}, "sub": "ann", "name": "Jos\u00e9"}, "ann"),
            ({"act": {"sub": "admin"}, "sub": "\u674e"}, "-"),
            ({"act": {"sub": "admin"}}, "-"),
        ],
    )
    def test_a_tokens_subject_is_recorded_exactly_or_not_at_all(self, balancer, claims, recorded):
        path, bearer = f"/{uuid.uuid4()}", token(self.ISSUER, "ES256", **claims)
        seen = send(balancer, f"{path}?secret=1", ("Authorization", f"Bearer {bearer}"))[1]
        encoded = self.identity(balancer, seen)[7]
        assert (encoded if encoded == "-" else base64.urlsafe_b64decode(f"{encoded}==").decode()) == recorded
        line = self.audit_line(balancer, f"GET {path}")
        assert (line["consumer"], line["subject"], line["status"]) == ("shop", recorded, 200)
        assert line["trace_id"] == seen["traceparent"].split("-")[1]

    def test_the_subject_of_an_invalid_token_is_ignored(self, balancer):
        bearer = token(self.ISSUER, "ES256", sub="root", aud="other")
        seen = send(balancer, "/x", self.KEY, ("Authorization", f"Bearer {bearer}"))[1]
        assert self.identity(balancer, seen)[5:] == ["billing", "42,100-199", "-"]

    def test_a_missing_key_gets_a_json_error(self, balancer):
        status, headers, problem = balancer.request()
        assert (status, headers["www-authenticate"]) == (401, "Bearer")
        assert (headers["content-type"], problem["status"]) == ("application/problem+json", 401)

    @pytest.mark.parametrize(
        ("path", "key", "consumer", "status"),
        [
            ('/wrong"key', "wrong", "-", 401),
            ("/semi;colon", "of-billing", "billing", 400),
            ("/" + "l" * 2048, "of-billing", "billing", 414),
        ],
        ids=["key", "semicolon", "length"],
    )
    def test_a_rejected_request_is_audited(self, balancer, path, key, consumer, status):
        assert send(balancer, path, ("X-API-Key", key))[0] == status
        line = self.audit_line(balancer, f"GET {path}"[:256])
        assert (line["consumer"], line["status"]) == (consumer, status)

    def test_the_largest_request_has_space_for_its_identity(self, balancer):
        assert send(balancer, "/" + "p" * 2047, ("X-API-Key", "of-many"), ("Cookie", "c" * 12900))[0] == 200

    def test_the_status_port_has_the_fingerprint_of_the_key(self, balancer):
        key = (balancer.directory.parent / "state/identity.keys").read_text().strip()
        assert balancer.status("/identity") == hmac.digest(key.encode(), b"fingerprint", "sha256").hex()

    def test_another_controller_does_not_replace_the_key(self, edge, balancer, tmp_path):
        before = (balancer.directory / "haproxy.cfg").read_text()
        table = {"gateway_routes": {"consumers": [{"name": "shop", "keys": ["of-shop"]}]}}
        (tmp_path / "identity.keys").write_text("k" * 32)
        done = edge.role("configure", gateways=table, platform_state_directory=str(tmp_path))
        assert done.returncode != 0 and "sign with a key that is not in" in done.stdout
        assert (balancer.directory / "haproxy.cfg").read_text() == before
