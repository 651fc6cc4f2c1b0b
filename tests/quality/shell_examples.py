"""The manual's shell examples that tests/e2e/manual.py runs in the lab."""

from __future__ import annotations

import re
import textwrap
from dataclasses import dataclass

from tests.quality.project import text_of, tracked

PAGES = [name for name in tracked() if re.fullmatch(r"README\.md|docs/(?!reference/).+\.md", name)]
MARKED = re.compile(r'<!-- test: lab(, fails)?(?:, prints "([^"]+)")? -->\n+ *```bash\n(.*?)^ *```', re.M | re.S)


@dataclass(frozen=True)
class Example:
    code: str
    fails: bool
    prints: str


def examples_of(page: str) -> list[Example]:
    return [
        Example(textwrap.dedent(code), bool(fails), prints) for fails, prints, code in MARKED.findall(text_of(page))
    ]
