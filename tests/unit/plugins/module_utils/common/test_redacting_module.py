"""Free-form arguments and digests stay out of the journal and the failure bundle."""

from __future__ import annotations

import hashlib

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import (
    RedactingModule,
    redacted_diff,
)
from ansible_collections.sutazai.platform.plugins.module_utils.common.redaction import Redactor

DIGEST = hashlib.sha256(b"a-long-api-key").hexdigest()


def test_the_journal_gets_no_arguments(monkeypatch):
    logged = []
    monkeypatch.setattr(AnsibleModule, "log", lambda _self, msg, log_args=None: logged.append((msg, log_args)))
    with patch_module_args({"content": "anything"}):
        AnsibleModule({"content": {}})
        assert "anything" in str(logged.pop())
        RedactingModule({"content": {}})
    assert logged == [("Invoked", None)]


@pytest.mark.parametrize(
    "setting",
    [
        '"splunk-token": "/hush",',
        '"api_keys": [\n  "hush",\n  "hush"\n],',
        "password: |\n  hush\n  hush",
        "basic_auth:\n  password: 'hush\n\n    hush'",
        "authorization:\n  credentials: hush",
        "tokens:\n- hush\n- hush",
        "- secret: hush\n  port: 81",
        "Environment=DB_PASSWORD=ab&hush;hush hush",
    ],
)
def test_a_secret_setting_of_any_form_is_not_in_a_diff(setting):
    after = redacted_diff({"before": "", "after": f"{setting}\nport: 80\n"})["after"]
    assert "hush" not in after
    assert after.count("port: 8") == 1 + setting.count("port: 8")


def test_a_digest_is_redacted_unless_it_is_a_checksum():
    for line in (f"acl user req.hdr(authorization),sha2(256),hex,lower -m str {DIGEST}", f"{DIGEST} billing;42"):
        assert DIGEST not in Redactor().text(line)
    assert DIGEST in Redactor().text(f"The checksum of consul.zip is {DIGEST}")
    assert Redactor().data({"sha256": DIGEST}) == {"sha256": DIGEST}


def test_haproxys_signing_key_and_digests_are_redacted_whatever_the_consumer_is_called():
    text = f"acl by-artifact-store var(txn.digest) -m str {DIGEST}\n%[var(txn.identity),hmac(sha256,c2lnbmluZw==),hex]"
    assert DIGEST not in Redactor().text(text)
    assert "c2lnbmluZw" not in Redactor().text(text)


def test_the_digest_of_a_known_secret_is_redacted_everywhere():
    assert DIGEST not in str(Redactor(["a-long-api-key"]).data({"sha256": DIGEST, "msg": f"checksum {DIGEST}"}))
