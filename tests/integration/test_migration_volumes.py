"""Volumes move with the real rsync. A script takes the place of ssh, and starts the volume server as its forced command does."""

from __future__ import annotations

import json
import mmap
import os
import shutil
import subprocess
import sys

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import volume_server
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.migration.volume_link import Link
from ansible_collections.sutazai.platform.plugins.modules import migration_volumes

pytestmark = pytest.mark.skipif(
    os.getuid() != 0 or not shutil.which("rsync"), reason="rsync's chroot needs root and rsync"
)
SSH = """#!/bin/sh
while [ "$1" != old ]; do shift; done
shift
SSH_ORIGINAL_COMMAND="$*" exec {python} -IS {server} {directory}
"""
#: Debian's 3.2.7-1+deb12u6 fails with this option.
RSYNC = """#!/bin/sh
case "$*" in *--delete-missing-args* | $REJECTED) exit 2 ;; esac
exec {rsync} "$@"
"""
ODD_NAMES = ["#comment", ";also", "line\nbreak", "-rf", os.fsdecode(b"latin-\xe4"), "a b*[x]"]


class Sides:
    def __init__(self, directory):
        self.directory, self.old, self.new = directory, directory / "old", directory / "root/shop/files"
        self.records, self.server = directory / "root/shop/.migration/key", directory / "server"
        for path in (self.old, self.new, self.server, directory / "node"):
            path.mkdir(parents=True)
        (directory / "node/key").touch()
        (self.server / "volumes.json").write_text(json.dumps({"key": str(self.old)}))
        (self.new / "from the first start").write_text("image")
        for name in ("kept", "same size", "deleted", "dir/deep/file", "becomes a file/file", "a/x", "b/x", *ODD_NAMES):
            (self.old / name).parent.mkdir(parents=True, exist_ok=True)
            (self.old / name).write_bytes(os.fsencode(name))

    def run(self, step, to="new", check=False, **options):
        given = {"directory": self.directory / "node", "root": str(self.directory / "root"), "application": "shop"}
        given |= {"address": "old", "port": 1, "host_key": "", "accept_loss": False, "step": step, "to": to}
        volumes = [{"key": "key", "name": "company_files", "path": str(self.new), "volume": ""}]
        return migration_volumes.run({**given, "volumes": volumes, **options}, check)

    def move(self, to, meanwhile=lambda: None):
        self.run("compare", to)
        self.run("catch_up", to)
        meanwhile()
        return self.run("switch", to)


@pytest.fixture
def sides(tmp_path, monkeypatch):
    found = Sides(tmp_path)
    (tmp_path / "ssh").write_text(
        SSH.format(python=sys.executable, server=volume_server.__file__, directory=found.server)
    )
    (tmp_path / "rsync").write_text(RSYNC.format(rsync=shutil.which("rsync")))
    for name in ("ssh", "rsync"):
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(os.path, "ismount", lambda _path: True)
    monkeypatch.setattr(migration_volumes, "RESERVE", 0)
    return found


def content(directory):
    """tar records content, owners, modes, links and extended attributes."""
    options = ["--sort=name", "--numeric-owner", "--xattrs", "--format=posix"]
    options.append("--pax-option=exthdr.name=x,exthdr.mtime=0,delete=atime,delete=ctime")
    return subprocess.run(["tar", "-c", *options, "-C", directory, "."], check=True, capture_output=True).stdout


def rewrite_unnoticed(path):
    before = path.stat()
    path.write_text(path.read_text().swapcase())
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def change_everything(root):
    rewrite_unnoticed(root / "same size")
    (root / "deleted").unlink()
    shutil.rmtree(root / "dir")
    shutil.rmtree(root / "becomes a file")
    (root / "becomes a file").symlink_to("/etc")
    for old, new in ("ac", "ba", "cb"):
        (root / old).rename(root / new)
    for name in ODD_NAMES:
        (root / name).write_text("changed")
    (root / "new/empty").mkdir(parents=True)
    os.link(root / "kept", root / "new/link")
    os.mkfifo(root / "new/pipe")
    os.chown(root, 7474, 7474)
    (root / "kept").chmod(0o4750)


