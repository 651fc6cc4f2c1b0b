#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Bring Consul's configuration entries to what is wanted."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_config_entries
short_description: Manage Consul configuration entries
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - >-
    Manages service mesh configuration entries, such as C(service-defaults), C(service-resolver) and C(service-intentions). Entries that are not
    listed are left unchanged.
  - Each entry is replaced as a whole with a check-and-set operation, so concurrent runs cannot overwrite each other unnoticed.
  - Equivalent values, such as C(90s) and C(1m30s), do not count as a change.
options:
  token:
    description: ACL token with permission to write the entries, such as the management token.
    required: true
  entries:
    description:
      - Entries in the format of the Consul HTTP API, each with C(Kind) and C(Name). For the kind C(mesh), use the name V(mesh).
      - The order does not matter. The module writes the entries in the order that Consul requires.
    type: list
    elements: dict
    default: []
  absent:
    description: Entries to delete. Specify only C(Kind) and C(Name) for each.
    type: list
    elements: dict
    default: []
  wait_seconds:
    description: Time to keep retrying while the agent or the leader is unavailable, in seconds.
    type: int
    default: 30
extends_documentation_fragment: [sutazai.platform.consul]
attributes:
  check_mode: {support: full, description: Reports which entries would change. Reports all entries if no agent is running yet.}
  diff_mode: {support: full, description: Shows each entry before and after.}
"""

EXAMPLES = r"""
- name: Allow only the workers to call the model server
  sutazai.platform.consul_config_entries:
    token: "{{ platform_consul_management_token }}"
    entries:
      - Kind: service-defaults
        Name: inference
        Protocol: http
        LocalRequestTimeoutMs: 600000
      - Kind: service-resolver
        Name: inference
        RequestTimeout: 600s
      - Kind: service-intentions
        Name: inference
        Sources:
          - {Name: celery-worker, Action: allow}
  no_log: true
"""

RETURN = r"""
changes:
  description: Descriptions of the changes made.
  returned: always
  type: list
  elements: str
reachable:
  description: Whether the agent responded. Can be false only in check mode.
  returned: always
  type: bool
"""

import json
from urllib.parse import quote

from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    CONNECTION_ARGUMENTS,
    ConsulApi,
    Refused,
    Unreachable,
    patiently,
)
from ansible_collections.sutazai.platform.plugins.module_utils.consul.config_entries import (
    Entry,
    body_of,
    differs,
    key_of,
    ordered,
    problems,
    shown,
    title,
)

ATTEMPTS = 5


class Entries:
    """The entries of one cluster."""

    def __init__(self, module: RedactingModule) -> None:
        self.api = ConsulApi(module.params)
        self.act = not module.check_mode
        self.wait_seconds = module.params["wait_seconds"] if self.act else 0
        self.changes: list[str] = []
        self.diff: list[dict[str, str]] = []

    def read(self, entry: Entry) -> Entry | None:
        kind, name = key_of(entry)
        answer = patiently(lambda: self.api.get(f"/v1/config/{kind}/{quote(name, safe='')}"), self.wait_seconds)
        return None if answer.status == 404 else self.api.demand(answer, f"Reading {title(entry)} failed").data

    def note(self, entry: Entry, verb: str, before: Entry | None, after: Entry | None) -> None:
        if f"{title(entry)} {verb}" in self.changes:
            return
        self.changes.append(f"{title(entry)} {verb}")
        before_text, after_text = (json.dumps(shown(state), indent=2) + "\n" for state in (before, after))
        headers = {"before_header": title(entry), "after_header": title(entry)}
        self.diff.append({**headers, "before": before_text, "after": after_text})

    def write(self, wanted: Entry) -> None:
        for _attempt in range(ATTEMPTS):
            current = self.read(wanted)
            if current and not differs(current, wanted):
                return
            self.note(wanted, "changed" if current else "created", current, wanted)
            if not self.act:
                return
            # Index 0 means: only if there is none.
            path = f"/v1/config?cas={current['ModifyIndex'] if current else 0}"
            answer = patiently(lambda path=path: self.api.put(path, body_of(wanted)), self.wait_seconds)
            if self.api.demand(answer, f"Writing {title(wanted)} failed").data is True:
                return
        raise Refused(
            f"Writing {title(wanted)} failed {ATTEMPTS} times because another client changed it concurrently. Run the playbook again"
        )

    def remove(self, unwanted: Entry) -> None:
        current = self.read(unwanted)
        if not current:
            return
        self.note(unwanted, "removed", current, None)
        if self.act:
            kind, name = key_of(unwanted)
            answer = patiently(lambda: self.api.delete(f"/v1/config/{kind}/{quote(name, safe='')}"), self.wait_seconds)
            self.api.demand(answer, f"Deleting {title(unwanted)} failed")


def main() -> None:
    entries = {"type": "list", "elements": "dict", "default": []}
    module = RedactingModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "token": {"type": "str", "no_log": True, "required": True},
            "entries": entries,
            "absent": entries,
            "wait_seconds": {"type": "int", "default": 30},
        },
        supports_check_mode=True,
    )
    wanted, unwanted = module.params["entries"], module.params["absent"]
    wrong = problems(wanted, unwanted)
    if wrong:
        module.fail_json(msg=f"Invalid Consul configuration entries: {'; '.join(wrong)}.")
    cluster, reachable = Entries(module), True
    try:
        for entry in reversed(ordered(unwanted)):
            cluster.remove(entry)
        for entry in ordered(wanted):
            cluster.write(entry)
    except Unreachable as error:
        if not module.check_mode:
            module.fail_json(msg=f"{error}. Check that consul.service is running, and see journalctl -u consul.")
        reachable, cluster.changes = False, [f"{title(entry)} created" for entry in ordered(wanted)]
    except Refused as error:
        module.fail_json(
            msg=f"{error}. Changes made before the error: {', '.join(cluster.changes[:-1]) or 'none'}.",
            changed=len(cluster.changes) > 1,
            changes=cluster.changes[:-1],
        )
    module.exit_json(changed=bool(cluster.changes), changes=cluster.changes, reachable=reachable, diff=cluster.diff)


if __name__ == "__main__":
    main()
