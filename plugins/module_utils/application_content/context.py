# Apache License 2.0 (see LICENSE)
"""Selects the files of a build context, with the rules of .dockerignore."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.application_content import trees

#: The Dockerfile's name in the packed context. The original may be inline, ignored or outside the context.
DOCKERFILE = ".sutazai.Dockerfile"
TOKEN = re.compile(r"\*\*/?|\[(?:\\.|[^\]])+\]|\\.|.")
WILDCARDS = {"**/": "(?:.*/)?", "**": ".*", "*": "[^/]*", "?": "[^/]"}
PLATFORM_ARGUMENT = re.compile(r"\$\{?((?:BUILD|TARGET)(?:PLATFORM|OS|ARCH))\b")
FROM_LINE = re.compile(r"^[ \t]*FROM[ \t].*$", re.IGNORECASE | re.MULTILINE)


def with_platform_arguments(dockerfile: str) -> str:
    """BuildKit predefines arguments such as BUILDPLATFORM for FROM. The classic builder needs them declared."""
    lines = list(FROM_LINE.finditer(dockerfile))
    names = sorted({name for line in lines for name in PLATFORM_ARGUMENT.findall(line[0])})
    start = lines[0].start() if lines else 0
    return dockerfile[:start] + "".join(f"ARG {name}\n" for name in names) + dockerfile[start:]


class IgnoreRules:
    """The last rule that matches a path, or one of its parents, decides."""

    def __init__(self, text: str) -> None:
        self.rules: list[tuple[re.Pattern[str], bool]] = []
        self.exception_prefixes: list[str] = []
        for line in text.splitlines():
            if line.startswith("#") or not line.strip():
                continue
            exception = line.strip().startswith("!")
            pattern = os.path.normpath(line.strip().removeprefix("!").strip()).lstrip("/")
            parts = (
                WILDCARDS.get(token) or (token if token[0] == "[" else re.escape(token[-1]))
                for token in TOKEN.findall(pattern)
            )
            try:
                self.rules.append((re.compile("".join(parts) + "(?:/.*)?", re.DOTALL), exception))
            except re.error:
                raise trees.ContentError(f".dockerignore has the invalid pattern {line}. Correct it.") from None
            if exception:
                self.exception_prefixes.append(re.split(r"[*?\[\\]", pattern)[0])

    def ignores(self, name: str) -> bool:
        return next((not exception for rule, exception in reversed(self.rules) if rule.fullmatch(name)), False)

    def skips(self, name: str, is_directory: bool) -> bool:
        """An ignored directory is still read if an exception may match inside it."""
        inside = f"{name}/"
        searched = is_directory and any(
            prefix.startswith(inside) or inside.startswith(prefix) for prefix in self.exception_prefixes
        )
        return self.ignores(name) and not searched


def context_of(build: Mapping[str, Any], protected: str = "") -> trees.Tree:
    root = Path(build["context"])
    dockerfile = root / (build.get("dockerfile") or "Dockerfile")
    text = build.get("dockerfile_inline") or ""
    candidates = [*([] if text else [Path(f"{dockerfile}.dockerignore")]), root / ".dockerignore"]
    rules = IgnoreRules(next((path.read_text("utf-8-sig") for path in candidates if path.is_file()), ""))
    found = trees.scan(str(root), protected, rules.skips)
    kept = {name for name in found if not rules.ignores(name)}
    kept |= {str(parent) for name in kept for parent in Path(name).parents}
    return {
        **{name: found[name] for name in kept - {trees.ROOT}},
        DOCKERFILE: trees.Entry("file", text=with_platform_arguments(text or dockerfile.read_text("utf-8-sig"))),
        # The Docker daemon removes these two files from the context if .dockerignore lists them.
        ".dockerignore": trees.Entry("file", text=f"{DOCKERFILE}\n.dockerignore\n"),
    }
