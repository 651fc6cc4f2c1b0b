"""What the uninstallation deletes and restores."""

from __future__ import annotations

import re
from fnmatch import fnmatch
from pathlib import Path

import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.common import components, removal
from ansible_collections.sutazai.platform.plugins.module_utils.consul.host import local_resolv_conf, upstream_conf

TABLE = Path(__file__).resolve().parents[4] / "playbooks/parts/uninstall/vars/roles.yml"


def test_the_table_has_every_role():
    assert set(yaml.safe_load(TABLE.read_text())["__uninstall_roles"]) == set(components.table().roles())


def test_the_table_has_every_unit_that_a_role_names():
    entries = yaml.safe_load(TABLE.read_text())["__uninstall_roles"].values()
    patterns = [unit for entry in entries for unit in entry.get("units", [])]
    named = re.compile(r"(?:/etc/systemd/system/|_unit: )([\w@-]+)(?:\.service|\.timer)?(?=[\s,\"]|\Z)")
    units = {unit for path in TABLE.parents[4].glob("roles/*/*/*.yml") for unit in named.findall(path.read_text())}
    assert {"consul", "neo4j-end-maintenance"} <= units
    assert {unit for unit in units if not any(fnmatch(unit, pattern) for pattern in patterns)} == set()


def test_the_resolver_gets_its_servers_back():
    original = "nameserver 10.0.0.53\nnameserver 10.0.1.53\nsearch example.com\n"
    upstream = upstream_conf(["10.0.0.53", "10.0.1.53"])
    assert removal.without_forwarder(local_resolv_conf(original, "upstream"), upstream) == original
    assert removal.without_forwarder("nameserver 127.0.0.53\n", upstream) == "nameserver 127.0.0.53\n"


def test_the_hosts_file_keeps_other_entries_and_the_hosts_own_name():
    block = "# BEGIN sutazai.platform: the hosts\n10.0.0.1 a.example.com a\n# END sutazai.platform: the hosts\n"
    restored = removal.without_inventory(f"127.0.0.1 localhost\n{block}10.9.9.9 own\n", "a")
    assert restored == "127.0.0.1 localhost\n10.9.9.9 own\n127.0.1.1 a\n"
    assert removal.without_inventory("127.0.0.1 localhost\n", "a") == "127.0.0.1 localhost\n"


def test_only_a_foreign_mount_inside_a_data_directory_stops_the_deletion():
    points = ("/srv/data", "/srv/data/wal", "/srv/data/an\\040nfs", "/srv/data2")
    mountinfo = "".join(f"1 1 0:1 / {point} rw - ext4 disk rw\n" for point in points)
    assert removal.mounts_below(["/srv/data", "/srv/data/wal"], removal.mounts(mountinfo)) == ["/srv/data/an nfs"]


def test_a_similar_unit_of_the_operator_stays(tmp_path, monkeypatch):
    monkeypatch.setattr(removal, "UNIT_DIRECTORY", str(tmp_path))
    own = ["consul.service", "consul.timer", "multi-user.target.wants/consul.service"]
    (tmp_path / "multi-user.target.wants").mkdir()
    for name in (*own, "consul-template.service"):
        (tmp_path / name).touch()
    (tmp_path / "consul.socket").symlink_to("/dev/null")
    assert removal.unit_files(["consul"]) == [str(tmp_path / name) for name in own]


def test_a_link_into_an_nfs_share_is_on_the_network(tmp_path):
    (tmp_path / "link").symlink_to(tmp_path / "share/backups")
    mounted = {"/": "ext4", str(tmp_path / "share"): "nfs4"}
    assert removal.is_on_network(str(tmp_path / "link"), mounted)
    assert not removal.is_on_network(str(tmp_path / "shared"), mounted)
