import os

import pytest
from ansible_collections.sutazai.platform.plugins.plugin_utils.compiled_templates import compile_once
from jinja2 import Environment

#: Read during collection, before conftest.py installs its cache.
UNCACHED = Environment.compile


def compiled(source, **settings):
    return Environment(autoescape=False, **settings).from_string(source)  # noqa: S701 as Ansible's own


@pytest.fixture
def parsed(tmp_path, monkeypatch):
    """What was parsed, from now on, by any environment."""
    sources = []
    parse = Environment._parse
    monkeypatch.setattr(Environment, "compile", UNCACHED)
    monkeypatch.setattr(
        Environment, "_parse", lambda self, source, *more: sources.append(source) or parse(self, source, *more)
    )
    compile_once(str(tmp_path))
    return sources


def test_what_one_process_compiled_the_next_finds(parsed):
    child = os.fork()
    if not child:
        compiled("{{ a + 1 }}")
        os._exit(0)
    assert os.waitpid(child, 0)[1] == 0
    assert compiled("{{ a + 1 }}").render(a=1) == "2"
    assert parsed == []


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, "2<% 3 %>"),
        ({"variable_start_string": "<%", "variable_end_string": "%>"}, "{{ 2 }}3"),
        ({"trim_blocks": True}, "2<% 3 %>"),
    ],
)
def test_other_settings_compile_anew(parsed, settings, expected):
    source = "{{ 2 }}<% 3 %>"
    compiled(source, lstrip_blocks=True)
    assert compiled(source, **settings).render() == expected
    assert parsed == [source, source]


def test_several_playbooks_in_a_run_change_it_once(parsed, tmp_path):
    changed = Environment.compile
    compile_once(str(tmp_path))
    assert Environment.compile is changed


def test_a_backslash_is_compiled_each_time(parsed):
    for _ in range(2):
        assert compiled(r"{{ 'a\nb' }}").render() == "a\nb"
    assert len(parsed) == 2


def test_a_full_disk_is_no_error(parsed, tmp_path, monkeypatch):
    def full(self, bucket):
        raise OSError("No space left on device")

    monkeypatch.setattr("jinja2.FileSystemBytecodeCache.dump_bytecode", full)
    assert compiled("{{ 2 }}").render() == "2"
