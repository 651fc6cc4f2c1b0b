"""Tracks which API keys, JWT issuers' keys and signing keys a platform has revoked.

The hosts store a counter for each key's fingerprint. It is odd while the key is valid, and even once the key is revoked.
So the highest counter is the current one, whichever runs a host has missed.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common.keys import key_fingerprint, served_fingerprint

SIGNING = "signing-"


@dataclass(frozen=True)
class Keys:
    """The keys that an inventory would deploy."""

    #: A description for each fingerprint.
    listed: dict[str, str]
    authenticates: bool

    def accepts(self, fingerprint: str) -> bool:
        return fingerprint in self.listed or not (self.authenticates or fingerprint.startswith(SIGNING))


def of_inventory(consumers: Iterable[Mapping[str, Any]], signing_keys: Iterable[object]) -> Keys:
    listed = {SIGNING + key_fingerprint(str(key))[:12]: "a key in platform_identity_keys" for key in signing_keys}
    authenticates = False
    for consumer in consumers:
        authenticates = True
        for key in [*(consumer.get("keys") or []), *(consumer.get("issuer") or {}).get("public_keys", [])]:
            digest = hashlib.sha256(str(key).encode()).hexdigest()
            listed[served_fingerprint(digest)] = f"a key of the consumer {consumer.get('name')}"
    return Keys(listed, authenticates)


def merged(records: Iterable[Mapping[str, int]]) -> dict[str, int]:
    counters: dict[str, int] = {}
    for record in records:
        counters |= {key: max(count, counters.get(key, 0)) for key, count in record.items()}
    return counters


def refusal(counters: Mapping[str, int], keys: Keys, served: Collection[Collection[str]], consent: str) -> str:
    """Returns the error, or "". A key that every load balancer still accepts does not return."""
    returning = {
        key: count
        for key, count in sorted(counters.items())
        if count % 2 == 0 and keys.accepts(key) and not (served and all(key in each for each in served))
    }
    code = f"keys-{key_fingerprint(str(returning))[:8]}"
    if not returning or consent == code:
        return ""
    names = sorted({keys.listed.get(key, "all revoked API keys, because it has no consumers") for key in returning})
    return (
        f"This inventory would restore revoked keys: {'; '.join(names)}. Pull the current inventory, or replace those "
        f"keys with new ones. To accept them again on purpose, add -e platform_restore_keys={code}."
    )


def updated(counters: Mapping[str, int], keys: Keys, served: Iterable[Collection[str]]) -> dict[str, int]:
    """Returns the counters after a deployment. The served keys include those that an earlier release has deployed."""
    known = merged([counters, *(dict.fromkeys(each, 1) for each in (keys.listed, *served))])
    return {key: count + (count % 2 != keys.accepts(key)) for key, count in known.items()}
