"""Runs the ledger beside each stage, and records the passed tests, so that a failed stage resumes at its failed test."""

from __future__ import annotations

import json
import os

import pytest

from tests.e2e.gate.life import DIRECTORY, Life

PASSED, FIGURES = DIRECTORY / f"{os.environ['GATE_STAGE']}.passed", DIRECTORY / "figures.json"


def pytest_collection_modifyitems(items):
    passed = PASSED.read_text().splitlines() if PASSED.exists() else []
    items[:] = [item for item in items if item.nodeid not in passed]


def pytest_runtest_logreport(report):
    if report.when == "call" and report.passed:
        with PASSED.open("a") as file:
            print(report.nodeid, file=file)


@pytest.fixture(scope="session")
def idle_ledger():
    """The ledger before it writes, for a test that may resume while the platform is down."""
    life = Life()
    with life.trust:
        yield life
    try:
        life.stop()
    finally:
        life.save()
        FIGURES.write_text(json.dumps(life.figures()))
        print(f"\n{life.figures()}", *life.failed[:10], sep="\n")


@pytest.fixture
def ledger(idle_ledger):
    if not idle_ledger.running:
        idle_ledger.__enter__()
    yield idle_ledger
    idle_ledger.save()
