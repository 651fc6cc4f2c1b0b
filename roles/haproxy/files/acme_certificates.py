"""Orders ACME certificates with lego, and shares them with the other load balancers through Consul.

Consul has the account's key and one record for each name. A load balancer claims an order with a check-and-set on that
record, so the CA gets one order however many hosts run. The newest certificate wins, whether it is in Consul or on a disk.
"""

from __future__ import annotations

import argparse
import base64
import fcntl
import hashlib
import json
import os
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

#: Let's Encrypt allows 5 failed validations of a name per hour.
RETRY_SECONDS = 1800
ORDER_SECONDS = 180
RELOAD_SECONDS = 30
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass
class Store:
    """JSON records in Consul's key-value store."""

    url: str
    token: str

    def request(self, method: str, path: str, body: bytes | None = None) -> Any:
        request = urllib.request.Request(f"{self.url}/{path}", body, {"X-Consul-Token": self.token}, method=method)  # noqa: S310 - the role sets the URL
        try:
            with DIRECT.open(request, timeout=30) as response:
                return json.load(response)
        except OSError as error:
            if isinstance(error, urllib.error.HTTPError) and (method, error.code) == ("GET", 404):
                return None
            raise OSError(f"The request to Consul failed: {error}") from error

    def read(self, key: str) -> tuple[dict[str, Any], int]:
        found = self.request("GET", f"{key}?consistent")
        return (json.loads(base64.b64decode(found[0]["Value"])), found[0]["ModifyIndex"]) if found else ({}, 0)

    def replace(self, key: str, record: dict[str, Any], index: int) -> bool:
        """False if another host has changed the record since `index` was read."""
        return bool(self.request("PUT", f"{key}?cas={index}", json.dumps(record).encode()))


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8") if path.exists() else ""


def write(path: Path, text: str, staging: Path, mode: int = 0o600) -> None:
    """`staging` is a directory for the partial file, because HAProxy loads every file in the certificates' directory."""
    partial = staging / "acme.partial"
    with partial.open("w", encoding="utf-8") as file:
        partial.chmod(mode)
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    if path.suffix == ".pem":  # HAProxy would not start with an invalid certificate or a key that does not match
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(partial)
    partial.replace(path)


def new_account_key() -> str:
    encoding = serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()
    return ec.generate_private_key(ec.SECP256R1()).private_bytes(*encoding).decode()


