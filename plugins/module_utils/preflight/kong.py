"""Checks that Kong's default package fits the gateway hosts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..common.problems import Problem
from .model import Host


def uses_default_package(host: Host) -> bool:
    """A package on a mirror or in a directory needs no URL, so its file name also counts as the operator's choice."""
    return "kong" in host.roles and not {"kong_package_url", "kong_package_file"} & {*host.raw, *host.values}


def package(name: str, plan: Mapping[str, Any], state: Mapping[str, Any]) -> list[Problem]:
    release, architecture = state["release"]["release"], state.get("architecture", "x86_64")
    if not plan.get("kong_default_package") or (release, architecture) == ("12", "x86_64"):
        return []
    return [
        Problem(
            f"{name} runs Debian {release} on {architecture}, for which Kong publishes no open-source package.",
            f"host {name}; variable kong_package_url",
            "Use Debian 12 on x86_64 for the gateways, set kong_package_url and kong_package_sha256 to your own "
            "package, or set gateway_engine: envoy_gateway.",
        )
    ]
