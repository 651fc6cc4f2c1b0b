"""Measure how long the first agent takes to become healthy, and how throughput grows with the number of agents.

Needs a lab with the request path: `LAB_MORE_HOSTS=tests/e2e/platform_hosts.yml make lab`.
"""

from __future__ import annotations

import argparse
import base64
import json
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from datetime import UTC, datetime
from pathlib import Path

import yaml

from benchmarks.common.processes import machine_seconds
from benchmarks.common.report import LOGS, ROOT, keep, paragraphs, say, table
from benchmarks.common.request_path import CLIENT, HOSTS_FILE, Lab

RESULTS = Path(__file__).resolve().parent
MANAGER = "manager-1"
SERVICE, PATH = "measured", "/measured"
SERVICE_SECONDS = 0.05
REPLICAS = (1, 2, 4, 8, 16)
SECONDS = 15
#: Fabio chooses at random. With so many clients for each agent, hardly one has nothing to do.
CLIENTS_EACH = 8
PATIENCE_SECONDS = 180
BAR = 0.9
#: Where the role agent keeps what it has loaded.
IMAGE_FILES = "/opt/sutazai/sutazai-agent"
SECRETS = ROOT / "inventories" / "lab" / "group_vars" / "all" / "secrets.yml"


def image(lab: Lab) -> str:
    names = lab.run(MANAGER, "docker image ls --format '{{.Repository}}:{{.Tag}}' sutazai/agent").split()
    if not names:
        raise SystemExit(f"{MANAGER} has no image sutazai/agent. Run playbooks/agents.yml to load the image.")
    return names[0]


def create(lab: Lab, replicas: int) -> None:
    labels = {
        "sutazai.service": "ai-agent",
        "sutazai.port": "8080",
        "sutazai.tags": f"urlprefix-{PATH} strip={PATH},{SERVICE}",
    }
    command = ["docker", "service", "create", "--quiet", "--detach", "--no-resolve-image", "--name", SERVICE]
    command += ["--replicas", str(replicas), "--endpoint-mode", "dnsrr", "--publish", "mode=host,target=8080"]
    command += ["--limit-memory", "256M", "--stop-grace-period", "10s"]
    for name, value in labels.items():
        command += ["--container-label", f"{name}={value}"]
    command += ["--env", "SUTAZAI_AGENT_LAME_DUCK_SECONDS=2", "--env", "SUTAZAI_AGENT_CONCURRENCY=1"]
    command += [image(lab), "sutazai-agent", "--execution", "local", "--backend", "echo", "--grpc-port", "0"]
    lab.run(MANAGER, shlex.join([*command, "--service-seconds", str(SERVICE_SECONDS)]))


def remove(lab: Lab) -> None:
    lab.says(MANAGER, f"docker service rm {SERVICE}")
    wait(lab, 0)


def healthy(lab: Lab, tag: str = SERVICE) -> int:
    """As Consul has it. The token goes in through curl's standard input: an argument is to be seen by everybody."""
    token = yaml.safe_load(SECRETS.read_text(encoding="utf-8"))["platform_consul_management_token"]
    address = f"http://127.0.0.1:8500/v1/health/service/ai-agent?passing&tag={tag}"
    return len(json.loads(lab.run(MANAGER, f"curl -sf -H @- '{address}'", f"X-Consul-Token: {token}\n".encode())))


def wait(lab: Lab, replicas: int) -> float:
    began = time.monotonic()
    while healthy(lab) != replicas:
        if time.monotonic() - began > PATIENCE_SECONDS:
            raise SystemExit(
                f"Timeout after {PATIENCE_SECONDS} s: Consul lists {healthy(lab)} healthy agents instead of {replicas}."
            )
        time.sleep(0.2)
    return time.monotonic() - began


def build() -> float:
    """The image, from the archive of the runtime package: a Debian, a virtual environment, one file."""
    with tempfile.TemporaryDirectory() as directory:
        began = time.monotonic()
        subprocess.run(
            [sys.executable, "-m", "lab.agent_image", directory], cwd=ROOT, check=True, stdout=subprocess.DEVNULL
        )
        return round(time.monotonic() - began, 1)


def from_nothing(lab: Lab) -> dict[str, object]:
    """No service, and its image on no node: what playbooks/agents.yml needs until the first of its agents is healthy."""
    lab.run(MANAGER, "docker service rm ai-agent")
    for node in lab.called("manager", "agent"):
        still = "docker ps --quiet --filter label=sutazai.service=ai-agent"
        lab.run(
            node,
            f'for _try in $(seq 120); do [ -z "$({still})" ] && break; sleep 1; done; docker container prune --force',
        )
        lab.run(
            node, "docker image ls --quiet sutazai/agent | sort -u | xargs --no-run-if-empty docker image rm --force"
        )
        lab.run(node, f"rm -rf {IMAGE_FILES}")
    began = time.monotonic()
    command = ["ansible-playbook", "-i", "inventories/lab", "-i", HOSTS_FILE, "playbooks/agents.yml"]
    LOGS.mkdir(parents=True, exist_ok=True)
    with (LOGS / "agents-from-nothing.log").open("w", encoding="utf-8") as log:
        playbook = subprocess.Popen(command, cwd=ROOT, stdout=log, stderr=log, stdin=subprocess.DEVNULL)
        while not healthy(lab, "urlprefix-/v1/tasks"):
            if playbook.poll() is not None or time.monotonic() - began > 1800:
                raise SystemExit(
                    f"No agent became healthy before the playbook ended or 30 minutes passed. See {log.name}."
                )
            time.sleep(0.5)
        took = round(time.monotonic() - began, 1)
        if playbook.wait():
            raise SystemExit(f"playbooks/agents.yml failed. See {log.name}.")
    return {"first_healthy": took, "playbook": round(time.monotonic() - began, 1)}


