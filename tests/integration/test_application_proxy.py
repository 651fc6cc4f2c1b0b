"""The configuration of the role application_proxy in a real HAProxy, with real Redis servers and ordinary clients."""

from __future__ import annotations

import hmac
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import urllib.error
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pika
import pytest
import redis

from tests.integration.ports import free_ports
from tests.integration.redis_servers import BINARY, PASSWORD, USERS, certificates
from tests.integration.waiting import eventually
from tests.odd_passwords import ODD
from tests.unit.roles.rendering import Role

HAPROXY = shutil.which("haproxy", path=os.environ.get("PATH", "") + ":/usr/sbin")
pytestmark = pytest.mark.skipif(not HAPROXY or not BINARY, reason="needs Debian's haproxy and redis-server")
REPLICA, MASTER, SHOP, BLOG, WIKI = "127.0.9.1", "127.0.9.2", "127.0.9.11", "127.0.9.12", "127.0.9.14"
SIGNING_KEY = "signing-key-" * 4


class Echo(BaseHTTPRequestHandler):
    """Stands in for Ollama's guard, Fabio and Qdrant."""

    def do_GET(self) -> None:
        self.server.handshakes.add((self.path, self.connection.version(), self.connection.session_reused))
        body = json.dumps({"path": self.path, "key": self.headers["api-key"]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        model = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["model"]
        if self.path.startswith("/v1/ollama/"):
            self.server.requests.append(
                {"path": self.path, **{name.lower(): text for name, text in self.headers.items()}}
            )
            if len(self.server.requests) > 2:
                self.do_GET()
                return
            self.send_response((504, 502)[len(self.server.requests) - 1])
        else:
            self.send_response(200 if (self.path, model) == ("/api/show", "installed") else 404)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def finish(self) -> None:
        super().finish()
        self.connection.setblocking(False)
        with suppress(OSError):
            self.connection.unwrap()  # OpenSSL discards a session that closes without this

    def log_message(self, *_arguments: object) -> None:
        pass


class Proxy:
    def __init__(self, directory: Path) -> None:
        certificates(directory, ",DNS:replica,DNS:master,DNS:store")
        self.directory, self.processes = directory, []
        addresses = ("127.0.0.1", REPLICA, MASTER, SHOP, BLOG, WIKI)
        names = ("status", "redis", "rabbitmq", "ollama", "qdrant", "grpc", "neo4j", "redis_server", "broker", "echo")
        self.ports = dict(zip(names, free_ports(len(names), addresses=addresses), strict=True))
        self.tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=directory / "ca.crt")
        self.tls.load_cert_chain(directory / "host.crt", directory / "host.key")
        self.tls.verify_mode = ssl.CERT_REQUIRED

    def start_redis(self, address: str, *more: str) -> None:
        users = USERS.replace("user default off resetpass", "user default on >old")
        (self.directory / "users.acl").write_text(users)
        options = f"""--bind {address} --port 0 --tls-port {self.ports["redis_server"]} --tls-cert-file host.crt
            --tls-key-file host.key --tls-ca-cert-file ca.crt --tls-replication yes --aclfile users.acl
            --masteruser replication --masterauth {PASSWORD} --min-replicas-to-write 1 --repl-diskless-sync-delay 0
            --replica-announce-ip {address} --dbfilename {address}.rdb --unixsocket {address}.sock --logfile {address}.log"""
        self.processes.append(subprocess.Popen([BINARY, *options.split(), *more], cwd=self.directory))

    def admin(self, address: str) -> redis.Redis:
        return redis.Redis(unix_socket_path=f"{self.directory}/{address}.sock", username="admin", password=PASSWORD)

    def role(self) -> Role:
        def broker(name: str, password: str) -> dict:
            login = {"client_user": "guest", "client_password": password, "client_vhost": "/"}
            return {"port": self.ports["rabbitmq"], "user": name, "vhost": name, "password": f"{name}-secret", **login}

        shop = {
            "redis": {"port": self.ports["redis"], "server_port": self.ports["redis_server"], "password": PASSWORD},
            "rabbitmq": broker("app-shop", "guest"),
            "ollama": {"port": self.ports["ollama"]},
            "qdrant": {"port": self.ports["qdrant"], "grpc_port": self.ports["grpc"]},
            "neo4j": {"port": self.ports["neo4j"], "client_user": "neo4j", "client_password": ODD},
        }
        store = [{"name": "store", "address": "127.0.0.1"}]
        variables = {
            "__application_proxy_plan": [
                {"name": "shop", "slot": 3, "network": {"gateway": SHOP}, "stores": shop},
                {
                    "name": "wiki",
                    "state": "present",
                    "slot": 7,
                    "network": {"gateway": WIKI},
                    "stores": {"ollama": shop["ollama"]},
                },
                {"name": "blog", "network": {"gateway": BLOG}, "stores": {"rabbitmq": broker("app-blog", ODD)}},
                {
                    "name": "gone",
                    "state": "absent",
                    "delete_data": False,
                    "network": {"gateway": "127.0.9.13"},
                    "stores": {},
                },
            ],
            "__application_proxy_script_file": f"{self.directory}/applications.lua",
        }
        return Role(
            "application_proxy",
            variables,
            application_proxy_servers={
                "redis": [{"name": "replica", "address": REPLICA}, {"name": "master", "address": MASTER}],
                "neo4j": [{"name": "not-in-the-certificate", "address": "127.0.0.1"}],
                **dict.fromkeys(("rabbitmq", "ollama", "qdrant", "fabio"), store),
            },
            application_proxy_rabbitmq_port=self.ports["broker"],
            application_proxy_ollama_direct=True,
            application_proxy_fabio_tls=True,
            platform_identity_keys=[SIGNING_KEY],
            application_proxy_qdrant_password=ODD,
            application_proxy_neo4j_password=ODD,
            application_proxy_status_port=self.ports["status"],
            application_proxy_connections_maximum=100,
            application_proxy_tls_ca_file=f"{self.directory}/ca.crt",
            application_proxy_tls_cert_file=f"{self.directory}/host.crt",
            **{
                f"application_proxy_{name}_port": self.ports["echo"]
                for name in ("ollama", "qdrant", "qdrant_grpc", "neo4j", "neo4j_https", "fabio")
            },
        )

    def configure(self, **changed: object) -> str:
        role = self.role()
        role.variables.update(changed)
        (self.directory / "applications.lua").write_text(role.value("__application_proxy_script"))
        (self.directory / "proxy.cfg").write_text(role.value("__application_proxy_settings"))
        return role.value("__application_proxy_digest")

    def get(self, name: str, path: str = "/", address: str = SHOP, body: bytes | None = None) -> dict:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{address}:{self.ports[name]}{path}", body, timeout=30) as response:
            return json.load(response)

    def status(self) -> dict:
        try:
            return self.get("status", address="127.0.0.1")
        except OSError:
            return {"configuration": "", "unavailable": ["redis-shop", "ollama", "qdrant"]}

    def redis(self, **options: object) -> redis.Redis:
        return redis.Redis(SHOP, self.ports["redis"], socket_timeout=40, retry=None, **options)


class Broker:
    """Plays the server's part of the AMQP handshake, and records the client's frames."""

    def __init__(self, proxy: Proxy) -> None:
        self.listener, self.tls = socket.create_server(("127.0.0.1", proxy.ports["broker"])), proxy.tls
        self.received: list = []
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while self.listener.fileno() >= 0:
            try:
                with self.tls.wrap_socket(self.listener.accept()[0], server_side=True) as connection:
                    self.converse(connection)
            except OSError:
                continue  # health checks reset their connections

    def converse(self, connection: ssl.SSLSocket) -> None:
        methods = pika.spec.Connection
        replies = {
            methods.StartOk: methods.Tune(frame_max=131072),
            methods.Open: methods.OpenOk(),
            methods.Close: methods.CloseOk(),
        }
        stream = connection.makefile("rb")
        if stream.read(8):
            connection.sendall(pika.frame.Method(0, methods.Start(server_properties={})).marshal())
        while header := stream.read(7):
            method = pika.frame.decode_frame(header + stream.read(int.from_bytes(header[3:]) + 1))[1].method
            self.received.append(method)
            if type(method) in replies:
                connection.sendall(pika.frame.Method(0, replies[type(method)]).marshal())


@pytest.fixture(scope="module")
def proxy(tmp_path_factory) -> Iterator[Proxy]:
    proxy = Proxy(tmp_path_factory.mktemp("proxy"))
    echo = ThreadingHTTPServer(("127.0.0.1", proxy.ports["echo"]), Echo)
    echo.socket = proxy.tls.wrap_socket(echo.socket, server_side=True)
    echo.handle_error = lambda *_: None  # health checks reset their connections
    proxy.handshakes = echo.handshakes = set()
    proxy.requests = echo.requests = []
    threading.Thread(target=echo.serve_forever, daemon=True).start()
    proxy.broker = Broker(proxy)
    try:
        proxy.start_redis(MASTER)
        proxy.start_redis(REPLICA, "--replicaof", MASTER, str(proxy.ports["redis_server"]))
        proxy.configure()
        proxy.processes.append(subprocess.Popen([HAPROXY, "-W", "-f", proxy.directory / "proxy.cfg"]))
        eventually(lambda: not {"redis-shop", "ollama", "qdrant"} & set(proxy.status()["unavailable"]), 30)
        yield proxy
    finally:
        for process in proxy.processes:
            process.terminate()
            process.wait()
        echo.shutdown()
        echo.server_close()
        proxy.broker.listener.close()


@pytest.mark.parametrize("protocol", [2, 3])
@pytest.mark.parametrize("password", [None, "old"])
def test_a_redis_client_writes_to_the_master_with_or_without_its_old_password(proxy, protocol, password):
    with proxy.redis(db=1, protocol=protocol, password=password) as client:
        assert client.set("key", "x" * 100_000) and client.get("key") == b"x" * 100_000


def test_a_first_request_can_be_larger_than_the_proxys_buffer(proxy):
    with socket.create_connection((SHOP, proxy.ports["redis"]), 40) as client:
        client.sendall(b"*3\r\n$6\r\nAPPEND\r\n$5\r\nlarge\r\n$100000\r\n" + b"x" * 100_000 + b"\r\n")
        assert client.recv(100) == b":100000\r\n"


def test_a_new_connection_waits_for_a_master_with_enough_replicas(proxy):
    proxy.admin(MASTER).config_set("min-replicas-to-write", 0)  # INFO then reports no good replicas
    eventually(lambda: "redis-shop" in proxy.status()["unavailable"])
    with socket.create_connection((SHOP, proxy.ports["redis"]), 40) as client:
        client.sendall(b"PING\r\n")
        proxy.admin(MASTER).config_set("min-replicas-to-write", 1)
        assert client.recv(100) == b"+PONG\r\n"


def test_a_reload_keeps_a_blocked_connection_and_sends_new_ones_to_the_master(proxy):
    with socket.create_connection((SHOP, proxy.ports["redis"]), 40) as blocked:
        blocked.sendall(b"BLPOP jobs 0\r\n")
        eventually(lambda: proxy.admin(MASTER).info()["blocked_clients"] == 1)
        digest = proxy.configure(application_proxy_connections_maximum=101)
        proxy.processes[-1].send_signal(signal.SIGUSR2)
        eventually(lambda: proxy.status()["configuration"] == digest)
        proxy.redis().rpush("jobs", "one")
        assert blocked.recv(100) == b"*2\r\n$4\r\njobs\r\n$3\r\none\r\n"


def test_reloads_under_load_fail_no_write_of_new_or_still_unused_connections(proxy):
    def write(client: socket.socket) -> bytes:
        with client:
            client.sendall(b"SET reloaded yes\r\n")
            return client.recv(100)

    def connect() -> socket.socket:
        return socket.create_connection((SHOP, proxy.ports["redis"]), 40)

    def reload_often() -> list[socket.socket]:
        unused = []
        for maximum in range(102, 106):
            eventually(lambda: "redis-shop" not in proxy.status()["unavailable"])
            unused.append(connect())
            digest = proxy.configure(application_proxy_connections_maximum=maximum)
            proxy.processes[-1].send_signal(signal.SIGUSR2)
            eventually(lambda digest=digest: proxy.status()["configuration"] == digest)
        return unused

    def write_often() -> set[bytes]:
        return {write(connect()) for _not_done in iter(reloads.done, True)}

    with ThreadPoolExecutor(6) as pool:
        reloads = pool.submit(reload_often)
        writers = [pool.submit(write_often) for _number in range(5)]
    assert {reply for writer in writers for reply in writer.result()} == {b"+OK\r\n"}
    assert {write(client) for client in reloads.result()} == {b"+OK\r\n"}


def test_idle_subscribed_and_blocked_redis_clients_follow_a_failover(proxy):
    def is_written_to_the_new_master() -> bool:
        try:
            with proxy.redis() as client:
                client.set("after", "failover")
        except redis.RedisError:
            return False
        return proxy.admin(REPLICA).info()["role"] == "master"

    with ExitStack() as stack:
        clients = [stack.enter_context(socket.create_connection((SHOP, proxy.ports["redis"]), 40)) for _name in "abc"]
        for client, request in zip(clients, (b"PING", b"SUBSCRIBE news", b"PING\r\nBLPOP nothing 0"), strict=True):
            client.sendall(request + b"\r\n")
            assert client.recv(100)
        proxy.admin(MASTER).execute_command("FAILOVER")  # unlike Sentinel, this leaves the clients connected
        for client in clients:
            with suppress(ConnectionResetError):
                while client.recv(1000):  # times out unless the proxy closes the connection
                    pass
    eventually(is_written_to_the_new_master)
    assert proxy.admin(REPLICA).get("after") == b"failover"


@pytest.mark.parametrize(
    ("address", "password", "vhost", "login", "opened"),
    [
        (SHOP, "guest", "/", b"\0app-shop\0app-shop-secret", "app-shop"),
        (BLOG, ODD, "/", b"\0app-blog\0app-blog-secret", "app-blog"),
        (BLOG, "guest", "/", b"\0app-blog\0wrong", "app-blog"),
        (SHOP, "guest", "other", b"\0app-shop\0app-shop-secret", "other"),
    ],
    ids=["shop", "blog", "wrong password", "other virtual host"],
)
def test_the_amqp_handshake_gets_the_applications_login(proxy, address, password, vhost, login, opened):
    proxy.broker.received.clear()
    credentials = pika.PlainCredentials("guest", password)
    pika.BlockingConnection(pika.ConnectionParameters(address, proxy.ports["rabbitmq"], vhost, credentials)).close()
    start, _tune, opening, _close = proxy.broker.received
    assert (os.fsencode(start.response), opening.virtual_host) == (login, opened)


def test_ollama_serves_installed_models(proxy):
    assert proxy.get("ollama", "/api/tags") == {"path": "/api/tags", "key": None}
    assert proxy.get("ollama", "/api/pull", body=b'{"model": "installed"}') == {"status": "success"}


@pytest.mark.parametrize(("path", "status"), [("/api/pull", "404"), ("/api/create", "403")])
def test_ollama_adds_no_model(proxy, path, status):
    with pytest.raises(urllib.error.HTTPError, match=status) as rejected:
        proxy.get("ollama", path, body=b'{"model": "other"}')
    assert "ollama_models" in json.load(rejected.value)["error"]


def test_health_checks_resume_their_sessions_and_requests_use_the_newest_tls(proxy):
    proxy.get("ollama", "/api/tags")
    assert {version for path, version, _resumed in proxy.handshakes.copy() if path == "/api/tags"} == {"TLSv1.3"}
    eventually(lambda: ("/api/version", "TLSv1.2", True) in proxy.handshakes, 60)


def test_qdrant_gets_the_api_key(proxy):
    assert proxy.get("qdrant", "/collections")["key"].encode("latin-1").decode() == ODD


def test_a_server_with_another_hosts_certificate_is_unavailable(proxy):
    assert "neo4j" in proxy.status()["unavailable"]


@pytest.mark.parametrize(("https_port", "is_available"), [("echo", True), ("redis_server", False)])
def test_neo4j_is_available_only_if_it_responds_behind_its_tls_proxy(proxy, https_port, is_available):
    servers = proxy.role().variables["application_proxy_servers"]
    digest = proxy.configure(
        application_proxy_servers={**servers, "neo4j": servers["ollama"]},
        application_proxy_neo4j_https_port=proxy.ports[https_port],
    )
    proxy.processes[-1].send_signal(signal.SIGUSR2)
    eventually(lambda: (now := proxy.status())["configuration"] == digest and "qdrant" not in now["unavailable"])
    eventually(lambda: ("neo4j" not in proxy.status()["unavailable"]) == is_available)
    if is_available:
        with socket.create_connection((SHOP, proxy.ports["neo4j"]), 40) as client:
            client.sendall(b"GET / HTTP/1.0\r\n\r\n")
            assert client.recv(12) == b"HTTP/1.0 200"


def test_another_neo4j_password_is_reported(proxy):
    role = proxy.role()
    role.variables["application_proxy_neo4j_password"] = "another"
    (problem,) = role.value("__application_proxy_problems")
    assert "NEO4J_AUTH of the application shop" in problem and ODD not in problem


def test_queues_keep_redelivered_messages(proxy):
    role = proxy.role()
    role.variables["application_proxy_rabbitmq_observers"] = []
    policies = role.value("__application_proxy_rabbitmq_objects")["policies"]
    limits = {policy["vhost"]: policy["definition"]["delivery-limit"] for policy in policies}
    assert limits == {"app-shop": 2_000_000_000, "app-blog": 2_000_000_000}


def test_a_store_without_hosts_is_reported(proxy):
    role = proxy.role()
    assert role.value("__application_proxy_problems") == []
    role.variables["application_proxy_servers"]["redis"] = []
    (problem,) = role.value("__application_proxy_problems")
    assert "the group application_redis has no hosts" in problem


@pytest.mark.parametrize(("delete_data", "deleted"), [(False, []), (True, [{"name": "app-shop", "state": "absent"}])])
def test_only_delete_data_deletes_a_virtual_host(delete_data, deleted):
    plan = [{"name": "shop", "state": "absent", "delete_data": delete_data, "stores": {}}]
    role = Role("application_proxy", {"__application_proxy_plan": plan})
    assert role.value("__application_proxy_rabbitmq_objects") == {"vhosts": deleted, "users": deleted, "policies": []}


def test_an_application_calls_the_agents_under_its_own_name_and_is_retried_as_one_request(proxy):
    digest = proxy.configure(application_proxy_ollama_direct=False)
    proxy.processes[-1].send_signal(signal.SIGUSR2)
    eventually(lambda: (now := proxy.status())["configuration"] == digest and "agents" not in now["unavailable"])
    forged = dict.fromkeys(("X-Consumer-Custom-ID", "X-Sutazai-Identity", "X-Sutazai-Route", "X-Tenant-Id"), "forged")
    request = urllib.request.Request(f"http://{WIKI}:{proxy.ports['ollama']}/api/chat", b'{"model": "m"}', forged)
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    eventually(lambda: proxy.get("ollama", "/api/tags", WIKI)["path"] == "/v1/ollama/api/tags")
    with opener.open(request, timeout=30) as response:
        assert json.load(response)["path"] == "/v1/ollama/api/chat"
    first, *retries = proxy.requests
    assert retries == [first] * 2 and "forged" not in first.values()
    text, signature = first["x-sutazai-identity"].rsplit(" ", 1)
    assert text.endswith(f" {first['x-edge-request-id']} POST /v1/ollama/api/chat app-wiki 2147480007 -")
    assert signature == hmac.digest(SIGNING_KEY.encode(), text.encode(), "sha256").hex()
    assert first["x-consumer-custom-id"] == "app-wiki;2147480007"
    assert proxy.get("ollama", "/api/version")["path"] == "/api/version"
    for path, status in (("/../tasks", "400"), ("/%2e%2e/tasks", "400"), ("/api/delete", "403")):
        with pytest.raises(urllib.error.HTTPError, match=status):
            proxy.get("ollama", path)
