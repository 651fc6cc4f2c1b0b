"""Which controllers may change which hosts."""

from __future__ import annotations

import re
from datetime import UTC, datetime

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.sutazai.platform.plugins.module_utils.applications import names
from ansible_collections.sutazai.platform.plugins.module_utils.applications.stores import with_passwords
from ansible_collections.sutazai.platform.plugins.modules.deployed_keys_info import deployed
from ansible_collections.sutazai.platform.plugins.plugin_utils import revoked_keys
from ansible_collections.sutazai.platform.plugins.plugin_utils.key_comparison import Comparison
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import APPLICATIONS, IDENTITY
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import BestAvailableEncryption, Encoding, PrivateFormat

from tests.unit.roles.rendering import ROLES, Role

KEYS = {name: ec.generate_private_key(ec.SECP256R1()) for name in ("old", "new", "other", "host")}
KEY = "k" * 32


def certificate(name, issuer=None):
    public, signer = KEYS[name].public_key(), KEYS[issuer or name]
    subject, start = x509.Name.from_rfc4514_string("CN=same"), datetime(2020 + list(KEYS).index(name), 1, 1, tzinfo=UTC)
    builder = x509.CertificateBuilder(subject, subject, public, 1, start, start)
    builder = builder.add_extension(x509.SubjectKeyIdentifier.from_public_key(public), False)
    builder = builder.add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.public_key()), False)
    return builder.sign(signer, hashes.SHA256()).public_bytes(Encoding.PEM).decode()


def host(*trusted, managed=True):
    """The first CA has issued the host's certificate."""
    issued = [certificate("host", name) for name in trusted[:1]]
    return {"trusted": list(map(certificate, trusted)), "issued": issued, "managed": managed}


def problems(directory, hosts, unread=(), consent="", installing=False):
    comparison = Comparison(hosts, dict.fromkeys(unread, "down"))
    comparison.accepts_ca(directory, "secret", consent, installing)
    return " ".join(comparison.problems)


ROTATION = [host("old"), host("old", "new"), host("new", "old"), host("new")]


@pytest.mark.parametrize(
    ("key", "files", "accepted"),
    [
        ("old", {"ca": "old"}, [0]),
        ("old", {"ca": "old", "next-ca": "new"}, [0, 1]),
        ("old", {"ca": "old", "next-ca": "new", "previous-ca": "old"}, [0, 1]),
        ("new", {"ca": "old", "next-ca": "new", "previous-ca": "old"}, [1, 2]),
        ("new", {"ca": "new", "previous-ca": "old"}, [1, 2]),
        ("new", {"ca": "new"}, [2, 3]),
        ("old", {}, [0]),
        ("old", {"ca": "old", "company-ca": "other"}, [0]),
        ("other", {"ca": "other"}, []),
        ("other", {"ca": "old"}, []),
        (None, {"ca": "old"}, []),
    ],
)
def test_a_state_directory_fits_only_its_own_phases_of_a_rotation(tmp_path, key, files, accepted):
    if key:
        text = KEYS[key].private_bytes(Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(b"secret"))
        (tmp_path / "ca.key").write_bytes(text)
    for file, name in files.items():
        (tmp_path / f"{file}.crt").write_text(certificate(name))
    found = [problems(tmp_path, {"installed": each, "empty": host()}, ["lost"]) for each in ROTATION]
    assert [phase for phase, problem in enumerate(found) if not problem] == accepted


def test_consent_applies_to_one_ca(tmp_path):
    code = re.search(r"pki_replace_ca=([\w-]+)", problems(tmp_path, {"a": host("old")}))[1]
    assert not problems(tmp_path, {"a": host("old")}, ["lost"], code)
    assert problems(tmp_path, {"a": host("new")}, consent=code)
    assert problems(tmp_path, {"a": host("old")}, consent="new-platform")


def test_a_swarm_node_that_is_down_stops_a_new_signing_key_until_the_operator_consents():
    check, changes = Comparison({}, {"a": "down", "b": "down"}).unread_agents, {("old", "new")}
    assert not check(set(), ["a"], "")
    assert not check(changes, ["c"], "")
    code = re.search(r"pki_replace_keys=([\w-]+)", check(changes, ["a"], ""))[1]
    assert not check(changes, ["a"], code)
    assert check(changes, ["a", "b"], code)
    assert check({("new", "newer")}, ["a"], code)


def test_a_platform_is_new_only_if_every_host_is_known_to_be_empty(tmp_path):
    assert not problems(tmp_path, {"a": host()})
    assert "b (down)" in problems(tmp_path, {"a": host()}, ["b"])
    assert not problems(tmp_path, {"a": host()}, ["b"], "new-platform")


