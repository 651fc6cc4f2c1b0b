"""Gives a lab host certificates that expire within minutes. The role's own timer and scripts renew them."""

from __future__ import annotations

import base64
import contextlib
import json
import time
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key

from roles.pki.files.renew_certificate import MINIMUM_AGE_SECONDS
from tests.e2e.conftest import PKI, Node

PERIOD_SECONDS, OVERLAP_SECONDS = 180, 150
TIMER = "sutazai-pki-renew.timer"
DROP_IN = f"/run/systemd/system/{TIMER}.d"
EVERY_5_SECONDS = "[Timer]\nOnCalendar=*:*:0/5\nRandomizedDelaySec=0\nAccuracySec=1\n"
LISTENERS = r"""ss -Hltn | awk '{print $4}' | sed -E 's/^(\*|0\.0\.0\.0|\[::\]):/127.0.0.1:/' | grep -vE ':(22|53)$|%' | sort -u"""


def served(node: Node, listeners: Iterable[str]) -> dict[str, int]:
    """The serial number of the certificate that each listener presents, if it does so in time."""
    probes = "".join(
        f"timeout 20 openssl s_client -no-CAfile -no-CApath -no-CAstore -connect {listener} "
        f"{'-starttls postgres' * listener.endswith((':5432', ':6432'))} </dev/null 2>/dev/null | "
        f"awk '/^-----END CERT/ {{ print \"{listener}\", text; exit }} inside {{ text = text $0 }} /^-----BEGIN CERT/ {{ inside = 1 }}' &\n"
        for listener in listeners
    )
    return {
        listener: x509.load_der_x509_certificate(base64.b64decode(text)).serial_number
        for listener, text in map(str.split, node.run(f"{probes}wait").splitlines())
    }


def own_listeners(node: Node) -> set[str]:
    """The listeners that present the host's certificate."""
    serial = x509.load_pem_x509_certificate(node.run(f"cat {PKI}/host.crt").encode()).serial_number
    return {listener for listener, found in served(node, node.run(LISTENERS).split()).items() if found == serial}


def stale_at(deadline: float, node: Node, listeners: set[str], serial: int) -> set[str]:
    """The listeners that have not presented the certificate by the deadline."""
    while listeners and time.time() < deadline:
        time.sleep(15)
        listeners = listeners - {listener for listener, found in served(node, listeners).items() if found == serial}
    return listeners


def short_copy(original: x509.Certificate, key_file: Path, passphrase: str, due: int) -> x509.Certificate:
    start, end = due - MINIMUM_AGE_SECONDS, due + PERIOD_SECONDS + OVERLAP_SECONDS
    builder = x509.CertificateBuilder(
        original.issuer,
        original.subject,
        original.public_key(),
        x509.random_serial_number(),
        datetime.fromtimestamp(start, UTC).replace(tzinfo=None),
        datetime.fromtimestamp(end, UTC).replace(tzinfo=None),
        list(original.extensions),
    )
    return builder.sign(load_pem_private_key(key_file.read_bytes(), passphrase.encode()), SHA256())


@contextlib.contextmanager
def shortened(node: Node, key_file: Path, passphrase: str, start: int) -> Iterator[list[int]]:
    """Yields the serial numbers of the three certificates that become due, one period apart, from `start`."""
    text, series = node.run(f"cat {PKI}/host.crt"), node.run(f"cat {PKI}/host.series")
    original, times = (
        x509.load_pem_x509_certificate(text.encode()),
        range(start, start + 3 * PERIOD_SECONDS, PERIOD_SECONDS),
    )
    certificates = [*(short_copy(original, key_file, passphrase, due) for due in times[:2]), original]
    entries = [
        {"start": due - MINIMUM_AGE_SECONDS, "certificate": each.public_bytes(Encoding.PEM).decode()}
        for due, each in zip([0, *times], [original, *certificates], strict=True)
    ]
    write = f"flock {PKI} sh -c 'cat > {PKI}/host.series'"
    apply = f"systemctl daemon-reload && systemctl restart {TIMER}"
    try:
        node.run(write, json.dumps(entries))
        node.run(f"mkdir -p {DROP_IN} && cat > {DROP_IN}/test.conf && {apply}", EVERY_5_SECONDS)
        yield [each.serial_number for each in certificates]
    finally:
        # After a failure, this series brings the original certificate back.
        node.run(write, json.dumps([*entries, entries[0]]))
        node.run(f"rm -rf {DROP_IN} && {apply} && systemctl start sutazai-pki-renew", check=False)
        node.run(write, series)
