"""Signs the future certificates of a host."""

from __future__ import annotations

DOCUMENTATION = r"""
name: certificate_series
short_description: Sign the successors of a certificate, until its CA expires
version_added: "0.3.0"
description:
  - Each successor has the same key, names and lifetime, so a host can renew its certificate without the CA's key.
options:
  _input: {description: "A certificate in PEM format that the CA has just issued. Never pass one from a host.", type: str, required: true}
  ca_file: {description: The CA's certificate on the controller., type: path, required: true}
  key_file: {description: The CA's key on the controller., type: path, required: true}
  passphrase: {description: The key's passphrase., type: str, required: true}
  overlap_days: {description: Each successor starts more than this many days before its predecessor expires., type: int, required: true}
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Show the future certificates
  ansible.builtin.debug:
    msg: "{{ signed.certificate | sutazai.platform.certificate_series('ca.crt', 'ca.key', passphrase, 60) }}"
"""

RETURN = r"""
_value:
  description: The input and its successors, each with C(certificate), and with C(start) in seconds since the epoch.
  type: list
  elements: dict
"""

import calendar
import contextlib
from datetime import datetime, timedelta
from pathlib import Path

# ansible-core requires cryptography, but ansible-test imports plugins without it.
with contextlib.suppress(ImportError):
    from cryptography import x509
    from cryptography.hazmat.primitives.asymmetric import ec, rsa
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key


def validity(certificate: x509.Certificate) -> tuple[datetime, datetime]:
    suffix = "_utc" if hasattr(certificate, "not_valid_after_utc") else ""  # since cryptography 42
    return getattr(certificate, f"not_valid_before{suffix}"), getattr(certificate, f"not_valid_after{suffix}")


def certificate_series(
    certificate: str, ca_file: str, key_file: str, passphrase: str, overlap_days: int
) -> list[dict[str, object]]:
    first = x509.load_pem_x509_certificate(certificate.encode())
    ca_end = validity(x509.load_pem_x509_certificate(Path(ca_file).expanduser().read_bytes()))[1]
    key = load_pem_private_key(Path(key_file).expanduser().read_bytes(), str(passphrase).encode() or None)
    if not isinstance(key, (ec.EllipticCurvePrivateKey, rsa.RSAPrivateKey)):
        raise TypeError("Automatic renewal needs a CA with an ECC or RSA key. Set pki_renew_automatically to false.")
    start, end = validity(first)
    # The remaining tenth gives the host's timer time to act before a playbook would.
    step = (end - start - timedelta(days=int(overlap_days))) * 0.9
    if step <= timedelta():
        raise ValueError("overlap_days must be less than the certificate's lifetime.")
    series = [first]
    while end < ca_end:
        start, end = start + step, min(end + step, ca_end)
        builder = x509.CertificateBuilder().issuer_name(first.issuer).subject_name(first.subject)
        builder = builder.public_key(first.public_key()).serial_number(x509.random_serial_number())
        for extension in first.extensions:
            builder = builder.add_extension(extension.value, extension.critical)
        series.append(builder.not_valid_before(start).not_valid_after(end).sign(key, SHA256()))
    return [
        {
            "start": calendar.timegm(validity(each)[0].utctimetuple()),
            "certificate": each.public_bytes(Encoding.PEM).decode(),
        }
        for each in series
    ]


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"certificate_series": certificate_series}
