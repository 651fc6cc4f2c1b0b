"""Where the plan stores named volumes and the project's data folders."""

from __future__ import annotations

import os

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.mounts import Versions
from ansible_collections.sutazai.platform.plugins.module_utils.applications import plan
from ansible_collections.sutazai.platform.plugins.module_utils.volumes import directories

from tests.unit.plugins.test_applications_lookup import GROUPS, by_name, needs_compose, shop, write

pytestmark = needs_compose
ROOT = "/srv/sutazai-volumes/shop/"


def platform(directory, **groups):
    return plan.Platform(
        directory / "prod", None, plan.DEFAULT_SUBNET, {**GROUPS, "backup": True, "volumes": True, **groups}
    )


def build(directory, text, **settings):
    write(directory, {"files/compose.yml": text})
    entry = {"name": "shop", "compose_file": "files/compose.yml", **settings}
    (application,), problems = plan.build([entry], platform(directory))
    return application, problems


def devices(service):
    mounts = [each for each in service["swarm"]["mounts"] if "driver_options" in each]
    return {
        each["target"]: f"{each['driver_options']['device'].removeprefix(ROOT)}:{each.get('subpath', '')}"
        for each in mounts
    }


def test_named_volumes_are_replicated_unless_they_must_stay_local(tmp_path):
    text = """
    services:
      api:
        image: a
        environment: {DB: "sqlite:////files/a"}
        volumes: [work:/files, {type: volume, source: work, target: /in, volume: {subpath: ./a/b/}}]
      db: {image: "example.com:5000/mariadb:11", volumes: [rows:/custom, dumps:/backups]}
      own: {image: a, volumes: [pages:/var/lib/postgresql/data, fast:/fast, nfs:/nfs], tmpfs: "/a:mode=01777"}
      reader: {image: a, volumes: [rows:/rows:ro, {type: tmpfs, target: /mode, tmpfs: {mode: 1023}}]}
    volumes: {work: {}, rows: {}, dumps: {}, pages: {}, fast: {}, nfs: {driver_opts: {type: nfs, device: ":/x"}}}
    """
    found, problems = build(tmp_path, text, replicate_volumes=True, local_volumes=["fast"])
    assert problems == []
    assert {each["name"]: each["storage"] for each in found["volumes"]} == {
        **dict.fromkeys(("work", "dumps"), "replicated"),
        **dict.fromkeys(("rows", "pages", "fast"), "local"),
        "nfs": "external",
    }
    assert found["volumes"][-1]["directories"] == [{"path": "a/b", "seed": ""}]
    api, reader = by_name(found)["api"], by_name(found)["reader"]
    assert devices(api) == {"/files": "work:", "/in": "work:a/b"}
    assert (api["pinned_volumes"], reader["pinned_volumes"]) == ([], ["shop_rows"])
    assert {each["source"] for each in api["swarm"]["mounts"]} == {"shop.work"}
    for phrase in ("database files of db", "api may keep SQLite", "because of local_volumes"):
        assert phrase in " ".join(found["warnings"])
    found, (subpath,) = build(tmp_path, text.replace("source: work", "source: nfs"), local_volumes=["fast"])
    offers = [each.split()[2] for each in (*found["warnings"], subpath.remedy) if "replicate_volumes" in each]
    assert offers == ["shop_work", "shop_dumps"]


@pytest.mark.parametrize(
    ("kind", "options", "rejected"),
    [
        ("nfs", 'addr=10.0.0.9, rw, nfsvers=4,_netdev,nofail,namlen=255,lazytime,suid,dev,context="a:b,c"', ""),
        ("cifs", "workgroup=a,nodfs,mapposix,echo_interval=9,noforceuid,nocase,password=a,,b=c d", ""),
        ("ext4", "defaults,noatime,discard,errors=remount-ro,data=ordered,commit=60,user_xattr,acl", ""),
        ("xfs", "pquota,inode64,logbufs=8,nouuid,logdev=/srv/a/log", ""),
        *[("btrfs", "subvol=@data,compress=zstd:3,space_cache=v2", ""), ("nfs4", "addr=bind,nordirplus,softreval", "")],
        *[("tmpfs", "huge=within_size,noswap", ""), ("smb3", "", ""), ("", "bind", ""), ("none", "bind", "")],
        *[("overlay", "lowerdir=/hidden", "type"), ("", "ro", "type"), ("cifs", "pass=a,,hidden={{.A}}", "pass")],
        *[("tmpfs", 'size={{"1,bi"}}nd', "size"), ("nfs", "{{.hidden}}", "o"), ("xfs", "rtdev=/srv/a/../b", "rtdev")],
        *[("cifs", f"password=hidden,,{name}", name) for name in ("bind", "rbind", "remount", "move")],
        *[("ext4", f"ro,{name}=/hidden", name) for name in ("device", "logdev", "journal_path", "journal_dev")],
    ],
)
def test_driver_opts_reach_only_allowed_paths(tmp_path, kind, options, rejected):
    given = {"device": "//a/b" if kind in ("nfs4", "smb3") else "/srv/a", "o": options, "type": kind}
    text = f"services: {{api: {{image: a, volumes: [work:/a]}}}}\nvolumes: {{work: {{driver_opts: {given}}}}}"
    found, problems = build(tmp_path, text, allow={"host_paths": ["/srv/a"]})
    assert [f"option {rejected} " in each.what for each in problems] == [True] * bool(rejected)
    assert "hidden" not in str(problems) and "replicate_volumes" not in str(found["warnings"])


