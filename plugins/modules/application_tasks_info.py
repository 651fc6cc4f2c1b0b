#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Report why containers of an application failed on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_tasks_info
short_description: Report why containers of an application failed on a host
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Reads the last log lines and the last health check's output of Swarm tasks. Skips the tasks of other nodes.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  tasks:
    description: The C(failed_tasks) that M(sutazai.platform.application_services) returned.
    type: list
    elements: str
    required: true
  applications:
    description: The tasks' entries of the lookup P(sutazai.platform.applications#lookup). Their secrets are redacted.
    type: list
    elements: dict
    required: true
attributes:
  check_mode: {support: full, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Read the output of the failed containers
  sutazai.platform.application_tasks_info:
    tasks: "{{ deployed.failed_tasks }}"
    applications: "{{ query('sutazai.platform.applications') }}"
"""

RETURN = r"""
lines:
  description: The report. It also names a container that cannot be read.
  returned: always
  type: list
  elements: str
"""

import platform
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.application_content import daemon
from ansible_collections.sutazai.platform.plugins.module_utils.applications import confidential
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.redaction import Redactor
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import CONNECTION_ARGUMENTS, Engine

LINES = 20
LINE_LENGTH = 500


def report(container: Mapping[str, Any], log: str, redact: Callable[[str], str]) -> Iterator[str]:
    def quoted(text: str) -> Iterator[str]:
        for line in redact(text).rstrip().splitlines()[-LINES:] or ["(no output)"]:
            yield "  " + "".join(each if each.isprintable() else " " for each in line[:LINE_LENGTH])

    state, service = container["State"], container["Config"]["Labels"]["com.docker.swarm.service.name"]
    status = f"exit status {state['ExitCode']}" if state["Status"] == "exited" else state["Status"]
    yield f"Last lines of {service} on {platform.node()} ({status}{', out of memory' if state['OOMKilled'] else ''}):"
    yield from quoted(log)
    failed = [check for check in (state.get("Health") or {}).get("Log") or () if check["ExitCode"]]
    # The container's stop can kill the newest check before it prints anything.
    for check in sorted(failed, key=lambda each: bool(each["Output"]) and each["ExitCode"] > 0)[-1:]:
        yield f"Failed health check of {service} (exit status {check['ExitCode']}):"
        yield from quoted(check["Output"])


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "tasks": {"type": "list", "elements": "str", "required": True},
            "applications": {"type": "list", "elements": "dict", "required": True},
        },
        supports_check_mode=True,
    )
    engine, lines = Engine(module.params["socket"]), list[str]()
    secrets = confidential.in_plan(module.params["applications"])
    redactor = Redactor(secrets)  # type: ignore[no-untyped-call]  # redaction.py has no annotations
    try:
        for each in engine.get("/containers/json?all=1"):
            if (each["Labels"] or {}).get("com.docker.swarm.task.id") in module.params["tasks"]:
                container = engine.get(f"/containers/{each['Id']}/json")
                lines += report(container, daemon.logs(engine, container, LINES), redactor.text)
    except daemon.FAILURES as error:  # must not replace the deployment's own error
        lines.append(f"Cannot read the containers on {platform.node()}: {error}")
    module.exit_json(changed=False, lines=lines)


if __name__ == "__main__":
    main()
