"""SeaweedFS as an S3 server with TLS and a private CA, for the lab and the integration tests."""

from __future__ import annotations

import json
import os
import shutil
import socket
import ssl
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

PROGRAM = os.environ.get("WEED_BIN") or shutil.which("weed")
MISSING = "SeaweedFS is not installed. Install the conda-forge package seaweedfs, and put weed on PATH or set WEED_BIN."
PORT_COUNT = 8


def configure(directory: Path, address: str, key_id: str, secret_key: str) -> None:
    """Writes ca.crt, the server's certificate and the only access key."""

    def create(name: str, *more: str) -> None:
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", f"{name}.key"]
        command = ["openssl", "req", "-x509", "-days", "365", "-subj", f"/CN=bucket {name}", "-out", f"{name}.crt"]
        subprocess.run([*command, *key, *more], cwd=directory, check=True, capture_output=True)

    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    create("ca", "-addext", "keyUsage=critical,keyCertSign")
    extensions = ["-addext", f"subjectAltName=IP:{address}", "-addext", "basicConstraints=CA:FALSE"]
    create("server", "-CA", "ca.crt", "-CAkey", "ca.key", *extensions)
    credentials = [{"accessKey": key_id, "secretKey": secret_key}]
    identity = {"name": "backups", "credentials": credentials, "actions": ["Admin", "Read", "Write", "List"]}
    (directory / "s3.json").write_text(json.dumps({"identities": [identity]}), encoding="utf-8")


def arguments(configuration: Path, data: Path, address: str, ports: Sequence[int]) -> list[str]:
    """S3 listens on `address` and the first port. The master, volume and filer servers listen only on loopback."""
    names = [f"{server}.port{kind}" for server in ("s3", "filer", "master", "volume") for kind in ("", ".grpc")]
    return [
        *("server", f"-dir={data}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.peers=none"),
        *("-master.telemetry=false", "-master.volumeSizeLimitMB=1024", "-volume.max=64", "-volume.preStopSeconds=0"),
        *("-volume.minFreeSpace=100MiB", f"-filer.localSocket={data}/filer.sock", f"-s3.localSocket={data}/s3.sock"),
        *("-s3", f"-s3.ip.bind={address}", "-s3.port.iceberg=0", f"-s3.config={configuration}/s3.json"),
        *(f"-s3.cert.file={configuration}/server.crt", f"-s3.key.file={configuration}/server.key"),
        *(f"-{name}={port}" for name, port in zip(names, ports, strict=True)),
    ]


def wait(address: str, port: int, ca_file: Path, seconds: float = 180) -> bool:
    """Whether the server completes a TLS handshake within that time."""
    deadline, context = time.monotonic() + seconds, ssl.create_default_context(cafile=ca_file)
    while time.monotonic() < deadline:
        try:
            with socket.create_connection((address, port), 5) as plain:
                context.wrap_socket(plain, server_hostname=address).close()
            return True
        except OSError:
            time.sleep(0.2)
    return False
