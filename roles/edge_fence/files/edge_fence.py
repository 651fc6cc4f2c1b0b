"""Keeps a load balancer or gateway stopped if its API keys and routes changed while its host was down.

Usage: sutazai-edge-fence wait UNIT   returns when the unit may start
       sutazai-edge-fence watch       kills the running units that are outdated
"""

from __future__ import annotations

import contextlib
import http.client
import json
import subprocess
import sys
import time
from pathlib import Path

#: One file for each unit, with the host's name, the revision of its configuration, and how to reach Consul.
APPLIED = Path("/etc/sutazai/edge-fence")
#: One file for each unit that was current since the boot. Such a unit restarts without Consul.
CONFIRMED = Path("/run/sutazai-edge-fence")
POLL_SECONDS = 1


def is_current(unit: str) -> bool | None:
    """None if Consul has no leader or does not respond."""
    try:
        applied, written = json.loads((APPLIED / unit).read_bytes()), (APPLIED / unit).stat().st_mtime
        if applied.get("outdated"):
            return False
        token = json.loads(Path(applied["tokens_file"]).read_bytes())["acl"]["tokens"]["agent"]
        with contextlib.closing(http.client.HTTPConnection(applied["consul"], timeout=3)) as consul:
            consul.request("GET", applied["entry"], headers={"X-Consul-Token": token})
            response = consul.getresponse()
            if response.status != 200:
                return True if response.status == 404 else None
            mark = (json.load(response).get("Meta") or {}).get(applied["host"])
    except (OSError, ValueError, KeyError, http.client.HTTPException):
        return None
    if mark is None:
        return True
    revision, marked = mark.split()
    if revision == applied["revision"] or written > float(marked):
        return True
    with contextlib.suppress(OSError):  # a restored Consul snapshot may lack the mark. The role removes this flag
        (partial := APPLIED / f".{unit}").write_text(json.dumps({**applied, "outdated": True}), encoding="utf-8")
        partial.replace(APPLIED / unit)
    return False


def may_run(unit: str) -> bool:
    current = is_current(unit)
    if current and not (CONFIRMED / unit).exists():
        CONFIRMED.mkdir(exist_ok=True)
        (CONFIRMED / unit).write_text("\n", encoding="ascii")  # as the role writes it
    elif current is False:
        (CONFIRMED / unit).unlink(missing_ok=True)
    return (CONFIRMED / unit).exists()


def wait(unit: str) -> None:
    if not may_run(unit):
        print(
            f"{unit} waits until Consul confirms that this host has missed no change of API keys or routes. "
            "If it has, or if Consul has no quorum, run the playbook sutazai.platform.gateway.",
            flush=True,
        )
        while not may_run(unit):
            time.sleep(POLL_SECONDS)


def stop_if_outdated(unit: str) -> None:
    """A graceful stop would serve the open connections. systemd restarts the killed unit, which then waits."""
    if (CONFIRMED / unit).exists() and not may_run(unit):
        print(f"Stopping {unit}, because this host has missed a change of API keys or routes.", flush=True)
        subprocess.run(["systemctl", "kill", "--signal=KILL", unit], check=False)


def watch() -> None:
    while True:
        with contextlib.suppress(FileNotFoundError):
            for path in CONFIRMED.iterdir():
                stop_if_outdated(path.name)
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["wait", name]:
            wait(name)
        case ["watch"]:
            watch()
        case _:
            sys.exit(__doc__)
