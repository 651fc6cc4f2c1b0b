"""Adds a company's old Docker Compose host (lab/compose_company/) to the three-host lab, for `make migration-demo`."""

from __future__ import annotations

import hashlib
import shutil
from collections.abc import Iterable

from lab import image, layers, mirror
from lab.console import Console
from lab.settings import Settings

#: The lab reaches no public registry, so the stores' images are built from Debian 12's packages.
INSTALL = """\
set -eu
export DEBIAN_FRONTEND=noninteractive
printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
apt-get -o Acquire::http::Proxy="$PACKAGE_PROXY" update -q
apt-get -o Acquire::http::Proxy="$PACKAGE_PROXY" install -y -q --no-install-recommends postgresql redis-server rabbitmq-server nginx-light
apt-get clean
rm -rf /var/lib/apt/lists/* /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/*/lib/bitcode /usr/lib/postgresql/*/lib/llvmjit*
"""


def add(settings: Settings, redis_hosts: Iterable[str]) -> None:
    """Edits a new inventory as docs/migrate/procedure.md#migrate-a-docker-compose-host describes. The old host stays out of it."""
    source = settings.checkout / "lab/compose_company"
    shutil.copytree(source / "project", settings.project / "files/company")
    shutil.copy(source / "platform.yml", settings.group_vars / "migration.yml")
    shutil.copy(source / "hosts.yml", settings.project / "old_hosts.yml")
    with settings.host_files[0].open("a", encoding="utf-8") as hosts:
        hosts.write("    application_redis:\n      hosts:\n" + "".join(f"        {name}:\n" for name in redis_hosts))


def stores_image(console: Console, settings: Settings) -> str:
    """The name of an image with PostgreSQL, Redis, RabbitMQ and nginx."""
    base = image.ensure(console, settings, "bookworm")
    name = f"sutazai-lab/stores:{hashlib.sha256((base + INSTALL).encode()).hexdigest()[:12]}"
    if not image.exists(name):
        environment = {"PACKAGE_PROXY": mirror.package_proxy(settings)}
        layers.build(console, settings, name, base, INSTALL, environment=environment, command=["/bin/sh"])
    return name
