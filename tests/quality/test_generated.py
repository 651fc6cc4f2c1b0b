"""What is generated is what its source says."""

from __future__ import annotations

import re
import shutil
import subprocess
import tarfile

import pytest

from tests.quality.project import CHECKOUT, load_yaml, text_of, tracked
from tests.tools import docs


def test_reference_pages_are_up_to_date():
    assert docs.stale() == [], "run `make docs`"


@pytest.mark.slow
def test_the_changelog_is_up_to_date(tmp_path):
    shutil.copytree(CHECKOUT / "changelogs", tmp_path / "changelogs")
    shutil.copy(CHECKOUT / "galaxy.yml", tmp_path)
    subprocess.run(["antsibull-changelog", "generate"], cwd=tmp_path, check=True)
    generated = (tmp_path / "CHANGELOG.md").read_text(encoding="utf-8")
    assert text_of("CHANGELOG.md") == generated, "run `antsibull-changelog generate`"
    assert list(CHECKOUT.glob("changelogs/fragments/*")) == [], "put the entries into changelogs/changelog.yaml"


def test_collections_are_named_once_and_alike():
    """galaxy.yml's dependencies and requirements.yml are for different readers and must agree."""
    galaxy = load_yaml(CHECKOUT / "galaxy.yml")["dependencies"]
    listed = {entry["name"]: entry["version"] for entry in load_yaml(CHECKOUT / "requirements.yml")["collections"]}
    assert listed == galaxy


def test_the_dependencies_are_the_collections_that_are_used():
    galaxy = set(load_yaml(CHECKOUT / "galaxy.yml")["dependencies"]) | {"ansible.builtin"}
    used = set()
    for name in tracked():
        if name.endswith(".yml") and name.startswith(("roles/", "playbooks/", "examples/inventory/")):
            text = text_of(name)
            used |= set(
                re.findall(r"\b((?:(?:ansible|community|grafana)\.[a-z]+|prometheus\.prometheus))\.[a-z_]+\b", text)
            )
    used -= {"ansible.cfg"}
    assert used == galaxy


@pytest.mark.slow
def test_the_built_collection_holds_nothing_that_git_ignores(tmp_path):
    """`ansible-galaxy collection build` packs the working tree: secrets of a lab must not go with it."""
    command = ["ansible-galaxy", "collection", "build", "--output-path", str(tmp_path)]
    result = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
    with tarfile.open(next(tmp_path.glob("*.tar.gz"))) as archive:
        names = {member.name for member in archive if not member.isdir()}
    assert sorted(names - set(tracked()) - {"MANIFEST.json", "FILES.json"}) == []
