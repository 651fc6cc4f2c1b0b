"""A host's record of its disks and updates."""

from __future__ import annotations

import json
import subprocess

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.packages import host_report as lib

DAY, HOUR = 86400, 3600


def forecast(used, hours: int) -> dict:
    """Records `used(day)` of 1000 bytes every hour."""
    history = {}
    for hour in range(hours + 1):
        current = {"/": lib.Usage(used(hour / 24), 1000 - used(hour / 24))}
        history = lib.recorded(history, current, hour * HOUR)
    assert len(history["/"]) <= 9 * 24 + 1
    return lib.days_until_full(history, current, hours * HOUR)


@pytest.mark.parametrize(
    ("used", "hours", "expected"),
    [
        (lambda day: 10 * day, 47, {"/": None}),
        (lambda day: 10 * day, 48, {"/": 98}),
        (lambda day: 10 * day, 30 * 24, {"/": 70}),
        (lambda day: 500 * (day > 0.2), 48, {}),
        (lambda day: 50 * (day % 7), 20 * 24 + 5, {}),
        (lambda day: 1000, 0, {"/": 0}),
    ],
    ids=["new", "two days", "a month", "the installation", "weekly backups", "full"],
)
def test_the_days_until_a_disk_is_full(used, hours, expected):
    assert forecast(lambda day: round(used(day), 6), hours) == expected


@pytest.mark.parametrize("recorded_at", [-30 * DAY, 30 * DAY], ids=["long ago", "wrong clock"])
def test_a_history_from_another_time_is_unknown(recorded_at):
    assert lib.days_until_full({"/": [[recorded_at, 1]]}, {"/": lib.Usage(5, 5)}, 0) == {"/": None}


def test_only_local_writable_file_systems_count():
    mounts = "o / overlay\n/dev/b /my\\040data xfs\nh:/ /nfs nfs4\nv /srv fuse.glusterfs\n/dev/l /snap squashfs\np /tank zfs\n"
    types = "nodev\toverlay\nnodev\tnfs4\nnodev\tzfs\n\txfs\n\tsquashfs\n"
    assert lib.local_mounts(mounts, types) == ["/", "/tank", "/my data"]


def test_the_index_is_as_old_as_the_security_archives_release_file(tmp_path):
    (tmp_path / "main_InRelease").write_text("Label: Debian\nDate: Sat, 03 Jan 1970 00:00:00 UTC\n")
    assert lib.security_index_time(tmp_path) == 0
    (tmp_path / "security_InRelease").write_text("Label: Debian-Security\nDate: Fri, 02 Jan 1970 00:00:00 UTC\n")
    assert lib.security_index_time(tmp_path) == DAY


def test_an_update_keeps_its_first_time_until_it_is_installed(tmp_path, monkeypatch):
    def run(now: int, updates: list[str] | None) -> tuple[int, list[str]]:
        def apt() -> list[str]:
            if updates is None:
                raise subprocess.CalledProcessError(100, "apt-get")
            return updates

        monkeypatch.setattr(lib, "security_updates", apt)
        monkeypatch.setattr(lib.time, "time", lambda: now)
        return lib.main([str(output)]), [line for line in output.read_text().splitlines() if "pending" in line]

    output, state = tmp_path / "report.prom", tmp_path / "state.json"
    state.write_text("damaged")
    monkeypatch.setattr(lib, "STATE_FILE", state)
    monkeypatch.setattr(lib.host_updates, "reasons", lambda _booted: ["a new kernel"])
    reboot = "sutazai_reboot_pending_timestamp_seconds 100"
    both = ['sutazai_security_update_pending_timestamp_seconds{package="redis"} 100', reboot]
    assert [run(100, ["redis"]), run(200, ["redis"]), run(300, None), run(400, None)] == [(0, both)] * 3 + [(1, both)]
    assert run(500, []) == (0, [reboot])
    assert len(json.loads(state.read_text())["disks"]["/"]) == 5
