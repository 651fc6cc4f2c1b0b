# Apache License 2.0 (see LICENSE)
"""Loads the applications' table and gateway addresses on a host, and saves them for the next boot."""

from __future__ import annotations

import gzip
import json
import os
import pwd
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..common import durable
from ..firewall.host import NFT, Table, read
from .rules import TABLE

SAVED = Path("/etc/sutazai-applications.nft")
UNIT = Path("/etc/systemd/system/sutazai-application-network.service")
LINKS = [UNIT.parent / name / UNIT.name for name in ("docker.service.requires", "multi-user.target.wants")]
DROP_IN = UNIT.parent / "nftables.service.d/sutazai-applications.conf"
DROP_IN_TEXT = f"""# Managed by the Ansible role sutazai.platform.application_network.
# This service deletes all tables when it starts, reloads or stops. Containers keep running, so their rules must return.
[Service]
ExecStartPost=-{NFT} -f {SAVED}
ExecReload=-{NFT} -f {SAVED}
ExecStopPost=-{NFT} -f {SAVED}
"""
IP = "/bin/ip"
ADDRESS_LABEL = "lo:apps"
ENCRYPTION_OPTIONS = ("CONFIG_XFRM_USER", "CONFIG_INET_ESP", "CONFIG_CRYPTO_GCM")


def add_address(gateway: str) -> list[str]:
    """Docker creates a bridge only for its first container. With the address on `lo`, the proxies can listen earlier."""
    return [IP, "address", "replace", f"{gateway}/32", "dev", "lo", "scope", "host", "label", ADDRESS_LABEL]


def unit_text(gateways: Sequence[str]) -> str:
    addresses = "".join(f"ExecStart={' '.join(add_address(one))}\n" for one in gateways)
    return f"""# Managed by the Ansible role sutazai.platform.application_network.
[Unit]
Description=Isolation of the SutazAI platform's applications
Before=docker.service
# nftables.service deletes all tables when it starts.
After=nftables.service

[Service]
Type=oneshot
RemainAfterExit=true
ExecStart={NFT} -f {SAVED}
{addresses}
[Install]
RequiredBy=docker.service
WantedBy=multi-user.target
"""


def check_users() -> list[int]:
    """Root and the Consul agent."""
    try:
        return [0, pwd.getpwnam("consul").pw_uid]
    except KeyError:
        return [0]


def missing_for_encryption() -> list[str]:
    """The options that the kernel lacks for encrypted overlays. Empty if the kernel's configuration is unknown."""
    packed = Path("/proc/config.gz")
    text = read(Path(f"/boot/config-{os.uname().release}"))
    if not text and packed.exists():
        text = gzip.decompress(packed.read_bytes()).decode()
    return [option for option in ENCRYPTION_OPTIONS if text and f"\n{option}=" not in text]


class Host(Table):
    def __init__(self, module: Any) -> None:
        super().__init__(module, TABLE)

    def query(self, *arguments: str) -> list[Any]:
        """Empty on a new host, which has no `ip` yet."""
        return list(json.loads(self.run(IP, "-4", "-json", *arguments))) if os.path.exists(IP) else []

    def addresses(self) -> set[str]:
        found = (one for link in self.query("address", "show", "dev", "lo") for one in link["addr_info"])
        return {one["local"] for one in found if one.get("label") == ADDRESS_LABEL}

    def mtu(self, address: str) -> int:
        """Returns the MTU of the interface with this address, or 0."""
        links = self.query("address", "show")
        return next((one["mtu"] for one in links if address in (each["local"] for each in one["addr_info"])), 0)

    def is_saved(self, ruleset: str, gateways: Sequence[str]) -> bool:
        if not ruleset:
            return not any(map(Path.exists, (SAVED, UNIT, DROP_IN)))
        files = {SAVED: ruleset, UNIT: unit_text(gateways), DROP_IN: DROP_IN_TEXT}
        return all(read(path) == text for path, text in files.items()) and all(map(Path.is_symlink, LINKS))

    def apply(self, ruleset: str, gateways: Sequence[str]) -> None:
        """An address exists only while its rules are loaded. An empty ruleset removes everything."""
        for address in self.addresses() - set(gateways):
            self.run(IP, "address", "delete", f"{address}/32", "dev", "lo")
        if not ruleset:
            self.remove()
            return
        self.run(NFT, "-f", "-", stdin=ruleset)
        for address in gateways:
            self.run(*add_address(address))
        if not self.is_saved(ruleset, gateways):
            durable.write(SAVED, ruleset)
            durable.write(UNIT, unit_text(gateways))
            DROP_IN.parent.mkdir(mode=0o755, exist_ok=True)
            durable.write(DROP_IN, DROP_IN_TEXT)
            self.run("systemctl", "enable", UNIT.name)  # also reloads systemd
        self.run("systemctl", "start", UNIT.name)  # a restart would also restart Docker

    def remove(self) -> None:
        DROP_IN.unlink(missing_ok=True)
        if UNIT.exists():
            self.run("systemctl", "disable", UNIT.name)
            # Without this job mode, systemd would also stop the units that require this one.
            self.run("systemctl", "stop", "--job-mode=ignore-dependencies", UNIT.name)
            UNIT.unlink()
            self.run("systemctl", "daemon-reload")
        if self.loaded():
            self.run(NFT, "delete", "table", *TABLE.split())
        SAVED.unlink(missing_ok=True)
