"""Requests to an application through the real HAProxy, each gateway, Fabio and relay, on loopback. Static routes replace Consul."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import socket
import ssl
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.applications.routes import service_labels

from tests.integration.access_chain import HOST, Edge, Listener, running, wait_until_healthy
from tests.integration.envoy_gateway import BINARY as ENVOY
from tests.integration.kong_gateway import ENGINES
from tests.integration.ports import free_ports
from tests.integration.test_fabio_role import FABIO, HAPROXY
from tests.integration.waiting import eventually
from tests.unit.roles.rendering import ROLES, Role

pytestmark = pytest.mark.skipif(not (ENVOY and FABIO and HAPROXY), reason="needs ENVOY_BIN, FABIO_BIN and haproxy")

KEY = "k" * 32
OTHER_KEY = "o" * 32
ROUTES = {
    "open": {"authentication": "own", "hosts": ["open.example"], "body_maximum_bytes": 12_000_000},
    "api": {"hosts": ["api.example"]},
    "ui": {"authentication": "login", "hosts": ["ui.example"], "body_maximum_bytes": 10},
    "kept": {"strip_prefix": False},
    "sticky": {"affinity": True, "hosts": ["sticky.example"]},
}
APPLICATIONS = [{"name": "shop", "routes": ROUTES}]
UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket"
#: The example of RFC 6455.
WEBSOCKET_KEY = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=="
WEBSOCKET_ACCEPT = "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo="
RECEIVED: list[str] = []
FIRST_PART_READ = threading.Event()


class Instance(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        RECEIVED.append(self.path)
        if self.path == "/crash":
            self.close_connection = True
            return
        headers = {name.lower(): value for name, value in self.headers.items()}
        port = self.connection.getsockname()[1]
        content = json.dumps({"path": self.path, "bytes": len(body), "port": port, **headers}).encode()
        self.send_response(int(headers.get("respond-status", 200)))
        for name in ("Location", "Set-Cookie"):
            for value in self.headers.get_all(f"Respond-{name}", []):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_PUT = do_PATCH = do_DELETE = do_OPTIONS = do_PROPFIND = do_REPORT = do_MKCOL = do_POST

    def do_GET(self) -> None:
        self.close_connection = True
        if self.headers["Upgrade"] == "websocket":
            time.sleep(1.2 if self.path == "/slow" else 0)  # longer than Fabio's own WebSocket handler waits
            self.wfile.write(f"HTTP/1.1 101 Switching Protocols\r\n{UPGRADE}\r\n{WEBSOCKET_ACCEPT}\r\n\r\n".encode())
            self.wfile.write(self.rfile.readline().upper())
            return
        self.wfile.write(f"HTTP/1.1 200 OK\r\nContent-Type: {self.headers['Respond-Type']}\r\n\r\nfirst\n".encode())
        self.wfile.write(b"second\n" if FIRST_PART_READ.wait(20) else b"the first part was buffered\n")

    def log_message(self, *arguments: Any) -> None:
        """Keeps the test's output short."""


@dataclass
class Client:
    port: int
    tls: ssl.SSLContext

    @contextlib.contextmanager
    def open(self, method: str, path: str, body: bytes = b"", **headers: str) -> Iterator[http.client.HTTPResponse]:
        named = {name.replace("_", "-"): value for name, value in headers.items()}
        with contextlib.closing(http.client.HTTPSConnection(HOST, self.port, context=self.tls, timeout=60)) as edge:
            edge.request(method, path, body or None, {"Host": "edge.example", "X-API-Key": KEY, **named})
            yield edge.getresponse()

    def post(self, path: str, body: bytes = b"", **headers: str) -> tuple[int, dict[str, Any]]:
        with self.open("POST", path, body, **headers) as response:
            content = response.read()
            return response.status, json.loads(content) if content.startswith(b"{") else {}


def instance(stack: contextlib.ExitStack) -> int:
    server = stack.enter_context(ThreadingHTTPServer((HOST, 0), Instance))
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    stack.callback(server.shutdown)
    return server.server_port


def silent_port(stack: contextlib.ExitStack) -> int:
    """Like a host without power: the kernel ignores connections to a listener whose queue is full."""
    listener = stack.enter_context(socket.create_server((HOST, 0), backlog=0))
    stack.enter_context(socket.create_connection(listener.getsockname()))
    return int(listener.getsockname()[1])


