"""Which data an application's backup has, which backup a restore selects, and which backups expire."""

from __future__ import annotations

import importlib
import json
import runpy
import sys
from unittest.mock import Mock

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.applications import backups
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import pins, prepared

from tests.unit.roles.rendering import ROLES, Role


@pytest.fixture
def restoring(monkeypatch):
    monkeypatch.syspath_prepend(ROLES.parent / "programs")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return importlib.import_module("sutazai_offsite.applications.restoring")


def shop(backup):
    volumes = [{"name": kind, "storage": kind, "docker_name": "", "path": ""} for kind in ("local", "external")]
    stores = {"redis": {}, "postgresql": {"user": "a", "databases": {"x": "a", "y": "b"}}}
    return {"state": "present", "settings": {"backup": backup}, "stores": stores, "volumes": volumes}


def test_a_backup_has_all_data_that_is_not_excluded():
    assert list(backups.parts(shop(None))) == ["postgresql/a", "postgresql/b", "redis", "volumes/local"]
    assert list(backups.parts(shop({"exclude": ["postgresql", "volumes/local"]}))) == ["redis"]
    assert backups.parts(shop(False)) == {}


@pytest.mark.parametrize(
    "setting", [{"keep_days": 0}, {"interval_hours": 25}, {"exclude": ["local"]}, {"keep": 1}, {"expire": ["today"]}]
)
def test_an_invalid_setting_is_named(setting):
    (problem,) = backups.problems(shop(setting))
    assert problem.startswith(f"backup.{next(iter(setting))} is ")


def saved(day, node="holder", reason="scheduled", hour=0, parts="redis volumes/a", generation="", year=1970):
    """A snapshot and its receipt."""
    time = f"{year}01{day:02}T{hour:02}0000Z"
    tags = ["application=shop", f"time={time}", f"reason={reason}", f"attempt={node}", f"node={node}"]
    receipt = [f"saved={parts}", "uncreated=", f"expected={parts}@holder", f"generation={generation}"]
    return [{"id": time, "hostname": node, "tags": each} for each in (tags, tags + receipt)]


def test_the_default_backup_is_complete_confirmed_and_not_replaced_data(restoring):
    catalog = restoring.catalog
    snapshots = [*saved(1), *saved(2, "former"), saved(3)[0], saved(4)[1], *saved(5, reason=catalog.REPLACED)]
    found = catalog.backups(json.dumps(snapshots))
    assert catalog.newest(found, "shop") is found[0]
    assert catalog.newest(found, "shop", without=["volumes"]) is found[1]
    assert catalog.newest(found, "shop", found[4].time) is found[4]
    assert catalog.newest(found, "blog") is None


def test_failed_backups_and_a_wrong_clock_make_no_good_backup_expire(restoring):
    catalog = restoring.catalog
    failed = [each for day in (10, 11) for hour in (1, 2) for each in saved(day, "former", hour=hour)]
    found = catalog.backups(json.dumps([*saved(1), *saved(2), *saved(3), *failed, *saved(30), *saved(31)]))
    old = catalog.expired(found, "shop", 1, 20 * catalog.DAY)
    assert [each.time[6:11] for each in old] == ["01T00", "10T01", "10T02", "11T01"]


@pytest.mark.parametrize(
    ("later", "kept"), [({"parts": "redis"}, "volumes/a"), ({"generation": "1"}, "redis, volumes/a")]
)
def test_the_last_backup_of_abandoned_data_stays_until_it_is_released(restoring, later, kept):
    catalog, newer = restoring.catalog, [each for day in (3, 4, 5, 6) for each in saved(day, **later)]
    found = catalog.backups(json.dumps([*saved(1), *saved(2), *newer]))
    assert catalog.expired(found, "shop", 1, 20 * catalog.DAY) == [found[0], *found[2:4]]
    assert f"kept because later backups may lack data of {kept} on a" in restoring.listing({"a": found}, "shop")[2]
    assert catalog.expired(found, "shop", 1, 20 * catalog.DAY, [found[1].time]) == found[:4]
    assert catalog.unscheduled(found, {"applications": {}, "expire": {"shop": [found[1].time]}}) == [found[1]]


def test_a_backup_from_the_future_is_reported_and_needs_its_exact_time(restoring):
    catalog = restoring.catalog
    right, future = found = catalog.backups(json.dumps([*saved(1), *saved(1, year=2999)]))
    assert [catalog.newest(found, "shop", until) for until in ("", "3000", future.time)] == [right, right, future]
    assert "dated in the future" in restoring.listing({"a": found}, "shop")[2]
    assert catalog.unscheduled(found, {"applications": ["shop"], "expire": {"shop": [right.time, future.time]}}) == [
        future
    ]


