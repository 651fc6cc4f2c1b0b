"""The CA signs a host's request only if it has exactly the names and usages that the inventory gives the host."""

from __future__ import annotations

import ipaddress

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from tests.unit.roles.rendering import Role

NAMES = [x509.DNSName("web-1"), x509.IPAddress(ipaddress.ip_address("10.0.0.1"))]
USAGES = [ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH]


def request(common_name="web-1", groups=(), names=NAMES, usages=USAGES, signs_certificates=False, more=()) -> str:
    subject = [x509.NameAttribute(NameOID.COMMON_NAME, common_name)]
    subject += [x509.NameAttribute(NameOID.ORGANIZATIONAL_UNIT_NAME, group) for group in groups]
    key_usage = x509.KeyUsage(True, False, False, False, False, signs_certificates, False, False, False)
    builder = x509.CertificateSigningRequestBuilder(x509.Name(subject))
    for extension in (x509.SubjectAlternativeName(names), x509.ExtendedKeyUsage(usages), key_usage, *more):
        builder = builder.add_extension(extension, critical=False)
    signed = builder.sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256())
    return signed.public_bytes(serialization.Encoding.PEM).decode()


def rejected(csr: str, groups=("fabio",), facts=None) -> str:
    """The error message, or "" if the CA signs."""
    inventory = {"inventory_hostname": "web-1", "group_names": list(groups), "ansible_facts": facts or {}}
    role = Role("pki", inventory, pki_subject_alt_names=["DNS:web-1", "IP:10.0.0.1"], __pki_request={"csr": csr})
    tasks = role.loader.load_from_file(str(role.directory / "tasks/issue.yml"), trusted_as_template=True)
    (check,) = [task["ansible.builtin.assert"] for task in tasks if "ansible.builtin.assert" in task]
    if all(role.templar.evaluate_conditional(condition) for condition in check["that"]):
        return ""
    return role.templar.template(check["fail_msg"])


def test_a_request_that_matches_the_inventory_is_signed():
    assert rejected(request()) == ""
    assert rejected(request(groups=["agents"]), groups=["agents", "fabio"]) == ""


@pytest.mark.parametrize(
    ("changes", "named"),
    [
        ({"common_name": "db-1"}, "subject"),
        ({"groups": ["agents"]}, "subject"),
        ({"names": [*NAMES, x509.DNSName("server.dc1.consul")]}, "subject alternative names"),
        ({"usages": [*USAGES, ExtendedKeyUsageOID.OCSP_SIGNING]}, "extended key usage"),
        ({"signs_certificates": True}, "key usage"),
        ({"more": [x509.BasicConstraints(ca=True, path_length=None)]}, "extensions"),
    ],
)
def test_a_request_for_anything_else_is_rejected(changes, named):
    assert f"differ from the inventory: {named}." in rejected(request(**changes))


def test_a_host_cannot_replace_its_names_with_facts():
    assert "pki_subject_alt_names" in rejected(request(), facts={"pki_subject_alt_names": []})
