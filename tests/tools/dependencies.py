"""Installs the system packages and the conda-forge programs that `make ci` and the suites need."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Collection
from pathlib import Path

BASE = ("ca-certificates", "git", "make", "python3-venv")
LAB = (*BASE, "curl", "iproute2", "openssh-client", "zstd", "compose")
SERVERS = (
    *(*LAB, "haproxy", "pgbackrest", "pgbouncer", "postgresql", "python3-psycopg2", "rabbitmq-server", "rsync"),
    *("redis-server", "restic", "systemd", "knot", "lego", "pebble", "pgvector", "seaweedfs"),
)
MONITORING = ("prometheus", "prometheus-alertmanager", "prometheus-blackbox-exporter", "prometheus-node-exporter")
OPERATIONS = ("biome", "docker-registry", "mmdebstrap", "nftables", "skopeo", "systemd-container")
CACHE = Path.home() / ".cache"
#: The programs that Debian 12 lacks: the path of one executable, and the packages.
CONDA = {
    "compose": (CACHE / "sutazai-compose-5.5.1/bin/docker-compose", ["docker-compose=5.5.1=hfc2019e_0"]),
    "seaweedfs": (CACHE / "sutazai-seaweedfs-4.18/bin/weed", ["seaweedfs=4.18=hfc2019e_0"]),
    "biome": (CACHE / "sutazai-biome-2.4.10/bin/biome", ["biome=2.4.10=hb17b654_0"]),
    # The user postgres runs these programs, so they cannot be in root's home.
    "pgvector": (
        Path("/var/cache/sutazai-pgvector-0.8.0/bin/initdb"),
        ["postgresql=17.10=he06dc6e_0", "pgvector=0.8.0=hf59a245_2"],
    ),
}


def packages_with(field: str, value: str) -> set[str]:
    """The Debian packages on this machine whose field has the value."""
    listed = subprocess.check_output(["dpkg-query", "--show", f"--showformat=${{Package}} ${{{field}}}\n"], text=True)
    return {line.split()[0] for line in listed.splitlines() if line.endswith(f" {value}")}


def install(names: Collection[str]) -> None:
    if os.geteuid() != 0 or not shutil.which("apt-get"):
        raise SystemExit(
            "`make ci` and the suites need root on Debian. Run them as root, or run `make test` without SUITE."
        )
    programs = [name for name in CONDA if name in names and not CONDA[name][0].exists()]
    if programs and not shutil.which("micromamba"):
        raise SystemExit(f"micromamba is missing. Install it on PATH; it gets {', '.join(programs)} from conda-forge.")
    if missing := sorted(set(names) - set(CONDA) - packages_with("db:Status-Status", "installed")):
        print(f"Installing {', '.join(missing)} ...", flush=True)
        apt = ["apt-get", "-qq", "-o", "DPkg::Lock::Timeout=600"]
        subprocess.run([*apt, "update"], check=True)
        subprocess.run(
            [*apt, "install", "--yes", "--no-install-recommends", *missing],
            env={**os.environ, "DEBIAN_FRONTEND": "noninteractive", "RUNLEVEL": "1"},
            stdout=subprocess.DEVNULL,
            check=True,
        )
    for name in programs:
        program, packages = CONDA[name]
        create = ["micromamba", "create", "--yes", "--quiet", "--prefix", str(program.parents[1])]
        subprocess.run([*create, "--override-channels", "--channel", "conda-forge", *packages], check=True)
    activate()


def activate() -> None:
    """Lets the tests find the conda-forge programs that are installed."""
    for name, (program, _packages) in CONDA.items():
        if not os.access(program, os.X_OK):
            continue
        if name == "pgvector":
            os.environ.setdefault("PGVECTOR_POSTGRESQL_BIN", str(program.parent))
        else:
            os.environ["PATH"] += f":{program.parent}"
