"""Runs the module of the same name and measures the host's clock skew. Then checks the host's downloads and measures its models."""

from __future__ import annotations

import os
import re
import time
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import sources
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.download import without_credentials
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import name_list
from ansible_collections.sutazai.platform.plugins.module_utils.ollama import model_files
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import downloads, workload
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.clock import (
    GOOD_ENOUGH_SECONDS,
    narrowed,
    offset,
)
from ansible_collections.sutazai.platform.plugins.plugin_utils.bundle_action import packages_for_host
from ansible_collections.sutazai.platform.plugins.plugin_utils.role_artifacts import (
    apt_needs,
    artifacts_of,
    base_settings,
)

ATTEMPTS = 4
REQUEST = ("url", "proxy", "no_proxy", "timeout_seconds")
DOWNLOAD_REMEDY = (
    "Check the URL, and the host's DNS, firewall and trusted CAs. If the host has no internet access, set "
    "platform_download_proxy, platform_artifact_directory, platform_artifact_mirror or platform_artifact_bundle."
)
APT_REMEDY = (
    "Check the sources in /etc/apt, and the host's DNS and firewall. If the host has no internet access, set "
    "platform_package_proxy or platform_artifact_bundle."
)
MIRROR_REMEDY = (
    "Check that platform_artifact_mirror serves these files to the host, or copy them to platform_artifact_directory."
)


