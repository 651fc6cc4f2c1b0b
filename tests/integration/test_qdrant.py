"""Qdrant's restart, replacement and password rotation, against a simulated cluster."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.integration.modules import run_module
from tests.integration.noting_roles import Platform
from tests.integration.qdrant_cluster import ADDRESSES, PASSWORD, Cluster, uri_of

NEW = "the-password-that-follows"
# Records restarts and stops. A start gives the host a Raft state.
SERVICE = """
import json, os, pathlib
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"name": {}, "state": {}, "restart_paths": {"type": "list"}}, supports_check_mode=True)
state, log = json.loads(pathlib.Path(os.environ["STATE"]).read_text()), pathlib.Path(os.environ["LOG"])
if not module.check_mode:
    bootstrap = log.with_name("bootstrap.env")
    with log.open("a") as file:
        print(module.params["state"] or f"started {bootstrap.read_text()}".strip(), file=file)
    log.with_name("storage").mkdir(exist_ok=True)
    (log.parent / "storage/raft_state.json").write_text('{"this_peer_id": 9, "state": {"hard_state": {"term": 1}}}')
module.exit_json(changed=False, restart_needed=state.get("stale") in (module.params["restart_paths"] or []))
"""


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    started = Cluster(tmp_path_factory.mktemp("qdrant"))
    yield started
    started.close()


@pytest.fixture
def cluster(servers: Cluster) -> Cluster:
    servers.reset()
    return servers


def call(cluster: Cluster, module: str, check: bool = False, **options: Any) -> dict[str, Any]:
    login = {"members": cluster.members(), "api_key": PASSWORD, "ca_file": str(cluster.ca_file)}
    return run_module(module, login | options, check)


def problems(cluster: Cluster, **options: Any) -> str:
    return " ".join(call(cluster, "qdrant_cluster_info", **options)["problems"])


def peer(cluster: Cluster, directory: Path, step: str, **options: Any) -> dict[str, Any]:
    return call(cluster, "qdrant_peer", name="vectors-1", data_directory=str(directory), step=step, **options)


@pytest.mark.parametrize(
    ("fault", "message"),
    [
        (lambda c: vars(c.nodes["vectors-1"]).update(running=False), "vectors-1 does not respond"),
        (lambda c: vars(c.nodes["vectors-1"]).update(ready=False), "vectors-1 is not ready"),
        (lambda c: vars(c.nodes["vectors-1"]).update(has_leader=False), "vectors-1 has no leader"),
        (lambda c: vars(c.nodes["vectors-1"]).update(keys={NEW}), "vectors-1 rejects qdrant_password"),
        (lambda c: c.shards[0].update({1: "Dead"}), "dead or recovering replica: my docs/0"),
        (lambda c: c.shards[0].update({1: "Partial"}), "dead or recovering replica: my docs/0"),
    ],
)
def test_only_the_unhealthy_node_may_stop(cluster: Cluster, fault: Callable[[Cluster], None], message: str) -> None:
    fault(cluster)
    assert message in problems(cluster)
    assert message in problems(cluster, without="vectors-2")
    assert problems(cluster, without="vectors-1") == ""


def test_a_shard_with_one_replica_gets_a_warning(cluster: Cluster) -> None:
    cluster.shards[0] = {1: "Active"}
    result = call(cluster, "qdrant_cluster_info", without="vectors-1")
    assert result["problems"] == []
    assert "while vectors-1 is down: my docs/0" in json.dumps(result["warnings"])


@pytest.mark.parametrize("old_address", ["127.0.0.1", "127.0.0.9"])
def test_a_lost_peer_is_replaced_and_an_interrupted_copy_continues(
    cluster: Cluster, tmp_path: Path, old_address: str
) -> None:
    cluster.nodes["vectors-1"].running, cluster.peers[1] = False, uri_of(old_address)
    assert "-e qdrant_replace_member=vectors-1" in peer(cluster, tmp_path, "prepare")["msg"]
    assert peer(cluster, tmp_path, "prepare", replace=True, check=True)["changed"]
    assert (cluster.changes, list(tmp_path.iterdir())) == ([], [])
    for changed in (True, False):
        result = peer(cluster, tmp_path, "prepare", replace=True)
        assert (result["changed"], result["bootstrap"]) == (changed, "https://127.0.0.3:6335")
    assert peer(cluster, tmp_path, "replicate")["failed"]
    cluster.join("vectors-1", 4)
    cluster.transfers_finish = False
    for _ in range(2):
        assert "my docs/0, my docs/2" in peer(cluster, tmp_path, "replicate")["msg"]
    assert cluster.changes == ["remove 1", "copy 0 from 2 to 4"]
    cluster.transfers_finish = True
    assert peer(cluster, tmp_path, "replicate", wait_seconds=60)["changed"]
    assert not peer(cluster, tmp_path, "replicate")["changed"]
    assert cluster.changes[2:] == ["copy 2 from 3 to 4"]
    assert problems(cluster) == ""


@pytest.mark.parametrize(
    ("fault", "message"),
    [
        (lambda c: vars(c.nodes["vectors-1"]).update(running=True), "still responds to the leader"),
        (lambda c: c.shards[0].update({2: "Dead"}), "active replica of these shards: my docs/0"),
        (lambda c: vars(c).update(leader=0), "None of the other Qdrant nodes is the leader"),
        (lambda c: vars(c.nodes["vectors-2"]).update(keys={NEW}), "rejects qdrant_password"),
        (lambda c: c.peers.update({1: uri_of("127.0.0.8"), 7: uri_of("127.0.0.9")}), "Several Qdrant peers"),
    ],
)
def test_an_unsafe_removal_is_rejected(
    cluster: Cluster, tmp_path: Path, fault: Callable[[Cluster], None], message: str
) -> None:
    cluster.nodes["vectors-1"].running = False
    fault(cluster)
    assert message in peer(cluster, tmp_path, "prepare", replace=True)["msg"]
    assert cluster.changes == []


def store_raft_state(directory: Path, peer_id: int, term: int) -> None:
    (directory / "storage").mkdir(parents=True)
    state = {"this_peer_id": peer_id, "state": {"hard_state": {"term": term, "vote": 0, "commit": 0}}}
    (directory / "storage/raft_state.json").write_text(json.dumps(state))


@pytest.mark.parametrize("term", [0, 2])
def test_a_host_never_removes_its_own_peer(cluster: Cluster, tmp_path: Path, term: int) -> None:
    cluster.nodes["vectors-1"].running = False
    store_raft_state(tmp_path, 1, term)
    assert peer(cluster, tmp_path, "prepare", replace=True)["joined"] == bool(term)
    assert cluster.changes == []


class Role:
    """The role's real task files on vectors-1, without systemd."""

    def __init__(self, cluster: Cluster, directory: Path) -> None:
        self.directory = directory
        self.platform = Platform(
            directory,
            "qdrant",
            {"qdrant": list(ADDRESSES)},
            {"clustered_service": SERVICE},
            ("roles/qdrant", "plugins/modules"),
            qdrant_port=cluster.port,
            qdrant_tls_ca_file=str(cluster.ca_file),
            qdrant_password=PASSWORD,
            qdrant_wait_seconds=0,
        )
        (directory / "host_vars").mkdir()
        for name, address in ADDRESSES.items():
            data = directory if name == "vectors-1" else directory / name
            variables = {"platform_address": address, "qdrant_data_directory": str(data)}
            (directory / "host_vars" / f"{name}.json").write_text(json.dumps(variables))

    def run(self, *files: str, stale: object = "", **variables: object) -> str:
        """Returns the output of a failed run, or an empty string."""
        tasks = [{"ansible.builtin.include_role": {"name": "sutazai.platform.qdrant", "tasks_from": f}} for f in files]
        self.platform.write("playbooks/qdrant.yml", [{"hosts": "vectors-1", "tasks": tasks}])
        variables["__qdrant_settings_file"] = str(self.directory / "qdrant.yaml")
        variables["__qdrant_bootstrap_file"] = str(self.directory / "bootstrap.env")
        done = self.platform.run({"stale": str(stale)}, **variables)
        assert PASSWORD not in done.stdout
        return done.stdout + done.stderr if done.returncode else ""


