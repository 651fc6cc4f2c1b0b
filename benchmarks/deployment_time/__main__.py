"""Measure the deployment of 69 agents and a backend from Compose files.

Needs a new three-host lab without applications (`make lab`). The run removes its application at the end.
"""

from __future__ import annotations

import dataclasses
import http.client
import itertools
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

from benchmarks.common.processes import machine_seconds
from benchmarks.common.report import LOGS, ROOT, keep, paragraphs, say, table
from lab import converge, installed, settings

RESULTS = LOGS / "deployment_time"
LAB = dataclasses.replace(settings.load(ROOT), size="small")
AGENTS_BY_FILE = (range(20), range(20, 45), range(45, 69))
SWARM_TASK = "Create, update or remove the services"
IDLE_SECONDS = 60  # one round of health checks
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


def idle_cores() -> float:
    before = machine_seconds()[0]
    time.sleep(IDLE_SECONDS)
    return round((machine_seconds()[0] - before) / IDLE_SECONDS, 2)


def deploy(directory: Path, application: dict[str, Any] | None, playbook: str) -> list[int]:
    """Seconds, seconds of the task that writes the services, CPU seconds, and changed tasks. The log has the time of each line."""
    variables = directory / "variables.yml"
    variables.write_text(yaml.safe_dump({"applications": [application] if application else []}), encoding="utf-8")
    command = [*converge.command(LAB, playbook), f"--extra-vars=@{variables}"]
    environment = {**converge.environment(LAB), "PYTHONUNBUFFERED": "1"}
    began, cpu_before = time.monotonic(), machine_seconds()[0]
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as run:
        lines = [(time.monotonic() - began, line) for line in run.stdout or ()]
    seconds, cpu = time.monotonic() - began, machine_seconds()[0] - cpu_before
    output = "".join(f"{moment:6.1f} {line}" for moment, line in lines)
    LOGS.mkdir(parents=True, exist_ok=True)
    with (LOGS / "applications.log").open("a", encoding="utf-8") as log:
        log.write(output)
    if run.returncode:
        raise SystemExit(f"{playbook} failed:\n{output[-6000:]}")
    headings = [(moment, line) for moment, line in lines if line.startswith(("TASK [", "PLAY "))]
    in_swarm = sum(end - start for (start, line), (end, _next) in itertools.pairwise(headings) if SWARM_TASK in line)
    figures = [round(seconds), round(in_swarm), round(cpu), sum(map(int, re.findall(r" changed=(\d+)", output)))]
    say(f"{playbook}: {figures[0]} s, {figures[-1]} changed")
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


def page(results: dict[str, Any]) -> str:
    rows = [[step, *row] for step, row in results["runs"].items()]
    summary = f"{results['routed']} of 69 agents responded through the edge and reached the backend."
    idle = "The idle lab used {} CPU cores without the agents, and {} with them.".format(*results["idle_cores"])
    header = ["Step", "Time (s)", "Of that, in Swarm (s)", "CPU time of the machine (s)", "Changed tasks, all hosts"]
    return paragraphs(table(header, rows), f"{summary} {idle}")


def main() -> None:
    if (LAB.group_vars / "applications.yml").exists():
        raise SystemExit("This lab has applications. Run `make lab-down lab` first.")
    with tempfile.TemporaryDirectory() as scratch:
        directory = Path(scratch)
        variables = {"PYTHON_IMAGE": "registry.service.consul:5000/{{ lookup('sutazai.platform.agent_image') }}"}
        application = {"name": "acme", "compose_file": compose_files(directory), "variables": variables}
        idle = [idle_cores()]
        runs = {"`site` without changes, before the agents": deploy(directory, None, "site.yml")}
        try:
            runs["First deployment with `site`"] = deploy(directory, application, "site.yml")
            routed = sum(responds(f"agent-{number}") for numbers in AGENTS_BY_FILE for number in numbers)
            say(f"{routed} agents respond")
            idle.append(idle_cores())
            runs["Second run with `applications`"] = deploy(directory, application, "applications.yml")
            runs["Second run with `site`"] = deploy(directory, application, "site.yml")
        finally:
            absent = {"name": "acme", "state": "absent", "delete_data": True}
            runs["Removal with `applications`"] = deploy(directory, absent, "applications.yml")
    results = {"runs": runs, "routed": routed, "idle_cores": idle}
    keep(RESULTS, results, page(results))


if __name__ == "__main__":
    main()
