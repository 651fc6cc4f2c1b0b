"""The command line, the download and the checks of the role llama_server."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors

REQUIRED = {
    "llama_server_artifact_sha256": "a" * 64,
    "llama_server_model": "small",
    "llama_server_model_artifact_url": "https://models.example.com/small.gguf?download=true",
    "llama_server_model_artifact_sha256": "b" * 64,
}


def role(**variables: object) -> Role:
    return Role("llama_server", {"ansible_facts": {"architecture": "x86_64"}, **REQUIRED}, **variables)


def command(**variables: object) -> str:
    unit = role(__llama_server_devices={"results": []}, **variables).expression(
        "{{ lookup('sutazai.platform.template', 'llama-server.service.j2') }}"
    )
    return next(line for line in str(unit).splitlines() if line.startswith("ExecStart="))


def test_each_slot_gets_the_whole_context_length() -> None:
    assert '"--parallel" "3" "--ctx-size" "6144"' in command(llama_server_slots=3, llama_server_context_length=2048)


def test_extra_arguments_are_quoted_for_systemd() -> None:
    assert command(llama_server_extra_arguments=['{"a": "5% $x"}']).endswith(r' "{\"a\": \"5%% $$x\"}"')


@pytest.mark.parametrize(("machine", "name"), [("x86_64", "x64"), ("aarch64", "arm64")])
def test_the_default_is_the_release_archive(machine: str, name: str) -> None:
    url = role(ansible_facts={"architecture": machine}).value("llama_server_artifact_url")
    assert url == f"https://github.com/ggml-org/llama.cpp/releases/download/b9222/llama-b9222-bin-ubuntu-{name}.tar.gz"


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        ("llama_server_artifact_sha256", ""),
        ("llama_server_model_artifact_sha256", "abc"),
        ("llama_server_model_artifact_file", ""),
        ("llama_server_model", "a,b"),
        ("llama_server_slots", 0),
        ("llama_server_context_length", 100),
    ],
)
def test_an_invalid_setting_is_named(variable: str, value: object) -> None:
    assert [message.split()[0] for message in errors(role(**{variable: value}))] == [variable]
