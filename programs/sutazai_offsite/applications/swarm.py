"""Reads the places of an application's volumes, and stops and starts its services.

Every service requires its application's node label. Changing that label also stops global and autoscaled services.
"""

from __future__ import annotations

import functools
import json
import time
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from ..restic import Problem, Settings
from .commands import run

APPLICATION = "sutazai.application"
RESTORING = "restoring"
LOST = "lost"
#: The constraint of a service that a migration has stopped.
STOPPED = "node.id == stopped"
REPLICAS = "sutazai.restore-replicas"
SERVICE = ("service", "--detach", "--no-resolve-image")
ATTEMPTS = 10


class Node(NamedTuple):
    id: str = ""
    is_leader: bool = False


def inspect(kind: str, names: Sequence[str]) -> list[Any]:
    return list(json.loads(run("docker", kind, "inspect", *names))) if names else []


def update(kind: str, *arguments: str) -> None:
    """Updates a node or service. Swarm rejects that if it has changed the object's status since Docker read it."""
    for remaining in reversed(range(ATTEMPTS)):
        try:
            run("docker", kind, "update", *arguments)
            return
        except Problem as problem:
            if not remaining or "out of sequence" not in str(problem):
                raise
        time.sleep(1)


@functools.cache
def _this_node() -> Node:
    state = json.loads(run("docker", "info", "--format={{json .Swarm}}"))
    is_leader = state["ControlAvailable"] and inspect("node", ["self"])[0]["ManagerStatus"].get("Leader", False)
    return Node(state["NodeID"], is_leader)


def this_node(settings: Settings) -> Node:
    return _this_node() if {"swarm_managers", "agents"} & set(settings["groups"]) else Node()


def wait(pending: Callable[[], list[str]], seconds: int, message: str) -> None:
    deadline = time.monotonic() + seconds
    while names := pending():
        if time.monotonic() > deadline:
            raise Problem(f"{message} within application_backups_service_seconds ({seconds}): {', '.join(names)}.")
        time.sleep(1)


def containers(application: str) -> list[str]:
    """The application's containers that run on this node."""
    tasks = run("docker", "ps", "--format={{.Names}}", "--filter=label=com.docker.swarm.task").split()
    labelled = run("docker", "ps", "--format={{.Names}}", f"--filter=label={APPLICATION}={application}").split()
    return sorted({*labelled, *(name for name in tasks if name.startswith(f"{application}_"))})


class Deployed:
    """An application, as a manager sees it."""

    def __init__(self, application: str) -> None:
        self.application, self.label = application, f"prepared.sutazai.{application}"
        self.nodes = {node["ID"]: node for node in inspect("node", run("docker", "node", "ls", "--quiet").split())}
        self.constraints = {
            each["Spec"]["Name"]: each["Spec"]["TaskTemplate"].get("Placement", {}).get("Constraints", [])
            for each in inspect("service", self.services("{{.ID}}"))
        }

    def services(self, template: str) -> list[str]:
        only = f"--filter=label={APPLICATION}={self.application}"
        return run("docker", "service", "ls", only, f"--format={template}").splitlines()

    def labelled(self, label: str) -> dict[str, str]:
        labels = {name: node["Spec"].get("Labels") or {} for name, node in self.nodes.items()}
        return {name: each[label] for name, each in labels.items() if label in each}

    def requiring(self, label: str) -> set[str]:
        wanted = f"node.labels.{label}==true"
        return {name for name, rules in self.constraints.items() if wanted in [each.replace(" ", "") for each in rules]}

    @property
    def ready(self) -> set[str]:
        return {name for name, node in self.nodes.items() if node["Status"]["State"] == "ready"}

    @property
    def is_held(self) -> bool:
        return RESTORING in self.labelled(self.label).values()

    def pin(self, volume: str) -> str:
        return f"volume.sutazai.{self.application}.{volume}"

    def holder(self, volume: str) -> str:
        """The volume's node, LOST, or "" if the volume has never been deployed."""
        nodes = list(self.labelled(self.pin(volume)))
        return nodes[0] if len(nodes) == 1 else LOST if nodes or self.requiring(self.pin(volume)) else ""

    def move(self, volume: str, target: str) -> None:
        for node in set(self.labelled(self.pin(volume))) - {target}:
            update("node", f"--label-rm={self.pin(volume)}", node)
        update("node", f"--label-add={self.pin(volume)}=true", target)

    def mark(self, value: str) -> None:
        for node in self.labelled(self.label):
            update("node", f"--label-add={self.label}={value}", node)

    def scale_to_zero(self) -> dict[str, str]:
        """Returns each service's earlier number of replicas, which a label keeps for later calls."""
        counts = {}
        for spec in (each["Spec"] for each in inspect("service", list(self.constraints))):
            replicas = spec["Mode"].get("Replicated", {}).get("Replicas")
            if count := spec["Labels"].get(REPLICAS) or replicas:
                counts[spec["Name"]] = str(count)
            if replicas:
                update(*SERVICE, "--replicas=0", f"--label-add={REPLICAS}={count}", spec["Name"])
        return counts

    def hold(self) -> None:
        """A task that Swarm moves to a node while that node's label changes can keep running there."""
        self.mark(RESTORING)
        self.scale_to_zero()

    def resume(self) -> None:
        """The first node with the label would get all waiting tasks, so none may wait."""
        counts = self.scale_to_zero()
        self.mark("true")
        for name, count in counts.items():
            update(*SERVICE, f"--replicas={count}", f"--label-rm={REPLICAS}", name)

    def starting(self) -> list[str]:
        """The services that lack replicas. Docker's own count includes the tasks of a node that is down."""
        pending = []
        for name, mode, replicas in (line.split("|") for line in self.services("{{.Name}}|{{.Mode}}|{{.Replicas}}")):
            if "job" not in mode and STOPPED not in self.constraints.get(name, ()):
                wanted = max(int(replicas.split()[0].split("/")[1]), mode == "global")
                states = run("docker", "service", "ps", "--format={{.DesiredState}} {{.CurrentState}}", name)
                if states.count("Running Running") < wanted:
                    pending.append(name)
        return pending
