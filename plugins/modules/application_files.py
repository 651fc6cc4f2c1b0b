#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Store the applications' mounted files and image archives on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_files
short_description: Copy the applications' mounted files and image archives to a host
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Copies each bind-mounted file or folder from the controller to a path that is named after its content. All missing versions are sent in one archive.
  - Loads each image archive that contains an image which the host lacks.
  - Prints the warnings of the plan.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  applications:
    description: The result of the lookup P(sutazai.platform.applications#lookup). Required. The value stays on the controller.
    type: list
    elements: dict
  directory:
    description: Directory for the versions on the host. Only root can enter it.
    type: path
    required: true
  protected_directory:
    description: A directory on the controller that must never be copied.
    type: str
  timeout_seconds:
    description: Timeout for loading an archive, in seconds.
    type: int
    default: 1800
  versions:
    description: Paths below O(directory) that must exist. The action plugin sets this option.
    type: list
    elements: str
    default: []
  archives:
    description: The image IDs in each archive. The action plugin sets this option.
    type: dict
    default: {}
  transfer:
    description: A file on the host that contains O(versions), or the one archive in O(archives). The action plugin sets this option.
    type: path
attributes:
  check_mode: {support: full, description: Reports what the host lacks.}
  diff_mode: {support: full, description: Lists the new versions and archives without their content.}
"""

EXAMPLES = r"""
- name: Copy the applications' files
  sutazai.platform.application_files:
    applications: "{{ query('sutazai.platform.applications') }}"
    directory: /var/lib/sutazai-applications
"""

RETURN = r"""
mounts:
  description: The C(mounts) for M(sutazai.platform.swarm_service), by application and service.
  returned: success
  type: dict
images:
  description: The images that are not built, for M(sutazai.platform.application_images).
  returned: success
  type: list
  elements: dict
ipvs:
  description: Whether the host's kernel has IPVS, for M(sutazai.platform.application_services).
  returned: success
  type: bool
missing_versions:
  description: The versions that the host lacked before this task.
  returned: success
  type: list
  elements: str
missing_archives:
  description: The archives with an image that the host lacked before this task.
  returned: success
  type: list
  elements: str
"""

import os
import tarfile
import tempfile
from pathlib import Path

from ansible_collections.sutazai.platform.plugins.module_utils.application_content import daemon, trees
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    has_ipvs,
    load_image,
)


def install(transfer: str, directory: Path, versions: list[str]) -> None:
    """A version appears under its name only when it is complete and on disk."""
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=directory, prefix=".incoming-") as incoming:
        trees.unpack(transfer, incoming)
        for version in versions:
            if trees.digest(trees.scan(os.path.join(incoming, version))) != os.path.basename(version):
                raise trees.ContentError(
                    f"The source of {version} changed during the transfer. Run the playbook again."
                )
        os.sync()
        for version in versions:
            (directory / version).parent.mkdir(mode=0o700, exist_ok=True)
            os.rename(os.path.join(incoming, version), directory / version)
            durable.sync((directory / version).parent)
        durable.sync(directory)


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "applications": {"type": "list", "elements": "dict"},
            "directory": {"type": "path", "required": True},
            "protected_directory": {"type": "str"},
            "timeout_seconds": {"type": "int", "default": 1800},
            "versions": {"type": "list", "elements": "str", "default": []},
            "archives": {"type": "dict", "default": {}},
            "transfer": {"type": "path"},
        },
        supports_check_mode=True,
    )
    given = module.params
    engine, directory = Engine(given["socket"]), Path(given["directory"])
    transfer = None if module.check_mode else given["transfer"]
    try:
        if transfer and given["versions"]:
            install(transfer, directory, given["versions"])
        elif transfer:
            load_image(engine, transfer, given["timeout_seconds"])
        versions = [version for version in given["versions"] if not (directory / version).exists()]
        archives = [
            path
            for path, ids in given["archives"].items()
            if not (engine.there() and all(daemon.inspect(engine, each) for each in ids))
        ]
    except (*daemon.FAILURES, tarfile.TarError) as error:
        module.fail_json(msg=str(error))
    if transfer and archives:
        module.fail_json(
            msg=f"Docker loaded {archives[0]}, but does not list its image IDs. Push the images to a registry instead, "
            "or switch Docker to the overlay2 storage driver."
        )
    module.exit_json(changed=bool(transfer), missing_versions=versions, missing_archives=archives, ipvs=has_ipvs())


if __name__ == "__main__":
    main()
