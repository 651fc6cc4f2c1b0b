"""How servers are asked that only hosts of the platform may ask: with the host's certificate, which is renewed while this process runs."""

from __future__ import annotations

import logging
import socket
import ssl
from collections.abc import Callable
from pathlib import Path
from typing import Protocol

import httpx

# It logs every request, of which a task has several.
logging.getLogger("httpx").setLevel(logging.WARNING)
# A model may be silent for minutes. A host that has lost its power is told from that by its kernel, which doesn't answer for 10 s.
LIVENESS = (
    (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1),
    (socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 4),
    (socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 2),
    (socket.IPPROTO_TCP, socket.TCP_KEEPCNT, 3),
)


class HostSettings(Protocol):
    @property
    def ca_file(self) -> Path | None: ...
    @property
    def cert_file(self) -> Path | None: ...
    @property
    def key_file(self) -> Path | None: ...
    @property
    def timeout_seconds(self) -> float: ...


def plain_transport(context: ssl.SSLContext | None) -> httpx.BaseTransport:
    return httpx.HTTPTransport(verify=context or False, trust_env=False, socket_options=LIVENESS)


class HostClient:
    def __init__(
        self,
        settings: HostSettings,
        tls: bool,
        transport: Callable[[ssl.SSLContext | None], httpx.BaseTransport] = plain_transport,
    ) -> None:
        self._settings, self._tls, self._transport = settings, tls, transport
        self._certificate_of = self._written_at()
        self._client = self._made()

    def current(self) -> httpx.Client:
        if (certificate_of := self._written_at()) != self._certificate_of:
            # The one before expires soon. Answers that are being read keep their connection.
            self._client, self._certificate_of = self._made(), certificate_of
        return self._client

    def _written_at(self) -> list[int]:
        """During a CA rotation, a server can get its new certificate before this host does, so the CA bundle counts too."""
        files = (self._settings.ca_file, self._settings.cert_file) if self._tls else ()
        return [file.stat().st_mtime_ns for file in files if file]

    def _made(self) -> httpx.Client:
        context = None
        if self._tls:
            context = ssl.create_default_context(cafile=self._settings.ca_file)
            if self._settings.cert_file:
                context.load_cert_chain(self._settings.cert_file, self._settings.key_file)
        timeout = httpx.Timeout(self._settings.timeout_seconds, connect=5)
        return httpx.Client(timeout=timeout, trust_env=False, transport=self._transport(context))
