"""Builds the images that the platform's registry lacks, and fetches them to the controller for publication."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Mapping
from typing import Any

from ansible import constants
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import context, images, trees
from ansible_collections.sutazai.platform.plugins.plugin_utils.transfer_action import TransferAction


class ActionModule(TransferAction):
    module = "sutazai.platform.application_builds"

    def apply(self, given: Mapping[str, Any]) -> dict[str, Any]:
        wanted, sources = self.builds(given)
        found = self.call(names=list(wanted))
        held, down = found["held"], found["registry_errors"]
        uploads, pending = [], []
        for name, each in wanted.items():
            copies = list(held[name].values())
            if copies and all(copy["digest"] and copy == copies[0] for copy in copies):
                repository = name.rpartition(":")[0]
                each.update(id=copies[0]["id"], reference=f"{repository}@{copies[0]['digest']}")
            else:
                pending.append(name)
        if down and pending and not self._task.check_mode:
            raise trees.ContentError(
                f"Cannot publish {', '.join(pending)}, because every registry host needs the image. "
                f"{' '.join(down)} Run the playbook sutazai.platform.registry first."
            )
        for name in [] if self._task.check_mode else pending:
            tree, settings = sources[name]
            build = {**settings, **{key: wanted[name][key] for key in ("application", "services")}}
            build["published"] = any(copy["id"] for copy in held[name].values())
            saved = self.call(names=[name], build=build, transfer=self.send_trees({"": tree}))
            descriptor, local = tempfile.mkstemp(dir=constants.DEFAULT_LOCAL_TMP)
            os.close(descriptor)
            self._connection.fetch_file(saved["archive"], local)
            self._remove_tmp_path(self._connection._shell.tmpdir)
            uploads += [{"host": host, "name": name.partition("/")[2], "archive": local} for host in held[name]]
        return {"changed": bool(pending), "images": list(wanted.values()), "uploads": uploads, "warnings": down}

    def builds(self, given: Mapping[str, Any]) -> tuple[dict[str, Any], dict[str, tuple[trees.Tree, dict[str, Any]]]]:
        """The images and their sources, by image name. Identical builds have the same name."""
        wanted: dict[str, Any] = {}
        sources = {}
        for application in given["applications"]:
            names: dict[str, str] = {}
            for service in application["services"]:
                if not (build := service["build"]):
                    continue
                label = f"{application['name']}/{service['name']}"
                if not given["registry_urls"]:
                    raise trees.ContentError(
                        f"{label} has `build`, but the inventory has no registry. Add a host to the group `registry`, "
                        "or replace `build` with `image`."
                    )
                if repr(build) not in names:
                    try:
                        tree = context.context_of(build, given.get("protected_directory") or "")
                        settings = {"args": dict(build.get("args") or {}), "target": build.get("target") or ""}
                        tag = trees.digest(tree, settings)
                    except (OSError, UnicodeError, trees.ContentError) as error:
                        raise trees.ContentError(f"{label}: cannot read the build context: {error}") from None
                    names[repr(build)] = f"{images.built_repository(given['registry'], application['name'])}:{tag}"
                    sources[names[repr(build)]] = (tree, settings)
                name = names[repr(build)]
                empty = {"application": application["name"], "name": name, "id": "", "reference": "", "source": "build"}
                wanted.setdefault(name, {**empty, "services": []})["services"].append(service["name"])
        return wanted, sources