def test_an_operators_own_certificates_stop_only_the_role_pki(tmp_path):
    hosts = {"a": host("other", managed=False)}
    assert not problems(tmp_path, hosts, ["b"])
    assert problems(tmp_path, hosts, installing=True)


@pytest.mark.parametrize(
    ("role", "template", "marker", "path"),
    [
        ("haproxy", "haproxy.cfg", "key_fingerprint", "haproxy/haproxy.cfg"),
        ("application_redis", "users.acl", "user application", "application-redis/my-shop/users.acl"),
        ("application_proxy", "stores.cfg", "amqp_login", "sutazai/guard/applications.cfg"),
        ("application_postgresql", "pgbouncer.ini", "dbname=", "sutazai/application-postgresql/a/pgbouncer.ini"),
    ],
)
def test_a_key_file_is_compared_with_what_the_roles_deploy(tmp_path, role, template, marker, path):
    store = dict.fromkeys(
        ("client_user", "client_password", "client_vhost", "vhost", "client_database", "database"), "x"
    )
    users = {"redis": "", "rabbitmq": names.prefixed("my-shop"), "postgresql": names.database_name("my-shop")}
    plan = {"name": "my-shop", "stores": {kind: {**store, "user": user} for kind, user in users.items()}}
    stores = with_passwords(plan, KEY)["stores"]
    lines = (ROLES / role / f"templates/{template}.j2").read_text().splitlines()
    line = re.sub(
        r"\{\{ (application_|rights|client_name|real_name).*?\}\}", "1", next(each for each in lines if marker in each)
    )
    given = {
        "stores": stores,
        "store": stores["postgresql"],
        "instance": stores["redis"],
        "__haproxy_identity_key": KEY,
    }
    (tmp_path / path).parent.mkdir(parents=True)
    (tmp_path / path).write_text(Templar(DataLoader(), given).template(trust_as_template(line)))
    found, file = deployed(tmp_path, tmp_path), IDENTITY if role == "haproxy" else APPLICATIONS
    assert not any(each["password"] in str(found) for each in stores.values())

    comparison = Comparison({"a": found}, {})
    for key in (None, "w" * 32, KEY):
        if key:
            (tmp_path / file.name).write_text(key)
        assert not comparison.is_unused(tmp_path, file, ["a"], needed=False)
    missing, different = comparison.problems
    assert "is missing" in missing and "differs" in different and file.variable in missing


def test_a_key_that_the_last_release_has_deployed_is_remembered_at_its_revocation(tmp_path):
    def keys(*listed):
        return revoked_keys.of_inventory([{"name": "first", "keys": listed}], [])

    line = next(each for each in (ROLES / "haproxy/templates/haproxy.cfg.j2").open() if "acl by-" in each)
    given = {"caller": {"name": "first"}, "key": KEY}
    (tmp_path / "haproxy").mkdir()
    (tmp_path / "haproxy/haproxy.cfg").write_text(Templar(DataLoader(), given).template(trust_as_template(line)))
    served = deployed(tmp_path, tmp_path)["served"]
    counters = revoked_keys.updated({}, keys("new"), [served])
    assert revoked_keys.refusal(counters, keys("new", KEY), [served, []], "")
    assert not revoked_keys.refusal(counters, keys(KEY), [served, served], "")  # the run failed before the edge


def test_a_host_of_the_last_release_shows_its_platform_in_the_settings_of_prometheus(tmp_path):
    role = Role("prometheus", {"platform_name": "prod", "inventory_hostname_short": "a"})
    path = tmp_path / role.expression("{{ __prometheus_settings_file }}").removeprefix("/etc/")
    path.parent.mkdir()
    path.write_text(role.expression("{{ {'global': __prometheus_settings.global} | to_nice_yaml(sort_keys=false) }}"))
    assert "the platform prod: a" in Comparison({"a": deployed(tmp_path, tmp_path)}, {}).other_platform("staging", "")


def test_the_first_application_gets_a_key_unless_a_host_that_may_use_one_is_down(tmp_path):
    comparison = Comparison({"a": deployed(tmp_path, tmp_path)}, {"b": "down"})
    assert comparison.is_unused(tmp_path, APPLICATIONS, ["a"], needed=True)
    assert not comparison.is_unused(tmp_path, APPLICATIONS, ["a", "b"], needed=False)
    assert not comparison.problems
    assert not comparison.is_unused(tmp_path, APPLICATIONS, ["a", "b"], needed=True)
    assert "b (down)" in comparison.problems[0]
