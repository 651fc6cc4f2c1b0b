"""Checks on a host whether downloads would start, without storing anything."""

from __future__ import annotations

import http.client
import os
import ssl
import time
from collections.abc import Iterable, Mapping
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlsplit

from ansible.module_utils.urls import ConnectionError as UrlsConnectionError
from ansible.module_utils.urls import open_url

from ..bundle.download import environment, proxy_environment

#: A minimal host has no CAs until the role `base` installs them.
SYSTEM_CAS = "/etc/ssl/certs/ca-certificates.crt"
RETRY_DELAYS_SECONDS = (1, 2)


def _request(download: Mapping[str, Any]) -> tuple[str, bool]:
    """The error, or "", and whether a retry may help. Uses GET, because signed URLs reject HEAD."""
    try:
        with (
            environment(proxy_environment(download["proxy"], download["no_proxy"])),
            open_url(download["url"], timeout=download["timeout_seconds"], http_agent="sutazai.platform") as response,
        ):
            response.read(1)
    except HTTPError as error:
        return f"HTTP {error.code} {error.reason}", error.code >= 500
    except (OSError, UrlsConnectionError) as error:
        cause = getattr(error, "reason", None) or error
        if isinstance(cause, ssl.SSLCertVerificationError):
            return str(cause) if os.path.exists(SYSTEM_CAS) else "", False
        return str(cause), not isinstance(cause, TimeoutError)
    except (ValueError, http.client.InvalidURL):  # their texts may contain a password
        return "the URL is invalid", False
    except http.client.HTTPException:
        return "the response is not valid HTTP", True
    return "", False


def _error(download: Mapping[str, Any]) -> str:
    for delay in RETRY_DELAYS_SECONDS:
        error, temporary = _request(download)
        if not temporary:
            return error
        time.sleep(delay)
    return _request(download)[0]


def errors(downloads: Iterable[Mapping[str, Any]]) -> list[str]:
    """The error of each download, or "". A server that does not respond costs only one timeout for all its files."""
    unreachable: dict[str, str] = {}
    found = []
    for download in downloads:
        server = urlsplit(download["url"]).netloc
        error = unreachable.get(server) or _error(download)
        if server and not error.startswith("HTTP "):
            unreachable[server] = error
        found.append(error)
    return found
