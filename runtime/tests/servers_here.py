"""Servers on loopback, started when a test asks for them and ended with the tests. What can't be started is skipped with its reason."""

from __future__ import annotations

import contextlib
import http.server
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import httpx
import pika
import pytest
import yaml

from sutazai_runtime.core.partitioning import backlog_name
from sutazai_runtime.core.settings import BrokerSettings, RedisSettings, read_secret
from tests.integration import rabbitmq_servers, redis_servers
from tests.integration.ports import free_ports
from tests.odd_passwords import ODD

CHECKOUT = Path(__file__).resolve().parents[2]


AGENT_COMMAND = [sys.executable, "-m", "sutazai_runtime.agent"]
TLS_FILES = {"cacert": "ca.crt", "cert": "host.crt", "key": "host.key"}


@pytest.fixture(scope="session")
def broker() -> Iterator[rabbitmq_servers.Node]:
    if reason := rabbitmq_servers.unavailable():
        pytest.skip(reason)
    # Not below pytest's directory, which only its own user may enter.
    directory = Path(tempfile.mkdtemp(prefix="sutazai-runtime-"))
    directory.chmod(0o755)
    node = rabbitmq_servers.Node(directory, 1)
    redis_servers.certificates(node.directory, ",DNS:rabbitmq.service.consul")
    tls = {"listeners.ssl.1": f"127.0.0.1:{node.amqps}"}
    tls |= {f"ssl_options.{name}file": str(node.directory / f"{file}") for name, file in TLS_FILES.items()}
    with (node.directory / "rabbitmq.conf").open("a") as configuration:
        configuration.writelines(f"{name} = {value}\n" for name, value in tls.items())
    shutil.chown(node.directory / "host.key", "rabbitmq")
    node.start()
    try:
        node.wait()
        yield node
    finally:
        node.kill()
        rabbitmq_servers.stop_port_mapper(node.epmd)
        shutil.rmtree(directory)


@pytest.fixture(scope="session")
def redis_settings(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RedisSettings]:
    """A cluster of three masters without replicas, with TLS and users as the role makes them."""
    if not redis_servers.BINARY:
        pytest.skip("no redis-server: install Debian's or set REDIS_SERVER to the path of one")
    directory = tmp_path_factory.mktemp("redis")
    servers = redis_servers.Servers(directory, 3)
    password = directory / "password"
    password.touch(0o600)
    password.write_text(ODD, encoding="utf-8")
    try:
        wait_for(lambda: all(servers.call(name, "PING") for name in servers.ports), "Redis doesn't start")
        for name in servers.ports:
            servers.call(name, "ACL", "SETUSER", "application", "resetpass", f">{ODD}")
        ports = list(servers.ports.values())
        for name, (first, last) in zip(servers.ports, ((0, 5460), (5461, 10922), (10923, 16383))):
            servers.call(name, "CLUSTER", "ADDSLOTSRANGE", first, last)
            servers.call(name, "CLUSTER", "MEET", "127.0.0.1", ports[0])
        wait_for(
            lambda: (
                all("cluster_state:ok" in str(servers.call(name, "CLUSTER", "INFO")) for name in servers.ports)
                and all(str(servers.call(name, "CLUSTER", "SLOTS")).count("127.0.0.1") == 3 for name in servers.ports)
            ),
            "the Redis cluster doesn't form",
        )
        yield RedisSettings(
            nodes=[f"127.0.0.1:{port}" for port in ports], password_file=password, ca_file=directory / "ca.crt"
        )
    finally:
        for name in list(servers.processes):
            servers.stop(name)


@pytest.fixture(scope="session")
def topology(broker: rabbitmq_servers.Node) -> Iterator[httpx.Client]:
    """The management API of a broker that has what the role's rabbitmq_topology declares."""
    role = yaml.safe_load((CHECKOUT / "roles/rabbitmq/defaults/main.yml").read_text(encoding="utf-8"))
    wanted, dead = role["rabbitmq_topology"], role["rabbitmq_dead_letters"]
    login = (rabbitmq_servers.ADMINISTRATOR, rabbitmq_servers.PASSWORD)
    with httpx.Client(base_url=f"{broker.url}/api", auth=login, timeout=30, trust_env=False) as api:

        def put(path: str, body: dict[str, object]) -> None:
            assert api.put(path, json=body).is_success, path

        def bind(exchange: str, queue: str, routing_key: str) -> None:
            answer = api.post(f"/bindings/%2F/e/{exchange}/q/{queue}", json={"routing_key": routing_key})
            assert answer.is_success, answer.text

        def quorum(queue: str, **arguments: object) -> None:
            put(f"/queues/%2F/{queue}", {"durable": True, "arguments": {"x-queue-type": "quorum", **arguments}})

        for exchange in wanted["exchanges"]:
            put(f"/exchanges/%2F/{exchange['name']}", {"type": exchange["type"], "durable": True})
        put(f"/exchanges/%2F/{dead}", {"type": "fanout", "durable": True})
        quorum(dead)
        bind(dead, dead, "")
        for queue in wanted["queues"]:
            quorum(queue["name"])
            for binding in queue["bindings"]:
                bind(binding["exchange"], queue["name"], binding["routing_key"])
        for entry in wanted["partitions"]:
            for number in range(entry["partitions"]):
                name = entry["routing_key_pattern"].replace("{partition}", str(number))
                for each in (name, backlog_name(name, 0), backlog_name(name, 1)):
                    quorum(each, **{"x-single-active-consumer": True})
                    bind(entry["exchange"], each, each)
        definition = {"dead-letter-exchange": dead, "delivery-limit": role["rabbitmq_delivery_limit"]}
        definition |= {"dead-letter-strategy": "at-least-once", "overflow": "reject-publish"}
        pattern = f"^(?!{dead}$)(?!celery)"
        put("/policies/%2F/dead-letters", {"pattern": pattern, "definition": definition, "apply-to": "queues"})
        yield api


