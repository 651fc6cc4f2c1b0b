"""Repeat timing-sensitive tests on a busy machine, to find flaky tests.

Run `make test` first, which installs the servers that the tests need.
"""

from __future__ import annotations

import argparse
import contextlib
import subprocess
import sys
from collections.abc import Iterator, Sequence

from tests.tools import runtime
from tests.tools.run import Run, Step, pytest, run_stage, summary
from tests.tools.servers import servers

BUSY = 2
# It also ends when this program was killed.
SPINS = "import os\nparent = os.getppid()\nwhile os.getppid() == parent: sum(range(100_000))"


@contextlib.contextmanager
def busy_machine() -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        for _ in range(BUSY):
            stack.callback(stack.enter_context(subprocess.Popen([sys.executable, "-c", SPINS])).kill)
        yield


def steps(tests: Sequence[str]) -> list[Step]:
    """The runtime package's tests have a Python of their own."""
    of_runtime = [test for test in tests if test.startswith("runtime/")]
    others = [test for test in tests if test not in of_runtime]
    found = []
    if others:
        found.append(pytest("the collection", "-n", "4", *others, environment=servers()))
    if of_runtime:
        runtime.venv()
        command = [str(runtime.PYTHON), "-m", "pytest", "--quiet", *of_runtime]
        found.append(Step("the runtime", command, environment=servers()))
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3, help="how many times to run the tests")
    parser.add_argument("tests", nargs="+", help="pytest paths or node IDs")
    given = parser.parse_args()
    if given.rounds < 1:
        parser.error("--rounds must be at least 1")
    each_round, run = steps(given.tests), Run()
    with busy_machine():
        for number in range(1, given.rounds + 1):
            run_stage(f"round {number}", each_round, run)
    print(summary(run.results, sum(result.seconds for result in run.results)))
    return int(any(result.outcome != "passed" for result in run.results))


if __name__ == "__main__":
    sys.exit(main())
