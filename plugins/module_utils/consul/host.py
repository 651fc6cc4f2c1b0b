# Apache License 2.0 (see LICENSE)
"""Checks a host's earlier Consul data, and points its resolver to the local forwarder.

The role also copies this file to the host, and runs it as `host.py UPSTREAM_FILE [SERVER ...]`. It uses only the standard library.
"""

from __future__ import annotations

import json
import os
import socket
import sys
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

HEADER = "# Managed by Ansible (sutazai.platform.consul)"
NOTE = "# consul-dns.service answers; the servers that it asks are in "
LOOPBACK = ("127.0.0.1", "::1")
RESOLV_CONF, DHCLIENT_HOOKS = "/etc/resolv.conf", "/etc/dhcp/dhclient-enter-hooks.d"
STUB, STUB_FILE = "127.0.0.53", "/run/systemd/resolve/stub-resolv.conf"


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


def resolver_layout(
    target: str, resolv_conf: str, *, resolved_runs: bool, old_dhclient: bool = False
) -> dict[str, str | bool]:
    """Returns which resolver programs use, given the real path and the content of /etc/resolv.conf.

    Debian 12's dhclient overwrites even the file of systemd-resolved.
    """
    overwritten = target == STUB_FILE and nameservers(resolv_conf)[:1] not in ([], [STUB])
    linked = target.startswith("/run/systemd/resolve/") and not overwritten
    managed = linked or nameservers(resolv_conf)[:1] == [STUB]
    return {
        "needs_forwarder": old_dhclient or not linked,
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


def with_servers(resolv_conf: str, servers: Sequence[str]) -> str:
    """Returns the file with these lines as its servers. The comments stay first, because openresolv recognizes its file by them."""
    lines = [line for line in resolv_conf.splitlines() if not line.startswith((HEADER, NOTE))]
    kept = [line for line in lines if line.split()[:1] in (["search"], ["domain"], ["options"], ["sortlist"])]
    return "".join(f"{line}\n" for line in [*(line for line in lines if line.startswith("#")), *servers, *kept])


def local_resolv_conf(resolv_conf: str, upstream_file: str) -> str:
    """Returns the file with the forwarder on the loopback address as its only server."""
    return with_servers(resolv_conf, [HEADER, NOTE + upstream_file, "nameserver 127.0.0.1"])


def upstream_conf(servers: list[str]) -> str:
    return (
        "\n".join(
            [HEADER, "# Where consul-dns.service sends what isn't .consul", *(f"nameserver {s}" for s in servers)]
        )
        + "\n"
    )


def read(path: str) -> str:
    return Path(path).read_text("utf-8", "surrogateescape") if os.path.exists(path) else ""


def own_layout(resolved_runs: bool = False) -> dict[str, str | bool]:
    old_dhclient = os.path.exists("/sbin/dhclient") and not os.path.exists(f"{DHCLIENT_HOOKS}/resolved-enter")
    target = os.path.realpath(RESOLV_CONF)
    return resolver_layout(target, read(RESOLV_CONF), resolved_runs=resolved_runs, old_dhclient=old_dhclient)


def forwarder_problems() -> Iterator[str]:
    """Yields what keeps this host from using the local DNS forwarder."""
    if not own_layout()["needs_forwarder"]:
        return
    remedy = "or set consul_dns_forwarding to false and forward .consul queries to 127.0.0.1:8600 yourself."
    if os.path.exists(RESOLV_CONF) and not os.access(RESOLV_CONF, os.W_OK) and HEADER not in read(RESOLV_CONF):
        yield f"{RESOLV_CONF} is read-only, so .consul names would not resolve. Make it writable (chattr -i), {remedy}"
    if not os.path.exists("/etc/systemd/system/consul-dns.service"):
        try:
            socket.create_server(("127.0.0.1", 53)).close()
        except OSError as error:
            yield f"The DNS forwarder cannot listen on 127.0.0.1:53: {error}. Stop the host's own DNS server, {remedy}"


def changes(path: str, text: str, upstream_file: str, servers: Sequence[str]) -> list[tuple[str, str, str]]:
    """Returns each file to rewrite, with its old and new content. The servers are saved before they leave `path`."""
    kept = read(upstream_file)
    upstream = upstream_conf(list(servers) or nameservers(text) or nameservers(kept))
    files = (upstream_file, kept, upstream), (path, text, local_resolv_conf(text, upstream_file))
    return [(name, old, new) for name, old, new in files if old != new]


def rewrite(path: str, old: str, new: str) -> None:
    """Writes in place, which keeps links and bind mounts. A file that another program has just changed is left alone."""
    if os.path.realpath(path) == STUB_FILE:  # systemd-resolved learns servers only from a file that is not its own
        os.unlink(path)
        old = ""
    with open(os.open(path, os.O_RDWR | os.O_CREAT), "r+", encoding="utf-8", errors="surrogateescape") as file:
        os.fchmod(file.fileno(), 0o644)
        if file.read() == old:
            file.seek(0)
            file.write(new)
            file.truncate()
            os.fsync(file.fileno())


def watch(upstream_file: str, *servers: str, path: str = RESOLV_CONF) -> None:
    """Moves the servers that any program writes to `path` into `upstream_file`. Two equal reads show that the program has finished."""
    text = ""
    while True:
        earlier, text = text, read(path)
        if text and text == earlier and nameservers(text)[:1] != [STUB]:
            for change in changes(path, text, upstream_file, servers):
                rewrite(*change)
        time.sleep(0.1)


if __name__ == "__main__":
    watch(*sys.argv[1:])
