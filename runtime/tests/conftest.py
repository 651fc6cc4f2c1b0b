"""The fixtures of servers_here.py, whose functions tests import by that name: autoscaler/ has a conftest of its own."""

from collector import collector
from hypothesis import settings
from memory_database import empty_memory, memory_server
from scripted_models import scripted
from servers_here import broker, broker_settings, model_server, redis_settings, tls_broker_settings, topology

from tests.tools.selection import pytest_configure, pytest_itemcollected

__all__ = [
    "broker",
    "broker_settings",
    "collector",
    "empty_memory",
    "memory_server",
    "model_server",
    "pytest_configure",
    "pytest_itemcollected",
    "redis_settings",
    "scripted",
    "tls_broker_settings",
    "topology",
]

# How long one example takes says more about the machine than about the code.
settings.register_profile("platform", deadline=None)
settings.load_profile("platform")
