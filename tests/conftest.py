"""Makes `ansible_collections.sutazai.platform` importable, as ansible-core itself does it."""

from __future__ import annotations

import ctypes
import gc
import os
import sys
import urllib.request
from pathlib import Path

# What preflight says of files that Ansible passes over. The checkout's own settings have Ansible refuse them.
os.environ.setdefault("ANSIBLE_DUPLICATE_YAML_DICT_KEY", "warn")
os.environ.setdefault("ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED", "false")
# Else OpenSSL reads all public authorities for each connection. In the system's directory it still finds the one that it needs.
os.environ["SSL_CERT_FILE"] = os.devnull

import pytest
from ansible.utils.collection_loader import AnsibleCollectionConfig
from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionFinder
from hypothesis import settings

from tests.tools.selection import pytest_configure, pytest_itemcollected

__all__ = ["pytest_configure", "pytest_itemcollected"]

CHECKOUT = Path(__file__).resolve().parent.parent

if AnsibleCollectionConfig.collection_finder is None:
    _AnsibleCollectionFinder(paths=[str(CHECKOUT / ".ansible" / "collections")])._install()

if not hasattr(os, "memfd_create") and sys.platform == "linux":  # conda-forge's Python lacks it; the hosts' has it
    os.memfd_create = lambda name, flags=1: ctypes.CDLL(None).memfd_create(os.fsencode(name), flags)  # MFD_CLOEXEC

gc.set_threshold(50_000)  # as the callback warm_workers does

# How long one example takes says more about the machine than about the code.
settings.register_profile("platform", deadline=None)
settings.register_profile("few", deadline=None, max_examples=5)
settings.load_profile(os.environ.get("HYPOTHESIS_PROFILE", "platform"))


@pytest.fixture(autouse=True)
def default_url_opener():
    """Ansible's open_url installs its opener, with that call's proxy and TLS settings, for every later urlopen of the process."""
    yield
    urllib.request.install_opener(None)
