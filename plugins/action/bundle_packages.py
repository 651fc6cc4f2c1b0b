"""Brings the packages' part of a bundle to the host, but only when the host hasn't got it."""

from __future__ import annotations

from ansible_collections.sutazai.platform.plugins.plugin_utils.bundle_action import BundleAction, packages_for_host


class ActionModule(BundleAction):
    def perform(self, task_vars):
        bundle = self._task.args.get("bundle") or ""
        if not bundle:
            return self._execute_module(module_args={"bundle": ""}, task_vars=task_vars)
        entry = packages_for_host(self, bundle)
        arguments = {"bundle": bundle, "repository_sha256": entry["sha256"]}
        return self.execute_with_part(arguments, entry["path"], task_vars)
