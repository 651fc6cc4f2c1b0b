"""The path of a request on loopback: HAProxy, a gateway, Fabio and agents, configured by the roles' templates.

There is no broker, so two agents share the API. One runs tasks itself. The other serves the history from PostgreSQL,
which only an agent with queue execution does.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import ssl
import subprocess
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from tests.integration import postgresql_server
from tests.integration.envoy_gateway import Gateway
from tests.integration.kong_gateway import Kong
from tests.integration.ports import free_ports
from tests.integration.redis_servers import certificates
from tests.integration.test_fabio_role import FABIO, HAPROXY
from tests.integration.waiting import eventually
from tests.tools import runtime
from tests.tools.run import CHECKOUT
from tests.unit.roles.rendering import Role

HOST = "127.0.0.1"
HISTORY = "/v1/history"
SIGNING_KEY = "signing-key-" * 4

Headers = Sequence[tuple[str, str]]


class Listener:
    """A port on loopback. The connection to it stays open, because TLS handshakes would take most of the tests' time."""

    def __init__(self, port: int, stack: contextlib.ExitStack, tls: ssl.SSLContext | None = None) -> None:
        self.port = port
        if tls:
            self._connection = http.client.HTTPSConnection(HOST, port, timeout=60, context=tls)
        else:
            self._connection = http.client.HTTPConnection(HOST, port, timeout=60)
        stack.callback(self._connection.close)

    def send(self, method: str, target: str, headers: Headers = (), body: object = None) -> tuple[int, str]:
        """Sends the target and the headers exactly as given, including duplicates."""
        content = b"" if body is None else json.dumps(body).encode()
        try:
            return self._exchange(method, target, headers, content)
        except (ConnectionError, ssl.SSLEOFError):  # the server has closed the idle connection
            return self._exchange(method, target, headers, content)

    def _exchange(self, method: str, target: str, headers: Headers, content: bytes) -> tuple[int, str]:
        try:
            self._connection.putrequest(method, target, skip_host="Host" in dict(headers))
            for name, value in (*headers, ("Content-Length", str(len(content)))):
                self._connection.putheader(name, value)
            self._connection.endheaders(content)
            response = self._connection.getresponse()
            return response.status, response.read().decode()
        except Exception:
            self._connection.close()
            raise


@contextlib.contextmanager
def running(
    log: Path, command: Iterable[object], environment: Mapping[str, str] | None = None
) -> Iterator[subprocess.Popen]:
    with log.open("w") as sink:
        process = subprocess.Popen([str(part) for part in command], env=environment, stdout=sink, stderr=sink)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def wait_until_healthy(process: subprocess.Popen, listener: Listener, log: Path) -> None:
    eventually(lambda: process.poll() is not None or listener.send("GET", "/health")[0] == 200)
    assert process.poll() is None, log.read_text()


def secret_file(path: Path, text: str) -> str:
    path.touch(0o600)
    path.write_text(text)
    return str(path)


def runtime_environment(**more: str) -> dict[str, str]:
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("SUTAZAI_")}
    return {**inherited, "PYTHONPATH": str(runtime.RUNTIME / "src"), **more}


class GrpcClient:
    def __init__(self, port: int, stack: contextlib.ExitStack) -> None:
        command = [runtime.PYTHON, "-m", "tests.integration.access_grpc_client", f"{HOST}:{port}"]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        self._process = stack.enter_context(subprocess.Popen(command, cwd=CHECKOUT, env=runtime_environment(), **pipes))
        self.methods: list[str] = json.loads(self._process.stdout.readline())

    def call(self, path: str, request: dict, headers: Headers) -> tuple[str, str]:
        metadata = [(name.lower(), value) for name, value in headers]
        print(json.dumps([path, request, metadata]), file=self._process.stdin, flush=True)
        status, text = json.loads(self._process.stdout.readline())
        return status, text


