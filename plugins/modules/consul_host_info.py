#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Look at what a host already holds before Consul is set up on it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_host_info
short_description: Inspect a host's existing Consul data and DNS resolver
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Reports whether the gossip encryption key stored on the host matches O(gossip_key). Also reports how the host
    resolves DNS names.
  - An agent that has a keyring in its data directory ignores the key in its configuration, so Consul itself does not report a mismatch.
options:
  gossip_key:
    description: Gossip encryption key of the cluster.
    type: str
    required: true
  data_directory:
    description: Consul's data directory.
    type: path
    default: /var/lib/consul
  forwarding:
    description: Whether to report what keeps the host from using the local DNS forwarder as a problem.
    type: bool
    default: false
    version_added: "0.4.0"
attributes:
  check_mode: {support: full, description: The module is read-only.}
  diff_mode: {support: none, description: The module makes no changes.}
"""

EXAMPLES = r"""
- name: Inspect the host's Consul data
  sutazai.platform.consul_host_info:
    gossip_key: "{{ consul_gossip_key }}"
  register: __consul_host
"""

RETURN = r"""
keyring:
  description: State of the keyring on the host. One of V(absent), V(matches), V(secondary) (the key is installed but is not the primary key) or V(differs).
  returned: always
  type: str
resolver:
  description: V(resolved) if C(/etc/resolv.conf) belongs to systemd-resolved or names its stub listener, otherwise V(file).
  returned: always
  type: str
uses_resolved:
  description: Whether programs may query systemd-resolved, through C(/etc/resolv.conf) or its NSS module.
  returned: always
  type: bool
  version_added: "0.3.0"
bypasses_stub:
  description: Whether C(/etc/resolv.conf) links to the list of systemd-resolved's upstream servers.
  returned: always
  type: bool
  version_added: "0.3.0"
needs_forwarder:
  description: Whether a program other than systemd-resolved may write C(/etc/resolv.conf).
  returned: always
  type: bool
  version_added: "0.4.0"
dhcp_hook_directories:
  description: The hook directories of the installed DHCP clients.
  returned: always
  type: list
  elements: str
  version_added: "0.4.0"
forwarder_installed:
  description: Whether dnsmasq is installed.
  returned: always
  type: bool
package_lists:
  description: Whether the host has APT package lists. Without them, check mode cannot evaluate package tasks.
  returned: always
  type: bool
healthy:
  description: Whether no problems were found.
  returned: always
  type: bool
problems:
  description: A message for each problem that prevents setting up Consul on this host.
  returned: always
  type: list
  elements: str
"""

import glob
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.host import (
    DHCLIENT_HOOKS,
    forwarder_problems,
    host_problems,
    keyring_state,
    own_layout,
)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "gossip_key": {"type": "str", "required": True, "no_log": True},
            "data_directory": {"type": "path", "default": "/var/lib/consul"},
            "forwarding": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    serf = os.path.join(module.params["data_directory"], "serf")
    keyring = None
    if os.path.exists(os.path.join(serf, "local.keyring")):
        with open(os.path.join(serf, "local.keyring"), encoding="utf-8") as file:
            keyring = file.read()
    state = keyring_state(keyring, module.params["gossip_key"])
    problems = host_problems(
        state, os.path.exists(os.path.join(serf, "local.snapshot")), module.params["data_directory"]
    )
    layout = own_layout(module.run_command(["systemctl", "is-active", "--quiet", "systemd-resolved"])[0] == 0)
    problems += forwarder_problems() if module.params["forwarding"] else []
    module.exit_json(
        changed=False,
        keyring=state,
        **layout,
        dhcp_hook_directories=list(filter(os.path.isdir, [DHCLIENT_HOOKS, "/usr/lib/dhcpcd/dhcpcd-hooks"])),
        forwarder_installed=os.path.exists("/usr/sbin/dnsmasq"),
        package_lists=bool(glob.glob("/var/lib/apt/lists/*_Packages*")),
        healthy=not problems,
        problems=problems,
    )


if __name__ == "__main__":
    main()
