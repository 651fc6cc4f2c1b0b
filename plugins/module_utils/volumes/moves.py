"""Finds the volumes whose storage has changed, so that no service starts without its data."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..swarm import pins
from ..swarm.state import node_of
from .directories import Volume

MANUAL = "docs/run/volumes.md#move-a-volume"


class MoveError(Exception):
    """The message is for the operator."""


def holders(volume: Volume, nodes: Sequence[pins.Json]) -> list[pins.Json]:
    return pins.holders(volume["application"], nodes).get(volume["docker_name"], [])


def planned(
    volumes: Sequence[Volume],
    root: Path,
    nodes: Sequence[pins.Json],
    local: Mapping[str, Mapping[str, bool]],
    requested: Collection[str],
) -> list[dict[str, Any]]:
    """The volumes to move, each with its node's `address`.

    For each node in this run, `local` shows which Docker volumes have driver options, and thus their data elsewhere.
    """
    moves = []
    for volume in volumes:
        application, name = volume["application"], volume["docker_name"]
        path = root / application / volume["name"]
        addresses = [node_of(dict(node)).address for node in holders(volume, nodes)]
        if volume["storage"] != "replicated":
            if path.exists():
                raise MoveError(
                    f"The volume {name} is no longer replicated, but its data is in {path}. Restore the setting, or "
                    f"move the data as {MANUAL} describes. Or add -e abandon_data={application}/volumes/{volume['name']}."
                )
        elif addresses and application not in requested:
            raise MoveError(
                f"The volume {name} has its data on one node. To stop its services and copy the data, run `ansible-playbook "
                f"sutazai.platform.applications -e move_volumes={application}`. Or add {volume['name']} to local_volumes."
            )
        elif len(addresses) == 1 and local.get(addresses[0], {}).get(name) is False:
            moves.append({**volume, "address": addresses[0]})
        elif addresses:
            raise MoveError(
                f"Moving {name} needs one node in this run with that volume, without driver_opts, and with the label "
                f"{pins.label(application, name)}. The label is on {', '.join(addresses)}. Include that node, or copy "
                f"the data to {path} and remove the label."
            )
        elif not path.exists() and (found := sorted(address for address in local if name in local[address])):
            raise MoveError(
                f"The Docker volume {name} exists on {', '.join(found)}, but no label shows which node has its data. "
                f"Copy the data to {path}, or create that directory to start empty."
            )
    return moves
