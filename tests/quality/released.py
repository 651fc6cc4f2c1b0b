"""What users can rely on, by name: from a checkout, and from the released commit."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.quality.project import CHECKOUT, parsed

#: The last release.
VERSION, COMMIT = "0.3.0", "09909537fb5d760e5b0b06c1f9050d9795e9ef4f"
#: The number of names in that release. `offered` reads both trees, so a name that it overlooks would not count as gone.
NAMES = 8465
#: Plugins by the folder that they are in. The others, such as connection plugins, have no options of their own.
PLUGINS = ("modules", "filter", "lookup", "callback")
#: The playbooks that users run. Those in playbooks/parts/ are only imported, and may move.
PLAYBOOKS = ("playbooks/*.yml", "playbooks/migrate/*.yml", "playbooks/backup/*.yml", "playbooks/restore/*.yml")


@dataclass(frozen=True)
class Option:
    """What somebody who sets it relies on."""

    type: str
    choices: frozenset[str] = frozenset()
    required: bool = False

    def breaks(self, now: Option) -> str:
        """What is wrong with `now` for somebody who relies on this one."""
        if now.type not in (self.type, "raw"):
            return f"was of type {self.type} and is {now.type}"
        if now.choices and not (self.choices and self.choices <= now.choices):
            return f"takes no more than {', '.join(sorted(now.choices))}"
        return "is required now" if now.required and not self.required else ""


#: A name to its option; None for what has no value, such as a playbook. A part's name begins with that of the whole.
Interface = dict[str, Option | None]


def options(above: str, given: Mapping[str, Any] | None) -> Iterator[tuple[str, Option]]:
    for name, option in (given or {}).items():
        choices = frozenset(str(choice).replace(" ", "_") for choice in option.get("choices") or ())
        yield f"{above} {name}", Option(option.get("type", "str"), choices, bool(option.get("required")))
        yield from options(f"{above} {name}", option.get("options") or option.get("suboptions"))


def documentation(path: Path, name: str = "DOCUMENTATION") -> dict[str, Any]:
    """A string of a plugin, which is YAML."""
    found = re.search(rf'^ *{name} = r?"""(.*?)"""', path.read_text(encoding="utf-8"), re.M | re.S)
    return parsed(found[1]) if found else {}


def plugin_options(root: Path, path: Path) -> Iterator[dict[str, Any]]:
    """A plugin's own, and those that it shares with others."""
    text = documentation(path)
    yield text.get("options") or {}
    shared = text.get("extends_documentation_fragment") or []
    for fragment in [shared] if isinstance(shared, str) else shared:
        file, _dot, part = fragment.removeprefix("sutazai.platform.").partition(".")
        if (source := root / "plugins/doc_fragments" / f"{file}.py").is_file():
            yield documentation(source, (part or "documentation").upper()).get("options") or {}


def offered(root: Path) -> Interface:
    found: Interface = {}
    for path in root.glob("roles/*/meta/argument_specs.yml"):
        role = f"role {path.parents[1].name}"
        found[role] = None
        for entry, spec in parsed(path.read_text(encoding="utf-8"))["argument_specs"].items():
            found[f"{role} {entry}"] = None
            found.update(options(f"{role} {entry}", spec.get("options")))
    for kind in PLUGINS:
        for path in root.glob(f"plugins/{kind}/[a-z]*.py"):
            found[f"{kind} {path.stem}"] = None
            for given in plugin_options(root, path):
                found.update(options(f"{kind} {path.stem}", given))
    for path in [root / "site.yml", *(path for pattern in PLAYBOOKS for path in root.glob(pattern))]:
        found[f"playbook {path.relative_to(root)}"] = None
    for path in [root / "Makefile", *root.glob("*/*.mk")]:
        for target in re.findall(r"^([a-z-]+):.*## ", path.read_text(encoding="utf-8"), re.M):
            found[f"make {target}"] = None
    for path in (*root.glob("inventories/*/*.yml"), *root.glob("examples/inventory/*.yml")):
        found.update(
            {f"group {name}": None for name in (parsed(path.read_text(encoding="utf-8"))["all"].get("children") or {})}
        )
    agent = (root / "runtime/src/sutazai_runtime/agent/http.py").read_text(encoding="utf-8")
    found.update({f"http {method} {route}": None for method, route in re.findall(r'@app\.(\w+)\("([^"]+)"', agent)})
    scripts = (root / "runtime/pyproject.toml").read_text(encoding="utf-8").partition("[project.scripts]\n")[2]
    found.update({f"program {name}": None for name in re.findall(r"^([\w-]+) = ", scripts.partition("\n[")[0], re.M)})
    return found


def broken(released: Interface, now: Interface) -> list[str]:
    """One sentence for each thing that somebody relied on. Of what is gone as a whole, the parts aren't named."""
    found = []
    for name, was in released.items():
        above = name.rpartition(" ")[0]
        if name not in now:
            if above in now or above not in released:
                found.append(f"{name} is gone")
        elif was and (wrong := was.breaks(now[name] or Option("nothing"))):
            found.append(f"{name} {wrong}")
    found += [
        f"{name} is new and required"
        for name, option in now.items()
        if option and option.required and name not in released and name.rpartition(" ")[0] in released
    ]
    return sorted(found)


def git(*arguments: str, given: bytes = b"") -> bytes:
    command = ["git", "--git-dir=.git", *arguments]
    return subprocess.run(command, cwd=CHECKOUT, input=given, check=True, stdout=subprocess.PIPE).stdout


def lacks_history() -> bool:
    """Whether this is a tarball or a shallow clone without the released commit. Any other clone must have the commit."""
    if not (CHECKOUT / ".git").exists():
        return True
    if b"missing" not in git("cat-file", "--batch-check", given=COMMIT.encode()):
        return False
    # A tarball that was added to a new repository has at most one commit.
    return b"true" in git("rev-parse", "--is-shallow-repository") or int(git("rev-list", "--count", "--all")) <= 1