def route(service: str, port: int, registered_as: str = "") -> str:
    """What Fabio derives from the registration of a container."""
    labels = service_labels("shop", service, [80], None, None)
    prefix, options = labels.container["sutazai.tags"].removeprefix("urlprefix-").split()
    return f'route add {registered_as or labels.consul_service} {prefix} http://{HOST}:{port}/ opts "{options}"'


def start_fabio(directory: Path, stack: contextlib.ExitStack, applications: list[Any], instances: list[str]) -> int:
    directory.mkdir()
    port, ui_port, consul_port, relay_port = free_ports(4)
    role = Role(
        "fabio",
        {"inventory_hostname": "fabio-1", "platform_address": HOST},
        applications=applications,
        fabio_port=port,
        fabio_ui_port=ui_port,
        fabio_consul_port=consul_port,
        fabio_consul_servers=[],
        fabio_relay_port=relay_port,
        fabio_tls_enabled=False,
        __fabio_relay_script_file=str(ROLES / "fabio/files/applications.lua"),
    )
    routes = [role.value("__fabio_relay_routes"), role.value("__fabio_turn_settings")["route"], *instances]
    properties, relay = directory / "fabio.properties", directory / "relay.cfg"
    properties.write_text(role.expression("{{ lookup('ansible.builtin.template', 'fabio.properties.j2') }}"))
    relay.write_text(role.value("__fabio_consul_settings"))
    stack.enter_context(running(directory / "relay.log", [HAPROXY, "-f", relay]))
    command = [FABIO, "-cfg", properties, "-registry.backend", "static", "-registry.static.routes", "\n".join(routes)]
    fabio = stack.enter_context(running(directory / "fabio.log", command))
    wait_until_healthy(fabio, Listener(port, stack), directory / "fabio.log")
    version = Listener(relay_port, stack)
    eventually(lambda: version.send("GET", "/configuration") == (200, role.value("__fabio_relay_version")))
    return port


def start_chain(
    directory: Path,
    stack: contextlib.ExitStack,
    applications: list[Any],
    instances: list[str],
    engine="envoy",
    **haproxy: object,
) -> Client:
    """With two Fabio hosts, so that consecutive requests pass different relays."""
    ports = [start_fabio(directory / name, stack, applications, instances) for name in ("fabio-1", "fabio-2")]
    table = {
        "consumers": [{"name": "buyer", "keys": [KEY]}, {"name": "other", "keys": [OTHER_KEY], "routes": ["agents"]}],
        "upstreams": [{"name": "fabio", "hosts": [{"address": HOST, "port": ports[0]}]}],
        "services": [{"name": "agents", "upstreams": [{"name": "fabio"}]}],
        "routes": [{"name": "agents", "service": "agents", "path": "/api", "strip_path": True}],
    }
    fabio = [{"platform_address": HOST, "fabio_port": port, "fabio_tls_enabled": False} for port in ports]
    edge = Edge(directory, stack, engine, table, applications, fabio, **haproxy)
    return Client(edge.balancer.port, ssl.create_default_context(cafile=directory / "ca.crt"))


@pytest.fixture(scope="module", params=ENGINES)
def client(tmp_path_factory: pytest.TempPathFactory, request) -> Iterator[Client]:
    with contextlib.ExitStack() as stack:
        RECEIVED.clear()
        first, second, closed = instance(stack), instance(stack), free_ports(8)
        services = {
            "api": [first, second],
            **{name: [first] for name in ("open", "ui", "kept")},
            "sticky": [first, second, *closed[2:]],
            "degraded": [*closed[:2], silent_port(stack), first],
            "down": closed[:2],
            # The table is then larger than one buffer of HAProxy.
            **{f"agent-{number}": [first, second] for number in range(200)},
        }
        instances = [route(service, each) for service, ports in services.items() for each in ports]
        instances.append(route("taken", first, registered_as="app-blog-api"))
        made = start_chain(
            tmp_path_factory.mktemp("requests"), stack, APPLICATIONS, instances, request.param, haproxy_proxies=[HOST]
        )
        eventually(lambda: made.post("/apps/shop/api/")[0] == 200)
        yield made


