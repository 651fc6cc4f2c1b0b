"""Write a new inventory with secrets of its own."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: new_inventory
short_description: Create an inventory with generated secrets
version_added: "0.2.0"
description:
  - Creates an inventory in a new directory and generates all its secrets.
  - With O(hosts), the inventory is ready to use. Several components then run on each host.
  - Without O(hosts), the inventory is a copy of the large example, in which each component has dedicated hosts.
  - If the run has a vault password (C(--ask-vault-pass) or C(--vault-password-file)), the secrets file is encrypted with it.
    Otherwise, Git ignores that file.
  - Runs on the controller.
options:
  path:
    description: Directory for the new inventory. The module fails if the directory exists and is not empty, because its secrets may be in use.
    type: path
    required: true
  name:
    description: Name of the platform. Defaults to the name of the directory.
    type: str
  hosts:
    description:
      - The hosts, as C(name=address,name=address), as a list of such pairs, or as a mapping from names to IPv4 addresses.
      - One host gives a trial without high availability. Two hosts are not supported. Up to five hosts use Redis Sentinel, and six or more use Redis
        Cluster.
    type: raw
  ssh_hosts:
    description:
      - The SSH addresses of hosts that the controller does not reach at their addresses in O(hosts), in the same formats as O(hosts).
      - Each address is C([user@]host[:port]), and sets the host's C(ansible_user), C(ansible_host) and C(ansible_port).
    type: raw
    version_added: "0.3.0"
  bastion:
    description: An SSH jump host, as C([user@]host[:port]), through which the controller reaches all hosts.
    type: str
    version_added: "0.3.0"
  user:
    description: The SSH user for Ansible. Defaults to the user in your SSH configuration.
    type: str
  subnet:
    description: The hosts' network. By default the smallest network of /24 or larger that contains all addresses.
    type: str
  vip:
    description: >-
      An unused address in the network, which keepalived uses as the virtual IP address of the load balancers. Without it, clients connect to the
      load balancers' own addresses.
    type: str
  address:
    description: The DNS name or IP address that leads clients to the load balancers, such as that of a provider's load balancer.
    type: str
    version_added: "0.4.0"
  proxy_protocol:
    description: The addresses or networks from which that load balancer sends the PROXY protocol, separated by commas.
    type: str
    version_added: "0.4.0"
  gateway:
    description: The API gateway, V(envoy) or V(kong). Defaults to Envoy. Kong runs on two hosts.
    type: str
    version_added: "0.3.0"
  alert_webhook:
    description: A URL that receives alerts. Without it, alerts appear only on the status page, and a single host gets no monitoring.
    type: str
attributes:
  check_mode:
    description: Validates the input and writes nothing.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Create an inventory for three hosts
  sutazai.platform.new_inventory:
    path: inventories/production
    hosts: {a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3}
"""

RETURN = r"""
path:
  description: Directory of the inventory.
  type: str
  returned: always
groups:
  description: The hosts of each group. Empty without O(hosts).
  type: dict
  returned: always
encrypted:
  description: Whether the secrets file is encrypted.
  type: bool
  returned: always
"""