@pytest.mark.parametrize("changed_on", ["old", "new"])
def test_changes_after_the_comparison_reach_the_other_side(sides, changed_on):
    sides.run("copy")
    if changed_on == "new":
        sides.move("new")
    source = getattr(sides, changed_on)
    sides.move("new" if changed_on == "old" else "old", lambda: change_everything(source))
    assert (source / "same size").read_text() == "SAME SIZE"
    assert content(sides.old) == content(sides.new)


def test_the_stop_copies_only_the_last_changes(sides):
    sides.run("compare")
    change_everything(sides.old)
    sides.run("catch_up")
    (sides.old / "same size").write_text("again")
    assert sides.run("switch")["says"][0].startswith("Copied and compared 1 changed files")
    assert content(sides.old) == content(sides.new)


def test_the_comparison_repairs_a_copy_with_the_same_size_and_time(sides):
    sides.run("copy")
    rewrite_unnoticed(sides.new / "same size")
    sides.move("new")
    assert content(sides.old) == content(sides.new)


def test_a_write_through_a_memory_map_is_copied(sides):
    with (sides.old / "kept").open("r+b") as file, mmap.mmap(file.fileno(), 0) as memory:
        memory[0:1] = b"1"
        sides.run("compare")
        memory[0:1] = b"2"
    sides.run("switch")
    assert (sides.new / "kept").read_text() == "2ept"


def test_a_failed_start_returns_without_another_comparison(sides):
    sides.move("new", lambda: (sides.old / "short-lived").touch())
    (sides.new / "short-lived").unlink()
    change_everything(sides.new)
    expected = content(sides.new)
    sides.run("switch", "old")
    assert content(sides.old) == expected


def test_a_repeated_step_does_not_overwrite_the_side_in_use(sides):
    sides.move("new")
    (sides.new / "kept").write_text("newer")
    assert not any(sides.run(step)["changed"] for step in ("copy", "compare", "switch"))
    with pytest.raises(Stopped, match="Roll back phase 2 first"):
        sides.run("remove")
    assert (sides.new / "kept").read_text() == "newer"


def test_the_old_copy_is_read_only_while_it_is_in_use(sides):
    sides.run("copy")
    link = Link(sides.directory / "node", "old", 1, "")
    with pytest.raises(Stopped, match="read only"):
        link.rsync(f"{sides.new}/", "old::key/")
    with pytest.raises(Stopped, match="delete key is unknown"):
        link.request("delete", "key", content=b"kept")


def test_a_write_to_the_old_copy_blocks_the_rollback_and_the_retirement(sides):
    sides.move("new")
    rewrite_unnoticed(sides.old / "same size")
    for step in ("compare", "end"):
        with pytest.raises(Stopped, match="has changed on the old host"):
            sides.run(step, "old", check=True)
    sides.run("compare", "old", accept_loss=True)
    sides.run("switch", "old")
    assert (sides.old / "same size").read_text() == "same size"


def test_the_retirement_can_be_repeated(sides):
    sides.move("new")
    for _run in range(2):
        sides.run("end")
    assert os.listdir(sides.records) == ["original"]


def test_an_unknown_directory_is_not_copied_over_the_old_files(sides):
    sides.move("new")
    shutil.rmtree(sides.directory / "root/shop")
    sides.new.mkdir(parents=True)
    with pytest.raises(Stopped, match="is not the directory"):
        sides.run("compare", "old")
    assert (sides.old / "kept").exists()


def test_a_lost_record_of_the_sides_stops_every_copy(sides):
    sides.move("new")
    (sides.server / "key.state").unlink()
    with pytest.raises(Stopped, match="has lost its record"):
        sides.run("copy")


