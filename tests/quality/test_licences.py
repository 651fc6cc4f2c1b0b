"""docs/lookup/glossary.md says under which licence each thing is that the platform installs."""

from __future__ import annotations

import re

from ansible_collections.sutazai.platform.plugins.module_utils.common import components

from tests.quality.project import CHECKOUT, load_yaml

PAGE = (CHECKOUT / "docs/lookup/glossary.md").read_text(encoding="utf-8")
ROWS = [line.split("|")[1:4] for line in PAGE.splitlines() if line.startswith("| ")][1:]


def test_every_component_has_a_licence():
    assert {role for row in ROWS for role in re.findall(r"`(\w+)`", row[1])} == set(components.table().roles())
    assert all(licence.strip() for _, _, licence in ROWS)


def test_what_the_lab_has_besides_is_there():
    artifacts = load_yaml(CHECKOUT / "lab/artifacts/artifacts.yml")
    assert [artifact["name"] for artifact in artifacts if artifact["name"] not in PAGE.lower()] == []