def test_a_post_is_delivered_once_although_other_instances_accept_no_connection(client: Client) -> None:
    paths = [f"/order/{number}?a=%20" for number in range(20)]
    for path in paths:
        status, seen = client.post(f"/apps/shop/degraded{path}", b"x" * 2_000_000)
        assert (status, seen["bytes"], seen["x-forwarded-prefix"]) == (200, 2_000_000, "/apps/shop/degraded")
    assert [path for path in RECEIVED if path.startswith("/order/")] == paths


def test_each_of_many_services_gets_its_own_requests(client: Client) -> None:
    prefixes = [f"/apps/shop/agent-{number}" for number in range(0, 100, 3)]
    with ThreadPoolExecutor(4) as clients:
        assert [seen.get("x-forwarded-prefix") for _status, seen in clients.map(client.post, prefixes)] == prefixes


def test_a_delivered_post_is_never_sent_again(client: Client) -> None:
    assert client.post("/apps/shop/api/crash")[0] == 502
    assert client.post("/apps/shop/api/busy", Respond_Status="503")[0] == 503
    assert (RECEIVED.count("/crash"), RECEIVED.count("/busy")) == (1, 1)


@pytest.mark.parametrize("service", ["down", "unknown", "taken"])
def test_a_service_without_a_reachable_instance_of_its_own_gets_503(client: Client, service: str) -> None:
    assert client.post(f"/apps/shop/{service}/")[0] == 503


def test_the_service_sees_the_public_address_and_the_real_client(client: Client) -> None:
    forged = {"X_Real_IP": "192.0.2.1", "X_Forwarded_Prefix": "/x", "X_Forwarded_Port": "1", "X_Sutazai_Tried": "x"}
    forged |= {"X_Forwarded_Host": "forged.example", "X_Forwarded_Path": "/forged"}
    seen = client.post("/apps/shop/api", b"", **forged)[1]
    assert (seen["path"], seen["host"], seen["x-forwarded-prefix"]) == ("/", "edge.example", "/apps/shop/api")
    assert (seen["x-real-ip"], seen["x-forwarded-proto"]) == (HOST, "https")
    assert "forged" not in str(seen)
    assert not {"forwarded", "x-forwarded-port", "x-api-key", "x-key-digest", "x-sutazai-identity"} & set(seen)
    assert not {"x-sutazai-route", "x-sutazai-path"} & set(seen)


@pytest.mark.parametrize(
    ("name", "sent", "public"),
    [
        ("Location", "/login?next=/a,b", "/apps/shop/api/login?next=/a,b"),
        ("Location", "http://edge.example/docs/", "https://edge.example/apps/shop/api/docs/"),
        ("Location", "/apps/shop/web/", "/apps/shop/web/"),
        ("Location", "https://login.example/a", "https://login.example/a"),
        ("Location", "//login.example/a", "//login.example/a"),
        ("Location", "next", "next"),
        ("Set-Cookie", "id=1; Path=/; HttpOnly", "id=1; Path=/apps/shop; HttpOnly"),
        ("Set-Cookie", "id=1; path=/admin", "id=1; path=/apps/shop/api/admin"),
        ("Set-Cookie", "id=1; Path=/apps/shop/api", "id=1; Path=/apps/shop/api"),
        ("Set-Cookie", "__Host-id=1; Path=/; Secure", "__Host-id=1; Path=/; Secure"),
    ],
)
def test_redirects_and_cookies_get_the_prefix(client: Client, name: str, sent: str, public: str) -> None:
    with client.open("POST", "/apps/shop/api/", b"", **{f"Respond-{name}": sent}) as response:
        assert response.headers.get_all(name) == [public]


def test_large_headers_pass_in_both_directions(client: Client) -> None:
    cookie = f"id={'x' * 14_000}"
    with client.open("POST", "/", b"", Host="open.example", Respond_Set_Cookie=cookie) as response:
        assert (response.status, response.headers["Set-Cookie"]) == (200, cookie)


@pytest.mark.parametrize("method", ["PUT", "PATCH", "DELETE", "OPTIONS", "PROPFIND", "REPORT", "MKCOL"])
def test_every_method_reaches_the_service(client: Client, method: str) -> None:
    with client.open(method, "/apps/shop/api/", b"body") as response:
        assert (response.status, json.load(response).get("bytes")) == (200, 4)


