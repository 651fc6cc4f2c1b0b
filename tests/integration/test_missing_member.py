"""The info modules against real servers: the lab's clusters, whole, with a member missing, and whole again."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from lab import engine, nodes, settings

CHECKOUT = Path(__file__).resolve().parents[2]
COMPONENTS = {
    # role: group, unit, the variable that says how long verify waits
    "consul": ("consul_servers", "consul", "consul_wait_seconds"),
    "rabbitmq": ("rabbitmq", "rabbitmq-server", "rabbitmq_health_timeout_seconds"),
    "redis": ("redis", "redis-server", "redis_verify_wait_seconds"),
    "patroni": ("postgresql", "patroni", "patroni_health_timeout_seconds"),
}
PLAYBOOK = "tests/integration/missing_member.yml"


def play(component: str, directory: Path) -> subprocess.CompletedProcess:
    group, unit, wait = COMPONENTS[component]
    values = {"component": component, "component_group": group, "component_unit": unit}
    values[wait] = "{{ 20 if hurried | default(false) else 120 }}"
    variables = directory / f"{component}.json"
    variables.write_text(json.dumps(values))
    return subprocess.run(
        [
            Path(sys.executable).with_name("ansible-playbook"),
            "-i",
            "inventories/lab",
            f"--extra-vars=@{variables}",
            PLAYBOOK,
        ],
        cwd=CHECKOUT,
        env={**os.environ, "PLATFORM_FAILURE_BUNDLE": "false"},
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.fixture(scope="module")
def played(request, tmp_path_factory) -> dict[str, subprocess.CompletedProcess]:
    """Consul's alone, since the others need it whole. They don't need each other, and most of their time is waiting."""
    here = nodes.containers(settings.load(CHECKOUT)) if engine.running() else []
    if not any(each.host == "consul-1" and each.checkout == str(CHECKOUT) for each in here):
        pytest.skip("the lab isn't up (make lab)")
    directory = tmp_path_factory.mktemp("missing")
    wanted = [item.callspec.params["component"] for item in request.session.items if item.path == request.path]
    alone = {"consul": play("consul", directory)} if "consul" in wanted else {}
    others = [component for component in wanted if component not in alone]
    with ThreadPoolExecutor() as pool:
        return alone | dict(zip(others, pool.map(lambda component: play(component, directory), others)))


@pytest.mark.parametrize("component", COMPONENTS)
def test_a_missing_member_is_named_and_forgiven_when_it_is_back(component, played):
    result = played[component]
    assert result.returncode == 0, result.stdout[-6000:] + result.stderr[-2000:]
