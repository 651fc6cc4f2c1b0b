# Apache License 2.0 (see LICENSE)
"""Whether a Swarm's services have recovered from the restart of one node's engine. Pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.swarm.spread import running

Answer = Mapping[str, Any]


def replicas(services: Sequence[Answer], tasks: Sequence[Answer], ended: Collection[str] = ()) -> dict[str, Any]:
    """Running and desired tasks by service name. Managers still list the tasks in `ended` as running just after a restart."""
    counts = Counter(task.get("ServiceID") for task in running(tasks) if task["ID"] not in ended)
    return {
        service["Spec"]["Name"]: {
            "running": counts[service["ID"]],
            "desired": (service.get("ServiceStatus") or {}).get("DesiredTasks", 0),
        }
        for service in services
    }


def shortfalls(before: Answer, now: Answer) -> list[str]:
    """Services that run fewer tasks than before, unless they were scaled down or removed since."""
    return [
        f"{name} runs {state['running']} of {wanted} replicas"
        for name, state in sorted(now.items())
        if name in before and state["running"] < (wanted := min(before[name]["running"], state["desired"]))
    ]
