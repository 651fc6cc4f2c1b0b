"""Install a third-party binary from a verified file."""

from __future__ import annotations

DOCUMENTATION = r"""
---
module: artifact
short_description: Install a third-party binary from a verified file
version_added: "0.1.0"
description:
  - Installs one version of a program that is distributed as an archive or a single binary, not as a Debian package.
  - >-
    The module looks for the file in O(directory) first. If the file is not there, the module uses the first of these
    options that is set: O(bundle), O(mirror), O(url). If that source fails, no other source is tried.
  - Verifies the file's SHA-256, extracts it to O(root)/O(name)/O(version) and links O(destination) to O(member).
  - The version's directory and the link are created atomically, so it is safe to repeat an interrupted run.
  - The module is idempotent. If the version is installed, it downloads nothing.
options:
  name:
    description: Name of the artifact, used as the directory name under O(root).
    type: str
    required: true
  version:
    description: Version of the artifact, used as the name of its subdirectory.
    type: str
    required: true
  sha256:
    description: SHA-256 of the file, 64 hexadecimal digits with or without the prefix C(sha256:). Not needed with O(build) or O(checksum_url).
    type: str
    default: ""
  file:
    description: Name of the file in O(directory), on the mirror and in the bundle. Not needed with O(build).
    type: str
    default: ""
  directory:
    description: Directory on the controller that is searched for O(file) first. Empty means none.
    type: str
    default: ""
    version_added: "0.2.0"
  build:
    description:
      - Name of a file that the collection builds from source, one of V(runtime-debian-12), V(runtime-debian-13) and V(agent-image). Empty means none.
      - The file comes from O(bundle) if that is set. Otherwise it comes from O(build_directory), and is built first if it is missing.
    type: str
    default: ""
    version_added: "0.2.0"
  build_directory:
    description: Directory on the controller that stores builds.
    type: str
    default: ""
    version_added: "0.2.0"
  reuse_build:
    description:
      - Whether the host keeps an installed O(build) of the same source, so that the controller needs no build. Ignored with O(bundle).
      - If O(sha256) is set, the installed build must have that checksum.
    type: bool
    default: false
    version_added: "0.3.0"
  checksum_url:
    description:
      - HTTPS URL of the publisher's checksum file, or of a release in GitHub's API. If O(sha256) is empty, the
        controller reads the checksum from this URL on first use and pins the checksum in O(checksum_directory).
      - For a file in O(directory) or O(bundle), that file's own checksum is pinned and the publisher is not contacted.
    type: str
    default: ""
    version_added: "0.2.0"
  checksum_directory:
    description: Directory on the controller that stores pinned checksums.
    type: str
    default: ""
    version_added: "0.2.0"
  proxy:
    description: URL of the HTTP proxy for downloads. Empty means that the proxy variables of the environment apply.
    type: str
    default: ""
    version_added: "0.2.0"
  no_proxy:
    description: Host names and domains that bypass O(proxy).
    type: list
    elements: str
    default: []
    version_added: "0.2.0"
  member:
    description: Path of the binary inside the archive (zip, or tar with any compression). Leave empty if the file is the binary itself.
    type: str
    default: ""
  destination:
    description: Path of the symbolic link to O(member).
    type: path
    required: true
  bundle:
    description: Path on the controller of a bundle created by C(sutazai.platform.bundle). Empty means none.
    type: str
    default: ""
  mirror:
    description: Base URL of a mirror. The module downloads O(mirror)/O(file). Empty means none.
    type: str
    default: ""
  url:
    description: The publisher's download URL of the file.
    type: str
    default: ""
  switch:
    description:
      - Whether to point O(destination) to this version. With V(false), the version is only verified and extracted, and the current version stays in use.
    type: bool
    default: true
  keep_versions:
    description: Number of installed versions to keep, including this version.
    type: int
    default: 2
  timeout_seconds:
    description: Timeout for each response from the download server, in seconds.
    type: int
    default: 60
  root:
    description: Directory that contains all artifacts.
    type: path
    default: /opt/sutazai
  local_file:
    description: Path of the uploaded file on the host. Set by the action plugin.
    type: path
attributes:
  check_mode:
    description: Reports whether the artifact would be installed. Downloads nothing.
    support: full
  diff_mode:
    description: Shows the version that the link points to.
    support: full
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Install Consul
  sutazai.platform.artifact:
    name: consul
    version: 1.22.7
    sha256: "{{ consul_sha256 }}"
    file: consul_1.22.7_linux_amd64.zip
    member: consul
    url: https://releases.hashicorp.com/consul/1.22.7/consul_1.22.7_linux_amd64.zip
    destination: /usr/local/bin/consul
"""

