#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Test which ports and protocols the network between the hosts passes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight_network
short_description: Send or record the test packets of preflight
version_added: 0.4.0
author: SutazAI platform team (@sutazai)
description:
  - A step of C(sutazai.platform.preflight), which runs each option on all hosts in turn. It needs root, and changes nothing.
options:
  address:
    description: The host's own IPv4 address.
    type: str
    required: true
  expect:
    description: Starts a recorder for these services, such as V(tcp/443) or V(esp), by source address. It exits after 10 minutes at the latest.
    type: dict
  send:
    description: Sends a packet to each of these services, by destination address.
    type: dict
  recorder:
    description: Stops the recorder with this name.
    type: str
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Record the packets from another host
  sutazai.platform.preflight_network:
    address: 10.0.0.1
    expect: {10.0.0.2: [tcp/8301, esp]}
"""

RETURN = r"""
recorder:
  description: The name of the recorder.
  returned: with O(expect)
  type: str
expected:
  description: The value of O(expect).
  returned: with O(expect)
  type: dict
missing:
  description: The source, destination and service of each expected packet that has not arrived.
  returned: with O(recorder)
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import packets


def main() -> None:
    steps = ("expect", "send", "recorder")
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "expect": {"type": "dict"},
            "send": {"type": "dict"},
            "recorder": {"type": "str"},
        },
        mutually_exclusive=[steps],
        required_one_of=[steps],
        supports_check_mode=True,
    )
    address, expect = module.params["address"], module.params["expect"]
    try:
        if expect is not None:
            expected = {f"{source} {address} {service}" for source in expect for service in expect[source]}
            module.exit_json(changed=False, recorder=packets.record(expected), expected=expect)
        if module.params["recorder"]:
            module.exit_json(changed=False, missing=packets.missing(module.params["recorder"]))
        packets.send(address, module.params["send"])
    except OSError as error:
        module.fail_json(
            msg=f"Cannot test the network at {address}: {error}. To skip the test, set preflight_network_test to false."
        )
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
