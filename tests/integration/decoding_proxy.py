"""A stand-in for Fabio 1.7.3, which the lab cannot build, and services that report the paths they get. Requests have no body."""

from __future__ import annotations

import contextlib
import posixpath
import re
import socket
import socketserver
import threading
from collections.abc import Callable, Mapping
from io import BufferedIOBase
from urllib.parse import quote, unquote

from tests.integration.access_chain import HOST

#: Gets a request's target and its whole head, and returns the response.
Responder = Callable[[str, bytes], bytes]


def normalized(path: str) -> str:
    """Go's server decodes the path. Fabio parses the result as a URL if that is valid, and resolves dot segments."""
    decoded = unquote(path, "latin-1")
    url, _, fragment = decoded.partition("#")
    parsed = url.partition("?")[0]
    valid = not re.search(r"%(?![0-9A-Fa-f]{2})", f"{parsed}#{fragment}")
    clean = posixpath.normpath(unquote(parsed, "latin-1") if valid else decoded)
    return f"{clean}/" if decoded.endswith("/") and clean != "/" else clean


def read_head(stream: BufferedIOBase) -> bytes:
    head = b""
    while not head.endswith(b"\r\n\r\n") and (line := stream.readline()):
        head += line
    return head


def response(text: str, status: int = 200) -> bytes:
    return f"HTTP/1.1 {status} Status\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode()


def serve(stack: contextlib.ExitStack, respond: Responder) -> int:
    """Costs much less CPU time for each request than http.server."""

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(ConnectionError):
                while head := read_head(self.rfile):
                    self.wfile.write(respond(head.split(b" ", 2)[1].decode(), head))

    server = stack.enter_context(socketserver.ThreadingTCPServer((HOST, 0), Handler))
    server.daemon_threads = True
    server.socket.listen(100)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    stack.callback(server.shutdown)
    return server.server_address[1]


def service(stack: contextlib.ExitStack, name: str) -> int:
    return serve(stack, lambda target, _head: response(f"{name} {target}"))


def decoding_proxy(stack: contextlib.ExitStack, routes: Mapping[str, int]) -> int:
    """Forwards each request to the port of the longest prefix that matches its normalized path."""

    def forward(target: str, head: bytes) -> bytes:
        raw, mark, query = target.partition("?")
        path = normalized(raw)
        prefix = max(filter(path.startswith, routes), key=len, default="")
        if not prefix:
            return response("", 503)
        changed = quote(path, "/$&+,:;=@", "latin-1") + mark + query
        with socket.create_connection((HOST, routes[prefix]), 60) as upstream, upstream.makefile("rb") as stream:
            upstream.sendall(head.replace(target.encode(), changed.encode(), 1))
            reply = read_head(stream)
            return reply + stream.read(int(re.findall(rb"(?i)content-length: (\d+)", reply)[0]))

    return serve(stack, forward)
