"""Runs `docker compose config` on the controller, which needs no Docker daemon."""

from __future__ import annotations

import functools
import json
import os
import re
import resource
import shutil
import subprocess
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..common import limits
from . import sources
from .report import Report, setting
from .settings import as_list

TIMEOUT_SECONDS = 120
# Some inputs grow only inside Compose, such as variables that repeat other variables.
RESOURCES = {resource.RLIMIT_CPU: 5, resource.RLIMIT_DATA: 512 * 2**20, resource.RLIMIT_CORE: 0}
EXHAUSTED = re.compile(r"^(fatal error|runtime):|excessive aliasing|maximum node visit", re.M)
# The output also has the env files' content, and the long form of each key.
OUTPUT_FACTOR = 4
LISTED_VARIABLES = 20
UNSET = re.compile(r'The \\?"(\w+)\\?" variable is not set|required variable (\w+) is missing a value')
# After these words, Compose quotes its input, which may be a secret.
QUOTED_INPUT = re.compile(r"(in variable name|unterminated quoted value|Invalid template|with another \$).*", re.S)


@functools.cache
def find_command(search_path: str | None) -> tuple[str, ...]:
    """Compose 2 or later. Docker finds a user's plugin through --config, because the environment is empty."""
    configuration = os.environ.get("DOCKER_CONFIG") or os.path.expanduser("~/.docker")
    for name, arguments in (("docker-compose", ()), ("docker", ("--config", configuration, "compose"))):
        if program := shutil.which(name, path=search_path):
            command = (os.path.abspath(program), *arguments)
            try:
                result = run([*command, "version", "--short"], {}, "")
            except (OSError, subprocess.TimeoutExpired):
                continue
            if result.returncode == 0 and not re.match(r"v?1\.", result.stdout):
                return command
    return ()


def limit_resources() -> None:
    for kind, amount in RESOURCES.items():
        with suppress(ValueError, OSError):  # the user's own limit is lower, or the system has no such limit
            resource.setrlimit(kind, (amount, amount))


def run(command: list[str], environment: Mapping[str, str], stdin: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command,
        env=environment,
        input=stdin,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        timeout=TIMEOUT_SECONDS,
        check=False,
        preexec_fn=limit_resources,
    )


def unescaped(value: Any) -> Any:
    """Compose doubles each $ in its output."""
    if isinstance(value, dict):
        return {unescaped(key): unescaped(each) for key, each in value.items()}
    if isinstance(value, list):
        return [unescaped(each) for each in value]
    return value.replace("$$", "$") if isinstance(value, str) else value


def absolute(directory: Path, paths: str | list[str]) -> list[Path]:
    """Relative to the inventory's directory, or to its parent: Ansible parses every file in an inventory directory."""
    found = []
    for path in map(os.path.expanduser, as_list(paths)):
        base = directory if os.path.exists(directory / path) else directory.parent
        found.append(Path(os.path.abspath(base / path)))
    return found


def project_directory(entry: Mapping[str, Any], inventory: Path) -> Path:
    files = absolute(inventory, entry.get("compose_file", []))
    return files[0].parent if files else inventory


def failure(stderr: str, secrets: list[str]) -> str:
    text = " ".join(line for line in stderr.splitlines() if "level=warning" not in line)
    for secret in sorted(secrets, key=len, reverse=True):
        if len(secret) > 3:
            text = text.replace(secret, "***")
    return QUOTED_INPUT.sub(r"\1", text).strip().rstrip(".")[:600]


def check_variables(stderr: str, entry: Mapping[str, Any], directory: Path, report: Report) -> None:
    """Compose only warns about a variable without a value, which could become an empty password."""
    found = UNSET.findall(stderr)
    required = {name for _optional, name in found if name}
    if re.search(r"\bport\b", failure(stderr, []), re.IGNORECASE):  # Compose does not name the empty variable
        required |= {name for name, _required in found if name.endswith("PORT")}
    optional = set() if entry.get("unset_variables") == "empty" else {name for name, _required in found if name}
    if not (unset := sorted(required | optional)):
        return
    if len(optional) > LISTED_VARIABLES:
        remedies = [f"Set those that you need in env_file, and then {setting(unset_variables='empty')}."]
    else:
        remedies = [f"Set them in env_file or with {setting(variables=dict.fromkeys(unset, '...'))}."]
    if (directory / ".env.example").is_file() and not (directory / ".env").exists() and not entry.get("env_file"):
        remedies.append("The project has a .env.example, which you can copy to .env and edit.")
    report.problem(
        f"These variables have no value: {', '.join(unset)}.",
        f"{' '.join(remedies)} An empty string is a value. Write $$ for a literal $.",
    )


