#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Have an image in this host's Docker engine."""

from __future__ import annotations

DOCUMENTATION = r"""
module: docker_image
short_description: Load or pull a Docker image
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Loads an image from a C(docker save) archive, or pulls it from a registry. Does nothing if the Docker daemon already
    has the image.
  - Each run resolves the tag to a digest. The image is pulled by digest, and RV(reference) contains the digest.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  path:
    description: Path of the image archive on the managed host. Either this option or O(name) is required.
    type: path
  name:
    description: >-
      Name of the image in a registry, with a tag or digest, such as V(registry.example/agent:1.0) or
      V(registry.example/agent@sha256:…).
    type: str
  username:
    description: User name for registry authentication. An empty string means anonymous access.
    type: str
    default: ""
  password:
    description: Password of O(username).
    type: str
    default: ""
  keep_versions:
    description: >-
      Number of images of the same repository to keep, including this image. Images that containers use are never
      deleted. V(0) keeps all images.
    type: int
    default: 0
  timeout_seconds:
    description: Timeout for loading or pulling the image, in seconds.
    type: int
    default: 600
attributes:
  check_mode: {support: full, description: Reports whether the image would be loaded or pulled.}
"""

EXAMPLES = r"""
- name: Load the agent image from an archive
  sutazai.platform.docker_image:
    path: /opt/sutazai/sutazai-agent/current
  register: __agent_image

- name: Pull the agent image from the platform's registry
  sutazai.platform.docker_image:
    name: registry.service.consul:5000/sutazai/agent:0.1.0-46b2f3963436
    username: reader
    password: "{{ agent_registry_password }}"
  register: __agent_image
"""

RETURN = r"""
id:
  description: >-
    Image ID, which is the same on every host that loads the archive. Empty in check mode if the archive does not exist
    yet.
  returned: always
  type: str
reference:
  description:
    - Image ID, or image name with digest. Pass this value to a Swarm service so that nodes that have the image do not
      contact a registry.
    - In check mode, this is O(name) unchanged if the registry cannot resolve the tag yet.
  returned: always
  type: str
deleted:
  description: Names of the deleted images.
  returned: always
  type: list
  elements: str
"""

import os
from typing import Any
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import image as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    load_image,
    pull_image,
)


def inspect(engine: Engine, reference: str) -> dict[str, Any] | None:
    try:
        found: dict[str, Any] = engine.get(f"/images/{quote(reference, safe=':@/')}/json")
    except EngineRefused as refused:
        if refused.status == 404:
            return None
        raise
    return found


def resolve(engine: Engine, name: str, login: dict[str, str]) -> str:
    """The name with the digest. The engine itself asks the registry, as it would when it gets the image."""
    wanted = model.parse(name)
    if not wanted.digest:
        found = engine.get(f"/distribution/{quote(name, safe=':/')}/json", headers=login)
        return wanted.pinned(found["Descriptor"]["digest"])
    return wanted.pinned(wanted.digest)


def clean(engine: Engine, image: dict[str, Any], keep: int) -> list[str]:
    """What a container uses, the engine doesn't take out."""
    taken = []
    names = [name for key in ("RepoTags", "RepoDigests") for name in image.get(key) or ()]
    for repository in {model.repository_of(name) for name in names}:
        for name in model.superfluous(engine.get("/images/json"), repository, image["Id"], keep):
            try:
                engine.request("DELETE", f"/images/{quote(name, safe=':/@')}")
            except EngineRefused as refused:
                if refused.status not in (404, 409):  # with its tag, the name by its digest is gone too
                    raise
            else:
                taken.append(name)
    return taken


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "path": {"type": "path"},
            "name": {"type": "str"},
            "username": {"type": "str", "default": ""},
            "password": {"type": "str", "default": "", "no_log": True},
            "keep_versions": {"type": "int", "default": 0},
            "timeout_seconds": {"type": "int", "default": 600},
        },
        required_one_of=[("path", "name")],
        mutually_exclusive=[("path", "name")],
        supports_check_mode=True,
    )
    given, engine = module.params, Engine(module.params["socket"])
    result: dict[str, Any] = {"changed": False, "id": "", "reference": "", "deleted": []}
    name, path = given["name"], given["path"]
    if module.check_mode and (not engine.there() or (path and not os.path.exists(path))):
        # A fresh host: what would bring the engine and the file has only said so.
        module.exit_json(**{**result, "changed": True, "reference": name or ""})
    try:
        login = model.login(name, given["username"], given["password"]) if name else {}
        try:
            reference = resolve(engine, name, login) if name else model.id_of(path)
        except EngineRefused as refused:
            if not module.check_mode:
                if "manifest unknown" in str(refused):
                    module.fail_json(
                        msg=f"The registry does not have {name} ({refused}). If it is the platform's own registry, run "
                        "sutazai.platform.registry without --limit first: it builds and publishes the image.",
                        **result,
                    )
                raise
            # What would publish the image has only said so, perhaps.
            module.warn(f"Cannot resolve {name} in the registry yet: {refused}")
            module.exit_json(**{**result, "changed": True, "reference": name})
        image = inspect(engine, reference)
        result.update(
            changed=image is None, reference=reference, id=image["Id"] if image else "" if name else reference
        )
        if image is None and not module.check_mode:
            if path:
                load_image(engine, path, given["timeout_seconds"])
            else:
                pull_image(engine, reference, login, given["timeout_seconds"])
            image = inspect(engine, reference)
            if image is None:
                hint = (
                    "Docker's image store probably gave the image another ID than the archive specifies. "
                    "Set agent_image_source to registry, or switch "
                    "Docker to the overlay2 storage driver."
                )
                module.fail_json(
                    msg=f"Docker imported {path or name}, but the image {reference} was not found afterwards."
                    + (f" {hint}" if path else ""),
                    **result,
                )
            result["id"] = image["Id"]
        if image and given["keep_versions"] and not module.check_mode:
            result["deleted"] = clean(engine, image, given["keep_versions"])
            result["changed"] = result["changed"] or bool(result["deleted"])
    except (EngineRefused, EngineUnreachable, model.NoImage) as failure:
        module.fail_json(msg=str(failure), **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