@pytest.fixture(scope="session")
def broker_settings(broker: rabbitmq_servers.Node, tmp_path_factory: pytest.TempPathFactory) -> BrokerSettings:
    password = tmp_path_factory.mktemp("secrets") / "rabbitmq"
    password.touch(0o600)
    password.write_text(rabbitmq_servers.PASSWORD)
    return BrokerSettings(
        nodes=[f"127.0.0.1:{broker.amqp}"],
        username=rabbitmq_servers.ADMINISTRATOR,
        password_file=password,
        tls=False,
    )


@pytest.fixture
def tls_broker_settings(broker: rabbitmq_servers.Node, broker_settings: BrokerSettings) -> BrokerSettings:
    changes = {"nodes": [f"127.0.0.1:{broker.amqps}"], "tls": True, "ca_file": broker.directory / "ca.crt"}
    return broker_settings.model_copy(update=changes)


@contextlib.contextmanager
def consul_agent(directory: Path, dns_port: int = -1, *more: str) -> Iterator[tuple[subprocess.Popen, str]]:
    """A Consul of one server, without a memory; its process and its HTTP address."""
    binary = os.environ.get("CONSUL_BIN") or shutil.which("consul")
    if not binary:
        pytest.skip("no Consul binary: set CONSUL_BIN to the path of one")
    http, server, serf, wan = free_ports(4)
    ports = {"dns": dns_port, "grpc": -1, "grpc-tls": -1, "https": -1}
    ports |= {"http": http, "server": server, "serf-lan": serf, "serf-wan": wan}
    options = [f"-{name}-port={number}" for name, number in ports.items()]
    with (directory / "consul.log").open("w") as sink:
        process = subprocess.Popen(
            [binary, "agent", "-dev", "-bind=127.0.0.1", *options, *more], stdout=sink, stderr=sink, cwd=directory
        )
    try:
        url = f"http://127.0.0.1:{http}"
        wait_for(
            lambda: httpx.get(f"{url}/v1/status/leader", trust_env=False).text.strip('"\n'), "Consul has no leader"
        )
        yield process, url
    finally:
        process.kill()
        process.wait()


def environment(broker: BrokerSettings, redis: RedisSettings, **more: str) -> dict[str, str]:
    """What a program of this package is started with, as the roles will write it."""
    return {
        **{name: value for name, value in os.environ.items() if not name.startswith("SUTAZAI_")},
        "PYTHONPATH": str(CHECKOUT / "runtime" / "src"),
        "SUTAZAI_RABBITMQ_NODES": ",".join(broker.nodes),
        "SUTAZAI_RABBITMQ_USERNAME": broker.username,
        "SUTAZAI_RABBITMQ_PASSWORD_FILE": str(broker.password_file),
        "SUTAZAI_RABBITMQ_TLS": "false",
        "SUTAZAI_REDIS_NODES": ",".join(redis.nodes),
        "SUTAZAI_REDIS_PASSWORD_FILE": str(redis.password_file),
        "SUTAZAI_REDIS_CA_FILE": str(redis.ca_file),
        **more,
    }


def worker(directory: Path, variables: dict[str, str], *queues: str) -> contextlib.AbstractContextManager:
    """Celery's."""
    command = ["celery", "-A", "sutazai_runtime.tasks.worker", "worker", "-n", f"{uuid.uuid4().hex}@%h"]
    more = ["--concurrency", "1", "--loglevel", "INFO", "--without-mingle", "--without-gossip"]
    return working(directory, variables, queues, " ready.", *command, *more, "--heartbeat-interval", "5")


def partition_worker(directory: Path, variables: dict[str, str], *queues: str) -> contextlib.AbstractContextManager:
    """The platform's own, for partitions."""
    command = ["sutazai_runtime.tasks.partitions", "-n", f"{uuid.uuid4().hex}@here"]
    return working(directory, variables, queues, " consuming the queues ", *command)


