"""The formats of certificates, and of keys that sign requests or derive passwords."""

from __future__ import annotations

import hmac
import re

CERTIFICATE = r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----"


def is_key(value: object) -> bool:
    """At least 32 ASCII characters without spaces."""
    return isinstance(value, str) and re.fullmatch(r"[!-~]{32,}", value) is not None


def key_fingerprint(key: str) -> str:
    return hmac.digest(key.encode(), b"fingerprint", "sha256").hex()


def served_fingerprint(digest: str) -> str:
    """Returns the name of a consumer's key, from the start of its SHA-256. The digest itself is a secret."""
    return key_fingerprint(digest[:16])[:12]
