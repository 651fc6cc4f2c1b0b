#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Give a running Envoy other listeners, routes, clusters and hosts without failing a request."""

from __future__ import annotations

DOCUMENTATION = r"""
module: envoy_resources
short_description: Update Envoy's file-based xDS configuration without failed requests
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Applies a new gateway configuration to Envoy without a restart. Writes the output of the filter
    P(sutazai.platform.gateway_envoy#filter) to the directory that Envoy watches.
  - >-
    If Envoy is running, the module first adds new clusters, then updates routes and listeners, and finally removes unused clusters. After each step,
    it waits until Envoy reports the new versions and has health-checked the new clusters.
  - If Envoy rejects a file, the module restores the previous files and fails. A rejected file that stayed on disk would
    break Envoy at its next restart.
  - If Envoy is not running, the module only writes the files.
options:
  directory:
    description: Directory that Envoy watches. Must already exist.
    type: path
    required: true
  files:
    description: Mapping of file names to contents. Files that the module wrote earlier and that are not in the mapping are removed.
    type: dict
    required: true
  group:
    description: Group that owns the files.
    type: str
    default: root
  mode:
    description: Permissions of the files, as four octal digits.
    type: str
    default: "0640"
  admin_url:
    description: URL of the Envoy admin interface.
    type: str
    default: http://127.0.0.1:9901
  wait_seconds:
    description: Timeout for each step, including the health checks of new clusters, in seconds.
    type: int
    default: 30
attributes:
  check_mode: {support: full, description: Reports which files would change.}
  diff_mode: {support: full, description: Shows a diff for each file.}
"""

EXAMPLES = r"""
- name: Apply the routes to Envoy
  sutazai.platform.envoy_resources:
    directory: /etc/envoy-gateway/xds
    files: "{{ (gateway_routes | sutazai.platform.gateway_envoy(settings)).files }}"
    group: envoy-gateway
"""

RETURN = r"""
changed_files:
  description: Names of the files that changed or were removed.
  returned: always
  type: list
  elements: str
running:
  description: Whether Envoy was running and has loaded the files.
  returned: always
  type: bool
"""

import os
import tempfile
import time

from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.gateway import apply as steps

POLL_SECONDS = 0.1


class Refused(Exception):
    """Envoy didn't take a stage."""


def read_all(directory: str) -> dict[str, str]:
    found = {}
    for name in os.listdir(directory):
        path = os.path.join(directory, name)
        if steps.OURS.fullmatch(name) and os.path.isfile(path):
            with open(path, encoding="utf-8", errors="replace") as file:
                found[name] = file.read()
    return found


def write(module: RedactingModule, name: str, text: str) -> None:
    """Moves the file into place, which is what Envoy watches for. It reads at once, so owner and mode are right before."""
    directory = module.params["directory"]
    handle, candidate = tempfile.mkstemp(dir=directory, prefix=".new-")
    try:
        with os.fdopen(handle, "w", encoding="utf-8") as file:
            file.write(text)
        module.set_group_if_different(candidate, module.params["group"], False)
        module.set_mode_if_different(candidate, module.params["mode"], False)
        durable.replace(candidate, os.path.join(directory, name))
    except BaseException:
        os.unlink(candidate)
        raise


def ask(module: RedactingModule, query: str) -> dict | None:
    """What Envoy says; None when it doesn't run."""
    try:
        return send(module.params["admin_url"] + query, timeout=5).json()
    except (OSError, ValueError):
        return None


def wait(module: RedactingModule, versions: dict[str, str]) -> None:
    until = time.monotonic() + module.params["wait_seconds"]
    while True:
        answer, warming = ask(module, steps.VERSIONS_QUERY), ask(module, steps.WARMING_QUERY)
        if answer is None or warming is None:
            missing, why = sorted(versions), "Envoy stopped responding"
        else:
            missing, why = steps.not_taken(versions, answer), "Envoy reports a different version"
            if not missing and not steps.is_warming(warming):
                return
            if not missing:
                missing, why = sorted(versions), "new clusters are still warming (DNS resolution or health checks)"
        if time.monotonic() >= until:
            raise Refused(f"{', '.join(missing)}: {why} after {module.params['wait_seconds']} s")
        time.sleep(POLL_SECONDS)


def apply(module: RedactingModule, current: dict[str, str], stages: list[steps.Stage], running: bool) -> None:
    done: dict[str, str] = {}
    try:
        for stage in stages:
            for name, text in stage.write.items():
                done.setdefault(name, current.get(name))
                write(module, name, text)
            if running:
                wait(module, steps.expected(stage, current))
            for name in stage.remove:
                os.unlink(os.path.join(module.params["directory"], name))
    except Refused as refused:
        # Routes before clusters: what is put back is in use again before what it replaces goes.
        for name, text in sorted(done.items(), key=lambda item: item[0] == "cds.json"):
            if text is not None:
                write(module, name, text)
        module.fail_json(
            msg=f"Envoy did not accept the new configuration ({refused}). The previous files were restored, and Envoy keeps its previous "
            "configuration. Find the cause with journalctl -u envoy-gateway, correct gateway_routes and run the playbook again."
        )


def main() -> None:
    module = RedactingModule(
        argument_spec={
            "directory": {"type": "path", "required": True},
            "files": {"type": "dict", "required": True},
            "group": {"type": "str", "default": "root"},
            "mode": {"type": "str", "default": "0640"},
            "admin_url": {"type": "str", "default": "http://127.0.0.1:9901"},
            "wait_seconds": {"type": "int", "default": 30},
        },
        supports_check_mode=True,
    )
    directory, wanted = module.params["directory"], module.params["files"]
    wrong = sorted(name for name in wanted if not steps.OURS.fullmatch(name))
    if wrong:
        module.fail_json(
            msg=f"files contains unsupported file names: {', '.join(wrong)}. Pass the files that the filter gateway_envoy returns."
        )
    if not os.path.isdir(directory) and not module.check_mode:
        module.fail_json(msg=f"{directory} is not a directory. Create it first.")
    current = read_all(directory) if os.path.isdir(directory) else {}
    stages = steps.plan(current, wanted)
    changed = sorted({name for stage in stages for name in (*stage.write, *stage.remove)})
    running = ask(module, steps.VERSIONS_QUERY) is not None
    if not module.check_mode:
        apply(module, current, stages, running)
    diff = [
        {
            "before_header": os.path.join(directory, name),
            "after_header": os.path.join(directory, name),
            "before": current.get(name, ""),
            "after": wanted.get(name, ""),
        }
        for name in changed
    ]
    module.exit_json(changed=bool(changed), changed_files=changed, running=running, diff=diff)


if __name__ == "__main__":
    main()
