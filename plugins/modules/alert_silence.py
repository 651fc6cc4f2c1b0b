#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Silences alerts during maintenance."""

from __future__ import annotations

DOCUMENTATION = r"""
module: alert_silence
short_description: Silence alerts during maintenance
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Creates or expires an Alertmanager silence for the alerts of one host, of one name, or both. Alertmanager
    replicates silences, so one reachable instance is enough.
  - If no Alertmanager responds, the module prints a warning and does not fail.
extends_documentation_fragment: [sutazai.platform.alertmanager]
options:
  host:
    description: Value of the C(host) label to match, which is the short host name.
    type: str
    default: ""
  alert:
    description: Name of the alert to match. At least one of O(host) and O(alert) is required.
    type: str
    default: ""
  state:
    description: V(present) creates or extends the silence. V(absent) expires the silence.
    type: str
    choices: [present, absent]
    default: present
  minutes:
    description: Duration of the silence, in minutes.
    type: int
    default: 30
  reason:
    description: Comment of the silence. The module extends or expires only silences with the same comment.
    type: str
    default: sutazai.platform works on it
attributes:
  check_mode: {support: full, description: Reads the silences without changing them.}
  diff_mode: {support: none, description: Returns no diff.}
"""

EXAMPLES = r"""
- name: Silence this host's alerts
  sutazai.platform.alert_silence:
    urls: [https://10.0.0.81:9093, https://10.0.0.82:9093]
    host: "{{ inventory_hostname_short }}"
    ca_file: /etc/sutazai/pki/ca.crt
    cert_file: /etc/sutazai/pki/host.crt
    key_file: /etc/sutazai/pki/host.key
"""

RETURN = r"""
url:
  description: URL of the Alertmanager that handled the request. Empty if no instance responded.
  returned: always
  type: str
"""

from datetime import UTC, datetime, timedelta
from urllib.error import URLError

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.alertmanager import ARGUMENTS, Alertmanager

AUTHOR = "sutazai.platform"


def active_silences(alertmanager: Alertmanager, labels: dict[str, str], reason: str) -> list[str]:
    return [
        silence["id"]
        for silence in alertmanager.api("silences")
        if silence["status"]["state"] != "expired"
        and (silence["createdBy"], silence["comment"]) == (AUTHOR, reason)
        and {matcher["name"]: matcher["value"] for matcher in silence["matchers"]} == labels
    ]


def create_silence(alertmanager: Alertmanager, labels: dict[str, str], reason: str, minutes: int) -> None:
    now = datetime.now(UTC)
    alertmanager.api(
        "silences",
        "POST",
        {
            "matchers": [
                {"name": name, "value": value, "isRegex": False, "isEqual": True} for name, value in labels.items()
            ],
            "startsAt": now.isoformat(),
            "endsAt": (now + timedelta(minutes=minutes)).isoformat(),
            "createdBy": AUTHOR,
            "comment": reason,
        },
    )


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **ARGUMENTS,
            "host": {"type": "str", "default": ""},
            "alert": {"type": "str", "default": ""},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "minutes": {"type": "int", "default": 30},
            "reason": {"type": "str", "default": "sutazai.platform works on it"},
        },
        supports_check_mode=True,
    )
    given = module.params
    silent = given["state"] == "present"
    labels = {name: value for name, value in (("host", given["host"]), ("alertname", given["alert"])) if value}
    if not labels:
        module.fail_json(msg="Set host, alert or both.")
    failures = []
    for url in given["urls"]:
        alertmanager = Alertmanager(url, given)
        try:
            former = active_silences(alertmanager, labels, given["reason"])
            if not module.check_mode:
                # The new one first, so that there is no moment between.
                if silent:
                    create_silence(alertmanager, labels, given["reason"], given["minutes"])
                for name in former:
                    alertmanager.api(f"silence/{name}", "DELETE")
            module.exit_json(changed=silent or bool(former), url=url)
        except (URLError, OSError, ValueError) as error:
            failures.append(f"{url}: {error}")
    what = (
        "Maintenance may trigger alert notifications for"
        if silent
        else f"Alerts stay silenced for up to {given['minutes']} minutes for"
    )
    module.warn(f"{what} {given['host'] or given['alert']}, because no Alertmanager responded: {'; '.join(failures)}")
    module.exit_json(changed=False, url="")


if __name__ == "__main__":
    main()
