"""Serves one repository with restic's REST protocol. Clients can add files, and delete only locks.

Debian 12 has no rest-server, and its rclone neither syncs files nor keeps disk space free.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import json
import os
import re
import shutil
import socket
import ssl
import tempfile
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from typing import Any

from ..restic import Settings

TARGET = re.compile(r"/(?:config|(data|index|keys|locks|snapshots)/([0-9a-f]{64})?)")
LOCK_BYTES = 4096


def authorization(settings: Settings) -> str:
    return "Basic " + base64.b64encode(f"restic:{settings['login']}".encode()).decode()


def tls_context(settings: Settings, protocol: ssl._SSLMethod) -> ssl.SSLContext:
    context = ssl.SSLContext(protocol)
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations(settings["ca_file"])
    context.load_cert_chain(settings["cert_file"], settings["key_file"])
    return context


def capacity(settings: Settings) -> float:
    """The bytes that the repository may still use. Live stores may share its disk."""
    disk = shutil.disk_usage(settings["repository"])
    return float(disk.free - (settings["reserve_bytes"] or min(disk.total / 5, 10 * 2**30)))


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Server

    def respond(self, status: int, length: int = 0, **headers: str) -> None:
        self.send_response_only(status)
        for name, value in {"Content_Length": str(length), **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()

    def route(self) -> None:
        settings = self.server.settings
        if not hmac.compare_digest(self.headers.get("Authorization", "").encode(), authorization(settings).encode()):
            return self.send_error(401)
        if not (match := TARGET.fullmatch(self.path)):
            return self.send_error(404)
        kind, name = match[1] or "config", match[2] or ""
        path = Path(settings["repository"], kind, name[:2] if kind == "data" else "", name)
        try:
            if self.command in ("GET", "HEAD") and (name or kind == "config"):
                self.send_file(path)
            elif self.command == "GET":
                self.send_list(path)
            elif self.command == "POST" and name and kind != "keys":
                self.receive(path, kind)
            elif self.command == "DELETE" and name and kind == "locks":
                path.unlink()
                self.respond(200)
            else:
                self.send_error(403)
        except FileNotFoundError:
            self.respond(404, Connection="close")
        return None

    do_GET = do_HEAD = do_POST = do_DELETE = route

    def send_file(self, path: Path) -> None:
        with path.open("rb") as file:
            size = os.fstat(file.fileno()).st_size
            start, end = 0, size
            if wanted := re.fullmatch(r"bytes=(\d+)-(\d*)", self.headers.get("Range", "")):
                start, end = int(wanted[1]), min(size, int(wanted[2] or size) + 1)
                if start >= end:
                    self.send_error(416)
                    return
                self.respond(206, end - start, Content_Range=f"bytes {start}-{end - 1}/{size}")
            else:
                self.respond(200, size, X_Capacity=str(int(capacity(self.server.settings))))
            if self.command == "GET" and size:
                self.connection.sendfile(file, start, end - start)

    def send_list(self, directory: Path) -> None:
        entries = []
        for path in directory.rglob("?" * 64):
            with contextlib.suppress(FileNotFoundError):
                entries.append({"name": path.name, "size": path.stat().st_size})
        body = json.dumps(entries).encode()
        self.respond(200, len(body), Content_Type="application/vnd.x.restic.rest.v2")
        self.wfile.write(body)

    def receive(self, path: Path, kind: str) -> None:
        """A file's name is the hash of its content, so no upload can change an existing file."""
        left, digest = int(self.headers.get("Content-Length", 0)), hashlib.sha256()
        if left > max(capacity(self.server.settings), LOCK_BYTES if kind == "locks" else 0):
            self.send_error(507)
            return
        path.parent.mkdir(exist_ok=True)
        with tempfile.NamedTemporaryFile(dir=self.server.settings["repository"], prefix=".upload-") as file:
            while left > 0 and (block := self.rfile.read(min(left, 2**20))):
                left -= file.write(block)
                digest.update(block)
            if digest.hexdigest() != path.name:
                self.send_error(400)
                return
            file.flush()
            os.fsync(file.fileno())
            with contextlib.suppress(FileExistsError):
                os.link(file.name, path)
        directory = os.open(path.parent, os.O_RDONLY)
        try:
            os.fsync(directory)
        finally:
            os.close(directory)
        self.respond(200)


class Server(ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 256

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        address = settings["repositories"][settings["host"]]
        self.address_family = socket.AF_INET6 if ":" in address else socket.AF_INET
        super().__init__((address, settings["port"]), Handler)
        for interrupted in Path(settings["repository"]).glob(".upload-*"):
            interrupted.unlink()

    def finish_request(self, request: Any, client_address: Any) -> None:
        """Each connection reads the certificates, so a renewal needs no reload."""
        request.settimeout(300)
        context = tls_context(self.settings, ssl.PROTOCOL_TLS_SERVER)
        with contextlib.suppress(ConnectionError), context.wrap_socket(request, server_side=True) as connection:
            super().finish_request(connection, client_address)
