"""Lists the platform's models with their servers and queues, from the inventory variables. Pure functions."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Protocol
from urllib.parse import urlsplit

from ansible.module_utils.parsing.convert_bool import boolean

QUEUE_PREFIX = "model."
# With its prefix and a hash, the name of a pool has at most 40 characters.
SLUG_CHARACTERS = 27
#: Each group's backend, default Consul service, default port and path.
GROUPS = {"ollama": ("http", "ollama", 11435, ""), "llama_server": ("openai", "llama-server", 11437, "/v1")}
Model = dict[str, Any]


class Variables(Protocol):
    def get(self, name: str, /) -> Any: ...


def untagged(name: Any) -> str:
    """A model's name as Ollama compares it."""
    return str(name or "").lower().removesuffix(":latest")


def slug(name: str) -> str:
    plain = re.sub("[^a-z0-9]+", "-", name.lower())[:SLUG_CHARACTERS].strip("-")
    return name if plain == name else f"{plain}-{hashlib.sha256(name.encode()).hexdigest()[:6]}".lstrip("-")


def _named(entries: Any) -> list[Mapping[str, Any]]:
    """Preflight reports other entries."""
    listed = entries if isinstance(entries, Sequence) else ()
    return [entry for entry in listed if isinstance(entry, Mapping) and entry.get("name")]


def _entries(group: str, host: Variables) -> Iterator[Model]:
    default_context = host.get(f"{group}_context_length") or 4096
    if group == "llama_server" and host.get("llama_server_model"):
        yield {"name": host.get("llama_server_model"), "context_length": default_context}
    for entry in _named(host.get("ollama_models")) if group == "ollama" else ():
        yield {**entry, "context_length": (entry.get("parameters") or {}).get("num_ctx", default_context)}


def _is_default_server(worker: Variables, group: str, hosts: Sequence[Variables]) -> bool:
    backend, service, _port, _path = GROUPS[group]
    url = worker.get("celery_inference_url")
    if worker.get("celery_inference_backend") != backend or not url:
        return worker.get("celery_inference_backend") == backend and group == "ollama"
    return urlsplit(str(url)).hostname == f"{hosts[0].get(f'{group}_service') or service}.service.consul"


def _of_group(worker: Variables, group: str, hosts: Sequence[Variables]) -> Iterator[Model]:
    backend, service, default_port, path = GROUPS[group]
    port = hosts[0].get(f"{group}_port") or default_port
    url = f"https://{hosts[0].get(f'{group}_service') or service}.service.consul:{port}{path}"
    server = None if _is_default_server(worker, group, hosts) else {"backend": backend, "url": url}
    # The default server keeps its models, also if a group has one of the same name.
    taken = [worker.get("celery_inference_model"), *(entry["name"] for entry in _named(worker.get("agent_models")))]
    if ".service.consul" not in str(worker.get("celery_inference_url")):
        taken.append(worker.get("celery_embedding_model"))  # another server's vectors would not match the stored ones
    found: dict[str, Model] = {}
    for host in hosts:
        for entry in _entries(group, host):
            model = found.setdefault(untagged(entry["name"]), {**entry, "group": group, "server": server, "at": []})
            model["at"].append(str(host.get(f"{group}_address") or host.get("platform_address")))
    for name, model in found.items():
        if not (server and name in map(untagged, taken)):
            addresses = [f"[{each}]" if ":" in each else each for each in model["at"]]
            slot_urls = [f"https://{address}:{port}/guard/slots" for address in addresses]
            yield {**model, "slot_urls": slot_urls, "addresses": model["at"] if len(model["at"]) < len(hosts) else []}


def _external(worker: Variables) -> Iterator[Model]:
    for entry in _named(worker.get("celery_models")):
        server = {"backend": entry.get("backend") or "openai", "url": entry.get("url")}
        server |= {key: entry[key] for key in ("api_key", "ca_file") if entry.get(key)}
        yield {**entry, "server": server if entry.get("url") else None}


def catalog(worker: Variables, groups: Mapping[str, Sequence[Variables]], has_broker: bool = True) -> list[Model]:
    """`worker` has the variables of a host in the group agents. The lookup sutazai.platform.models documents the result."""
    if worker.get("celery_inference_backend") not in ("http", "openai"):
        return []
    given = list(_external(worker))
    given += [model for group in GROUPS if groups.get(group) for model in _of_group(worker, group, groups[group])]
    chat, embedding = (untagged(worker.get(f"celery_{kind}_model")) for kind in ("inference", "embedding"))
    models: dict[str, Model] = {}
    for each in given:
        name, aliases = str(each["name"]), each.get("aliases") or []
        kind = each.get("kind") or ("embedding" if untagged(name) == embedding != chat else "chat")
        is_default = untagged(name) == (chat if kind == "chat" else embedding)
        model = {
            "name": name,
            "kind": kind,
            "images": boolean(each.get("images") or False, strict=False),
            "aliases": [*map(str, [aliases] if isinstance(aliases, str) else aliases), *(["default"] * is_default)],
            "context_length": int(each.get("context_length") or 0) if kind == "chat" else 0,
            "group": each.get("group", ""),
            "server": each["server"],
            "addresses": each.get("addresses", []),
            "slot_urls": each.get("slot_urls", []),
            "slots": int(each.get("slots") or 0),
            "fallback": str(each.get("fallback") or ""),
            "slug": slug(name),
            "queue": QUEUE_PREFIX + slug(name) if has_broker else "",
            "has_pool": has_broker and untagged(name) != chat,
            "embeds_by_default": untagged(name) == embedding,
        }
        models.setdefault(untagged(name), model)
    # While the default model changes, old agents still publish to its queue. That needs a second chat model.
    if chat in models and sum(model["kind"] == "chat" for model in models.values()) < 2:
        models[chat]["queue"] = ""
    return list(models.values())
