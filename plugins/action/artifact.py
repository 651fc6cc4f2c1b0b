"""Finds or builds an artifact's file on the controller, and copies it to the host only when the host needs it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.sutazai.platform.plugins.module_utils.builds import catalog, store
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import artifact as artifact_lib
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import checksums, download, sources
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import file as bundle_file
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_state
from ansible_collections.sutazai.platform.plugins.plugin_utils.bundle_action import BundleAction

Values = dict[str, Any]


def proxy_of(arguments: Values) -> dict[str, str]:
    return download.proxy_environment(arguments.get("proxy") or "", arguments.get("no_proxy") or [])


class ActionModule(BundleAction):
    def perform(self, task_vars: Values) -> Values:
        arguments = {key: value for key, value in self._task.args.items() if key != "local_file"}
        reuse = boolean(arguments.pop("reuse_build", False))
        try:
            if arguments.get("build"):
                if reuse and (kept := self._kept_build(arguments, task_vars)):
                    return kept
                arguments.update(self._built(arguments, task_vars))
                if not arguments["sha256"]:
                    return {"changed": True, "msg": f"{arguments['file']} would be built and installed."}
            else:
                local = sources.in_directory(arguments.get("directory") or "", arguments.get("file") or "")
                arguments["directory"] = str(local.parent) if local else ""
                if not arguments.get("sha256") and arguments.get("checksum_url"):
                    arguments["sha256"] = self._checksum(arguments, local)
        except (store.BuildFailed, artifact_lib.ArtifactError, OSError) as error:
            raise AnsibleActionFail(str(error)) from error
        if not arguments["directory"]:
            return self.execute_with_part(arguments, f"artifacts/{arguments.get('file')}", task_vars)
        result: Values = self._execute_module(module_args=arguments, task_vars=task_vars)
        if not result.get("needs_file") or result.get("failed") or self._task.check_mode:
            return result
        remote = self.upload(str(Path(arguments["directory"]) / arguments["file"]))
        return {**result, **self._execute_module(module_args={**arguments, "local_file": remote}, task_vars=task_vars)}

    def _kept_build(self, arguments: Values, task_vars: Values) -> Values:
        """The module's result if the host needs no file from the controller, or {}."""
        if arguments.get("bundle") or arguments["build"] not in catalog.NAMES:
            return {}
        directory = str(sources.build_directory(arguments.get("build_directory") or ""))
        options = {"file": catalog.file_name(arguments["build"]), "directory": directory, "reuse_build": True}
        result: Values = self._execute_module(module_args={**arguments, **options}, task_vars=task_vars)
        return {} if result.get("needs_file") else result

    def _checksum(self, arguments: Values, local: Path | None) -> str:
        """A bundle's manifest has the checksum that was pinned when the bundle was made."""
        name, version, file = (str(arguments.get(key) or "") for key in ("name", "version", "file"))
        pin = checksums.pin_path(arguments.get("checksum_directory") or "", name, version, file)
        save = not self._task.check_mode
        if save and inventory_state.NAME in pin.parts and not pin.exists():
            self._display.warning(f"The controller pins a new checksum. Commit {pin} with the inventory.")
        if arguments.get("bundle") and not local:
            return checksums.resolve(
                pin, lambda: checksums.of_bundled_file(arguments["bundle"], file, version), save=save
            )
        with download.environment(proxy_of(arguments)):
            timeout = int(arguments.get("timeout_seconds") or 60)
            return checksums.first_use(pin, local, arguments["checksum_url"], timeout, save=save)

    def _built(self, arguments: Values, task_vars: Values) -> Values:
        """The module's options for a file that the collection builds. In check mode a missing build has no checksum."""
        build = arguments["build"]
        if build not in catalog.NAMES:
            raise store.BuildFailed(f"The collection cannot build {build}. It builds {', '.join(catalog.NAMES)}.")
        name = catalog.file_name(build)
        if arguments.get("bundle"):
            entry = bundle_file.require(arguments["bundle"], f"artifacts/{name}")
            return {"file": name, "sha256": entry["sha256"], "directory": ""}
        directory = sources.build_directory(arguments.get("build_directory") or "")
        sha256 = store.recorded(directory / name)
        if not sha256 and not self._task.check_mode:
            _path, sha256 = catalog.ensure(
                build,
                directory,
                proxy_of(arguments),
                lambda archive, image, target: self._build_image(archive, image, target, task_vars),
            )
        return {"file": name, "sha256": sha256, "directory": str(directory)}

    def _build_image(self, archive: Path, image: str, target: Path, task_vars: Values) -> None:
        """On the first host that needs the image, because mmdebstrap needs root and the controller may have none."""
        host = task_vars["inventory_hostname"]
        self._display.display(f"Building {image} on {host}. This takes a few minutes; later runs reuse it.")

        def run(module: str, **options: object) -> Values:
            result: Values = self._execute_module(f"sutazai.platform.{module}", options, task_vars=task_vars)
            if result.get("failed"):
                raise store.BuildFailed(f"Building {image} on {host} failed: {result.get('msg')}")
            return result

        run("packages", name=["mmdebstrap"])
        remote_archive = self.upload(str(archive), "runtime.tar")
        remote_image = self._connection._shell.join_path(self._connection._shell.tmpdir, "image.tar")
        built = run("agent_image_build", archive=remote_archive, name=image, path=remote_image)
        self._connection.fetch_file(remote_image, str(target))
        if store.sha256_of(target) != built["sha256"]:
            raise store.BuildFailed(
                f"{image} was damaged during the transfer from {host} to the controller. Run the playbook again."
            )