@pytest.mark.parametrize("step", ["copy", "remove"])
def test_both_sides_keep_their_files_after_a_forced_rollback(sides, step):
    sides.move("new")
    (sides.new / "only new").touch()
    volume_server.Server(sides.server).force()
    (sides.old / "only old").touch()
    assert "were not copied back" in sides.run("compare", "old")["says"][0]
    assert not sides.run("switch", "old")["changed"]
    assert "kept-" in sides.run(step)["says"][0]
    assert (sides.old / "only old").exists()
    assert len(list(sides.records.glob("kept-*/only new"))) == 1


def test_a_full_rollback_restores_the_platforms_own_files(sides):
    before = content(sides.new)
    sides.move("new")
    sides.move("old")
    sides.run("remove")
    sides.run("remove")
    assert content(sides.new) == before


def test_a_disk_that_is_too_small_gets_no_copy(sides, monkeypatch):
    monkeypatch.setattr(migration_volumes, "RESERVE", 1)
    with pytest.raises(Stopped, match="Enlarge that disk"):
        sides.run("copy")
    assert os.listdir(sides.new) == ["from the first start"]


def test_a_rollback_without_space_for_the_old_files_needs_consent(sides, monkeypatch):
    sides.move("new")
    (sides.new / "deleted").unlink()
    monkeypatch.setattr(migration_volumes, "RESERVE", 1)
    with pytest.raises(Stopped, match="server-kept on the old host"):
        sides.run("compare", "old")
    assert sides.run("compare", "old", check=True, keep_files=False)["says"][0].startswith("The rollback deletes 1 ")
    assert (sides.old / "deleted").exists()
    assert sides.run("compare", "old", keep_files=False)["says"][1].endswith("No copy of them is kept.")


def test_phase_1_finds_an_old_host_that_cannot_receive_files(sides, monkeypatch):
    before = content(sides.old), content(sides.new)
    monkeypatch.setenv("REJECTED", "*--files-from*old::*/")
    with pytest.raises(Stopped, match="could not return"):
        sides.run("copy")
    assert (content(sides.old), content(sides.new)) == before


@pytest.mark.parametrize("steps", [["compare", "catch_up", "switch"], ["switch"]])
@pytest.mark.parametrize(("to", "source"), [("old", "new"), ("new", "old")])
def test_the_overwritten_files_stay_until_the_retirement(sides, to, source, steps):
    for side in ["new", source]:
        sides.move(side)
    target, before = getattr(sides, to), content(getattr(sides, to))
    shutil.rmtree(getattr(sides, source) / "dir")
    (getattr(sides, source) / "deleted").unlink()
    (getattr(sides, source) / "a/x").chmod(0o600)
    said = [sides.run(step, to) for step in steps][-1]["says"][1]
    (target / "kept").write_text("in place")
    kept = said.split()[-1].removesuffix(".")
    assert "deletes 2 files" in said
    assert content(kept) == before
    sides.move("new")
    sides.run("end")
    assert os.path.exists(kept) == (to == "old")


def test_a_forced_rollback_undoes_an_unfinished_one(sides):
    sides.move("new")
    before = content(sides.old)
    change_everything(sides.new)
    for step in ("compare", "catch_up", "compare"):
        sides.run(step, "old")
    volume_server.Server(sides.server).force()
    assert content(sides.old) == before
    assert next(sides.directory.glob("server-kept/key/*-unfinished/same size")).read_text() == "SAME SIZE"


@pytest.mark.parametrize("incomplete", [False, True])
def test_the_previous_releases_records_allow_a_rollback(sides, incomplete):
    sides.move("new")
    server = volume_server.Server(sides.server)
    state = {key: server.states()["key"][key] for key in ("name", "side", "token", "since", "digest")}
    server.save("key", {**state, "incomplete": incomplete})
    shutil.rmtree(sides.new / "dir")
    assert "deletes 1 files" in sides.move("old")["says"][1]
    assert content(sides.old) == content(sides.new)
