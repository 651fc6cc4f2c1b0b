"""Finds wording that CONTRIBUTING.md rules out in text that users read: `python -m tests.quality.wording [PATH ...]`."""

from __future__ import annotations

import ast
import functools
import re
import sys
from collections.abc import Iterator

import yaml

from tests.quality.project import text_of, tracked

#: Words that are never the usual term, and the term to use. Words with a correct use too (answer, ask) need a reader.
GLOSSARY = {
    r"anew": "again, or a verb with re-",
    r"mend(?:s|ed|ing)?": "fix",
    r"(?:is|are|was|were|be|been|stays?) away": "is down, is unavailable",
    r"processor time": "CPU time",
    r"the way back": "rollback",
    r"whom to": "the receiver's name",
    r"in force": "active, current",
    r"nobody|somebody|whoever": "the actor: no consumer, a client, an operator",
    r"(?:is|are|was|were) told": "gets, is notified, is configured",
    r"member by member|host by host": "rolling, one host at a time",
    r"beside": "next to, in addition to, on the same host as",
    r"needn't": "does not need to",
    r"patience": "timeout",
}
#: One search rules out most texts. It is for lower-case text, because re.IGNORECASE is slow.
ANY_WORD = re.compile(r"\b(?:{})".format("|".join(GLOSSARY).replace(" ", r"\s+")))
PRONOUNS = {"it", "its", "it's", "itself", "they", "them", "their", "themselves", "those"}
VAGUE_VERBS = {"Ask", "Say", "Tell", "Look", "Refuse", "Begin", "Let"}
TASK_LISTS = ("tasks", "pre_tasks", "post_tasks", "handlers", "block", "rescue", "always")
CODE = re.compile(r"^ *```.*?^ *```|`[^`\n]*`|\b(?:C|O|V|RV|E)\([^()]*\)|\{\{.*?\}\}", re.M | re.S)
SHELL_COMMENT = re.compile(r"^# .*", re.M)  # in scripts that a Python string holds
PROGRAMS = ("plugins/", "programs/", "runtime/src/", "lab/", "benchmarks/", "tests/tools/")
ANSIBLE = ("site.yml", "playbooks/", "roles/", "plugins/", "meta/", "galaxy.yml", "changelogs/", "lab/")
#: Users copy these files, so their comments count too.
EXAMPLES = ("examples/",)


@functools.lru_cache(maxsize=1)
def nodes_of(text: str) -> list[yaml.Node]:
    return list(yaml.compose_all(text, yaml.CSafeLoader))


def scalars(node: yaml.Node) -> Iterator[tuple[int, str]]:
    if isinstance(node, yaml.ScalarNode):
        yield node.start_mark.line + 1, node.value
    else:
        for child in node.value:
            yield from scalars(child[1] if isinstance(child, tuple) else child)


def python_strings(source: str) -> Iterator[tuple[int, str]]:
    """String literals, without docstrings."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {id(node.value) for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in docstrings:
            yield node.lineno, node.value


def texts(name: str) -> Iterator[tuple[int, str]]:
    """The parts of a file that users read, each with its first line."""
    if name.endswith(".md") or name.startswith(EXAMPLES):
        yield 1, text_of(name)
    elif name.endswith(".py") and name.startswith(PROGRAMS):
        yield from ((line, SHELL_COMMENT.sub("", text)) for line, text in python_strings(text_of(name)))
    elif name.endswith((".yml", ".yaml")) and name.startswith(ANSIBLE):
        for document in nodes_of(text_of(name)):
            yield from scalars(document)
    elif name == "Makefile" or name.endswith(".mk"):
        lines = enumerate(text_of(name).splitlines(), 1)
        yield from ((number, line.partition("## ")[2]) for number, line in lines)


def glossary_problems(text: str) -> Iterator[tuple[int, str]]:
    """Each problem with its line offset. A single word is a value, such as the user `nobody`, and not a sentence."""
    if " " not in text or not ANY_WORD.search(text.lower()):
        return
    prose = CODE.sub(lambda code: "CODE" + "\n" * code[0].count("\n"), text)
    for words, usual in GLOSSARY.items():
        pattern = words.replace(" ", r"\s+")
        for found in re.finditer(rf"(?<![\w-])(?:{pattern})(?![\w-])", prose, re.I):
            yield prose.count("\n", 0, found.start()), f'"{" ".join(found[0].split())}": write {usual}'


def task_names(node: yaml.Node) -> Iterator[tuple[int, str]]:
    """Names of the plays and tasks in a list, at any depth."""
    for task in node.value if isinstance(node, yaml.SequenceNode) else []:
        for key, value in task.value if isinstance(task, yaml.MappingNode) else []:
            if key.value == "name" and isinstance(value, yaml.ScalarNode):
                yield value.start_mark.line + 1, value.value
            elif key.value in TASK_LISTS:
                yield from task_names(value)


def task_name_problem(name: str) -> str | None:
    """A task name is a verb and a named object. A pronoun among the first three words stands in the object's place."""
    words = re.findall(r"[\w']+", name)
    if PRONOUNS & {word.lower() for word in words[:3]} or words[1:2] in (["what"], ["who"]):
        return f'"{name}": name the object'
    if words and words[0] in VAGUE_VERBS:
        return f'"{name}": use a precise verb, such as Check, Query, Print, Start or Fail if'
    return None


def has_tasks(name: str) -> bool:
    return bool(re.fullmatch(r"site\.yml|playbooks/.*\.yml|roles/[^/]+/((tasks|handlers)/.*|meta/example)\.yml", name))


def problems(name: str) -> list[str]:
    found = [(line + offset, problem) for line, text in texts(name) for offset, problem in glossary_problems(text)]
    if has_tasks(name):
        names = [named for document in nodes_of(text_of(name)) for named in task_names(document)]
        found += [(line, problem) for line, text in names if (problem := task_name_problem(text))]
    return [f"{name}:{line}: {problem}" for line, problem in sorted(set(found))]


def main(prefixes: list[str]) -> int:
    found = [problem for name in tracked() if name.startswith(tuple(prefixes) or "") for problem in problems(name)]
    print("\n".join([*found, f"{len(found)} problems"]))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
