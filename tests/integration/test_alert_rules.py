"""Alerts: by promtool's own tests silent while all is well and while something restarts, and there when something dies."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections import defaultdict
from pathlib import Path

import pytest
import yaml

CHECKOUT = Path(__file__).resolve().parents[2]
RULES = CHECKOUT / "roles" / "prometheus" / "files" / "rules"
TESTS = Path(__file__).with_name("alerts")
CASES = yaml.safe_load(Path(__file__).with_name("alert_cases.yml").read_text())
FAULT_SECONDS = 180
ALERTS = {
    rule["alert"]: rule
    for path in sorted(RULES.glob("*.yml"))
    for group in yaml.safe_load(path.read_text())["groups"]
    for rule in group["rules"]
    if "alert" in rule
}
FILES = {name: str(path) for path in RULES.glob("*.yml") for name in re.findall(r"- alert: (\w+)", path.read_text())}
needs_promtool = pytest.mark.skipif(
    not shutil.which("promtool"), reason="no promtool: install Debian's package prometheus"
)


def run_promtool(*suites: Path) -> None:
    done = subprocess.run(["promtool", "test", "rules", *suites], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@needs_promtool
@pytest.mark.parametrize("path", sorted(TESTS.glob("*.yml")), ids=lambda path: path.stem)
def test_alerts_say_what_happened_and_nothing_else(path):
    run_promtool(path)


def samples(course: str, interval: int, end: int) -> str:
    """A series of alert_cases.yml in promtool's notation."""
    before, _, after = course.partition(" then ")
    value, values = 0.0, []
    for second in range(0, end + 1, interval):
        step = after if after and second >= FAULT_SECONDS else before
        if step == "gone":
            return " ".join([*values, "stale"])
        if step == "none":
            values.append("_")
            continue
        start, counts, rate = step.partition("+")
        if not counts:
            value = float(start)
        elif second:
            value += float(rate) * interval
        else:
            value = float(start or 0)
        values.append(f"{value:f}")
    return " ".join(values)


def promtool_test(name: str, case: dict, interval: int) -> dict:
    # The last evaluation is late in a scrape interval, where a range has the fewest samples.
    more = 0 if case.get("fixed_time") else max(interval - 10, 0) * 3
    end = FAULT_SECONDS + case.get("seconds", 120) + more + 7
    series = [{"series": each, "values": samples(str(value), interval, end)} for each, value in case["series"].items()]
    firing = 'count by (alertname) (ALERTS{{alertstate="firing",alertname="{}"}})'
    checks = [
        {"expr": firing.format(alert), "eval_time": f"{second}s", "exp_samples": []}
        for alerts, second in ((case.get("fires", []), FAULT_SECONDS - 1), (case.get("silent", []), end))
        for alert in alerts
    ] + [
        {
            "expr": firing.format(alert),
            "eval_time": f"{end}s",
            "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1}],
        }
        for alert in [*case.get("fires", []), *case.get("still", [])]
    ]
    return {"name": name, "interval": f"{interval}s", "input_series": series, "promql_expr_test": checks}


@needs_promtool
@pytest.mark.parametrize("interval", [5, 10, 45, 60])
def test_alerts_hold_at_each_permitted_interval(interval, tmp_path):
    """promtool evaluates every rule at every step. So a case gets all rule files only at the longest interval."""
    suites = defaultdict(list)
    for name, case in CASES.items():
        named = {FILES[alert] for key in ("fires", "silent", "still") for alert in case.get(key, [])}
        suites[tuple(sorted(FILES.values() if interval == 60 else named))].append(promtool_test(name, case, interval))
    for number, (files, tests) in enumerate(suites.items()):
        suite = {"rule_files": sorted(set(files)), "evaluation_interval": f"{interval}s", "tests": tests}
        (tmp_path / f"{number}.yml").write_text(yaml.safe_dump(suite))
    run_promtool(*tmp_path.glob("*.yml"))


@needs_promtool
@pytest.mark.parametrize(
    ("alert", "counter"),
    [
        ("AlertmanagerFailedToSendAlerts", "alertmanager_notifications_failed_total"),
        ("PrometheusRuleFailures", "prometheus_rule_evaluation_failures_total"),
        ("PrometheusDropsAlerts", "prometheus_notifications_dropped_total"),
    ],
)
def test_two_isolated_failures_raise_no_alert(alert, counter, tmp_path):
    fired = f'max_over_time(ALERTS{{alertstate="firing",alertname="{alert}"}}[15m])'
    tests = [
        {
            "interval": "10s",
            "input_series": [{"series": counter, "values": f"0+0x30 1+0x{samples_between} 2+0x70"}],
            "promql_expr_test": [{"expr": fired, "eval_time": "15m", "exp_samples": []}],
        }
        for samples_between in (11, 13, 16)
    ]
    path = tmp_path / "suite.yml"
    path.write_text(yaml.safe_dump({"rule_files": [FILES[alert]], "evaluation_interval": "10s", "tests": tests}))
    run_promtool(path)


def test_each_alert_was_seen_to_fire_and_to_be_silent():
    fired, silent = set(), set()
    for path in TESTS.glob("*.yml"):
        for test in yaml.safe_load(path.read_text())["tests"]:
            for expected in test["alert_rule_test"]:
                (fired if expected.get("exp_alerts") else silent).add(expected["alertname"])
    for case in CASES.values():
        fired.update(case.get("fires", []))
        silent.update(case.get("silent", []))
    assert fired == set(ALERTS)
    assert silent == set(ALERTS) - {"Watchdog"}


@pytest.mark.parametrize("name", ALERTS)
def test_each_alert_says_what_to_do(name):
    page, _, section = ALERTS[name]["annotations"]["runbook"].partition("#")
    headings = re.findall(r"^## (\w+)$", (CHECKOUT / page).read_text(), re.MULTILINE)
    assert section in [heading.lower() for heading in headings]
