"""Gives a lab host certificates that expire within minutes. The role's own timer and scripts renew them."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key

from roles.pki.files.renew_certificate import MINIMUM_AGE_SECONDS
from tests.e2e.conftest import PKI, Node

PERIOD_SECONDS, OVERLAP_SECONDS = 120, 55
TIMER = "sutazai-pki-renew.timer"
DROP_IN = f"/run/systemd/system/{TIMER}.d"
EVERY_5_SECONDS = "[Timer]\nOnCalendar=*:*:0/5\nRandomizedDelaySec=0\nAccuracySec=1\n"
SERVED = r"""
for listener in $(ss -Hltn | awk '{print $4}' | sed -E 's/^(\*|0\.0\.0\.0|\[::\]):/127.0.0.1:/' | grep -vE ':(22|53)$|%' | sort -u); do
    case $listener in *:5432 | *:6432) protocol='-starttls postgres' ;; *) protocol= ;; esac
    timeout 6 openssl s_client -no-CAfile -no-CApath -no-CAstore -connect $listener $protocol </dev/null 2>/dev/null |
        sed -n '/^-----BEGIN CERT/,/^-----END CERT/p' | openssl x509 -noout -serial 2>/dev/null | sed "s/^serial=/$listener /" &
done
wait
"""


def served(node: Node) -> dict[str, int]:
    """The serial number of the certificate that each of the host's TLS listeners presents."""
    return {listener: int(serial, 16) for listener, serial in map(str.split, node.run(SERVED).splitlines())}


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
