"""Compares the CA on the controller with the CAs that the hosts trust. A CA is identified by its public key."""

from __future__ import annotations

import contextlib
import hashlib
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common.keys import CERTIFICATE

# ansible-core requires cryptography, but ansible-test imports plugins without it.
with contextlib.suppress(ImportError):
    from cryptography import x509
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_pem_private_key

Certificates = dict[bytes, "x509.Certificate"]


def public_key(owner: Any) -> bytes:
    return bytes(owner.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo))


def parsed(texts: Iterable[str]) -> Certificates:
    found = {}
    for text in texts:
        with contextlib.suppress(ValueError):  # the role replaces a damaged file
            certificate = x509.load_pem_x509_certificate(text.encode())
            found[public_key(certificate)] = certificate
    return found


def in_files(directory: Path, pattern: str) -> Certificates:
    texts = [path.read_text(encoding="utf-8", errors="replace") for path in directory.glob(pattern)]
    return parsed(re.findall(CERTIFICATE, "".join(texts)))


def signing_key(directory: Path, passphrase: str) -> bytes:
    """The private key decides, because the role signs ca.crt again if that file has another key."""
    try:
        return public_key(load_pem_private_key((directory / "ca.key").read_bytes(), passphrase.encode() or None))
    except (ValueError, TypeError):  # such a key signs nothing, and the role reports why
        return next(iter(in_files(directory, "ca.crt")), b"")


def has_issued(ca: x509.Certificate, certificate: x509.Certificate) -> bool:
    try:
        issuer = certificate.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier
        return issuer == ca.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value.digest
    except x509.ExtensionNotFound:
        return False


def created(certificate: x509.Certificate) -> Any:
    return getattr(certificate, "not_valid_before_utc", None) or certificate.not_valid_before  # before cryptography 42


def difference(directory: Path, passphrase: str, hosts: Mapping[str, Any]) -> tuple[str, list[str]]:
    """What is wrong with the controller's CA, and the hosts that show it. Without such hosts, the CA matches."""
    if not (directory / "ca.key").exists():
        installed = [name for name, host in hosts.items() if host["trusted"] or host["issued"]]
        return f"{directory}/ca.key is missing, but these hosts already have a CA", installed
    signing, known = signing_key(directory, passphrase), in_files(directory, "*ca.crt")
    previous = in_files(directory, "previous-ca.crt")
    trusted = {name: found for name, host in hosts.items() if (found := parsed(host["trusted"]))}
    if foreign := [name for name, found in trusted.items() if signing not in found]:
        return f"{directory}/ca.key is not the key of a CA that these hosts trust", foreign

    def is_ahead(name: str) -> bool:
        # An unknown older CA is normal: a rotation's last phase removes that CA from the controller first.
        found, issued = trusted[name], parsed(hosts[name]["issued"][:1]).values()
        return not previous.keys() <= found.keys() or any(
            (key not in known and created(ca) > created(found[signing])) or any(has_issued(ca, each) for each in issued)
            for key, ca in found.items()
            if key != signing and key not in previous
        )

    return f"{directory} is outdated, because a CA rotation has advanced on these hosts", list(
        filter(is_ahead, trusted)
    )


def consent_code(hosts: Iterable[Mapping[str, Any]]) -> str:
    """Depends on the CAs that get replaced, so a code that stays in a script cannot replace the next CA."""
    keys = sorted(parsed(text for host in hosts for text in host["trusted"]))
    return f"ca-{hashlib.sha256(b''.join(keys)).hexdigest()[:8]}"
