"""Serves the Compose key `models` with the platform's Ollama instead of Docker Model Runner."""

from __future__ import annotations

from .report import Service, setting
from .stores import PORTS

HOST = "model-runner.docker.internal"
ENDPOINT = f"http://{HOST}:{PORTS['ollama']}/v1/"


def environment(service: Service) -> dict[str, str]:
    """The variables that Compose sets for each model of a service."""
    result = {}
    for name, given in service.get("models", {}).items():
        declared = service.project.get("models", {}).get(name) or {}
        if not (chosen := service.settings.get("models", {}).get(name)):
            service.problem(
                "models",
                f"The platform does not download the model {declared.get('model', name)}.",
                f"Name an entry of ollama_models that replaces it: {setting(models={name: '...'})}.",
            )
            continue
        if declared.get("context_size") or declared.get("runtime_flags"):
            service.warn(f"uses the model {chosen} with the platform's settings, not context_size or runtime_flags.")
        prefix, variables = name.upper().replace("-", "_"), given or {}
        result[variables.get("endpoint_var") or f"{prefix}_URL"] = ENDPOINT
        result[variables.get("model_var") or f"{prefix}_MODEL"] = chosen
    return result
