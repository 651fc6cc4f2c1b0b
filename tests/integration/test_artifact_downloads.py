"""Downloads and first-use checksums, against a publisher and a proxy on loopback."""

from __future__ import annotations

import hashlib
import http.server
import json
import ssl
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import checksums, download
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.artifact import ArtifactError

from tests.integration.modules import run_ansible, run_module

BODY = b"#!/bin/sh\necho tool\n"
SHA256 = hashlib.sha256(BODY).hexdigest()


@contextmanager
def serving(files: dict, requests: list[str], context: ssl.SSLContext | None = None) -> Iterator[str]:
    """A file whose content is text is a redirect to that URL."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            requests.append(self.path)
            content = files.get(self.path)
            self.send_response(404 if content is None else 302 if isinstance(content, str) else 200)
            if isinstance(content, str):
                self.send_header("Location", content)
            self.send_header("Content-Length", str(len(content) if isinstance(content, bytes) else 0))
            self.end_headers()
            self.wfile.write(content if isinstance(content, bytes) else b"")

        do_CONNECT = do_GET

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"{'https' if context else 'http'}://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@pytest.fixture
def tls(tmp_path):
    """The publisher's TLS context and its certificate."""
    key, certificate = tmp_path / "key.pem", tmp_path / "certificate.pem"
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
    command += ["-subj", "/CN=publisher", "-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run([*command, "-keyout", key, "-out", certificate], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    return context, str(certificate)


def test_the_checksum_is_read_once_and_a_replaced_release_is_refused(tmp_path, tls):
    context, certificate = tls
    files, requests = {"/tool": BODY, "/SHA256SUMS": f"{SHA256}  tool\n".encode()}, []
    pin = tmp_path / "state/checksums/tool/1.0/tool.sha256"

    def play(url: str, host: str, *options: str) -> subprocess.CompletedProcess:
        arguments = {"name": "tool", "version": "1.0", "file": "tool", "url": f"{url}/tool"}
        arguments |= {"checksum_url": f"{url}/SHA256SUMS", "checksum_directory": str(tmp_path / "state/checksums")}
        arguments |= {"root": str(tmp_path / host), "destination": str(tmp_path / host / "bin")}
        tasks = [{"sutazai.platform.artifact": arguments}]
        variables = {"ansible_python_interpreter": sys.executable}
        book = [{"hosts": "localhost", "connection": "local", "gather_facts": False, "vars": variables, "tasks": tasks}]
        (tmp_path / "play.yml").write_text(json.dumps(book))
        return run_ansible("ansible-playbook", str(tmp_path / "play.yml"), *options, SSL_CERT_FILE=certificate)

    with serving(files, requests, context) as url:
        assert "changed=1" in play(url, "first", "--check").stdout
        assert not (tmp_path / "state").exists()
        requests.clear()
        assert "changed=1" in play(url, "first").stdout
        assert (tmp_path / "first/bin").read_bytes() == BODY
        assert pin.read_text() == f"{SHA256}  tool\n"
        assert "ok=1    changed=0" in play(url, "first").stdout
        files |= {"/tool": b"replaced", "/SHA256SUMS": f"{hashlib.sha256(b'replaced').hexdigest()}  tool\n".encode()}
        assert f"expected {SHA256}" in play(url, "second").stdout
    assert requests == ["/SHA256SUMS", "/tool", "/tool"]
    assert not (tmp_path / "second/bin").exists()


def test_a_checksum_is_only_read_over_verified_tls(tls, monkeypatch):
    context, certificate = tls
    files = {"/sums": f"{SHA256}  tool\n".encode()}
    with serving(files, []) as plain, serving({**files, "/moved": f"{plain}/sums"}, [], context) as url:
        with pytest.raises(ArtifactError, match="CERTIFICATE_VERIFY_FAILED"):
            checksums.read_from_publisher(f"{url}/sums", "tool", 30)
        monkeypatch.setenv("SSL_CERT_FILE", certificate)
        assert checksums.read_from_publisher(f"{url}/sums", "tool", 30) == SHA256
        for address, message in ((f"{plain}/sums", "HTTPS"), (f"{url}/moved", "without TLS"), (f"{url}/none", "404")):
            with pytest.raises(ArtifactError, match=message):
                checksums.read_from_publisher(address, "tool", 30)


def test_hosts_and_the_controller_download_through_the_proxy(tmp_path):
    direct, proxied = [], []
    with serving({"/tool": BODY}, direct) as url, serving({f"{url}/tool": BODY}, proxied) as proxy:
        for host, no_proxy in (("through", []), ("around", ["127.0.0.1"])):
            arguments = {"name": "tool", "version": "1", "file": "tool", "url": f"{url}/tool", "sha256": SHA256}
            arguments |= {"root": str(tmp_path / host), "destination": str(tmp_path / host / "bin")}
            assert run_module("artifact", {**arguments, "proxy": proxy, "no_proxy": no_proxy})["changed"]
        with download.environment(download.proxy_environment(proxy, [])), pytest.raises(ArtifactError, match="Tunnel"):
            checksums.read_from_publisher(url.replace("http", "https"), "tool", 30)
    assert (direct, proxied) == (["/tool"], [f"{url}/tool", url.removeprefix("http://")])