def test_a_volume_moves_only_from_a_node_that_is_down(restoring, monkeypatch):
    labels = {prepared.label("shop"): "true"}
    nodes = [
        {"ID": name, "Description": {"Hostname": name}, "Status": {"State": "ready"}, "Spec": {"Labels": labels | more}}
        for name, more in (("a", {pins.label("shop", "shop_v"): "true"}), ("b", {}))
    ]
    monkeypatch.setattr(restoring.swarm, "run", lambda *_: "")
    monkeypatch.setattr(restoring.swarm, "inspect", lambda kind, _: nodes if kind == "node" else [])
    hosts = {name: {"node": name} for name in "ab"}
    request = {"application": "shop", "host": "b", "results": {"inspect": hosts}}
    parts = {"v": {"kind": "local", "docker_name": "shop_v"}}
    restore = restoring.Restore({"directory": "", "applications": {"shop": {"parts": parts}}}, request)
    deployed, snapshot = restoring.swarm.Deployed("shop"), Mock(tags={"host": "a"})
    assert restore.place("v", snapshot, deployed) == {"host": "a"}
    del hosts["a"]
    with pytest.raises(restoring.Problem, match="a may run shop"):
        restore.require_stoppable(deployed)
    nodes[0]["Status"]["State"] = "down"
    restore.require_stoppable(deployed)
    assert restore.place("v", snapshot, deployed) == {"host": "b", "new_node": "b"}
    request["host"] = ""
    with pytest.raises(restoring.Problem, match="Set restore_host to one of b"):
        restore.place("v", snapshot, deployed)


def test_the_role_offsite_finds_the_settings():
    directory = Role("offsite", {}).variables["__offsite_known"]["applications"]["directory"]
    assert directory == Role("application_backups", {}).value("__application_backups_etc")


def test_the_exporter_reports_the_time_of_the_backup(restoring, tmp_path):
    upkeep = importlib.import_module("sutazai_offsite.applications.upkeep")
    upkeep.publish({"directory": tmp_path, "applications": ["shop"]}, restoring.catalog.backups(json.dumps(saved(2))))
    (marker,) = tmp_path.glob("newest/shop.*")
    assert runpy.run_path(str(ROLES / "exporter/files/host_metrics.py"))["backup_time"](str(marker)) == 86400


def test_a_held_service_has_no_replicas_and_keeps_its_number_through_a_second_restore(restoring, monkeypatch):
    mode, labels, conflicts = {"Replicas": 3}, {}, ["docker failed: update out of sequence"]
    service = {"Spec": {"Name": "shop_api", "TaskTemplate": {}, "Labels": labels, "Mode": {"Replicated": mode}}}

    def docker(*arguments):
        if "update" in arguments and conflicts:
            raise restoring.swarm.Problem(conflicts.pop())
        options = dict(each.split("=", 1) for each in arguments if "=" in each)
        mode["Replicas"] = int(options.get("--replicas", mode["Replicas"]))
        labels.update([options["--label-add"].split("=")] if "--label-add" in options else [])
        labels.pop(options.get("--label-rm"), None)
        return ""

    monkeypatch.setattr(restoring.swarm, "run", docker)
    monkeypatch.setattr(restoring.swarm, "inspect", lambda kind, _: [service] if kind == "service" else [])
    for _restore in range(2):
        restoring.swarm.Deployed("shop").hold()
        assert mode == {"Replicas": 0}
        mode["Replicas"] = 1  # the autoscaler's minimum
    restoring.swarm.Deployed("shop").resume()
    assert (mode, labels) == ({"Replicas": 3}, {})


def test_a_failed_host_reports_its_clean_up_but_no_earlier_result():
    hostvars = {
        host: {"__application_backups_command": {"cmd": ["program", step], "stdout": '{"lines": ["done"]}'}}
        for host, step in (("failed", "finish"), ("gone", "drain"))
    }
    state = {"__application_backups_members": list(hostvars), "__application_backups_step": {"key": "finish"}}
    role = Role("application_backups", {}, hostvars=hostvars, ansible_play_hosts=[], **state)
    assert role.value("__application_backups_outcome") == {
        "failed": {"lines": ["done"]},
        "gone": {"problems": ["The host has left the run."]},
    }
