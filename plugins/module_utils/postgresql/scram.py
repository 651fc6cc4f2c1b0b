# Apache License 2.0 (see LICENSE)
"""SCRAM-SHA-256 verifiers for ASCII passwords (RFC 5803), so that no statement contains a password."""

from __future__ import annotations

import hashlib
import hmac
import re
from base64 import b64decode, b64encode


def verifier(password: str, salt: bytes, iterations: int = 4096) -> str:
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, iterations)
    stored_key = hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest()
    server_key = hmac.digest(salted, b"Server Key", "sha256")
    return "SCRAM-SHA-256${}:{}${}:{}".format(
        iterations, *(b64encode(part).decode() for part in (salt, stored_key, server_key))
    )


def matches(password: str, stored: str | None) -> bool:
    found = re.match(r"SCRAM-SHA-256\$(\d+):([^$]+)\$", stored or "")
    return found is not None and verifier(password, b64decode(found[2]), int(found[1])) == stored
