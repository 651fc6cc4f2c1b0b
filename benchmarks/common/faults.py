"""Kills for the three-host lab, and the recovery from them."""

from __future__ import annotations

import re
import subprocess
import time

from benchmarks.common.model_lab import AGENTS, GUARD_PORT, HOSTS, WORKERS, ModelLab

DOWN_SECONDS = 20
RECEIVING_MILLISECONDS = 500


def kill_agents(lab: ModelLab, host: str) -> None:
    lab.run(host, f"docker kill $(docker ps --quiet --filter label=com.docker.swarm.service.name={AGENTS})")


def kill_unit(lab: ModelLab, host: str, unit: str) -> None:
    """systemd restarts the unit."""
    lab.run(host, f"systemctl kill --signal=KILL {unit}")


def kill_workers(lab: ModelLab, host: str) -> None:
    kill_unit(lab, host, WORKERS)


def kill_model_server(lab: ModelLab, host: str) -> None:
    kill_unit(lab, host, "ollama")


def kill_redis_master(lab: ModelLab, host: str) -> None:
    kill_unit(lab, host, "redis-server")


def kill_host(lab: ModelLab, host: str) -> None:
    container = lab.settings.container(host)
    try:
        subprocess.run(["docker", "kill", container], check=True, capture_output=True)
        time.sleep(DOWN_SECONDS)
    finally:
        subprocess.run(["docker", "start", container], check=True, capture_output=True)
        lab.wait_on_each(f"{host} to start", "systemctl is-active ollama", [host])


def host_with_agents(lab: ModelLab) -> str:
    label = f"label=com.docker.swarm.service.name={AGENTS}"
    return max(HOSTS, key=lambda host: len(lab.run(host, f"docker ps --quiet --filter {label}")))


def receiving_workers(lab: ModelLab, host: str) -> int:
    """The host's connections to model servers that have just received data, long after their request."""
    sockets = lab.run(host, f"ss -HtiO state established dport = :{GUARD_PORT}")
    ages = re.findall(r"lastsnd:(\d+)(?: lastrcv:(\d+))?", sockets)  # ss omits an age of 0
    return sum(int(received or 0) < RECEIVING_MILLISECONDS < int(sent) for sent, received in ages)


def host_with_busy_workers(lab: ModelLab) -> str:
    return max(HOSTS, key=lambda host: receiving_workers(lab, host))


def host_with_virtual_address(lab: ModelLab) -> str:
    return next(host for host in HOSTS if lab.run(host, f"ip -brief address show to {lab.virtual_address}"))


def wait_for_recovery(lab: ModelLab) -> None:
    lab.redis_master()
    lab.wait_for_model_servers()
    lab.wait_for_workers()
    lab.wait_for_agents()
