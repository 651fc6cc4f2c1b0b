"""Find a build of the collection on a host, and copy it to the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: deployed_build
short_description: Find a build on a host, and copy it to the controller
version_added: "0.3.0"
description:
  - Reports whether M(sutazai.platform.artifact) has installed an agent image that was built from this collection's source.
  - A host that is down counts as a host without the image.
options:
  name:
    description: Name of the artifact.
    type: str
    required: true
  version:
    description: Version of the artifact.
    type: str
    required: true
  build_directory:
    description: If set, the image is copied to this directory on the controller, where it replaces another build of the same source.
    type: str
    default: ""
  root:
    description: Directory that contains all artifacts.
    type: path
    default: /opt/sutazai
  file:
    description: Name of the image's file. Set by the action plugin.
    type: str
attributes:
  check_mode:
    description: Copies nothing.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Find the deployed agent image
  sutazai.platform.deployed_build:
    name: sutazai-agent
    version: "{{ lookup('sutazai.platform.agent_image') | split(':') | last }}"
"""

RETURN = r"""
sha256:
  description: SHA-256 of the file. Empty if the host does not have the file.
  type: str
  returned: always
path:
  description: Path of the file on the host.
  type: str
  returned: if the host is up
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import artifact


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "version": {"type": "str", "required": True},
            "build_directory": {"type": "str", "default": ""},
            "root": {"type": "path", "default": "/opt/sutazai"},
            "file": {"type": "str"},
        },
        supports_check_mode=True,
    )
    given = module.params
    directory = os.path.join(given["root"], given["name"], given["version"])
    sha256 = artifact.installed_sha256(directory, given["file"], given["file"])
    module.exit_json(changed=False, sha256=sha256, path=os.path.join(directory, given["file"]))


if __name__ == "__main__":
    main()
