# Apache License 2.0 (see LICENSE)
"""What a host holds from an earlier Consul, and its resolver's configuration. No input or output here."""

from __future__ import annotations

import json

HEADER = "# Managed by Ansible (sutazai.platform.consul)"
LOOPBACK = ("127.0.0.1", "::1")


def keyring_state(keyring: str | None, key: str) -> str:
    """Compare the gossip key with the keyring that an agent wrote: absent, matches, secondary or differs."""
    if keyring is None:
        return "absent"
    try:
        keys = json.loads(keyring)
    except ValueError:
        return "differs"
    if not isinstance(keys, list) or key not in keys:
        return "differs"
    return "matches" if keys[0] == key else "secondary"


def host_problems(keyring: str, gossip_before: bool, data_directory: str) -> list[str]:
    """Refuse data that this run's gossip key doesn't open."""
    if keyring == "differs":
        return [
            f"The keyring in {data_directory} does not contain consul_gossip_key. "
            "If you changed the key in the inventory, run sutazai.platform.rotate_secrets -e rotate_secrets_component=gossip_key. "
            "If the key was changed in the cluster (consul keyring -list), set consul_gossip_key to that key. "
            f"If this host was down during a key rotation, stop consul.service and remove {data_directory}/serf/local.keyring. "
            f"If the data belongs to another Consul cluster, move {data_directory} away."
        ]
    if keyring == "absent" and gossip_before:
        return [
            f"{data_directory} belongs to a Consul agent that ran without gossip encryption. To join this host to the new cluster, move the "
            "directory away. To keep the old cluster, first enable gossip encryption on it (encrypt_verify_incoming, encrypt_verify_outgoing)."
        ]
    return []


def resolver_layout(target: str, resolv_conf: str, *, resolved_runs: bool) -> dict[str, str | bool]:
    """Which resolver programs use, given the real path and the content of /etc/resolv.conf."""
    managed = target.startswith("/run/systemd/resolve/") or nameservers(resolv_conf)[:1] == ["127.0.0.53"]
    return {
        "resolver": "resolved" if managed else "file",
        "uses_resolved": managed or resolved_runs,
        "bypasses_stub": target == "/run/systemd/resolve/resolv.conf",
    }


def nameservers(resolv_conf: str) -> list[str]:
    """The servers in a resolv.conf that aren't this host itself."""
    servers = []
    for line in resolv_conf.splitlines():
        words = line.split()
        if len(words) > 1 and words[0] == "nameserver" and words[1] not in LOOPBACK and words[1] not in servers:
            servers.append(words[1])
    return servers


def local_resolv_conf(resolv_conf: str, upstream_file: str) -> str:
    """The same resolv.conf (search list, options) that asks only the forwarder on the loopback address."""
    kept = [
        line
        for line in resolv_conf.splitlines()
        if line.split()[:1] in (["search"], ["domain"], ["options"], ["sortlist"])
    ]
    lines = [
        HEADER,
        f"# consul-dns.service answers; the servers that it asks are in {upstream_file}",
        "nameserver 127.0.0.1",
        *kept,
    ]
    return "\n".join(lines) + "\n"


def upstream_conf(servers: list[str]) -> str:
    return (
        "\n".join(
            [HEADER, "# Where consul-dns.service sends what isn't .consul", *(f"nameserver {s}" for s in servers)]
        )
        + "\n"
    )
