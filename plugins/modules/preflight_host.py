"""Tells what a host is and holds, before anything is changed on it."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: preflight_host
short_description: Collect the state of a host for the preflight checks
version_added: "0.1.0"
description:
  - Reads the distribution, memory, free disk space, listening ports, installed versions and the cluster membership stored in existing data directories.
  - Changes nothing. C(sutazai.platform.preflight) compares the result with the inventory.
  - The action plugin of the same name also measures the host's clock skew, and checks the downloads of O(roles).
author: SutazAI platform team (@sutazai)
attributes:
  check_mode: {support: full, description: Reads only.}
  diff_mode: {support: none, description: Changes nothing.}
options:
  ports:
    description: Ports to check for listening processes.
    type: list
    elements: int
    default: []
  directories:
    description: Absolute paths whose file systems are identified and measured.
    type: list
    elements: str
    default: []
  roles:
    description: Roles of this collection whose artifacts must be installed already, or available from their sources.
    type: list
    elements: str
    default: []
    version_added: "0.3.0"
  artifact_root:
    description: Directory that contains the installed artifacts.
    type: path
    default: /opt/sutazai
    version_added: "0.3.0"
  downloads:
    description: Downloads to test instead of collecting the state. Set by the action plugin.
    type: list
    elements: dict
    version_added: "0.3.0"
    suboptions:
      url: {description: URL of the file., type: str, required: true}
      proxy: {description: URL of the HTTP proxy., type: str, default: ""}
      no_proxy: {description: Host names and domains that bypass the proxy., type: list, elements: str, default: []}
      timeout_seconds: {description: Timeout for the server's response., type: int, default: 60}
  model_servers:
    description: The models to measure, by role, from the plan of M(sutazai.platform.preflight_inventory). Used by the action plugin.
    type: dict
    version_added: "0.3.0"
  model_files:
    description: Model files to measure instead of collecting the state. Set by the action plugin.
    type: list
    elements: dict
    version_added: "0.3.0"
    suboptions:
      ollama: {description: Name of a model that Ollama has installed., type: str}
      path: {description: Directory of an installed artifact., type: path}
      url: {description: URL of the file., type: str}
      proxy: {description: URL of the HTTP proxy., type: str, default: ""}
      no_proxy: {description: Host names and domains that bypass the proxy., type: list, elements: str, default: []}
      timeout_seconds: {description: Timeout for the server's response., type: int, default: 60}
  apt:
    description: Tests the apt sources instead of collecting the state. Set by the action plugin for a new host.
    type: dict
    version_added: "0.3.0"
    suboptions:
      packages: {description: The sources are tested only if one of these packages is missing., type: list, elements: str, required: true}
      settings: {description: Additional apt configuration., type: str, required: true}
  disk_path:
    description: Path at which to measure the free disk space.
    type: path
    default: /var/lib
  virtual_address:
    description: The virtual IP address. If this host does not hold it, the module sends an ARP probe to find out whether it is in use.
    type: str
  certificates:
    description: Certificates to validate, by variable name, each with the paths C(certificate) and C(key). Missing files are skipped.
    type: dict
    default: {}
  consul:
    description: Paths of Consul (C(data), C(configuration), C(binary)), and whether to check DNS C(forwarding). If omitted, Consul is not inspected.
    type: dict
  rabbitmq:
    description: Paths of RabbitMQ (C(home)).
    type: dict
  redis:
    description: Paths of Redis (C(data)).
    type: dict
  postgresql:
    description: Paths of PostgreSQL and Patroni (C(data), C(configuration)).
    type: dict
"""

EXAMPLES = r"""
- name: Collect the state of the host
  sutazai.platform.preflight_host:
    ports: [6379, 16379]
    redis: {data: /var/lib/redis}
"""

RETURN = r"""
state:
  description: The state of the host.
  returned: unless O(downloads), O(model_files) or O(apt) is set
  type: dict
  contains:
    release: {description: Distribution and release., type: dict}
    memory_mb: {description: "Memory of the host in MB, or the memory limit of a container.", type: int}
    architecture: {description: "The machine type, such as V(x86_64).", type: str}
    addresses: {description: The IPv4 addresses of the host's network interfaces., type: list, elements: str}
    cpus: {description: Number of CPUs., type: int}
    disk_free_mb: {description: "Free disk space at O(disk_path), in MB.", type: int}
    artifact_disk_free_mb: {description: "Free space in O(artifact_root), or null if that is on the same file system as O(disk_path).", type: int}
    file_systems: {description: "The keys C(device) and C(size_mb) for each of O(directories).", type: dict}
    installed: {description: Which of the roles C(ollama) and C(registry) are already installed., type: list, elements: str}
    artifacts: {description: "Checksums of the installed artifacts, by name and version.", type: dict}
    apt_configured: {description: Whether the role C(base) has configured apt., type: bool}
    download_problems: {description: "The keys C(role), C(what) and C(remedy) for each unavailable artifact.", type: list, elements: dict}
    models: {description: "The memory of each model of O(model_servers), by role. Empty for a model of unknown size.", type: dict}
    has_gpu: {description: Whether the host has a GPU. Only with O(model_servers)., type: bool}
    listeners: {description: "The command line of the listening process, for each of O(ports) that is in use.", type: dict}
    packages: {description: Versions of installed packages., type: dict}
    virtual_address: {description: "MAC address of the virtual IP address (C(answers), empty if unused) and of this host (C(own)).", type: dict}
    certificates: {description: "The problem with each invalid certificate, by variable name.", type: dict}
    consul: {description: "The installed Consul version, and the datacenter and members in the existing data.", type: dict}
    rabbitmq: {description: "RabbitMQ nodes with data on this host, and their cluster members.", type: dict}
    redis: {description: "Redis mode, data size and the cluster nodes in the existing data.", type: dict}
    postgresql: {description: Database clusters and Patroni's scope., type: dict}
model_files:
  description: The size and the metadata of each of O(model_files).
  returned: when O(model_files) is set
  type: list
  elements: dict
  version_added: "0.3.0"
apt_error:
  description: The error if no apt source responds, or an empty string.
  returned: when O(apt) is set
  type: str
  version_added: "0.3.0"
download_errors:
  description: The error of each of O(downloads), or an empty string.
  returned: when O(downloads) is set
  type: list
  version_added: "0.3.0"
  elements: str
clock:
  description: Offset of the host's clock from the controller's clock, in seconds. Positive if the host is ahead.
  returned: when the offset could be measured
  type: dict
  contains:
    low: {description: Lower bound of the offset., type: float}
    high: {description: Upper bound of the offset., type: float}
"""

