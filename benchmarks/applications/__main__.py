"""Measure the deployment of 69 agents and a backend from Compose files.

Needs the three-host lab with its sample applications (`make lab LAB_APPLICATIONS=1`). The run removes its application at the end.
"""

from __future__ import annotations

import dataclasses
import http.client
import json
import re
import shutil
import ssl
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any

import yaml

from benchmarks.common.report import ROOT, keep, say, table
from lab import converge, installed, settings

RESULTS = Path(__file__).resolve().parent
LAB = dataclasses.replace(settings.load(ROOT), size="small")
AGENTS_BY_FILE = (range(20), range(20, 45), range(45, 69))
SOURCE = ROOT / "tests/e2e/applications/agent"


def service(directory: Path, name: str, host_port: int) -> dict[str, Any]:
    """A stock image, a source folder of its own, a shared volume, a container name, a fixed port and a TCP check."""
    shutil.copytree(SOURCE, directory / name)
    (directory / name / "prompt.txt").write_text(f"You are {name}.\n", encoding="utf-8")
    return {
        "image": "${PYTHON_IMAGE}",
        "container_name": f"acme-{name}",
        "command": "python main.py",
        "working_dir": "/app",
        "environment": {"ROLE": name, "BACKEND": "http://acme-backend:8080"},
        "volumes": [f"./{name}:/app", "workspace:/workspace"],
        "ports": [f"{host_port}:8080"],
        "restart": "unless-stopped",
        "healthcheck": {
            "test": ["CMD", "python", "-c", "import socket; socket.create_connection(('localhost', 8080), 5)"],
            "interval": "60s",
            "timeout": "30s",
            "retries": 5,
        },
        "deploy": {"resources": {"limits": {"memory": "256M"}}},
    }


def compose_files(directory: Path) -> list[str]:
    groups = [{"backend": 12000}, *({f"agent-{n}": 12001 + n for n in numbers} for numbers in AGENTS_BY_FILE)]
    paths = [directory / f"compose-{number}.yml" for number in range(len(groups))]
    for path, ports in zip(paths, groups, strict=True):
        services = {name: service(directory, name, port) for name, port in ports.items()}
        path.write_text(yaml.safe_dump({"services": services, "volumes": {"workspace": {}}}), encoding="utf-8")
    return [str(path) for path in paths]


def deploy(directory: Path, application: dict[str, Any], playbook: str) -> list[int]:
    """Seconds and changed tasks."""
    given = yaml.safe_load((LAB.group_vars / "applications.yml").read_text(encoding="utf-8"))
    variables = directory / "variables.yml"
    variables.write_text(yaml.safe_dump({"applications": [*given["applications"], application]}), encoding="utf-8")
    command = [*converge.command(LAB, playbook), f"--extra-vars=@{variables}"]
    began = time.monotonic()
    result = subprocess.run(command, env=converge.environment(LAB), capture_output=True, text=True, check=False)
    if result.returncode:
        raise SystemExit(f"{playbook} failed:\n{result.stdout[-6000:]}{result.stderr[-2000:]}")
    figures = [round(time.monotonic() - began), sum(map(int, re.findall(r" changed=(\d+)", result.stdout)))]
    say(f"{playbook}: {figures[0]} s, {figures[1]} changed")
    return figures


def responds(name: str) -> bool:
    """Whether the edge leads to this agent, and the agent reaches the backend by its container name."""
    key = yaml.safe_load(LAB.secrets_file.read_text(encoding="utf-8"))["gateway_api_key"]
    context = ssl.create_default_context(cafile=LAB.state / "pki" / "ca.crt")
    edge = http.client.HTTPSConnection(LAB.address(installed.VIP_INDEX), context=context, timeout=30)
    edge.request("GET", f"/apps/acme/{name}/execute", headers={"Authorization": f"Bearer {key}"})
    with edge.getresponse() as response:
        body = json.load(response) if response.status == 200 else {}
    edge.close()
    return (body.get("role"), body.get("backend", {}).get("role")) == (name, "backend")


def main() -> None:
    with tempfile.TemporaryDirectory() as scratch:
        directory = Path(scratch)
        variables = {"PYTHON_IMAGE": "registry.service.consul:5000/{{ lookup('sutazai.platform.agent_image') }}"}
        application = {"name": "acme", "compose_file": compose_files(directory), "variables": variables}
        runs: dict[str, Any] = {"Edge routes (`gateway`)": deploy(directory, application, "gateway.yml")}
        try:
            runs["First deployment (`applications`)"] = deploy(directory, application, "applications.yml")
            routed = sum(responds(f"agent-{number}") for numbers in AGENTS_BY_FILE for number in numbers)
            say(f"{routed} agents respond")
            runs["Second run"] = deploy(directory, application, "applications.yml")
        finally:
            runs["Removal"] = deploy(
                directory, {"name": "acme", "state": "absent", "delete_data": True}, "applications.yml"
            )
    rows = table(["Step", "Time (s)", "Changed tasks, all hosts"], [[step, *row] for step, row in runs.items()])
    summary = f"{routed} of 69 agents responded through the edge and reached the backend."
    keep(RESULTS, {**runs, "routed": routed}, f"{rows}\n\n{summary}")


if __name__ == "__main__":
    main()
