#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Delete the applications' old built images on a registry host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_registry_cleanup
short_description: Delete the applications' old built images on a registry host
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Deletes the built images that are older than a day and not in O(keep), and runs the registry's garbage collector.
  - The first run lists the existing images in the file C(protected-images) of the registry's storage, and those images stay.
options:
  names:
    description: Names of the applications.
    type: list
    elements: str
    required: true
  keep:
    description: Image names to keep, each with a tag or a digest.
    type: list
    elements: str
    required: true
  registry:
    description: The registry's name and port in the names of built images.
    type: str
    required: true
  configuration:
    description: The configuration file that the role C(registry) wrote.
    type: path
    default: /etc/sutazai/registry/config.yml
attributes:
  check_mode: {support: full, description: Reports what would be deleted.}
  diff_mode: {support: full, description: Lists what is deleted.}
"""

EXAMPLES = r"""
- name: Delete the old images of the shop
  sutazai.platform.application_registry_cleanup:
    names: [shop]
    keep: "{{ usage.used }}"
    registry: registry.service.consul:5000
"""

RETURN = r"""
deleted:
  description: The deleted images.
  returned: success
  type: list
  elements: str
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import images, registry_storage
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.trees import ContentError


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "required": True},
            "keep": {"type": "list", "elements": "str", "required": True},
            "registry": {"type": "str", "required": True},
            "configuration": {"type": "path", "default": "/etc/sutazai/registry/config.yml"},
        },
        supports_check_mode=True,
    )
    given = module.params
    repositories = [images.built_repository(given["registry"], name) for name in given["names"]]
    try:
        deleted = registry_storage.prune(Path(given["configuration"]), repositories, given["keep"], module.check_mode)
    except (OSError, ValueError, ContentError) as error:
        module.fail_json(msg=f"Cannot delete the registry's old images: {error}")
    diff = {"before": "".join(f"{each}\n" for each in deleted), "after": ""}
    module.exit_json(changed=bool(deleted), deleted=deleted, diff=diff)


if __name__ == "__main__":
    main()
