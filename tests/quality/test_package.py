"""What the collection says of itself to those who install it."""

from __future__ import annotations

from packaging.specifiers import SpecifierSet
from packaging.version import Version

from tests.quality.project import CHECKOUT, load_yaml
from tests.quality.released import VERSION


def test_every_newer_ansible_may_install_it():
    """Since 2.21 ansible-galaxy finds no collection that excludes its version."""
    wanted = SpecifierSet(load_yaml(CHECKOUT / "meta/runtime.yml")["requires_ansible"])
    versions = ("2.18.16", "2.19.0", "2.19.14", "2.20.10", "2.21.6", "2.22.0", "2.23.0", "3.0.0")
    assert [version for version in versions if version not in wanted] == ["2.18.16"]


def test_the_version_is_above_the_last_release():
    """ansible-galaxy installs nothing over a collection of the same version."""
    releases = load_yaml(CHECKOUT / "changelogs/changelog.yaml")["releases"]
    assert Version(load_yaml(CHECKOUT / "galaxy.yml")["version"]) == max(map(Version, releases)) > Version(VERSION)
