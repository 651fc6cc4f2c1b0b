"""What the role autoscaler writes passes the runtime package's own check."""

from __future__ import annotations

import json
import os
import subprocess

import pytest

from tests.tools import runtime
from tests.unit.roles.rendering import by_path
from tests.unit.roles.test_autoscaler_role import AGENT, SETTINGS, role, rules


@pytest.fixture(scope="module", autouse=True)
def environment():
    runtime.venv()


def check(path, text: str) -> subprocess.CompletedProcess:
    path.write_text(text)
    command = [str(runtime.PYTHON), "-m", "sutazai_runtime.autoscaler", "check", "--config", str(path)]
    where = {**os.environ, "PYTHONPATH": str(runtime.RUNTIME / "src")}
    return subprocess.run(command, env=where, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("host", [{}, AGENT])
def test_the_package_takes_the_rendered_settings(tmp_path, host):
    done = check(tmp_path / "settings.yml", by_path(role(**host).value("__autoscaler_files"))[SETTINGS]["content"])
    assert done.returncode == 0, done.stderr
    assert "rules for ai-agent" in done.stdout


def test_the_package_refuses_what_the_role_refuses(tmp_path):
    rendered = json.loads(role().value("__autoscaler_rendered"))
    done = check(tmp_path / "settings.yml", json.dumps({**rendered, "rules": rules(min_replicas=51)}))
    assert done.returncode == 1 and "is 51, more than max_replicas" in done.stderr


def test_the_package_takes_the_rules_of_an_application(tmp_path):
    metrics = [
        {"type": "cpu", "target": 70, "scale_up_threshold": 80, "scale_down_threshold": 30},
        {"type": "queue_length", "target": 100, "scale_up_threshold": 200, "scale_down_threshold": 50},
    ]
    rule = {"min_replicas": 3, "max_replicas": 50, "metrics": metrics, "cooldown": {"scale_up": 60, "scale_down": 300}}
    rendered = role(applications=[{"name": "shop", "scaling": {"api": rule}}], autoscaler_rabbitmq_password="secret")
    done = check(tmp_path / "settings.yml", rendered.value("__autoscaler_rendered"))
    assert done.returncode == 0, done.stderr
    assert "shop_api" in done.stdout
