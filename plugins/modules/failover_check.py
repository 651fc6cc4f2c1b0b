#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Judge what a probe wrote down during a fault, and write the report."""

from __future__ import annotations

DOCUMENTATION = r"""
module: failover_check
short_description: Evaluate the records of a failover test and write the report
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Checks whether a failover test lost data, and how long the outage lasted. Compares the writes that were acknowledged
    to M(sutazai.platform.failover_probe) with the records that the probe read back. Measures the longest gap without an
    acknowledged write.
  - >-
    Writes the result as JSON and as a self-contained HTML page with a chart of every write. Run the module on the
    controller.
  - The records of a platform test include its faults and limits. The module evaluates each fault, even if the run was interrupted.
  - A failed test is reported in RV(passed) and does not fail the task.
options:
  records:
    description: Path of the probe's records file.
    type: path
    required: true
  directory:
    description: Directory for the report. Created if it does not exist.
    type: path
    required: true
  name:
    description: Base name of the report files, without an extension.
    type: str
    required: true
  component:
    description: Name of the tested component.
    type: str
    required: true
  fault:
    description: The fault's name.
    type: str
    required: true
  what:
    description: Human-readable description of the injected fault.
    type: str
    default: ""
  platform:
    description: The platform's name.
    type: str
    default: ""
  victim:
    description: The host where the fault was injected.
    type: str
    default: ""
  client:
    description: The host that the probe ran on.
    type: str
    default: ""
  leader_before:
    description: The leader before the fault.
    type: str
    default: ""
  leader_after:
    description: The leader at the end of the test.
    type: str
    default: ""
  injected_at:
    description: Time when the fault was injected, as a Unix timestamp.
    type: float
  undone_at:
    description: Time when the fault was reverted, as a Unix timestamp.
    type: float
  healthy_at:
    description: Time when the cluster passed its health check again, as a Unix timestamp.
    type: float
  max_gap_seconds:
    description: Maximum allowed time without an acknowledged write, in seconds. V(0) means no limit.
    type: float
    default: 0
attributes:
  check_mode: {support: full, description: Evaluates the records without writing a report.}
  diff_mode: {support: none, description: Reports are new files.}
"""

EXAMPLES = r"""
- name: Evaluate the failover test
  sutazai.platform.failover_check:
    records: results/redis-1.jsonl
    directory: results
    name: redis-1
    component: redis
    fault: kill_process
    injected_at: "{{ fault.injected_at }}"
    max_gap_seconds: 7
  delegate_to: localhost
  register: verdict
"""

RETURN = r"""
passed:
  description: Whether no problems were found.
  returned: always
  type: bool
problems:
  description: One message for each reason why the test failed.
  returned: always
  type: list
  elements: str
summary:
  description: The result in one line.
  returned: always
  type: str
report:
  description: Path of the HTML report. The JSON report is in the same directory.
  returned: always
  type: str
result:
  description:
    - >-
      All measurements. Times are in seconds since the first write. Each series has its longest gap and the number of
      attempted, acknowledged, lost, duplicated, recovered (stored but unacknowledged) and unexpected writes.
  returned: always
  type: dict
  sample:
    longest_gap_seconds: 6.2
    lost: 0
    healthy_after_fault_seconds: 9.8
    series: [{name: append, attempted: 600, acknowledged: 541, lost: 0, duplicated: 0, longest_gap_seconds: 6.2}]
"""

import json
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.failover.records import (
    Events,
    Unreadable,
    headline,
    judge,
    parse,
)
from ansible_collections.sutazai.platform.plugins.module_utils.failover.report import page
from ansible_collections.sutazai.platform.plugins.module_utils.failover.timeline import judge_platform

TOLD = (
    "component",
    "fault",
    "what",
    "platform",
    "victim",
    "client",
    "leader_before",
    "leader_after",
    "max_gap_seconds",
)


def main() -> None:
    text = {"type": "str", "default": ""}
    module = AnsibleModule(
        argument_spec={
            "records": {"type": "path", "required": True},
            "directory": {"type": "path", "required": True},
            "name": {"type": "str", "required": True},
            "component": {"type": "str", "required": True},
            "fault": {"type": "str", "required": True},
            "what": text,
            "platform": text,
            "victim": text,
            "client": text,
            "leader_before": text,
            "leader_after": text,
            "injected_at": {"type": "float"},
            "undone_at": {"type": "float"},
            "healthy_at": {"type": "float"},
            "max_gap_seconds": {"type": "float", "default": 0},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    try:
        with open(wanted["records"], encoding="utf-8") as file:
            records = parse(file)
    except (OSError, Unreadable) as error:
        module.fail_json(msg=f"{wanted['records']}: {error}")
    events = Events(wanted["injected_at"], wanted["undone_at"], wanted["healthy_at"])
    result = judge_platform(records) if "plan" in records.notes else judge(records, events, wanted["max_gap_seconds"])
    meta = {name: wanted[name] for name in TOLD}
    base = os.path.join(wanted["directory"], wanted["name"])
    summary = result.get("summary") or headline(meta, result)
    if not module.check_mode:
        os.makedirs(wanted["directory"], exist_ok=True)
        with open(f"{base}.json", "w", encoding="utf-8") as file:
            json.dump({**meta, "summary": summary, **result}, file, indent=2)
            file.write("\n")
        with open(f"{base}.html", "w", encoding="utf-8") as file:
            file.write(page(meta, records, result))
    module.exit_json(
        changed=True,
        passed=result["passed"],
        problems=result["problems"],
        summary=summary,
        report=f"{base}.html",
        result=result,
    )


if __name__ == "__main__":
    main()
