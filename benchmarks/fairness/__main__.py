"""Measure one tenant's latency while another tenant has 2,000 slow tasks queued, on loopback.

Run it with runtime/.venv/bin/python. Set BEFORE to commits, separated by spaces, to compare their runtimes with this one.
"""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

import pytest

if __name__ == "__main__":
    argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    sys.exit(pytest.main(["--capture=no", str(Path(__file__).with_name("measure.py"))]))
