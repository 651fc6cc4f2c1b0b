"""Finds the files that Docker Compose will read, checks their limits, and warns about secrets that reach Git."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

try:
    import yaml
except ImportError:  # only the controller reads these files, and it has PyYAML
    yaml = None  # type: ignore[assignment]  # never used without PyYAML

from ..common import limits
from ..common.redaction import is_secret_name, secret_values
from .confidential import possible_secrets
from .report import Report

ASSIGNMENT = re.compile(r"""^[ \t]*(?:export )?([\w.-]+)[ \t]*[=:][ \t]*(?:"([^"\n]*)|'([^'\n]*)|(\S*))""", re.M)
VARIABLE = re.compile(r"\$\{(\w+)(?::?-([^{}]*)|:?\?[^{}]*)?\}|\$([A-Za-z_]\w*)")
# A URL with a password or a key, or a connection string with a password.
CREDENTIAL = re.compile(r"://[^/@:]*:[^/@]+@|DSN=https?://\w+@|://[\w-]{24,}@|(?i:[?&; ]\w*(password|token|key)=[^&;])")
LONG_TOKEN = re.compile(r"(?=\D*\d)(?=[^A-Za-z]*[A-Za-z])[\w+=]{32,}")
# A setting that only describes a secret, a key that is public, or a path.
HARMLESS = re.compile(
    r"(?i:(\w*_)?(header|prefix|suffix|name|file|path|dir|(?<!secret_)id|domain|issuer|audience|algorithm|type|hasher|"
    r"backend|provider|sha|commit|digest|checksum|(public|cache|routing|partition)_key)s?)=|[\w.-]+=\.?/[a-z0-9/_.-]*$"
)


def assignments(path: Path) -> dict[str, str]:
    return {name: "".join(value) for name, *value in ASSIGNMENT.findall(limits.read(path).decode(errors="replace"))}


def paths_in(value: Any, directory: Path, variables: Mapping[str, str]) -> list[Path]:
    """Returns the paths in a string, a mapping with the key path, or a list of these."""
    if isinstance(value, list):
        return [path for each in value for path in paths_in(each, directory, variables)]
    if isinstance(value, dict):
        return paths_in(value.get("path"), directory, variables)
    text = VARIABLE.sub(lambda found: variables.get(found[1] or found[3]) or found[2] or "", value or "")
    return [Path(os.path.normpath(directory / text))] if text else []


def with_merged(value: Any) -> Iterator[dict[str, Any]]:
    """Yields a mapping, or those of a list, and the mappings that they merge with <<."""
    for each in value if isinstance(value, list) else [value]:
        if isinstance(each, dict):
            yield each
            yield from with_merged(each.get("<<"))


def check_limits(
    project: Path, files: list[Path], override: str, env_files: list[Path], given: Mapping[str, str]
) -> set[Path]:
    """Returns all env files that the project uses, or raises TooLarge. `override` has the entry's own services."""
    variables = {name: value for path in env_files for name, value in assignments(path).items()} | dict(given)
    found, services, seen = set(env_files), set[str](), set()
    # Each file, the directory at which its paths start, and whether its services are part of the application.
    pending: list[tuple[Path | None, Path, bool]] = [(path, project, True) for path in (*files, None)]
    for path, directory, has_services in pending:
        if (path, has_services) in seen:
            continue
        seen.add((path, has_services))
        text, name = (limits.read(path), str(path)) if path else (override, "The application's entry")
        limits.check_yaml(text, name)
        documents = []
        with suppress(yaml.YAMLError):  # Compose also accepts an anchor that is defined twice
            documents = list(yaml.load_all(text, limits.LOADER))
        for document in with_merged(documents):
            for entry in document["include"] if isinstance(document.get("include"), list) else []:
                options, included = entry if isinstance(entry, dict) else {}, paths_in(entry, directory, variables)
                for each in included:
                    own = [*paths_in(options.get("project_directory"), directory, variables), included[0].parent][0]
                    pending.append((each, own, has_services))
                    found.update(paths_in(options.get("env_file"), directory, variables) or [own / ".env"])
            for listed in with_merged(document.get("services")):
                services.update(listed.keys() - {"<<"} if has_services else ())
                for service in with_merged([each for key, each in listed.items() if key != "<<"]):
                    found.update(paths_in([service.get("env_file"), service.get("label_file")], directory, variables))
                    bases = [each.get("file") for each in with_merged(service.get("extends"))]
                    pending += [(base, base.parent, False) for base in paths_in(bases, directory, variables)]
        if len(services) > limits.SERVICES:
            raise limits.TooLarge(f"{name} brings the application to more than {limits.SERVICES} services.")
    for path in found:
        limits.read(path)
    return found


def is_secret(name: str, value: str) -> bool:
    """Returns whether a variable of an env file holds a secret. A reference to another variable is not a secret."""
    value, password = VARIABLE.sub(r"\2", value), re.search("pass|pwd|secret", name, re.I)
    if (credential := CREDENTIAL.search(f"{name}={value}")) or HARMLESS.match(f"{name}={value}"):
        return bool(credential)
    if re.fullmatch(r"[\d.]{1,10}[a-z]{0,2}", value):  # a quantity, as in MAX_TOKENS
        return bool(password and secret_values({name: value}))
    # A name such as SECRET_KEY_BASE or KEY_2 counts only with a value that could be a secret.
    likely = any(map(is_secret_name, name.split("_"))) and ":" not in value and (password or re.search(r"\d", value))
    return bool(secret_values({name: value}) or (likely and possible_secrets([value])) or LONG_TOKEN.fullmatch(value))


def warn_about_git(env_files: Iterable[Path], secret_files: Iterable[Path], report: Report) -> None:
    """Warns about each file with secrets that Git tracks or does not ignore."""
    files = {path: ("secrets", "secrets") for path in secret_files if os.path.isfile(path) and os.path.getsize(path)}
    for path in (each for each in env_files if os.access(each, os.R_OK)):
        if names := [name for name, value in assignments(path).items() if is_secret(name, value)]:
            files.setdefault(path, ("variables", ", ".join(names)))
    # In a Git hook, these variables would select another repository.
    environment = {name: value for name, value in os.environ.items() if name not in ("GIT_DIR", "GIT_INDEX_FILE")}
    command = ["git", "--literal-pathspecs", "ls-files", "--cached", "--others", "--exclude-standard", "--"]
    for path, (key, what) in sorted((path.resolve(), found) for path, found in files.items()):
        with suppress(FileNotFoundError):  # Git is not installed
            if subprocess.run(
                [*command, path.name], cwd=path.parent, env=environment, capture_output=True, check=False
            ).stdout:
                report.warnings.append(
                    f"{path} has {what} in plain text, and Git tracks the file or would add it. Move secrets into the "
                    f"vault, and pass them with the setting {key}, as docs/operate/secrets.md#applications describes."
                )