@pytest.mark.parametrize("kind", ["text/event-stream", "application/x-ndjson"])
def test_a_response_is_streamed(client: Client, kind: str) -> None:
    FIRST_PART_READ.clear()
    with client.open("GET", "/apps/shop/api/", Respond_Type=kind) as response:
        assert response.readline() == b"first\n"
        FIRST_PART_READ.set()
        assert response.read() == b"second\n"


@pytest.mark.parametrize("path", ["api/", "open/slow"])
def test_a_websocket_carries_data_in_both_directions(client: Client, path: str) -> None:
    upgrade = f"{UPGRADE}\r\n{WEBSOCKET_KEY}"
    with client.tls.wrap_socket(socket.create_connection((HOST, client.port), 60), server_hostname=HOST) as edge:
        edge.sendall(f"GET /apps/shop/{path} HTTP/1.1\r\nHost: e\r\nX-API-Key: {KEY}\r\n{upgrade}\r\n\r\n".encode())
        with edge.makefile("rb") as stream:
            assert stream.readline().split()[1] == b"101"
            http.client.parse_headers(stream)
            edge.sendall(b"hello\n")
            assert stream.readline() == b"HELLO\n"


@pytest.mark.parametrize("path", ["../api/", "%2e%2E/api/", "..%2fapi/", "..;/api/", "%252e%252e/api/", "..\\api/"])
def test_a_path_cannot_leave_a_service_that_needs_no_key(client: Client, path: str) -> None:
    assert client.post("/apps/shop/open/", X_API_Key="wrong")[0] == 200
    assert client.post("/apps/shop/api/", X_API_Key="wrong")[0] == 401
    assert client.post(f"/apps/shop/open/{path}", X_API_Key="wrong")[0] == 400


@pytest.mark.parametrize("path", ["/files/report%231", "/f/a%2520b?c=%23", "/%25%32%65%25%32%65/api/admin", "/%41,%7e"])
def test_the_service_receives_the_clients_path(client: Client, path: str) -> None:
    seen = client.post(f"/apps/shop/open{path}", X_API_Key="wrong")[1]
    assert (seen["x-forwarded-prefix"], seen["path"]) == ("/apps/shop/open", path)


def test_another_route_with_strip_path_does_not_lead_to_an_application(client: Client) -> None:
    assert client.post("/api/apps/shop/api/stripped")[0] == 403
    assert "/stripped" not in RECEIVED


@pytest.mark.parametrize("host", ["open.example", "OPEN.example.:443"])
@pytest.mark.parametrize("path", ["/", "/api/v1/tasks", "/apps/shop/api/", "/q/%2F/a;b=1?c=/", "//a//b", "/a%23,b"])
def test_every_path_of_a_host_name_reaches_its_service_unchanged(client: Client, host: str, path: str) -> None:
    status, seen = client.post(path, Host=host, X_Forwarded_Prefix="/x", X_Sutazai_Choice="/apps/shop/api")
    assert (status, seen["x-sutazai-choice"].strip(), seen["host"]) == (200, "/apps/shop/open", host.lower())
    assert seen["path"] == path.replace("//a", "/a")  # Python's server merges leading slashes
    assert not {"x-forwarded-prefix", "x-sutazai-identity", "x-key-digest"} & set(seen)


@pytest.mark.parametrize("path", ["/../api/", "/%2e%2E/api/", "/..%2Fapi/", "/..;/api/", "/..%252fapi", "/..\\a", "*"])
def test_a_path_cannot_leave_a_host_name(client: Client, path: str) -> None:
    assert client.post(path, Host="open.example")[0] == 400


def test_a_host_name_needs_the_same_key_as_its_prefix(client: Client) -> None:
    statuses = [client.post("/apps/shop/open/", Host="api.example", X_API_Key=key)[0] for key in (KEY, OTHER_KEY, "")]
    assert statuses == [200, 403, 401]
    assert client.post("/apps/shop/api/", X_API_Key="", X_Forwarded_Host="open.example")[0] == 401


def test_a_host_name_keeps_the_paths_of_redirects_and_cookies(client: Client) -> None:
    sent = {"Respond_Location": "http://open.example/login", "Respond_Set_Cookie": "id=1; Path=/"}
    with client.open("POST", "/", b"", Host="open.example", **sent) as response:
        assert response.headers["Location"] == "https://open.example/login"
        assert response.headers.get_all("Set-Cookie") == ["id=1; Path=/"]


