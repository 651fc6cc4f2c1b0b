"""Sends an image's archive to the registry host, if the archive is on the controller."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.sutazai.platform.plugins.plugin_utils.transfer_action import TransferAction


class ActionModule(TransferAction):
    module = "sutazai.platform.registry_image"

    def apply(self, given: Mapping[str, Any]) -> dict[str, Any]:
        return self.call() if boolean(given.get("remote_src", True)) else self.call(path=self.send(given["path"]))
