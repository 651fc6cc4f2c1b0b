"""Replaces host.crt with the certificate in host.series that is due, and reloads the services."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from pathlib import Path

RELOAD_UNIT = "sutazai-pki-reload.service"
# Like a newly issued certificate, a successor is already valid for clients whose clocks are behind.
MINIMUM_AGE_SECONDS = 3600


def renew(directory: Path, now: float) -> bool:
    """Also returns to an earlier certificate, after a wrong clock has been corrected."""
    series, path = json.loads((directory / "host.series").read_text()), directory / "host.crt"
    current = path.read_text().strip()
    if current not in [each["certificate"].strip() for each in series]:
        sys.exit(f"{path} is not in host.series. Delete that file, and run sutazai.platform.base --tags pki.")
    due = [each["certificate"] for each in series if each["start"] + MINIMUM_AGE_SECONDS <= now]
    if not due or due[-1].strip() == current:
        return False
    with (staged := directory / "host.crt.renewed").open("w") as file:
        file.write(due[-1])
        file.flush()
        os.fsync(file.fileno())
    staged.chmod(0o644)
    staged.replace(path)
    print(f"Installed certificate {len(due)} of {len(series)}.")
    return True


if __name__ == "__main__":
    renewed = renew(Path(sys.argv[1]), time.time())
    if "--no-reload" in sys.argv:
        sys.exit(0)
    if renewed or subprocess.call(["systemctl", "is-failed", "-q", RELOAD_UNIT]) == 0:
        sys.exit(subprocess.call(["systemctl", "restart", RELOAD_UNIT]))