@contextlib.contextmanager
def working(
    directory: Path, variables: dict[str, str], queues: Sequence[str], ready: str, *module: str
) -> Iterator[subprocess.Popen]:
    """In a session of its own, so that its processes can be killed together."""
    log = directory / f"worker-{uuid.uuid4().hex[:6]}.log"
    command = [sys.executable, "-m", *module, *(["-Q", ",".join(queues)] if queues else [])]
    with log.open("w") as sink:
        process = subprocess.Popen(
            command, env=variables, stdout=sink, stderr=sink, start_new_session=True, cwd=directory
        )
    try:
        wait_for(lambda: ready in log.read_text() or process.poll() is not None, "the worker doesn't start")
        assert process.poll() is None, log.read_text()
        yield process
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        print(log.read_text())


def clean_environment(**more: str) -> dict[str, str]:
    ours = {name: value for name, value in os.environ.items() if not name.startswith("SUTAZAI_")}
    return {**ours, "PYTHONPATH": str(CHECKOUT / "runtime" / "src"), **more}


@dataclass
class Agent:
    process: subprocess.Popen
    http: httpx.Client
    grpc_address: str
    log: Path


@contextlib.contextmanager
def agent(directory: Path, variables: dict[str, str], *arguments: str) -> Iterator[Agent]:
    port, grpc_port = free_ports(2)
    log = directory / f"agent-{port}.log"
    with log.open("w") as sink:
        process = subprocess.Popen(
            [*AGENT_COMMAND, "--port", str(port), "--grpc-port", str(grpc_port), *arguments],
            env={"SUTAZAI_AGENT_HOST": "127.0.0.1", "SUTAZAI_AGENT_LAME_DUCK_SECONDS": "1", **variables},
            stdout=sink,
            stderr=sink,
        )
    try:
        with httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=60, trust_env=False) as http:
            wait_for(lambda: process.poll() is not None or http.get("/health").is_success, "the agent doesn't start")
            assert process.poll() is None, log.read_text()
            yield Agent(process, http, f"127.0.0.1:{grpc_port}", log)
    finally:
        process.kill()
        process.wait()
        print(log.read_text())


def messages_in(broker: BrokerSettings, queue: str) -> int:
    """Ready ones. The management API's figures are seconds old, and partitions can't be read by it (single active consumer)."""
    host, port = broker.nodes[-1].split(":")
    login = pika.PlainCredentials(broker.username, read_secret(broker.password_file, "password"))
    with pika.BlockingConnection(pika.ConnectionParameters(host, int(port), credentials=login)) as connection:
        return connection.channel().queue_declare(queue, passive=True).method.message_count


def wait_for(condition: Callable[[], object], complaint: str, seconds: float = 180) -> None:
    deadline = time.monotonic() + seconds
    last: Exception | None = None
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except Exception as error:  # whatever a server says that isn't up yet
            last = error
        time.sleep(0.1)
    raise AssertionError(f"{complaint}: {last}")


class ModelServer:
    """Answers with `statuses` in turn, then with 200; after it was asked, when it may."""

    def __init__(self) -> None:
        self.statuses: list[int] = []
        self.prompts: list[str] = []  # as they came
        self.context = 100_000  # characters
        self.words = ["Because", " it", " is", " so."]
        self.asked, self.may_answer = threading.Event(), threading.Event()
        self.may_answer.set()
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                outer.prompts.append(body["prompt"] if "prompt" in body else body["messages"][-1]["content"])
                outer.asked.set()
                if len(outer.prompts[-1]) > outer.context and body.get("truncate") is False:
                    self.send_response(400)
                    self.end_headers()
                    self.wfile.write(b'{"error":"the input length exceeds the context length"}')
                    return
                if self.path == "/api/chat" and not outer.statuses:
                    self.talk()
                    return
                outer.may_answer.wait(300)
                self.send_response(outer.statuses.pop(0) if outer.statuses else 200)
                self.end_headers()
                self.wfile.write(b'{"response": "Because."}')

            def talk(self):
                """Two words at once, the others when it may answer."""
                self.send_response(200)
                self.end_headers()
                for number, word in enumerate(outer.words):
                    if number == 2:
                        outer.may_answer.wait(300)
                    self.wfile.write(json.dumps({"message": {"content": word}, "done": False}).encode() + b"\n")
                end = {"message": {"content": ""}, "done": True, "done_reason": "length"}
                counts = {"prompt_eval_count": 5, "eval_count": len(outer.words)}
                self.wfile.write(json.dumps({**end, **counts}).encode() + b"\n")

            def log_message(self, *_arguments):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.variables = {
            "SUTAZAI_INFERENCE_BACKEND": "http",
            "SUTAZAI_INFERENCE_URL": f"http://127.0.0.1:{self.server.server_port}",
            "SUTAZAI_INFERENCE_MODEL": "m",
        }


@pytest.fixture
def model_server() -> Iterator[ModelServer]:
    with serving(ModelServer()) as model:
        yield model


@contextlib.contextmanager
def serving(model: ModelServer) -> Iterator[ModelServer]:
    with served(model.server):
        yield model
        model.may_answer.set()


@contextlib.contextmanager
def served(server: http.server.HTTPServer) -> Iterator[None]:
    thread = threading.Thread(target=server.serve_forever)
    thread.start()
    try:
        yield
    finally:
        server.shutdown()
        thread.join()
        server.server_close()
