"""What the role consul writes for an agent's start, and what it leaves of a retired server."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_tasks import tasks_with

SERVERS = ["consul-1", "consul-2", "consul-3"]
INVENTORY = {
    "groups": {"consul_servers": SERVERS},
    "hostvars": {name: {"platform_address": f"10.0.0.{number}"} for number, name in enumerate(SERVERS, 1)},
}


def peers(host: str) -> dict:
    role = Role("consul", {**INVENTORY, "inventory_hostname": host})
    return json.loads(role.expression("{{ lookup('ansible.builtin.template', 'peers.json.j2') }}"))


def test_a_server_may_have_been_off_for_longer_than_a_week():
    """Consul refuses to start one that was, unless it is told otherwise: a platform that was switched off would stay so."""
    assert peers("consul-1")["server_rejoin_age_max"] == "8760h"
    assert "server_rejoin_age_max" not in peers("client-1")


def test_a_retired_server_can_be_one_again(tmp_path: Path):
    """With its old state, the server would start an election with former peers, or fail to start after a long downtime."""
    for name in ("raft", "serf", "server_metadata.json"):
        (tmp_path / name).mkdir()
    commands = tasks_with(Role("consul", INVENTORY), "ansible.builtin.command", "retire.yml")
    (task,) = [task for task in commands if "server_metadata.json" in str(task)]
    for item in task["loop"]:
        role = Role("consul", INVENTORY, __consul_data=str(tmp_path), item=item)
        subprocess.run(role.templar.template(task["ansible.builtin.command"]["argv"]), check=True)
    found = sorted(path.name.partition(".left-")[::2] for path in tmp_path.iterdir())
    assert [(name, bool(moment)) for name, moment in found] == [
        ("raft", True),
        ("serf", False),
        ("server_metadata.json", True),
    ]
