"""The unit, the health check and the queues of the role ollama."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors

MODELS = [{"name": name, "file": f"{name}.gguf", "sha256": "1" * 64} for name in ("minilm", "assistant")]


def role(
    generating: tuple[str, ...] = ("assistant",),
    nvidia: bool = False,
    **variables: object,
) -> Role:
    host = {
        "group_names": ["ollama"],
        "ollama_models": MODELS,
        "__ollama_devices": {"results": []},
        "__ollama_host_files": {"found_paths": ["/usr/bin/nvidia-modprobe"] if nvidia else []},
        "__ollama_sizing": {"parallel": 7, "generating_models": list(generating), "loaded_models": []},
    }
    return Role("ollama", host, **variables)


def unit(made: Role) -> str:
    return made.expression("{{ lookup('sutazai.platform.template', 'ollama.service.j2') }}")


def test_the_computed_number_applies_unless_the_inventory_sets_one():
    assert "EnvironmentFile=" in unit(role())
    explicit = role(ollama_parallel=3)
    assert "OLLAMA_NUM_PARALLEL=3 " in unit(explicit) and "EnvironmentFile=" not in unit(explicit)


def test_a_second_chat_model_has_its_own_slots_in_the_proxy():
    rules = role(generating=("assistant", "Org/Coder:7b")).value("__ollama_rules")
    host = {"platform_address": "127.0.0.1", "inventory_hostname": "model-1", "groups": {}}
    guard = Role("guard", host, guard_name="ollama", guard_port=11435, guard_rules=rules)
    text = guard.expression("{{ lookup('sutazai.platform.template', 'guard.cfg.j2') }}")
    assert "int(2) if { path_beg /api/chat } { req.hdr(x-sutazai-model) -m str org%2Fcoder%3A7b } " in text
    assert "127.0.0.1:11434 maxconn 2\n" in text.partition("backend queue-11434-embed\n")[2].partition("backend")[0]
    assert "use_backend queue-11434-Org_Coder:7b if { var(txn.rule) -m int 2 }" in text


def test_all_of_many_models_can_stay_loaded():
    assert "OLLAMA_MAX_LOADED_MODELS=4\n" in unit(role(ollama_models=MODELS * 2))


def test_environment_variables_are_quoted_for_systemd():
    assert 'Environment="NOTE=50%% \\"a\\"\\nb"\n' in unit(role(ollama_environment={"NOTE": '50% "a"\nb'}))


def test_nvidia_uvm_is_loaded_only_where_the_driver_is_installed():
    assert "ExecStartPre=-+/usr/bin/nvidia-modprobe" in unit(role(nvidia=True))
    assert "ExecStartPre" not in unit(role())


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("ollama_parallel", -1),
        ("ollama_parallel_maximum", -1),
        ("ollama_memory_percent", 101),
        ("ollama_environment", {"OLLAMA_HOST": "0.0.0.0:11434"}),
        ("ollama_environment", {"A B": "1"}),
    ],
)
def test_invalid_settings_are_rejected(name, value):
    (message,) = errors(role(**{name: value}))
    assert message.startswith(name)


@pytest.mark.parametrize(
    ("response", "passes"),
    [
        ({"_debug_info": {"rendered_template": "<|im_start|>system\nRespond in French.<|im_end|>"}}, True),
        ({"_debug_info": {"rendered_template": "Hello"}}, False),
        ({"error": '"minilm" does not support chat'}, True),
        ({"error": "template: unexpected EOF"}, False),
    ],
)
def test_a_chat_model_must_render_the_system_message(response: dict[str, object], passes: bool) -> None:
    made = role(item={"json": response})
    tasks = made.loader.load_from_file(str(made.directory / "tasks/verify.yml"), trusted_as_template=True)
    (block,) = (task["block"] for task in tasks if task["name"] == "Verify the chat templates")
    assert made.templar.evaluate_conditional(block[-1]["ansible.builtin.assert"]["that"]) == passes
