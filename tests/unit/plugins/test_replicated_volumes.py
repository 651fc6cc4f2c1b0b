"""The decisions that protect the data of replicated volumes."""

from __future__ import annotations

import os
import runpy
import tarfile

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import trees
from ansible_collections.sutazai.platform.plugins.module_utils.volumes import directories, moves
from ansible_collections.sutazai.platform.plugins.module_utils.volumes.members import layout

from tests.quality.project import CHECKOUT
from tests.unit.roles.rendering import Role

PROGRAM = runpy.run_path(str(CHECKOUT / "roles/glusterfs/files/sutazai_volumes.py"))
NEW = {"members": [], "served_before": False, "mounted_before": False}
CLIENT = {**NEW, "mounted_before": True}
NO_DISK = {**CLIENT, "served_before": True}
ABC, DBC = ({**NO_DISK, "members": list(names)} for names in ("abc", "dbc"))
DOWN = {"unreachable": True}


@pytest.mark.parametrize(
    ("found", "consent", "order", "empty"),
    [
        ({"a": NEW, "b": NEW, "c": NEW}, "", "abc", "abc"),
        ({"a": {**NEW, "members": list("abc")}, "b": NEW, "c": NEW}, "", "abc", "bc"),
        ({"c": ABC, "b": DOWN, "a": ABC}, "", "abc", ""),
        ({"a": ABC, "b": NEW, "c": ABC}, "", "abc", "b"),
        ({"b": ABC, "c": ABC, "d": CLIENT}, "", "dbc", "d"),
        ({"b": DBC, "c": ABC, "d": CLIENT}, "", "dbc", "d"),
        ({"a": NO_DISK, "b": NEW, "c": ABC}, "ab", "abc", "ab"),
    ],
)
def test_a_copy_keeps_its_position(found, consent, order, empty):
    result = layout(list(found), found, list(found), list(consent))
    assert (result["problem"], result["order"], result["empty"]) == ("", list(order), list(empty))


@pytest.mark.parametrize(
    ("found", "run", "message"),
    [
        ({"a": NO_DISK, "b": ABC, "c": ABC}, "abc", "glusterfs_new_disks=a to copy"),
        ({"a": ABC, "d": NEW, "e": NEW}, "ade", "glusterfs_new_disks=d,e to copy"),
        ({"d": NEW, "e": NEW, "f": NEW, "a": ABC}, "adef", "EMPTY"),
        ({"a": NEW, "b": NEW, "c": DOWN}, "ab", "unreachable"),
        ({"b": ABC, "c": ABC, "d": DOWN}, "bc", "unreachable"),
        ({"a": DOWN, "b": DOWN, "c": DOWN}, "", "unreachable"),
        ({"a": NEW, "b": ABC, "c": ABC}, "ab", "--limit"),
        ({"a": ABC, "b": DBC, "c": DBC}, "abc", "outdated"),
    ],
)
def test_a_change_of_members_that_could_lose_files_is_rejected(found, run, message):
    assert message in layout(list(found)[:3], found, list(run), [""])["problem"]


def brick(status="Connected", entries="0", split="0"):
    counts = f"Total Number of entries: {entries}\nNumber of entries in split-brain: {split}\n"
    return f"Brick 10.0.0.1:/copy-0\nStatus: {status}\n{counts}\n"


@pytest.mark.parametrize(
    ("third", "message"),
    [
        (brick(entries="4"), "has 4 files"),
        (brick(entries="1", split="1"), "split-brain"),
        (brick("Transport endpoint is not connected", "-", "-"), "is down"),
        ("", "did not report"),
    ],
)
def test_health_needs_three_complete_copies(third, message):
    assert PROGRAM["copy_problems"](brick() * 3) == []
    assert message in "".join(PROGRAM["copy_problems"](brick() * 2 + third))


