"""The three-host lab's model path, and temporary changes to it. Each change is undone on exit."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import re
import ssl
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import yaml

from benchmarks.common import model_stub
from benchmarks.common.model_client import Client
from benchmarks.common.report import ROOT
from lab import installed, settings

HOSTS = list(installed.HOSTS["small"])
MODEL, MODEL_SERVICE, MODEL_PORT, GUARD_PORT = "smollm2", "ollama.service.consul", 11434, 11435
WORKERS, AGENTS = "celery-worker@inference", "ai-agent"
STUB = "/opt/benchmark-model-stub.py"
WAIT_SECONDS = 240
REDIS = "set -a; . /etc/redis/admin.env; redis-cli --tls --cacert /etc/sutazai/pki/ca.crt --user admin"
WORKERS_READY = (
    f"journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID {WORKERS}) -n 1 -q --grep ' ready[.]'"
)


def wait_for(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not holds():
        if time.monotonic() > deadline:
            raise RuntimeError(f"Timed out after {WAIT_SECONDS} s while waiting for {what}.")
        time.sleep(0.5)


def guard_metric(metrics: str, name: str) -> int:
    """A metric of the server in the guard's queued backend. Its sessions are the model server's slots."""
    return int(re.findall(rf'^haproxy_server_{name}{{proxy="queue-{MODEL_PORT}".*}} (\d+)', metrics, re.M)[0])


class ModelLab:
    def __init__(self) -> None:
        self.settings = dataclasses.replace(settings.load(ROOT), size="small")
        if not self.settings.secrets_file.exists():
            raise SystemExit("This benchmark needs the three-host lab. Run `make lab SIZE=small`.")
        self.addresses = {host: self.settings.address(index) for host, index in installed.HOSTS["small"].items()}
        self.virtual_address = self.settings.address(installed.VIP_INDEX)
        self.key = str(yaml.safe_load(self.settings.secrets_file.read_text(encoding="utf-8"))["gateway_api_key"])
        self._tls, self._host_tls = (
            ssl.create_default_context(cafile=self.settings.state / "pki/ca.crt") for _ in "ab"
        )
        with tempfile.NamedTemporaryFile("w") as file:
            print(self.run(HOSTS[0], "cat /etc/sutazai/pki/host.crt /etc/sutazai/pki/host.key"), file=file, flush=True)
            self._host_tls.load_cert_chain(file.name)

    def edge(self, consumer: str = "") -> Client:
        """`consumer` is one of installed.CONSUMERS. The default is the unrestricted consumer."""
        key = hashlib.sha256((self.key + consumer).encode()).hexdigest() if consumer else self.key
        return Client(f"https://{self.virtual_address}", self._tls, key)

    def guard(self, host: str) -> Client:
        """With a worker host's certificate, which the guard requires."""
        return Client(f"https://{self.addresses[host]}:{GUARD_PORT}", self._host_tls)

    def run(self, host: str, command: str, stdin: str = "") -> str:
        """As root. One host has no root login, and SSH would add CPU time to the lab."""
        shell = ["docker", "exec", "-i", self.settings.container(host), "sh", "-ec", command]
        done = subprocess.run(shell, input=stdin, capture_output=True, text=True, check=False)
        if done.returncode:
            raise RuntimeError(f"`{command}` failed on {host}: {done.stderr or done.stdout}")
        return done.stdout

    def succeeds(self, host: str, command: str) -> bool:
        try:
            self.run(host, command)
        except RuntimeError:
            return False
        return True

    def on_each(self, hosts: Sequence[str], command: str, stdin: str = "") -> None:
        with ThreadPoolExecutor() as threads:
            list(threads.map(lambda host: self.run(host, command, stdin), hosts))

    def wait_on_each(self, what: str, command: str, hosts: Sequence[str] = HOSTS) -> None:
        wait_for(what, lambda: all(self.succeeds(host, command) for host in hosts))

    def redis_master(self) -> str:
        """Waits until the master has both replicas."""
        has_both = f"test $({REDIS} info replication | grep -c state=online) = 2"
        wait_for("a Redis master with two replicas", lambda: any(self.succeeds(host, has_both) for host in HOSTS))
        return next(host for host in HOSTS if self.succeeds(host, has_both))

    def wait_for_workers(self) -> None:
        self.wait_on_each("the inference workers", WORKERS_READY)

    def wait_for_model_servers(self) -> None:
        self.wait_on_each("the model servers", f"curl -fs http://127.0.0.1:{MODEL_PORT}/api/ps")
        self.wait_on_each("the model servers in DNS", f"test $(getent ahostsv4 {MODEL_SERVICE} | grep -c STREAM) = 3")

    def wait_for_agents(self) -> None:
        complete = (
            f"docker service ls --filter name={AGENTS} --format '{{{{.Replicas}}}}' | grep -E '^([0-9]+)/\\1( |$)'"
        )
        self.wait_on_each("the agents", complete, HOSTS[:1])

    @contextlib.contextmanager
    def drop_in(self, unit: str, hosts: Sequence[str] = HOSTS) -> Iterator[Callable[[str], None]]:
        """Yields a function that restarts the unit with more [Service] lines. They survive a reboot."""
        path = Path(f"/etc/systemd/system/{unit}.service.d/zz-benchmark.conf")
        restart = f"systemctl daemon-reload; systemctl restart {unit}"
        try:
            yield lambda lines: self.on_each(
                hosts, f"mkdir -p {path.parent}; cat > {path}; {restart}", f"[Service]\n{lines}\n"
            )
        finally:
            self.on_each(hosts, f"rm -f {path}; rmdir {path.parent} || true; {restart}")

    @contextlib.contextmanager
    def without_autoscaler(self) -> Iterator[None]:
        """Otherwise the start of new workers and agents would count toward the requests."""
        try:
            self.on_each(HOSTS, "systemctl stop sutazai-autoscaler")
            self.wait_for_agents()
            yield
        finally:
            self.on_each(HOSTS, "systemctl start sutazai-autoscaler")

    @contextlib.contextmanager
    def stub_script(self, hosts: Sequence[str]) -> Iterator[None]:
        try:
            self.on_each(
                hosts, f"cat > {STUB}; chmod 644 {STUB}", Path(model_stub.__file__).read_text(encoding="utf-8")
            )
            yield
        finally:
            self.on_each(hosts, f"rm -f {STUB}")

    @contextlib.contextmanager
    def stubs(self) -> Iterator[None]:
        """The stub replaces Ollama on each host. The guard, which limits the slots, and Consul's checks stay."""
        with self.stub_script(HOSTS), self.drop_in("ollama") as restart:
            restart(f"ExecStart=\nExecStart=/usr/bin/python3 {STUB} 1000 {MODEL_PORT}")
            self.wait_for_model_servers()
            yield
        self.wait_for_model_servers()

    @contextlib.contextmanager
    def model_hosts(self, addresses: Sequence[str]) -> Iterator[None]:
        """Workers find only these addresses under the model servers' name."""
        try:
            self.on_each(HOSTS, "cat >> /etc/hosts", "".join(f"{each} {MODEL_SERVICE}\n" for each in addresses))
            time.sleep(3)  # workers cache the addresses
            yield
        finally:  # the file is a mount point, so `sed -i` cannot replace it
            self.on_each(HOSTS, f'rest=$(grep -v " {MODEL_SERVICE}$" /etc/hosts); echo "$rest" > /etc/hosts')
