#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Compute how many parallel requests Ollama's models can serve on this host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: ollama_parallel_info
short_description: Compute how many parallel requests fit into Ollama's memory
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Reads the metadata of installed models, and returns the largest number of slots for which their weights and KV caches fit into memory.
  - The memory is that of the host's GPUs, or a percentage of the host's memory or cgroup limit. The module loads no model.
options:
  models:
    description: Names of the models.
    type: list
    elements: str
    required: true
  context_length:
    description: Context length of models that do not set C(num_ctx), in tokens.
    type: int
    required: true
  memory_percent:
    description: Percentage of the host's memory that the models can use.
    type: int
    required: true
  maximum:
    description: Upper limit of the result. V(0) means 16 on a host with a GPU, and 4 on other hosts.
    type: int
    default: 16
  allow_cpu:
    description: Whether the models may run on the CPU although the host has a GPU. If so, they must also fit into the host's memory.
    type: bool
    default: false
  url:
    description: URL of the local Ollama server.
    type: str
    default: http://127.0.0.1:11434
attributes:
  check_mode: {support: full, description: "Ignores models that are not installed yet, and a server that is not running yet."}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Compute the number of slots
  sutazai.platform.ollama_parallel_info:
    models: [assistant]
    context_length: 4096
    memory_percent: 80
  register: sizing
"""

RETURN = r"""
parallel:
  description: Value for C(OLLAMA_NUM_PARALLEL).
  returned: always
  type: int
reason:
  description: Explanation of the number.
  returned: always
  type: str
generating_models:
  description: Names of the models that generate text, in the order of O(models). The other models compute embeddings.
  returned: always
  type: list
  elements: str
loaded_models:
  description: Names of the models that are loaded, in the order of O(models).
  returned: always
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.host import memory_bytes
from ansible_collections.sutazai.platform.plugins.module_utils.ollama import api, gpus, sizing
from ansible_collections.sutazai.platform.plugins.module_utils.ollama.models import full_name


def installed(url: str, names: list[str], context_length: int) -> list[sizing.Model]:
    sizes = {model["name"]: model["size"] for model in api.read(f"{url}/api/tags").get("models") or []}
    models = []
    for name in names:
        if full_name(name) in sizes:
            shown = api.read(f"{url}/api/show", {"model": name})
            if sizing.lacks_arrays(shown):
                shown = api.read(f"{url}/api/show", {"model": name, "verbose": True})
            models.append(sizing.describe(name, shown, sizes[full_name(name)], context_length))
    return models


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "models": {"type": "list", "elements": "str", "required": True},
            "context_length": {"type": "int", "required": True},
            "memory_percent": {"type": "int", "required": True},
            "maximum": {"type": "int", "default": 16},
            "allow_cpu": {"type": "bool", "default": False},
            "url": {"type": "str", "default": "http://127.0.0.1:11434"},
        },
        supports_check_mode=True,
    )
    given = module.params
    models, running = [], set()
    try:
        models = installed(given["url"], given["models"], given["context_length"])
        running = {model["name"] for model in api.read(f"{given['url']}/api/ps").get("models") or []}
    except (OSError, ValueError) as error:
        if not module.check_mode:
            module.fail_json(msg=f"Ollama does not respond at {given['url']}: {error}. Check `journalctl -u ollama`.")
    missing = sorted(set(given["models"]) - {model.name for model in models})
    if missing and not module.check_mode:
        module.fail_json(msg=f"Ollama lacks the models {', '.join(missing)}. Run sutazai.platform.models.")
    vram = [gpu.vram_bytes for gpu in gpus.of_host(module)]
    memory = sizing.available_bytes(memory_bytes() * given["memory_percent"] // 100, vram, given["allow_cpu"])
    maximum = given["maximum"] or sizing.default_maximum(vram)
    parallel, reason = sizing.parallel(models, memory, maximum) if models else (1, "No model is installed.")
    generating = [model.name for model in models if model.generates]
    loaded = [model.name for model in models if full_name(model.name) in running]
    if warning := sizing.shortfall(models, memory):
        module.warn(warning)
    module.exit_json(
        changed=False, parallel=parallel, reason=reason, generating_models=generating, loaded_models=loaded
    )


if __name__ == "__main__":
    main()
