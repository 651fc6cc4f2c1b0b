"""playbooks/status.yml with stub roles: what an unhealthy or unreachable host does to the report and the exit code."""

from __future__ import annotations

import json
import os

import pytest

from tests.integration.modules import run_module
from tests.integration.noting_roles import Platform, returning

GROUPS = {"consul_servers": "a", "fabio": "bc", "registry": "b", "postgresql": "a", "backup": "c"}
HEALTH = {
    "consul": {"__consul_info": {"healthy": True, "leader": "a", "versions": ["1.22"]}},
    "patroni": {"__patroni_health": {"healthy": True}},
    "fabio": {},
    "registry": {},
}
MODULES = {
    "migration_state": returning(state={"steps": {"redis.copy": {"status": "finished"}}}),
    "host_forecast_info": returning(certificates={"the CA": 40.2}, disks={"/": None}, replaced={"/old": 5 << 20}),
}


@pytest.fixture
def platform(tmp_path):
    made = Platform(tmp_path, "status", GROUPS, MODULES, status_report_file=str(tmp_path / "report"))
    for role, health in HEALTH.items():
        made.write(f"roles/{role}/tasks/verify.yml", made.verify(health))
    for role in ("consul", "pgbackrest"):
        made.write(f"roles/{role}/tasks/backup_age.yml", [])
    return made


def problems(platform):
    platform.passes()
    rows = json.loads((platform.directory / "report").read_text())
    return {name: (row["healthy"], row["problems"]) for name, row in rows.items() if row["problems"]}


def test_a_healthy_platform_passes_and_prints_its_forecasts(platform):
    printed = platform.passes(status_fail_if_unhealthy=True).stdout
    for line in ("First expiry: 40 days", "First full disk: unknown", "left 5 MiB in /old", "redis.copy: finished"):
        assert line in printed


def test_a_failed_check_counts_only_for_its_host_and_component(platform):
    check = {"that": "fabio_wait_seconds | int == 0 and inventory_hostname != 'b'", "fail_msg": "no route"}
    platform.write("roles/fabio/tasks/verify.yml", [{"ansible.builtin.assert": check}])
    platform.write("roles/fabio/defaults/main.yml", {"fabio_wait_seconds": 60})
    assert problems(platform) == {"fabio": (False, ["b: no route"])}


def test_an_old_backup_on_another_host_is_a_problem_of_its_cluster(platform):
    age = {"__pgbackrest_backup_age": {"age_seconds": 7200, "problems": ["the newest is 2 h old"]}}
    platform.write("roles/pgbackrest/tasks/backup_age.yml", [{"ansible.builtin.set_fact": age}])
    assert problems(platform) == {"postgresql": (True, ["c: the newest is 2 h old"])}


def test_a_host_that_is_down_is_missed(platform):
    platform.take_down("b")
    assert problems(platform) == dict.fromkeys(("fabio", "registry"), (False, ["b can't be reached"]))


@pytest.mark.parametrize(
    ("option", "error"),
    [
        ("-eunhealthy=c", "These components are unhealthy: fabio."),
        ("--limit=a", "Run it without --limit"),
        ("-estatus_fail_if_unhealthy=ture", "Set it to true or false"),
    ],
)
def test_the_exit_code_shows_the_health_on_request(platform, option, error):
    assert error in platform.fails(None, option, status_fail_if_unhealthy=True)
    assert (platform.directory / "report").exists() == option.startswith("-eunhealthy")


def test_the_directories_that_restores_left_are_measured(tmp_path):
    for name in ("replaced-1", "_data"):
        (tmp_path / "shop" / name).mkdir(parents=True)
        (tmp_path / "shop" / name / "file").write_bytes(os.urandom(2**20))
    options = {"tls_directory": str(tmp_path), "restore_directories": [f"{tmp_path}/*", f"{tmp_path}/missing"]}
    found = run_module("host_forecast_info", options)["replaced"]
    assert {path: size >> 20 for path, size in found.items()} == {f"{tmp_path}/shop/replaced-1": 1}
