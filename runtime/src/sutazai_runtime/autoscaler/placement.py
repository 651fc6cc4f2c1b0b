"""Where the tasks of a Swarm service run, and where its constraints allow them to run."""

from __future__ import annotations

import ipaddress
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

DOMAIN_LABEL = "sutazai.failure_domain"
CONSTRAINT = re.compile(r"\s*(\S+?)\s*(==|!=)\s*(.*?)\s*")
Document = Mapping[str, Any]


def _attributes(node: Document) -> dict[str, str]:
    description = node.get("Description") or {}
    platform = description.get("Platform") or {}
    engine_labels = (description.get("Engine") or {}).get("Labels") or {}
    return {
        "node.id": node["ID"],
        "node.hostname": description.get("Hostname", ""),
        "node.role": node["Spec"].get("Role", ""),
        "node.platform.os": platform.get("OS", ""),
        "node.platform.arch": platform.get("Architecture", ""),
        **{f"node.labels.{name}": value for name, value in (node["Spec"].get("Labels") or {}).items()},
        **{f"engine.labels.{name}": value for name, value in engine_labels.items()},
    }


def satisfies(node: Document, constraint: str) -> bool:
    parsed = CONSTRAINT.fullmatch(constraint)
    if not parsed:
        return False
    key, operator, wanted = parsed.groups()
    if key == "node.ip":
        try:
            matches = ipaddress.ip_address(node["Status"].get("Addr", "")) in ipaddress.ip_network(wanted, strict=False)
        except ValueError:
            return False
    else:
        matches = _attributes(node).get(key, "").lower() == wanted.lower()
    return matches == (operator == "==")


@dataclass(frozen=True)
class Placement:
    #: Running tasks on each node that is ready, active and allowed by the constraints.
    tasks: Mapping[str, int]
    #: The failure domain of each node that the constraints allow, even if the node is down or drained.
    domains: Mapping[str, str]

    @classmethod
    def of(cls, service_id: str, spec: Document, nodes: Sequence[Document], tasks: Sequence[Document]) -> Placement:
        constraints = ((spec.get("TaskTemplate") or {}).get("Placement") or {}).get("Constraints") or []
        allowed = [node for node in nodes if all(satisfies(node, constraint) for constraint in constraints)]
        running = Counter(
            task["NodeID"]
            for task in tasks
            if task["ServiceID"] == service_id and task["DesiredState"] == task["Status"]["State"] == "running"
        )
        return cls(
            {
                node["ID"]: running[node["ID"]]
                for node in allowed
                if node["Status"]["State"] == "ready" and node["Spec"]["Availability"] == "active"
            },
            {node["ID"]: (node["Spec"].get("Labels") or {}).get(DOMAIN_LABEL) or node["ID"] for node in allowed},
        )

    @property
    def running(self) -> int:
        return sum(self.tasks.values())

    @property
    def used_domains(self) -> int:
        return len({self.domains[node] for node, count in self.tasks.items() if count})

    @property
    def moves(self) -> int:
        """The number of tasks to move until the nodes' counts differ by at most one."""
        counts, moves = sorted(self.tasks.values()), 0
        while counts and counts[-1] - counts[0] > 1:
            counts = sorted([counts[0] + 1, *counts[1:-1], counts[-1] - 1])
            moves += 1
        return moves
