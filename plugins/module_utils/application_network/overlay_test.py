# Apache License 2.0 (see LICENSE)
"""A temporary overlay network with one idle container on each node, and ICMP echo requests between those containers.

The containers have an empty image and use the host's `sleep`, so the test needs no registry.
"""

from __future__ import annotations

import ctypes
import fcntl
import hashlib
import io
import json
import os
import select
import socket
import struct
import tarfile
import tempfile
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

from ..swarm.engine import Engine, EngineRefused, find_service, load_image, tasks_of
from ..swarm.state import node_of

NAME = "sutazai-overlay-test"
#: Swarm first tries to pull the image, which fails at once at this address.
IMAGE = f"127.0.0.1:1/{NAME}:1"
SMALL_BYTES = 64
IP_HEADER_BYTES = 20
CLONE_NEWNET = 0x40000000
SIOCGIFMTU = 0x8921


def add_image(engine: Engine) -> None:
    layer = bytes(1024)  # an empty archive
    rootfs = {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}
    config = {"architecture": engine.get("/version")["Arch"], "os": "linux", "rootfs": rootfs, "config": {}}
    manifest = [{"Config": "config.json", "RepoTags": [IMAGE], "Layers": ["layer.tar"]}]
    files = {
        "layer.tar": layer,
        "config.json": json.dumps(config).encode(),
        "manifest.json": json.dumps(manifest).encode(),
    }
    with tempfile.NamedTemporaryFile() as file:
        with tarfile.open(file.name, "w") as archive:
            for name, content in files.items():
                member = tarfile.TarInfo(name)
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))
        load_image(engine, file.name, 60)


def start(engine: Engine, options: Mapping[str, str], nodes: Mapping[str, str], seconds: int) -> dict[str, str]:
    """Starts the containers, and returns their addresses by host. `nodes` has the host of each address. A drained node gets none."""
    network = {"Name": NAME, "Driver": "overlay", "Internal": True, "Options": dict(options), "CheckDuplicate": True}
    container = {
        "Image": IMAGE,
        "Command": ["/usr/bin/sleep", "3600"],
        "User": "65534",
        "StopSignal": "SIGKILL",
        "Mounts": [
            {"Type": "bind", "Source": path, "Target": path, "ReadOnly": True}
            for path in ("/usr", "/lib", "/lib64")
            if os.path.exists(path)
        ],
    }
    target = engine.request("POST", "/networks/create", network)["Id"]
    template = {"ContainerSpec": container, "Networks": [{"Target": target}]}
    service = {"Name": NAME, "Mode": {"Global": {}}, "TaskTemplate": template, "EndpointSpec": {"Mode": "dnsrr"}}
    created = engine.request("POST", "/services/create", service)["ID"]
    members = map(node_of, engine.get("/nodes"))
    names = {one.id: nodes[one.address] for one in members if one.address in nodes and one.availability == "active"}
    deadline = time.monotonic() + seconds
    while True:
        tasks = [task for task in tasks_of(engine, created) if task.get("NodeID") in names]
        running = {
            names[task["NodeID"]]: task["NetworksAttachments"][0]["Addresses"][0].partition("/")[0]
            for task in tasks
            if task["Status"]["State"] == "running"
        }
        if len(running) == len(names):
            return running
        if time.monotonic() > deadline:
            errors = {task["Status"].get("Err", "") for task in tasks} - {""}
            lacking = ", ".join(sorted(set(names.values()) - set(running)))
            raise TimeoutError(f"no test container started on {lacking} within {seconds} s. {' '.join(errors)}")
        time.sleep(0.5)


def remove(engine: Engine, manager: bool, seconds: int) -> None:
    """Removes the service and the network on a manager. Other hosts only wait until their container has gone."""
    if manager and (service := find_service(engine, NAME)):
        engine.request("DELETE", f"/services/{service['ID']}")
    deadline = time.monotonic() + seconds
    while any(one["Name"] == NAME for one in engine.get("/networks")):
        if time.monotonic() > deadline:
            raise TimeoutError(f"the network {NAME} still exists after {seconds} s. Remove it with `docker network rm`")
        if manager:
            with suppress(EngineRefused):  # a task still uses it
                engine.request("DELETE", f"/networks/{NAME}")
        time.sleep(0.5)


def remove_image(engine: Engine) -> None:
    if any(IMAGE in (one.get("RepoTags") or ()) for one in engine.get("/images/json")):
        engine.request("DELETE", f"/images/{IMAGE}?force=1")


def unreachable(engine: Engine, addresses: Mapping[str, str], seconds: int) -> dict[str, list[str]]:
    """Returns the hosts that respond to no packet (`all`), or only to small ones (`large`)."""
    containers = [one for one in engine.get("/containers/json") if one["Image"].startswith(IMAGE)]
    if not containers:
        raise TimeoutError("the test container has stopped")
    with _icmp_socket(engine.get(f"/containers/{containers[0]['Id']}/json")["NetworkSettings"]["SandboxKey"]) as icmp:
        mtu = struct.unpack_from("16xi", fcntl.ioctl(icmp, SIOCGIFMTU, struct.pack("40s", b"eth0")))[0]
        silent = _silent(
            icmp, {(address, size) for address in addresses.values() for size in (SMALL_BYTES, mtu)}, seconds
        )
    none = [name for name, address in addresses.items() if (address, SMALL_BYTES) in silent]
    large = [name for name, address in addresses.items() if (address, mtu) in silent and name not in none]
    return {"all": none, "large": large}


def _icmp_socket(namespace: str) -> socket.socket:
    """Opens a socket in a network namespace. A temporary thread enters it, because Mitogen reuses the module's process."""

    def enter() -> socket.socket:
        with open(namespace, "rb") as network:
            if ctypes.CDLL(None, use_errno=True).setns(network.fileno(), CLONE_NEWNET):
                raise OSError(ctypes.get_errno(), "cannot enter the test container's network")
        return socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(enter).result()


def _silent(icmp: socket.socket, waiting: set[Any], seconds: int) -> set[Any]:
    """Repeats the requests, because the nodes learn of each other's containers by gossip."""
    deadline = time.monotonic() + seconds
    while waiting and time.monotonic() < deadline:
        for address, size in waiting:
            icmp.sendto(b"\x08\x00\xf7\xff".ljust(size - IP_HEADER_BYTES, b"\0"), (address, 0))  # type, code, checksum
        while waiting and time.monotonic() < deadline and select.select([icmp], [], [], 0.5)[0]:
            packet, (source, _port) = icmp.recvfrom(65535)
            if packet[IP_HEADER_BYTES] == 0:  # an echo reply
                waiting.discard((source, len(packet)))
    return waiting
