from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.packages import release_upgrade

BASE = "Inst base-files [12.4+deb12u11] (13.8+deb13u2 Debian:13.2/stable [amd64])\n"


@pytest.mark.parametrize(
    "text",
    [
        "deb http://deb.debian.org/debian {0} main\n\ndeb http://security.debian.org {0}-security main\r\n",
        "Types: deb\nSuites: {0} {0}-updates {0}-proposed-updates\nSigned-By: /usr/share/keyrings/bookworm-stable.gpg\n",
        "# deb cdrom:[Debian _bookworm_]/ bookworm main\ndeb http://mirror/bookworm {0} main",
    ],
)
def test_only_the_suites_change(text):
    assert release_upgrade.for_trixie(text.format("bookworm")) == text.format("trixie")


def test_both_versions_of_postgresql_and_its_extensions_are_installed():
    installed = ["postgresql-15", "postgresql-15-postgis-3", "postgresql-common", "postgresql-client-15"]
    assert release_upgrade.additions(installed, False) == [*installed[:2], "postgresql-17", "postgresql-17-postgis-3"]


def test_encrypted_disks_still_open_at_boot():
    assert (
        release_upgrade.additions([], True)
        == release_upgrade.additions(["cryptsetup"], False)
        == ["systemd-cryptsetup"]
    )


def test_the_key_server_is_removed_only_if_it_came_as_a_dependency():
    assert release_upgrade.removals(["gnupg", "gpg-wks-server"]) == ["gpg-wks-server-"]
    assert release_upgrade.removals(["gnupg"]) == []


def test_an_upgrade_that_stays_on_debian_12_or_removes_a_service_is_rejected():
    assert release_upgrade.problems(BASE + "Remv libssl3 [3.0.17]\n", ["patroni"]) == []
    (removal,) = release_upgrade.problems(BASE + "Remv patroni [3.0.2-1]\nRemv sudo [1.9]\n", ["patroni"])
    assert "would remove patroni, sudo" in removal
    (sources,) = release_upgrade.problems(BASE.replace("(13.8", "(12.5"), [])
    assert "offer no Debian 13" in sources
