"""An httpx transport whose reads can be interrupted, also while the model server is silent."""

from __future__ import annotations

import math
import ssl
import time
from typing import Any

import httpcore
import httpx

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.host_client import LIVENESS

SLICE_SECONDS = 0.25
# How long a model server may be silent before it is checked.
SILENCE_SECONDS = 5.0
# Below the 60 s of the proxy in front of a model server. With httpx's 5 s, most requests would start with a TLS handshake.
KEEP_ALIVE_SECONDS = 50
IDLE_CONNECTIONS = 64


class _Stream(httpcore.NetworkStream):
    def __init__(self, stream: httpcore.NetworkStream) -> None:
        self._stream = stream

    def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        call, deadline = model_call.current(), time.monotonic() + (timeout or math.inf)
        check_at, hangs = time.monotonic() + SILENCE_SECONDS, False
        while True:
            call.check()
            try:
                data = self._stream.read(max_bytes, SLICE_SECONDS)
                call.while_queued = None
                return data
            except httpcore.ReadTimeout as error:
                # Only the kernel's timeout has an errno. It means that the host is down.
                if getattr(error.__cause__, "errno", None):
                    raise httpcore.ReadError(str(error)) from error
                if time.monotonic() > deadline:
                    raise
                # Only after another read, because output can arrive during the check.
                if hangs:
                    raise httpcore.ReadError("the model server has stopped responding") from error
            if time.monotonic() > check_at:
                hangs = call.server_hangs()
                check_at = time.monotonic() + SILENCE_SECONDS
            if call.while_queued:
                call.while_queued()

    def write(self, buffer: bytes, timeout: float | None = None) -> None:
        self._stream.write(buffer, timeout)

    def close(self) -> None:
        self._stream.close()

    def start_tls(self, *arguments: Any, **options: Any) -> httpcore.NetworkStream:
        return _Stream(self._stream.start_tls(*arguments, **options))

    def get_extra_info(self, info: str) -> Any:
        return self._stream.get_extra_info(info)


class _Network(httpcore.SyncBackend):
    def connect_tcp(self, *arguments: Any, **options: Any) -> httpcore.NetworkStream:
        return _Stream(super().connect_tcp(*arguments, **options))


class InterruptibleTransport(httpx.HTTPTransport):
    """httpx has no option for httpcore's network backend, so this class creates the pool itself."""

    def __init__(self, context: ssl.SSLContext | None) -> None:
        self._pool = httpcore.ConnectionPool(
            ssl_context=context,
            max_connections=None,
            max_keepalive_connections=IDLE_CONNECTIONS,
            keepalive_expiry=KEEP_ALIVE_SECONDS,
            socket_options=LIVENESS,
            network_backend=_Network(),
        )
