#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Find the artifacts that are already installed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: artifact_info
short_description: Find the artifacts that are already installed
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Runs the checks of M(sutazai.platform.artifact) for many artifacts at once, so that a loop can skip those that need no change.
options:
  artifacts:
    description: The artifacts, with the same values as for M(sutazai.platform.artifact).
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Name of the artifact., type: str, required: true}
      version: {description: Version of the artifact., type: str, required: true}
      sha256: {description: SHA-256 of the file., type: str, required: true}
      file: {description: Name of the file., type: str, required: true}
      member: {description: Path inside the archive., type: str, default: ""}
      destination: {description: Path of the symbolic link., type: path, required: true}
  root:
    description: Directory that contains all artifacts.
    type: path
    default: /opt/sutazai
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Find the installed model files
  sutazai.platform.artifact_info:
    artifacts:
      - {name: model, version: "1", sha256: "{{ model_sha256 }}", file: model.gguf, destination: /srv/model.gguf}
  register: models
"""

RETURN = r"""
installed:
  description: The destinations of the artifacts that are installed and linked.
  returned: always
  type: list
  elements: str
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import artifact as lib


def is_current(root: str, artifact: dict[str, str]) -> bool:
    directory = os.path.join(root, artifact["name"], artifact["version"])
    member = os.path.normpath(artifact["member"] or artifact["file"])
    linked = lib.is_linked(artifact["destination"], os.path.normpath(os.path.join(directory, member)))
    return linked and lib.is_installed(directory, lib.plain_sha256(artifact["sha256"]), member)


def main() -> None:
    options = {
        **{key: {"type": "str", "required": True} for key in ("name", "version", "sha256", "file")},
        "member": {"type": "str", "default": ""},
        "destination": {"type": "path", "required": True},
    }
    module = AnsibleModule(
        argument_spec={
            "artifacts": {"type": "list", "elements": "dict", "required": True, "options": options},
            "root": {"type": "path", "default": "/opt/sutazai"},
        },
        supports_check_mode=True,
    )
    installed = [each["destination"] for each in module.params["artifacts"] if is_current(module.params["root"], each)]
    module.exit_json(changed=False, installed=installed)


if __name__ == "__main__":
    main()
