"""Patroni is reloaded for a renewed certificate, but not needlessly at boot, when it may be rewinding."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).resolve().parents[3] / "roles/patroni/files/reload-certificates"
SYSTEMCTL = """#!/bin/sh
case "$*" in
  is-system-running) echo "$STATE"; [ "$STATE" = running ] ;;
  show*patroni) echo "$PATRONI_STARTED" ;;
  show*sutazai-pki-reload) echo 100 ;;
  reload*) echo "$*" ;;
esac
"""


@pytest.mark.parametrize(
    ("state", "patroni_started", "reloads"),
    [("starting", 200, False), ("starting", 50, True), ("running", 200, True), ("degraded", 50, True)],
)
def test_only_a_patroni_that_has_just_booted_is_not_reloaded(tmp_path, state, patroni_started, reloads):
    (tmp_path / "systemctl").write_text(SYSTEMCTL)
    (tmp_path / "systemctl").chmod(0o755)
    environment = {"PATH": f"{tmp_path}:{os.defpath}", "STATE": state, "PATRONI_STARTED": str(patroni_started)}
    output = subprocess.check_output(["sh", SCRIPT], env=environment, text=True)
    assert output == ("reload patroni\n" if reloads else "")
