"""What is read on a host, laid out in a directory."""

from __future__ import annotations

import datetime
import os
import socket
import struct
from pathlib import Path

from ansible_collections.sutazai.platform.plugins.module_utils.preflight import host_state
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID


def lay(root, files):
    for name, content in files.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if isinstance(content, bytes):
            path.write_bytes(content)
        else:
            path.write_text(content)
    return str(root)


def test_the_release(tmp_path):
    root = lay(tmp_path, {"etc/os-release": 'PRETTY_NAME="Debian GNU/Linux 13 (trixie)"\nID=debian\nVERSION_ID="13"\n'})
    assert host_state.release(root) == {
        "distribution": "debian",
        "release": "13",
        "name": "Debian GNU/Linux 13 (trixie)",
    }


def test_memory_is_the_machines(tmp_path):
    root = lay(
        tmp_path, {"proc/meminfo": "MemTotal:        2097152 kB\nMemFree: 1 kB\n", "sys/fs/cgroup/memory.max": "max\n"}
    )
    assert host_state.memory_mb(root) == 2048


def test_memory_is_the_containers_limit(tmp_path):
    files = {"proc/meminfo": "MemTotal: 2097152 kB\n", "sys/fs/cgroup/memory.max": f"{512 * 1024 * 1024}\n"}
    assert host_state.memory_mb(lay(tmp_path / "2", files)) == 512
    files = {
        "proc/meminfo": "MemTotal: 2097152 kB\n",
        "proc/1/cgroup": "5:memory:/docker/abc/init.scope\n0::/\n",
        "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
        "sys/fs/cgroup/memory/docker/abc/memory.limit_in_bytes": f"{256 * 1024 * 1024}\n",
    }
    assert host_state.memory_mb(lay(tmp_path / "1", files)) == 256


def test_a_listener_is_named():
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        server.listen()
        port = server.getsockname()[1]
        found = host_state.listeners([port, 1])
    assert set(found) == {str(port)}
    assert "py" in found[str(port)]


def test_the_applications_proxy_does_not_hold_a_stores_port(tmp_path):
    sockets = {1: ("guard-applications", 6379), 2: ("redis", 6379), 3: ("guard-applications", 5672)}
    table = [f"0: 0:{port:X} 0:0 0A 0 0 0 0 0 {number}" for number, (_unit, port) in sockets.items()]
    root = lay(tmp_path, {"proc/net/tcp": "\n".join(["header", *table])})
    for number, (unit, _port) in sockets.items():
        lay(tmp_path, {f"proc/{number}/cgroup": f"0::/sutazai-{unit}.service", f"proc/{number}/comm": unit})
        (tmp_path / f"proc/{number}/fd").mkdir()
        (tmp_path / f"proc/{number}/fd/3").symlink_to(f"socket:[{number}]")
    assert host_state.listeners([6379, 5672], root) == {"6379": "redis"}


def test_packages(tmp_path):
    status = (
        "Package: rabbitmq-server\nStatus: install ok installed\nVersion: 4.0.5-8\n\n"
        "Package: patroni\nStatus: deinstall ok config-files\nVersion: 4.0.7-1\n\n"
        "Package: redis-server\nStatus: install ok installed\nVersion: 5:8.0.2-3\n"
    )
    assert host_state.packages(lay(tmp_path, {"var/lib/dpkg/status": status})) == {
        "rabbitmq-server": "4.0.5-8",
        "redis-server": "8.0.2-3",
    }


def test_consul(tmp_path):
    root = lay(
        tmp_path,
        {
            "opt/sutazai/consul/1.20.6/consul": "",
            "var/lib/consul/node-id": "x",
            "etc/consul.d/consul.hcl": 'datacenter     = "paris"\nnode_name = "a"\n',
            "var/lib/consul/serf/local.snapshot": "alive: a 10.0.0.1:8301\nalive: b 10.0.0.2:8301\nclock: 3\nnot-alive: b\nalive: c [fd00::1]:8301\n",
        },
    )
    (tmp_path / "usr/local/bin").mkdir(parents=True)
    os.symlink(f"{root}/opt/sutazai/consul/1.20.6/consul", f"{root}/usr/local/bin/consul")
    assert host_state.consul("/var/lib/consul", "/etc/consul.d", "/usr/local/bin/consul", root) == {
        "version": "1.20.6",
        "datacenter": "paris",
        "members": {"a": "10.0.0.1", "c": "fd00::1"},
    }


def test_no_consul(tmp_path):
    found = host_state.consul("/var/lib/consul", "/etc/consul.d", "/usr/local/bin/consul", str(tmp_path))
    assert found == {"version": "", "datacenter": "", "members": {}}


def test_rabbitmq(tmp_path):
    root = lay(
        tmp_path,
        {
            "var/lib/rabbitmq/mnesia/rabbit@a/cluster_nodes.config": "{[rabbit@a,'rabbit@b-1'],[rabbit@a]}.\n",
            "var/lib/rabbitmq/mnesia/rabbit@a-plugins-expand/x": "",
            "var/lib/rabbitmq/mnesia/rabbit@a.pid": "1",
        },
    )
    assert host_state.rabbitmq("/var/lib/rabbitmq", root) == {"nodes": {"rabbit@a": ["rabbit@a", "rabbit@b-1"]}}


