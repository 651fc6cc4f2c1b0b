"""The image of most hosts, as companies keep one of their own: the node image with what the roles install on every host, and without trust in
public authorities, which is 150 certificates that the platform's joins.

Hosts that are like servers, and those of another Debian, start from the node image and get these packages from the roles.
"""

from __future__ import annotations

import hashlib
import json

from lab import cloud, layers, mirror
from lab.console import Console
from lab.image import exists
from lab.inventory import Host
from lab.settings import Settings

REPOSITORY = "sutazai-lab/furnished"
PACKAGES = ("dnsmasq-base", "prometheus-node-exporter", "python3-cryptography")
INSTALL = """\
set -eu
export DEBIAN_FRONTEND=noninteractive
printf 'Acquire::http::Proxy "%s";\\n' "$PACKAGE_PROXY" > /etc/apt/apt.conf.d/01mirror
apt-get update -q
apt-get install -y -q --no-install-recommends $PACKAGES
systemctl disable prometheus-node-exporter
# With it, systemd reads all its units three times when the role enables this one.
rm /etc/init.d/prometheus-node-exporter
apt-get clean
# Otherwise each host spends seconds on its own index, and on looking for questions that nobody is asked.
apt-cache gencaches
rm /etc/apt/apt.conf.d/70debconf
echo '# Only what is in /usr/local/share/ca-certificates' > /etc/ca-certificates.conf
update-ca-certificates --fresh
rm /etc/apt/apt.conf.d/01mirror
"""


def ensure(console: Console, settings: Settings, node_image: str) -> str:
    """The image's name."""
    key = hashlib.sha256(json.dumps([node_image, INSTALL, PACKAGES]).encode()).hexdigest()[:12]
    image = f"{REPOSITORY}:{key}"
    if not exists(image):
        console.note(f"building a host image with {', '.join(PACKAGES)} preinstalled (about 10 s)")
        environment = {"PACKAGE_PROXY": mirror.package_proxy(settings), "PACKAGES": " ".join(PACKAGES)}
        layers.build(console, settings, image, node_image, INSTALL, environment=environment, command=["/sbin/init"])
    return image


def with_resolver(console: Console, settings: Settings, base: str) -> str:
    """The name of an image that adds systemd-resolved to the base image."""
    image = cloud.image_name(base)
    if not exists(image):
        console.note("building a host image with systemd-resolved (about 10 s)")
        environment = {"PACKAGE_PROXY": mirror.package_proxy(settings)}
        layers.build(console, settings, image, base, cloud.INSTALL, environment=environment, command=[cloud.INIT])
    return image


def suits(settings: Settings, host: Host) -> bool:
    return not host.like_server and (host.release or settings.release) == settings.release
