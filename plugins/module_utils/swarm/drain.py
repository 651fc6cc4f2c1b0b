# Apache License 2.0 (see LICENSE)
"""Waiting until drained nodes of a Swarm have nothing left to do."""

from __future__ import annotations

import time

from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import Engine
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.removal import (
    grace_seconds,
    services_on,
    unsettled,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import Node


class NotSettled(Exception):
    """What ran on drained nodes doesn't run elsewhere in time."""


def running_on(engine: Engine, nodes: list[Node]) -> set[str]:
    """To be asked before the nodes are drained: afterwards nobody knows what ran there."""
    return services_on(nodes, engine.get("/tasks")) if nodes else set()


def settle(
    engine: Engine, nodes: list[Node], watched: set[str], seconds: int, whole: bool = True, returning: bool = False
) -> None:
    """Wait until nothing runs on these nodes and the watched services are whole without them."""
    deadline = time.monotonic() + seconds
    while problems := unsettled(
        nodes, tasks := engine.get("/tasks"), engine.get("/services?status=true"), watched, whole, returning
    ):
        if time.monotonic() >= deadline + grace_seconds(nodes, tasks):
            raise NotSettled(
                f"Draining did not finish within {seconds} s ({'; '.join(problems)}). The nodes stay drained and get "
                "no new tasks. Run `docker service ps` to see why the tasks do not start on other nodes. Typical "
                "causes are a lack of capacity, placement constraints or a missing image. Then run the playbook "
                "again."
            )
        time.sleep(1)
