"""Runs the manual's shell examples on the three-host lab. The examples stop hosts, so they run only when this file is named.

A block is run if `<!-- test: lab -->` stands before it. With `<!-- test: lab, fails -->`, the block must exit with an error. With
`<!-- test: lab, prints "TEXT" -->`, its output must contain TEXT. The blocks of a page share one shell.
"""

import shlex
import subprocess
import time

import pytest

from tests.quality.shell_examples import PAGES, examples_of
from tests.tools.e2e import as_converged
from tests.tools.run import CHECKOUT

SEPARATOR = "--- next example ---"


def script_of(examples):
    lines = [
        "set -euo pipefail",
        "exec 2>&1",
        'lab_env=$(make -s lab-env); eval "$lab_env"',
        f"ANSIBLE_CONFIG={shlex.quote(as_converged()['ANSIBLE_CONFIG'])}",
    ]
    for example in examples:
        lines.append(f"echo; echo '{SEPARATOR}'")
        lines.append(
            f"if (\n{example.code}\n); then echo 'This example must fail.'; exit 1; fi"
            if example.fails
            else example.code
        )
    return "\n".join(lines).replace(" -i prod", "")  # lab-env has set the inventory


@pytest.mark.parametrize("page", [page for page in PAGES if examples_of(page)])
def test_the_examples_of_a_page_work(page):
    examples, started = examples_of(page), time.monotonic()
    result = subprocess.run(
        ["bash", "-c", script_of(examples)],
        cwd=CHECKOUT,
        env=as_converged(),  # with Mitogen, unless LAB_STRATEGY is linear
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=1200,
        check=False,
    )
    outputs = result.stdout.split(SEPARATOR)[1:]
    print(f"\n{page}: {time.monotonic() - started:.0f} s\n{result.stdout}")
    assert result.returncode == 0, f"{examples[len(outputs) - 1].code}\n{result.stdout[-3000:]}"
    assert len(outputs) == len(examples)
    for example, output in zip(examples, outputs, strict=True):
        assert example.prints in output, f"{example.code}\n{output[-3000:]}"