class Backends:
    """Everything behind the gateways."""

    def __init__(self, directory: Path, stack: contextlib.ExitStack) -> None:
        self.directory, self._stack = directory, stack
        runtime.venv()
        self.tasks, self.history, self.fabio = (Listener(port, stack) for port in free_ports(3))
        grpc_port, unused_port = free_ports(2)
        processes = {"tasks": self._agent("tasks", "--execution=local", "--backend=echo", f"--grpc-port={grpc_port}")}
        self.database = postgresql_server.Server(postgresql_server.installed()[-1])
        stack.callback(self.database.stop)
        password = secret_file(directory / "password", "unused")
        settings = {
            "SUTAZAI_HISTORY_NODES": f"{HOST}:{self.database.port}",
            "SUTAZAI_HISTORY_DATABASE": "postgres",
            "SUTAZAI_HISTORY_USERNAME": "postgres",
            "SUTAZAI_HISTORY_TLS": "false",
        }
        for server in ("RABBITMQ", "REDIS"):
            settings[f"SUTAZAI_{server}_NODES"] = f"{HOST}:{unused_port}"
            settings[f"SUTAZAI_{server}_PASSWORD_FILE"] = password
            settings[f"SUTAZAI_{server}_TLS"] = "false"
        processes["history"] = self._agent("history", "--execution=queue", "--grpc-port=0", **settings)
        processes["fabio"] = self._fabio()
        self.grpc = GrpcClient(grpc_port, stack)
        for name, process in processes.items():
            wait_until_healthy(process, getattr(self, name), directory / f"{name}.log")

    def agent_for(self, path: str) -> Listener:
        return self.history if path.startswith(HISTORY) else self.tasks

    def _agent(self, name: str, *options: str, **settings: str) -> subprocess.Popen:
        environment = runtime_environment(
            SUTAZAI_AGENT_HOST=HOST,
            SUTAZAI_IDENTITY_MODE="signed",
            SUTAZAI_IDENTITY_PATH_PREFIXES="/api",
            SUTAZAI_IDENTITY_KEYS_FILE=secret_file(self.directory / f"{name}.keys", SIGNING_KEY),
            **settings,
        )
        command = [runtime.PYTHON, "-m", "sutazai_runtime.agent", f"--port={getattr(self, name).port}", *options]
        return self._stack.enter_context(running(self.directory / f"{name}.log", command, environment))

    def _fabio(self) -> subprocess.Popen:
        """Static routes replace Consul."""
        role = Role(
            "fabio",
            {"inventory_hostname": "fabio-1", "platform_address": HOST},
            fabio_port=self.fabio.port,
            fabio_ui_port=free_ports(1)[0],
            fabio_tls_enabled=False,
        )
        properties = self.directory / "fabio.properties"
        properties.write_text(role.expression("{{ lookup('ansible.builtin.template', 'fabio.properties.j2') }}"))
        routes = "\n".join(
            f"route add agent {path} http://{HOST}:{self.agent_for(path).port}" for path in ("/", HISTORY)
        )
        command = [FABIO, "-cfg", properties, "-registry.backend", "static", "-registry.static.routes", routes]
        return self._stack.enter_context(running(self.directory / "fabio.log", command))


class Edge:
    """HAProxy and one gateway. `table` is the variable gateway_routes. `applications` are routed to the `fabio` hosts."""

    def __init__(
        self,
        directory: Path,
        stack: contextlib.ExitStack,
        engine: str,
        table: dict,
        applications: Sequence[dict] = (),
        fabio: Sequence[dict] = (),
        **haproxy_variables: object,
    ) -> None:
        self.directory, self._stack = directory, stack
        self._applications, self._fabio = list(applications), list(fabio)
        self._variables = haproxy_variables
        certificates(directory, ",DNS:gateway-1")
        tls = ssl.create_default_context(cafile=directory / "ca.crt")
        port, status_port = {"envoy": self._envoy, "kong": self._kong}[engine](table)
        self.gateway = Listener(port, stack, tls)
        self.balancer = Listener(self._haproxy(table, port, status_port), stack, tls)

    def _envoy(self, table: dict) -> tuple[int, int]:
        files = {"tls_cert_file": str(self.directory / "host.crt"), "tls_key_file": str(self.directory / "host.key")}
        envoy = Gateway(self.directory, trusted_hops=1, **files)
        envoy.applications, envoy.fabio = self._applications, self._fabio
        for name, text in envoy.files(table).items():
            (envoy.watched / name).write_text(text)
        self._stack.callback(envoy.stop)
        envoy.start()
        return envoy.settings.port, envoy.settings.status_port

    def _kong(self, table: dict) -> tuple[int, int]:
        kong = Kong(self.directory, table, True, self._applications, self._fabio)
        self._stack.callback(kong.stop)
        kong.start()
        return kong.port, kong.status_port

    def _haproxy(self, table: dict, gateway_port: int, gateway_status_port: int) -> int:
        port, status_port, peers_port = free_ports(3)
        configuration, log = self.directory / "haproxy.cfg", self.directory / "haproxy.log"
        fabio = {f"fabio-{number}": host for number, host in enumerate(self._fabio)}
        inventory = {
            "inventory_hostname": "lb-1",
            "groups": {"load_balancers": ["lb-1"], "gateways": ["gateway-1"], "fabio": list(fabio)},
            "hostvars": {"gateway-1": {"platform_address": HOST}, **fabio},
            "platform_address": HOST,
            "applications": self._applications,
            "platform_identity_keys": [SIGNING_KEY],
            "platform_tls_ca_file": str(self.directory / "ca.crt"),
            "platform_tls_cert_file": str(self.directory / "host.crt"),
        }
        variables = dict(
            inventory,
            haproxy_routes=table,
            haproxy_address=HOST,
            haproxy_port=port,
            haproxy_redirect_port=0,
            haproxy_status_port=status_port,
            haproxy_peers_port=peers_port,
            haproxy_gateways_port=gateway_port,
            haproxy_gateways_status_port=gateway_status_port,
            haproxy_connections_maximum=500,
            haproxy_client_requests_per_second=100_000,
            haproxy_key_requests_per_second=100_000,
            __haproxy_configuration=str(configuration),
            __haproxy_socket=str(self.directory / "admin.sock"),
        )
        role = Role("haproxy", variables, **self._variables)
        for file in (*role.value("__haproxy_issuer_files"), role.value("__haproxy_certificate_list")):
            Path(file["path"]).write_text(file["content"])
        configuration.write_text(role.value("__haproxy_rendered"))
        process = self._stack.enter_context(running(log, [HAPROXY, "-f", configuration]))
        wait_until_healthy(process, Listener(status_port, self._stack), log)
        return port
