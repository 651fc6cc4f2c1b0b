"""The action application_builds, run against a simulated Docker daemon and two simulated registry hosts."""

from __future__ import annotations

import io
import json
import socketserver
import sys
import tarfile
import threading
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qs, urlsplit

import pytest

from tests.integration.modules import run_ansible

DIGEST = "sha256:" + "d" * 64


class Handler(BaseHTTPRequestHandler):
    """The registry host `full` has every image, and the host `empty` has none."""

    def respond(self, status, body):
        self.send_response(status)
        self.send_header("Docker-Content-Digest", DIGEST)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_GET(self):
        if self.path.endswith("/version"):
            self.respond(200, {"ApiVersion": "1.41", "Os": "linux", "Arch": "arm64"})
        elif self.path.endswith("/get"):
            self.respond(200, "saved image")
        elif self.path.startswith("/full/"):
            self.respond(200, {"config": {"digest": "sha256:a"}})
        else:
            self.respond(404, {"message": "not found"})

    def do_POST(self):
        with tarfile.open(fileobj=io.BytesIO(self.rfile.read(int(self.headers["Content-Length"])))) as context:
            arguments = json.loads(parse_qs(urlsplit(self.path).query)["buildargs"][0])
            self.server.builds.append((sorted(context.getnames()), arguments))
        self.respond(200, {"error": "step 2 failed"} if "BROKEN" in arguments else {"stream": "done"})

    def log_message(self, *_arguments):
        """Keeps the test's output empty."""


@pytest.fixture
def servers(tmp_path):
    with (
        socketserver.ThreadingUnixStreamServer(str(tmp_path / "docker.sock"), Handler) as daemon,
        socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as registry,
    ):
        daemon.builds = []
        for server in (daemon, registry):
            threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield daemon, f"http://127.0.0.1:{registry.server_address[1]}"
        daemon.shutdown()
        registry.shutdown()


def test_an_image_is_built_once_and_only_if_the_registry_lacks_it(tmp_path, servers):
    daemon, url = servers
    source = tmp_path / "source"
    source.mkdir()
    for name, text in {"Dockerfile": "FROM scratch", "main.py": "", "secret": "", ".dockerignore": "secret"}.items():
        (source / name).write_text(text)

    def task(host, **arguments):
        services = [{"name": name, "build": {"context": str(source), "args": arguments}} for name in ("api", "worker")]
        options = {
            "applications": [{"name": "shop", "services": services}],
            "registry": "registry:5000",
            "registry_urls": {host: f"{url}/{host}"},
            "ca_file": "/etc/ssl/certs/ca-certificates.crt",
            "logins": {"shop": []},
            "socket": daemon.server_address,
        }
        return {"sutazai.platform.application_builds": options}

    results = "{{ [checked, built, known, failure, lookup('file', built.uploads[0].archive)] | to_json }}"
    tasks = [
        {**task("empty"), "check_mode": True, "register": "checked"},
        {**task("empty", VERSION=2), "register": "built"},
        {**task("full", VERSION=2), "register": "known"},
        # The play continues, so that the test can check the error message.
        {**task("empty", BROKEN=1), "register": "failure", "ignore_errors": True},
        {"ansible.builtin.copy": {"content": results, "dest": str(tmp_path / "results")}},
    ]
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"ansible_python_interpreter": sys.executable}}
    (tmp_path / "play.yml").write_text(json.dumps([{**play, "tasks": tasks}]))
    run = run_ansible("ansible-playbook", "-i", "localhost,", "-c", "local", str(tmp_path / "play.yml"))
    assert run.returncode == 0, run.stdout + run.stderr

    checked, built, known, failure, archive = json.loads((tmp_path / "results").read_text())
    (files, arguments), _broken = daemon.builds
    assert files == [".dockerignore", ".sutazai.Dockerfile", "Dockerfile", "main.py"]
    assert (arguments["VERSION"], arguments["TARGETPLATFORM"]) == ("2", "linux/arm64")
    assert (checked["changed"], checked["uploads"]) == (True, [])
    assert (built["images"][0]["services"], archive) == (["api", "worker"], '"saved image"')
    assert not known["changed"]
    assert known["images"][0]["reference"] == f"registry:5000/applications/shop-build@{DIGEST}"
    assert "The build for api, worker of shop failed: step 2 failed" in failure["msg"]