def thumbprint(account_key: str) -> str:
    """As in RFC 7638."""

    def encoded(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    key: Any = serialization.load_pem_private_key(account_key.encode(), None)
    point = key.public_key().public_numbers()
    jwk = {"crv": "P-256", "kty": "EC", "x": encoded(point.x.to_bytes(32)), "y": encoded(point.y.to_bytes(32))}
    return encoded(hashlib.sha256(json.dumps(jwk, separators=(",", ":")).encode()).digest())


def deadlines(pem: str) -> tuple[float, float]:
    """The time of renewal, after two thirds of the lifetime, and the time of expiry. Both are 0 without a certificate."""
    if not pem:
        return 0, 0
    certificate = x509.load_pem_x509_certificate(pem.encode())
    suffix = "_utc" if hasattr(certificate, "not_valid_after_utc") else ""  # Debian 12's library lacks it
    start, end = (
        getattr(certificate, f"not_valid_{side}{suffix}").replace(tzinfo=UTC).timestamp()
        for side in ("before", "after")
    )
    return end - (end - start) / 3, end


@dataclass
class LoadBalancer:
    directory: Path
    names: list[str]
    server: str
    email: str
    environment: dict[str, object]
    user: str
    store_url: str
    address: str
    https_port: int
    http_port: int
    reload: list[str]
    metrics_file: str

    def __post_init__(self) -> None:
        self.store = Store(self.store_url, read(self.directory / "token").strip())

    def file(self, name: str) -> Path:
        return self.directory / "certificates" / f"{name}.pem"

    def install(self, path: Path, text: str) -> None:
        if read(path) != text:
            write(path, text, self.directory)
            print(f"Changed {path}")

    def ordered_at(self, pem: str) -> float:
        """From the file's first line. A certificate of a former CA counts as none, but is served until it is replaced."""
        server, _, moment = pem.partition("\n")[0].rpartition(" ")
        return float(moment) if server == self.server else 0

    def share_account(self) -> None:
        file = self.directory / "account.key"
        if not self.store.read("account")[0]:
            self.store.replace("account", {"key": read(file) or new_account_key()}, 0)
        self.install(file, self.store.read("account")[0]["key"])
        self.install(self.directory / "account.map", f"thumbprint {thumbprint(read(file))}\n")

    def share(self, name: str) -> tuple[dict[str, Any], int]:
        record, index = self.store.read(name)
        local, shared = read(self.file(name)), record.get("pem", "")
        if self.ordered_at(local) > self.ordered_at(shared):
            self.store.replace(name, {**record, "pem": local}, index)
            return self.share(name)
        if shared:
            self.install(self.file(name), shared)
        return record, index

    def order(self, name: str) -> str:
        """lego keeps no state here. The CA recognizes the account by its key, and HAProxy responds to the challenge."""
        with tempfile.TemporaryDirectory() as work:
            keys = Path(
                work, "accounts", urllib.parse.urlsplit(self.server).netloc.replace(":", "_"), self.email, "keys"
            )
            keys.mkdir(parents=True)
            shutil.copy(self.directory / "account.key", keys / f"{self.email}.key")
            for path in (*Path(work).rglob("*"), Path(work)):
                shutil.chown(path, self.user)
            account = [f"--server={self.server}", f"--email={self.email}", "--accept-tos", f"--path={work}"]
            done = subprocess.run(
                ["lego", *account, f"--domains={name}", "--http", f"--http.webroot={work}", "--pem", "run"],
                env={"PATH": os.defpath, **{key: str(value) for key, value in self.environment.items()}},
                user=self.user,
                group=self.user,
                extra_groups=[],
                cwd=work,
                capture_output=True,
                text=True,
                timeout=ORDER_SECONDS,
                check=False,
            )
            if done.returncode:
                lines = (line.strip() for line in done.stderr.splitlines() if "[INFO]" not in line)
                raise OSError(f"lego failed: {' '.join(lines)[-1000:]}")
            moment = max(time.time(), self.ordered_at(read(self.file(name))) + 1)  # also after a wrong clock
            return f"{self.server} {moment}\n{read(Path(work, 'certificates', f'{name}.pem'))}"

    def renew(self, name: str, retry: bool, replace: bool) -> None:
        record, index = self.share(name)
        now = time.time()
        allowed = abs(now - record.get("attempted", 0)) > RETRY_SECONDS or (retry and record.get("error"))
        if not replace and not (allowed and now > deadlines(record.get("pem", ""))[0]):
            return
        if not self.store.replace(name, {**record, "attempted": now, "error": ""}, index):
            return
        try:
            self.install(self.file(name), self.order(name))
        except (OSError, subprocess.TimeoutExpired) as error:
            record, index = self.store.read(name)
            self.store.replace(name, {**record, "error": str(error)}, index)
        self.share(name)

    def serves(self, name: str) -> bool:
        """Compares the whole certificate, so the host need not trust the CA."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        expected = x509.load_pem_x509_certificate(self.file(name).read_bytes()).public_bytes(serialization.Encoding.DER)
        connection = socket.create_connection((self.address, self.https_port), 10)
        with context.wrap_socket(connection, server_hostname=name) as secure:
            return secure.getpeercert(binary_form=True) == expected

    def is_current(self) -> bool:
        host = f"[{self.address}]" if ":" in self.address else self.address
        try:
            with DIRECT.open(f"http://{host}:{self.http_port}/.well-known/acme-challenge/t", timeout=10) as response:
                responds = response.read().decode() == f"t.{thumbprint(read(self.directory / 'account.key'))}"
            return responds and all(self.serves(name) for name in self.names if self.file(name).exists())
        except OSError:
            return False

    def activate(self) -> None:
        """Decides by what HAProxy serves, because a reload can fail silently and a run can be killed before its reload."""
        unused = set((self.directory / "certificates").iterdir()) - {self.file(name) for name in self.names}
        for path in unused:
            path.unlink()
        if self.is_current() and not unused:
            return
        subprocess.run(self.reload, check=True, timeout=RELOAD_SECONDS)
        end = time.monotonic() + RELOAD_SECONDS
        while not self.is_current():
            if time.monotonic() > end:
                raise OSError("HAProxy has not loaded the ACME account or a certificate. Run journalctl -u haproxy.")
            time.sleep(0.2)
        print("Changed the certificates that HAProxy serves")

    def metrics(self, records: dict[str, dict[str, Any]]) -> Iterator[str]:
        """Timestamps, so that the alerts also fire if this program stops running."""
        for name, record in records.items():
            yield f'sutazai_acme_renewal_timestamp_seconds{{name="{name}"}} {deadlines(record.get("pem", ""))[0]}\n'
        for name in records:
            yield f'sutazai_acme_expiry_timestamp_seconds{{name="{name}"}} {deadlines(read(self.file(name)))[1]}\n'

    def fetch(self) -> dict[str, dict[str, Any]]:
        self.share_account()
        records = {name: self.share(name)[0] for name in self.names}
        self.activate()
        write(Path(self.metrics_file), "".join(self.metrics(records)), Path(self.metrics_file).parent, 0o644)
        return records


def main(arguments: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(description="Installs and renews the load balancers' ACME certificates.")
    parser.add_argument("--directory", type=Path, default=Path("/var/lib/sutazai-acme"), help="the state directory")
    action = parser.add_mutually_exclusive_group()
    action.add_argument("--fetch", action="store_true", help="install the shared certificates, and order none")
    action.add_argument("--retry", action="store_true", help="repeat failed orders without the usual delay")
    action.add_argument("--replace", metavar="NAME", help="order a new certificate and key for this name now")
    options = parser.parse_args(arguments)
    with (options.directory / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        balancer = LoadBalancer(options.directory, **json.loads(read(options.directory / "settings.json")))
        if options.replace and options.replace not in balancer.names:
            parser.error(f"{options.replace} has no ACME certificate. Use one of {', '.join(balancer.names)}.")
        before = records = balancer.fetch()
        if not options.fetch:
            for name in balancer.names:
                balancer.renew(name, options.retry, name == options.replace)
            records = balancer.fetch()
    for name, record in records.items():
        cause = record.get("error") or "No order has finished yet."
        if name == options.replace and record.get("pem") == before[name].get("pem"):
            sys.exit(f"The certificate of {name} was not replaced. {cause}")
        if time.time() > deadlines(record.get("pem", ""))[0]:
            print(f"Warning: the certificate of {name} is missing or needs renewal. {cause}")


if __name__ == "__main__":
    try:
        main()
    except (OSError, subprocess.SubprocessError) as failure:
        sys.exit(str(failure))
