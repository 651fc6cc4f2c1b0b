"""A SeaweedFS bucket on loopback, and hosts that run the program of the role offsite with the role's settings."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import urllib.request
from base64 import b64decode, b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.ciphers import Cipher
from cryptography.hazmat.primitives.ciphers.algorithms import AES
from cryptography.hazmat.primitives.ciphers.modes import CTR
from cryptography.hazmat.primitives.poly1305 import Poly1305

from lab import seaweedfs
from tests.integration import consul_server
from tests.integration.modules import run_ansible
from tests.integration.ports import free_ports
from tests.unit.roles.rendering import ROLES, Role

KEY_ID, SECRET_KEY = "tests", "the-secret-key-of-these-tests"
GROUPS = {"consul": "consul_servers", "postgresql": "backup"}


class Bucket:
    """Reads and changes objects through SeaweedFS's filer, which needs no signature."""

    def __init__(self, directory: Path, ports: list[int]) -> None:
        self.directory, self.url = directory, f"https://127.0.0.1:{ports[0]}/backups"
        self.filer = f"http://127.0.0.1:{ports[2]}/buckets/backups"

    def variables(self, prefix: str) -> dict[str, str]:
        return {
            "platform_backup_bucket": f"{self.url}/{prefix}",
            "offsite_ca_file": str(self.directory / "ca.crt"),
            "offsite_access_key_id": KEY_ID,
            "offsite_secret_key": SECRET_KEY,
            "offsite_password": "the-password-that-the-hosts-have",
        }

    def read(self, path: str, accept: str = "*/*") -> bytes:
        with urllib.request.urlopen(urllib.request.Request(f"{self.filer}/{path}", None, {"Accept": accept})) as found:
            return bytes(found.read())

    def objects(self, folder: str) -> list[str]:
        paths = []
        for entry in json.loads(self.read(f"{folder}/", "application/json"))["Entries"] or []:
            path = f"{folder}/{Path(entry['FullPath']).name}"
            paths += self.objects(path) if entry["Mode"] >> 31 else [path]
        return paths

    def flip(self, path: str) -> None:
        content = bytearray(self.read(path))
        content[20] ^= 1
        self.change("PUT", path, bytes(content))

    def change(self, method: str, path: str, content: bytes | None = None) -> None:
        headers = {"Content-Type": "application/octet-stream"}
        urllib.request.urlopen(urllib.request.Request(f"{self.filer}/{path}", content, headers, method=method)).close()

    def hasten(self, repository: str, password: str) -> None:
        """Lowers the key's scrypt cost, which takes half a second in each restic command. See restic's design document."""
        (path,) = self.objects(f"{repository}/keys")
        key = json.loads(self.read(path))
        salt, sealed = b64decode(key["salt"]), b64decode(key["data"])
        nonce, data, cheap = sealed[:16], sealed[16:-16], {"N": 2, "r": 1, "p": 1}
        for cost in (key, cheap):  # decrypts, and then encrypts
            secret = hashlib.scrypt(password.encode(), salt=salt, n=cost["N"], r=cost["r"], p=cost["p"], maxmem=2**28)
            data = Cipher(AES(secret[:32]), CTR(nonce)).encryptor().update(data)
        mask = Cipher(AES(secret[32:48]), CTR(nonce)).encryptor().update(bytes(16))
        sealed = nonce + data + Poly1305.generate_tag(secret[48:] + mask, data)
        content = json.dumps({**key, **cheap, "data": b64encode(sealed).decode()}).encode()
        self.change("PUT", f"{repository}/keys/{hashlib.sha256(content).hexdigest()}", content)
        self.change("DELETE", path)


