"""`python -m tests.tools.oldest [ARGUMENT OF PYTEST ...]`: tests the collection with the oldest supported Ansible and Python.

tests/oldest.txt pins the packages. The tests run in a container of the lab's Debian 12 image, which has that Python.
"""

from __future__ import annotations

import shutil
import subprocess
import sys
from collections.abc import Sequence

from tests.tools.results import git
from tests.tools.run import CHECKOUT, environment

PYTHON = "3.11"  # Debian 12's
REQUIREMENTS = CHECKOUT / "tests" / "oldest.txt"
PACKAGES = CHECKOUT / ".cache" / "oldest-ansible"
# What uses Ansible itself; the plain Python beside it can be tried by naming its tests.
PLUGINS = CHECKOUT / "tests" / "unit" / "plugins"
TESTS = (
    *(
        str(path)
        for pattern in ("*.py", "callback", "modules", "module_utils/preflight/test_preflight_*.py")
        for path in PLUGINS.glob(pattern)
    ),
    "tests/integration/test_installed_collection.py",
)
# The checkout can't be written there: it is the one that other tests use meanwhile.
RUN = """\
set -eu
printf 'Acquire::http::Proxy "%s";\\n' "$PACKAGE_PROXY" > /etc/apt/apt.conf.d/01mirror
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends git python3-pip > /dev/null
git config --global --add safe.directory "$PWD"
cp -r /packages/bin /programs
sed -i '1s|.*|#!/usr/bin/python3|' /programs/ansible*
export PATH="/programs:$PATH" SUTAZAI_TEST_ANSIBLE=/programs
ansible --version
exec python3 -m pytest -o cache_dir=/tmp/pytest "$@"
"""


def install() -> None:
    """For the container's Python, which isn't here: only wheels."""
    shutil.rmtree(PACKAGES, ignore_errors=True)
    command = ["uv", "pip", "install", "--quiet", "--require-hashes", "--only-binary", ":all:"]
    command += ["--python-version", PYTHON, "--python-platform", "x86_64-manylinux_2_28", "--target", str(PACKAGES)]
    subprocess.run(
        [*command, "--requirements", str(REQUIREMENTS)], check=True, env=environment({"UV_SYSTEM_CERTS": "1"})
    )


def container() -> list[str]:
    """Returns the command that starts a container with the lab's image, network and packages."""
    from lab import engine, image, mirror, network, nodes
    from lab.__main__ import exclusive
    from lab.console import Console
    from lab.settings import load

    settings = load(CHECKOUT)
    settings.directory.mkdir(parents=True, exist_ok=True)
    console = Console(settings.directory, "oldest", 1)
    with exclusive(settings), console.step("engine", "Start Docker, the network and the package mirror"):
        engine.ensure(console, settings.directory)
        node = image.ensure(console, settings, "bookworm")
        network.ensure(console, settings)
        mirror.ensure(console, settings, node)
    name = settings.container("oldest-ansible")
    nodes.discard(console, name)
    # A worktree's repository is outside the checkout.
    (repository,) = git("rev-parse", "--path-format=absolute", "--git-common-dir")
    variables = {
        "PACKAGE_PROXY": mirror.package_proxy(settings),
        "PYTHONPATH": "/packages",
        "PYTHONPYCACHEPREFIX": "/tmp/compiled",  # else each of Ansible's starts compiles all of it
        "ANSIBLE_LOCAL_TEMP": "/tmp/ansible",
        "HYPOTHESIS_PROFILE": "few",
    }
    return [
        *("docker", "run", "--rm", "--name", name, *nodes.labels(settings, "oldest", "", node)),
        *("--network", settings.name, "--workdir", str(CHECKOUT)),
        *("--volume", f"{CHECKOUT}:{CHECKOUT}:ro", "--volume", f"{PACKAGES}:/packages:ro"),
        *("--volume", f"{repository}:{repository}:ro"),
        *(argument for key, value in variables.items() for argument in ("--env", f"{key}={value}")),
        *("--entrypoint", "bash", node, "-c", RUN, "bash"),
    ]


def main(arguments: Sequence[str]) -> int:
    install()
    return subprocess.run([*container(), *(arguments or ("--quiet", "--durations=5", *TESTS))], check=False).returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
