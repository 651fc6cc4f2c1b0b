"""Runs the manual's shell examples on the three-host lab. The examples stop hosts, so they run only when this file is named.

A block is run if `<!-- test: lab -->` stands before it. With `<!-- test: lab, fails -->`, the block must exit with an error. With
`<!-- test: lab, prints "TEXT" -->`, its output must contain TEXT. The blocks of a page share one shell.
"""

import json
import re
import shlex
import subprocess
import time

import pytest
import yaml

from tests.e2e.small_lab import IMAGE, LAB, clients, play, set_application
from tests.quality.shell_examples import PAGES, examples_of
from tests.tools.e2e import as_converged
from tests.tools.run import CHECKOUT

SEPARATOR = "--- next example ---"
MODEL_LIST_SERVER = """
from urllib.request import urlopen
from wsgiref.simple_server import make_server

def application(environment, respond):
    respond("200 OK", [])
    return [urlopen("http://ollama:11434/api/tags").read()]

make_server("", 8080, application).serve_forever()
"""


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


def test_the_readmes_compose_file_serves_requests():
    """The lab already has an application `shop`, and cannot pull from Docker Hub, so the name and the image differ."""
    blocks = dict(re.findall(r"```yaml\n# (\S+)\n(.*?)```", (CHECKOUT / "README.md").read_text(), re.S))
    (LAB.project / "files/compose.yml").write_text(blocks["files/compose.yml"])
    (LAB.project / "files/api").mkdir(exist_ok=True)
    (LAB.project / "files/api/api.py").write_text(MODEL_LIST_SERVER)
    (application,) = yaml.safe_load(blocks["prod/group_vars/all/applications.yml"])["applications"]
    edge = clients(timeout_seconds=20).edge
    set_application(application | {"name": "readme", "variables": {"PYTHON_IMAGE": IMAGE}})
    try:
        play("site.yml")
        status, body = edge.request("GET", "/apps/readme/api/")
        assert status == 200 and json.loads(body)["models"], body
    finally:
        set_application({"name": "readme", "state": "absent", "delete_data": True})
        play("site.yml")
