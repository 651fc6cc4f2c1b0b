"""The signed identity header. The load balancers create it, and so can trusted programs. docs/lookup/gateway.md describes the format."""

from __future__ import annotations

import base64
import hmac
import re
import time
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from http import HTTPStatus
from pathlib import Path
from typing import Literal
from urllib.parse import unquote

from pydantic import Field
from pydantic_settings import SettingsConfigDict

from sutazai_runtime.agent.callers import CONSUMER, Caller, ranges_of
from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.core.settings import CannotStart, Settings, read_secrets

HEADER = "x-sutazai-identity"
EDGE_REQUEST_ID = "x-edge-request-id"
FORMAT = re.compile(
    r"(?P<signed>v1 (?P<time>[0-9]{1,12}) (?P<id>[!-~]+) (?P<method>[!-~]+) (?P<path>/[!-~]*) (?P<consumer>[!-~]+) "
    r"(?P<tenants>[!-~]+) (?P<subject>[A-Za-z0-9_-]+)) (?P<signature>[0-9a-f]{64})"
)
NO_SUBJECT = "-"
SHORTEST_KEY = 32
#: How far the signer's clock may be ahead of the agent's.
CLOCK_SKEW_SECONDS = 300

Headers = Sequence[tuple[str, str]]


class IdentitySettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_IDENTITY_")

    mode: Literal["none", "signed", "gateway"] = Field(
        "none", description="none: no identity is needed; signed: a signed identity; gateway: the unsigned header"
    )
    keys_file: Path | None = Field(None, description="file with the accepted signing keys, one on each line")
    path_prefixes: str = Field("", description="comma-separated prefixes that a gateway removes from the signed path")
    # A gateway may buffer a slow upload, or repeat a request whose agent failed after up to 600 s.
    max_age_seconds: int = Field(900, gt=0, description="how long a signed identity is valid")


def signature_of(key: str, text: str) -> str:
    return hmac.digest(key.encode(), text.encode(), "sha256").hex()


@dataclass(frozen=True)
class Signer:
    """Signs the requests of a trusted program that calls agents directly. The key's holder can act for any tenant."""

    key: str = field(repr=False)
    consumer: str
    #: Such as `42,100-199`, or `*` for all tenants.
    tenants: str
    subject: str = ""

    def headers(self, method: str, path: str) -> dict[str, str]:
        """For one HTTP request. `path` has no query."""
        subject = base64.urlsafe_b64encode(self.subject.encode()).rstrip(b"=").decode() or NO_SUBJECT
        text = f"v1 {int(time.time())} {uuid.uuid4()} {method} {path} {self.consumer} {self.tenants} {subject}"
        value = f"{text} {signature_of(self.key, text)}"
        if not FORMAT.fullmatch(value):
            raise ValueError("method, path, consumer and tenants must be non-empty ASCII text without spaces")
        return {HEADER: value}

    def metadata(self, method: str) -> tuple[tuple[str, str], ...]:
        """For one gRPC call of a method such as `/sutazai.agent.v1.Tasks/Submit`."""
        return tuple(self.headers("POST", method).items())


def unauthorized(reason: str) -> Problem:
    return Problem(HTTPStatus.UNAUTHORIZED, reason)


def subject_of(encoded: str) -> str:
    if encoded == NO_SUBJECT:
        return ""
    try:
        return base64.urlsafe_b64decode(f"{encoded}==").decode(errors="backslashreplace")
    except ValueError:
        raise unauthorized("the subject of the signed identity is not valid Base64") from None


def single_values(headers: Headers) -> dict[str, str]:
    """The identity headers. Parsers disagree about which of two values counts, so a duplicate is rejected."""
    found: dict[str, str] = {}
    for name, value in headers:
        if name in (HEADER, CONSUMER, EDGE_REQUEST_ID):
            if name in found:
                raise unauthorized(f"the request has more than one {name} header")
            found[name] = value
    return found


class Verifier:
    """Determines the caller of an HTTP request or a gRPC call."""

    def __init__(self, settings: IdentitySettings) -> None:
        self._settings = settings
        self._prefixes = {"", *(prefix.strip().rstrip("/") for prefix in settings.path_prefixes.split(","))}
        self._keys = read_secrets(settings.keys_file, "SUTAZAI_IDENTITY_KEYS_FILE") if settings.mode == "signed" else []
        if any(len(key) < SHORTEST_KEY for key in self._keys):
            raise CannotStart(
                f"a key in {settings.keys_file} (SUTAZAI_IDENTITY_KEYS_FILE) has fewer than {SHORTEST_KEY} characters. "
                "Generate a key with openssl rand -hex 32"
            )

    def caller(self, method: str, path: str, headers: Headers) -> Caller:
        """`path` is decoded, and the names in `headers` are in lower case. Raises a Problem with the status 401."""
        values = single_values(headers)
        if self._settings.mode == "signed":
            return self._signed(method, path, values)
        caller = Caller.of(values)
        if self._settings.mode == "gateway" and not (caller.name and ";" in values[CONSUMER]):
            raise unauthorized("the request does not name an API consumer. Send it through the gateway")
        return caller

    def _signed(self, method: str, path: str, values: Mapping[str, str]) -> Caller:
        if HEADER not in values:
            raise unauthorized("the request has no signed identity. Send it through the load balancers")
        found = FORMAT.fullmatch(values[HEADER])
        if not found or not any(
            hmac.compare_digest(signature_of(key, found["signed"]), found["signature"]) for key in self._keys
        ):
            raise unauthorized("the signed identity is malformed, or was signed with a key that this agent lacks")
        if not -CLOCK_SKEW_SECONDS <= time.time() - int(found["time"]) <= self._settings.max_age_seconds:
            raise unauthorized("the signed identity has expired or is not valid yet. Check the hosts' clocks")
        same_path = path.startswith("/") and unquote(found["path"]) in (prefix + path for prefix in self._prefixes)
        if not same_path or found["method"] != method or values.get(EDGE_REQUEST_ID, found["id"]) != found["id"]:
            raise unauthorized("the signed identity belongs to a different request")
        return Caller(found["consumer"], ranges_of(found["tenants"]), subject_of(found["subject"]))