def first_replica(lab: Lab, rounds: int) -> dict[str, object]:
    """From the service's creation to the first passing check. The image is on the hosts already."""
    took = []
    for _round in range(rounds):
        began = time.monotonic()
        create(lab, 1)
        wait(lab, 1)
        took.append(round(time.monotonic() - began, 1))
        say(f"first replica: {took[-1]} s")
        remove(lab)
    return {"seconds": took, "median": statistics.median(took)}


def throughput(lab: Lab, replicas: int) -> dict[str, float]:
    # One Fabio, by its name: the certificate is for that.
    name = "fabio.service.consul"
    entry = f"{lab.addresses['agent-1']} {name}"
    lab.run(CLIENT, f"grep -q {name} /etc/hosts || echo '{entry}' >> /etc/hosts")
    body = base64.b64encode(json.dumps({"tenant_id": 42, "agent_id": "agent-1", "prompt": "Why?"}).encode())
    target = {"method": "POST", "url": f"https://{name}:9999{PATH}/v1/tasks", "body": body.decode()}
    before = machine_seconds()
    # So many clients, each asking again as soon as it has an answer.
    clients = str(replicas * CLIENTS_EACH)
    load = ("-rate=0", f"-workers={clients}", f"-max-workers={clients}", f"-duration={SECONDS}s")
    said = lab.vegeta(json.dumps(target), *load)
    busy, idle = (after - earlier for after, earlier in zip(machine_seconds(), before, strict=True))
    answered = said["status_codes"].get("200", 0)
    return {
        "replicas": replicas,
        "per_second": round(answered / SECONDS, 1),
        "not_answered": said["requests"] - answered,
        "processors_busy": round(busy / (busy + idle), 2),
    }


def scaling(lab: Lab, rounds: int) -> list[dict[str, float]]:
    runs: dict[int, list[dict[str, float]]] = {replicas: [] for replicas in REPLICAS}
    create(lab, REPLICAS[0])
    for _round in range(rounds):
        for replicas in REPLICAS:
            lab.run(MANAGER, f"docker service scale --detach {SERVICE}={replicas}")
            wait(lab, replicas)
            time.sleep(3)  # Fabio's table follows Consul's
            runs[replicas].append(throughput(lab, replicas))
            say(json.dumps(runs[replicas][-1]))
    remove(lab)
    result = []
    for replicas, each in runs.items():
        middle = dict(sorted(each, key=lambda run: run["per_second"])[len(each) // 2])
        middle["ideal"] = replicas / SERVICE_SECONDS
        middle["of_ideal"] = round(middle["per_second"] / middle["ideal"], 3)
        result.append(middle)
    return result


def page(done: dict) -> str:
    first = done["from_nothing"]
    steps = [
        ["Build the agent image from the runtime archive", done["build"]],
        ["`playbooks/agents.yml` on hosts without the image, until the first agent is healthy", first["first_healthy"]],
        ["`playbooks/agents.yml` on hosts without the image, until the playbook ends", first["playbook"]],
        [
            "Create the service on hosts that have the image, until the first agent is healthy (median)",
            done["first_replica"]["median"],
        ],
    ]
    header = ["Agents", "Responses per second", "Ideal", f"Efficiency (target: {BAR:.0%})", "CPU usage", "Failed"]
    rows = [
        [
            run["replicas"],
            run["per_second"],
            f"{run['ideal']:.0f}",
            f"{run['of_ideal']:.0%}",
            f"{run['processors_busy']:.0%}",
            run["not_answered"],
        ]
        for run in done["scaling"]
    ]
    return paragraphs(table(["Step", "Seconds"], steps), table(header, rows))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3, help="runs of each measurement")
    arguments = parser.parse_args()
    lab = Lab()
    remove(lab)
    done = {
        "date": f"{datetime.now(UTC):%Y-%m-%d %H:%M} UTC",
        "build": build(),
        "from_nothing": from_nothing(lab),
        "first_replica": first_replica(lab, arguments.rounds),
        "scaling": scaling(lab, arguments.rounds),
        "load": os.getloadavg()[0],
    }
    keep(RESULTS, done, page(done))


if __name__ == "__main__":
    main()
