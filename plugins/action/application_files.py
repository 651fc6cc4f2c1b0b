"""Hashes the applications' files on the controller, and sends a host only what that host lacks."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.utils.display import Display
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import images
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.mounts import Versions
from ansible_collections.sutazai.platform.plugins.plugin_utils.transfer_action import TransferAction


class ActionModule(TransferAction):
    module = "sutazai.platform.application_files"

    def apply(self, given: Mapping[str, Any]) -> dict[str, Any]:
        versions = Versions(given["directory"], given.get("protected_directory") or "")
        mounts: dict[str, dict[str, list[dict[str, Any]]]] = {}
        archives: dict[str, list[str]] = {}
        stock = []
        for application in given["applications"]:
            name = application["name"]
            for warning in application["warnings"]:
                Display().warning(warning if warning.startswith(name) else f"{name}: {warning}")
            if application["state"] == "present":
                mounts[name] = {each["name"]: versions.mounts(name, each) for each in application["services"]}
                own = {path: images.archive_images(path) for path in application["image_archives"]}
                archives.update({path: list(found) for path, found in own.items()})
                stock += images.stock_images(application, own.values())
        for warning in versions.warnings:
            Display().warning(warning)

        found = self.call(versions=list(versions.contents), archives=archives)
        missing, unloaded = found["missing_versions"], found["missing_archives"]
        if not self._task.check_mode:
            if missing:
                self.call(versions=missing, transfer=self.send_trees({key: versions.contents[key] for key in missing}))
            for path in unloaded:
                self.call(archives={path: archives[path]}, transfer=self.send(path))
        result = {**found, "changed": found["changed"] or bool(missing or unloaded), "mounts": mounts, "images": stock}
        if self._task.diff and (missing or unloaded):
            result["diff"] = {"before": "", "after": "".join(f"{each}\n" for each in missing + unloaded)}
        return result
