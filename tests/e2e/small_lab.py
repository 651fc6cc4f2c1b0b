"""Operates the three-host lab: playbooks, health, power, and the inventory's hosts and applications."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

import pytest
import yaml

from lab import converge, installed, inventory, settings
from lab.command import stop
from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import Edge, Ledger, eventually

LAB = dataclasses.replace(settings.load(CHECKOUT), size="small")
HOSTS = list(installed.HOSTS["small"])
GATEWAY_UNIT = "kong" if LAB.kong_package else "envoy-gateway"
IMAGE = "registry.service.consul:5000/{{ lookup('sutazai.platform.agent_image') }}"
REDIS = "set -a; . /etc/redis/admin.env; redis-cli --no-auth-warning --user admin -s /run/redis/redis-server.sock"
SETTLED = {
    "Consul": "curl -sf 127.0.0.1:8500/v1/status/leader | grep :8300",
    "Patroni": "curl -skf https://ADDRESS:8008/cluster | grep sync_standby && curl -skf https://ADDRESS:8008/readiness",
    "RabbitMQ": "ss -Hltn sport 5671 | grep .",
    "Redis": f"{REDIS} info replication | grep -E 'master_link_status:up|connected_slaves:2'",
    "the edge": "systemctl is-active haproxy && (! test -e /etc/envoy-gateway -o -e /etc/kong || curl -sf ADDRESS:8100/status/ready)",
    "the containers": "docker service ls --format={{.Replicas}} | awk -F '[/ ]' '$1 != $2 && !/completed/ {bad=1} END {exit bad || !NR}'",
    "the volumes": "sutazai-volumes health",
}


def play(name: str, *arguments: str, lab: settings.Settings = LAB, fails: bool = False) -> str:
    """Runs a playbook, and returns its output on one line. The log has the seconds since the start before each line."""
    log, began, lines = LAB.directory / f"log/{time.strftime('%Y%m%d-%H%M%S')}-{Path(name).stem}.log", time.time(), []
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    command, environment = [*converge.command(lab, name), *arguments], os.environ | converge.environment(lab)
    print(f"{time.strftime('%T')} {name} is running. Its output is in {log.relative_to(CHECKOUT)}.")
    with log.open("a", 1) as file, subprocess.Popen(command, cwd=CHECKOUT, env=environment, **pipes) as process:
        try:
            for line in process.stdout:
                lines.append(line)
                file.write(f"{time.time() - began:7.1f} {line}")
        except BaseException:
            stop(process)
            raise
    print(f"{time.strftime('%T')} {name} {' '.join(arguments):.80}: {time.time() - began:.0f} s")
    output = "".join(lines)
    if bool(process.returncode) != fails:
        start = max(0, output.rfind("\nTASK ", 0, max(output.rfind("\nfatal: "), output.rfind("\nfailed: "))))
        pytest.fail(f"{name} exited with {process.returncode}. See {log}.\n{output[start:][:3000]}", pytrace=False)
    return " ".join(output.split())


def changes(output: str) -> int:
    counts = re.findall(r": ok=\d+ changed=(\d+)", output)
    assert counts, output[-3000:]
    return sum(map(int, counts))


def refused(name: str, pattern: str, *arguments: str) -> str:
    """Returns the pattern's match in the output of a run that must fail without a change."""
    output = play(name, *arguments, fails=True)
    assert changes(output) == 0 and re.search(pattern, output), output[-3000:]
    return re.findall(pattern, output)[0]


def status() -> dict[str, dict]:
    report = LAB.project / "status.json"
    play("status.yml", "-e", f"status_report_file={report}")
    return json.loads(report.read_text())


def wait_until_healthy() -> None:
    def healthy() -> bool:
        report = status()
        print({name: entry["problems"] for name, entry in report.items() if not entry["healthy"]} or "healthy")
        return all(entry["healthy"] for entry in report.values())

    eventually(healthy, "a healthy platform", 600)


def secrets() -> dict[str, str]:
    return yaml.safe_load(LAB.secrets_file.read_text())


def clients(timeout_seconds: float, memory: bool = False) -> Ledger:
    members = [LAB.address(host.index) for host in inventory.load(*LAB.host_files) if "postgresql" in host.groups]
    address, ca_file = LAB.address(installed.VIP_INDEX), str(LAB.state / "pki/ca.crt")
    return Ledger(Edge(address, ca_file, secrets()["gateway_api_key"], timeout_seconds), members, secrets(), memory)


def docker(verb: str, *hosts: str) -> None:
    subprocess.run(["docker", *verb.split(), *map(LAB.container, hosts)], check=True, capture_output=True)


def on_host(host: str, command: str) -> str:
    """Returns a shell command's output, also if the command fails. It needs neither SSH nor the host's network."""
    argv = ["docker", "exec", LAB.container(host), "sh", "-c", command]
    return subprocess.run(argv, capture_output=True, text=True, check=False, timeout=120).stdout


def make_hosts(**variables: str) -> None:
    """Creates or starts the inventory's hosts, and installs the collection on the controller."""
    environment = os.environ | {"SIZE": "small", **variables}
    subprocess.run([sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, env=environment, check=True)


def address_of(host: str) -> str:
    return LAB.address(installed.HOSTS["small"][host])


def leader(role: str) -> str:
    """Returns the host that leads PostgreSQL or Redis, or that has the virtual IP address."""
    commands = {
        "PostgreSQL": "curl -skf https://{}:8008/primary",
        "Redis": "curl -sf http://127.0.0.1:6380/master && echo master",
        "address": f"ip -brief address show to {LAB.address(installed.VIP_INDEX)}",
    }
    (found,) = [host for host in HOSTS if on_host(host, commands[role].format(address_of(host)))]
    return found


@contextlib.contextmanager
def killed(*hosts: str):
    docker("kill", *hosts)
    try:
        yield
    finally:
        docker("start", *hosts)


def wait_until_settled() -> None:
    """Waits until the next fault finds three members in each cluster. This takes far less CPU time than `status`."""
    for host in HOSTS:
        for what, command in SETTLED.items():
            ready = f"({command.replace('ADDRESS', address_of(host))}) >/dev/null && echo ready"
            eventually(lambda host=host, ready=ready: on_host(host, ready) or time.sleep(2), f"{what} on {host}")


@contextlib.contextmanager
def edited(path: Path):
    """Yields a YAML file's content, and writes it back."""
    content = yaml.safe_load(path.read_text())
    yield content
    path.write_text(yaml.safe_dump(content, sort_keys=False))


def set_application(application: dict) -> None:
    with edited(LAB.group_vars / "applications.yml") as content:
        kept = [each for each in content["applications"] if each["name"] != application["name"]]
        content["applications"] = [*kept, application]
