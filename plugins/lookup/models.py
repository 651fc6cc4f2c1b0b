"""The platform's models with their servers and queues."""

from __future__ import annotations

DOCUMENTATION = r"""
name: models
short_description: List the models that the workers can call
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Returns the entries of C(celery_models), and the models of the groups C(ollama) and C(llama_server). The first model with a name counts.
  - Reads only inventory variables, so that the roles C(rabbitmq), C(celery), C(agent) and C(application_proxy) get the same list.
"""

EXAMPLES = r"""
- name: Show the models' names
  ansible.builtin.debug:
    msg: "{{ query('sutazai.platform.models') | map(attribute='name') }}"
"""

RETURN = r"""
_raw:
  description:
    - One dictionary for each model, with the keys of C(agent_models), and C(fallback) and C(slots).
    - C(group) is empty for an entry of C(celery_models). C(server) is null for the server in C(celery_inference_url), and can contain an API key.
    - C(addresses) lists the model's hosts, unless all hosts of its group have the model. C(slot_urls) return the hosts' numbers of slots.
    - C(queue) is the model's RabbitMQ queue or empty, and C(slug) is the name for files and units. Without C(has_pool), requests use the queue C(inference).
    - C(embeds_by_default) is true for C(celery_embedding_model).
  type: list
  elements: dict
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.sutazai.platform.plugins.module_utils.workers.model_catalog import GROUPS, catalog


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[dict[str, Any]]:
        groups, hostvars = (variables or {}).get("groups", {}), (variables or {}).get("hostvars", {})

        def members(group: str) -> list[Any]:
            return [hostvars[name] for name in groups.get(group, []) if name in hostvars]

        if not groups.get("agents") or groups["agents"][0] not in hostvars:
            return []
        return catalog(
            hostvars[groups["agents"][0]], {group: members(group) for group in GROUPS}, bool(groups.get("rabbitmq"))
        )
