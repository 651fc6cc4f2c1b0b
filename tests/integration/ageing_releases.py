"""Releases an application's images to a real registry and a real Docker daemon, which keep their data on a given disk."""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path

from tests.integration.modules import run_module
from tests.integration.test_registry import REGISTRY, SKOPEO, Host, save
from tests.integration.waiting import eventually

AVAILABLE = bool(REGISTRY and SKOPEO and shutil.which("dockerd"))
REGISTRY_NAME, REPOSITORY = "registry.service.consul:5000", "applications/shop-build"


class Releases:
    def __init__(self, registry: Host, socket: Path) -> None:
        self.registry, self.socket = registry, socket
        self.digests: list[str] = []
        self.image_ids: list[str] = []

    def docker(self, *arguments: object) -> str:
        command = ["docker", f"--host=unix://{self.socket}", *map(str, arguments)]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout

    def release(self, size_bytes: int) -> None:
        """Publishes and loads a new image. Like the role applications, it then keeps that image and the rollback's."""
        name, archive = f"{REPOSITORY}:{len(self.digests)}", self.registry.here / "image.tar"
        for link in self.registry.here.glob("data/**/revisions/sha256/*/link"):
            os.utime(link, (0, 0))  # the earlier releases are days old
        self.image_ids.append(save(archive, os.urandom(size_bytes), f"{REGISTRY_NAME}/{name}"))
        self.digests.append(self.registry.publish(name=name)["digest"])
        self.docker("load", "--input", archive)
        common = {"names": ["shop"], "registry": REGISTRY_NAME, "keep": self.digests[-2:] + self.image_ids[-2:]}
        for module, options in {
            "application_cleanup": {"socket": str(self.socket), "directory": str(self.registry.here / "files")},
            "application_registry_cleanup": {"configuration": str(self.registry.here / "config.yml")},
        }.items():
            result = run_module(module, common | options)
            assert not result.get("failed"), result

    def build(self, code: str, fails: bool = False) -> dict:
        """Builds two stages, of which only the second step of the first one depends on the code."""
        dockerfile = "FROM scratch\nCOPY libraries /\nCOPY code /\nFROM scratch\nCOPY --from=0 /code /program\n"
        files = {".sutazai.Dockerfile": dockerfile + "COPY missing /" * fails, "libraries": "", "code": code}
        with tarfile.open(context := self.registry.here / code, "w") as archive:
            for name, text in files.items():
                (self.registry.here / name).write_text(text)
                archive.add(self.registry.here / name, name)
        build = {"application": "shop", "services": ["api"], "published": False, "args": {}, "target": ""}
        options = {"registry": REGISTRY_NAME, "registry_urls": {}, "ca_file": "", "logins": {"shop": []}}
        options |= {"names": [f"{REGISTRY_NAME}/{REPOSITORY}:{code}"], "build": build, "transfer": str(context)}
        return run_module("application_builds", options | {"socket": str(self.socket)})

    def keep_only(self, *tags: str) -> set[str]:
        """Returns all remaining images, including those of single steps."""
        options = {"names": ["shop"], "registry": REGISTRY_NAME, "directory": str(self.registry.here / "files")}
        keep = [f"{REGISTRY_NAME}/{REPOSITORY}:{tag}" for tag in tags]
        assert not run_module("application_cleanup", options | {"socket": str(self.socket), "keep": keep}).get("failed")
        return set(self.docker("images", "--all", "--quiet").split())

    def in_registry(self) -> list[str]:
        """The digests of the images whose layers can be downloaded."""
        source = f"docker://{self.registry.url.removeprefix('https://')}/{REPOSITORY}"
        command = [str(SKOPEO), "--insecure-policy", "copy", "--src-tls-verify=false"]
        command += [f"--src-creds=reader:{self.registry.password}"]
        target = f"dir:{self.registry.here}/downloaded"
        return [
            digest
            for digest in self.digests
            if not subprocess.run([*command, f"{source}@{digest}", target], capture_output=True, check=False).returncode
        ]

    def on_node(self) -> set[str]:
        return set(self.docker("images", "--quiet", "--no-trunc").split())


@contextlib.contextmanager
def releases(disk: Path, directory: Path) -> Iterator[Releases]:
    registry, socket = Host(directory, 1), directory / "docker.sock"
    (disk / "registry").mkdir()
    (registry.here / "data").symlink_to(disk / "registry")
    (directory / "daemon.json").write_text("{}")
    # Its own namespaces keep the daemon away from this machine's bridges and mounts.
    command = ["unshare", "--net", "--mount", "dockerd", "--bridge=none", "--iptables=false", f"--host=unix://{socket}"]
    command += [f"--data-root={disk}/docker", f"--exec-root={directory}/run", f"--pidfile={directory}/docker.pid"]
    command += [f"--config-file={directory}/daemon.json", "--containerd-namespace=sutazai-ageing"]
    with (
        registry.running(),
        (directory / "docker.log").open("w") as log,
        subprocess.Popen(command, stdout=log, stderr=log) as daemon,
    ):
        try:
            eventually(socket.exists)
            yield Releases(registry, socket)
        finally:
            daemon.terminate()
