#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Delete the files and images that the applications no longer need on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_cleanup
short_description: Delete the files and images that the applications no longer need
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Deletes the listed applications' file versions and built images, except those in O(keep) and those that a running container uses.
  - The cached build stages of an application go with its last built image.
  - Also deletes the unused images that M(sutazai.platform.application_images) recorded, unless they have received another tag.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  names:
    description: Names of the applications. The files of other applications stay.
    type: list
    elements: str
    required: true
  keep:
    description: Paths, image IDs and image names to keep.
    type: list
    elements: str
    required: true
  directory:
    description: The directory of M(sutazai.platform.application_files).
    type: path
    required: true
  registry:
    description: The registry's name and port in the names of built images.
    type: str
    required: true
attributes:
  check_mode: {support: full, description: Reports what would be deleted.}
  diff_mode: {support: full, description: Lists what is deleted.}
"""

EXAMPLES = r"""
- name: Delete the unused versions
  sutazai.platform.application_cleanup:
    names: [shop]
    keep: "{{ usage.used }}"
    directory: /var/lib/sutazai-applications
    registry: registry.service.consul:5000
"""

RETURN = r"""
deleted:
  description: The deleted paths and images.
  returned: always
  type: list
  elements: str
"""

import os
import shutil
import tempfile
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import daemon, images, stages
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.image import repository_of


class Cleanup:
    def __init__(self, module: AnsibleModule) -> None:
        self.given, self.check_mode = module.params, module.check_mode
        self.engine = Engine(self.given["socket"])
        self.deleted: list[str] = []

    def files(self, keep: set[str]) -> None:
        directory = Path(self.given["directory"])
        for name in self.given["names"]:
            versions = sorted((directory / name).glob("*"))
            unused = [path for path in versions if str(path) not in keep]
            self.deleted += map(str, unused)
            if unused and not self.check_mode:
                # An interrupted deletion must not leave an incomplete version under its name.
                trash = tempfile.mkdtemp(dir=directory, prefix=".deleted-")
                for path in unused:
                    path.rename(os.path.join(trash, path.name))
                shutil.rmtree(trash)
                if unused == versions:
                    (directory / name).rmdir()

    def built_images(self, keep: set[str]) -> None:
        repositories = {images.built_repository(self.given["registry"], name) for name in self.given["names"]}
        unused: list[str] = []
        used: list[str] = []
        for each in self.engine.get("/images/json"):
            names = [*(each.get("RepoTags") or ()), *(each.get("RepoDigests") or ())]
            (unused if keep.isdisjoint([each["Id"], *names]) else used).extend(names)
        repositories |= set(map(stages.repository, repositories - set(map(repository_of, used))))
        for name in unused:
            if repository_of(name) in repositories:
                self.delete_image(name)

    def pulled_images(self, keep: set[str]) -> None:
        for name in self.given["names"]:
            for receipt in sorted(images.receipts(self.given["directory"], name).glob("sha256:*")):
                found = daemon.inspect(self.engine, receipt.name)
                tags = set(found.get("RepoTags") or ())
                names = [receipt.name, *tags, *(found.get("RepoDigests") or ())]
                if found and keep.isdisjoint(names) and tags <= {receipt.read_text()}:
                    self.delete_image(receipt.name)
                if not self.check_mode and (not found or receipt.name in self.deleted):
                    receipt.unlink()

    def delete_image(self, name: str) -> None:
        try:
            if not self.check_mode:
                self.engine.request("DELETE", daemon.image_path(name), timeout=600)
        except EngineRefused as error:
            if error.status not in (404, 409):  # the digest was deleted with the tag, or Docker still needs the image
                raise
        else:
            self.deleted.append(name)

    def run(self) -> None:
        containers, keep = self.engine.get("/containers/json?all=1"), set(self.given["keep"])
        running = [each for each in containers if each["State"] not in ("exited", "dead")]
        self.files(keep | {mount.get("Source") for each in running for mount in each.get("Mounts") or ()})
        keep |= {each["ImageID"] for each in containers}
        self.built_images(keep)
        self.pulled_images(keep)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "names": {"type": "list", "elements": "str", "required": True},
            "keep": {"type": "list", "elements": "str", "required": True},
            "directory": {"type": "path", "required": True},
            "registry": {"type": "str", "required": True},
        },
        supports_check_mode=True,
    )
    if invalid := [name for name in module.params["names"] if not name.replace("-", "").isalnum()]:
        module.fail_json(msg=f"names contains {invalid[0]!r}. Use only letters, digits and hyphens.", deleted=[])
    cleanup = Cleanup(module)
    try:
        if cleanup.engine.there() or not module.check_mode:
            cleanup.run()
    except daemon.FAILURES as error:
        module.fail_json(msg=str(error), changed=bool(cleanup.deleted), deleted=cleanup.deleted)
    diff = {"before": "".join(f"{each}\n" for each in cleanup.deleted), "after": ""}
    module.exit_json(changed=bool(cleanup.deleted), deleted=cleanup.deleted, diff=diff)


if __name__ == "__main__":
    main()
