"""Measure an agent's CPU time and peak memory for requests at each limit and at ten times each limit, on loopback.

Run it with runtime/.venv/bin/python.
"""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

import pytest

if __name__ == "__main__":
    argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    sys.exit(pytest.main(["--capture=sys", str(Path(__file__).with_name("measure.py"))]))