RETURN = r"""
path:
  description: Path of O(member) in the version's directory.
  type: str
  returned: always
source:
  description: Source of the file, without credentials.
  type: str
  returned: when this task installed the artifact
previous:
  description: Previous target of the link. Empty if there was no link.
  type: str
  returned: always
removed_versions:
  description: Older versions that were removed.
  type: list
  elements: str
  returned: always
needs_file:
  description: Whether the host needs the file from the controller.
  type: bool
  returned: always
"""

import hashlib
import os
import shutil
import tempfile
import time
from urllib.error import HTTPError, URLError

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.urls import ConnectionError as UrlsConnectionError
from ansible.module_utils.urls import SSLValidationError, open_url
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import artifact as lib
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.download import (
    environment,
    proxy_environment,
    without_credentials,
)

ATTEMPTS = 3


def download(url, base, timeout, set_by):
    """Download into `base`; returns (path, sha256). Tries again when the connection or the server fails."""
    shown = without_credentials(url)
    for attempt in range(1, ATTEMPTS + 1):
        handle, path = tempfile.mkstemp(prefix=".download-", dir=base)
        try:
            with os.fdopen(handle, "wb") as target:
                answer = open_url(url, timeout=timeout, http_agent="sutazai.platform", use_proxy=True)
                length = int(answer.headers.get("Content-Length") or 0)
                lib.require_space(base, length, f"Downloading {shown}")
                digest, received = hashlib.sha256(), 0
                while chunk := answer.read(lib.CHUNK_BYTES):
                    digest.update(chunk)
                    target.write(chunk)
                    received += len(chunk)
                if received < length:
                    raise URLError(f"the connection closed after {received} of {length} bytes")
            return path, digest.hexdigest()
        except BaseException as error:
            os.unlink(path)
            if not isinstance(error, (OSError, SSLValidationError, UrlsConnectionError)):
                raise
            if isinstance(error, HTTPError) and error.code < 500:
                raise lib.ArtifactError(
                    f"{shown} returned HTTP {error.code} {error.reason}. The URL comes from {set_by}. Check that the "
                    "file exists under that name."
                ) from error
            if attempt == ATTEMPTS:
                raise lib.ArtifactError(
                    f"{shown} could not be downloaded after {ATTEMPTS} attempts: "
                    f"{getattr(error, 'reason', None) or error}. The URL comes from {set_by}. Check this host's "
                    "routes, firewall, proxy and trusted CAs. If the host has no internet access, set "
                    "platform_download_proxy, platform_artifact_directory, platform_artifact_mirror or "
                    "platform_artifact_bundle."
                ) from error
            time.sleep(2 * attempt)
    raise AssertionError("unreachable")