@contextmanager
def bucket_server() -> Iterator[Bucket]:
    with tempfile.TemporaryDirectory(prefix="offsite-") as name:
        directory, ports = Path(name), free_ports(seaweedfs.PORT_COUNT)
        seaweedfs.configure(directory, "127.0.0.1", KEY_ID, SECRET_KEY)
        directory.chmod(0o755)  # the drill's user needs the hosts' directories below it
        command = [str(seaweedfs.PROGRAM), *seaweedfs.arguments(directory, directory, "127.0.0.1", ports)]
        with (directory / "log").open("w") as log, subprocess.Popen(command, cwd=name, stderr=log) as server:
            try:
                assert seaweedfs.wait("127.0.0.1", ports[0], directory / "ca.crt"), (directory / "log").read_text()
                yield Bucket(directory, ports)
            finally:
                server.kill()


class Host:
    def __init__(self, bucket: Bucket, store: str, prefix: str, backups: Path | None = None, **more: object) -> None:
        self.store, self.root = store, Path(tempfile.mkdtemp(dir=bucket.directory))
        self.bucket, self.prefix = bucket, prefix
        self.root.chmod(0o755)
        self.backups = backups or self.root / "backups"
        for path in (self.backups, self.root / "drill"):
            path.mkdir(exist_ok=True)
        members = ["node-1", "node-2"]
        variables = {
            **bucket.variables(prefix),
            "inventory_hostname": "node-1",
            "groups": {GROUPS.get(store, store): members, "postgresql": members},
            "offsite_drill_directory": str(self.root / "drill"),
            "__offsite_state": str(self.root),
            "__offsite_metrics": str(self.root),
            "__offsite_user": "nobody",
        }
        self.variables = {**variables, **more}
        role = Role("offsite", self.variables)
        self.settings = role.expression("{{ __offsite_connection | combine(__offsite_host_settings) }}")
        self.settings["stores"][store]["directory"] = str(self.backups)
        if store == "consul":
            self.settings["stores"][store]["program"] = shutil.copy(str(consul_server.BINARY), self.root)

    def run(self, *arguments: str, fails: bool = False) -> dict[str, Any]:
        command = ["/usr/bin/python3", "-Bm", "sutazai_offsite", "--settings=-", *arguments]
        done = subprocess.run(
            command,
            input=json.dumps(self.settings),
            cwd=ROLES.parent / "programs",
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == fails and done.stdout, done.stdout + done.stderr
        return dict(json.loads(done.stdout)[self.store])

    def versions(self, **more: object) -> dict[str, str]:
        """Runs the role's entry point `versions` with this host's variables."""
        variables = {
            name: value for name, value in self.variables.items() if name.startswith(("offsite_", "platform_"))
        }
        tasks = [
            {"include_role": {"name": "sutazai.platform.offsite", "tasks_from": "versions"}},
            {"copy": {"content": "{{ __offsite_versions.stdout }}", "dest": str(self.root / "versions")}},
        ]
        variables |= {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, **more}
        inventory = {name: {"hosts": dict.fromkeys(hosts)} for name, hosts in self.variables["groups"].items()}
        (self.root / "hosts.json").write_text(json.dumps({"all": {"children": inventory, "vars": variables}}))
        (self.root / "play.yml").write_text(json.dumps([{"hosts": "node-1", "gather_facts": False, "tasks": tasks}]))
        done = run_ansible("ansible-playbook", f"--inventory={self.root}/hosts.json", f"{self.root}/play.yml")
        assert done.returncode == 0, done.stdout + done.stderr
        return dict(json.loads((self.root / "versions").read_text()))

    def create_repository(self) -> None:
        assert self.run("claim") == {"claim": "created"}
        self.bucket.hasten(f"{self.prefix}/{self.store}/{self.settings['host']}", self.settings["password"])

    def metrics(self) -> str:
        return (self.root / "offsite.prom").read_text()


def take_backup(role: str, directory: Path, *arguments: object) -> str:
    """Runs a role's own backup program, and returns the backup's name."""
    command = [sys.executable, "-B", ROLES / role / "files/take-backup", directory, 9, *arguments]
    libraries = ROLES.parent / "plugins/module_utils"
    environment = {**os.environ, "PYTHONPATH": f"{libraries / 'common'}:{libraries / 'chroma'}"}
    done = subprocess.run(list(map(str, command)), env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return Path(done.stdout.partition(": ")[0]).name
