"""Metrics about the autoscaler itself, in Prometheus' text format.

They are few and are all known at the end of a round, so a round is shown whole: no scrape sees half of one.
"""

from __future__ import annotations

import threading
from collections.abc import Mapping

from sutazai_runtime.core.metrics import Labels, render

#: Name, what it is, and what it says.
KNOWN: dict[str, tuple[str, str]] = {
    "sutazai_autoscaler_leader": ("gauge", "1 if this instance holds the leader lock."),
    "sutazai_autoscaler_held": ("gauge", "1 while autoscaling is paused by the hold key in Consul."),
    "sutazai_autoscaler_dry_run": ("gauge", "1 in dry run mode, in which decisions are logged but not applied."),
    "sutazai_autoscaler_last_round_timestamp_seconds": (
        "gauge",
        "Unix time of the last successful evaluation round.",
    ),
    "sutazai_autoscaler_rounds_total": ("counter", "Evaluation rounds by result."),
    "sutazai_autoscaler_replicas": ("gauge", "Desired replicas of the service."),
    "sutazai_autoscaler_running_replicas": ("gauge", "Running replicas of the service."),
    "sutazai_autoscaler_wanted_replicas": (
        "gauge",
        "Replicas that a rule recommends, before step limits, range and cooldowns.",
    ),
    "sutazai_autoscaler_min_replicas": ("gauge", "Minimum replicas that the rules and the service's labels allow."),
    "sutazai_autoscaler_max_replicas": ("gauge", "Maximum replicas that the rules and the service's labels allow."),
    "sutazai_autoscaler_metric_per_replica": ("gauge", "Value of a rule's metric per replica."),
    "sutazai_autoscaler_metric_missing": ("gauge", "1 if a rule's metric is missing, stale or incomplete."),
    "sutazai_autoscaler_decisions_total": ("counter", "Decisions by action and reason."),
    "sutazai_autoscaler_failed_changes_total": ("counter", "Scaling operations that failed."),
    "sutazai_swarm_used_failure_domains": ("gauge", "Failure domains in which a Swarm service has running tasks."),
    "sutazai_swarm_allowed_failure_domains": ("gauge", "Failure domains that a Swarm service's constraints allow."),
}


class Gauges:
    """Numbers by name and labels. What `round` sets replaces what the round before has set; counters go on."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._counters: dict[tuple[str, Labels], float] = {}
        self._shown: dict[tuple[str, Labels], float] = {}

    def count(self, name: str, **labels: str) -> None:
        assert KNOWN[name][0] == "counter", name
        with self._lock:
            key = name, tuple(sorted(labels.items()))
            self._counters[key] = self._counters.get(key, 0) + 1

    def show(self, numbers: Mapping[tuple[str, Labels], float]) -> None:
        assert {name for name, _ in numbers} <= KNOWN.keys()
        with self._lock:
            self._shown = dict(numbers)

    def render(self) -> str:
        with self._lock:
            numbers = {**self._shown, **self._counters}
        return render(KNOWN, numbers)
