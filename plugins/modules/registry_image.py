#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Have an image in this host's registry."""

from __future__ import annotations

DOCUMENTATION = r"""
module: registry_image
short_description: Publish an image to the local registry
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Pushes a container image from a C(docker save) archive to the registry on this host. Does nothing if the registry
    already has the same image under that name.
  - The registry is read-only. The module temporarily starts a second systemd unit that uses the same storage and
    accepts pushes.
  - C(skopeo) copies the layers unchanged, so the digest depends only on the archive. The digest is the same on every
    host and with every C(skopeo) version.
options:
  name:
    description: Image name in the registry, as C(repository:tag).
    type: str
    required: true
  path:
    description: Path of the image archive.
    type: path
    required: true
  remote_src:
    description: Whether O(path) is on the managed host, and not on the controller.
    type: bool
    default: true
    version_added: 0.3.0
  url:
    description: Base URL of the read-only registry.
    type: str
    required: true
  publish_unit:
    description: Name of the systemd unit that accepts pushes.
    type: str
    required: true
  publish_address:
    description: Listen address of O(publish_unit), as C(address:port).
    type: str
    required: true
  auth_file:
    description: >-
      Path of a C(containers-auth.json) file on the managed host. The file must contain credentials for
      O(publish_address), which are also used for O(url).
    type: path
    required: true
  ca_file:
    description: Path of the CA bundle that verifies both registry endpoints.
    type: path
    required: true
  wait_seconds:
    description: Time to wait for each endpoint to respond, in seconds.
    type: int
    default: 60
attributes:
  check_mode: {support: full, description: Reports whether the image would be published.}
"""

EXAMPLES = r"""
- name: Publish the agent image
  sutazai.platform.registry_image:
    name: sutazai/agent:0.1.0-46b2f3963436
    path: /opt/sutazai/image-sutazai-agent/current.tar
    url: https://10.20.0.61:5000
    publish_unit: sutazai-registry-publish
    publish_address: 127.0.0.1:5001
    auth_file: /etc/sutazai/registry/auth.json
    ca_file: /etc/sutazai/pki/ca.crt
"""

RETURN = r"""
id:
  description: Docker image ID. Empty in check mode if the archive does not exist yet.
  returned: always
  type: str
digest:
  description: Manifest digest for pulling the image. Empty in check mode if the image would be published.
  returned: always
  type: str
"""

import os
import time
from contextlib import suppress
from urllib.error import HTTPError, URLError

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.registry_storage import locked
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import image as docker_image
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import registry


class Unreachable(Exception):
    """Nothing answers there. The message is for people."""


class Publisher:
    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.given = module, module.params
        self.name = docker_image.parse(self.given["name"])
        with open(self.given["auth_file"], encoding="utf-8") as file:
            self.authorization = registry.authorization(file.read(), self.given["publish_address"])

    def ask(self, url: str, headers: dict[str, str]) -> tuple[str, str]:
        """Returns the response's text and its digest header."""
        response = send(url, headers=headers, ca_path=self.given["ca_file"], context=None, timeout=10)
        return response.content.decode(), response.headers.get("Docker-Content-Digest") or ""

    def published(self) -> tuple[str, str]:
        """The image that the registry has under the name, and the digest; both empty when there is none."""
        url = f"{self.given['url']}/v2/{self.name.repository}/manifests/{self.name.tag}"
        headers = {"Accept": registry.MANIFESTS, "Authorization": self.authorization}
        until = time.monotonic() + (0 if self.module.check_mode else self.given["wait_seconds"])
        while True:
            try:
                manifest, digest = self.ask(url, headers)
                return registry.image_of(manifest), digest
            except HTTPError as error:
                if error.code == 404:
                    return "", ""
                raise registry.WrongAnswer(f"{url} returned HTTP {error.code} {error.reason}") from None
            except (URLError, OSError) as error:
                if time.monotonic() >= until:
                    raise Unreachable(f"The registry does not respond at {self.given['url']}: {error}") from None
            time.sleep(0.5)

    def systemctl(self, verb: str) -> None:
        code, _out, said = self.module.run_command(["systemctl", verb, self.given["publish_unit"]])
        if code:
            raise Unreachable(f"systemctl {verb} {self.given['publish_unit']} failed: {said.strip()}")

    def wait_for_publisher(self) -> None:
        until = time.monotonic() + self.given["wait_seconds"]
        while True:
            with suppress(URLError, OSError):
                self.ask(f"https://{self.given['publish_address']}/", {})
                return
            if time.monotonic() >= until:
                unit = self.given["publish_unit"]
                raise Unreachable(
                    f"{unit} does not respond at {self.given['publish_address']}. Check `journalctl -u {unit}`."
                )
            time.sleep(0.2)

    def publish(self) -> None:
        """What the file is has been checked by its SHA-256 when it came: it needs no signature for this host's policy of images."""
        try:
            self.systemctl("start")
            self.wait_for_publisher()
            options = ["--quiet", "--preserve-digests", "--authfile", self.given["auth_file"]]
            places = [
                f"docker-archive:{self.given['path']}",
                f"docker://{self.given['publish_address']}/{self.name.repository}:{self.name.tag}",
            ]
            code, out, said = self.module.run_command(
                ["skopeo", "--insecure-policy", "copy", *options, *places],
                environ_update={"SSL_CERT_FILE": self.given["ca_file"]},
            )
            if code:
                raise registry.WrongAnswer(
                    f"skopeo failed to publish {self.given['path']}: {(said or out).strip()[-1000:]}"
                )
        finally:
            self.systemctl("stop")


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "path": {"type": "path", "required": True},
            "remote_src": {"type": "bool", "default": True},
            "url": {"type": "str", "required": True},
            "publish_unit": {"type": "str", "required": True},
            "publish_address": {"type": "str", "required": True},
            "auth_file": {"type": "path", "required": True, "no_log": False},
            "ca_file": {"type": "path", "required": True},
            "wait_seconds": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    given = module.params
    result = {"changed": True, "id": "", "digest": ""}
    if module.check_mode and not (os.path.exists(given["path"]) and os.path.exists(given["auth_file"])):
        # A fresh host: what would bring both has only said so.
        module.exit_json(**result)
    try:
        publisher = Publisher(module)
        result["id"] = docker_image.id_of(given["path"])
        try:
            found, result["digest"] = publisher.published()
        except Unreachable:
            if not module.check_mode:
                raise
            module.exit_json(**result)  # it would be started
        result["changed"] = found != result["id"]
        if result["changed"] and module.check_mode:
            result["digest"] = ""
        elif result["changed"]:
            with locked(given["auth_file"]):
                publisher.publish()
            found, result["digest"] = publisher.published()
            if found != result["id"]:
                module.fail_json(
                    msg=f"{given['name']} was published, but {given['url']} returns {found or 'no image'} for that "
                    "name.",
                    **result,
                )
    except (OSError, Unreachable, registry.WrongAnswer, docker_image.NoImage) as failure:
        module.fail_json(msg=str(failure), **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
