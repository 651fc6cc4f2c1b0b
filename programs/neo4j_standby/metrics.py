"""The status in Prometheus' text format."""

from __future__ import annotations

from typing import Any


def render(status: dict[str, Any]) -> str:
    check = status["check"]
    gauges = (
        ("primary", "Whether Neo4j serves on this host.", status["state"] == "primary"),
        ("holds_lock", "Whether this host holds the lock.", status["holds_lock"]),
        ("epoch", "The number of promotions, including the first start.", status["epoch"]),
        ("standby_ready", "Whether the standby may be promoted automatically.", status["standby_ready"]),
        ("standby_lag_seconds", "The age of the oldest transaction that the standby may lack.", status["lag_seconds"]),
        ("replay_bytes", "The size of the transaction logs that a promotion must replay.", status["replay_bytes"]),
        ("check_passed", "Whether the last consistency check on this host passed.", check.get("passed")),
        ("check_timestamp_seconds", "The time of the last consistency check on this host.", check.get("time", 0)),
        ("diverged_copies", "The number of diverged data directories on this host.", len(status["diverged"])),
    )
    return "".join(
        f"# HELP sutazai_neo4j_{name} {text}\n# TYPE sutazai_neo4j_{name} gauge\nsutazai_neo4j_{name} {float(value)}\n"
        for name, text, value in gauges
        if value is not None
    )
