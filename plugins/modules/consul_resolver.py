#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Make a host ask the forwarder on its loopback address, and keep the servers that it asked before."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_resolver
short_description: Point a host's resolver to the local DNS forwarder
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Sends the host's DNS queries to the local DNS forwarder, so that Consul service names resolve. Moves the name
    servers from C(/etc/resolv.conf) to a separate file and sets 127.0.0.1 as the only name server.
  - C(/etc/resolv.conf) is written in place, because it is a bind mount in containers. The name servers are saved first, so an interrupted run loses nothing.
  - If another program, such as a DHCP client, writes new name servers to the file, the next run or C(consul-dns-resolver.service) moves those too.
options:
  upstream_file:
    description: File in which the upstream name servers are saved.
    type: path
    default: /etc/sutazai/resolv.upstream.conf
  upstream_servers:
    description: Upstream name servers to use instead of the host's existing ones.
    type: list
    elements: str
    default: []
  path:
    description: Path of the resolver configuration file.
    type: path
    default: /etc/resolv.conf
attributes:
  check_mode: {support: full, description: Reports whether a file would change.}
  diff_mode: {support: full, description: Shows the file before and after.}
"""

EXAMPLES = r"""
- name: Use the local DNS forwarder
  sutazai.platform.consul_resolver:
"""

RETURN = r"""
upstream_servers:
  description: Upstream name servers that the forwarder queries.
  returned: always
  type: list
  elements: str
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.directories import make_directories
from ansible_collections.sutazai.platform.plugins.module_utils.consul.host import changes, nameservers, read, rewrite


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "upstream_file": {"type": "path", "default": "/etc/sutazai/resolv.upstream.conf"},
            "upstream_servers": {"type": "list", "elements": "str", "default": []},
            "path": {"type": "path", "default": "/etc/resolv.conf"},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    text = read(wanted["path"])
    servers = wanted["upstream_servers"] or nameservers(text) or nameservers(read(wanted["upstream_file"]))
    changed = changes(wanted["path"], text, wanted["upstream_file"], servers)
    if not module.check_mode:
        make_directories(os.path.dirname(wanted["upstream_file"]))
        for change in changed:
            rewrite(*change)
    module.exit_json(
        changed=bool(changed),
        upstream_servers=servers,
        diff=[{"before_header": path, "after_header": path, "before": old, "after": new} for path, old, new in changed],
    )


if __name__ == "__main__":
    main()
