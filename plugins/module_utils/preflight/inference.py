"""The models that workers request must be among those that the groups ollama and llama_server serve."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from functools import cache, partial
from urllib.parse import urlsplit

from ..common.problems import Problem, name_list
from ..workers.model_catalog import GROUPS, Model, catalog
from .model import Host, Inventory

LLAMA_SERVER = "llama-server.service.consul"


def _tagged(name: str) -> str:
    """A model's name as Ollama compares it."""
    return (name if ":" in name else f"{name}:latest").lower()


def _server(worker: Host) -> str:
    try:
        return urlsplit(str(worker.get("celery_inference_url") or "")).hostname or ""
    except ValueError:
        return ""


def _served(inventory: Inventory, server: str) -> list[str]:
    """Returns the models of the Ollama hosts behind `server`, or none if they aren't known."""
    names = []
    for host in inventory.members("ollama"):
        if not server or server not in (f"{host.get('ollama_service')}.service.consul", host.address):
            continue
        models = host.get("ollama_models")
        if not isinstance(models, list):
            return []
        names += [str(model["name"]) for model in models if isinstance(model, Mapping) and model.get("name")]
    return list(dict.fromkeys(names))


def models_of(inventory: Inventory, worker: Host) -> list[Model]:
    """Returns the worker's models, or none if a setting has the wrong type, which another rule reports."""
    own = {name: value for name, value in worker.values.items() if name.startswith(("celery_", "agent_"))}
    if (key := (id(worker.defaults), repr(own))) not in inventory.catalogs:
        inventory.catalogs[key] = []
        with suppress(ValueError, TypeError, AttributeError):
            inventory.catalogs[key] = catalog(worker, {group: inventory.members(group) for group in GROUPS})
    return inventory.catalogs[key]


def unknown_models(inventory: Inventory) -> list[Problem]:
    problems, served_by = [], cache(partial(_served, inventory))
    for host in inventory.hosts.values():
        if "celery" not in host.roles or host.get("celery_inference_backend") != "http":
            continue
        served = served_by(_server(host))
        if served:
            served = list(dict.fromkeys([*served, *(model["name"] for model in models_of(inventory, host))]))
        for variable in ("celery_inference_model", "celery_embedding_model"):
            model = str(host.get(variable) or "")
            if model and served and _tagged(model) not in map(_tagged, served):
                problems.append(
                    Problem(
                        f"{variable} is '{model}', but ollama_models has only {name_list(served)}.",
                        host.where(variable),
                        "Use one of these names, or add the model to ollama_models. A name without a tag means :latest.",
                        (host.name,),
                    )
                )
    return problems


def _llama_server_mismatch(worker: Host, servers: list[Host]) -> tuple[str, str, str] | None:
    """The variable, the problem and the remedy."""
    backend, model = worker.get("celery_inference_backend"), worker.get("celery_inference_model")
    served = sorted({str(name) for host in servers if (name := host.get("llama_server_model"))})
    if not servers:
        what = f"celery_inference_url names {LLAMA_SERVER}, but the group llama_server has no hosts."
        return (
            "celery_inference_url",
            what,
            "Add hosts to the group llama_server (docs/run/models.md#use-llama-server).",
        )
    if backend == "http":
        what = "celery_inference_backend is http, which is Ollama's API, but celery_inference_url names llama-server."
        return "celery_inference_backend", what, "Set celery_inference_backend to openai."
    if backend == "openai" and model and served and served != [model]:
        what = f"celery_inference_model is '{model}', but the group llama_server serves {name_list(served)}."
        return "celery_inference_model", what, "Set llama_server_model to the same name on all hosts of the group."
    return None


def llama_server_workers(inventory: Inventory) -> list[Problem]:
    """llama-server ignores the model name in a request, so a wrong name would go unnoticed."""
    problems = []
    for host in inventory.hosts.values():
        if "celery" not in host.roles or _server(host) != LLAMA_SERVER:
            continue
        if mismatch := _llama_server_mismatch(host, list(inventory.members("llama_server"))):
            variable, what, remedy = mismatch
            problems.append(Problem(what, host.where(variable), remedy, (host.name,)))
    return problems


RULES = (unknown_models, llama_server_workers)
