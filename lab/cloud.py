"""Hosts that resemble cloud instances: systemd-networkd, systemd-resolved, and a separate address for SSH."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Sequence
from dataclasses import dataclass

from lab.errors import LabError

REPOSITORY = "sutazai-lab/cloud"
INIT = "/usr/local/sbin/lab-init"
INSTALL = """\
set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get -o "Acquire::http::Proxy=$PACKAGE_PROXY" update -q
apt-get -o "Acquire::http::Proxy=$PACKAGE_PROXY" install -y -q --no-install-recommends systemd-resolved libnss-resolve libnss-myhostname
apt-get clean
apt-cache gencaches
systemctl enable systemd-networkd systemd-resolved
systemctl disable systemd-networkd-wait-online
"""
# At each start, Docker mounts a file on /etc/resolv.conf, or on the target of that link.
BOOT = """\
#!/bin/sh
set -eu
umount /etc/resolv.conf
rm -rf /run/systemd/resolve
if [ ! -e /etc/lab/booted ]; then
    ln -sf /run/systemd/resolve/{resolv_conf} /etc/resolv.conf
    sed -i 's/^hosts:.*/hosts: {sources}/' /etc/nsswitch.conf
    touch /etc/lab/booted
fi
exec /sbin/init
"""


@dataclass(frozen=True)
class Layout:
    resolv_conf: str = "stub-resolv.conf"
    sources: str = "files myhostname resolve [!UNAVAIL=return] dns"
    global_servers: bool = False


#: Values of the host variable lab_resolver.
LAYOUTS = {
    "stub": Layout(),  # Debian 13's cloud images
    "uplink": Layout("resolv.conf", "files myhostname dns"),  # Debian 12's cloud images
    "global": Layout(global_servers=True),  # DigitalOcean
}


def image_name(base: str) -> str:
    return f"{REPOSITORY}:{hashlib.sha256(json.dumps([base, INSTALL]).encode()).hexdigest()[:12]}"


def files(resolver: str, servers: Sequence[str], ssh_address: str) -> dict[str, tuple[bytes, int]]:
    """The content and mode of each file that a new host gets."""
    if resolver not in LAYOUTS:
        raise LabError(f"lab_resolver is {resolver!r}.", f"Use one of: {', '.join(LAYOUTS)}.")
    layout, dns = LAYOUTS[resolver], f"DNS={' '.join(servers)}\n"
    network = "[Match]\nName=eth0\n[Network]\nKeepConfiguration=yes\nLinkLocalAddressing=no\n"
    network += f"Address={ssh_address}/32\n" if ssh_address else ""
    network += "" if layout.global_servers else dns
    result = {
        INIT[1:]: (BOOT.format(resolv_conf=layout.resolv_conf, sources=layout.sources).encode(), 0o755),
        "etc/systemd/network/10-eth0.network": (network.encode(), 0o644),
    }
    if layout.global_servers:
        result["etc/systemd/resolved.conf.d/"] = (b"", 0o755)
        result["etc/systemd/resolved.conf.d/Provider.conf"] = (f"[Resolve]\n{dns}".encode(), 0o644)
    return result
