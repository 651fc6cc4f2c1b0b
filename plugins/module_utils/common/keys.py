"""The rule for keys that sign requests or derive passwords."""

from __future__ import annotations

import re


def is_key(value: object) -> bool:
    """At least 32 ASCII characters without spaces."""
    return isinstance(value, str) and re.fullmatch(r"[!-~]{32,}", value) is not None