class ActionModule(ActionBase):
    _supports_check_mode = True

    def run(self, tmp: Any = None, task_vars: dict | None = None) -> dict:
        result = super().run(tmp, task_vars)
        result.update(self._execute_module(task_vars=task_vars))
        if result.get("failed"):
            # That a host can't be examined is a finding, which preflight_verdict reports together with those of the others.
            result.pop("exception", None)
            result["failed"] = False
        else:
            result["clock"] = self.clock()
            self.artifacts: dict[str, dict[str, Any]] = {}
            if self._task.args.get("roles"):
                result["state"]["download_problems"] = self.download_problems(result["state"], task_vars or {})
            if not result["state"].get("download_problems"):
                result["state"]["models"] = {
                    role: [self.model(role, model, result["state"], task_vars or {}) for model in server["models"]]
                    for role, server in (self._task.args.get("model_servers") or {}).items()
                }
        return result

    def model(
        self, role: str, model: dict[str, Any], state: dict[str, Any], task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        """The model's memory, from Ollama if Ollama has the configured files, and otherwise from those files."""

        def on_host(source: dict[str, Any]) -> dict[str, Any]:
            result = self._execute_module(module_args={"model_files": [source]}, task_vars=task_vars)
            return dict(result.get("model_files", [{}])[0])

        def is_installed(options: dict[str, Any]) -> bool:
            return options["version"] in state["artifacts"].get(options["name"], {})

        def part(options: dict[str, Any]) -> dict[str, Any]:
            if is_installed(options):
                root = self._task.args.get("artifact_root", "/opt/sutazai")
                return on_host({"path": f"{root}/{options['name']}/{options['version']}"})
            if options["member"]:  # the size of an archive is not that of the model
                return {}
            if local := sources.in_directory(options["directory"], options["file"]):
                return model_files.measure({"path": local})
            return on_host({key: options[key] for key in REQUEST}) if options["url"] else {}

        files = [self.artifacts[name] for name in model["artifacts"] if name in self.artifacts]
        if role == "ollama" and all(map(is_installed, files)) and (found := on_host({"ollama": model["name"]})):
            return workload.described(model, [found], converted=True)
        return workload.described(model, [part(options) for options in files], converted=False)

    def download_problems(self, state: dict[str, Any], task_vars: dict[str, Any]) -> list[dict[str, str]]:
        facts = {"architecture": state["architecture"], "distribution_major_version": state["release"]["release"]}
        variables = {**task_vars, "ansible_facts": {**task_vars.get("ansible_facts", {}), **facts}}
        results = Path(constants.DEFAULT_LOCAL_TMP) / f"downloads-{os.getppid()}-{self._task._uuid}"
        problems, needed = [], []
        for role in self._task.args["roles"]:
            try:
                artifacts = list(artifacts_of(role, variables, self._loader))
                if role == "base":
                    problems += self.apt_problems(state, variables, task_vars)
            except AnsibleError as error:  # a setting may use facts or results that exist only later in the run
                self._display.warning(f"Preflight cannot check the downloads of the role {role}: {error}")
                continue
            for options in artifacts:
                try:
                    url = downloads.needed_url(options, state["artifacts"].get(options["name"], {}), results)
                    self.artifacts[options["name"]] = {**options, "url": url}
                    if url:
                        needed.append({**options, "url": url, "role": role})
                except downloads.ERRORS as error:
                    what = f"{options['name']} {options['version']} cannot be installed on {task_vars['inventory_hostname']}."
                    problems.append({"role": role, "what": what, "remedy": str(error)})
        return problems + (self.unreachable(needed, task_vars) if needed else [])

    def apt_problems(
        self, state: dict[str, Any], variables: dict[str, Any], task_vars: dict[str, Any]
    ) -> list[dict[str, str]]:
        settings = base_settings(variables, self._loader)
        if bundle := settings.resolve_variable_expression("base_package_bundle"):
            try:
                packages_for_host(self, bundle)
            except downloads.ERRORS as error:
                what = f"{task_vars['inventory_hostname']} cannot install packages from the bundle."
                return [{"role": "base", "what": what, "remedy": str(error)}]
        if bundle or state["apt_configured"]:
            return []
        needs = apt_needs(self._task.args["roles"], settings, self._loader)
        result = self._execute_module(module_args={"apt": needs}, task_vars=task_vars)
        if result.get("failed"):
            raise AnsibleError(result.get("msg", ""))
        what = f"{task_vars['inventory_hostname']} cannot use any of its apt sources: {result.get('apt_error')}"
        return [{"role": "base", "what": what, "remedy": APT_REMEDY}] if result.get("apt_error") else []

    def unreachable(self, needed: list[dict[str, Any]], task_vars: dict[str, Any]) -> list[dict[str, str]]:
        """One problem for all files of a role that fail in the same way."""
        requests = [{key: options[key] for key in REQUEST} for options in needed]
        result = self._execute_module(module_args={"downloads": requests}, task_vars=task_vars)
        errors = result.get("download_errors") or [result.get("msg") or "the check failed"] * len(needed)
        failed: dict[tuple[str, str, str], list[str]] = {}
        for options, error in zip(needed, errors, strict=True):
            if error:
                key = (options["role"], error, MIRROR_REMEDY if options["mirror"] else DOWNLOAD_REMEDY)
                failed.setdefault(key, []).append(without_credentials(options["url"]).partition("?")[0])
        host = task_vars["inventory_hostname"]
        return [
            {"role": role, "what": f"{host} cannot download {name_list(urls)}: {error}.", "remedy": remedy}
            for (role, error, remedy), urls in failed.items()
        ]

    def clock(self) -> dict[str, float] | None:
        """The host reads its clock between two readings of ours; a quick answer bounds the difference well."""
        bounds = None
        for _attempt in range(ATTEMPTS):
            before = time.time()
            answer = self._low_level_execute_command("date +%s.%N", sudoable=False)
            after = time.time()
            match = re.search(r"^(\d+\.\d+)\s*$", str(answer.get("stdout", "")), re.MULTILINE)
            if answer.get("rc") != 0 or not match:
                return None
            bounds = narrowed(bounds, offset(before, float(match.group(1)), after))
            if bounds is None or bounds[1] - bounds[0] <= GOOD_ENOUGH_SECONDS:
                break
        return {"low": round(bounds[0], 3), "high": round(bounds[1], 3)} if bounds else None
