#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Pull the applications' images that a host lacks."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_images
short_description: Pull the applications' images that a host lacks
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Pins each image that has no C(reference) yet to the version that this host has under its name. Pulls the image as its C(pull_policy) requires.
  - Pulls each pinned image that the host lacks, and points the image's tag to it, so that all hosts agree about the tag.
  - Fails with a list of all images that are not available.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  images:
    description: >-
      The C(images) that M(sutazai.platform.application_files) and M(sutazai.platform.application_builds) return, or that this module returned on
      another host.
    type: list
    elements: dict
    required: true
  logins:
    description: For each application, a list of C(registry), C(username) and C(password).
    type: dict
    required: true
  directory:
    description: The directory in which the module records the pulled and loaded images for M(sutazai.platform.application_cleanup).
    type: path
  timeout_seconds:
    description: Timeout for pulling an image, in seconds.
    type: int
    default: 1800
attributes:
  check_mode: {support: partial, description: Reports the missing images., details: Does not query a registry.}
"""

EXAMPLES = r"""
- name: Pull the missing images
  sutazai.platform.application_images:
    images: "{{ copied.images }}"
    logins: {shop: []}
"""

RETURN = r"""
images:
  description: O(images), each with its C(id), the C(reference) under which this host has the image, and the names of its C(platform_labels).
  returned: success
  type: list
  elements: dict
missing:
  description: The entries of O(images) that the host lacked before this task.
  returned: success
  type: list
  elements: dict
"""

from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from ansible_collections.sutazai.platform.plugins.module_utils.application_content import daemon, images
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.trees import ContentError
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import image
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    pull_image,
)


class Host:
    def __init__(self, module: RedactingModule) -> None:
        self.given, self.check_mode = module.params, module.check_mode
        self.engine = Engine(self.given["socket"])
        self.missing: list[dict[str, Any]] = []
        self.tagged = False

    def provide(self, wanted: dict[str, Any]) -> dict[str, Any]:
        name, reference = wanted["name"], wanted["reference"] or wanted["name"]
        if self.check_mode and not self.engine.there():
            self.missing.append(wanted)
            return wanted
        found = daemon.inspect(self.engine, reference)
        if found and images.needs_refresh(wanted) and not self.check_mode:
            old, found = found, self.pull(wanted["application"], reference)
            self.missing += [wanted] if found["Id"] != old["Id"] else []
        if not found and wanted.get("pull_policy") == "never" and wanted["source"] == "name":
            if not (wanted["id"] and daemon.inspect(self.engine, wanted["id"])):
                raise ContentError("the host lacks the image, and pull_policy is never")
            return {**wanted, "reference": wanted["id"]}
        if not found:
            try:
                if not self.check_mode:
                    found = self.pull(wanted["application"], reference)
            except EngineRefused:
                # An image that was loaded from a file has no digest, but its ID proves that it is the same image.
                # The other nodes need a built image from the registry, so that error must be reported.
                if wanted["source"] == "build" or not (wanted["id"] and daemon.inspect(self.engine, wanted["id"])):
                    raise
                return {**wanted, "reference": wanted["id"]}
            self.missing.append(wanted)
        if not found:
            return wanted
        if wanted["source"] == "name" and "@" not in name and name not in (found.get("RepoTags") or ()):
            self.tag(found["Id"], name)
        if wanted["source"] == "archive" or (wanted["source"] == "name" and wanted in self.missing):
            self.record(wanted, found["Id"])
        reference = wanted["reference"] or images.pinned_reference(name, found)
        return {**wanted, "id": found["Id"], "reference": reference, "platform_labels": images.platform_labels(found)}

    def pull(self, application: str, reference: str) -> dict[str, Any]:
        if reference.startswith("sha256:"):
            raise ContentError(f"a manager has the image {reference}, but not from a registry")
        login = image.login(reference, *images.credentials(reference, self.given["logins"][application]))
        pull_image(self.engine, reference, login, self.given["timeout_seconds"])
        if not (found := daemon.inspect(self.engine, reference)):
            raise ContentError("Docker does not list the image after pulling it")
        return found

    def record(self, wanted: dict[str, Any], image_id: str) -> None:
        if (directory := self.given.get("directory")) and not self.check_mode:
            receipt = images.receipts(directory, wanted["application"]) / image_id
            if not receipt.exists():
                Path(directory).mkdir(mode=0o700, parents=True, exist_ok=True)
                receipt.parent.mkdir(parents=True, exist_ok=True)
                durable.write(receipt, wanted["name"])

    def tag(self, image_id: str, name: str) -> None:
        if name == image_id:
            return
        self.tagged = True
        if not self.check_mode:
            repository, _colon, tag = name.rpartition(":")
            self.engine.request("POST", f"/images/{image_id}/tag?{urlencode({'repo': repository, 'tag': tag})}")


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "images": {"type": "list", "elements": "dict", "required": True},
            "logins": {"type": "dict", "required": True},
            "directory": {"type": "path"},
            "timeout_seconds": {"type": "int", "default": 1800},
        },
        supports_check_mode=True,
    )
    host, provided, problems = Host(module), [], []
    # A tag moves before any other service is pinned to it.
    for wanted in sorted(module.params["images"], key=images.needs_refresh, reverse=True):
        try:
            provided.append(host.provide(wanted))
        except daemon.FAILURES as error:
            problems.append(f"{wanted['name']} for {', '.join(wanted['services'])} of {wanted['application']}: {error}")
    changed = bool(host.missing) or host.tagged
    if problems:
        remedy = "Correct the image's name, add the registry to registry_logins, or add the image to image_archives."
        lines = ["No service was changed, because this host cannot get these images:", *problems, remedy]
        module.fail_json(msg="\n".join(lines), changed=changed)
    module.exit_json(changed=changed, images=provided, missing=host.missing)


if __name__ == "__main__":
    main()
