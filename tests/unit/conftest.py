"""Compiles each template once for all unit tests, as a playbook run does. Compiling takes longer than rendering."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from ansible_collections.sutazai.platform.plugins.plugin_utils.compiled_templates import compile_once
from jinja2 import Environment


@pytest.fixture(scope="session", autouse=True)
def compiled_templates(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Environment, "compile", Environment.compile)  # restored at the end
        compile_once(str(tmp_path_factory.mktemp("templates")))
        yield
