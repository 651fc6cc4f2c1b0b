#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Build the applications' images that the platform's registry lacks."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_builds
short_description: Build the applications' images that the platform's registry lacks
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Tags each build with a hash of its context, Dockerfile, arguments and target, and queries every registry host for that tag.
  - If a registry host lacks the image, builds or pulls it on this host, and fetches it to the controller's temporary directory.
    Publish RV(uploads) with M(sutazai.platform.registry_image), which returns their digests.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  applications:
    description: The result of the lookup P(sutazai.platform.applications#lookup). Required. The value stays on the controller.
    type: list
    elements: dict
  registry:
    description: The registry's name and port in image names.
    type: str
    required: true
  registry_urls:
    description: The base URL of each registry host, by inventory name.
    type: dict
    required: true
  ca_file:
    description: Path of the CA bundle that verifies the registry hosts.
    type: path
    required: true
  logins:
    description: For each application, a list of C(registry), C(username) and C(password). The list must include O(registry).
    type: dict
    required: true
  network:
    description: The Docker network of the Dockerfile's C(RUN) steps.
    type: str
    default: default
  protected_directory:
    description: A directory on the controller that must never be part of a context.
    type: str
  timeout_seconds:
    description: Time for which a build may print nothing, in seconds.
    type: int
    default: 1800
  names:
    description: The images to query, or the one image to build. The action plugin sets this option.
    type: list
    elements: str
    default: []
  build:
    description: The settings of the build. The action plugin sets this option.
    type: dict
  transfer:
    description: The packed context on the host. The action plugin sets this option.
    type: path
attributes:
  check_mode: {support: full, description: Reports whether an image would be built or published.}
"""

EXAMPLES = r"""
- name: Build the missing images
  sutazai.platform.application_builds:
    applications: "{{ query('sutazai.platform.applications') }}"
    registry: registry.service.consul:5000
    registry_urls: {registry-1: "https://10.20.0.61:5000"}
    ca_file: /etc/sutazai/pki/ca.crt
    logins:
      shop: [{registry: "registry.service.consul:5000", username: reader, password: "{{ registry_password }}"}]
"""

RETURN = r"""
images:
  description: The built images, for M(sutazai.platform.application_images). C(reference) is empty until the image is published.
  returned: success
  type: list
  elements: dict
uploads:
  description: What to publish, each with the registry C(host), the image's C(name) and its C(archive) on the controller.
  returned: success
  type: list
  elements: dict
"""

import base64
import json
import os
from collections.abc import Mapping
from contextlib import suppress
from typing import Any
from urllib.error import HTTPError

from ansible_collections.sutazai.platform.plugins.module_utils.application_content import daemon, images, stages
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.trees import ContentError
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import image, registry
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    pull_image,
)


def published(given: Mapping[str, Any], url: str, name: str) -> dict[str, str]:
    """The ID and digest that one registry host has for the name, or empty strings."""
    repository, _colon, tag = name.partition("/")[2].rpartition(":")
    account = images.credentials(name, (each for logins in given["logins"].values() for each in logins))
    token = base64.b64encode(":".join(account).encode()).decode()
    try:
        response = send(
            f"{url}/v2/{repository}/manifests/{tag}",
            headers={"Accept": registry.MANIFESTS, "Authorization": f"Basic {token}"},
            ca_path=given["ca_file"],
            context=None,
            use_netrc=False,
            timeout=10,
        )
    except HTTPError as error:
        if error.code == 404:
            return {"id": "", "digest": ""}
        if error.code == 401:
            raise ContentError(f"{url} rejects the login. Correct applications_registry_password.") from None
        raise
    return {"id": registry.image_of(response.content.decode()), "digest": response.headers["Docker-Content-Digest"]}


def query(given: Mapping[str, Any]) -> dict[str, Any]:
    held: dict[str, dict[str, dict[str, str]]] = {name: {} for name in given["names"]}
    unreachable = []
    for host, url in given["registry_urls"].items():
        try:
            for name in given["names"]:
                held[name][host] = published(given, url, name)
        except OSError as error:
            unreachable.append(f"The registry on {host} does not respond at {url} ({error}).")
    return {"held": held, "registry_errors": unreachable}  # Ansible reserves the key unreachable


def build_and_save(given: Mapping[str, Any]) -> str:
    """Returns the archive's path. The login user owns the archive, so that the controller can fetch it."""
    engine, name, build = Engine(given["socket"]), given["names"][0], given["build"]
    logins, timeout = given["logins"][build["application"]], given["timeout_seconds"]
    if build["published"] and not daemon.inspect(engine, name):
        with suppress(EngineRefused):  # the name may resolve to the registry host that lacks the image
            pull_image(engine, name, image.login(name, *images.credentials(name, logins)), timeout)
    if not daemon.inspect(engine, name):
        own = {key: str(value) for key, value in build["args"].items() if value is not None}
        arguments = json.dumps({**daemon.platform_arguments(engine), **own})
        options = {"t": name, "buildargs": arguments, "target": build["target"], "networkmode": given["network"]}
        last_steps: dict[int, str] = {}
        try:
            last_steps.update(daemon.build(engine, given["transfer"], options, logins, timeout))
        except daemon.FAILURES as error:
            services = ", ".join(build["services"])
            raise ContentError(f"The build for {services} of {build['application']} failed: {error}") from None
        finally:
            if last_steps:
                stages.replace(engine, name, build["services"][0], last_steps.values())
    archive = f"{given['transfer']}.tar"
    daemon.save(engine, name, archive, timeout)
    os.chown(archive, os.stat(given["transfer"]).st_uid, -1)
    return archive


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "applications": {"type": "list", "elements": "dict"},
            "registry": {"type": "str", "required": True},
            "registry_urls": {"type": "dict", "required": True},
            "ca_file": {"type": "path", "required": True},
            "logins": {"type": "dict", "required": True},
            "network": {"type": "str", "default": "default"},
            "protected_directory": {"type": "str"},
            "timeout_seconds": {"type": "int", "default": 1800},
            "names": {"type": "list", "elements": "str", "default": []},
            "build": {"type": "dict"},
            "transfer": {"type": "path"},
        },
        required_together=[("build", "transfer")],
        supports_check_mode=True,
    )
    try:
        if module.params["build"] and not module.check_mode:
            result = {"changed": True, "archive": build_and_save(module.params)}
        else:
            result = {"changed": False, **query(module.params)}
    except (*daemon.FAILURES, registry.WrongAnswer) as error:
        module.fail_json(msg=str(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