def login(key: str, host: str = "ui.example") -> dict[str, str]:
    return {"Host": host, "X_API_Key": "", "Authorization": f"Basic {base64.b64encode(f'me:{key}'.encode()).decode()}"}


def test_a_browser_logs_in_with_a_key_that_the_service_never_sees(client: Client) -> None:
    with client.open("GET", "/", Host="ui.example", X_API_Key="") as response:
        assert (response.status, response.headers["WWW-Authenticate"].split()[0]) == (401, "Basic")
    status, seen = client.post("/", b"", Origin="https://ui.example", **login(KEY))
    assert (status, seen["x-consumer-custom-id"].split(";")[0], seen.get("authorization")) == (200, "buyer", None)
    assert [client.post("/", b"", **login(key))[0] for key in ("", "wrong", OTHER_KEY)] == [401, 401, 403]
    assert client.post("/", Host="ui.example")[0] == 200
    for host in ("api.example", "edge.example"):
        assert client.post("/apps/shop/ui/", b"", **login(KEY, host))[0] == 401


@pytest.mark.parametrize(
    ("method", "headers", "status"),
    [
        ("POST", {"Origin": "https://open.example"}, 403),
        ("GET", {"Origin": "null"}, 403),
        ("GET", {"Sec-Fetch-Site": "same-site", "Sec-Fetch-Dest": "image"}, 403),
        ("POST", {"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "document"}, 403),
        ("GET", {"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "document"}, 200),
        ("POST", {"Sec-Fetch-Site": "same-origin", "Origin": "null"}, 200),
    ],
)
def test_other_sites_can_only_link_to_a_login(client: Client, method: str, headers: Any, status: int) -> None:
    FIRST_PART_READ.set()
    with client.open(method, "/", b"", **login(KEY), **headers) as response:
        assert response.status == status


@pytest.mark.parametrize("rest", ["", "/", "?a=1", "/lab?a=1", "/a%23"])
def test_a_service_can_keep_its_prefix(client: Client, rest: str) -> None:
    seen = client.post(f"/apps/shop/kept{rest}")[1]
    assert (seen["path"], seen.get("x-forwarded-prefix")) == (f"/apps/shop/kept{rest}", None)


@pytest.mark.parametrize(
    ("path", "accept", "expected"),
    [
        ("open?a=1", "text/html,*/*", (308, "/apps/shop/open/?a=1")),
        ("open", "*/*", (200, None)),
        ("open/a%23", "text/html", (200, None)),
        ("kept", "text/html", (200, None)),
    ],
)
def test_a_browser_is_redirected_to_the_final_slash(client: Client, path: str, accept: str, expected: Any) -> None:
    FIRST_PART_READ.set()
    with client.open("GET", f"/apps/shop/{path}", Accept=accept) as response:
        assert (response.status, response.headers["Location"]) == expected


def test_each_route_has_its_own_body_limit(client: Client) -> None:
    assert client.post("/", b"x" * 12_000_000, Host="open.example")[1]["bytes"] == 12_000_000
    for service, limit in {"open": 12_000_000, "ui": 10, "api": 10_485_760}.items():
        status, error = client.post(f"/apps/shop/{service}/", Content_Length=str(limit + 1))
        assert (status, error["detail"]) == (413, f"The request body exceeds the limit of {limit} bytes.")


def test_a_client_stays_with_one_reachable_instance_by_its_address_or_cookie(client: Client) -> None:
    def visit(number: int, cookie: str = "") -> tuple[int, str]:
        sent = {"Host": "sticky.example", "X_Forwarded_For": f"192.0.2.{number}", "Cookie": cookie}
        with client.open("POST", "/", b"", **sent) as response:
            return json.load(response)["port"], ",".join(response.headers.get_all("Set-Cookie", []))

    chosen = [visit(number) for number in range(24)]
    assert [visit(number, "sutazai-instance=gone") for number in reversed(range(24))] == chosen[::-1]
    assert len(set(chosen)) == 2
    for port, cookie in set(chosen):
        assert cookie.endswith("; Path=/; Secure; HttpOnly; SameSite=Lax")
        assert {visit(number, cookie.split(";")[0]) for number in range(8)} == {(port, "")}
    with client.open("POST", "/apps/shop/sticky/") as response:
        assert "; Path=/apps/shop/sticky;" in response.headers["Set-Cookie"]
