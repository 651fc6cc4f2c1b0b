#!/usr/bin/python
"""Reports which of the controller's keys a host depends on."""

from __future__ import annotations

DOCUMENTATION = r"""
module: deployed_keys_info
short_description: Read the fingerprints of the keys that a host uses
version_added: "0.3.0"
description:
  - Reads the certificates and the services' configuration files for M(sutazai.platform.check_keys). Returns no secret.
  - If the host is unreachable or its files cannot be read, the task succeeds and returns only C(msg).
options:
  tls_directory:
    description: The directory of C(ca.crt) and C(host.crt).
    type: path
    required: true
  agent_service:
    description: The agents' Swarm service. If set, the module also reads the signing keys of that service's containers on this host.
    type: str
    default: ""
attributes:
  check_mode:
    description: Changes nothing.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Read the fingerprints of the deployed keys
  sutazai.platform.deployed_keys_info:
    tls_directory: /etc/sutazai/pki
"""

RETURN = r"""
deployed:
  description:
    - C(trusted) and C(issued) list the PEM certificates in C(ca.crt) and C(host.crt). C(managed) is true if the role C(pki) installed them.
    - C(identity) lists the fingerprints of the signing keys of the load balancer and the store proxy.
    - With O(agent_service), C(agents) lists the fingerprints that each running agent accepts, or C(agents_error) explains why they are unknown.
    - C(platform) is the recorded name of the host's platform, and C(label) is that name in the settings of Prometheus.
    - C(served) lists the fingerprints of the consumers' keys that the load balancer accepts.
    - C(passwords) maps each C(application/store) to the SHA-256 digest of its derived password.
  type: dict
  returned: if the host was read
"""

import hashlib
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.keys import (
    CERTIFICATE,
    key_fingerprint,
    served_fingerprint,
)


def matches(path: Path, pattern: str) -> list[Any]:
    try:
        return re.findall(pattern, path.read_text(encoding="utf-8", errors="replace"))
    except FileNotFoundError:
        return []


def password_digests(etc: Path) -> dict[str, str]:
    passwords = {}
    for name, password in matches(etc / "sutazai/guard/applications.cfg", r" user=app-(\S+) password=(\w{64})"):
        passwords[f"{name}/rabbitmq"] = password
    for path in etc.glob("sutazai/application-postgresql/*/pgbouncer.ini"):
        for name, password in matches(path, r" user=app_(\S+) password=(\w{64})"):
            passwords[f"{name.replace('_', '-')}/postgresql"] = password
    digests = {store: hashlib.sha256(password.encode()).hexdigest() for store, password in passwords.items()}
    for path in etc.glob("application-redis/*/users.acl"):
        for digest in matches(path, r"user application on #(\w{64})"):
            digests[f"{path.parent.name}/redis"] = digest
    return digests


def deployed(tls: Path, etc: Path) -> dict[str, Any]:
    served = matches(etc / "haproxy/haproxy.cfg", r"(?:var\(txn\.digest\) -m str |/issuer-)([0-9a-f]{16})")
    return {
        "platform": "".join(matches(tls / "platform", r".+")),
        "label": "".join(matches(etc / "prometheus/platform.yml", r" platform: ([\w.-]+)\n +replica: ")),
        "served": sorted(set(map(served_fingerprint, served))),
        "trusted": matches(tls / "ca.crt", CERTIFICATE),
        "issued": matches(tls / "host.crt", CERTIFICATE),
        "managed": (tls / "reload.d/00-system-trust").exists(),
        "identity": [
            fingerprint
            for name in ("haproxy/haproxy.cfg", "sutazai/guard/applications.cfg")
            for fingerprint in matches(etc / name, r"(\w{64}) if \{ path /identity ")
        ],
        "passwords": password_digests(etc),
    }


def docker(*arguments: str) -> list[str]:
    return subprocess.run(["docker", *arguments], capture_output=True, text=True, timeout=20, check=True).stdout.split()


def agent_key_files(service: str) -> list[Path]:
    containers = docker("ps", "--quiet", f"--filter=label=com.docker.swarm.service.name={service}")
    if_signed = '{{range .Config.Env}}{{if eq . "SUTAZAI_IDENTITY_MODE=signed"}}{{$.State.Pid}}{{end}}{{end}}'
    pids = docker("inspect", f"--format={if_signed}", *containers) if containers else []
    return [Path("/proc", pid, "root/run/secrets/identity.keys") for pid in pids if pid != "0"]


def agent_keys(service: str, attempts: int = 3) -> dict[str, Any]:
    """Reads the containers' files, because Swarm's API returns no secrets. A broken Docker must not hide the other keys."""
    try:
        files = agent_key_files(service) if shutil.which("docker") else []
        return {"agents": [list(map(key_fingerprint, file.read_text("utf-8", "replace").split())) for file in files]}
    except subprocess.TimeoutExpired:
        return {"agents_error": "Docker does not respond"}
    except (OSError, subprocess.CalledProcessError) as error:
        if attempts > 1:  # the autoscaler may have just removed a container
            return agent_keys(service, attempts - 1)
        return {"agents_error": getattr(error, "stderr", "").strip() or str(error)}


def main() -> None:
    options = {"tls_directory": {"type": "path", "required": True}, "agent_service": {"type": "str", "default": ""}}
    module = AnsibleModule(options, supports_check_mode=True)
    agents = agent_keys(module.params["agent_service"]) if module.params["agent_service"] else {}
    try:
        module.exit_json(changed=False, deployed=deployed(Path(module.params["tls_directory"]), Path("/etc")) | agents)
    except OSError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
