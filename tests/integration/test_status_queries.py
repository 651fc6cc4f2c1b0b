"""The status page's queries, evaluated by promtool."""

import shutil
import subprocess

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.reports.status_contents import TABLES

pytestmark = pytest.mark.skipif(not shutil.which("promtool"), reason="no promtool: install Debian's package prometheus")


def evaluate(tmp_path, title, series, expected):
    (table,) = (each for each in TABLES if each.title == title)
    check = {"expr": table.expression, "eval_time": "120s", "exp_samples": expected}
    test = {"interval": "60s", "input_series": series, "promql_expr_test": [check]}
    (tmp_path / "test.yml").write_text(yaml.safe_dump({"tests": [test]}))
    done = subprocess.run(
        ["promtool", "test", "rules", tmp_path / "test.yml"], capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_drill_is_ok_only_if_it_is_recent_and_succeeded(tmp_path):
    # By store: the time of the setup, the time of the last drill, whether it failed, and the expected state and age at second 120.
    stores = {
        "recent": (0, 100, 0, "ok", 20),
        "overdue": (0, 10, 0, "too old", 110),
        "broken": (0, 100, 1, "failed", 20),
        "new": (90, None, None, "none yet", 30),
        "forgotten": (0, None, None, "too old", 120),
    }
    series, expected = [], []
    for store, (configured, drilled, failed, state, age) in stores.items():
        labels = f'host="node-1",store="{store}"'
        for name, value, more in (
            ("configured_timestamp_seconds", configured, ""),
            ("drill_max_age_seconds", 60, ""),
            ("drill_timestamp_seconds", drilled, ""),
            ("drill_failed", failed, ',backup="newest"'),
        ):
            if value is not None:
                series.append({"series": f"sutazai_offsite_{name}{{{labels}{more}}}", "values": f"{value}x2"})
        expected.append({"labels": f'{{{labels},state="{state}"}}', "value": age})
    evaluate(tmp_path, "Restore drills", series, expected)


def test_disk_usage_is_that_of_df(tmp_path):
    labels = '{host="node-1",device="sda",fstype="ext4",mountpoint="/"}'
    sizes = {"size": 100, "free": 70, "avail": 30}
    series = [
        {"series": f"node_filesystem_{name}_bytes{labels}", "values": f"{size}x2"} for name, size in sizes.items()
    ]
    evaluate(tmp_path, "Resource usage", series, [{"labels": '{host="node-1",resource="disk /"}', "value": 0.5}])
