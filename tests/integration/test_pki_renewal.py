"""A host renews its certificate for as long as the CA lasts. OpenSSL creates the CA and verifies the results."""

from __future__ import annotations

import json
import subprocess
import time

import pytest
from ansible_collections.sutazai.platform.plugins.filter.certificate_series import certificate_series

from roles.pki.files.renew_certificate import renew

DAY = 86400
NEW = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256"


def openssl(arguments: str) -> str:
    return subprocess.check_output(["openssl", *arguments.split()], text=True)


@pytest.fixture
def host(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    openssl(f"{NEW} -subj /CN=ca -days 3650 -passout pass:secret -keyout ca.key -out ca.crt")
    openssl(
        f"{NEW} -subj /CN=host -days 365 -CA ca.crt -CAkey ca.key -passin pass:secret -noenc -keyout host.key "
        "-out host.crt -addext subjectAltName=DNS:shop.example.com -addext basicConstraints=CA:false"
    )
    series = certificate_series((tmp_path / "host.crt").read_text(), "ca.crt", "ca.key", "secret", 60)
    (tmp_path / "host.series").write_text(json.dumps(series))
    return tmp_path


def test_the_certificate_always_has_60_days_left(host):
    now, renewals = int(time.time()), 0
    verify = "verify -CAfile ca.crt -verify_hostname shop.example.com -attime"
    for moment in range(now, now + 3589 * DAY, DAY):
        (host / "old.crt").write_text((host / "host.crt").read_text())
        if renew(host, moment):
            renewals += 1
            openssl(f"{verify} {moment + 60 * DAY} old.crt")
            openssl(f"{verify} {moment - 3600} host.crt")
    openssl(f"{verify} {now + 3649 * DAY} host.crt")
    assert renewals == 12
    assert openssl("x509 -in host.crt -noout -pubkey") == openssl("pkey -in host.key -pubout")


def test_a_corrected_clock_restores_the_valid_certificate(host):
    assert renew(host, time.time() + 1000 * DAY) and renew(host, time.time() + DAY)
    assert "OK" in openssl("verify -CAfile ca.crt host.crt")


def test_another_certificate_is_never_replaced(host):
    (host / "host.crt").write_text("the operator's own")
    with pytest.raises(SystemExit, match=r"not in host\.series"):
        renew(host, time.time() + 1000 * DAY)
    assert (host / "host.crt").read_text() == "the operator's own"
