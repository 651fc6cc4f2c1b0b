"""Sends the first content of a replicated folder from the controller, only if the folder does not exist yet."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.application_content import trees
from ansible_collections.sutazai.platform.plugins.plugin_utils.transfer_action import TransferAction


class ActionModule(TransferAction):
    module = "sutazai.platform.application_directories"

    def apply(self, given: Mapping[str, Any]) -> dict[str, Any]:
        if "applications" not in given:
            return self.call()
        volumes = [{**each, "application": one["name"]} for one in given["applications"] for each in one["volumes"]]
        if given["step"] != "create":
            return self.call(volumes=volumes)
        missing = self.call(volumes=volumes, step="inspect")["missing"]
        for volume in () if self._task.check_mode else volumes:
            new = {
                str(number): each["seed"]
                for number, each in enumerate(volume["directories"])
                if f"{volume['path']}/{each['path']}" in missing
            }
            if seeds := {
                key: trees.scan(seed, given.get("protected_directory", "")) for key, seed in new.items() if seed
            }:
                self.call(volumes=[volume], transfer=self.send_trees(seeds))
        if missing:
            self.call(volumes=volumes)
        return {"changed": bool(missing), "diff": {"before": "", "after": "".join(f"{path}\n" for path in missing)}}