@pytest.fixture
def role(cluster: Cluster, tmp_path: Path) -> Role:
    return Role(cluster, tmp_path)


def test_a_new_ca_restarts_a_node_only_if_the_others_have_recovered(cluster: Cluster, role: Role) -> None:
    assert role.run("rotate_certificate", stale=cluster.ca_file) == ""
    assert role.platform.noted() == ["restarted"]
    cluster.shards[0][2] = "Recovery"
    assert "was not stopped" in role.run("rotate_certificate", stale=cluster.ca_file)
    assert "was not stopped" in role.run("drain")
    assert role.platform.noted() == []


def test_the_bootstrap_node_creates_a_cluster_only_if_there_is_none(cluster: Cluster, role: Role) -> None:
    for node in cluster.nodes.values():
        node.running = False
    assert role.run("join", "service", "cluster") == ""
    assert role.platform.noted() == ["started"]
    assert (role.directory / "bootstrap.env").read_text() == "QDRANT_BOOTSTRAP=https://127.0.0.2:6335\n"
    (role.directory / "storage/raft_state.json").unlink()
    store_raft_state(role.directory / "vectors-2", 2, 2)
    assert "would create a second cluster" in role.run("join", "service")
    cluster.nodes["vectors-2"].running = cluster.nodes["vectors-3"].running = True
    assert role.run("join", "service", qdrant_replace_member="vectors-1") == ""
    assert (cluster.changes, role.platform.noted()) == (
        ["remove 1"],
        ["started QDRANT_BOOTSTRAP=https://127.0.0.3:6335"],
    )


@pytest.mark.parametrize(
    ("current", "wanted", "others_accept", "pending", "message"),
    [
        ((PASSWORD, None), (NEW, ""), False, False, "the old password is not in qdrant_alternate_password"),
        ((PASSWORD, None), (PASSWORD, NEW), False, False, ""),
        ((PASSWORD, NEW), (NEW, PASSWORD), False, False, "vectors-2, vectors-3 is down or does not accept"),
        ((PASSWORD, NEW), (NEW, PASSWORD), True, False, ""),
        ((NEW, PASSWORD), (NEW, ""), True, True, "still pending"),
        ((NEW, PASSWORD), (NEW, ""), True, False, ""),
    ],
)
def test_the_password_changes_only_in_steps_that_keep_the_cluster_together(
    cluster: Cluster,
    role: Role,
    current: tuple[str, str | None],
    wanted: tuple[str, str],
    others_accept: bool,
    pending: bool,
    message: str,
) -> None:
    settings = role.directory / "qdrant.yaml"
    settings.write_text(yaml.safe_dump({"service": {"api_key": current[0], "alt_api_key": current[1]}}))
    for name in ADDRESSES if others_accept else ["vectors-1"]:
        cluster.nodes[name].keys.add(NEW)
    passwords = {"qdrant_password": wanted[0], "qdrant_alternate_password": wanted[1]}
    output = role.run("password", stale=settings if pending else "", **passwords)
    assert message in output if message else output == ""
