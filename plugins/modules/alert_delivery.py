#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Sends a test alert and checks that Alertmanager delivers it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: alert_delivery
short_description: Send a test alert to the real receivers
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Sends the alert C(TestAlert) to every Alertmanager instance, waits for the notifications, and resolves the alert.
  - Fails if the alert is silenced, has no receiver, or if a notification of one of its integrations fails meanwhile.
notes:
  - Alertmanager counts notifications by integration, not by receiver. The failure of another receiver with the same
    integration also fails the module.
extends_documentation_fragment: [sutazai.platform.alertmanager]
options:
  labels:
    description: Further labels of the alert, which select its route.
    type: dict
    default: {}
  wait_seconds:
    description: >-
      Time to wait for the notifications. Alertmanager reports a failure after the route's C(group_wait) plus
      C(group_interval), and 15 seconds later for each further instance.
    type: int
    default: 35
attributes:
  check_mode: {support: full, description: Checks that an instance responds without sending an alert.}
  diff_mode: {support: none, description: Returns no diff.}
"""

EXAMPLES = r"""
- name: Page the engineer on call
  sutazai.platform.alert_delivery:
    urls: [https://10.0.0.81:9093, https://10.0.0.82:9093]
    labels: {severity: critical}
    ca_file: /etc/sutazai/pki/ca.crt
    cert_file: /etc/sutazai/pki/host.crt
    key_file: /etc/sutazai/pki/host.key
"""

RETURN = r"""
integrations:
  description: The integrations that have accepted the notification, such as C(email) or C(webhook).
  returned: success
  type: list
  elements: str
"""

import re
import time
import uuid
from collections import Counter
from datetime import UTC, datetime, timedelta
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.alertmanager import ARGUMENTS, Alertmanager

COUNTER = re.compile(r'^alertmanager_notifications_(failed_)?total\{integration="(\w+)".*\} (\S+)$', re.MULTILINE)


def notifications(instances: list[Alertmanager]) -> Counter[tuple[str, bool]]:
    """By integration, and by whether they failed. The count of all notifications includes the failed ones."""
    counts: Counter[tuple[str, bool]] = Counter()
    for instance in instances:
        for failed, integration, value in COUNTER.findall(instance.text("metrics")):
            counts[integration, bool(failed)] += int(float(value))
    return counts


def integrations_of(configuration: str, receivers: list[str]) -> list[str]:
    """Reads the YAML that Alertmanager prints. Hosts have no YAML library."""
    found = set()
    for block in re.split(r"^- name: ", configuration.partition("\nreceivers:\n")[2], flags=re.MULTILINE):
        if block.partition("\n")[0] in receivers:
            found.update(re.findall(r"^  (\w+)_configs:", block, re.MULTILINE))
    return sorted(found)


def send(instances: list[Alertmanager], labels: dict[str, str], seconds: int) -> None:
    alert = {
        "labels": labels,
        "annotations": {"summary": "This is a test of the alert notifications. No action is needed."},
        "endsAt": (datetime.now(UTC) + timedelta(seconds=seconds)).isoformat(),
    }
    for instance in instances:
        instance.api("alerts", "POST", [alert])


def deliver(instances: list[Alertmanager], labels: dict[str, str], seconds: int) -> dict[str, Any]:
    """The module's result. The alert resolves by itself, also after an interruption."""
    before = notifications(instances)
    send(instances, labels, seconds)
    (alert,) = (each for each in instances[0].api("alerts") if each["labels"] == labels)
    configuration = instances[0].api("status")["config"]["original"]
    wanted = integrations_of(configuration, [receiver["name"] for receiver in alert["receivers"]])
    if alert["status"]["state"] == "suppressed":
        return {"failed": True, "msg": "The test alert is silenced or inhibited, so no notification is sent."}
    if not wanted:
        return {
            "failed": True,
            "msg": "The route of the test alert has no receiver. Check alertmanager_receivers and alertmanager_routes.",
        }
    time.sleep(seconds)
    counts = notifications(instances) - before
    if failed := [name for name in wanted if counts[name, True] or not counts[name, False]]:
        return {"failed": True, "msg": f"Alertmanager has not delivered the test alert by {', '.join(failed)}."}
    return {"integrations": wanted}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **ARGUMENTS,
            "labels": {"type": "dict", "default": {}},
            "wait_seconds": {"type": "int", "default": 35},
        },
        supports_check_mode=True,
    )
    labels = {str(name): str(value) for name, value in module.params["labels"].items() if value not in ("", None)}
    labels |= {"alertname": "TestAlert", "test": uuid.uuid4().hex[:8]}
    instances = []
    for url in module.params["urls"]:
        instance = Alertmanager(url, module.params)
        try:
            instance.api("status")
            instances.append(instance)
        except (OSError, ValueError) as error:
            module.warn(f"Alertmanager at {url} does not respond: {error}")
    if not instances:
        module.fail_json(msg="No Alertmanager responds, so no test alert was sent.")
    if module.check_mode:
        module.exit_json(changed=True, integrations=[])
    try:
        result = deliver(instances, labels, module.params["wait_seconds"])
    except (OSError, ValueError) as error:
        result = {"failed": True, "msg": f"The test alert could not be sent or followed: {error}."}
    if result.pop("failed", False):
        module.fail_json(changed=True, **result)
    module.exit_json(changed=True, **result)


if __name__ == "__main__":
    main()
