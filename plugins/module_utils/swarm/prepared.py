# Apache License 2.0 (see LICENSE)
"""The label of the nodes that have an application's networks, files and proxies. It exists until the application is removed."""

from __future__ import annotations

from collections.abc import Collection, Iterable

PREFIX = "prepared.sutazai."


def label(application: str) -> str:
    return f"{PREFIX}{application}"


def not_listed(deployed: Iterable[str], listed: Iterable[str]) -> list[str]:
    """One message for each deployed application that the inventory does not list."""
    return [
        f"The application {name} is deployed, but `applications` does not list it. "
        "List it again, with `state: absent` to remove it."
        for name in sorted(set(deployed) - set(listed))
    ]


def unlisted(node_labels: Iterable[Iterable[str]], listed: Collection[str]) -> list[str]:
    """`not_listed` for the applications that the nodes' labels name."""
    deployed = {key.removeprefix(PREFIX) for labels in node_labels for key in labels if key.startswith(PREFIX)}
    return not_listed(deployed, listed)
