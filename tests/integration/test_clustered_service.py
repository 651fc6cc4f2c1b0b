"""What the module says of a unit, against a systemctl of the test's own that knows one state."""

from __future__ import annotations

import os
import sys

import pytest

from tests.integration.modules import run_module


@pytest.mark.parametrize(
    ("load_state", "active_state", "wanted", "changed"),
    [
        (
            "not-found",
            "inactive",
            "stopped",
            False,
        ),  # what isn't there doesn't run: so playbooks/replace_host.yml asks a new machine
        ("not-found", "inactive", "started", True),
        ("loaded", "active", "stopped", True),
        ("loaded", "inactive", "stopped", False),
        ("loaded", "inactive", "started", True),
        ("loaded", "active", "started", False),
    ],
)
def test_says_whether_it_would_stop_or_start_the_unit(tmp_path, monkeypatch, load_state, active_state, wanted, changed):
    lines = [f"LoadState={load_state}", f"ActiveState={active_state}", "UnitFileState=enabled", "NeedDaemonReload=no"]
    program = tmp_path / "systemctl"
    program.write_text("#!/bin/sh\n[ $1 = show ] || exit 1\n" + "".join(f"echo {line}\n" for line in lines))
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    result = run_module("clustered_service", {"name": "a-unit", "state": wanted}, check=True)
    assert result["changed"] is changed, result
    assert result["installed"] is (load_state == "loaded")


SYSTEMCTL = """#!/bin/sh
cd "${0%/*}"
[ -e unit ] || { echo LoadState=not-found; exit; }
[ $1 = show ] || { echo "$@" >> log; exec "$PYTHON" -c 'import time; print(time.monotonic_ns() // 1000)' > $2; }
echo LoadState=loaded
[ -e $2 ] || { echo ActiveState=inactive; exit; }
echo ActiveState=active
echo ExecMainStartTimestampMonotonic=$(cat $2)
"""


def test_writes_the_files_and_then_manages_each_unit(tmp_path, monkeypatch):
    (tmp_path / "systemctl").write_text(SYSTEMCTL)
    (tmp_path / "systemctl").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("PYTHON", sys.executable)
    file = {"path": str(tmp_path / "unit"), "content": "old", "owner": str(os.getuid()), "group": str(os.getgid())}
    paths = {"restart_paths": [file["path"]]}
    units = [{"name": "b", **paths}, {"name": "c", "on_stale": "restart", **paths}]
    wanted = {"name": "a", "files": [file], "units": units}
    results = [run_module("clustered_service", wanted, check) for check in (True, False, False)]
    assert [one["changed"] for one in results] == [True, True, False]
    assert not any(one["restart_needed"] for one in results)
    file["content"] = "new"
    result = run_module("clustered_service", wanted)
    assert result["restart_needed"]
    assert [unit["name"] for unit in result["units"] if unit["restart_needed"]] == ["b"]
    assert (tmp_path / "log").read_text() == "start a.service\nstart b.service\nstart c.service\nrestart c.service\n"
    assert "Set name or units" in run_module("clustered_service", {"name": ""})["msg"]
