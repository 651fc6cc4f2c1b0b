"""How the memory database stores, indexes and compares vectors.

Vectors are stored with length 1, so the cosine distance is 1 minus the inner product.
"""

from __future__ import annotations

import math
import operator
import struct
from collections.abc import Sequence

from psycopg import sql

from sutazai_runtime.core.errors import Refused

# pgvector's limits. Longer vectors are stored as bytea, or get no index.
MAX_VECTOR_DIMENSIONS = 16_000
MAX_INDEX_DIMENSIONS = 4_000
INDEX_PREFIX = "passages_hnsw_"


def normalized(vector: Sequence[float]) -> list[float]:
    length = math.hypot(*vector)
    if not vector or not math.isfinite(length):
        raise Refused("the embedding model returned a vector that is empty or not finite")
    return [value / (length or 1) for value in vector]


def pack(vector: Sequence[float]) -> bytes:
    return struct.pack(f"<{len(vector)}f", *vector)


def unpack(packed: bytes) -> tuple[float, ...]:
    return struct.unpack(f"<{len(packed) // 4}f", packed)


def literal(vector: Sequence[float]) -> str:
    """pgvector's text format. Rounding to single precision first keeps pgvector from rejecting tiny values."""
    return "[" + ",".join([f"{value:.9g}" for value in unpack(pack(vector))]) + "]"


def distance(one: Sequence[float], other: Sequence[float]) -> float:
    return 1.0 - float(sum(map(operator.mul, one, other)))


def indexed_expression(dimensions: int) -> sql.Composed:
    """Half precision halves the index and doubles its dimension limit. Only a query that orders by this expression can use the index."""
    return sql.SQL("(embedding::halfvec({}))").format(dimensions)
