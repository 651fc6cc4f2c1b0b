"""What our modules return doesn't use names that mean something else to Ansible."""

from __future__ import annotations

import re

from tests.quality.project import CHECKOUT, assert_none, parsed

MODULES = sorted((CHECKOUT / "plugins" / "modules").glob("*.py"))
RESERVED = {"failed", "unreachable", "skipped", "rc", "exception", "ansible_facts", "invocation", "warnings"}


def test_no_documented_result_has_a_reserved_name() -> None:
    found = []
    for path in MODULES:
        if documented := re.search(r'^RETURN = r?"""(.*?)^"""', path.read_text(encoding="utf-8"), re.M | re.S):
            found += [f"{path.name} returns {name}" for name in parsed(documented[1]) or {} if name in RESERVED]
        else:
            found.append(f"{path.name} documents no results")
    assert_none(found)
