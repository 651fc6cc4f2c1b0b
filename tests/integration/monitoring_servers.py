"""A pair of Prometheus with a pair of Alertmanager, run as the roles' units run them, on loopback addresses of their own."""

from __future__ import annotations

import json
import shlex
import subprocess
import threading
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from tests.integration.consul_server import BINARY as CONSUL
from tests.integration.ports import free_ports
from tests.integration.redis_servers import certificates
from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors

HOSTS = {"monitoring-1": "127.0.0.41", "monitoring-2": "127.0.0.42"}
PASSWORD = "a password of 'some' %length"
TOKEN = str(uuid.uuid4())
TLS = {"ca": "ca.crt", "cert": "host.crt", "key": "host.key"}
PLACES = {
    "/etc/prometheus": "etc",
    "/var/lib/prometheus": "data",
    "/usr/local/lib/sutazai": "lib",
    "/etc/systemd": "systemd",
}
UNITS = {
    "prometheus": ("unit.conf.j2", "targets.service.j2"),
    "alertmanager": ("unit.conf.j2",),
    "exporter": ("unit.conf.j2",),
}


class Listener:
    """Whom Alertmanager tells."""

    def __init__(self) -> None:
        self.told: list[dict[str, Any]] = []
        told = self.told

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                told.append(json.loads(self.rfile.read(int(self.headers["content-length"]))))
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server.server_port}"


class Pair:
    def __init__(self, directory: Path) -> None:
        self.directory, self.listener = directory, Listener()
        self.processes: dict[str, subprocess.Popen] = {}
        certificates(directory, "".join(f",IP:{address}" for address in HOSTS.values()))
        names = ("consul", "consul_http", "prometheus", "alertmanager", "gossip", "exporter", "checks")
        self.ports = dict(zip(names, free_ports(len(names), addresses=("127.0.0.1", *HOSTS.values())), strict=True))
        self.start_consul()
        for host in HOSTS:
            self.start("alertmanager", host, alertmanager_receivers=[{"webhook": {"url": self.listener.url}}])
            self.start("exporter", host)
            self.start("prometheus", host, prometheus_password=PASSWORD, prometheus_interval_seconds=5)

    def run(self, name: str, command: list[str]) -> None:
        with (self.directory / f"{name}.log").open("w") as log:
            self.processes[name] = subprocess.Popen(command, stdout=log, stderr=log, cwd=self.directory)

    def stop(self) -> None:
        self.listener.server.shutdown()
        for process in self.processes.values():
            process.kill()
            process.wait()

    # -------------------------------------------------------------------------------------------------- Consul

    def start_consul(self) -> None:
        """One for both hosts, which knows the Alertmanagers as the role registers them."""
        server, serf = free_ports(2)
        ports = {"https": self.ports["consul"], "http": self.ports["consul_http"], "server": server, "serf_lan": serf}
        unused = dict.fromkeys(("dns", "serf_wan", "grpc", "grpc_tls"), -1)
        services = [
            {
                "id": host,
                "name": "alertmanager",
                "address": address,
                "port": self.ports["alertmanager"],
                "meta": {"metrics_port": str(self.ports["alertmanager"])},
            }
            for host, address in HOSTS.items()
        ]
        fails = {"tcp": "127.0.0.1:1", "interval": "1s", "timeout": "1s"}
        services += [
            {"name": "ollama", "port": 1, "checks": [{"name": "It answers", **fails}]},
            {"name": "redis", "port": 2, "checks": [{"name": "It leads", "notes": "no fault", **fails}]},
        ]
        settings = {
            "server": True,
            "bootstrap_expect": 1,
            "node_name": "consul-1",
            "bind_addr": "127.0.0.1",
            "addresses": {"https": " ".join(HOSTS.values()), "http": "127.0.0.1"},
            "data_dir": str(self.directory / "consul"),
            "telemetry": {"prometheus_retention_time": "60s"},
            "tls": {"defaults": {"ca_file": "ca.crt", "cert_file": "host.crt", "key_file": "host.key"}},
            "acl": {
                "enabled": True,
                "default_policy": "deny",
                "tokens": {"initial_management": TOKEN, "agent": TOKEN, "default": TOKEN},
            },
            "ports": ports | unused,
            "services": services,
        }
        (self.directory / "consul.json").write_text(json.dumps(settings))
        self.run("consul", [str(CONSUL), "agent", "-config-file=consul.json"])

    # ------------------------------------------------------------------------------------------------ the roles'

    def start(self, name: str, host: str, **settings: object) -> None:
        """As the role writes it, but below a directory of the host."""
        home = self.directory / host
        variables = {
            "groups": {"all": list(HOSTS), "monitoring": list(HOSTS), "consul_servers": []},
            "hostvars": {
                each: {"platform_address": address, "inventory_hostname_short": each} for each, address in HOSTS.items()
            },
            "inventory_hostname": host,
            "platform_name": "test",
            "platform_address": HOSTS[host],
            f"{name}_port": self.ports[name],
            "alertmanager_cluster_port": self.ports["gossip"],
            "prometheus_alertmanagers": [f"{address}:{self.ports['alertmanager']}" for address in HOSTS.values()],
            **{f"{name}_tls_{kind}_file": str(self.directory / file) for kind, file in TLS.items()},
        }
        role = Role(name, variables, **settings)
        assert name == "exporter" or errors(role) == []
        files = role.value(f"__{name}_files")
        if name == "prometheus":
            files = [*files, *role.value("__prometheus_secret_files")]
            files.append({"path": role.value("__prometheus_token_file"), "content": TOKEN})

        def here(text: str) -> str:
            text = text.replace("127.0.0.1:8500", f"127.0.0.1:{self.ports['consul_http']}")
            text = text.replace(":8501", f":{self.ports['consul']}").replace(":9100", f":{self.ports['exporter']}")
            text = text.replace("127.0.0.1:9107", f"{HOSTS[host]}:{self.ports['checks']}")
            for path, instead in PLACES.items():
                text = text.replace(path, f"{home}/{instead}")
            return text

        for file in files:
            path = Path(here(file["path"]))
            if file.get("state") != "directory":
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(here(file["content"]))
        (home / "data").mkdir(exist_ok=True)
        for template in UNITS[name]:
            text = here(role.expression(f"{{{{ lookup('ansible.builtin.template', '{template}') }}}}"))
            lines = text.replace("\\\n", " ").replace("$$", "$").splitlines()
            command = next(line for line in lines if line.startswith("ExecStart=/")).removeprefix("ExecStart=")
            self.run(f"{template.partition('.')[0]}-{name}-{host}", shlex.split(command))