def test_redis(tmp_path):
    nodes = (
        "aaa 10.0.0.1:6379@16379,redis-1 myself,master - 0 0 1 connected 0-5460\n"
        "bbb 10.0.0.2:6379@16379,redis-2 master - 0 0 2 connected 5461-10922\n"
        "ccc :0@0 slave,fail,noaddr aaa 0 0 1 disconnected\n"
        "vars currentEpoch 6 lastVoteEpoch 0\n"
    )
    root = lay(tmp_path, {"var/lib/redis/nodes.conf": nodes, "var/lib/redis/dump.rdb": b"x" * 100})
    assert host_state.redis("/var/lib/redis", root) == {
        "nodes": ["10.0.0.2"],
        "cluster": True,
        "replication": False,
        "data_bytes": 100,
    }
    with_sentinels = lay(tmp_path / "other", {"var/lib/redis/running.conf": "port 0\n"})
    assert host_state.redis("/var/lib/redis", with_sentinels)["replication"]


def test_postgresql(tmp_path):
    root = lay(
        tmp_path,
        {
            "var/lib/postgresql/17/main/PG_VERSION": "17\n",
            "var/lib/postgresql/17/main/global/pg_control": struct.pack("<Q", 7301) + b"\0" * 100,
            "var/lib/postgresql/17/main/patroni.dynamic.json": "{}",
            "etc/patroni/config.yml": "scope: 'postgresql'\nname: a\n",
        },
    )
    assert host_state.postgresql("/var/lib/postgresql", "/etc/patroni", root) == {
        "clusters": [{"path": "/var/lib/postgresql/17/main", "version": "17", "identifier": "7301", "patroni": True}],
        "scope": "postgresql",
        "occupied": [],
    }


def pair(directory, name, days, key=None):
    """A certificate that began ten days ago and is good for so many, and its key."""
    key = key or ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
    begin = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=10)
    made = x509.CertificateBuilder(
        subject, subject, key.public_key(), 1, begin, begin + datetime.timedelta(days=days)
    ).sign(key, hashes.SHA256())
    secret = key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    lay(directory, {f"{name}.crt": made.public_bytes(serialization.Encoding.PEM), f"{name}.key": secret})
    return str(directory / f"{name}.crt"), str(directory / f"{name}.key")


def test_a_certificate_is_compared_with_its_key_and_the_day(tmp_path):
    good, key = pair(tmp_path, "good", 20)
    expired = pair(tmp_path, "expired", 5)
    assert host_state.certificate(good, key) == ""
    assert host_state.certificate(good, expired[1]) == f"does not match the key {expired[1]}"
    assert host_state.certificate(*expired).startswith("expired on ")
    assert host_state.certificate(key, key).startswith(f"or its key {key} can't be read: ")
    assert host_state.certificate(str(tmp_path / "later.crt"), key) == ""


def test_a_disk_of_its_own_for_the_database(tmp_path):
    """The root of a disk isn't empty, and initdb wants an empty directory."""
    (tmp_path / "srv/pg/lost+found").mkdir(parents=True)
    (tmp_path / "srv/made").mkdir()
    (tmp_path / "srv/made/PG_VERSION").write_text("17")
    places = {"/srv/pg": ["lost+found"], "/srv/pg/data": [], "/srv/made": [], "": []}
    for directory, occupied in places.items():
        found = host_state.postgresql("/var/lib/postgresql", "/etc/patroni", str(tmp_path), directory)
        assert found["occupied"] == occupied


def test_a_certificate_says_how_its_file_is_wrong(tmp_path):
    own, key = pair(tmp_path, "own", 100)
    authority = pair(tmp_path, "authority", 100)[0]
    chain, der, locked = (tmp_path / name for name in ("chain.crt", "own.der", "locked.key"))
    chain.write_text(Path(authority).read_text() + Path(own).read_text())
    assert host_state.certificate(str(chain), key).startswith("has its chain in the wrong order: ")
    der.write_bytes(b"0\x82\x01")
    assert "own.der contains no certificate in PEM format" in host_state.certificate(str(der), key)
    locked.write_text("-----BEGIN ENCRYPTED PRIVATE KEY-----\nMIIB\n-----END ENCRYPTED PRIVATE KEY-----\n")
    assert "locked.key is encrypted" in host_state.certificate(own, str(locked))


def test_only_local_routes_are_addresses_of_the_host(tmp_path):
    routes = {
        "10.0.0.0": ["/24 link UNICAST"],
        "10.0.0.1": ["/32 link UNICAST"],
        "10.0.0.5": ["/32 host LOCAL"],
        "10.0.0.6": ["/32 link UNICAST", "/32 host LOCAL"],
        "10.0.0.255": ["/32 link BROADCAST"],
    }
    table = "".join(f"  |-- {key}\n" + "".join(f"     {line}\n" for line in lines) for key, lines in routes.items())
    (tmp_path / "proc/net").mkdir(parents=True)
    (tmp_path / "proc/net/fib_trie").write_text(f"Main:\n{table}Local:\n{table}")
    assert host_state.addresses(str(tmp_path)) == ["10.0.0.5", "10.0.0.6"]
    assert "127.0.0.1" in host_state.addresses()
