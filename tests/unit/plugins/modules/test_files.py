"""The module files, as far as no host is needed."""

from __future__ import annotations

import os
import re
import shutil

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common import freshness, unit_files
from ansible_collections.sutazai.platform.plugins.module_utils.common import managed_files as files


class Failed(Exception):
    pass


class Module:
    """What the module uses of Ansible, for files of the user that runs the test."""

    check_mode = False

    def __init__(self, directory, accepts=lambda name: True):
        self.tmpdir, self.accepts, self.checked = str(directory), accepts, []

    def run_command(self, command):
        self.checked.append(command)
        return (0, "", "") if self.accepts(command[-1]) else (1, "", f"unknown file type: {command[-1]}")

    def fail_json(self, msg):
        raise Failed(msg)

    def atomic_move(self, source, destination, keep_dest_attrs):
        shutil.move(source, destination)

    def set_mode_if_different(self, path, mode, changed):
        os.chmod(path, int(mode, 8))
        return changed

    def set_owner_if_different(self, path, owner, changed):
        return changed

    set_group_if_different = set_owner_if_different


def wanted(path, **more):
    return {
        "path": str(path),
        "content": "{}",
        "owner": "root",
        "group": "root",
        "mode": "0640",
        "validate": "check %s",
        "in_place": False,
        **more,
    }


@pytest.mark.parametrize("name", ["kong.json", "consul.hcl", "haproxy.cfg"])
def test_a_file_is_checked_under_a_name_that_ends_as_its_own(tmp_path, name):
    (tmp_path / "candidates").mkdir()
    ending = re.search(r"[.]\w+$", name)[0]
    module = Module(tmp_path / "candidates", accepts=lambda candidate: candidate.endswith(ending))
    changed, _ = files.ensure_file(module, wanted(tmp_path / name))
    assert changed and (tmp_path / name).read_text() == "{}\n"
    assert [command[0] for command in module.checked] == ["check"]


def test_a_file_that_is_refused_is_not_written(tmp_path):
    (tmp_path / "kong.json").write_text("before\n")
    with pytest.raises(Failed, match=r"kong.json was not written, because .* `check %s` failed: unknown file type"):
        files.ensure_file(Module(tmp_path, accepts=lambda _: False), wanted(tmp_path / "kong.json"))
    assert (tmp_path / "kong.json").read_text() == "before\n"


@pytest.mark.parametrize("umask", [0o027, 0o077])
def test_parent_directories_can_be_traversed_whatever_the_umask(tmp_path, umask):
    previous = os.umask(umask)
    try:
        files.ensure_directory(Module(tmp_path), wanted(tmp_path / "sutazai/pki/private", mode="0700"))
        assert os.umask(umask) == umask
    finally:
        os.umask(previous)
    modes = [(tmp_path / name).stat().st_mode & 0o777 for name in ("sutazai", "sutazai/pki", "sutazai/pki/private")]
    assert modes == [0o755, 0o755, 0o700]


@pytest.mark.parametrize(
    ("after", "reload_works", "restart"),
    [
        ("# A comment\n[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestartSec=2\nOOMScoreAdjust=-500\n", True, False),
        ("[Service]\nRestartSec=2\nOOMScoreAdjust=-500\n", False, True),
        ("[Service]\nOOMScoreAdjust=-500\nCPUWeight=500\n", True, False),
        ("[Service]\nOOMScoreAdjust=-500\nOOMPolicy=continue\n", True, False),
        ("[Service]\nOOMScoreAdjust=-400\n", True, True),
        ("[Service]\nOOMScoreAdjust=-500\nEnvironment=A=1\n", True, True),
        ("[Unit]\nOOMScoreAdjust=-500\n", True, True),
        ("[Service]\nOOMScoreAdjust=-500 \\\n  Restart=no\n", True, True),
    ],
)
def test_a_unit_change_that_needs_only_daemon_reload_causes_no_restart(
    tmp_path, monkeypatch, after, reload_works, restart
):
    monkeypatch.setattr(unit_files, "SERVICE_FILE", re.compile(".*"))
    path = tmp_path / "sutazai.conf"
    path.write_text("[Service]\nOOMScoreAdjust=-500\n")
    os.utime(path, (1000, 1000))
    module = Module(tmp_path, accepts=lambda _: reload_works)
    changed, _ = files.ensure_file(module, wanted(path, content=after, validate=None))
    assert changed and path.read_text() == after
    assert bool(freshness.newer_than([str(path)], 2000)) is restart
    assert restart or module.checked == [["systemctl", "daemon-reload"]]


def test_only_unit_files_are_exempt_from_restarts():
    assert unit_files.needs_only_daemon_reload("/etc/systemd/system/docker.service.d/sutazai.conf", "# a", "# b")
    assert not unit_files.needs_only_daemon_reload("/etc/redis/redis.conf", "# a", "# b")


@pytest.mark.parametrize(("added", "enough"), [("OOMScoreAdjust=-500", True), ("OOMScoreAdjust=-500\nUser=b", False)])
def test_the_first_oom_score_waits_for_the_next_start(added, enough):
    before = "[Service]\nUser=a\n"
    assert unit_files.needs_only_daemon_reload("/etc/systemd/system/a.service", before, before + added) is enough