def run(module, result):
    p = module.params
    sha256 = lib.plain_sha256(p["sha256"])
    if p["reuse_build"] and not sha256:
        directory = os.path.join(p["root"], p["name"], p["version"])
        if not (sha256 := lib.installed_sha256(directory, p["file"], p["member"] or p["file"])):
            result.update(changed=True, needs_file=True)
            return
    on_controller = os.path.join(p["directory"], p["file"]) if p["directory"] else p["bundle"]
    problems = lib.check_input(
        p["name"],
        p["version"],
        sha256,
        p["file"],
        p["member"],
        p["destination"],
        on_controller,
        p["mirror"],
        p["url"],
    )
    if problems:
        raise lib.ArtifactError(" ".join(problems))
    base = os.path.join(p["root"], p["name"])
    final = os.path.join(base, p["version"])
    member = os.path.normpath(p["member"] or p["file"])
    target = os.path.normpath(os.path.join(final, member))
    result["path"] = target
    result["previous"] = os.readlink(p["destination"]) if os.path.islink(p["destination"]) else ""
    installed = lib.is_installed(final, sha256, member)
    linked = lib.is_linked(p["destination"], target)
    result["changed"] = not (installed and (linked or not p["switch"]))
    result["diff"] = {
        "before": f"{p['destination']} -> {result['previous'] or 'nothing'}\n",
        "after": f"{p['destination']} -> {target if p['switch'] else result['previous'] or 'nothing'}\n",
    }
    if not installed and on_controller and not p["local_file"]:
        result["needs_file"] = True
        return
    if module.check_mode or not result["changed"]:
        return
    os.makedirs(base, mode=0o755, exist_ok=True)
    for name in lib.leftovers(base):
        path = os.path.join(base, name)
        shutil.rmtree(path, ignore_errors=True) if os.path.isdir(path) else os.unlink(path)
    if not installed:
        if p["local_file"]:
            path, got, result["source"] = p["local_file"], lib.sha256_of(p["local_file"]), on_controller
        else:
            url = lib.source_url(p["file"], p["mirror"], p["url"])
            set_by = "platform_artifact_mirror" if p["mirror"] else "artifact_url"
            result["source"] = without_credentials(url)
            with environment(proxy_environment(p["proxy"], p["no_proxy"])):
                path, got = download(url, base, p["timeout_seconds"], set_by)
        try:
            if got != sha256:
                raise lib.ArtifactError(lib.mismatch(p["file"], sha256, got, result["source"]))
            lib.install(path, base, p["version"], sha256, p["member"], p["file"])
        finally:
            if os.path.exists(path):
                os.unlink(path)
    if not p["switch"]:
        return
    lib.link(p["destination"], target)
    result["removed_versions"] = lib.superfluous(base, p["version"], p["keep_versions"])
    for name in result["removed_versions"]:
        shutil.rmtree(os.path.join(base, name), ignore_errors=True)


def main():
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "version": {"type": "str", "required": True},
            "sha256": {"type": "str", "default": ""},
            "file": {"type": "str", "default": ""},
            "directory": {"type": "str", "default": ""},
            "build": {"type": "str", "default": ""},
            "build_directory": {"type": "str", "default": ""},
            "reuse_build": {"type": "bool", "default": False},
            "checksum_url": {"type": "str", "default": ""},
            "checksum_directory": {"type": "str", "default": ""},
            "proxy": {"type": "str", "default": "", "no_log": True},
            "no_proxy": {"type": "list", "elements": "str", "default": []},
            "member": {"type": "str", "default": ""},
            "destination": {"type": "path", "required": True},
            "bundle": {"type": "str", "default": ""},
            "mirror": {"type": "str", "default": ""},
            "url": {"type": "str", "default": ""},
            "switch": {"type": "bool", "default": True},
            "keep_versions": {"type": "int", "default": 2},
            "timeout_seconds": {"type": "int", "default": 60},
            "root": {"type": "path", "default": "/opt/sutazai"},
            "local_file": {"type": "path"},
        },
        supports_check_mode=True,
    )
    result = {"changed": False, "path": "", "previous": "", "removed_versions": [], "needs_file": False}
    os.umask(0o022)
    try:
        run(module, result)
    except lib.ArtifactError as error:
        result["changed"] = False
        module.fail_json(msg=str(error), **result)
    except OSError as error:
        result["changed"] = False
        module.fail_json(msg=f"{module.params['name']} {module.params['version']} was not installed: {error}", **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