import os

from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.host import forwarder_problems
from ansible_collections.sutazai.platform.plugins.module_utils.ollama import gpus, model_files
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import apt_sources, host_state, reachability


def main() -> None:
    # The URLs may contain passwords. With no_log, ansible-core 2.22 would mask them in the messages that name them.
    module = RedactingModule(
        argument_spec={
            "ports": {"type": "list", "elements": "int", "default": []},
            "directories": {"type": "list", "elements": "str", "default": []},
            "roles": {"type": "list", "elements": "str", "default": []},
            "artifact_root": {"type": "path", "default": "/opt/sutazai"},
            "downloads": {
                "type": "list",
                "elements": "dict",
                "options": {
                    "url": {"type": "str", "required": True},
                    "proxy": {"type": "str", "default": ""},
                    "no_proxy": {"type": "list", "elements": "str", "default": []},
                    "timeout_seconds": {"type": "int", "default": 60},
                },
            },
            "model_servers": {"type": "dict"},
            "model_files": {
                "type": "list",
                "elements": "dict",
                "options": {
                    "ollama": {"type": "str"},
                    "path": {"type": "path"},
                    "url": {"type": "str"},
                    "proxy": {"type": "str", "default": ""},
                    "no_proxy": {"type": "list", "elements": "str", "default": []},
                    "timeout_seconds": {"type": "int", "default": 60},
                },
            },
            "apt": {
                "type": "dict",
                "options": {
                    "packages": {"type": "list", "elements": "str", "required": True},
                    "settings": {"type": "str", "required": True},
                },
            },
            "disk_path": {"type": "path", "default": "/var/lib"},
            "virtual_address": {"type": "str"},
            "certificates": {"type": "dict", "default": {}},
            "consul": {"type": "dict"},
            "rabbitmq": {"type": "dict"},
            "redis": {"type": "dict"},
            "postgresql": {"type": "dict"},
        },
        supports_check_mode=True,
    )
    if module.params["downloads"]:
        module.exit_json(changed=False, download_errors=reachability.errors(module.params["downloads"]))
    if module.params["model_files"]:
        module.exit_json(changed=False, model_files=list(map(model_files.measure, module.params["model_files"])))
    if module.params["apt"]:
        module.exit_json(changed=False, apt_error=apt_sources.error(**module.params["apt"]))
    state = {
        "apt_configured": apt_sources.SETTINGS.exists(),
        "release": host_state.release(),
        "memory_mb": host_state.memory_mb(),
        "architecture": os.uname().machine,
        "addresses": host_state.addresses(),
        "cpus": host_state.cpus(),
        "disk_free_mb": host_state.disk_free_mb(module.params["disk_path"]),
        "artifact_disk_free_mb": host_state.separate_disk_free_mb(
            module.params["artifact_root"], module.params["disk_path"]
        ),
        "file_systems": {
            path: host_state.file_system(path) for path in module.params["directories"] if path.startswith("/")
        },
        "installed": host_state.installed(),
        "artifacts": host_state.artifacts(module.params["artifact_root"]),
        "listeners": host_state.listeners(module.params["ports"]),
        "packages": host_state.packages(),
    }
    found = {variable: host_state.certificate(**pair) for variable, pair in module.params["certificates"].items()}
    state["certificates"] = {variable: wrong for variable, wrong in found.items() if wrong}
    if (module.params["consul"] or {}).pop("forwarding", False):
        state["resolver"] = list(forwarder_problems())
    if module.params["model_servers"]:
        state["has_gpu"] = bool(gpus.of_host(module))
    if module.params["virtual_address"]:
        state["virtual_address"] = host_state.virtual_address(module.params["virtual_address"])
    for part in ("consul", "rabbitmq", "redis", "postgresql"):
        if module.params[part]:
            state[part] = getattr(host_state, part)(**module.params[part])
    module.exit_json(changed=False, state=state)


if __name__ == "__main__":
    main()
