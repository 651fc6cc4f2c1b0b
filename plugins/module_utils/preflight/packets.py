# Apache License 2.0 (see LICENSE)
"""Sends test packets to other hosts, and records those that arrive.

A packet socket sees a packet before the host's firewall does, and needs no free port. So the test also works between
a new host and hosts whose services run and whose firewalls do not know it yet.
"""

from __future__ import annotations

import contextlib
import ctypes
import json
import os
import secrets
import select
import socket
import struct
import time
from collections.abc import Iterable, Mapping

PROTOCOLS = {"tcp": 6, "udp": 17, "esp": 50, "vrrp": 112}
PAYLOAD = b"sutazai\n"
ROUNDS = 3
RECORDER_SECONDS = 600
ETH_P_IP = 0x0800
SO_ATTACH_FILTER = 26
#: Classic BPF that drops the traffic of a busy host: (code, jump if true, jump if false, value).
FILTER = (
    (0x30, 0, 0, 9),  # load the protocol
    (0x15, 0, 4, 6),  # if it is TCP,
    (0xB1, 0, 0, 0),
    (0x50, 0, 0, 13),  # load the flags,
    (0x54, 0, 0, 0x12),
    (0x15, 2, 3, 0x02),  # and accept SYN without ACK
    (0x28, 0, 0, 2),  # otherwise, load the length,
    (0x25, 1, 0, 40),  # and accept at most 40 bytes
    (0x06, 0, 0, 64),
    (0x06, 0, 0, 0),
)


def described(packet: bytes) -> str:
    """Returns an IPv4 packet's source, destination and service, such as `10.0.0.1 10.0.0.2 tcp/443`."""
    service = next((name for name, number in PROTOCOLS.items() if number == packet[9]), "")
    if service in ("tcp", "udp"):
        start = (packet[0] & 0x0F) * 4 + 2
        service += f"/{int.from_bytes(packet[start : start + 2], 'big')}"
    return f"{socket.inet_ntoa(packet[12:16])} {socket.inet_ntoa(packet[16:20])} {service}"


def send(source: str, targets: Mapping[str, Iterable[str]]) -> None:
    """Sends a packet for each service of each address. No TCP connection is completed, so no server sees one."""
    for _round in range(ROUNDS):
        for address, services in targets.items():
            for service in services:
                protocol, _slash, port = service.partition("/")
                kind = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}.get(protocol, socket.SOCK_RAW)
                with socket.socket(socket.AF_INET, kind, PROTOCOLS[protocol]) as sender:
                    sender.bind((source, 0))
                    sender.setblocking(False)
                    with contextlib.suppress(OSError):  # the recorder reports the missing packet
                        if protocol == "tcp":
                            sender.connect((address, int(port)))
                        else:
                            sender.sendto(PAYLOAD, (address, int(port or 0)))
        time.sleep(0.3)


def record(expected: set[str]) -> str:
    """Starts a process that records the expected packets until `missing` is called. Returns the recorder's name."""
    name = f"sutazai-preflight-{secrets.token_hex(8)}"
    program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *line) for line in FILTER))
    with (
        socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP)) as wire,
        socket.socket(socket.AF_UNIX) as control,
    ):
        wire.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(FILTER), ctypes.addressof(program)))
        wire.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2**22)
        control.bind(f"\0{name}")
        control.listen()
        if child := os.fork():
            os.waitpid(child, 0)
            return name
        try:
            os.setsid()
            if not os.fork():
                # Ansible waits until its pipes are closed.
                for descriptor in set(map(int, os.listdir("/proc/self/fd"))) - {wire.fileno(), control.fileno()}:
                    with contextlib.suppress(OSError):
                        os.close(descriptor)
                _serve(wire, control, expected)
        finally:
            os._exit(0)


def _serve(wire: socket.socket, control: socket.socket, waiting: set[str]) -> None:
    deadline = time.monotonic() + RECORDER_SECONDS
    while (left := deadline - time.monotonic()) > 0:
        ready = select.select([wire, control], [], [], left)[0]
        if wire in ready and waiting:
            waiting.discard(described(wire.recv(64).ljust(64, b"\0")))
        elif control in ready:
            control.accept()[0].sendall(json.dumps(sorted(waiting)).encode())
            return
        elif ready:
            wire.recv(64)


def missing(name: str) -> list[str]:
    """Stops a recorder, and returns the expected packets that have not arrived."""
    with socket.socket(socket.AF_UNIX) as control:
        control.settimeout(60)
        control.connect(f"\0{name}")
        return list(json.load(control.makefile()))