def configuration(
    entry: Mapping[str, Any], inventory: Path, extensions: Mapping[str, Any], report: Report
) -> dict[str, Any] | None:
    """Returns Compose's model of the application, or reports why there is none. Raises TooLarge."""
    directory = project_directory(entry, inventory)
    files, env_files = (absolute(inventory, entry.get(key, [])) for key in ("compose_file", "env_file"))
    variables = {
        name: str(value).lower() if isinstance(value, bool) else str(value)
        for name, value in entry.get("variables", {}).items()
    }
    command = [*find_command(os.environ.get("PATH")), f"--project-name={entry['name']}"]
    command += [f"--project-directory={directory}"]
    command += [f"--env-file={path}" for path in env_files]
    command += [f"--profile={profile}" for profile in entry.get("profiles", [])]
    command += [f"--file={path}" for path in files]
    override = {**{key: entry[key] for key in ("services", "volumes") if entry.get(key)}, **extensions}
    command += ["--file=-"] if override else []
    # The consistency check rejects container_name with replicas, which works here as an alias.
    command += ["config", "--no-consistency", "--format=json"]
    environment, text = {"PWD": str(directory), **variables}, json.dumps(override, ensure_ascii=False)
    used = sources.check_limits(directory, files, text, env_files or [directory / ".env"], environment)
    try:
        result = run(command, environment, text)
    except (OSError, subprocess.TimeoutExpired) as error:
        report.problem(f"Docker Compose did not finish: {error}.", "Check the Compose files and the installation.")
        return None
    names = ", ".join(map(str, files + sorted(filter(os.path.exists, used)))) or "the application's entry"
    if result.returncode < 0 or (result.returncode and EXHAUSTED.search(result.stderr)):
        raise limits.TooLarge(f"Docker Compose needs too much CPU time or memory for {names}.")
    check_variables(result.stderr, entry, directory, report)
    if result.returncode == 0:
        limits.check_yaml(result.stdout, f"The project that Compose builds from {names}", OUTPUT_FACTOR)
        project = dict(unescaped(json.loads(result.stdout)))
        secrets = [Path(each["file"]) for each in project.get("secrets", {}).values() if "file" in each]
        sources.warn_about_git(used | {directory / ".env"}, secrets, report)
        return project
    if "is missing a value" not in result.stderr:
        report.problem(
            f"Docker Compose rejects the application: {failure(result.stderr, list(variables.values()))}.",
            "Fix the Compose files, or create the file that they need.",
        )
    return None


def load(entry: Mapping[str, Any], inventory: Path, report: Report) -> dict[str, Any] | None:
    """Returns the Compose model. A secret or config that comes from a variable gets that variable's value as `content`."""
    if not find_command(os.environ.get("PATH")):
        report.problem(
            "Docker Compose 2 or later is not installed on the controller.",
            "Install it as docs/lookup/compose.md describes. It needs no Docker daemon.",
        )
        return None
    missing = [
        (key, path)
        for key in ("compose_file", "env_file")
        for path in absolute(inventory, entry.get(key, []))
        if not os.path.isfile(path)
    ]
    for key, path in missing:
        report.problem(f"{path} is not a file.", f"Fix {key}. A relative path starts at {inventory}.")
    try:
        return None if missing else with_contents(entry, inventory, report)
    except limits.TooLarge as error:
        report.problem(str(error), limits.REMEDY)
        return None


def with_contents(entry: Mapping[str, Any], inventory: Path, report: Report) -> dict[str, Any] | None:
    if (project := configuration(entry, inventory, {}, report)) is None:
        return None
    for name, content in entry.get("secrets", {}).items():
        project.setdefault("secrets", {})[name] = {"content": content}
    files = [each for kind in ("secrets", "configs") for each in project.get(kind, {}).values()]
    if wanted := {each["environment"]: f"${{{each['environment']}:-}}" for each in files if "environment" in each}:
        values = configuration(entry, inventory, {"x-values": wanted}, Report(report.application)) or {}
        for each in files:
            if "environment" in each:
                each["content"] = values.get("x-values", {}).get(each["environment"], "")
    return project
