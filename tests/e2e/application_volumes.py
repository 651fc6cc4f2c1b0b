"""A local volume returns from the bucket on another node, and then becomes a replicated one. The tests run in order."""

from __future__ import annotations

import re

from tests.e2e.ledger import eventually
from tests.e2e.small_lab import IMAGE, LAB, play, set_application
from tests.e2e.test_applications import containers, get
from tests.paced import Paced

PROJECT = LAB.project / "files/folders"
SERVICES = ("applications.yml", "--tags=application_services")
FOLDERS = (
    "-e",
    "application=folders backup_component=applications restore_component=applications restore_replace_data=true",
)
COMPOSE = "{services: {writer: {volumes: ['notes:/var/tmp']}}, volumes: {notes: {}}}"
READ = "cat /var/tmp/note; stat -c %u:%a /var/tmp /var/tmp/note"
IDLE = {"image": IMAGE, "entrypoint": ["sleep", "infinity"], "init": True, "healthcheck": {"disable": True}}
LOCAL = {"name": "folders", "compose_file": "files/folders/compose.yml", "services": {"writer": IDLE}}
REPLICATED = {
    **LOCAL,
    "replicate_volumes": True,
    "services": {
        "writer": {**IDLE, "volumes": ["./data:/data"]},
        "reader": {**IDLE, "volumes": ["./data/documents:/documents:ro"], "deploy": {"mode": "global"}},
    },
}


def run(platform, service: str, command: str) -> list[str]:
    found = containers(platform, f"folders_{service}")
    return [node.run(f"docker exec {container} sh -ec '{command}'", check=False) for node, container in found]


def test_a_local_volume_returns_from_the_bucket_on_another_node(platform, edge):
    (PROJECT / "data/documents").mkdir(parents=True, exist_ok=True)
    (PROJECT / "data/documents/first").write_text("seed\n")
    (PROJECT / "compose.yml").write_text(COMPOSE)
    set_application(LOCAL)
    play("applications.yml")
    before = run(platform, "writer", f"echo kept > /var/tmp/note; {READ}")
    assert "kept" in before[0]
    play("backup.yml", *FOLDERS)
    ((old, _container),) = containers(platform, "folders_writer")
    new = next(node.name for node in platform.group("agents") if node is not old)
    old.run("docker node update --label-rm volume.sutazai.folders.folders_notes $(docker info -f {{.Swarm.NodeID}})")
    with Paced(lambda number: get(edge, f"blog/api/psycopg_client/{number}"), 0.5, AssertionError) as blog:
        play("restore_from_bucket.yml", *FOLDERS, "-e", f"restore_without=intact restore_host={new}")
    assert blog.acknowledged and blog.errors == []
    assert set(map(str, blog.acknowledged)) <= set(get(edge, "blog/api/psycopg_client/last")["seen"])
    assert run(platform, "writer", READ) == before
    assert containers(platform, "folders_writer")[0][0].name == new


def test_a_volume_moves_only_on_request(platform):
    before = run(platform, "writer", READ)
    set_application(REPLICATED)
    assert "move_volumes=folders" in play(*SERVICES, fails=True)
    play("applications.yml", "-e", "move_volumes=folders")
    assert run(platform, "writer", READ) == before
    assert "volume.sutazai" not in platform.group("swarm_managers")[0].run("docker service inspect folders_writer")


def test_a_nested_folder_has_the_same_files_on_every_host(platform):
    run(platform, "writer", "echo more >> /data/documents/first")
    assert run(platform, "reader", "cat /documents/first") == ["seed\nmore\n"] * 3


def test_a_link_in_place_of_a_folder_does_not_mount_a_host_path(platform):
    (node, container), *_others = containers(platform, "folders_reader")
    run(platform, "writer", "mv /data/documents /data/real; ln -s /var/tmp /data/documents")
    node.run(f"docker kill {container}")
    try:
        tasks = "docker service ps --no-trunc folders_reader"
        eventually(lambda: "escapes the base directory" in node.run(tasks), "a task that fails to start", 90)
    finally:
        run(platform, "writer", "rm /data/documents; mv /data/real /data/documents")
    eventually(lambda: run(platform, "reader", "cat /documents/first") == ["seed\nmore\n"] * 3, "all readers")


def test_no_task_runs_on_a_host_without_the_mount(platform):
    node = platform.group("agents")[0]
    node.run("systemctl stop sutazai-volumes")
    try:
        tasks = "docker service ps --no-trunc folders_reader"
        eventually(lambda: "no such file or directory" in node.run(tasks), "a task that fails to start")
        assert node.name not in [each.name for each, _container in containers(platform, "folders_reader")]
        assert node.run("ls -A /srv/sutazai-volumes") == ""
    finally:
        node.run("systemctl start sutazai-volumes")
    eventually(lambda: run(platform, "reader", "cat /documents/first") == ["seed\nmore\n"] * 3, "all readers")


def test_the_last_backup_of_an_abandoned_volume_restores_the_replicated_files(platform):
    play("backup.yml", *FOLDERS)
    (PROJECT / "compose.yml").write_text(COMPOSE.replace("notes", "drafts"))
    play("applications.yml", "-eabandon_data=folders/volumes/notes")
    play("backup.yml", *FOLDERS)
    kept = r"(\w+) manual, complete, kept because later backups may lack data of [\w/., ]*volumes/notes"
    (moment,) = re.findall(kept, play("restore.yml", *FOLDERS, "--check"))
    (PROJECT / "compose.yml").write_text(COMPOSE)
    play("applications.yml", "-eabandon_data=folders/volumes/drafts")
    assert run(platform, "writer", "rm /var/tmp/note; echo wrong | tee /data/documents/later") == ["wrong\n"]
    play("restore.yml", *FOLDERS, f"-erestore_from={moment}")
    assert run(platform, "writer", "cat /var/tmp/note") == ["kept\n"]
    assert run(platform, "reader", "cat /documents/*") == ["seed\nmore\n"] * 3


def test_delete_data_deletes_the_replicated_files(platform):
    set_application({"name": "folders", "state": "absent", "delete_data": True})
    play("applications.yml")
    assert "folders" not in platform.group("agents")[0].run("ls /srv/sutazai-volumes")
