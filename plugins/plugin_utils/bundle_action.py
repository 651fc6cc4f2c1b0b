"""What the actions that bring a part of the bundle from the controller to a host have in common."""

from __future__ import annotations

from ansible import constants as C
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import file as bundle_file
from ansible_collections.sutazai.platform.plugins.plugin_utils import ssh_compression


def packages_for_host(action: ActionBase, bundle: str) -> dict[str, str]:
    """The manifest's entry for the host's Debian release and architecture. Raises BundleError if there is none."""
    held = {
        entry["path"].removeprefix("packages/").removesuffix(".tar"): entry
        for entry in bundle_file.read_manifest(bundle)["files"]
        if entry["path"].startswith("packages/")
    }
    result = action._low_level_execute_command(". /etc/os-release; echo $VERSION_CODENAME-$(dpkg --print-architecture)")
    release = result["stdout"].split()[-1] if result["rc"] == 0 and result["stdout"].strip() else "unknown"
    if release not in held:
        raise bundle_file.BundleError(
            f"The bundle {bundle} has no packages for {release} (it has: {', '.join(sorted(held)) or 'none'}). Rebuild "
            "it with sutazai.platform.bundle, with bundle_release and bundle_architecture set for this host."
        )
    return held[release]


class BundleAction(ActionBase):
    """An action says in `perform` what its module is given, and which part of the bundle that may be for."""

    TRANSFERS_FILES = False  # upload() creates the temporary directory, which costs SSH commands, only when needed

    def run(self, tmp=None, task_vars=None):
        result = super().run(tmp, task_vars)
        try:
            result.update(self.perform(task_vars))
        except bundle_file.BundleError as error:
            raise AnsibleActionFail(str(error)) from error
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)
        return result

    def perform(self, task_vars):
        raise NotImplementedError

    def upload(self, path, name="part"):
        """Copy a file to the task's temporary directory on the host, and return its path there."""
        shell = self._connection._shell
        if not shell.tmpdir:
            self._make_tmp_path()
        remote = shell.join_path(shell.tmpdir, name)
        with ssh_compression.suited_to(self._connection, path):
            self._transfer_file(path, remote)
        self._fixup_perms2((shell.tmpdir, remote))
        return remote

    def execute_with_part(self, arguments, part, task_vars):
        """Run the module; where it says that it needs the file, run it again with the part of the bundle as `local_file`."""
        result = self._execute_module(module_args=arguments, task_vars=task_vars)
        if not result.get("needs_file") or result.get("failed"):
            return result
        bundle = arguments["bundle"]
        if self._task.check_mode:
            bundle_file.require(bundle, part)
            return result
        remote = self.upload(bundle_file.fetch(bundle, part, C.DEFAULT_LOCAL_TMP))
        return {
            **result,
            **self._execute_module(module_args={**arguments, "local_file": remote}, task_vars=task_vars),
        }