@pytest.fixture
def volume(tmp_path):
    names = {"application": "shop", "name": "data", "docker_name": "shop_data", "storage": "replicated"}
    return {**names, "path": f"{tmp_path}/shop/data", "directories": [{"path": "a"}, {"path": "a/b/c"}]}


def test_a_folder_gets_its_first_content_only_once(volume, tmp_path):
    with tarfile.open(tmp_path / "seeds", "w") as archive:
        trees.pack(archive, {".": trees.Entry("directory"), "file": trees.Entry("file", text="seed")}, "0")
    assert len(directories.missing([volume])) == 3
    directories.create(volume, str(tmp_path / "seeds"))
    file = tmp_path / "shop/data/a/file"
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("seed", 0o666)
    assert (tmp_path / "shop").stat().st_mode & 0o777 == 0o700
    file.write_text("changed")
    directories.create(volume, str(tmp_path / "seeds"))
    assert (file.read_text(), directories.missing([volume])) == ("changed", [])


def test_a_link_in_a_volume_is_not_followed(volume, tmp_path):
    (tmp_path / "shop/data/a").mkdir(parents=True)
    (tmp_path / "shop/data/a/b").symlink_to(tmp_path)
    with pytest.raises(OSError, match="symbolic link"):
        directories.missing([volume])
    with pytest.raises(NotADirectoryError):
        directories.create(volume, None)
    assert not (tmp_path / "c").exists()


def test_a_move_keeps_the_source_and_the_earlier_directory(volume, tmp_path):
    for name in ("local/new", "shop/data/old"):
        (tmp_path / name).mkdir(parents=True)
    os.mkfifo(tmp_path / "local/pipe")
    directories.copy(str(tmp_path / "local"), volume)
    assert sorted(os.listdir(volume["path"])) == sorted(os.listdir(tmp_path / "local")) == ["new", "pipe"]
    assert list(tmp_path.glob("shop/.before-move-data-*/old"))


def test_storage_changes_only_on_request_and_never_to_an_empty_volume(volume, tmp_path):
    spec = {"Labels": {"volume.sutazai.shop.shop_data": "true"}, "Role": "worker", "Availability": "active"}
    node = {"ID": "n", "Spec": spec, "Description": {"Hostname": "n"}, "Status": {"State": "ready", "Addr": "10.0.0.1"}}
    node["Version"] = {"Index": 1}
    local = {"10.0.0.1": {"shop_data": False}}
    assert moves.planned([volume], tmp_path, [node], local, ["shop"]) == [{**volume, "address": "10.0.0.1"}]
    for nodes, found, requested, message in (
        ([node], local, ["blog"], "move_volumes=shop"),
        ([node], {}, ["shop"], "Include that node"),
        ([node], {"10.0.0.1": {"shop_data": True}}, ["shop"], "without driver_opts"),
        ([], local, ["shop"], "no label"),
    ):
        with pytest.raises(moves.MoveError, match=message):
            moves.planned([volume], tmp_path, nodes, found, requested)
    (tmp_path / "shop/data").mkdir(parents=True)
    assert moves.planned([volume], tmp_path, [], local, []) == []
    with pytest.raises(moves.MoveError, match="no longer replicated"):
        moves.planned([{**volume, "storage": "local"}], tmp_path, [], local, [])


@pytest.mark.parametrize(("settings", "seconds"), [({}, 0), ({"glusterfs_cache_metadata": "yes"}, 1)])
def test_the_mount_caches_metadata_only_on_request(settings, seconds):
    role = Role("glusterfs", {}, daemon="client", **settings)
    unit = role.expression("{{ lookup('sutazai.platform.template', 'daemon.service.j2') }}")
    assert f" --attribute-timeout={seconds} --entry-timeout={seconds} " in unit


def test_a_host_without_fuse_is_rejected():
    found = {name: {**NEW, "has_fuse": name != "d"} for name in "abcd"}
    assert "/dev/fuse on d." in layout("abc", found, "abcd", [])["problem"]
    assert layout("abc", found, "abc", [])["problem"] == ""