NESTED = """
services:
  api: {image: a, volumes: ["./data:/data", "./logs:/logs"]}
  indexer: {image: a, volumes: ["./data/documents:/in:ro", "./logs:/logs:ro"]}
  tool: {image: a, volumes: [".:/app:ro"], tmpfs: [/app/data]}
"""


def test_nested_folders_stay_nested_also_in_a_copy_of_their_parent(tmp_path):
    write(tmp_path, {"files/data/first": "1"})
    found, problems = build(tmp_path, NESTED, replicate_volumes=True)
    assert problems == []
    assert list(map(devices, found["services"])) == [
        {"/data": ".project:data", "/logs": ".project:logs"},
        {"/in": ".project:data/documents", "/logs": ".project:logs"},
        {"/app/logs": ".project:logs"},
    ]
    assert all(each["read_only"] and each["no_copy"] for each in found["services"][1]["swarm"]["mounts"])
    seeds = [(each["path"], each["seed"]) for each in found["volumes"][0]["directories"]]
    assert seeds == [("data", str(tmp_path / "files/data")), ("data/documents", ""), ("logs", "")]
    copies = Versions("/copies")
    copies.mounts("shop", found["services"][2])
    assert [tree["logs"].kind for tree in copies.contents.values()] == ["directory"]


def test_no_remedy_splits_nested_folders(tmp_path):
    _found, problems = build(tmp_path, NESTED)
    assert ["`replicate_volumes: true`" in each.remedy and "`services" not in each.remedy for each in problems] == [
        True
    ] * 4


@pytest.mark.parametrize(
    ("mount", "phrase"),
    [
        ("{type: volume, source: work, target: /in, volume: {subpath: a/../../b}}", "not a folder in the volume"),
        ("{type: volume, source: work, target: /in, volume: {subpath: /b}}", "not a folder in the volume"),
        ("'./{{.Task.Slot}}:/in'", "not a folder in the volume"),
        ("{type: volume, source: .., target: /in}", "starts with a dot"),
        ("{type: tmpfs, target: /mode, tmpfs: {mode: 1777}}", "does not support this tmpfs"),
        ("./rows:/var/lib/mysql", "need a local volume"),
        ("./settings.yml:/settings.yml", "does not exist"),
        ("./code:/app:ro", "does not exist"),
        (".:/workspace", "seems to hold data"),
    ],
)
def test_a_mount_that_cannot_be_replicated_is_rejected(tmp_path, mount, phrase):
    text = f"services: {{api: {{image: a, volumes: [{mount}]}}}}\nvolumes: {{work: {{}}, ..: {{}}}}"
    _found, (problem,) = build(tmp_path, text, replicate_volumes=True)
    assert phrase in problem.what


def test_replication_needs_its_group_and_correct_names(tmp_path):
    entry = shop("services: {api: {image: a}}", replicate_volumes=True, local_volumes=["typo"])
    _found, (group, name) = plan.build([entry], platform(tmp_path, volumes=False))
    assert "group volumes has no hosts" in group.what and "names typo" in name.what


def test_new_folders_belong_to_the_writers_user(tmp_path):
    user, group = os.getuid() or 1000, os.getgid() or 1001
    text = f"""
    services:
      a: {{image: a, user: "7", volumes: ["./data:/all:ro", "./data/git/repositories:/in:ro"]}}
      b: {{image: a, user: "{user}:{group}", volumes: ["./data:/data"]}}
    """
    (volume,) = build(tmp_path, text, replicate_volumes=True)[0]["volumes"]
    assert [each.get("owner") for each in volume["directories"]] == [[user, group], None]
    directories.create({**volume, "path": str(tmp_path / "shop/volume")}, None)
    found = map(os.stat, (tmp_path / "shop/volume").rglob("*"))
    assert [(each.st_uid, each.st_gid, each.st_mode & 0o777) for each in found] == [(user, group, 0o777)] * 3
