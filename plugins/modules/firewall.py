#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Manage the platform's nftables table."""

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall
short_description: Load the platform's nftables table, with a rollback if SSH stops working
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Replaces the table C(inet sutazai_firewall) in one transaction. Other tables are not changed.
  - Before a change, starts a systemd timer that restores the previous table. The controller then opens a new SSH connection. Only if that works, the
    timer is stopped and the table is saved for C(sutazai-firewall.service), which loads it at boot.
  - Warns if C(nftables.service), ufw or firewalld is enabled.
options:
  policy:
    description: The result of the lookup P(sutazai.platform.firewall_policy#lookup). Required with O(state=present).
    type: dict
    suboptions:
      ruleset:
        description: The script for C(nft -f).
        type: str
        required: true
      addresses:
        description: The addresses of this host that the other hosts allow. The module fails if the host would connect to them from another address.
        type: list
        elements: str
        required: true
      peers:
        description: The addresses of the other hosts.
        type: list
        elements: str
        required: true
      ssh_ports:
        description: The SSH ports that the rules open. The module fails if sshd listens on none of them.
        type: list
        elements: int
        required: true
  state:
    description: V(absent) removes the table, the saved rules and the unit.
    type: str
    choices: [present, absent]
    default: present
  rollback_seconds:
    description: Time after which the host restores the previous table, unless the controller has confirmed the new table. At least 10.
    type: int
    default: 60
  step:
    description: Runs only one step of a change, without the SSH test. V(try) starts the timer and loads the table. Normally, leave this option unset.
    type: str
    choices: [try, confirm, roll_back]
attributes:
  check_mode: {support: full, description: Reports the differences.}
  diff_mode: {support: full, description: Compares the loaded table with the new table.}
"""

EXAMPLES = r"""
- name: Load the firewall rules
  sutazai.platform.firewall:
    policy: "{{ lookup('sutazai.platform.firewall_policy') }}"
"""

RETURN = r"""
differences:
  description: How the host differed from the wanted state before this task.
  returned: success
  type: list
  elements: str
current:
  description: Whether the host already had the rules in O(policy).
  returned: success
  type: bool
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.firewall import host


def present(module: AnsibleModule, firewall: host.Firewall) -> tuple[list[str], dict[str, str]]:
    policy, seconds = module.params["policy"], module.params["rollback_seconds"]
    ruleset = policy["ruleset"]
    if seconds < 10:
        module.fail_json(msg=f"firewall_rollback_seconds is {seconds}. Set it to at least 10.")
    if unknown := sorted(host.source_addresses(policy["peers"]) - set(policy["addresses"])):
        module.fail_json(
            msg=f"This host connects to other hosts from {', '.join(unknown)}, which their firewalls would block. "
            "Add the address to this host's firewall_host_addresses."
        )
    for warning in host.other_firewalls():
        module.warn(warning)
    before, after = firewall.loaded(), firewall.normalized(ruleset)
    checks = {
        "the loaded rules differ from the inventory" if before else "no rules are loaded": before != after,
        "the rules for the next boot differ from the inventory": host.read(host.SAVED) != ruleset,
        f"{host.UNIT.name} is changed or disabled": host.read(host.UNIT) != host.UNIT_TEXT
        or not host.ENABLED.is_symlink(),
        "a rollback is pending": host.PREVIOUS.exists(),
    }
    differences = [text for text, differs in checks.items() if differs]
    if differences and (ports := firewall.sshd_ports()) and not ports & set(policy["ssh_ports"]):
        module.fail_json(
            msg=f"sshd listens on port {min(ports)}, which the rules would block. Add it to firewall_ssh_ports."
        )
    if differences and not module.check_mode:
        firewall.start_trial(ruleset, seconds)
    return differences, {"before": before, "after": after}


def absent(module: AnsibleModule, firewall: host.Firewall) -> tuple[list[str], dict[str, str]]:
    if not any(path.exists() for path in (host.SAVED, host.UNIT, host.PREVIOUS)):
        return [], {"before": "", "after": ""}
    before = firewall.loaded()
    if not module.check_mode:
        firewall.remove()
    return ["the firewall is installed, but firewall_enabled is false"], {"before": before, "after": ""}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "policy": {
                "type": "dict",
                "options": {
                    "ruleset": {"type": "str", "required": True},
                    "addresses": {"type": "list", "elements": "str", "required": True},
                    "peers": {"type": "list", "elements": "str", "required": True},
                    "ssh_ports": {"type": "list", "elements": "int", "required": True},
                },
            },
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "rollback_seconds": {"type": "int", "default": 60},
            "step": {"type": "str", "choices": ["try", "confirm", "roll_back"]},
        },
        required_if=[("state", "present", ["policy"])],
        supports_check_mode=True,
    )
    firewall, step = host.Firewall(module), module.params["step"]
    if step in ("confirm", "roll_back"):
        if step == "confirm" and not module.check_mode:
            firewall.confirm(module.params["policy"]["ruleset"])
        elif not module.check_mode:
            firewall.roll_back()
        module.exit_json(changed=True)
    wanted = module.params["state"] == "present"
    differences, diff = (present if wanted else absent)(module, firewall)
    shown = {"diff": diff} if module._diff else {}
    module.exit_json(changed=bool(differences), differences=differences, current=wanted and not differences, **shown)


if __name__ == "__main__":
    main()
