"""The supervisor's HTTPS port. Every client needs a certificate of the platform's CA, and only the other host gets data."""

from __future__ import annotations

import dataclasses
import json
import logging
import os
import re
import socket
import ssl
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from . import metrics
from .lock import FAILURES
from .primary import Primary
from .settings import Settings
from .store import ABOUT, Store, read_json, store_files

BACKUP = re.compile(r"neo4j-\d{8}T\d{6}Z\.tar")
CHUNK = 1 << 20


def tls_context(settings: Settings, server: bool) -> ssl.SSLContext:
    """Created for each connection, so renewed certificates need no restart."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if server else ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations(settings.ca_file)
    context.load_cert_chain(settings.cert_file, settings.key_file)
    return context


def backups(directory: Path) -> list[Path]:
    """Oldest first."""
    return sorted(path for path in directory.glob("*.tar") if BACKUP.fullmatch(path.name))


class Endpoint(ThreadingHTTPServer):
    def __init__(
        self,
        settings: Settings,
        store: Store,
        status: Callable[[], dict[str, Any]],
        primary: Callable[[], Primary | None],
    ) -> None:
        self.settings, self.store, self.status, self.primary = settings, store, status, primary
        self.address_family = socket.AF_INET6 if ":" in self.settings.address else socket.AF_INET
        super().__init__((self.settings.address, self.settings.port), Handler)

    def finish_request(self, request: Any, client_address: Any) -> None:
        request.settimeout(60)
        try:
            with tls_context(self.settings, server=True).wrap_socket(request, server_side=True) as connection:
                Handler(connection, client_address, self)
        except FAILURES as error:
            logging.debug("The connection from %s failed: %s", client_address[0], error)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Endpoint

    def log_message(self, *_arguments: Any) -> None:
        """The standby sends several requests per second."""

    def from_peer(self) -> bool:
        names = {value.lower() for _kind, value in self.connection.getpeercert().get("subjectAltName", ())}
        return self.server.settings.peer_name.lower() in names

    def do_GET(self) -> None:
        url, primary, store = urlsplit(self.path), self.server.primary(), self.server.store
        query, directory = dict(parse_qsl(url.query)), Path(self.server.settings.backup_directory)
        if url.path == "/metrics":
            self.reply(metrics.render(self.server.status()).encode(), "text/plain; version=0.0.4")
        elif not self.from_peer():
            self.send_error(403)
        elif url.path == "/member":
            self.reply_json(dataclasses.asdict(store.member()))
        elif url.path == "/backups":
            readable = [path for path in backups(directory) if os.access(path, os.R_OK)]
            self.reply_json({path.name: read_json(Path(f"{path}.about")) for path in readable})
        elif url.path == "/backup":
            self.reply_file(directory, query)
        elif primary is None or not primary.copy or query.get("copy") != primary.copy:
            self.send_error(409, "This host does not have the requested base copy")
        elif url.path == "/store":
            self.reply_json({"files": store_files(store.base), "about": read_json(store.base / ABOUT)})
        elif url.path == "/logs":
            self.reply_json(primary.manifest(query))
        elif url.path == "/file":
            self.reply_file(store.base, query)
        else:
            self.send_error(404)

    def start_reply(self, length: int, kind: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(length))
        self.end_headers()

    def reply(self, body: bytes, kind: str) -> None:
        self.start_reply(len(body), kind)
        self.wfile.write(body)

    def reply_json(self, content: dict[str, Any]) -> None:
        self.reply(json.dumps(content).encode(), "application/json")

    def reply_file(self, root: Path, query: dict[str, str]) -> None:
        path, offset = (root / query.get("name", "")).resolve(), int(query.get("offset", 0))
        if not path.is_relative_to(root.resolve()) or not path.is_file():
            self.send_error(404)
            return
        with path.open("rb") as file:
            left = max(0, os.fstat(file.fileno()).st_size - offset)
            self.start_reply(left, "application/octet-stream")
            file.seek(offset)
            while left:
                if not (chunk := file.read(min(left, CHUNK))):
                    raise OSError(f"{path} was truncated")
                self.wfile.write(chunk)
                left -= len(chunk)
