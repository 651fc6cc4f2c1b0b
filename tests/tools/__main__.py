"""Usage: python -m tests.tools STAGE|test|test-all

STAGE runs one stage and prints its output. `test` runs all stages, as CI does, and the slow suites that SUITE names. `test-all` runs every slow suite.
"""

from __future__ import annotations

import os
import signal
import sys
import time

from tests.tools import suites
from tests.tools.run import Run, run_lanes, run_stage, summary
from tests.tools.stages import STAGES, lanes


def main(arguments: list[str]) -> int:
    if len(arguments) != 1 or arguments[0] not in (*STAGES, "test", "test-all"):
        print(f"{__doc__}\nStages: {', '.join(STAGES)}", file=sys.stderr)
        return 2
    # Also where a shell started this in the background, which has SIGINT ignored, by its steps as well.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    everything = arguments[0] in ("test", "test-all")
    chosen = suites.chosen(os.environ) if arguments[0] == "test" else list(suites.SUITES)
    began = time.monotonic()
    run = Run(keep_going=not everything or os.environ.get("KEEP_GOING", "") not in ("", "0"))
    try:
        if everything:
            print(*(f"Slow suite {name}: {suites.SUITES[name]}" for name in chosen), sep="\n", flush=True)
            run_lanes(lanes(chosen), run)
        else:
            run_stage(arguments[0], STAGES[arguments[0]](), run, show=True)
    except KeyboardInterrupt:
        print("\nInterrupted.")
        return 130
    finally:
        if everything:
            print(f"\n{suites.roles_table()}\n\nSlow suites of this run: {', '.join(chosen) or 'none'}")
        if run.results:
            print(summary(run.results, time.monotonic() - began), flush=True)
    return 1 if any(result.outcome != "passed" for result in run.results) else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
