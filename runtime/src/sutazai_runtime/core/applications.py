"""The label and the names that the collection gives to the services of an application."""

from __future__ import annotations

APPLICATION_LABEL = "sutazai.application"


def consul_prefix(application: str) -> str:
    return f"app-{application}-"
