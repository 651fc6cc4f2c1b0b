"""What users can rely on, by name: from a checkout, and as it was released.

`python -m tests.quality.released [CHECKOUT]` writes it into released.txt, for a release. It isn't the way to have the test pass.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.quality.project import parsed

RECORD = Path(__file__).with_suffix(".txt")
#: The last release, which the record describes: commit b4c154f0.
VERSION = "0.2.0"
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

    def __str__(self) -> str:
        return " ".join([self.type, *["required"][: self.required], *(f"={choice}" for choice in sorted(self.choices))])

    @classmethod
    def read(cls, text: str) -> Option:
        kind, *words = text.split()
        return cls(kind, frozenset(word[1:] for word in words if word.startswith("=")), "required" in words)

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


def record(interface: Interface) -> str:
    """One line for what several entry points of a role have alike: `role redis main,verify redis_port: int`."""
    lines: dict[tuple[str, str], list[str]] = {}
    for name, option in interface.items():
        words = name.split(" ")
        entry = words.pop(2) if words[0] == "role" and len(words) > 2 else ""
        words[2:2] = ["{}"] if entry else []
        lines.setdefault((" ".join(words), f": {option}" if option else ""), []).append(entry)
    return "".join(
        sorted(
            f"{name.replace('{}', ','.join(sorted(entries)), 1)}{option}\n" for (name, option), entries in lines.items()
        )
    )


def read(text: str) -> Interface:
    found: Interface = {}
    for line in text.splitlines():
        name, _colon, option = line.partition(": ")
        words = name.split(" ")
        entries = words[2].split(",") if words[0] == "role" and len(words) > 2 else []
        for one in [" ".join([*words[:2], entry, *words[3:]]) for entry in entries] or [name]:
            found[one] = Option.read(option) if option else None
    return found


if __name__ == "__main__":
    RECORD.write_text(record(offered(Path(*sys.argv[1:2]))), encoding="utf-8")
