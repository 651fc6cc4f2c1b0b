"""uvicorn's HTTP protocol with a limit on the request line and headers, which httptools would buffer without end."""

from __future__ import annotations

import json
from http import HTTPStatus

from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol

from sutazai_runtime.agent.handling import Problem

# Twice what HAProxy accepts, which leaves space for the headers that the proxies add.
MAX_HEAD_BYTES = 32_768


class LimitedProtocol(HttpToolsProtocol):
    """Counts the bytes since the parser last completed something, so the limit also covers a chunked body's trailers."""

    _pending = 0

    def data_received(self, data: bytes | memoryview) -> None:
        start = 0
        while start < len(data) and not self.transport.is_closing():
            part = data[start : start + MAX_HEAD_BYTES - self._pending]
            start += len(part)
            self._pending += len(part)
            super().data_received(part)
            if self._pending >= MAX_HEAD_BYTES and not self.transport.is_closing():
                self._reject()

    def on_headers_complete(self) -> None:
        self._pending = 0
        super().on_headers_complete()

    def on_body(self, body: bytes) -> None:
        self._pending = 0
        super().on_body(body)

    def on_message_complete(self) -> None:
        self._pending = 0
        super().on_message_complete()

    def _reject(self) -> None:
        status = HTTPStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
        detail = f"the request line and headers are larger than the limit of {MAX_HEAD_BYTES} bytes"
        body = json.dumps(Problem(status, detail).body())
        head = f"content-type: application/problem+json\r\ncontent-length: {len(body)}\r\nconnection: close"
        self.transport.write(f"HTTP/1.1 {status.value} {status.phrase}\r\n{head}\r\n\r\n{body}".encode())
        self.transport.close()
